"""The tests of the services, as their authors would write them. They know nothing of chaos.

  suite.py TEST [COMMAND...]     runs one test with the service that COMMAND starts, and exits with 3 if the service fails it

An order is a number. What a service prints stands for its effect outside Kafka, such as a row or an e-mail.
The tests' own clients have the id `test`.
"""
import collections
import contextlib
import json
import os
import sqlite3
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterable, Iterator
from pathlib import Path

from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaError, Producer, TopicPartition
from waiting import poll

FAILED = 3
SECONDS = 60
PROJECT_SECONDS = 150  # A project starts slowly, gets about 50 events, and restores its state after some of them.
PARTITIONS = 3
ORDERS = [str(number) for number in range(30)]
WAVES = [[str(number) for number in range(first, first + 50)] for first in (0, 50, 100)]
CLIENT = {'bootstrap.servers': os.environ['KAFKA_BOOTSTRAP_SERVERS'], 'client.id': 'test', 'log_level': 2}


class Failure(Exception):
    pass


def send(topic: str, records: Iterable[tuple[str, str]], pause_seconds: float = 0) -> None:
    errors = []
    producer = Producer({**CLIENT, 'enable.idempotence': True, 'on_delivery': lambda error, _: errors.append(error)})
    producer.list_topics(topic, SECONDS)
    for key, value in records:
        producer.produce(topic, value, key)
        time.sleep(pause_seconds)
    assert producer.flush(SECONDS) == 0 and not any(errors), errors


def send_orders(pause_seconds: float = 0) -> None:
    send('orders', ((f'customer-{order}', order) for order in ORDERS), pause_seconds)


class Reader:
    """Follows the committed records of a topic."""

    def __init__(self, topic: str) -> None:
        self.records: list[tuple[bytes | None, str]] = []
        self.ended: set[int] = set()
        self.consumer = Consumer({**CLIENT, 'group.id': 'test', 'enable.auto.commit': False, 'enable.partition.eof': True, 'fetch.wait.max.ms': 100})
        self.consumer.assign([TopicPartition(topic, partition, OFFSET_BEGINNING) for partition in range(PARTITIONS)])

    def values(self) -> list[str]:
        for record in self.consumer.consume(1000, 0):
            if not record.error():
                self.records.append((record.key(), record.value().decode()))
            elif record.error().code() == KafkaError._PARTITION_EOF:
                self.ended.add(record.partition())
        return [value for _, value in self.records]


def read(topic: str) -> list[str]:
    """Returns the values up to the present end of the topic."""
    reader = Reader(topic)
    values = poll(reader.values, SECONDS, fits=lambda _: len(reader.ended) == PARTITIONS)
    assert len(reader.ended) == PARTITIONS, f'{topic} was not read to its end within {SECONDS} s'
    return values


class Service:
    """A process with the orders on its standard input."""

    def __init__(self, command: list[str]) -> None:
        self.name = ' '.join(os.path.basename(word) for word in command[-2:])
        with tempfile.NamedTemporaryFile(dir='.', delete=False) as output, open('orders') as orders:
            self.output = Path(output.name)
            self.process = subprocess.Popen(command, stdin=orders, stdout=output)

    def printed(self) -> list[str]:
        return self.output.read_text().split('\n')[:-1]

    def has_ended(self) -> bool:
        if code := self.process.poll():
            raise Failure(f'the service has died with {code}: {self.name}')
        return code is not None

    def await_all(self, look: Callable[[], Iterable[str]], wanted: Iterable[str], seconds: float = SECONDS) -> None:
        poll(lambda: self.has_ended() or set(wanted) <= set(look()), seconds)
        expect_all(look(), wanted)


@contextlib.contextmanager
def running(command: list[str]) -> Iterator[Service]:
    service = Service(command)
    try:
        yield service
        service.has_ended()
        service.process.terminate()
        service.process.wait(SECONDS)
    finally:
        service.process.kill()
        service.process.wait()


def expect_all(found: Iterable[str], wanted: Iterable[str]) -> None:
    if missing := sorted(set(wanted) - set(found)):
        raise Failure(f'missing: {" ".join(missing)}')


def expect_once(found: list[str], wanted: list[str]) -> None:
    expect_all(found, wanted)
    if extra := collections.Counter(found) - collections.Counter(wanted):
        raise Failure(f'twice: {" ".join(extra)}')


def printed_orders(command: list[str]) -> list[str]:
    with running(command) as service:
        service.await_all(service.printed, ORDERS)
    return service.printed()


def publishes_once(command: list[str]) -> None:
    with running(command) as service:
        if not poll(service.has_ended, SECONDS):
            raise Failure(f'the service has not ended within {SECONDS} s')
    expect_once(read('orders'), ORDERS)


def publishes_and_handles_once(command: list[str]) -> None:
    expect_once(printed_orders(command), ORDERS)


def handles_all(command: list[str]) -> None:
    send_orders()
    printed_orders(command)


def handles_once(command: list[str]) -> None:
    send_orders()
    expect_once(printed_orders(command), ORDERS)


def handles_in_order(command: list[str]) -> None:
    send_orders()
    if (printed := printed_orders(command)) != ORDERS:
        raise Failure(f'out of order: {" ".join(printed)}')


def handles_new_orders(command: list[str]) -> None:
    with running(command) as service:
        service.await_all(service.printed, ['ready'])
        send_orders(pause_seconds=0.02)
        service.await_all(service.printed, ORDERS)


def invoices_once(command: list[str]) -> None:
    send_orders()
    with running(command) as service:
        service.await_all(Reader('invoices').values, ORDERS)
    expect_once(read('invoices'), ORDERS)


def counts_words(command: list[str]) -> None:
    """The service copies each number once to `numbers`, and writes each word's count to `counts`."""
    # A stream thread that is replaced does not leave its group, so its successor waits for the session timeout.
    Path('streams.properties').write_text(f'bootstrap.servers={CLIENT["bootstrap.servers"]}\napplication.id=repartition\n'
                                          'processing.guarantee=exactly_once_v2\nstate.dir=state\nsession.timeout.ms=6000\n'
                                          'heartbeat.interval.ms=1000\n')
    words: dict[str, str] = {}
    numbers, counts = Reader('numbers'), Reader('counts')

    def last_counts() -> list[str]:
        counts.values()
        return [f'{word.decode()}={count}' for word, count in dict(counts.records).items() if word]

    with running(command) as service:
        for wave in WAVES:
            words.update((number, f'word-{int(number) % 7}') for number in wave)
            send('words', ((number, words[number]) for number in wave))
            service.await_all(numbers.values, words, PROJECT_SECONDS)
        expect_once(numbers.values(), list(words))
        service.await_all(last_counts, [f'{word}={count}' for word, count in collections.Counter(words.values()).items()], PROJECT_SECONDS)
    expect_once(read('numbers'), list(words))


def stores_and_shouts_tweets(pythons: list[str]) -> None:
    """The consumers of examples/tweets. Each of these Pythons runs a store, with its release of kafka-python."""
    os.environ.update(BOOTSTRAP_SERVERS=os.environ['KAFKA_BOOTSTRAP_SERVERS'], PYTHONPATH=str(Path(__file__).parents[3] / 'examples/tweets/consumer'))
    store = 'import store, sys; store.DATABASE = "tweets.sqlite"; store.main(sys.argv[1])'
    database, shouts = sqlite3.connect('tweets.sqlite', timeout=SECONDS), Reader('tweets-shouted')

    def stored() -> list[str]:
        if not database.execute("SELECT 1 FROM sqlite_master WHERE name = 'copies'").fetchall():
            return []
        return [tweet for tweet, in database.execute('SELECT id FROM tweets UNION ALL SELECT id FROM copies')]

    def ids(tweets: list[str]) -> list[str]:
        return [json.loads(tweet)['id'] for tweet in tweets]

    with contextlib.ExitStack() as stack:
        stores = [stack.enter_context(running([python, '-c', store, str(number)])) for number, python in enumerate(pythons)]
        shout = stack.enter_context(running([sys.executable, '-m', 'shout']))
        for wave in WAVES:
            send('tweets', ((number, json.dumps({'id': number, 'user': 'anna', 'text': 'hello'})) for number in wave))
            stores[0].await_all(stored, wave, PROJECT_SECONDS)
            shout.await_all(lambda: ids(shouts.values()), wave, PROJECT_SECONDS)
    for found in stored(), ids(read('tweets-shouted')):
        expect_once(found, [number for wave in WAVES for number in wave])


def main() -> int:
    os.environ['PYTHONUNBUFFERED'] = '1'
    with tempfile.TemporaryDirectory() as home:
        os.chdir(home)
        Path('orders').write_text('\n'.join(ORDERS))
        try:
            globals()[sys.argv[1]](sys.argv[2:])
        except Failure as failure:
            print(f'The test fails: {failure}', flush=True)
            return FAILED
    return 0


if __name__ == '__main__':
    sys.exit(main())
