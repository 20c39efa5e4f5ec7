"""Faults strike an unchanged client as the commands say, and the tap shows it."""
import json
import os
import re
import signal
import subprocess
import tempfile
import time
import urllib.error
import urllib.request
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any

import harness
from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition

SECONDS = 30
PASSED: list[str] = []


def expect(what: str, found: object, wanted: object) -> None:
    if found != wanted:
        raise harness.BrokerError(f'{what}: {found!r}, not {wanted!r}')
    PASSED.append(what)
    print('ok', what, flush=True)


class Broker:
    def __init__(self, home: str, name: str, *arguments: str) -> None:
        self.home, self.log_path = home, f'{home}/{name}.log'
        command = [harness.Odradek.program, *arguments, '--memory', '--port', str(harness.free_ports(1)[0] if arguments[0] == 'dev' else 0)]
        self.process = harness.start_program(command, self.log_path, home, dict(os.environ, TMPDIR=home))
        self.banner = harness.wait_for_log(self.process, self.log_path, 'Cluster started in' if arguments[0] == 'up' else 'Kafka Server started', SECONDS)
        self.bootstrap = f'localhost:{command[-1]}' if arguments[0] == 'dev' else self.banner.partition('bootstrap.servers=')[2].split()[0]
        self.urls = re.findall(r'http://127\.0\.0\.1:\d+', self.banner)
        self.environment = dict(os.environ, ODRADEK_BOOTSTRAP=self.bootstrap)

    def attempt(self, words: str, text: str = '') -> subprocess.CompletedProcess[str]:
        return subprocess.run([harness.Odradek.program, *words.split()], env=self.environment, input=text, capture_output=True, text=True, timeout=SECONDS)

    def run(self, words: str, text: str = '') -> str:
        done = self.attempt(words, text)
        if done.returncode:
            raise harness.BrokerError(f'odradek {words}: {done.stderr}')
        return done.stdout

    def strikes(self) -> list[int]:
        """Of each fault. Clears them."""
        counts = [fault['struck'] for fault in json.loads(self.run('fault list -o json'))]
        self.run('fault clear')
        return counts

    def values(self, topic: str) -> list[str]:
        return self.run(f'consume {topic} -o start -e').split()

    def produce(self, topic: str, records: list[tuple[int, str]], **configs: Any) -> list[str]:
        """The outcome of each record."""
        outcomes = ['lost'] * len(records)

        def note(number: int) -> Callable[[Any, Any], None]:
            return lambda error, _: outcomes.__setitem__(number, error.name() if error else 'ok')

        producer = Producer({'bootstrap.servers': self.bootstrap, 'retry.backoff.ms': 10, 'reconnect.backoff.ms': 10, 'log_level': 0,
                             **{name.replace('_', '.'): value for name, value in configs.items()}})
        for number, (partition, value) in enumerate(records):
            producer.produce(topic, value, partition=partition, on_delivery=note(number))
        producer.flush(SECONDS)
        return outcomes

    @contextmanager
    def tap(self, words: str, until: str) -> Iterator[list[str]]:
        """The list gets the lines when the block has ended, and the output matches `until`."""
        path = tempfile.mkstemp(dir=self.home)[1]
        process = harness.start_program([harness.Odradek.program, 'tap', *words.split()], path, self.home, self.environment)
        harness.wait_for_log(process, path, 'tapping', SECONDS)
        lines: list[str] = []
        yield lines
        harness.wait_for_log(process, path, until, SECONDS)
        process.send_signal(signal.SIGINT)
        expect('the exit code of a tap', process.wait(SECONDS), 0)
        with open(path, encoding='utf-8') as output:
            lines += output.read().splitlines()[1:]


def status_of(url: str, body: object = None) -> int:
    request = urllib.request.Request(url, None if body is None else json.dumps(body).encode(), {'Content-Type': 'application/json'})
    try:
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=SECONDS) as response:
            return int(response.status)
    except urllib.error.HTTPError as error:
        return error.code


def check_producers(broker: Broker) -> None:
    for topic in ('tweets', 'doubled', 'exact', 'ordered'):
        broker.run(f'topic create {topic} -p 2')
    broker.run('fault add produce --topic tweets --error NOT_LEADER_OR_FOLLOWER --times 3')
    expect('retries', (broker.produce('tweets', [(0, 'a')]), broker.strikes()), (['ok'], [3]))
    with open(broker.log_path, encoding='utf-8') as log:
        expect('strikes in the log', log.read().count('fault 1 strikes Produce'), 3)

    broker.run('fault add produce --topic tweets --partition 1 --error INVALID_RECORD')
    expect('one partition fails', broker.produce('tweets', [(0, 'b'), (1, 'c')]), ['ok', 'INVALID_RECORD'])
    expect('and is not written', (broker.strikes(), broker.values('tweets')), ([1], ['a', 'b']))

    for topic, is_idempotent, wanted in (('doubled', False, ['x', 'x']), ('exact', True, ['x'])):
        broker.run('fault add produce --after-append --times 1')
        broker.produce(topic, [(0, 'x')], enable_idempotence=is_idempotent)
        expect(f'a timeout after the append: {topic}', (broker.strikes(), broker.values(topic)), ([1], wanted))

    broker.run('fault add produce --skip 5 --times 1 --error NOT_ENOUGH_REPLICAS')
    broker.run('fault add produce --skip 20 --times 1 --drop-connection')
    broker.run('fault add produce --skip 30 --times 2 --delay 100ms')
    numbers = [str(number) for number in range(100)]
    broker.produce('ordered', [(0, number) for number in numbers], enable_idempotence=True, batch_num_messages=1)
    expect('pipelined requests keep their order', (broker.strikes(), broker.values('ordered')), ([1, 1, 2], numbers))


def check_consumer(broker: Broker) -> None:
    broker.run('fault add fetch --client reader --topic tweets --partition 0 --error NOT_LEADER_OR_FOLLOWER --times 1')
    broker.run('fault add join-group --group readers --error NOT_COORDINATOR --times 1')
    broker.run('fault add offset-commit --group readers --error OFFSET_METADATA_TOO_LARGE --delay 300ms --times 1')
    consumer = Consumer({'bootstrap.servers': broker.bootstrap, 'group.id': 'readers', 'client.id': 'reader', 'auto.offset.reset': 'earliest',
                         'enable.auto.commit': False, 'fetch.error.backoff.ms': 10, 'fetch.wait.max.ms': 50})
    consumer.subscribe(['tweets'])
    expect('a consumer gets over its errors', [record.value() for record in consumer.consume(2, SECONDS)], [b'a', b'b'])
    begun, outcome = time.monotonic(), 'committed'
    try:
        consumer.commit(asynchronous=False)
    except KafkaException as error:
        outcome = error.args[0].name()
    expect('a commit fails late', (outcome, time.monotonic() - begun > 0.29), ('OFFSET_METADATA_TOO_LARGE', True))
    expect('and is not stored', consumer.committed([TopicPartition('tweets', 0)], SECONDS)[0].offset < 0, True)
    consumer.close()
    expect('strikes of a consumer', broker.strikes(), [1, 1, 1])


def check_commands(broker: Broker) -> None:
    broker.run('fault add any --drop-connection')
    expect('commands are spared', ('tweets' in broker.run('topic list'), broker.strikes()), (True, [0]))
    refused = broker.attempt('fault add produce --error NOT_LEADR_OR_FOLLOWER')
    expect('a wrong name', (refused.returncode, 'Did you mean NOT_LEADER_OR_FOLLOWER?' in refused.stderr), (2, True))
    expect('a fault that is not there', broker.attempt('fault clear 77').returncode, 4)
    faults = broker.urls[0] + '/api/v1/faults'
    bodies: tuple[object, ...] = ({'api': 'fetch', 'delay': 1}, {'api': 'fetch', 'delay_ms': '1'}, {'api': 'fetch', 'delay_ms': 1, 'id': 'a/b'}, [], {'delay_ms': 1})
    expect('wrong bodies', {status_of(faults, body) for body in bodies}, {400})
    expect('an id is taken', [status_of(faults, {'api': 'fetch', 'delay_ms': 1, 'id': 'slow'}) for _ in range(2)], [200, 409])
    expect('by URL', broker.run(f'fault clear slow --url {broker.urls[0]}'), 'cleared 1 fault\n')

    with broker.tap('--api produce', until='<- Produce') as lines:
        broker.produce('tweets', [(1, 'private')], client_id='bell\a\x1b[2J\x9b')
    request, response = (line.split(' ', 1)[1] for line in lines)
    expect('the tap escapes a client id', request.startswith(r'"bell\u0007\u001b[2J\u009b":'), True)
    expect('and decodes', ('tweets-1{records=1 ' in request, 'tweets-1{base_offset=0}' in response), (True, True))


def check_security(broker: Broker) -> None:
    banner = harness.wait_for_log(broker.process, broker.log_path, 'ODRADEK_CA=.*\n', SECONDS)
    broker.environment |= {name: value for name, value in re.findall(r"(ODRADEK_\w+)='?([^\s']+)", banner)}
    expect('without a login', [status_of(f'{broker.urls[0]}/api/v1/{route}', {}) for route in ('faults', 'tap')], [401, 401])
    with broker.tap('-o json', until='"response".*AlterUserScramCredentials|AlterUserScramCredentials.*"response"') as lines:
        broker.run('user create anna --password hunter2')
    bodies = {event['api']: event['body'] for event in map(json.loads, lines) if event['direction'] == 'request'}
    expect('a login is hidden', bodies['SaslAuthenticate'], {'authBytes': '(hidden)'})
    expect('a credential is hidden', bodies['AlterUserScramCredentials']['upsertions'][0]['saltedPassword'], '(hidden)')


def check_cluster(cluster: Broker) -> None:
    cluster.run('topic create tweets -p 3')
    cluster.run('fault add fetch --drop-connection')
    cluster.run('fault add produce --error NOT_ENOUGH_REPLICAS --times 1')
    with cluster.tap('--api produce -o json', until=r'(?s)("errorCode":"NONE".*){3}') as lines:
        outcomes = cluster.produce('tweets', [(0, 'a'), (1, 'b'), (2, 'c')], acks='all')
    expect('followers are spared, and each broker counts', (outcomes, cluster.strikes()), (['ok'] * 3, [0, 3]))
    expect('the tap has all brokers', sorted(event['node_id'] for event in map(json.loads, lines) if event['fault']), [1, 2, 3])
    cluster.run('up kill 2 --port ' + cluster.bootstrap.split(',')[0].rpartition(':')[2])
    cluster.run('fault add produce --delay 1s')
    expect('the commands go on without a broker that has just died', cluster.strikes(), [0])


def check_serve(home: str) -> None:
    port = harness.free_ports(1)[0]
    node = harness.Odradek(home + '/serve', {'odradek.http.listener': f'127.0.0.1:{port}'})
    node.start()
    expect('serve has neither', [status_of(f'http://127.0.0.1:{port}/api/v1/{route}', {}) for route in ('faults', 'tap')], [403, 403])
    node.stop()


def main() -> None:
    with tempfile.TemporaryDirectory() as home:
        broker = Broker(home, 'dev', 'dev', '--set', 'odradek.shards=2')
        check_producers(broker)
        check_consumer(broker)
        check_commands(broker)
        check_security(Broker(home, 'secure', 'dev', '--secure'))
        check_cluster(Broker(home, 'up', 'up', '3'))
        check_serve(home)
        harness.end_all()
    print(f'{len(PASSED)} passed, 0 failed')  # a failure raises


if __name__ == '__main__':
    harness.end_all_on_signals()
    harness.run(main)
