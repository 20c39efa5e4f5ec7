"""Exit code 0 means done, in every verb and tool. Producers and consumers survive what stock clients survive."""
import concurrent.futures
import contextlib
import itertools
import json
import os
import re
import resource
import shlex
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from typing import IO

import harness
from help_page import commands_in
from waiting import poll

PROGRAM = harness.Odradek.program
SECONDS = 90
NUMBERS = itertools.count()
TOOL = '--bootstrap-server {b}'
CLIENTS: list[subprocess.Popen[bytes]] = []

# A command that prints, behind those that prepare it. {n} is a new name each time. A verb without a row is tried with --help, a tool with --version.
PRINTING = f'''
--help
--version
version
completion bash
shims {{n}}
storage random-uuid
storage info -c {{d}}/../server.properties
config explain log.retention.ms
config print --no-environment
topic list
topic describe numbers -o json
topic offsets numbers
topic create {{n}}
topic create {{n}}; topic alter {{n}} -c retention.ms=1000000
topic create {{n}} -p 1; topic add-partitions {{n}} -p 2
topic create {{n}}; topic delete {{n}}
consume numbers -o start -e
group list
group describe readers
consume numbers -g {{n}} -o start -n 1; group delete {{n}}
cluster info
cluster health
cluster api-versions
cluster quorum
cluster log-dirs
cluster damage
txn list
quota list
user list
perf produce bench -n 10
perf consume numbers -n 10
perf latency bench -n 2
compose print
log dump {{d}}/numbers-0/00000000000000000000.log
kafka-broker-api-versions {TOOL}
kafka-cluster cluster-id {TOOL}
kafka-configs {TOOL} --describe --topic numbers
kafka-console-consumer {TOOL} --topic numbers --from-beginning --max-messages 3
kafka-console-producer {TOOL} --topic {{n}} --property parse.key=false
kafka-consumer-groups {TOOL} --list
kafka-consumer-perf-test {TOOL} --topic numbers --num-records 1
kafka-dump-log --files {{d}}/numbers-0/00000000000000000000.log
kafka-features {TOOL} describe
kafka-get-offsets {TOOL} --topic numbers
kafka-log-dirs {TOOL} --describe
kafka-metadata-quorum {TOOL} describe --status
kafka-producer-perf-test {TOOL} --topic bench --num-records 3 --record-size 10 --throughput -1
kafka-reassign-partitions {TOOL} --list
kafka-run-class org.apache.kafka.tools.TopicCommand {TOOL} --list
kafka-storage random-uuid
kafka-topics {TOOL} --list
kafka-transactions {TOOL} list
kafkacat -b {{b}} -L
kcat -b {{b}} -C -t numbers -e
kcat -b {{b}} -P -t bench -T
rpk topic list
rpk topic describe numbers
rpk topic create {{n}}
rpk topic produce bench
rpk topic consume numbers -n 3
rpk group list
rpk cluster info
rpk cluster health
'''
# These serve until they are stopped, or stop what serves. Their output is a log.
SERVERS = ('zookeeper-server-start', 'zookeeper-server-stop', 'kafka-server-stop', 'rpk redpanda start')

# Each prints the values of topic {t} from its start, as a member of group {g} whose session does not expire by itself.
MEMBERS = {
    'consume': 'consume {t} -g {g} -o start -X session.timeout.ms=300000 -X heartbeat.interval.ms=300',
    'console': f'kafka-console-consumer {TOOL} --topic {{t}} --group {{g}} --from-beginning '
               '--command-property session.timeout.ms=300000 --command-property heartbeat.interval.ms=300',
    'kcat': 'kcat -b {b} -q -X auto.offset.reset=earliest -X session.timeout.ms=300000 -X heartbeat.interval.ms=300 -G {g} {t}',
    'rpk': r'rpk topic consume {t} -g {g} -f "%v\n"',
}
READERS = ['consume {t} -o start', f'kafka-console-consumer {TOOL} --topic {{t}} --from-beginning', 'kcat -b {b} -C -t {t} -q',
           r'rpk topic consume {t} -f "%v\n"']
PRODUCERS = ['produce {t}', f'kafka-console-producer {TOOL} --topic {{t}}', 'kcat -b {b} -P -t {t} -X enable.idempotence=true', 'rpk topic produce {t}']


def new_name() -> str:
    return f'name{next(NUMBERS)}'


def numbers(first: int, last: int) -> bytes:
    return b''.join(b'%d\n' % number for number in range(first, last + 1))


def read(path: str) -> bytes:
    with open(path, 'rb') as file:
        return file.read()


def until(what: str, holds: Callable[[], object]) -> None:
    assert poll(holds, SECONDS), f'waited in vain until {what}'


@contextlib.contextmanager
def closed_pipe() -> Iterator[int]:
    reading, writing = os.pipe()
    os.close(reading)
    yield writing
    os.close(writing)


class Client:
    """A command in the background, which reads a pipe and writes to files."""

    def __init__(self, words: list[str], environment: dict[str, str], stdout: int | IO[bytes] | None) -> None:
        self.line, self.out, self.err = ' '.join(words), new_name(), new_name()
        with open(self.out, 'wb') as out, open(self.err, 'wb') as err:
            self.process = subprocess.Popen(words, stdin=subprocess.PIPE, stdout=out if stdout is None else stdout, stderr=err, env=environment, bufsize=0)
        CLIENTS.append(self.process)

    def type(self, text: bytes) -> None:
        assert self.process.stdin
        self.process.stdin.write(text)

    def wait_for(self, text: bytes, path: str = '') -> None:
        def has_come() -> bool:
            has_ended = self.process.poll() is not None
            found = text in read(path or self.out)
            assert found or not has_ended, f'{self.line} has ended without {text!r}: {read(self.err)!r}'
            return found
        until(f'{self.line} prints {text!r}', has_come)

    def ends_with(self, code: int) -> None:
        assert self.process.wait(SECONDS) == code, f'{self.line} ends with {self.process.returncode}: {read(self.err)!r}'


class Broker:
    def __init__(self, properties: dict[str, object] | None = None) -> None:
        self.node = harness.Odradek(os.path.abspath(new_name()), {
            'num.partitions': 1, 'offsets.topic.num.partitions': 1, 'group.min.session.timeout.ms': 1000, 'odradek.durability': 'relaxed',
            **(properties or {})})
        self.environment = {'HOME': os.getcwd(), 'ODRADEK_BOOTSTRAP': self.node.bootstrap, 'RPK_BROKERS': self.node.bootstrap}
        self.node.start()

    def words(self, line: str, **names: str) -> list[str]:
        return [PROGRAM, *shlex.split(line.format(b=self.node.bootstrap, d=self.node.data, **names))]

    def call(self, words: list[str], text: bytes = b'', stdout: int | IO[bytes] = subprocess.PIPE) -> subprocess.CompletedProcess[bytes]:
        return subprocess.run(words, input=text, stdout=stdout, stderr=subprocess.PIPE, env=self.environment, timeout=SECONDS, check=False)

    def run(self, line: str, text: bytes = b'', code: int = 0, says: bytes = b'') -> bytes:
        done = self.call(self.words(line), text)
        assert done.returncode == code and says in done.stderr, f'{line} ends with {done.returncode}: {done.stderr!r}'
        return done.stdout

    def start(self, line: str, stdout: int | IO[bytes] | None = None, **names: str) -> Client:
        return Client(self.words(line, **names), self.environment, stdout)

    def topic(self, records: bytes = b'', partitions: int = 1) -> str:
        name = new_name()
        self.run(f'topic create {name} -p {partitions}')
        self.run(f'produce {name}', records)
        return name

    def values(self, topic: str) -> bytes:
        return self.run(f'consume {topic} -o start -e')

    def has_members(self, group: str) -> bool:
        return not re.search(rb'Empty|Dead', self.run(f'group describe {group}').partition(b'\n')[0])

    def left_for(self, group: str, topic: str) -> bytes:
        assert not self.has_members(group), f'{group} keeps a member'
        return self.run(f'consume {topic} -g {group} -o start -e')


def all_verbs(broker: Broker, verb: str = '') -> list[str]:
    below = [f'{verb} {name}'.strip() for name in commands_in(broker.run(f'{verb} --help').decode())]
    return [leaf for name in below for leaf in all_verbs(broker, name)] or [verb]


def printing_commands(broker: Broker) -> list[tuple[str, bool]]:
    """Each with whether it is known to print."""
    rows = PRINTING.strip().split('\n')
    tools = re.findall(r'^  ([a-z][\w-]*)   ', broker.run('shims --help').decode().partition('The tools')[2], re.MULTILINE)
    rpk = broker.call(broker.words('rpk --help'))
    rpk_verbs = re.findall(r'^rpk(?: [\w-]+)+$', (rpk.stdout + rpk.stderr).decode(), re.MULTILINE)
    verbs = all_verbs(broker)
    assert min(len(tools), len(rpk_verbs), len(verbs)) >= 20, 'the help has another form'
    commands = [(row, True) for row in rows]
    for names, option, prints in ((verbs, '--help', True), (tools, '--version', False), (rpk_verbs, '--help', False)):
        commands += [(f'{name} {option}', prints) for name in names
                     if name not in SERVERS and not any(f'{row.rpartition("; ")[2]} '.startswith(name + ' ') for row in rows)]
    return commands


def no_verb_or_tool_succeeds_without_its_output(broker: Broker) -> None:
    broker.run('produce numbers', numbers(1, 10))
    broker.run('consume numbers -g readers -o start -e')
    broker.run('topic create bench')

    def prepared(row: str) -> list[str]:
        *preparing, line = row.replace('{n}', new_name()).split('; ')
        for step in preparing:
            broker.run(step)
        return broker.words(line)

    problems = []
    for row, is_known_to_print in printing_commands(broker):
        usual = broker.call(prepared(row), b'line\n')
        if usual.returncode != 0 or not usual.stdout:
            problems += [f'{row} prints nothing, or fails: {usual.stderr!r}'] if is_known_to_print else []
            continue
        with open('/dev/full', 'wb') as full:
            on_full_disk = broker.call(prepared(row), b'line\n', full)
        on_closed = broker.call(['/bin/sh', '-c', 'exec "$@" >&-', 'sh', *prepared(row)], b'line\n')
        for done, reason in ((on_full_disk, b'No space left'), (on_closed, b'Bad file descriptor')):
            if done.returncode != 1 or b'cannot write to standard output: ' + reason not in done.stderr:
                problems.append(f'{row} with {reason!r} ends with {done.returncode}: {done.stderr!r}')
        with closed_pipe() as pipe:
            done = broker.call(prepared(row), b'line\n', pipe)
        codes = (0,) if row.startswith('kafka-console-consumer') else (141, -signal.SIGPIPE)
        if done.returncode not in codes or b'error' in done.stderr.lower():
            problems.append(f'{row} with a closed pipe ends with {done.returncode}: {done.stderr!r}')
    assert not problems, '\n'.join(problems)


def members_commit_only_what_they_have_written(broker: Broker) -> None:
    records = numbers(1, 30000)
    topic = broker.topic(records)
    for name, line in MEMBERS.items():
        with open('/dev/full', 'wb') as full:
            broker.start(line, full, t=topic, g=(group := new_name())).ends_with(1)
        assert broker.left_for(group, topic) == records, name

        # The disk fills up in the middle of a record. The limit is set before there is a record.
        empty = broker.topic()
        member = broker.start(line, t=empty, g=(group := new_name()))
        resource.prlimit(member.process.pid, resource.RLIMIT_FSIZE, (100_001, 100_001))
        broker.run(f'produce {empty}', records)
        member.ends_with(1)
        written = read(member.out)
        assert written[:written.rindex(b'\n') + 1] + broker.left_for(group, empty) == records, name


def a_closed_pipe_or_a_signal_leaves_no_member(broker: Broker) -> None:
    long, short = broker.topic(numbers(1, 100000)), broker.topic(b'1\n')
    for name, line in MEMBERS.items():
        for topic in (long, short):
            member = broker.start(line, subprocess.PIPE, t=topic, g=(group := new_name()))
            assert member.process.stdout and member.process.stdout.readline() == b'1\n'
            member.process.stdout.close()
            member.ends_with(0 if name == 'console' else 141)
            assert not broker.has_members(group), name
        members = {number: (broker.start(line, t=short, g=(group := new_name())), group) for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)}
        for number, (member, _) in members.items():
            member.wait_for(b'1\n')
            member.process.send_signal(number)
        for member, group in members.values():
            member.ends_with(0)
            assert broker.left_for(group, short) == b'', name


def a_signal_ends_a_member_whose_reader_is_stuck(broker: Broker) -> None:
    records = numbers(1, 100000)
    topic = broker.topic(records)
    member = broker.start('consume {t} -g {t} -o start -e', subprocess.PIPE, t=topic)
    assert member.process.stdout
    written = member.process.stdout.read(1)
    member.process.terminate()
    member.ends_with(-signal.SIGTERM)
    written += member.process.stdout.read()
    assert written[:written.rindex(b'\n') + 1] + broker.left_for(topic, topic) == records


def members_go_on_after_a_sleep(broker: Broker) -> None:
    topic = broker.topic(b'before\n')
    members = {(group := new_name()): broker.start(line.replace('=300000', '=3000'), t=topic, g=group) for line in MEMBERS.values() if '=300000' in line}
    for member in members.values():
        member.wait_for(b'before\n')
        member.process.send_signal(signal.SIGSTOP)
    until('the sessions expire', lambda: not any(map(broker.has_members, members)))
    broker.run(f'produce {topic}', b'after\n')
    for member in members.values():
        member.process.send_signal(signal.SIGCONT)
    for member in members.values():
        member.wait_for(b'after\n')
        assert read(member.out) == b'before\nafter\n', member.line
        member.process.kill()


def consumers_follow_a_topic_that_is_created_again(broker: Broker) -> None:
    topic = broker.topic(b'old\n')
    consumers = [broker.start(line, t=topic, g=new_name()) for line in (*MEMBERS.values(), *READERS)]
    for consumer in consumers:
        consumer.wait_for(b'old\n')
    broker.run(f'topic delete {topic}')
    for consumer in consumers:
        consumer.wait_for(b'there is no topic', consumer.err)
    broker.run(f'topic create {topic} -p 2')
    broker.run(f'produce {topic} -p 0', b'first\nsecond\n')
    broker.run(f'produce {topic} -p 1', b'other\n')
    for consumer in consumers:
        consumer.wait_for(b'second\n')
        consumer.wait_for(b'other\n')
        assert sorted(read(consumer.out).split()) == [b'first', b'old', b'other', b'second'], consumer.line
        consumer.process.kill()


def consumers_find_new_topics_of_a_pattern(broker: Broker) -> None:
    broker.run('produce match-a', b'a\n')
    consumers = [broker.start(line) for line in (f'kafka-console-consumer {TOOL} --include match-.* --from-beginning',
                                                 r'rpk topic consume -r match-.* -g matching -f "%v\n"', 'kcat -b {b} -o beginning -G matching-too ^match-',
                                                 f'kcat -b {{b}} -o beginning -G matching-mixed {broker.topic()} ^match-')]
    for consumer in consumers:
        consumer.wait_for(b'a\n')
    broker.run('produce match-b', b'b\n')
    for consumer in consumers:
        consumer.wait_for(b'a\nb\n')
        consumer.process.kill()


def producers_follow_a_topic_that_is_created_again(broker: Broker) -> None:
    for line in PRODUCERS:
        topic = broker.topic(partitions=4)
        producer = broker.start(line, t=topic)
        producer.type(b'old\n')
        until('a record is written', lambda topic=topic: broker.values(topic))  # type: ignore[misc]
        broker.run(f'topic delete {topic}')
        broker.run(f'topic create {topic} -p 1')
        producer.process.communicate(numbers(1, 5), SECONDS)
        producer.ends_with(0)
        assert broker.values(topic) == numbers(1, 5), line


def a_signal_ends_a_producer_behind_a_whole_line(broker: Broker) -> None:
    for line in PRODUCERS:
        topic = broker.topic()
        producer = broker.start(line, t=topic)
        producer.type(b'whole\nhal')
        until('the whole line is written', lambda topic=topic: broker.values(topic))  # type: ignore[misc]
        producer.process.send_signal(signal.SIGHUP)
        producer.ends_with(-signal.SIGHUP)
        assert broker.values(topic) == b'whole\n', line


def clients_survive_a_restart(_: Broker) -> None:
    broker = Broker()
    topics = [broker.topic() for line in PRODUCERS]
    producers = [broker.start(line, t=topic) for line, topic in zip(PRODUCERS, topics, strict=True)]
    news = broker.topic(b'before\n')
    consumers = [broker.start(line, t=news, g=new_name()) for line in (*MEMBERS.values(), *READERS)]
    for producer, topic in zip(producers, topics, strict=True):
        producer.type(b'1\n')
        until('a record is written', lambda topic=topic: broker.values(topic))  # type: ignore[misc]
    for consumer in consumers:
        consumer.wait_for(b'before\n')
    # Requests are in flight when the broker dies.
    os.kill(broker.node.pids[0], signal.SIGSTOP)
    for producer in producers:
        producer.type(b'2\n')
    time.sleep(0.3)
    broker.node.kill()
    for client in producers + consumers:
        client.wait_for(b'WARN', client.err)
    broker.node.start()
    for producer, topic in zip(producers, topics, strict=True):
        producer.process.communicate(b'3\n', SECONDS)
        producer.ends_with(0)
        assert broker.values(topic) == numbers(1, 3), producer.line
    broker.run(f'produce {news}', b'after\n')
    for consumer in consumers:
        consumer.wait_for(b'after\n')
        assert read(consumer.out) == b'before\nafter\n', consumer.line
        consumer.process.kill()


def clients_follow_their_leader(broker: Broker) -> None:
    cluster = harness.Replicated(harness.Odradek, os.path.abspath(new_name()), {'offsets.topic.num.partitions': 1, 'odradek.durability': 'relaxed'})
    cluster.start()
    until('three brokers serve', lambda: broker.call(broker.words(f'topic create moving -p 1 -r 3 -b {cluster.bootstrap}')).returncode == 0)
    producer = broker.start(f'produce moving -b {cluster.bootstrap}')
    consumers = [broker.start(f'consume moving -o start --wait 60s -b {cluster.bootstrap} {group}') for group in ('', '-g moving')]
    # One of the three leads the partition when it stops, and one is the coordinator.
    for number in cluster.nodes:
        producer.type(b'%d\n' % (2 * number - 1))
        for consumer in consumers:
            consumer.wait_for(numbers(1, 2 * number - 1))
        cluster.stop(number)
        producer.type(b'%d\n' % (2 * number))
        cluster.start()
    producer.process.communicate(timeout=SECONDS)
    producer.ends_with(0)
    for consumer in consumers:
        consumer.wait_for(numbers(1, 6))
        consumer.process.kill()
    cluster.stop()


def clients_start_while_a_partition_has_no_leader(broker: Broker) -> None:
    cluster = harness.Cluster(harness.Odradek, os.path.abspath(new_name()), {'odradek.durability': 'relaxed'}, {1: 'broker,controller', 2: 'broker'})
    cluster.start()
    first = cluster.nodes[1].bootstrap
    there = {**broker.environment, 'ODRADEK_BOOTSTRAP': first, 'RPK_BROKERS': first}

    def start(line: str) -> Client:
        return Client([PROGRAM, *shlex.split(line.format(b=first, t='halved', g=new_name()))], there, None)

    for topic, replicas in (('halved', '2,1'), ('__consumer_offsets', '1')):
        create = f'kafka-topics {TOOL} --create --if-not-exists --topic {topic} --replica-assignment {replicas}'
        until('both brokers serve', lambda create=create: start(create).process.wait(SECONDS) == 0)  # type: ignore[misc]
    broker.run(f'produce halved -p 0 -b {first}', b'late\n')
    cluster.stop(2)
    until('the leader is gone', lambda: b'Leader: none' in broker.run(f'kafka-topics --bootstrap-server {first} --describe --topic halved'))
    for number, line in enumerate(PRODUCERS, 1):
        producer = start(line)
        producer.process.communicate(b'%d\n' % number, SECONDS)
        producer.ends_with(0)
    early = numbers(1, len(PRODUCERS))
    assert broker.run(f'consume halved -p 1 -o start -e -b {first}') == early
    assert broker.run(f'consume halved -g halved -o start -n {len(PRODUCERS)} -b {first}') == early
    broker.run(f'consume halved -o start -e -X default.api.timeout.ms=2000 -b {first}', code=1, says=b'halved-0')
    endless = [start(line) for line in (*MEMBERS.values(), *READERS)]
    bounded = [start(line) for line in ('consume {t} -o start -e', 'kcat -b {b} -C -t {t} -e', r'rpk topic consume {t} -o :end -f "%v\n"')]
    for consumer in endless:
        consumer.wait_for(early)
    for consumer in bounded:
        consumer.wait_for(b'halved-0', consumer.err)
    cluster.start()
    for consumer in endless:
        consumer.wait_for(early + b'late\n')
        consumer.process.kill()
    for consumer in bounded:
        consumer.ends_with(0)
        assert sorted(read(consumer.out).split()) == [*early.split(), b'late'], consumer.line
    assert broker.run(f'consume halved -g halved -o start -e -b {first}') == b'late\n'
    cluster.stop()


def open_a_transaction(broker: Broker, transactional_id: str, topic: str) -> None:
    subprocess.run([sys.executable, os.path.join(harness.ROOT, 'tests', 'system', 'commands', 'open_transaction.py'), str(broker.node.port),
                    transactional_id, topic], env={**os.environ, 'PYTHONPATH': os.path.join(harness.ROOT, 'tests', 'lib')}, timeout=SECONDS, check=True)


def a_copy_has_the_committed_records_or_fails(broker: Broker) -> None:
    topic, transaction = broker.topic(numbers(1, 3)), new_name()
    lines = f'consume {topic} -o start', f'kcat -b {{b}} -C -t {topic}'
    open_a_transaction(broker, transaction, topic)
    assert broker.run(f'{lines[0]} -e', says=b'ends at offset 3 of 4, where a transaction is open') == numbers(1, 3)
    broker.run(f'produce {topic}', numbers(4, 6))
    followers = [broker.start(line) for line in lines]
    for line, follower in zip(lines, followers, strict=True):
        assert broker.run(f'{line} -e', code=1, says=b'the output lacks the records') == numbers(1, 3)
        assert b'open' in broker.run(f'{line} -e -X isolation.level=read_uncommitted')
        follower.wait_for(b'waiting for the transaction that is open at offset 3 of 7', follower.err)
    broker.run(f'kafka-transactions {TOOL} forceTerminateTransaction --transactionalId {transaction}')
    for line, follower in zip(lines, followers, strict=True):
        assert broker.run(f'{line} -e') == numbers(1, 6)
        follower.wait_for(numbers(1, 6))
        follower.process.kill()


def on_a_terminal(broker: Broker, line: str) -> bytes:
    screen, terminal = os.openpty()
    done = broker.call(broker.words(line), stdout=terminal)
    os.close(terminal)
    shown = b''
    with contextlib.suppress(OSError):  # Linux reports the end of the output as EIO
        while part := os.read(screen, 4096):
            shown += part
    os.close(screen)
    assert done.returncode == 0, done
    return shown


def clients_cannot_steer_the_terminal(broker: Broker) -> None:
    transaction = 'mark\x1b[2J'
    text = transaction + '\x9b2J'
    topic = broker.topic()
    broker.run(f'produce {topic} -K : -H {text}={text}', f'{text}:{text}\n'.encode())
    broker.run(f'consume {topic} -g {text} -o start -e')
    open_a_transaction(broker, transaction, broker.topic())
    data = (f'consume {topic} -o start -e --keys', f'consume {topic} -o start -e -f %h', f'kcat -b {{b}} -C -t {topic} -e -K :',
            f'rpk topic consume {topic} -n 1 -f %v', f'log dump {{d}}/{topic}-0/00000000000000000000.log')
    for line in (*data, f'consume {topic} -o start -e -f json', f'rpk topic consume {topic} -n 1', f'group describe {text}', 'group list',
                 'group list -o json', f'rpk group describe {text}', f'txn describe {transaction}'):
        shown = on_a_terminal(broker, line)
        assert b'mark' in shown and b'\x1b' not in shown and b'\x9b' not in shown, (line, shown)
    for line in data:
        assert text.encode() in broker.run(line), line
    assert b'\x1b' not in broker.call(broker.words(f'txn describe no{text}')).stderr
    broker.run(f'kafka-transactions {TOOL} forceTerminateTransaction --transactionalId {transaction}')


def a_producer_tells_of_lost_records(_: Broker) -> None:
    broker = Broker()
    topic, backup = broker.topic(), new_name()
    producer = broker.start('produce {t}', t=topic)
    producer.type(b'1\n')
    until('a record is written', lambda: broker.values(topic))
    broker.node.stop()
    subprocess.run(['cp', '-a', broker.node.data, backup], check=True)
    broker.node.start()
    producer.type(b'2\n')
    # The producer sends a record only after the acknowledgement of the one before.
    until('it is written', lambda: broker.values(topic) == numbers(1, 2))
    producer.type(b'3\n')
    until('it is written', lambda: broker.values(topic) == numbers(1, 3))
    broker.node.stop()
    shutil.rmtree(broker.node.data)
    shutil.move(backup, broker.node.data)
    broker.node.start()
    producer.process.communicate(b'4\n', SECONDS)
    producer.ends_with(0)
    assert b'lacks records that it has acknowledged' in read(producer.err) and broker.values(topic).endswith(b'4\n')
    broker.node.stop()


def an_empty_key_has_one_partition(broker: Broker) -> None:
    topic = broker.topic(partitions=3)
    broker.run(f'produce {topic} -K : -X batch.size=1', b':1\n:2\n:3\n')
    assert len(set(broker.run(f'consume {topic} -o start -e -f %p'))) == 1


def a_consumer_that_may_not_reset_fails(broker: Broker) -> None:
    topic = broker.topic(numbers(1, 3))
    kcat = 'kcat -b {b} -q -X auto.offset.reset=error'
    assert broker.run(f'{kcat} -C -t {topic} -e') == numbers(1, 3)
    broker.run(f'{kcat} -C -t {topic} -o 7', code=1, says=b'out of range')
    broker.run(f'{kcat} -C -t {topic} -o stored -X group.id={topic}', code=1, says=b'has no offset')
    broker.run(f'consume {topic} -g {topic} -X auto.offset.reset=none', code=1, says=b'has no offset')
    assert broker.run(f'consume {topic} -g {topic} -X auto.offset.reset=none -o start -n 1') == b'1\n'
    assert broker.run(f'{kcat} -X enable.auto.commit=0 -e -G {topic} {topic}') == numbers(2, 3)
    console = f'kafka-console-consumer {TOOL} --topic {topic} --max-messages 1 --command-property auto.offset.reset=none'
    broker.run(console, code=1, says=b'give --group')
    broker.run(f'{console} --group {new_name()}', code=1, says=b'has no offset')
    broker.run(f'{console} --partition 0 --offset 7', code=1, says=b'out of range')
    assert broker.run(f'{console} --group {topic}') == b'2\n'
    assert broker.left_for(topic, topic) == b'3\n'


def consumers_reset_by_a_duration(broker: Broker) -> None:
    topic = broker.topic(numbers(1, 2))
    reset = 'auto.offset.reset=by_duration:'
    console = f'kafka-console-consumer {TOOL} --topic {topic} --max-messages 2 --command-property {reset}PT1H'
    for line in console, f'{console} --group {new_name()}', f'consume {topic} -e -g {new_name()} -X {reset}PT1H':
        assert broker.run(line) == numbers(1, 2), line
    assert broker.run(f'consume {topic} -e -g {new_name()} -X {reset}PT0S') == b''
    broker.run(f'consume {topic} -X {reset}1h', code=2, says=b'PT2H')


def numbers_without_a_meaning_are_refused(broker: Broker) -> None:
    topic = broker.topic()
    console = f'kafka-console-consumer {TOOL} --topic {topic}'
    for line in (f'produce {topic} -p -5', f'consume {topic} -p -5', f'consume {topic} -n -5', f'consume {topic} -o @-5',
                 f'perf produce {topic} --batch-bytes -5', 'txn list --running-longer-than-ms -5'):
        broker.run(line, b'x\n', code=2, says=b'-5')
    for line in (f'kcat -b {{b}} -P -t {topic} -p -5', f'kcat -b {{b}} -C -t {topic} -c -5', 'kcat -b {b} -L -m -5', f'{console} --partition -5',
                 f'{console} --max-messages -5', f'rpk topic produce {topic} -p -5', f'rpk topic consume {topic} -n -5'):
        broker.run(line, b'x\n', code=1, says=b'-5')
    broker.run(f'rpk topic create {new_name()} -r 65537', code=1, says=b'65537')
    broker.run(f'produce {topic} -p -1', b'any\n')
    assert broker.run(f'consume {topic} -p -1 -n -1 -o start -e') == b'any\n'


def a_misspelt_topic_gets_the_nearest_name(broker: Broker) -> None:
    broker.run('topic create letters -p 1')
    for line in ('consume leters', 'consume leters -e', 'topic describe leters', 'topic delete leters', 'topic alter leters -c retention.ms=1',
                 'topic add-partitions leters -p 2'):
        broker.run(line, code=4, says=b'there is no topic "leters"; did you mean "letters"?')
    broker.run('consume unlike-any-other', code=4, says=b'odradek topic create unlike-any-other')


def a_registry_that_is_off_is_explained(broker: Broker) -> None:
    with socket.socket() as unused:
        unused.bind(('127.0.0.1', 0))
        broker.run(f'schema list --schema-registry http://127.0.0.1:{unused.getsockname()[1]}', code=3, says=b'`odradek dev --schema-registry`')


def kcat_reports_options_of_other_modes(broker: Broker) -> None:
    kcat = f'kcat -b {{b}} -t {broker.topic()}'
    broker.run(f'{kcat} -e', says=b'-e has no effect in mode -P')
    broker.run(f'{kcat} -C -e -k a', says=b'-k has no effect in mode -C')
    broker.run(f'{kcat} -C -e -z gzip', says=b'has no effect')
    broker.run(f'{kcat} -L -p 0', says=b'-p has no effect in mode -L')
    assert b'WARN' not in broker.call(broker.words(f'{kcat} -C -e -p 0 -K : -Z -o 0 -c 1')).stderr


def a_read_to_the_end_fails_when_its_topic_is_deleted(broker: Broker) -> None:
    topic = broker.topic(b'old\n')
    kcat = broker.start(f'kcat -b {{b}} -C -t {topic} -E -o beginning -o e@99999999999999')
    kcat.wait_for(b'old\n')
    broker.run(f'topic delete {topic}')
    kcat.ends_with(1)
    assert b'was deleted' in read(kcat.err)


def tools_fail_when_they_are_denied(_: Broker) -> None:
    broker = Broker({'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer', 'allow.everyone.if.no.acl.found': 'true'})
    topic = broker.topic(b'1\n')
    broker.run(f'consume {topic} -g {topic} -o start -e')
    groups = f'kafka-consumer-groups {TOOL}'
    assert b'Error' in broker.run(f'{groups} --delete --group absent')
    broker.run(f'acl add User:ANONYMOUS all --deny --group {topic} --topic {topic}')
    until('the ACL holds', lambda: broker.call(broker.words(f'topic describe {topic}')).returncode)
    for action in '--delete', '--describe', f'--delete-offsets --topic {topic}', '--reset-offsets --all-topics --to-earliest --execute':
        assert b'Error' in broker.run(f'{groups} --group {topic} {action}', code=1)
    with open(path := new_name(), 'w') as file:
        json.dump({'partitions': [{'topic': topic, 'partition': 0, 'offset': 1}]}, file)
    broker.run(f'kafka-delete-records {TOOL} --offset-json-file {path}', code=1)
    broker.node.stop()


def commands_refuse_another_cluster_at_an_advertised_address(other: Broker) -> None:
    topic = other.topic(b'theirs\n')
    broker = Broker({'advertised.listeners': f'PLAINTEXT://{other.node.bootstrap}'})
    ids = [each.run(f'kafka-cluster cluster-id {TOOL}').split()[-1] for each in (broker, other)]
    broker.run(f'topic create {topic}')
    for line in (*PRODUCERS, *READERS, 'topic trim {t} --before end', 'group delete {t}'):
        done = broker.call(broker.words(line, t=topic), b'ours\n')
        assert done.returncode == 1 and all(each in done.stdout + done.stderr for each in ids), f'{line}: {done}'
    broker.run(f'topic delete {topic}')
    assert other.values(topic) == b'theirs\n'
    broker.node.stop()


def a_producer_says_that_it_waits_for_its_id(broker: Broker) -> None:
    cluster = harness.Cluster(harness.Odradek, os.path.abspath(new_name()), {'odradek.durability': 'relaxed'}, {1: 'controller', 2: 'broker'})
    cluster.start()
    until('there is a topic', lambda: not broker.call(broker.words(f'topic create t --if-not-exists -b {cluster.bootstrap}')).returncode)
    until('the broker has it', lambda: not broker.call(broker.words(f'topic offsets t -b {cluster.bootstrap}')).returncode)
    cluster.nodes[1].kill()
    producer = broker.start(f'produce t -b {cluster.bootstrap}')
    producer.type(b'1\n')
    until('it tells', lambda: re.search(rb'waiting for a producer id|not responded to InitProducerId', read(producer.err)))
    producer.process.kill()
    cluster.nodes[2].kill()


def a_new_group_begins_at_the_offset(broker: Broker) -> None:
    topic = broker.topic(numbers(1, 10))
    assert broker.run(f'consume {topic} -g {topic} -o -2 -e') == b'9\n10\n'
    assert broker.run(f'consume {topic} -g {topic} -o -2 -e', says=b'-o -2 has no effect') == b''
    assert broker.run(f'consume {topic} -g {new_name()} -o 7 -n 1') == b'8\n'
    assert broker.run(f'consume {topic} -g {new_name()} -o start -n 0') == b''
    for offset, expected in (('-2', b'9'), ('+2', b'3')):
        assert broker.run(f'rpk topic consume {topic} -g {new_name()} -o {offset} -n 1 -f %v') == expected


def a_json_copy_keeps_every_byte(broker: Broker) -> None:
    original, copy = broker.topic(), new_name()
    broker.run(f'produce {original} -D END -K SEP --allow-missing-keys', b'\xff\x00SEP' + bytes(range(256)) + b'ENDSEPEND\xed\xa0\x80END')
    broker.run(f'produce {original} --json', b'{"value": null, "headers": {"a": null, "b": ""}}\r\n\r\n')
    broker.call([*broker.words(f'produce {original} -H'), os.fsdecode(b'\xfe=\x80')], b'text\n')
    lines = broker.run(f'consume {original} -o start -e -f json')
    assert len([json.loads(line) for line in lines.splitlines()]) == 5
    broker.run(f'produce {copy} --json', lines)
    dumps = [broker.run(f'consume {topic} -o start -e -f "%K %k %S %s %h|"') for topic in (original, copy)]
    assert dumps[0] == dumps[1] and bytes(range(256)) in dumps[1]
    refused = broker.topic()
    broker.run(f'produce {refused} --json', b'{"value": "a"}\n{"key": "u1", "name": "Anna"}\n', code=2, says=b'line 2')
    broker.run(f'produce {refused} --json', b'{"value": "b", "headers": [{"key": "h", "vaule": "1"}]}\n', code=2, says=b'"vaule"')
    assert broker.values(refused) == b'a\n'
    broker.run(f'produce {refused} --json', b'{"value": "b", "headers": [{"key": "h", "value": "1", "type": "int"}]}\n', code=2, says=b'"type" would not be written')
    broker.run(f'produce {refused} --json --ignore-unknown-fields', b'{"value": "b", "type": "int"}\n')
    assert broker.values(refused) == b'a\nb\n'


def options_leave_the_arguments_alone(broker: Broker) -> None:
    topic, other = new_name(), new_name()
    broker.run(f'topic create -c retention.ms=1000000 {topic} {other}')
    broker.run(f'topic alter --unset retention.ms {topic} {other}')
    with open(path := new_name(), 'wb') as file:
        file.write(b'anna\t12\n')
    broker.run(f'produce -H a=1 b=2 {topic} -K "\\t" -H c=3 {path}')
    assert broker.run(f'consume {topic} -o start -e -f "%k,%s,%h"') == b'anna,12,a=1,b=2,c=3'


def kcat_commits_its_stored_offsets(broker: Broker) -> None:
    topic = broker.topic(numbers(1, 5))
    middle = int(broker.run(f'consume {topic} -o -1 -e -f %T')) + 1
    broker.run(f'produce {topic}', numbers(6, 9))
    stored = f'kcat -b {{b}} -C -t {topic} -q -o stored -X group.id={topic} -X auto.offset.reset=earliest'
    assert broker.run(f'{stored} -c 2 -X enable.auto.commit=false') == numbers(1, 2)
    assert broker.run(f'{stored} -c 2') == numbers(1, 2)
    with open('/dev/full', 'wb') as full:
        assert broker.call(broker.words(f'{stored} -e'), stdout=full).returncode == 1
    assert broker.run(f'{stored} -o e@{middle}') == numbers(3, 5)
    assert broker.run(f'{stored} -c 1') == numbers(6, 6)
    member = broker.start(f'consume {broker.topic(b"joined")} -g {topic} -o start')
    member.wait_for(b'joined')
    assert broker.run(f'{stored} -e', says=b'has members') == numbers(7, 9)
    member.process.kill()


def console_tools_report_properties_without_effect(broker: Broker) -> None:
    topic = broker.topic(numbers(1, 1))
    producer = f'kafka-console-producer {TOOL} --topic {topic} --property'
    broker.run(f'{producer} acks=1', says=b'acks has no effect on the line reader')
    broker.run(f'{producer} key.separator=:', says=b'without parse.key=true')
    consumer = f'kafka-console-consumer {TOOL} --topic {topic} --from-beginning --max-messages 1 --formatter-property'
    broker.run(f'{consumer} print.keys=true', says=b'print.keys has no effect on the formatter')
    assert b'WARN' not in broker.call(broker.words(f'{consumer} print.key=true --key-deserializer StringDeserializer')).stderr


def the_console_consumer_prints_committed_offsets(broker: Broker) -> None:
    topic = broker.topic(numbers(1, 3))
    broker.run(f'consume {topic} -g {topic} -o start -e')
    for formatter, expected in (
            ('org.apache.kafka.tools.consumer.OffsetsMessageFormatter', f'{{"group":"{topic}","topic":"{topic}","partition":0}}}},"value":{{"version":'),
            ('kafka.coordinator.group.GroupMetadataManager$OffsetsMessageFormatter', f'[{topic},{topic},0]::OffsetAndMetadata(offset=3, ')):
        consumer = broker.start(f'kafka-console-consumer {TOOL} --topic __consumer_offsets --from-beginning --formatter {formatter}')
        consumer.wait_for(expected.encode())
        consumer.process.kill()


CHECKS: list[Callable[[Broker], None]] = [
    no_verb_or_tool_succeeds_without_its_output, clients_follow_their_leader, clients_survive_a_restart, a_copy_has_the_committed_records_or_fails,
    clients_cannot_steer_the_terminal,
    clients_start_while_a_partition_has_no_leader, a_producer_tells_of_lost_records, an_empty_key_has_one_partition, a_consumer_that_may_not_reset_fails,
    kcat_commits_its_stored_offsets, console_tools_report_properties_without_effect, consumers_reset_by_a_duration,
    numbers_without_a_meaning_are_refused, kcat_reports_options_of_other_modes, a_read_to_the_end_fails_when_its_topic_is_deleted,
    a_misspelt_topic_gets_the_nearest_name, a_registry_that_is_off_is_explained,
    tools_fail_when_they_are_denied, commands_refuse_another_cluster_at_an_advertised_address, a_producer_says_that_it_waits_for_its_id,
    a_closed_pipe_or_a_signal_leaves_no_member, members_go_on_after_a_sleep,
    consumers_follow_a_topic_that_is_created_again, consumers_find_new_topics_of_a_pattern, members_commit_only_what_they_have_written,
    a_signal_ends_a_member_whose_reader_is_stuck, producers_follow_a_topic_that_is_created_again, a_signal_ends_a_producer_behind_a_whole_line,
    a_new_group_begins_at_the_offset, a_json_copy_keeps_every_byte, options_leave_the_arguments_alone, the_console_consumer_prints_committed_offsets]


def main() -> int:
    harness.Odradek.prepare()
    harness.end_all_on_signals()
    signal.signal(signal.SIGHUP, lambda *_: sys.exit(1))  # under nohup the clients would inherit that it is ignored
    checks = [check for check in CHECKS if check.__name__ in sys.argv[1:]] or CHECKS
    tally = harness.Tally()
    with tempfile.TemporaryDirectory(prefix='odradek-', ignore_cleanup_errors=True) as home:
        os.chdir(home)
        try:
            # The first check has a broker of its own: its commands list topics and groups, which the others delete.
            brokers = [Broker(), *[Broker()] * (len(checks) - 1)]
            with concurrent.futures.ThreadPoolExecutor(4) as pool:
                list(pool.map(tally.run, checks, brokers))
        finally:
            for client in CLIENTS:
                client.kill()
            harness.end_all()
    return tally.close()


if __name__ == '__main__':
    harness.run(main)
