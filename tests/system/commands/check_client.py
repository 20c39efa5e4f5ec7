"""Every command that connects reads addresses, properties and the environment alike, and says what it waits for.

The commands come from the program's own help, so a new one is checked, too; a new tool of Kafka's needs a row in TOOLS.
They talk to stand-ins that serve nothing but ApiVersions, and note who calls. Files and records are checked with a real broker.
"""
import base64
import concurrent.futures
import contextlib
import dataclasses
import os
import re
import select
import shlex
import socket
import struct
import subprocess
import tempfile
import threading
import time
from collections.abc import Callable, Iterator, Mapping, Sequence

import harness
from harness import expect
from help_page import commands_in, required_in

PROGRAM = os.path.abspath(harness.Odradek.program)
HOME = os.path.join(harness.ROOT, 'build', 'compat', 'commands', 'client')
PATIENCE_SECONDS = 60  # only a failure takes as long
API_VERSIONS, SASL_HANDSHAKE = 18, 17

# What a tool needs to get as far as its first request.
TOOLS = {
    'kafka-acls': ['--list'],
    'kafka-broker-api-versions': [''],
    'kafka-cluster': ['cluster-id'],
    'kafka-configs': ['--describe --entity-type topics'],
    'kafka-console-consumer': ['--topic t', '--topic t --group g'],
    'kafka-console-producer': ['--topic t'],
    'kafka-consumer-groups': ['--list'],
    'kafka-consumer-perf-test': ['--topic t --num-records 1'],
    'kafka-delegation-tokens': ['--describe'],
    'kafka-delete-records': ['--offset-json-file delete.json'],
    'kafka-features': ['describe'],
    'kafka-get-offsets': [''],
    'kafka-leader-election': ['--election-type preferred --all-topic-partitions'],
    'kafka-log-dirs': ['--describe'],
    'kafka-metadata-quorum': ['describe --status'],
    'kafka-producer-perf-test': ['--topic t --num-records 1 --record-size 1 --throughput -1'],
    'kafka-reassign-partitions': ['--list'],
    'kafka-streams-application-reset': ['--application-id a'],
    'kafka-topics': ['--list'],
    'kafka-transactions': ['list'],
    'kafkacat': ['-L'],
    'kcat': ['-L', '-C -t t', '-P -t t', '-G g t', '-Q -t t:0:-1'],
    'cub': ['kafka-ready 1 {seconds}'],
    'ub': ['kafka-ready 1 {seconds}'],
}
# The same for the commands of `rpk registry`, which call the schema registry instead of a broker.
REGISTRY_ARGUMENTS = {
    'compatibility-level set': '--level FULL',
    'mode set': '--mode READONLY',
    'schema check-compatibility': 's --schema order.avsc --schema-version 1',
    'schema create': 's --schema order.avsc',
    'schema delete': 's --schema-version 1',
    'schema get': '--id 1',
    'schema references': 's --schema-version 1',
    'subject delete': 's',
}
VALUES = {'principal': 'User:anna', 'operations': 'read', 'type': 'topic'}  # of required arguments that do not take 1
NO_CLIENTS = ('kafka-dump-log', 'kafka-run-class', 'kafka-server-start', 'kafka-server-stop', 'kafka-storage', 'zookeeper-server-start',
              'zookeeper-server-stop', 'zookeeper-shell', 'rpk redpanda start', 'rpk version')


@dataclasses.dataclass(frozen=True)
class Command:
    """`address` and `file` are its options for these. Without a file it has no client properties."""
    line: str
    address: str
    file: str | None
    waits: str = ''  # makes it wait for a broker
    needs_address: bool = False  # as Apache's tool, it does not take bootstrap.servers alone

    def words(self, address: str | None, file: str | None = None, waits: bool = False) -> list[str]:
        name, *rest = shlex.split(self.line.format(seconds=PATIENCE_SECONDS * 2 if waits else 0) + (self.waits if waits else ''))
        options = ([self.address, address] if address else []) + ([self.file, file] if self.file and file else [])
        return [name, *options, *rest] if name in ('kafka-features', 'kafka-metadata-quorum', 'kafka-transactions') else [name, *rest, *options]


class StandIn:
    """Responds to ApiVersions, and closes the connection at any other request."""

    def __init__(self, host: str = '127.0.0.1') -> None:
        self.listener = socket.create_server((host, 0), family=socket.AF_INET6 if ':' in host else socket.AF_INET)
        self.port: int = self.listener.getsockname()[1]
        self.address = f'127.0.0.1:{self.port}'
        self.requests: list[tuple[int, str]] = []  # API key and client id
        threading.Thread(target=self.accept, daemon=True).start()

    def __enter__(self) -> 'StandIn':
        return self

    def __exit__(self, *_: object) -> None:
        self.listener.shutdown(socket.SHUT_RDWR)
        self.listener.close()

    def accept(self) -> None:
        while True:
            try:
                connection, _ = self.listener.accept()
            except OSError:
                return
            threading.Thread(target=self.serve, args=(connection,), daemon=True).start()

    def serve(self, connection: socket.socket) -> None:
        with connection, connection.makefile('rb') as stream:
            try:
                while len(prefix := stream.read(4)) == 4:
                    request = stream.read(struct.unpack('>i', prefix)[0])
                    key, _, correlation, size = struct.unpack_from('>hhih', request)
                    self.requests.append((key, request[10:10 + size].decode()))
                    if key not in (API_VERSIONS, SASL_HANDSHAKE):
                        return
                    body = (struct.pack('>hi6h', 0, 2, API_VERSIONS, 0, 0, SASL_HANDSHAKE, 1, 1) if key == API_VERSIONS
                            else struct.pack('>hi', 33, 0))  # UNSUPPORTED_SASL_MECHANISM
                    connection.sendall(struct.pack('>ii', 4 + len(body), correlation) + body)
            except ConnectionError:
                return


class RegistryStandIn(StandIn):
    """Refuses every request, and notes its header."""

    def __init__(self) -> None:
        self.headers: list[bytes] = []
        super().__init__()

    def serve(self, connection: socket.socket) -> None:
        with connection, connection.makefile('rb') as stream:
            header = b''
            while line := stream.readline().strip():
                header += line + b'\n'
            self.headers.append(header)
            connection.sendall(b'HTTP/1.1 403 Forbidden\r\nContent-Length: 0\r\n\r\n')


def environment_with(variables: Mapping[str, str]) -> dict[str, str]:
    return {'PATH': os.environ['PATH'], 'HOME': HOME, **variables}


def run(words: Sequence[str], variables: Mapping[str, str], stdin: str = '') -> subprocess.CompletedProcess[str]:
    return subprocess.run([PROGRAM, *words], input=stdin, capture_output=True, text=True, cwd=HOME, env=environment_with(variables),
                          timeout=PATIENCE_SECONDS)


def saved(content: str, suffix: str = '', encoding: str = 'utf-8') -> str:
    descriptor, path = tempfile.mkstemp(suffix, dir=HOME)
    with open(descriptor, 'wb') as file:
        file.write(content.encode(encoding))
    return path


@contextlib.contextmanager
def refusing_address() -> Iterator[str]:
    with socket.socket() as refusing:
        refusing.bind(('127.0.0.1', 0))
        yield f'127.0.0.1:{refusing.getsockname()[1]}'


def verbs(path: Sequence[str] = ()) -> Iterator[Command]:
    text = run([*path, '--help'], {}).stdout
    for name in commands_in(text):
        yield from verbs([*path, name])
    if re.search(r'^ +--command-config ', text, re.M):
        values = [(name + ' ' if name.startswith('-') else '') + VALUES.get(name, '1') for name in required_in(text)]
        yield Command(' '.join([*path, *values]), '-b', '--command-config', f' --wait {PATIENCE_SECONDS * 2}s')


def tools() -> Iterator[Command]:
    listed = run(['shims', '--help'], {}).stdout.partition('The tools')[2].partition('Examples')[0]
    for name in re.findall(r'^  (\S+)', listed, re.M):
        if name == 'rpk':
            lines = re.findall(r'^rpk(?: [a-z-]+)+', run(['rpk', '--help'], {}).stdout, re.M)
            yield from (Command(line, '--brokers', None) for line in lines if line not in NO_CLIENTS)
        elif name not in NO_CLIENTS:
            expect(name in TOOLS, f'{name} needs a row in TOOLS or NO_CLIENTS')
            address, file = ('--bootstrap-server', '--command-config') if name.startswith('kafka-') else ('-b', '-F' if 'cat' in name else '-c')
            needs_address = name.startswith('kafka-') and name not in ('kafka-producer-perf-test', 'kafka-streams-application-reset')
            yield from (Command(f'{name} {line}', address, file, needs_address=needs_address) for line in TOOLS[name])


def reads_address_and_properties(command: Command) -> None:
    """The option wins over the file, and the file's other properties have their effect or are named."""
    with StandIn() as named, StandIn() as other:
        file = saved(f'\ufeffclient.id = nightly \r\nbootstrap.servers={other.address}\r\nbasic.auth.user.info=key:s3cret\r\nsasl.pasword=s3cret\r\n')
        done = run(command.words(f' PLAINTEXT://{named.address}, ,', file), {'ODRADEK_BOOTSTRAP': other.address})
        expect(named.requests and not other.requests, f'the named broker got {named.requests}, another {other.requests}: {done.stderr}')
        if command.file:
            is_control = (API_VERSIONS, 'odradek-control') in named.requests and 'client.id has no effect' in done.stderr
            expect((API_VERSIONS, 'nightly') in named.requests or is_control, f'client.id has no effect: {named.requests}')
            expect('sasl.pasword has no effect' in done.stderr, f'sasl.pasword is not reported: {done.stderr}')
            uses_registry = command.words(None)[0] in ('import', 'export')
            expect(('basic.auth.user.info has no effect' in done.stderr) != uses_registry, f'basic.auth.user.info is wrongly reported: {done.stderr}')
            expect('s3cret' not in done.stderr + done.stdout, f'a secret is printed: {done.stderr}')


def stays_with_the_cluster_of_its_file(command: Command) -> None:
    with StandIn() as named, StandIn() as default:
        words = (command.words(None, saved(f'bootstrap.servers={named.address}\n')) if command.file
                 else [*command.words(None), '--config', saved(f'rpk: {{kafka_api: {{brokers: ["{named.address}"]}}}}')])
        done = run(words, {'ODRADEK_BOOTSTRAP': default.address})
        expect(not default.requests, 'it asks the default cluster')
        expect(done.returncode != 0 if command.needs_address else named.requests, f'it does not ask the cluster of its file: {done.stderr}')


def refuses_bad_values(command: Command) -> None:
    with StandIn() as broker:
        for address, line, named in (f'{broker.address},127.0.0.1:99999', '', '99999'), (broker.address, 'default.api.timeout.ms=soon', 'soon'):
            if command.file or not line:
                done = run(command.words(address, saved(line)), {'ODRADEK_BOOTSTRAP': broker.address})
                expect(done.returncode != 0 and named in done.stderr + done.stdout and not broker.requests, f'{named} is not refused: {done.stderr}')


def logs_in_by_the_environment(command: Command) -> None:
    with StandIn() as broker:
        done = run(command.words(broker.address, saved('')), {'ODRADEK_USER': 'anna', 'ODRADEK_PASSWORD': 'secret', 'ODRADEK_BOOTSTRAP': broker.address})
        expect(any(key == SASL_HANDSHAKE for key, _ in broker.requests), f'no login: {done.stderr}')


def tells_and_ends(words: Sequence[str], address: str) -> None:
    """It names the address, while it waits or as it fails, and a signal ends it."""
    with subprocess.Popen([PROGRAM, *words], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, cwd=HOME,
                          env=environment_with({'ODRADEK_BOOTSTRAP': address})) as process:
        assert process.stdout
        try:
            said, deadline = b'', time.monotonic() + PATIENCE_SECONDS / 2
            while address.encode() not in said:
                is_ready = select.select([process.stdout], [], [], max(0, deadline - time.monotonic()))[0]
                more = os.read(process.stdout.fileno(), 4096) if is_ready else b''
                expect(more, f'it does not name {address}: {said!r}')
                said += more
            process.terminate()
            process.wait(PATIENCE_SECONDS / 3)
        finally:
            process.kill()


def says_what_it_waits_for(command: Command) -> None:
    with refusing_address() as address:
        tells_and_ends(command.words(address, saved(''), waits=True), address)


def calls_the_named_registry(command: Command) -> None:
    """By the option or the file, with the login of the environment. It refuses a bad address, and names one that does not answer."""
    words = [*command.line.split(), *REGISTRY_ARGUMENTS.get(command.line.removeprefix('rpk registry '), '').split()]
    named, other = RegistryStandIn(), RegistryStandIn()
    with named, other:
        variables = {'ODRADEK_SCHEMA_REGISTRY': f'http://{other.address}', 'RPK_USER': 'anna', 'RPK_PASS': 'secret'}
        its_file, other_file = (saved(f'rpk: {{schema_registry: {{addresses: ["{each.address}"]}}}}') for each in (named, other))
        for options in ['--config', other_file, '-X', f'registry.hosts={named.address}'], ['--config', its_file]:
            done = run([*words, *options], variables)
            expect(named.headers and not other.headers and done.returncode != 0, f'{options} does not choose the registry: {done}')
            expect(base64.b64encode(b'anna:secret') in named.headers[0], f'no login: {named.headers}')
            named.headers.clear()
        done = run([*words, '-X', f'registry.hosts={named.address},127.0.0.1:99999'], variables)
        expect(done.returncode != 0 and not named.headers and not other.headers, f'99999 is not refused: {done}')
    with refusing_address() as address:
        tells_and_ends([*words, '-X', f'registry.hosts={address}'], address)


def calls_the_registry_of_its_file(command: Command) -> None:
    """The verbs of `schema` talk to no broker. The option wins over the file, and the file over the environment."""
    verb = command.line.split()[1]
    words = ['schema', verb, *{'register': ['s', 'order.avsc'], 'check': ['s', 'order.avsc'], 'list': []}.get(verb, ['s'])]
    named, other = RegistryStandIn(), RegistryStandIn()
    with named, other:
        variables = {'ODRADEK_SCHEMA_REGISTRY': f'http://{other.address}'}
        login = 'basic.auth.credentials.source=USER_INFO\nbasic.auth.user.info=anna:secret\n'
        done = run([*words, '--command-config', saved(f'schema.registry.url=http://{named.address}\n{login}')], variables)
        expect(named.headers and not other.headers and done.returncode != 0, f'the file does not choose the registry: {done}')
        expect(base64.b64encode(b'anna:secret') in named.headers[0], f'no login: {named.headers}')
        named.headers.clear()
        done = run([*words, '--command-config', saved(f'schema.registry.url=http://{other.address}\n'), '--schema-registry', f'http://{named.address}'], variables)
        expect(named.headers and not other.headers, f'the option does not choose the registry: {done}')


def says_that_a_broker_hangs(line: str) -> None:
    with socket.create_server(('127.0.0.1', 0)) as silent:
        address = f'127.0.0.1:{silent.getsockname()[1]}'
        tells_and_ends([*line.split(), '--bootstrap-server', address], address)


def passes_over_a_broker_that_hangs() -> None:
    with socket.create_server(('127.0.0.1', 0)) as silent, StandIn() as second:
        addresses = f'127.0.0.1:{silent.getsockname()[1]},{second.address}'
        run(['topic', 'list', '-b', addresses, '-X', 'socket.connection.setup.timeout.ms=2000'], {})
        expect(second.requests, 'the second broker is not asked')


def gives_a_starting_broker_a_moment() -> None:
    with refusing_address() as address:
        begun = time.monotonic()
        done = run(['topic', 'list', '-b', address], {})
    expect('Connection refused' in done.stderr and time.monotonic() - begun >= 0.25, done.stderr)


def precedence() -> None:
    with StandIn() as named, StandIn() as other:
        default = {'ODRADEK_BOOTSTRAP': other.address, 'KCAT_CONFIG': saved(f'bootstrap.servers={other.address}')}
        rpk_file = saved(f'redpanda: {{kafka_api: [{{address: 127.0.0.1, port: {named.port}}}]}}')
        file = saved(f'bootstrap.servers=\\\r\n  {named.address}\r\n', encoding='utf-16')
        for line in (f'topic list --command-config {default["KCAT_CONFIG"]} -X metadata.broker.list={named.address}', f'topic list -b :{named.port}',
                     f'kcat -L -X metadata.broker.list={named.address}', f'topic list --command-config {file}', f'rpk topic list --config {rpk_file}',
                     f'kafka-topics --zookeeper 127.0.0.1:{harness.free_ports(1)[0]} --list --command-config {file}'):
            named.requests.clear()
            done = run(line.split(), default)
            expect(named.requests and not other.requests, f'{line}: {done.stderr}')
        for words in ['-b', ''], ['--command-config', ''], ['-X', 'bootstrap.servers='], ['-X', f'bootstrap.server={named.address}']:
            done = run(['topic', 'delete', 'orders', *words], default)
            expect(done.returncode == 2 and not other.requests, f'{words}: code {done.returncode}, {done.stderr}')


def ipv6() -> None:
    try:
        broker = StandIn('::1')
    except OSError:
        print('not tried: this machine has no IPv6')
        return
    with broker:
        for address in f'[::1]:{broker.port}', f'PLAINTEXT://[::1]:{broker.port}', f'::1:{broker.port}':
            broker.requests.clear()
            expect(run(['kafka-topics', '--list', '--bootstrap-server', address], {}) and broker.requests, address)


class Broker:
    """A real one, with ten records in each of the two partitions of `orders`."""

    def __init__(self) -> None:
        self.node = harness.Odradek(HOME, {'num.partitions': 2, 'odradek.durability': 'relaxed'})
        self.node.start()
        for partition in 0, 1:
            self.succeed(f'produce orders -p {partition} --wait 60s', 'x\n' * 10)

    def run(self, line: str, stdin: str = '') -> subprocess.CompletedProcess[str]:
        return run(line.format(b=self.node.bootstrap).split(), {'ODRADEK_BOOTSTRAP': self.node.bootstrap}, stdin)

    def succeed(self, line: str, stdin: str = '') -> subprocess.CompletedProcess[str]:
        done = self.run(line, stdin)
        expect(done.returncode == 0, f'{line}: code {done.returncode}, {done.stderr}')
        return done

    def committed(self, group: str) -> list[tuple[str, str]]:
        table = self.run(f'kafka-consumer-groups --bootstrap-server {{b}} --describe --group {group}').stdout
        return sorted(re.findall(r'orders +(\d+) +(\d+)', table))


RESETS = ('group reset-offsets {group} --to file:{file}', 'rpk group seek {group} --to-file {file}',
          'kafka-consumer-groups --bootstrap-server {{b}} --group {group} --reset-offsets --all-topics --execute --from-file {file}')


def offset_files(broker: Broker, reset: str, prefix: str) -> None:
    forms = ('orders,0,4,\norders,1,5,\n', '\ufeffTopic;Partition;Offset\r\n"orders";0;4\r\n;;\r\n"orders";1;5', 'orders 0 4\n# then\norders\t1\t5\n')
    for number, content in enumerate(forms):
        broker.succeed(reset.format(group=f'{prefix}{number}', file=saved(content)))
        expect(broker.committed(f'{prefix}{number}') == [('0', '4'), ('1', '5')], f'{content!r} is misread')
    for content in '', 'orders,0,4\norders,1,5,000\n', 'orders,0,4\norders,0,5\n', 'orders,0,4\norders,1,\n', 'other,orders,0,4\n':
        done = broker.run(reset.format(group=prefix, file=saved(content)))
        expect(done.returncode != 0 and not broker.committed(prefix), f'{content!r} is not refused: {done.stdout}')


def json_files(broker: Broker) -> None:
    broker.succeed('produce trimmed -p 0', 'x\n' * 10)
    delete = 'kafka-delete-records --bootstrap-server {b} --offset-json-file '
    entry = '{"partitions": [{"topic": "trimmed", "partition": %d, "offset": %d}]}\n'
    for partition, offset in (2 ** 32, 1), (0, 2 ** 64 - 1):
        expect(broker.run(delete + saved(entry % (partition, offset))).returncode == 1, f'{partition} and {offset} wrap around')
    done = broker.succeed(delete + saved(entry % (0, 1) + entry % (0, 2), encoding='utf-16'))
    expect('low_watermark: 1' in done.stdout and 'is not read' in done.stderr, done)
    lines = '{"topic": "orders", "partition": 0, "offset": 4}\n{"topic": "orders", "partition": 1, "offset": 5}\n'
    broker.succeed('rpk group seek by-json --to-file ' + saved(lines))
    expect(broker.committed('by-json') == [('0', '4'), ('1', '5')], 'JSON lines are misread')


def stray_options(broker: Broker) -> None:
    for words, warning in ('--topic a --topic orders', '--topic is given more than once'), ('--topic orders more', '"more" belongs to no option'):
        done = broker.succeed('kafka-topics --bootstrap-server {b} --describe ' + words)
        expect(warning in done.stderr, done)


def record_properties(broker: Broker) -> None:
    producers = ('produce {topic} -p 0 -X', 'kcat -b {{b}} -P -t {topic} -X',
                 'kafka-console-producer --bootstrap-server {{b}} --topic {topic} --command-property')
    for number, line in enumerate(producers):
        done = broker.succeed(line.format(topic=f'packed{number}') + ' compression.type=gzip', 'a' * 100_000 + '\n')
        sizes = re.findall(r'"size":(\d+)', broker.succeed(f'kafka-log-dirs --bootstrap-server {{b}} --describe --topic-list packed{number}').stdout)
        expect(0 < sum(map(int, sizes)) < 10_000 and 'no effect' not in done.stderr, f'{line}: {sizes} bytes, {done.stderr}')
        expect(broker.run(line.format(topic='packed') + ' acks=most').returncode != 0, f'{line} takes acks=most')
    consumers = ('consume orders -n 20 --command-config {file}', 'kcat -b {{b}} -G {group} orders -c 20 -F {file}',
                 'kafka-console-consumer --bootstrap-server {{b}} --topic orders --max-messages 20 --command-config {file}')
    for number, line in enumerate(consumers):
        group = f'app{number}'
        done = broker.succeed(line.format(group=group, file=saved(f'group.id={group}\nauto.offset.reset=earliest \nisolation.level=read_committed\n')))
        expect(broker.committed(group) == [('0', '10'), ('1', '10')] and 'no effect' not in done.stderr, f'{line}: {done.stderr}')
        for wrong in 'isolation.level=committed', 'auto.commit.interval.ms=often':
            expect(wrong.partition('=')[2] in broker.run(line.format(group=group + 'b', file=saved(f'auto.offset.reset=earliest\n{wrong}'))).stderr,
                   f'{line} takes {wrong}')


def main() -> int:
    harness.Odradek.prepare()
    broker = Broker()
    with open(os.path.join(HOME, 'delete.json'), 'w') as file:
        file.write('{"partitions": [{"topic": "t", "partition": 0, "offset": 0}]}')
    with open(os.path.join(HOME, 'order.avsc'), 'w') as file:
        file.write('"string"')
    commands = [*verbs(), *tools()]
    expect({'produce 1', 'topic list', 'rpk topic list'} <= {command.line for command in commands}, 'the help is not understood')
    pending: list[tuple[str, concurrent.futures.Future[None]]] = []
    # Those that wait need no processor.
    with concurrent.futures.ThreadPoolExecutor(4) as working, concurrent.futures.ThreadPoolExecutor(32) as waiting:
        def add(pool: concurrent.futures.Executor, check: Callable[..., None], *arguments: object, about: str = '') -> None:
            pending.append((f'{check.__name__} {about}', pool.submit(check, *arguments)))

        for line in 'topic list', 'kafka-console-consumer --topic t', 'topic list -X security.protocol=SSL':
            add(waiting, says_that_a_broker_hangs, line, about=line)
        add(waiting, passes_over_a_broker_that_hangs)
        for number, reset in enumerate(RESETS):
            add(working, offset_files, broker, reset, f'reset{number}-', about=reset)
        for with_broker in record_properties, json_files, stray_options:
            add(working, with_broker, broker)
        add(working, gives_a_starting_broker_a_moment)
        add(working, precedence)
        add(working, ipv6)
        for command in reversed(commands):
            if command.line.startswith('rpk registry '):
                add(working, calls_the_named_registry, command, about=command.line)
                continue
            if command.line.startswith('schema '):
                add(working, calls_the_registry_of_its_file, command, about=command.line)
                continue
            add(waiting, says_what_it_waits_for, command, about=command.line)
            for check in reads_address_and_properties, stays_with_the_cluster_of_its_file, refuses_bad_values, logs_in_by_the_environment:
                add(working, check, command, about=command.line)
    broker.node.stop()
    failures = [f'FAILED {name}: {str(future.exception())[:600]}' for name, future in pending if future.exception()]
    print(*failures, f'{len(commands)} commands', f'{len(pending) - len(failures)} passed, {len(failures)} failed', sep='\n')
    return 1 if failures else 0


if __name__ == '__main__':
    harness.end_all_on_signals()
    harness.run(main)
