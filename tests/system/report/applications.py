"""applications.py NAME...: small applications with and without a bug, side by side, on $ODRADEK_BOOTSTRAP.

The name of each is also its client id, its topic, its group and its transactional id. At the end the process dies, and closes nothing.
"""
import contextlib
import json
import os
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import confluent_kafka
import kafka
from confluent_kafka import ConsumerGroupTopicPartitions, TopicPartition
from confluent_kafka.admin import AdminClient
from waiting import poll

SECONDS = 60
BOOTSTRAP = os.environ['ODRADEK_BOOTSTRAP']
APPLICATIONS: dict[str, Callable[[str], object]] = {}
FIRE_AND_FORGET = {'retries': 0, 'enable_idempotence': False}


def application(function: Callable[[str], object]) -> Callable[[str], object]:
    """What the function returns stays open until the process dies."""
    APPLICATIONS[function.__name__] = function
    return function


def odradek(*arguments: str, text: str = '') -> None:
    subprocess.run([os.environ['ODRADEK'], *arguments], input=text, stdout=subprocess.DEVNULL, text=True, timeout=SECONDS, check=True)


def fail_next_produce(name: str, *effect: str) -> None:
    odradek('fault', 'add', 'produce', '--id', name, '--client', name, '--times', '1', *effect)


def move(topic: str, broker: int) -> None:
    with tempfile.NamedTemporaryFile('w') as plan:
        json.dump({'version': 1, 'partitions': [{'topic': topic, 'partition': 0, 'replicas': [broker]}]}, plan)
        plan.flush()
        odradek('kafka-reassign-partitions', '--bootstrap-server', BOOTSTRAP, '--reassignment-json-file', plan.name, '--execute', '--additional')
    admins = [AdminClient({'bootstrap.servers': address, 'client.id': 'mover'}) for address in BOOTSTRAP.split(',')]
    assert poll(lambda: all(admin.list_topics(topic, SECONDS).topics[topic].partitions[0].replicas == [broker] for admin in admins), SECONDS)


def python_sender(name: str, **config: Any) -> Callable[[str], None]:
    producer = kafka.KafkaProducer(bootstrap_servers=BOOTSTRAP, client_id=name, **config)

    def send(value: str) -> None:
        producer.send(name, value.encode())
        producer.flush(SECONDS)
    return send


def rd_producer(name: str, config: dict[str, Any]) -> confluent_kafka.Producer:
    return confluent_kafka.Producer({'bootstrap.servers': BOOTSTRAP, 'client.id': name, 'log_level': 0, **config})


def rd_sender(name: str, config: dict[str, Any]) -> Callable[[str], None]:
    producer = rd_producer(name, config)

    def send(value: str) -> None:
        producer.produce(name, value.encode())
        assert producer.flush(SECONDS) == 0
    return send


def send_through_moves(name: str, send: Callable[[str], None]) -> None:
    """Offset 1 is the first that the producer sends to a former leader."""
    for phase, broker in enumerate((1, 2, 1)):
        move(name, broker)
        for number in range(10 if phase else 1):
            time.sleep(0.005)  # the records need timestamps of their own
            # An equal record in another application's topic would pass for a dead letter.
            send(f'order {phase}.{number} of {name}')


@application
def python_without_retries(name: str) -> None:
    send_through_moves(name, python_sender(name, **FIRE_AND_FORGET))


@application
def rd_without_retries(name: str) -> None:
    """It loses nothing, because librdkafka does not count the retry after a change of the leader."""
    send_through_moves(name, rd_sender(name, {'retries': 0, 'compression.type': 'lz4'}))


@application
def python_with_retries(name: str) -> None:
    send_through_moves(name, python_sender(name))


@application
def rd_with_retries(name: str) -> None:
    send_through_moves(name, rd_sender(name, {'compression.type': 'zstd'}))


@application
def retries_by_hand(name: str) -> None:
    producer = kafka.KafkaProducer(bootstrap_servers=BOOTSTRAP, client_id=name, **FIRE_AND_FORGET)

    def is_sent(value: str) -> bool:
        with contextlib.suppress(kafka.errors.KafkaError):
            return bool(producer.send(name, f'{value} at {time.time()}'.encode()).get(SECONDS))
        return False

    def send(value: str) -> None:
        assert poll(lambda: is_sent(value), SECONDS)
    send_through_moves(name, send)


@application
def dies_before_its_retry(name: str) -> object:
    move(name, 1)
    producer = rd_producer(name, {'retry.backoff.ms': 300_000, 'retry.backoff.max.ms': 300_000, 'message.timeout.ms': 0})
    producer.produce(name, b'first')
    assert producer.flush(SECONDS) == 0
    move(name, 2)
    producer.produce(name, b'second')
    producer.flush(1)
    return producer


@application
def provokes_errors(name: str) -> None:
    odradek('config', 'set', 'topic', name, 'max.message.bytes=1000')
    send = python_sender(name, **FIRE_AND_FORGET)
    send('large' * 1000)
    fail_next_produce(name, '--error', 'NOT_LEADER_OR_FOLLOWER')
    for number in range(10):
        time.sleep(0.005)
        send(f'provoked {number}')


def lose_an_acknowledgement(name: str, send: Callable[[str], None], *effect: str) -> None:
    send('tea')
    fail_next_produce(name, '--after-append', *effect)
    send('coffee')
    send('tea')


@application
def rd_not_idempotent(name: str) -> None:
    lose_an_acknowledgement(name, rd_sender(name, {}), '--drop-connection')


@application
def python_not_idempotent(name: str) -> None:
    lose_an_acknowledgement(name, python_sender(name, retries=5, enable_idempotence=False))


@application
def idempotent(name: str) -> None:
    lose_an_acknowledgement(name, rd_sender(name, {'enable.idempotence': True}), '--drop-connection')


@application
def repeats_itself(name: str) -> None:
    send = python_sender(name, **FIRE_AND_FORGET)
    fail_next_produce(name, '--after-append')
    for _ in range(3):
        time.sleep(0.005)
        send('tick')


def begin(name: str) -> confluent_kafka.Producer:
    producer = rd_producer(name, {'transactional.id': name})
    producer.init_transactions(SECONDS)
    producer.begin_transaction()
    producer.produce(name, b'tea')
    assert producer.flush(SECONDS) == 0
    return producer


@application
def never_commits(name: str) -> object:
    return begin(name)


@application
def aborts(name: str) -> None:
    producer = begin(name)
    fail_next_produce(name, '--error', 'MESSAGE_TOO_LARGE')
    producer.produce(name, b'refused')
    producer.flush(SECONDS)
    producer.abort_transaction(SECONDS)


def rd_consumer(name: str, config: dict[str, Any]) -> confluent_kafka.Consumer:
    consumer = confluent_kafka.Consumer({'bootstrap.servers': BOOTSTRAP, 'client.id': name, 'group.id': name, 'enable.auto.commit': False,
                                         'auto.offset.reset': 'earliest', **config})
    consumer.subscribe([name])
    return consumer


def consume(name: str, added: int, config: dict[str, Any], count: int = 3) -> confluent_kafka.Consumer:
    """Commits the offset of each of the first `count` of three records plus `added`."""
    odradek('produce', name, text='a\nb\nc\n')
    consumer = rd_consumer(name, config)
    for _ in range(count):
        consumer.commit(offsets=[TopicPartition(name, 0, consumer.poll(SECONDS).offset() + added)], asynchronous=False)
    return consumer


@application
def commits_too_low(name: str) -> None:
    consume(name, 0, {}).close()


@application
def commits_too_high(name: str) -> None:
    consume(name, 2, {'group.protocol': 'consumer'}).close()


@application
def never_closes(name: str) -> object:
    return consume(name, 1, {})


@application
def static_member(name: str) -> None:
    consume(name, 1, {'group.instance.id': name}).close()


@application
def reads_a_transaction(name: str) -> None:
    begin(name).commit_transaction(SECONDS)
    consumer = rd_consumer(name, {})
    consumer.commit(consumer.poll(SECONDS), asynchronous=False)
    consumer.close()


@application
def stops_early(name: str) -> None:
    consume(name, 1, {}, count=2).close()


@application
def rd_stops_early(name: str) -> None:
    odradek('produce', name, text='a\nb\nc\n')
    consumer = rd_consumer(name, {'enable.auto.commit': True})
    assert [consumer.poll(SECONDS).offset() for _ in range(2)] == [0, 1]
    consumer.close()


@application
def is_reset_by_an_admin(name: str) -> None:
    """Both clients have the same id, as they have by default."""
    consume(name, 1, {}, count=1).close()
    admin = AdminClient({'bootstrap.servers': BOOTSTRAP, 'client.id': name})
    odradek('produce', name, text='d\ne\n')
    for offset in 5, 2:
        admin.alter_consumer_group_offsets([ConsumerGroupTopicPartitions(name, [TopicPartition(name, 0, offset)])])[name].result(SECONDS)


@application
def reads_before_an_abort(name: str) -> None:
    odradek('produce', name, text='a\nb\n')
    begin(name).abort_transaction(SECONDS)
    consumer = rd_consumer(name, {'enable.partition.eof': True})
    assert poll(lambda: consumer.get_watermark_offsets(TopicPartition(name, 0), SECONDS) == (0, 4), SECONDS)
    assert [bool(consumer.poll(SECONDS).error()) for _ in range(3)] == [False, False, True]
    consumer.commit(offsets=[TopicPartition(name, 0, 2)], asynchronous=False)
    consumer.close()


def start_at_the_end(name: str) -> None:
    consumer = rd_consumer(name, {'auto.offset.reset': 'latest', 'enable.partition.eof': True})
    assert consumer.poll(SECONDS).error().code() == confluent_kafka.KafkaError._PARTITION_EOF
    consumer.close()


@application
def starts_behind_an_abort(name: str) -> None:
    begin(name).abort_transaction(SECONDS)
    start_at_the_end(name)


@application
def starts_behind_deleted_records(name: str) -> None:
    odradek('produce', name, text='a\nb\nc\n')
    admin = AdminClient({'bootstrap.servers': BOOTSTRAP, 'client.id': name})
    for deletion in admin.delete_records([TopicPartition(name, 0, 3)]).values():
        deletion.result(SECONDS)
    start_at_the_end(name)


@application
def starts_in_a_new_topic(name: str) -> None:
    odradek('produce', name, text='a\nb\nc\n')
    odradek('topic', 'delete', name)
    odradek('topic', 'create', name, '--partitions', '1')
    start_at_the_end(name)


def python_consumer(name: str, **config: Any) -> kafka.KafkaConsumer:
    odradek('produce', name, text='a\nb\nc\n')
    return kafka.KafkaConsumer(name, bootstrap_servers=BOOTSTRAP, client_id=name, group_id=name, **config)


@application
def starts_at_the_end(name: str) -> None:
    consumer = python_consumer(name)
    send = python_sender(name)

    def has_record() -> bool:
        if consumer.assignment():
            consumer.position(*consumer.assignment())
            send('late')
        return bool(consumer.poll(100))
    assert poll(has_record, SECONDS)
    consumer.close()


@application
def python_stops_early(name: str) -> None:
    consumer = python_consumer(name, auto_offset_reset='earliest', max_poll_records=2, enable_auto_commit=False)
    assert poll(lambda: consumer.poll(100), SECONDS)
    consumer.commit()
    consumer.close()


@application
def python_commits_too_low(name: str) -> None:
    """It is no member, and commits only once."""
    odradek('produce', name, text='a\nb\nc\n')
    consumer = kafka.KafkaConsumer(bootstrap_servers=BOOTSTRAP, client_id=name, group_id=name, auto_offset_reset='earliest', enable_auto_commit=False)
    partition = kafka.TopicPartition(name, 0)
    consumer.assign([partition])
    consumer.commit({partition: kafka.OffsetAndMetadata(max(next(consumer).offset for _ in range(3)), '', -1)})
    consumer.close()


@application
def seeks_to_the_end(name: str) -> None:
    consumer = python_consumer(name, auto_offset_reset='earliest', enable_auto_commit=False)
    next(consumer)
    partition, = consumer.assignment()
    consumer.pause(partition)
    # The fetch that is on its way may get the first of these.
    for value in 'de':
        odradek('produce', name, text=value)
    consumer.seek_to_end()
    assert consumer.position(partition) == 5
    consumer.commit()
    consumer.close()


@application
def old_consumer(name: str) -> None:
    consumer = python_consumer(name, auto_offset_reset='earliest', api_version=(0, 10, 0))
    assert [next(consumer).offset for _ in range(3)] == [0, 1, 2]
    consumer.close()


@application
def closes_after_it_is_expelled(name: str) -> None:
    """Only its last commit tells it that it is a member no more."""
    odradek('produce', name, text='tea\n')
    consumer = confluent_kafka.Consumer({'bootstrap.servers': BOOTSTRAP, 'client.id': name, 'group.id': name, 'auto.offset.reset': 'earliest', 'log_level': 0,
                                         'heartbeat.interval.ms': 30_000, 'auto.commit.interval.ms': 300_000})
    consumer.subscribe([name])
    assert consumer.poll(SECONDS)
    odradek('fault', 'add', 'offset-commit', '--id', name, '--client', name, '--times', '1', '--error', 'UNKNOWN_MEMBER_ID')
    consumer.close()


def send_many(send: Callable[[str], None]) -> None:
    for number in range(40):
        time.sleep(0.02)
        send(f'order {number}')


@application
def sends_many_without_retries(name: str) -> None:
    send_many(python_sender(name, **FIRE_AND_FORGET))


@application
def sends_many(name: str) -> None:
    send_many(rd_sender(name, {'enable.idempotence': True}))


def run(name: str) -> object:
    odradek('topic', 'create', name, '--partitions', '1', '--replication-factor', '1')
    return APPLICATIONS[name](name)


with ThreadPoolExecutor(len(sys.argv)) as threads:
    still_open = list(threads.map(run, sys.argv[1:]))
os._exit(0)
