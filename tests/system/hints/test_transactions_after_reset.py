"""A transactional producer goes on after a reset has deleted its automatically created topic.

For each empty line of input, a transactor writes to `audit` and `orders` in a transaction, and prints `committed`. A reset brings back only `audit`.
"""
import select
import subprocess
import sys
import threading
from collections.abc import Callable
from concurrent.futures import Future
from pathlib import Path

import confluent_kafka
import kafka
import pytest
from odradek.testing import PROGRAM, Broker

HERE = Path(__file__).parent
SECONDS = 60


def transactor(library: str) -> list[str | Path]:
    if library == 'kafkajs':
        return ['node', HERE / 'transactor.js']
    if library != 'java':
        return [sys.executable, HERE / 'transactor.py', library]
    libs = subprocess.check_output([HERE / '../../lib/jars.sh', 'clients-alone', 'org.slf4j:slf4j-nop:1.7.36',
                                    'org.apache.kafka:kafka-clients:' + (HERE / '../../lib/apache_release').read_text().strip()], text=True).strip()
    return ['java', '-XX:TieredStopAtLevel=1', '-cp', f'{libs}/*', HERE / 'Transactor.java']


@pytest.mark.parametrize('release', ['3.9', None])  # before and with KIP-890
@pytest.mark.parametrize('library', ['librdkafka', 'kafka-python', 'aiokafka', 'kafkajs', 'java'])
def test_the_next_transaction_commits(library: str, release: str | None) -> None:
    with Broker(topics='audit', as_version=release) as broker, subprocess.Popen(
            [*transactor(library), str(broker.bootstrap_servers)], stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=0) as process:
        assert process.stdin and process.stdout
        try:
            for _ in range(3):
                process.stdin.write(b'\n')
                assert select.select([process.stdout], [], [], SECONDS)[0], 'it hangs'
                assert process.stdout.readline() == b'committed\n'
                assert [record.value for record in broker.await_records('orders')] == [b'pizza']
                broker.reset()
        finally:
            process.kill()


def writer_of_last_partition(broker: Broker, kind: str) -> Callable[[], Future[None]]:
    """Creates `orders` and commits a transaction with its partition 2.  The result begins another one."""
    topic(broker, 'create', 'orders', '--partitions', '3')
    if kind == 'kafka-python':
        producer = kafka.KafkaProducer(bootstrap_servers=broker.bootstrap_servers, transactional_id='checkout')
    else:
        producer = confluent_kafka.Producer({**broker.librdkafka, 'transactional.id': 'checkout'})
    producer.init_transactions()

    def transact(outcome: Future[None]) -> None:
        try:
            producer.begin_transaction()
            if kind == 'offsets':
                group = confluent_kafka.Consumer({'group.id': 'billing'}).consumer_group_metadata()
                producer.send_offsets_to_transaction([confluent_kafka.TopicPartition('orders', 2, 0)], group)
            else:
                (producer.send if kind == 'kafka-python' else producer.produce)('orders', b'pizza', partition=2)
            outcome.set_result(producer.commit_transaction())
        except Exception as error:
            outcome.set_exception(error)

    def begin() -> Future[None]:
        outcome: Future[None] = Future()
        threading.Thread(target=transact, args=[outcome], daemon=True).start()
        return outcome

    begin().result(SECONDS)
    return begin


def topic(broker: Broker, *arguments: str) -> None:
    subprocess.run([PROGRAM, 'topic', *arguments, '-b', str(broker.bootstrap_servers)], check=True, timeout=SECONDS)


@pytest.mark.parametrize('creates_topics', [True, False])
@pytest.mark.parametrize('kind', ['librdkafka', 'kafka-python', 'offsets'])
def test_a_lost_partition_fails_the_transaction(kind: str, creates_topics: bool) -> None:
    with Broker({'auto.create.topics.enable': creates_topics}) as broker:
        begin = writer_of_last_partition(broker, kind)
        broker.reset()
        assert begin().exception(SECONDS / 2)
        assert 'orders-2 does not exist' in broker.log()


@pytest.mark.parametrize('kind', ['librdkafka', 'kafka-python', 'offsets'])
def test_a_lost_partition_may_come_back(kind: str) -> None:
    with Broker({'auto.create.topics.enable': False}) as broker:
        begin = writer_of_last_partition(broker, kind)
        broker.reset()
        request = broker.faults.fail('txn-offset-commit' if kind == 'offsets' else 'add-partitions-to-txn', delay=0.001)
        outcome = begin()
        request.wait()
        topic(broker, 'create', 'orders', '--partitions', '3')
        outcome.result(SECONDS / 2)


def test_a_producer_from_after_the_reset_retries_a_lost_partition() -> None:
    with Broker({'auto.create.topics.enable': False}) as broker:
        broker.reset()
        begin = writer_of_last_partition(broker, 'librdkafka')
        topic(broker, 'delete', 'orders')
        request = broker.faults.fail('add-partitions-to-txn', delay=0.001, times=2)
        outcome = begin()
        request.wait(2)
        topic(broker, 'create', 'orders', '--partitions', '3')
        outcome.result(SECONDS / 2)
