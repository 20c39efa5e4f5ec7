"""`dev`, `up` and `serve`, as scripts start and end them."""
import contextlib
import itertools
import json
import os
import re
import signal
import socket
import subprocess
import tempfile
from collections.abc import Callable
from http.client import HTTPConnection

import harness
import machines

PROGRAM = harness.Odradek.program
SECONDS = 60
STARTED = r'(Kafka Server|Cluster) started'
NUMBERS = itertools.count()


def odradek(*words: str, text: str = '', code: int = 0) -> str:
    done = subprocess.run([PROGRAM, *words], input=text, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=SECONDS, check=False)
    assert done.returncode == code, f'{" ".join(words)} ends with {done.returncode}: {done.stdout}'
    return done.stdout


def start(*command: str, until: str = STARTED) -> tuple[subprocess.Popen[bytes], str]:
    log = f'{next(NUMBERS)}.log'
    process = harness.start_program(command, log, '.')
    return process, harness.wait_for_log(process, log, until, SECONDS)


def broker_commands(port: int) -> list[list[str]]:
    """Each way to start a broker; its first one listens on the port. Each logs a line before it has opened anything."""
    with open('server.properties', 'w') as file:
        file.write(f'listeners=PLAINTEXT://127.0.0.1:{port}\nodradek.durability=memory\n')
    unknown = ['--memory', '--set', 'no.such.property=1']
    return [[PROGRAM, 'serve', '--no-environment', '-c', 'server.properties'], [PROGRAM, 'kafka-server-start', 'server.properties'],
            [PROGRAM, 'dev', '--port', str(port), *unknown], [PROGRAM, 'up', '2', '--ports', f'{port},{harness.free_ports(1)[0]}', *unknown]]


def a_closed_pipe_ends_no_broker() -> None:
    [port] = harness.free_ports(1)
    for command in broker_commands(port):
        reader, writer = os.pipe()
        os.close(reader)
        process = subprocess.Popen(command, stdout=writer, stderr=writer, start_new_session=True)
        harness.STARTED.append(process)
        os.close(writer)
        odradek('topic', 'create', 'orders', '-r', '1', '-b', f'127.0.0.1:{port}', '--wait', '30s')
        process.terminate()
        assert process.wait(SECONDS) >= 0, f'{command[1]} is killed by signal {-process.returncode}'


def sighup_stops_a_broker_cleanly_unless_under_nohup() -> None:
    [port] = harness.free_ports(1)
    for command in broker_commands(port):
        process, _ = start('env', '--default-signal=HUP', *command)
        process.send_signal(signal.SIGHUP)
        assert process.wait(SECONDS) == 0, f'{command[1]} ends with {process.returncode}'
        process, _ = start('nohup', *command)
        process.send_signal(signal.SIGHUP)
        odradek('topic', 'create', 'orders', '-b', f'127.0.0.1:{port}')
        assert process.poll() is None
        process.terminate()
        process.wait(SECONDS)


def dev_takes_other_listeners() -> None:
    [port] = harness.free_ports(1)
    _, log = start(PROGRAM, 'dev', '--memory', '--port', '0', '--set', f'listeners=PLAINTEXT://127.0.0.2:{port}')
    assert 'Health and metrics on http://127.0.0.1:' in log
    odradek('topic', 'create', 'orders', '-b', f'127.0.0.2:{port}')
    _, log = start('env', f'TMPDIR={os.getcwd()}', PROGRAM, 'dev', '--memory', '--secure', '--port', '0', '--set',
                   f'listeners=SASL_SSL://127.0.0.1:{port}', until='ODRADEK_CA=.*\n')
    assert f'SASL_SSL on 127.0.0.1:{port}, user dev' in log, log


def up_refuses_settings_that_nodes_cannot_share() -> None:
    for setting in 'listeners=PLAINTEXT://127.0.0.1:9092', 'node.id=5', 'log.dirs=logs':
        assert 'would give all nodes the same' in odradek('up', '2', '--port', '0', '--set', setting, code=1)
    assert 'one port for each broker' in odradek('up', '3', '--ports', '1,2', code=2)


def up_names_what_is_wrong_with_its_options() -> None:
    assert '--port' in odradek('up', '3', '--port', 'x', code=2)
    assert 'did you mean kill' in odradek('up', 'kil', '2', code=2)
    acls = ['up', '2', '--port', '0', '--strict', '--set', 'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer']
    assert 'super.users=User:ANONYMOUS' in odradek(*acls, '--memory', code=1)
    assert 'super.users=User:dev' in odradek(*acls, '--data', 'locked', '--secure', '--set', 'super.users=User:admin', code=1)
    start(PROGRAM, *acls, '--data', 'locked', '--secure', '--set', 'super.users=User:admin;User:dev')


def first_topics_are_spread_over_all_brokers() -> None:
    _, log = start(PROGRAM, 'up', '4', '--memory', '--port', '0', '--set', 'odradek.create.topics=orders:4:1')
    for address in re.findall(r'^node \d  (\S+)', log, re.MULTILINE):
        described = odradek('kafka-topics', '--bootstrap-server', address, '--describe', '--topic', 'orders')
        assert sorted(re.findall(r'Leader: (\d)', described)) == ['1', '2', '3', '4'], described


def up_takes_first_node_id_and_listener_names() -> None:
    port = str(harness.free_ports(1)[0])
    _, log = start(PROGRAM, 'up', '2', '--controllers', '1', '--data', 'named', '--first-node-id', '0', '--ports', port + ',0', '--strict',
                   '--set', 'listeners=EXTERNAL://localhost:0,INTERNAL://127.0.0.1:0', '--set', 'inter.broker.listener.name=INTERNAL',
                   '--set', 'listener.security.protocol.map=EXTERNAL:PLAINTEXT,INTERNAL:PLAINTEXT', '--set', 'odradek.create.topics=orders:1:2')
    assert f'bootstrap.servers=localhost:{port},localhost:' in log, log
    odradek('up', 'kill', '0', '--port', port)
    assert odradek('up', 'start', '0', '--port', port) == 'node 0 runs\n'
    odradek('produce', 'orders', '-b', 'localhost:' + port, text='a\n')
    listed = odradek('kcat', '-L', '-b', 'localhost:' + port)
    assert sorted(re.findall(r'broker (\d) at localhost:', listed)) == ['0', '1'], listed


def a_cluster_comes_back_from_an_outage() -> None:
    ports = [str(port) for port in harness.free_ports(3)]
    start(PROGRAM, 'up', '3', '--ports', ','.join(ports), '--data', 'outage', '--set', 'odradek.create.topics=orders:1:3')
    where = ('-b', ','.join('127.0.0.1:' + port for port in ports))

    def up(verb: str, node: str, code: int = 0) -> str:
        return odradek('up', verb, node, '--port', ports[0], code=code)

    odradek('produce', 'orders', *where, text='before\n')
    up('kill', 'all')
    with socket.create_server(('127.0.0.1', int(ports[0]))):
        assert 'in use by another program' in up('start', '1', code=1)
    assert 'waits until a majority' in up('start', '1')
    up('kill', '1')
    assert 'waits until a majority' in up('start', '3')
    assert up('start', '2') == 'node 2 runs\n'
    odradek('topic', 'list', '-b', '127.0.0.1:' + ports[2])
    up('pause', '2')
    up('start', 'all')
    assert odradek('consume', 'orders', '-o', 'start', '-n', '1', *where).endswith('before\n')


def a_cluster_without_running_nodes_ends_with_its_parent() -> None:
    parent = harness.start_program(['sleep', '600'], 'parent.log', '.')
    cluster, log = start(PROGRAM, 'up', '2', '--memory', '--port', '0', '--parent', str(parent.pid))
    port = re.findall(r'bootstrap.servers=[^:]+:(\d+)', log)[0]
    odradek('up', 'kill', '1', '--port', port)
    odradek('up', 'pause', '2', '--port', port)
    parent.kill()
    assert cluster.wait(SECONDS) == 0


def git_ignores_the_data_and_nothing_else() -> None:
    os.makedirs('project/of-0.2.0/state')
    os.makedirs('project/mixed/src')
    subprocess.run(['git', 'init', '-q', 'project'], check=True)
    for brokers, data in ('1', 'new'), ('2', 'cluster'), ('1', 'of-0.2.0'), ('1', 'mixed'):
        start(PROGRAM, 'up', brokers, '--port', '0', '--data', f'project/{data}')
    assert subprocess.check_output(['git', '-C', 'project', 'status', '--porcelain'], text=True) == '?? mixed/\n'


def a_path_with_a_comma_is_one_path() -> None:
    for brokers in '1', '2':
        data = os.path.abspath(f'drive-{brokers}/Acme, Inc/data')
        start(PROGRAM, 'up', brokers, '--port', '0', '--data', data)
        found = [folder for folder, _, names in os.walk(f'drive-{brokers}') if 'meta.properties' in names]
        assert len(found) == int(brokers) and all(os.path.abspath(folder).startswith(data) for folder in found), found


def log_directories_have_absolute_paths() -> None:
    port = harness.free_ports(1)[0]
    start(PROGRAM, 'dev', '--port', str(port), '--data', 'relative', '--set', 'log.dirs=relative/a,relative/b')
    broker = ('--bootstrap-server', f'127.0.0.1:{port}')
    odradek('topic', 'create', 'orders', '-b', broker[1])
    described = odradek('kafka-log-dirs', *broker, '--describe')
    for name in 'ab':
        path = os.path.abspath(f'relative/{name}')
        assert f'"{path}"' in described, described
        with open('move.json', 'w') as file:
            json.dump({'version': 1, 'partitions': [{'topic': 'orders', 'partition': 0, 'replicas': [1], 'log_dirs': [path]}]}, file)
        odradek('kafka-reassign-partitions', *broker, '--execute', '--reassignment-json-file', 'move.json')


def has_ipv6() -> bool:
    try:
        socket.create_server(('::1', 0), family=socket.AF_INET6).close()
    except OSError:
        print('NOT RUN: this machine has no ::1')
        return False
    return True


def all_ports_are_on_both_addresses_of_loopback() -> None:
    if not has_ipv6():
        return
    with socket.create_server(('::1', harness.free_ports(1)[0]), family=socket.AF_INET6) as other:
        port = other.getsockname()[1]
        assert f'another program has [::1]:{port}' in start(PROGRAM, 'dev', '--memory', '--port', str(port))[1]
    for brokers in '1', '2':
        _, log = start(PROGRAM, 'up', brokers, '--memory', '--port', '0', '--schema-registry', '0')
        for port in re.findall(r'(?:PLAINTEXT on|node \d ) \S+:(\d+)', log):
            odradek('topic', 'list', '-b', f'[::1]:{port}')
        odradek('fault', 'list', '--url', 'http://[::1]:' + re.findall(r'Console on \S+:(\d+)', log)[0])
        odradek('schema', 'list', '--schema-registry', 'http://[::1]:' + re.findall(r'registry on \S+:(\d+)', log)[0])


def start_and_deny_ipv4_loopback(port: int, *options: str) -> None:
    """Clients on 127.0.0.1 may not use the topic `secret`."""
    start(PROGRAM, 'dev', '--memory', '--port', str(port), *options, '--set', 'odradek.advertised.rescue=false',
          '--set', 'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer', '--set', 'allow.everyone.if.no.acl.found=true')
    for words in 'topic create secret', 'acl add User:* all --topic secret', 'acl add User:* all --topic secret --deny --host 127.0.0.1':
        odradek(*words.split(), '-b', f'127.0.0.1:{port}')


def an_acl_holds_on_both_addresses_of_loopback() -> None:
    if not has_ipv6():
        return
    port, registry = harness.free_ports(2)
    start_and_deny_ipv4_loopback(port, '--schema-registry', str(registry))
    odradek('acl', 'add', 'User:*', 'all', '--topic', '_schemas', '--host', '127.0.0.1', '-b', f'127.0.0.1:{port}')
    for host in '127.0.0.1', '[::1]':
        assert 'secret' not in odradek('topic', 'list', '-b', f'{host}:{port}'), host
        with contextlib.closing(HTTPConnection(f'{host}:{registry}', timeout=SECONDS)) as connection:
            connection.request('PUT', '/config', '{"compatibility": "FULL"}', {'Content-Type': 'application/json'})
            assert connection.getresponse().status == 200, host


def own_listeners_on_ipv6_keep_their_ports_and_hosts() -> None:
    if not has_ipv6():
        return
    port, registry = harness.free_ports(2)
    start_and_deny_ipv4_loopback(port, '--set', f'listeners=PLAINTEXT://127.0.0.1:{port},V6://[::1]:{port}',
                                 '--set', 'listener.security.protocol.map=PLAINTEXT:PLAINTEXT,V6:PLAINTEXT',
                                 '--set', f'odradek.schema.registry.listener=127.0.0.1:{registry},[::1]:{registry}')
    assert 'secret' in odradek('topic', 'list', '-b', f'[::1]:{port}')


def a_machine_without_ipv6_gets_no_warning() -> None:
    if not machines.are_possible():
        return
    script = ('ip link set lo up; ip -6 address flush dev lo; '
              'exec "$0" run --no-require-clients --port 9092 --log-level warn -- "$0" kafka-consumer-groups --bootstrap-server 127.0.0.1:9092 --list')
    assert subprocess.check_output(['unshare', '--net', 'sh', '-ec', script, PROGRAM], stderr=subprocess.STDOUT, timeout=SECONDS) == b''


def a_taken_port_names_the_other_odradek() -> None:
    port, http, second = map(str, harness.free_ports(3))
    first, _ = start(PROGRAM, 'dev', '--port', port, '--data', 'shop', '--set', f'odradek.http.listener=127.0.0.1:{http}')
    owner = f'in use by another Odradek (pid {first.pid}, data in {os.getcwd()}/shop/logs)'
    for words in (f'dev --port {port}', f'up 2 --memory --ports {second},{port}', f'run --port {port} -- true',
                  f'dev --port 0 --set odradek.http.listener=localhost:{http}'):
        assert owner in odradek(*words.split(), code=1), words
    cluster, log = start(PROGRAM, 'up', '2', '--memory', '--port', '0')
    assert f'(pid {cluster.pid}, data in memory)' in odradek('dev', '--port', re.findall(r'node 2  \S+:(\d+)', log)[0], code=1)


def dev_and_up_report_when_they_stop() -> None:
    for number, words in enumerate((['dev'], ['up', '2'])):
        process, log = start(PROGRAM, *words, '--memory', '--port', '0', '--report-file', f'{number}.md')
        odradek('topic', 'list', '-X', 'client.id=billing', '-b', re.findall(r'(?:PLAINTEXT on|node 1 ) (\S+\d)', log)[0])
        process.terminate()
        assert process.wait(SECONDS) == 0
        with open(f'{number}.md') as report:
            assert 'billing' in report.read()


CHECKS: list[Callable[[], None]] = [
    a_closed_pipe_ends_no_broker, sighup_stops_a_broker_cleanly_unless_under_nohup, dev_takes_other_listeners,
    up_refuses_settings_that_nodes_cannot_share, up_names_what_is_wrong_with_its_options, first_topics_are_spread_over_all_brokers,
    a_cluster_comes_back_from_an_outage, a_cluster_without_running_nodes_ends_with_its_parent, git_ignores_the_data_and_nothing_else, a_path_with_a_comma_is_one_path,
          log_directories_have_absolute_paths,
    all_ports_are_on_both_addresses_of_loopback, a_machine_without_ipv6_gets_no_warning, a_taken_port_names_the_other_odradek,
    an_acl_holds_on_both_addresses_of_loopback, own_listeners_on_ipv6_keep_their_ports_and_hosts, dev_and_up_report_when_they_stop,
    up_takes_first_node_id_and_listener_names]


def main() -> int:
    tally = harness.Tally()
    with tempfile.TemporaryDirectory(prefix='odradek-', ignore_cleanup_errors=True) as home:
        os.chdir(home)
        for check in CHECKS:
            tally.run(check)
            harness.end_all()
    return tally.close()


if __name__ == '__main__':
    harness.run(main)
