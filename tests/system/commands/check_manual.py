"""The commands of the manual, run as they are printed, on the machines of machines.py.

  check_manual.py [STORY...]

Every `sh` block of the pages in PAGES must be run by a story. What a page says in prose, the story does in its own commands.

There are stand-ins for what such a machine lacks. systemctl.sh runs the service file, dpkg runs the package's postinst, and Odradek's
kafka-server-start takes the place of Apache Kafka. tests/system/packages installs the real package, and compat/apache/interchange runs the real Apache Kafka.
"""
import re
import sys
import textwrap
from collections.abc import Callable
from pathlib import Path

import harness
import machines
from machines import Failed, Machine, Network

PAGES = ('docs/operate/*.md', 'docs/develop/listeners.md', 'docs/develop/local-broker.md', 'docs/reference/replication.md', 'docs/reference/metrics.md')
CHECKED_ELSEWHERE = 'kubernetes.md'  # by tests/system/kubernetes
CLUSTER_ID, DIRECTORY_ID = 'MkU3OEVBNTcwNTJENDM2Qg', 'qVTjmxKoRjifU-LnZTSYmw'
CONFIG = '/etc/odradek/server.properties'
STARTED = 'Kafka Server started'
QUORUM = 'odradek kafka-metadata-quorum --bootstrap-server 10.0.0.2:9092'


class Pages:
    """The code blocks of some pages, by their language, their heading and their number below it."""

    def __init__(self, *patterns: str) -> None:
        self.blocks: dict[tuple[str, str], list[str]] = {}
        paths = sorted(path for pattern in patterns for path in Path(harness.ROOT).glob(pattern) if path.name != CHECKED_ELSEWHERE)
        for path in paths:
            heading = ''
            for title, language, code in re.findall(r'(?m)^#+ (.*)$|^ *```(.*)\n((?s:.*?))^ *```$', path.read_text(encoding='utf-8')):
                heading = title or heading
                if code:
                    self.blocks.setdefault((language, heading), []).append(textwrap.dedent(code))
        self.unused = {(heading, number) for (language, heading), codes in self.blocks.items() if language == 'sh' for number in range(len(codes))}

    def block(self, language: str, heading: str, number: int) -> str:
        try:
            return self.blocks[language, heading][number]
        except LookupError:
            raise Failed(f'the manual has no {language} block {number + 1} below "{heading}"') from None

    def sh(self, heading: str, number: int = 0) -> str:
        self.unused.discard((heading, number))
        return self.block('sh', heading, number)

    def properties(self, heading: str, number: int = 0) -> str:
        return self.block('properties', heading, number)


MANUAL, COMMANDS = Pages(*PAGES), Pages('docs/reference/commands.md')


def expect(machine: Machine, script: str, pattern: str) -> None:
    """Runs the script once."""
    output = machine.run(script)
    if not re.search(pattern, output, re.MULTILINE):
        raise Failed(f'{script}\n--- printed no {pattern}:\n{output[-2500:]}')


def soon(machine: Machine, script: str, pattern: str) -> None:
    """Repeats the script, for a state that brokers learn a moment later. Not for the commands of the manual."""
    outputs = ['']

    def matches() -> object:
        terminal = machine.start(script)
        terminal.process.wait()
        outputs.append(terminal.output())
        return re.search(pattern, outputs[-1], re.MULTILINE)
    machines.wait_until(matches, lambda: f'{script}\n--- printed no {pattern}:\n{outputs[-1][-2500:]}')


def expect_voters(machine: Machine, *ids: int) -> None:
    soon(machine, QUORUM + """ describe --replication | awk '$NF ~ /Leader|Follower/ { print $1 }' | sort | xargs""", '^%s$' % ' '.join(map(str, ids)))


def expect_tweets(machine: Machine, count: int, address: str = 'localhost:9092') -> None:
    soon(machine, f'odradek consume tweets -o start -e -b {address} | wc -l', f'^{count}$')


def of_node(properties: str, number: int) -> str:
    """What the pages print for node 1, with another id and address."""
    return re.sub(r'(?m)^(node\.id|listeners|advertised\.listeners)=.*', lambda line: re.sub(r'(?<=[=.])1\b', str(number), line.group()), properties)


def server_with_package(network: Network, number: int) -> Machine:
    machine = network.add(number)
    machine.install('tests/system/commands/systemctl.sh', '/machine/bin/systemctl')
    machine.install('packaging/debian/odradek.service', '/etc/odradek.service')
    machine.install('packaging/debian/server.properties', CONFIG)
    for script in 'postinst', 'prerm':
        machine.install(f'packaging/debian/{script}', f'/machine/{script}')
    machine.write('/machine/bin/dpkg', '#!/bin/sh -e\ntest "$1" = -i\ntest -f "$2"\nsh /machine/postinst configure $(cat /run/installed)\necho 1 >/run/installed\n')
    machine.write('/machine/bin/journalctl', '#!/bin/sh -e\ntest "$1 $2 $3" = "-u odradek -n"\ntail -n "$4" /run/journal\n')
    machine.run('chmod +x /machine/bin/{dpkg,journalctl}; mkdir -p /run/systemd/system /var/backups; touch /run/installed odradek_1.0_amd64.deb')
    machine.run('sh /machine/postinst configure')
    return machine


def service_with_records(network: Network) -> Machine:
    """It has 100 tweets, of which the group `readers` has read 40."""
    machine = server_with_package(network, 1)
    expect(machine, MANUAL.sh('Install the service'), '^healthy')
    machine.run('seq 40 | odradek produce tweets; odradek consume tweets -g readers -o start -e; seq 41 100 | odradek produce tweets')
    return machine


def expect_records_and_offsets(machine: Machine) -> None:
    expect_tweets(machine, 100)
    soon(machine, 'odradek group describe readers', r'^tweets +0 +40 ')


def single_node(network: Network) -> None:
    node = service_with_records(network)
    expect(node, f'! setpriv --reuid 1000 --regid 1000 --clear-groups cat {CONFIG}', 'Permission denied')
    node.run(f'echo num.partitions=2 >>{CONFIG}; echo min.insync.replicas=2 >>{CONFIG}')
    expect(node, MANUAL.sh('Install the service', 1), 'num.partitions')
    soon(node, 'odradek config get broker default', r'min.insync.replicas\W+2')
    expect(node, MANUAL.sh('Log levels'), 'Data in /var/lib/odradek/logs')
    expect(node, 'odradek kafka-configs --bootstrap-server localhost:9092 --describe --entity-type broker-loggers --entity-name 1', 'root=DEBUG')
    expect(node, MANUAL.sh('Sizing'), 'tweets-0')
    expect(node, MANUAL.sh('When a client does not connect'), 'A client here can work')
    node.run(MANUAL.sh('Back up a cluster'))
    expect(node, 'odradek consume tweets-restored -o start -e | sort -u | wc -l', '^100$')

    node.run(MANUAL.sh('Back up a single node'))
    expect(node, 'stat -c %a /var/backups/odradek.tar.gz', '^600$')
    node.run('echo lost | odradek produce tweets --wait 30s')
    new = server_with_package(network, 2)
    new.write('/var/backups/odradek.tar.gz', node.read('/var/backups/odradek.tar.gz'))
    for machine in (node, new):
        machine.run(MANUAL.sh('Restore a single node'))
        expect_records_and_offsets(machine)
        expect(machine, f'cat {CONFIG}', '^num.partitions=2$')

    node.run(MANUAL.sh('Upgrade'))
    expect(node, f'grep -c "{STARTED}" /run/journal', '^5$')
    expect_records_and_offsets(node)

    network.add(3).start('odradek serve').wait_for('Data in /user/.local/share/odradek/node-1')
    node.run('systemctl start odradek; sh /machine/prerm upgrade 2.0; odradek cluster health --wait 30s; sh /machine/prerm remove; ! kill -0 "$(cat /run/odradek.pid)"')


def pasted(script: str) -> str:
    """A terminal goes on after a command that fails."""
    return f'set +e\n{script}\necho "exit code $?"'


def two_disks(network: Network) -> None:
    """A backup has both, and a restore takes both back. An archive that is cut off deletes nothing."""
    mount = 'mkdir -p /var/lib/odradek/disks/2; mount -t tmpfs disk /var/lib/odradek/disks/2; mkdir -m 700 /var/lib/odradek/disks/2/lost+found'
    node, new = server_with_package(network, 1), server_with_package(network, 2)
    node.run(f'{mount}; echo log.dirs=/var/lib/odradek/logs,/var/lib/odradek/disks/2/logs >>{CONFIG}')
    node.run(MANUAL.sh('Install the service'))
    produce = 'for p in 0 1; do seq 50 | odradek produce tweets -p $p --wait 30s; done'
    node.run(f'odradek topic create tweets -p 2; {produce}; ls -d /var/lib/odradek/disks/2/logs/tweets-?')
    node.run(MANUAL.sh('Back up a single node'))
    node.run(produce)

    archive = node.read('/var/backups/odradek.tar.gz')
    node.write('/var/backups/odradek.tar.gz', archive[:len(archive) // 2])
    expect(node, pasted(MANUAL.sh('Restore a single node')), '^exit code [1-9]')
    expect_tweets(node, 200)

    new.run(mount)
    for machine in (node, new):
        machine.write('/var/backups/odradek.tar.gz', archive)
        machine.run(MANUAL.sh('Restore a single node'))
        expect_tweets(machine, 100)


def second_disk(network: Network) -> None:
    """A disk is added to a running service, and takes over a replica."""
    node = service_with_records(network)
    node.write(CONFIG, node.read(CONFIG).decode() + MANUAL.properties('Several disks'))
    stray = '/var/lib/odradek/logs/gone-0.0123456789abcdef0123456789abcdef-stray'
    node.run(f'cp -a /var/lib/odradek/logs/tweets-0 {stray}; systemctl restart odradek; odradek cluster health --wait 30s')
    node.run(MANUAL.sh('Move a replica to another disk'))
    soon(node, 'ls -d /var/lib/odradek/{logs,disks/2/logs}/tweets-0 2>/dev/null', r'\A/var/lib/odradek/disks/2/logs/tweets-0$')
    expect_records_and_offsets(node)
    expect(node, MANUAL.sh('Stray directories'), 'gone-0')
    node.run(f'test ! -e {stray}')


def growth(network: Network) -> None:
    first = service_with_records(network)
    first.run('for topic in __transaction_state __share_group_state; do odradek topic create $topic -p 1 -c min.insync.replicas=1; done')
    properties = MANUAL.properties('Prepare the first node')
    first.write(CONFIG, properties)
    first.run(MANUAL.sh('Prepare the first node'))
    properties += MANUAL.properties('Prepare the first node', 1)
    first.write(CONFIG, properties)
    first.run('systemctl restart odradek')

    def add(machine: Machine) -> Machine:
        machine.write(CONFIG, of_node(properties, machine.number))
        machine.run(MANUAL.sh('Add a node'))
        return machine
    second, third = (add(server_with_package(network, number)) for number in (2, 3))
    first.run(MANUAL.sh('Replicate the topics'))
    expect_voters(first, 1, 2, 3)
    soon(first, 'odradek kafka-topics --bootstrap-server localhost:9092 --describe | grep -cE "Isr: .,.,."', '^53$')
    soon(first, 'odradek kafka-topics --bootstrap-server localhost:9092 --describe | grep -c "^Topic: __.*_state.*min.insync.replicas=2"', '^2$')

    third.run('systemctl stop odradek; rm -r /var/lib/odradek/logs')
    second.run(MANUAL.sh('A controller with controller.quorum.bootstrap.servers'))
    add(third)
    expect_voters(first, 1, 2, 3)
    expect(third, 'odradek log dump /var/lib/odradek/logs/tweets-0/*.log', r'\b99\b')

    for machine in (first, second, third):
        machine.run('echo 1 >/run/installed')
        machine.run(MANUAL.sh('Upgrade'))

    expect(third, pasted(MANUAL.sh('Remove a node')), '(?s)partitions stay on broker 3.*^exit code 1')
    expect_voters(first, 1, 2, 3)
    fourth = add(server_with_package(network, 4))
    expect(first, MANUAL.sh('Throttle replication'), '^the throttles are removed$')
    third.run(MANUAL.sh('Remove a node'))
    expect_voters(first, 1, 2, 4)
    first.run('systemctl stop odradek')
    expect_records_and_offsets(fourth)


def start_nodes(network: Network, properties: str, script: str) -> list[Machine]:
    """Three nodes, each started by the script. The topic `tweets` has 100 records and three replicas."""
    nodes = [server_with_package(network, number) for number in (1, 2, 3)]
    for node in nodes:
        node.write('server.properties', of_node(properties, node.number))
    for terminal in [node.start(script) for node in nodes]:
        terminal.wait_for(STARTED)
    soon(nodes[0], 'odradek kafka-broker-api-versions --bootstrap-server 10.0.0.1:9092 | grep -c "^10.*isFenced: false"', '^3$')
    expect(nodes[0], MANUAL.sh('Three nodes', 1), CLUSTER_ID)
    nodes[0].run('seq 100 | odradek produce tweets -b 10.0.0.1:9092')
    return nodes


def mere_broker(properties: str, number: int) -> str:
    return re.sub(r',CONTROLLER://.*', '', of_node(properties, number)).replace('broker,controller', 'broker')


def with_dynamic_quorum(properties: str) -> str:
    return re.sub(r'controller\.quorum\.voters=.*', 'controller.quorum.bootstrap.servers=10.0.0.1:9093,10.0.0.2:9093,10.0.0.3:9093', properties)


def stop_server(machine: Machine, script: str = 'odradek kafka-server-stop') -> None:
    machine.run(script)
    soon(machine, 'grep -ls "server.propertie[s]" /proc/[0-9]*/cmdline | wc -l', '^0$')


def migration(network: Network) -> None:
    # The shims have Apache Kafka's default of one replica.
    properties = with_dynamic_quorum(MANUAL.properties('Three nodes')) + 'default.replication.factor=3\nmin.insync.replicas=2\n'
    voters = f'1@10.0.0.1:9093:{DIRECTORY_ID},2@10.0.0.2:9093:MvDxzVmcRsaTz33bUuRU6A,3@10.0.0.3:9093:07R5amHmR32VDA6jHkGbTA'
    nodes = start_nodes(network, properties, f'''odradek shims /machine
                        kafka-storage.sh format -c server.properties -t {CLUSTER_ID} --initial-controllers {voters} --release-version 4.3
                        exec kafka-server-start.sh server.properties''')
    expect(nodes[0], MANUAL.sh('Replace nodes in place'), 'process.roles')
    for node in nodes:
        stop_server(node, MANUAL.sh('Replace nodes in place', 1))
        node.run(MANUAL.sh('Replace nodes in place', 2))
    expect(nodes[0], MANUAL.sh('Feature levels'), 'streams.version was upgraded to 1')
    expect(nodes[0], MANUAL.sh('Feature levels', 1), 'eligible.leader.replicas.version was upgraded to 1')
    expect(nodes[0], MANUAL.sh('Feature levels', 2), 'metadata.version was upgraded to 33')

    fourth = network.add(4)
    fourth.write('server.properties', mere_broker(properties, 4))
    fourth.run(MANUAL.sh('Add new nodes'))
    expect(fourth, 'ls -d /var/lib/odradek/tweets-* | wc -l', '^6$')

    fifth = network.add(5)
    fifth.write('controller.properties', of_node(properties, 5).replace('broker,controller', 'controller').replace('PLAINTEXT://10.0.0.5:9092,', ''))
    fifth.run('odradek shims /machine')
    fifth.start(MANUAL.sh('Replace controllers by new ones')).wait_for(STARTED)
    fifth.run(MANUAL.sh('Replace controllers by new ones', 1))
    expect_voters(fifth, 2, 3, 5)
    stop_server(nodes[0])
    expect(fifth, MANUAL.sh('Remove a node', 1), 'Controller 1 is no longer registered')
    expect_tweets(fourth, 100, '10.0.0.4:9092')


def static_quorum(network: Network) -> None:
    properties = MANUAL.properties('Three nodes')
    first, _, third = start_nodes(network, properties, MANUAL.sh('Three nodes'))
    stop_server(third)
    third.run(f'rm -r /var/lib/odradek/*; cp server.properties {CONFIG}')
    third.run(MANUAL.sh('A broker, or a controller with controller.quorum.voters'))
    soon(third, 'odradek cluster health -b 10.0.0.3:9092', '^healthy')

    fourth = network.add(4)
    fourth.write('server.properties', mere_broker(properties, 4))
    fourth.start(MANUAL.sh('Three nodes')).wait_for(STARTED)
    first.run('export ODRADEK_BOOTSTRAP=10.0.0.4:9092\n' + MANUAL.sh('Move partitions'))
    expect(first, MANUAL.sh('Fetchers'), 'Completed')
    stop_server(first)
    expect_tweets(fourth, 100, '10.0.0.4:9092')


def added_controllers(network: Network) -> None:
    """The steps of "Add controllers" from controller.quorum.voters, without the service."""
    properties = MANUAL.properties('Three nodes')
    first = network.add(1)
    first.write('server.properties', re.sub(',2@.*', '', properties))
    first.start(MANUAL.sh('Three nodes')).wait_for(STARTED)
    first.run('seq 100 | odradek produce tweets -b 10.0.0.1:9092')
    first.run('odradek kafka-features --bootstrap-server 10.0.0.1:9092 upgrade --feature kraft.version=1')
    stop_server(first)
    first.write('server.properties', with_dynamic_quorum(properties))
    first.start('odradek serve -c server.properties').wait_for(STARTED)
    for number in (2, 3):
        node = network.add(number)
        node.write('server.properties', of_node(with_dynamic_quorum(properties), number))
        node.run(f'odradek storage format -t {CLUSTER_ID} -c server.properties --no-initial-controllers')
        node.start('odradek serve -c server.properties').wait_for(STARTED)
        node.run('odradek kafka-metadata-quorum --bootstrap-server 10.0.0.1:9092 --command-config server.properties add-controller')
    expect_voters(first, 1, 2, 3)
    expect_tweets(first, 100, '10.0.0.3:9092')


def monitor(network: Network) -> None:
    machine = network.add(1)
    machine.write('server.properties', '')
    machine.run(MANUAL.sh('Monitor'))
    soon(machine, 'curl -f localhost:9644/metrics', '^kafka_server')
    machine.run(MANUAL.sh('Client telemetry'))
    machine.run(MANUAL.sh('The scrub'))


def local_broker(network: Network) -> None:
    machine, heading = network.add(1), 'One broker'
    for _ in range(2):  # afresh, the first greeting is gone
        broker = machine.start('echo $$ >/run/broker; exec ' + MANUAL.block('sh dev', heading, 0))
        broker.wait_for(STARTED)
        expect(machine, MANUAL.block('sh hello', heading, 0), r'\A(?s:(?!.*hello.*hello).*)^hello$')
        machine.run('kill -INT $(cat /run/broker)')
        broker.finish()
        machine.run(MANUAL.block('sh afresh', heading, 0))

    heading = 'Three brokers'
    machine.start(MANUAL.block('sh up', heading, 0)).wait_for('Cluster started')
    expect(machine, MANUAL.block('sh cluster', heading, 0), r'^1000\n(?s:.*)(^ +\d +[13] +\S+ +[13],[13] .*\n){3}')
    machine.run(MANUAL.sh(heading))
    soon(machine, 'odradek cluster health', '^healthy')
    machine.run(COMMANDS.sh("Kafka's tools"))


def security(network: Network) -> None:
    for number, ready in enumerate((STARTED, 'Cluster started')):
        machine = network.add(2 + number)
        terminal = machine.start(MANUAL.sh('Secure a cluster', number))
        terminal.wait_for(ready)
        terminal.wait_for('export ODRADEK_USER')
        machine.run(re.findall('export ODRADEK_USER.*', terminal.output())[0] + '\necho hello | odradek produce greetings')


def secured_cluster(network: Network) -> None:
    heading = 'Set up three nodes'
    nodes = [network.add(number) for number in (1, 2, 3)]
    first = nodes[0]
    first.run(MANUAL.sh(heading))
    expect(first, 'openssl verify -x509_strict -CAfile ca.pem broker1.pem; stat -c %a broker1.pem', '^600$')
    properties = MANUAL.properties(heading) + 'delegation.token.secret.key=secret\n'
    if MANUAL.properties('ACLs') not in properties:
        raise Failed(f'"ACLs" and "{heading}" differ in their properties')
    for node in nodes:
        node.run('for n in 1 2 3; do echo 10.0.0.$n broker$n.example.com; done >>/etc/hosts')
        for name in ('ca.pem', f'broker{node.number}.pem'):
            node.write('/etc/odradek/' + name, first.read(name))
        node.write('server.properties', of_node(properties, node.number).replace('/broker1', f'/broker{node.number}'))
    for terminal in [node.start(MANUAL.sh(heading, 1)) for node in nodes]:
        terminal.wait_for(STARTED)
    first.run(MANUAL.sh(heading, 2))

    first.write('anna.properties', MANUAL.properties(heading, 1))
    as_anna = '-b broker1.example.com:9092 --command-config anna.properties'
    soon(first, f'echo hello | odradek produce tweets {as_anna}; odradek consume tweets -g readers -o start -e {as_anna}', '^hello$')
    expect(first, 'kcat -F anna.properties -C -t tweets -e', '^hello$')
    expect(first, pasted(f'odradek topic delete tweets {as_anna}'), '(?is)authoriz.*^exit code 1')
    expect(first, MANUAL.sh('Delegation tokens'), 'User:spark')
    login = ''.join(re.findall('export .*\n', MANUAL.sh(heading, 2)))
    expect(first, login + MANUAL.sh('ACLs'), 'readers')
    expect(first, login + MANUAL.sh('Commands of odradek'), '^tweets$')


def on_network(story: Callable[[Network], None]) -> Callable[[], None]:
    def run() -> None:
        with Network() as network:
            story(network)
    return run


def all_blocks_were_run() -> None:
    if unused := [f'"{heading}", block {number + 1}' for heading, number in sorted(MANUAL.unused)]:
        raise Failed('no story has run:\n' + '\n'.join(unused))


def main() -> int:
    harness.Odradek.prepare()
    if not machines.are_possible():
        return 0
    stories = {story.__name__: on_network(story)
               for story in (growth, migration, static_quorum, added_controllers, single_node, two_disks, monitor, local_broker, security,
                             secured_cluster, second_disk)}
    tally = harness.Tally()
    tally.run_all(stories, at_once=3)
    if all(tally.results) and not sys.argv[1:]:
        tally.run(all_blocks_were_run)
    return tally.close()


if __name__ == '__main__':
    harness.run(main)
