"""rpk's ACLs, users, configs and version, tools that delete or abort, and the image's scripts for secured brokers of the years with ZooKeeper."""
import errno
import json
import os
import pathlib
import re
import shlex
import subprocess
import sys
import time
from collections.abc import Callable, Mapping

import harness
from raw_client import RawClient, array, int16, int32, int64, string

HOME = pathlib.Path(harness.ROOT, 'build', 'compat', 'commands', 'tools')
PROGRAM = os.path.abspath(harness.Odradek.program)
SECONDS = 90
# Without what the shell says about clusters and logins.
ENVIRONMENT = {'PATH': f'{HOME}/bin:{os.environ["PATH"]}', 'HOME': str(HOME)}


def run(*words: str, code: int = 0, stdin: str = '') -> str:
    """Both outputs of the program, which must end with this code."""
    done = subprocess.run([PROGRAM, *words], input=stdin, capture_output=True, text=True, timeout=SECONDS, env=ENVIRONMENT, check=False)
    assert done.returncode == code, f'{" ".join(words)}: exit code {done.returncode}\n{done.stdout}{done.stderr}'
    return done.stdout + done.stderr


def eventually(attempt: Callable[[], object]) -> None:
    deadline = time.monotonic() + SECONDS
    while True:
        try:
            assert attempt(), 'it did not come true in time'
            return
        except AssertionError:
            if time.monotonic() > deadline:
                raise
        time.sleep(0.1)


def rows(table: str) -> list[str]:
    return [' '.join(line.split()) for line in table.splitlines()[1:]]


def rpk_acls(broker: str) -> None:
    def acl(line: str, code: int = 0, stdin: str = '') -> str:
        return run('rpk', '-X', 'brokers=' + broker, 'security', 'acl', *line.split(), code=code, stdin=stdin)

    created = acl('create --allow-principal anna --operation write,read --topic tweets --group readers')
    assert created.startswith('PRINCIPAL  HOST  RESOURCE-TYPE  RESOURCE-NAME  RESOURCE-PATTERN-TYPE  OPERATION  PERMISSION  ERROR\n'), created
    anna = [f'User:anna * {resource} LITERAL {operation} ALLOW' for resource in ('TOPIC tweets', 'GROUP readers') for operation in ('READ', 'WRITE')]
    assert rows(created) == anna, created
    run('rpk', 'acl', 'create', '--brokers', broker, '--deny-principal', 'User:bert', '--deny-host', '192.0.2.1', '--operation', 'describe-configs',
        '--topic', 'tw', '--resource-pattern-type', 'prefixed')
    bert = 'User:bert 192.0.2.1 TOPIC tw PREFIXED DESCRIBE_CONFIGS DENY'
    eventually(lambda: rows(acl('list')) == [*anna, bert])
    assert rows(acl('list --allow-principal anna --group readers')) == anna[2:]
    assert rows(acl('list --deny-host 192.0.2.1')) == [bert]
    assert rows(acl('list --topic tweets --resource-pattern-type match')) == [*anna[:2], bert]
    assert json.loads(acl('list --deny-principal bert --format json'))['matches'][0]['resource_pattern_type'] == 'PREFIXED'
    for line, complaint in (('create --allow-principal anna --topic tweets', 'created no ACLs'),
                            ('create --allow-role staff --operation all --cluster', 'no roles'),
                            ('create --allow-principal RedpandaRole:staff --operation all --cluster', 'no roles'),
                            ('create --deny-principal anna, --operation all --cluster', 'empty name'),
                            ('delete --allow-principal= --no-confirm', 'empty name'),
                            ('create --allow-principal anna --operation raed --cluster', 'invalid operation "raed"'),
                            ('create --allow-principal anna --operation all --cluster --dry', 'unknown flag: --dry'),
                            ('create --allow-principal anna --operation all --topic=', 'INVALID_REQUEST'),
                            ('delete --allow-principal anna --deny-host 192.0.2.1', 'invalid allow principals'),
                            ('delete anna --no-confirm', 'only options'),
                            ('delete', '--no-confirm')):
        assert complaint in acl(line, code=1), line
    assert 'Dry run' in acl('delete --dry --no-confirm')
    assert 'canceled' in acl('delete', code=1, stdin='n\n')
    assert 'DELETIONS' in acl('delete --group readers', stdin='y\n')
    assert rows(acl('delete --allow-principal anna --no-confirm')) == anna[:2]
    eventually(lambda: rows(acl('list')) == [bert])


def typed_in_a_terminal(broker: str, *passwords: str) -> str:
    """What the terminal of `user create` shows."""
    keyboard, terminal = os.openpty()
    with subprocess.Popen(['timeout', str(SECONDS), PROGRAM, 'user', 'create', 'anna', '-b', broker], stdin=terminal, stdout=terminal, stderr=terminal,
                          env=ENVIRONMENT):
        os.close(terminal)
        shown = b''
        for prompt, password in zip((b'New password of anna: ', b'Once more: '), passwords, strict=True):
            while not shown.endswith(prompt):
                shown += os.read(keyboard, 1)
            os.write(keyboard, password.encode() + b'\n')
    # The terminal hands on its output in pieces, and reports EIO after the last one.
    try:
        while piece := os.read(keyboard, 4096):
            shown += piece
    except OSError as error:
        if error.errno != errno.EIO:
            raise
    os.close(keyboard)
    return shown.decode()


def no_old_password_remains(_: str) -> None:
    plain, secured, controller = harness.free_ports(3)
    node = harness.Odradek(str(HOME / 'logins'), {
        'listeners': f'PLAINTEXT://127.0.0.1:{plain},SASL_PLAINTEXT://127.0.0.1:{secured},CONTROLLER://127.0.0.1:{controller}',
        'advertised.listeners': None, 'controller.quorum.voters': f'1@127.0.0.1:{controller}', 'odradek.durability': 'relaxed',
        'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
        'sasl.enabled.mechanisms': 'SCRAM-SHA-256,SCRAM-SHA-512', 'connection.failed.authentication.delay.ms': 0})

    def admin(line: str, code: int = 0) -> str:
        return run(*line.split(), '--brokers' if line.startswith('rpk') else '-b', node.bootstrap, code=code)

    def expect_logins(*accepted: str) -> None:
        """Each is BITS:PASSWORD."""
        def attempt(login: str) -> str:
            bits, password = login.split(':')
            return run('topic', 'list', '-b', f'127.0.0.1:{secured}', '-X', f'sasl.mechanism=SCRAM-SHA-{bits}', '-X', 'sasl.username=anna',
                       '-X', f'sasl.password={password}', code=0 if login in accepted else 1)
        eventually(lambda: [attempt(login) for login in ('256:old', '512:old', '256:new', '512:new')])

    with node.started():
        admin('topic list --wait 60s')
        for change, deletion in (('user create anna --password new', 'user delete anna'),
                                 ('rpk security user update anna --new-password new', 'rpk security user delete anna'),
                                 ('rpk acl user create anna -p new --mechanism scram-sha-256', 'rpk acl user delete anna')):
            admin('user create anna --password old --mechanism SCRAM-SHA-512')
            expect_logins('512:old')
            admin(change)
            expect_logins('256:new', '512:new')
            assert 'keeps its password for SCRAM-SHA-512' in admin('user create anna --password old --mechanism SCRAM-SHA-256')
            expect_logins('256:old', '512:new')
            admin(deletion)
            expect_logins()
        (HOME / 'password').write_bytes(b'\xef\xbb\xbfnew\r\n')
        admin(f'user create anna --password-file {HOME}/password')
        expect_logins('256:new')
        run('user', 'create', 'anna', '--password-file', '-', '-b', node.bootstrap, stdin='old\n')
        expect_logins('256:old')
        assert 'no terminal' in admin('user create anna', code=2)
        assert 'differ' in typed_in_a_terminal(node.bootstrap, 'new', 'other')
        expect_logins('256:old')
        assert 'new' not in typed_in_a_terminal(node.bootstrap, 'new', 'new')
        expect_logins('256:new')
        admin('user delete anna')
        assert 'does not exist' in admin('rpk security user update anna --new-password new', code=1)
        assert 'one username' in admin('rpk security user delete bert anna', code=1)


def trimming_deletes_only_what_is_named(broker: str) -> None:
    def trim(line: str, code: int = 0) -> str:
        return run('rpk', 'topic', 'trim-prefix', *line.split(), '--no-confirm', '--brokers', broker, code=code)

    def begins() -> list[int]:
        return [partition['begin'] for partition in json.loads(run('topic', 'offsets', 'kept', '-o', 'json', '-b', broker))]

    run('topic', 'create', 'kept', '-p', '2', '-b', broker)
    for partition in '01':
        run('produce', 'kept', '-p', partition, '-b', broker, stdin='record\n' * 10)
    file = HOME / 'trim.txt'
    file.write_text('kept 1 4\n')
    for line, complaint in (('kept -o 1622505600', 'OFFSET_OUT_OF_RANGE'), ('kept -o +100', 'OFFSET_OUT_OF_RANGE'),
                            ('kept -o 5 -p 0,7', 'no partition kept-7'),
                            (f'other -f {file}', 'the file has the topic "kept"'), (f'kept other -f {file}', 'one topic')):
        assert complaint in trim(line, code=1), line
    run('topic', 'trim', 'kept', '--before', '@-1', '-b', broker, code=2)
    run('topic', 'trim', 'kept', '--before', '@2999-01-31-12', '-b', broker, code=2)
    run('topic', 'trim', 'kept', '--before', '@2001-01-31T12:00:00.123456Z', '-b', broker)
    for answer in 'n\n', '', '\n', 'cancel\n', 'yikes\n':
        assert 'canceled' in run('rpk', 'topic', 'trim-prefix', 'kept', '-o', 'end', '--brokers', broker, code=1, stdin=answer)
    assert begins() == [0, 0]
    asks = '"$0" rpk topic trim-prefix kept --brokers "$1" -o'
    for script, code, begin in (f'(sleep 2; echo n) | {asks} end', 1, 0), (f'printf "y\\nYes\\n" | ({asks} 1 && {asks} 2)', 0, 2):
        assert subprocess.run(['sh', '-c', script, PROGRAM, broker], capture_output=True, timeout=SECONDS, env=ENVIRONMENT, check=False).returncode == code
        assert begins() == [begin, begin]
    trim(f'kept -f {file}')
    trim('kept -o 2')
    assert begins() == [2, 4]
    trim('kept -o end -p 0')
    assert begins() == [10, 4]


def mistakes_change_nothing(broker: str) -> None:
    def admin(line: str, code: int = 0) -> str:
        return run(*shlex.split(line), '--brokers' if line.startswith('rpk') else '--bootstrap-server', broker, code=code)

    def state() -> list[str]:
        return [admin(line) for line in ('topic list', 'group describe shop', 'acl list', 'user list', 'quota list', 'config get broker default')]

    admin('topic create sold other shop-v2-sums-changelog -p 1')
    run('produce', 'sold', '-b', broker, stdin='record\n' * 10)
    for group in 'shop', 'shop-v2':
        admin(f'group reset-offsets {group} --to 7 -t sold')
    admin('acl add User:carl read write --topic sold')
    eventually(lambda: admin('acl list').count('User:carl') == 2)
    other = json.loads(admin('topic describe other -o json'))[0]['id']
    before = state()
    for line, code, complaint in (
            ('config set broker "" log.retention.ms=1000', 2, 'name is empty'),
            ('quota set --user "" --client-id loader producer_byte_rate=1', 2, '--user is empty'),
            ('user create carl --password ""', 2, '--password is empty'),
            ('cluster drain ""', 2, 'broker is empty'),
            ('txn abort sold "" --start-offset 3', 2, 'partition is empty'),
            ('txn abort sold 0 --start-offset -1', 2, '0 or more'),
            ('consume sold -p 9 -e', 4, 'topic "sold" has no partition 9'),
            ('topic alter sold --unset retention.m', 0, 'no topic config "retention.m"'),
            (f'kafka-topics --delete --topic sold --topic-id={other}', 1, "can't be used"),
            ('kafka-consumer-groups --delete --group shop --dry-run', 1, "can't be used"),
            ('kafka-consumer-groups --delete-offsets --group shop --topic sold --dry-run', 1, "can't be used"),
            ('kafka-consumer-groups --reset-offsets --group shop --topic sold --to-earliest --to-latest --execute', 1, "can't be used"),
            (f'kafka-consumer-groups --reset-offsets --group shop --topic sold --shift-by {2**63 - 1} --dry-run --export', 0, 'sold,0,10'),
            ('kafka-acls --remove --topic sold --allow-principal User:carl --operation Read', 1, 'use --force'),
            ('kafka-streams-application-reset --application-id shop', 0, 'may belong to the application shop-v2'),
            ('kafka-streams-application-reset --application-id shop-v2 --internal-topics ""', 1, 'is empty'),
            ('rpk group seek shop --to-group shpo', 1, 'no offsets'),
            ('rpk group delete', 1, 'names of groups')):
        assert complaint in admin(line, code), line
    assert 'ERROR: Topic sold has no partition 9' in run('kcat', '-C', '-t', 'sold', '-p', '9', '-e', '-b', broker, code=1)
    assert state() == before
    assert 'no such ACL for DELETE on sold' in admin('acl remove User:carl read delete --topic sold', code=4)
    admin('acl remove User:carl write --topic sold')
    admin('kafka-streams-application-reset --application-id shop --internal-topics shop-v2-sums-changelog')
    eventually(lambda: 'changelog' not in admin('topic list') and 'User:carl' not in admin('acl list'))


def consumers_wait_for_stable_offsets(broker: str) -> None:
    run('topic', 'create', 'paid', '-p', '1', '-b', broker)
    run('produce', 'paid', '-b', broker, stdin='done\nnext\n')
    client = RawClient(int(broker.rpartition(':')[2]))
    for group, line in (('till', 'consume paid -g till -o start -n 1 --isolation-level read_committed'),
                        ('safe', 'kcat -C -t paid -o stored -X group.id=safe -X auto.offset.reset=earliest -c 1')):
        client.find_coordinator(group)
        producer_id, epoch = client.init_producer(group)
        run('group', 'reset-offsets', group, '--to', 'start', '-t', 'paid', '-b', broker)
        producer = int64(producer_id) + int16(epoch)
        assert client.request(25, 0, string(group) + producer + string(group)).int16() == 0  # AddOffsetsToTxn
        offsets = array([string('paid') + array([int32(0) + int64(1) + string('')])])
        client.request(28, 0, string(group) + string(group) + producer + offsets)  # TxnOffsetCommit
        log = HOME / f'{group}.log'
        consumer = harness.start_program([PROGRAM, *line.split(), '-b', broker], str(log), str(HOME), {})
        try:
            eventually(lambda: 'an open transaction holds' in log.read_text() or consumer.poll() is not None)  # noqa: B023
            assert client.request(26, 0, string(group) + producer + b'\1').int16() == 0  # EndTxn
            assert consumer.wait(SECONDS) == 0 and 'next' in log.read_text().splitlines(), log.read_text()
        finally:
            harness.end_program(consumer)


def forced_end_of_a_transaction(broker: str) -> None:
    run('topic', 'create', 'blocked', '-p', '1', '-b', broker)
    run('produce', 'blocked', '-b', broker, stdin='before\n')
    subprocess.run([sys.executable, pathlib.Path(__file__).with_name('open_transaction.py'), broker.rpartition(':')[2], 'stuck', 'blocked'],
                   check=True, timeout=SECONDS)
    run('produce', 'blocked', '-b', broker, stdin='after\n')
    read = ('consume', 'blocked', '-o', 'start', '-e', '-b', broker)
    assert 'after' not in run(*read, code=1)
    assert run('kafka-transactions', '--bootstrap-server', broker, 'forceTerminateTransaction', '--transactionalId', 'stuck') == ''
    eventually(lambda: run(*read) == 'before\nafter\n')


def rpk_cluster_config(broker: str) -> None:
    def config(*words: str, code: int = 0) -> str:
        return run('rpk', 'cluster', 'config', *words, '-X', 'brokers=' + broker, code=code)

    def becomes(name: str, value: str) -> None:
        eventually(lambda: config('get', name) == value + '\n')

    assert [config('get', name) for name in ('log_retention_ms', 'retention_bytes', 'default_topic_partitions')] == ['604800000\n', 'null\n', '3\n']
    assert re.search(r'^Successfully updated configuration\. New configuration version is \d+\.$', config('set', 'kafka_batch_max_bytes', '2000'), re.M)
    becomes('kafka_batch_max_bytes', '2000')
    run('topic', 'create', 'small', '-b', broker, '--wait', '60s')
    assert 'MESSAGE_TOO_LARGE' in run('produce', 'small', '-b', broker, stdin='x' * 3000 + '\n', code=1)
    config('set', 'log_retention_ms', '-1')
    becomes('delete_retention_ms', 'null')
    config('set', 'log_compression_type=none')
    becomes('log_compression_type', 'none')
    config('set', 'auto_create_topics_enabled', 'true')  # as it is
    assert 'has no effect' in config('set', 'topic_partitions_per_shard', '7000')
    for name, value, complaint in (('auto_create_topics_enabled', 'false', '--set redpanda.auto_create_topics_enabled='),
                                   ('superusers', '[anna]', 'only at its start'), ('enable_idempotence', 'false', 'always true'),
                                   ('log_segment_size', 'large', 'No changes were made'), ('nope', '1', 'Unknown property "nope"')):
        assert complaint in config('set', name, value, code=1), name
    assert "Property 'nope' not found" in config('get', 'nope', code=1)
    file = HOME / 'cluster.yaml'
    config('export', '-f', str(file))
    assert config('import', '-f', str(file)) == 'No changes were made.\n'
    file.write_text('retention_bytes: 4096\n')
    config('import', '-f', str(file))
    becomes('retention_bytes', '4096')
    becomes('kafka_batch_max_bytes', '1048588')


def rpk_version(broker: str) -> None:
    assert re.fullmatch(r'Version: +v\d.*\nRedpanda Cluster\n  node-1  -\n', run('rpk', 'version', '-X', 'brokers=' + broker), re.S)
    assert run('rpk', '--version').startswith('rpk version v')
    assert 'no command "cluster config lint"' in run('rpk', 'cluster', 'config', 'lint', code=1)


def streams_reset_of_a_running_application(broker: str) -> None:
    """compat/apache/shims compares the rest with Apache's tool."""
    for topic in ('words', 'app-counts-changelog'):
        run('topic', 'create', topic, '-p', '1', '-b', broker, '--wait', '60s')
    reset = ['kafka-streams-application-reset', '--bootstrap-server', broker, '--application-id', 'app', '--input-topics', 'words']
    member = harness.start_program([PROGRAM, 'kafka-console-consumer', '--bootstrap-server', broker, '--topic', 'words', '--group', 'app',
                                    '--consumer-property', 'session.timeout.ms=300000'], str(HOME / 'member.log'), str(HOME), {})
    try:
        eventually(lambda: re.search('^app +Stable', run('group', 'list', '-b', broker), re.M))
    finally:
        harness.end_program(member)  # it stays in the group
    run(*reset, '--force', '--dry-run')
    assert 'is still active' in run(*reset, code=1)
    assert 'Invalid topic specified' in run(*reset, '--force', '--internal-topics', 'words', code=1)
    assert 'Deleting inferred internal topics [app-counts-changelog]' in run(*reset, '--force')
    eventually(lambda: 'app-counts-changelog' not in run('topic', 'list', '-b', broker))


def start_container(name: str, variables: Mapping[str, str]) -> 'subprocess.Popen[bytes]':
    """The image's scripts, with a folder of their own as the root, on loopback."""
    root = HOME / name
    scripts = root / 'usr/lib/odradek'
    scripts.mkdir(parents=True, exist_ok=True)
    for file in pathlib.Path(harness.ROOT, 'docker', 'root', 'usr/lib/odradek').iterdir():
        (scripts / file.name).write_text(file.read_text().replace('/usr/lib/odradek', str(scripts)))
    script = (f'. usr/lib/odradek/image.sh; image_patience_seconds={SECONDS}; image_address() {{ echo 127.0.0.1; }}; '
              'image_configure server.properties; sed -i "s|://:|://127.0.0.1:|" server.properties; image_launch server.properties')
    data = {'ZOOKEEPER_DATA_DIR' if name == 'zookeeper' else 'KAFKA_LOG_DIRS': str(root / 'data')}
    pairs = [f'{variable}={value}' for variable, value in {**ENVIRONMENT, **data, **variables}.items()]
    return harness.start_program(['env', '-i', '-C', str(root), *pairs, 'sh', '-euc', script], str(root / 'log'), str(root), {})


def secured_brokers_find_their_controller(_: str) -> None:
    """Bitnami's variables: the brokers log in to each other by SCRAM, and have ACLs."""
    zookeeper, *ports = harness.free_ports(3)
    password = 'a\\n b=c]'
    common = {
        'KAFKA_CFG_ZOOKEEPER_CONNECT': f'LOCALHOST:{zookeeper}',  # in lower case it would mean the broker's own container
        'KAFKA_CFG_INTER_BROKER_LISTENER_NAME': 'SASL_PLAINTEXT',
        'KAFKA_CFG_SASL_ENABLED_MECHANISMS': 'SCRAM-SHA-256', 'KAFKA_CFG_SASL_MECHANISM_INTER_BROKER_PROTOCOL': 'SCRAM-SHA-256',
        'KAFKA_INTER_BROKER_USER': 'broker', 'KAFKA_INTER_BROKER_PASSWORD': 'broker-secret', 'KAFKA_CLIENT_USERS': 'anna', 'KAFKA_CLIENT_PASSWORDS': password,
        'KAFKA_CFG_AUTHORIZER_CLASS_NAME': 'kafka.security.authorizer.AclAuthorizer', 'KAFKA_CFG_SUPER_USERS': 'User:broker',
    }
    nodes = [start_container('zookeeper', {'ZOOKEEPER_CLIENT_PORT': str(zookeeper), 'KAFKA_NUM_PARTITIONS': '4'})]
    try:
        for number, port in enumerate(ports, 1):
            listeners = f'SASL_PLAINTEXT://127.0.0.1:{port}'
            nodes.append(start_container(f'kafka{number}', {
                **common, 'KAFKA_CFG_BROKER_ID': str(number), 'KAFKA_CFG_LISTENERS': listeners, 'KAFKA_CFG_ADVERTISED_LISTENERS': listeners}))

        def rpk(user: str, secret: str, line: str, code: int = 0) -> str:
            return run('rpk', *line.split(), '--brokers', f'127.0.0.1:{ports[0]}', '--user', user, '--password', secret, code=code)

        eventually(lambda: len(rows(rpk('broker', 'broker-secret', 'cluster info --print-brokers'))) == 2)
        assert 'AUTHORIZATION_FAILED' in rpk('anna', password, 'topic create tweets -r 2', code=1)
        assert 'AUTHORIZATION_FAILED' in rpk('anna', password, 'acl create --allow-principal anna --operation all --cluster', code=1)
        rpk('broker', 'broker-secret', 'acl create --allow-principal anna --operation all --topic tweets')
        eventually(lambda: rpk('anna', password, 'topic create tweets -r 2'))
        eventually(lambda: rows(rpk('anna', password, 'topic list')) == ['tweets 4 2'])
        # As init containers do, before anybody can log in.
        run('kafka-configs', '--zookeeper', f'LOCALHOST:{zookeeper}', '--alter', '--entity-type', 'users', '--entity-name', 'bert',
            '--add-config', 'SCRAM-SHA-512=[password=bert-secret],SCRAM-SHA-256=[password=bert-secret]')
        eventually(lambda: rpk('bert', 'bert-secret', 'topic list'))
        assert 'tweets' in run('kafka-topics', '--zookeeper', f'127.0.0.1:{zookeeper}', '--list')
        # With acks=all, so the follower has logged in.
        run('produce', 'tweets', '-b', f'127.0.0.1:{ports[0]}', '-X', 'sasl.username=anna', '-X', 'sasl.password=' + password, stdin='hello\n')
        assert 'has no TLS and no logins' in (HOME / 'kafka1' / 'log').read_text()
    finally:
        for node in nodes:
            harness.end_program(node)


def main() -> int:
    harness.Odradek.prepare()
    harness.end_all_on_signals()
    harness.claim_empty(str(HOME))
    (HOME / 'bin').mkdir()
    (HOME / 'bin' / 'odradek').symlink_to(PROGRAM)
    node = harness.Odradek(str(HOME / 'broker'), {
        'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer', 'super.users': 'User:ANONYMOUS',
        'odradek.durability': 'relaxed', 'offsets.topic.num.partitions': 1})
    checks = (rpk_acls, no_old_password_remains, trimming_deletes_only_what_is_named, mistakes_change_nothing, consumers_wait_for_stable_offsets,
              forced_end_of_a_transaction, rpk_cluster_config, rpk_version,
              streams_reset_of_a_running_application, secured_brokers_find_their_controller)
    with node.started():
        run('topic', 'list', '-b', node.bootstrap, '--wait', '60s')
        return harness.run_cases(checks, node.bootstrap)


if __name__ == '__main__':
    harness.run(main)
