"""The programs that check_story.py adds to the tweets story, with confluent-kafka.  Each logs in as tweets.client_configs() says.

  create BOOTSTRAP TOPIC                   asks for the topic until the broker has created it; prints the replicas of each partition
  copy   BOOTSTRAP SOURCE TARGET ID COUNT  copies COUNT records in transactions, and aborts some; ID is the group and the transactional id
  read   BOOTSTRAP TOPIC ISOLATION         prints the values of the topic
  try    BOOTSTRAP write|join|begin NAME   prints the first error of a write to a topic, of a group or of a transactional id, or NONE
"""
import json
import sys
import time
from typing import Any, Callable

from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaError, KafkaException, Message, Producer, TopicPartition

import tweets

SECONDS = 60
RECORDS_PER_TRANSACTION, ABORT_EVERY = 200, 4


def configs(bootstrap: str, more: dict[str, Any]) -> dict[str, Any]:
    return {'bootstrap.servers': bootstrap, 'reconnect.backoff.max.ms': 1000, **tweets.client_configs(), **more}


def create(bootstrap: str, topic: str) -> None:
    producer = Producer(configs(bootstrap, {}))
    deadline = time.monotonic() + SECONDS
    while (found := producer.list_topics(topic, SECONDS).topics[topic]).error:
        if time.monotonic() > deadline:
            sys.exit('%s: %s' % (topic, found.error))
        time.sleep(0.1)
    print(json.dumps([found.partitions[index].replicas for index in sorted(found.partitions)]))


def retried(call: Callable[[], None]) -> None:
    while True:
        try:
            return call()
        except KafkaException as problem:
            if not problem.args[0].retriable():
                raise


def copy_batch(producer: Producer, consumer: Consumer, batch: list[Message], target: str, aborts: bool) -> bool:
    """Whether the transaction was committed."""
    ends = {message.partition(): TopicPartition(message.topic(), message.partition(), message.offset() + 1) for message in batch}
    producer.begin_transaction()
    try:
        for message in batch:
            producer.produce(target, key=message.key(), value=message.value())
        retried(lambda: producer.send_offsets_to_transaction(list(ends.values()), consumer.consumer_group_metadata(), SECONDS))
        if not aborts:
            retried(lambda: producer.commit_transaction(SECONDS))
            return True
        producer.flush(SECONDS)  # so that the aborted records are in the log
    except KafkaException as problem:
        # produce() only says that the transaction has failed before.
        if not problem.args[0].txn_requires_abort() and problem.args[0].code() != KafkaError._STATE:
            raise
    retried(lambda: producer.abort_transaction(SECONDS))
    return False


def copy(bootstrap: str, source: str, target: str, name: str, count: str) -> None:
    producer = Producer(configs(bootstrap, {'transactional.id': name}))
    retried(lambda: producer.init_transactions(SECONDS))
    consumer = Consumer(configs(bootstrap, {'group.id': name, 'auto.offset.reset': 'earliest', 'enable.auto.commit': False}))
    batch: list[Message] = []
    # A new assignment begins at the committed offsets.
    consumer.subscribe([source], on_assign=lambda *_: batch.clear())
    copied = transactions = 0
    while copied < int(count):
        while len(batch) < RECORDS_PER_TRANSACTION and (message := consumer.poll(0.1)) is not None:
            if message.error():
                print(message.error(), file=sys.stderr)
            else:
                batch.append(message)
        if not batch:
            continue
        transactions += 1
        if copy_batch(producer, consumer, batch, target, transactions % ABORT_EVERY == 2):
            copied += len(batch)
        else:
            for partition, offset in {message.partition(): message.offset() for message in reversed(batch)}.items():
                consumer.seek(TopicPartition(source, partition, offset))
        batch.clear()
    consumer.close()


def read(bootstrap: str, topic: str, isolation: str) -> None:
    consumer = Consumer(configs(bootstrap, {'group.id': 'readers', 'enable.auto.commit': False, 'enable.partition.eof': True, 'isolation.level': isolation}))
    left = set(consumer.list_topics(topic, SECONDS).topics[topic].partitions)
    consumer.assign([TopicPartition(topic, partition, OFFSET_BEGINNING) for partition in left])
    values = []
    while left:
        message = consumer.poll(SECONDS)
        if message is None or (message.error() and message.error().code() != KafkaError._PARTITION_EOF):
            sys.exit('%s: %s' % (topic, 'no record' if message is None else message.error()))
        if message.error():
            left.discard(message.partition())
        else:
            values.append(message.value().decode())
    consumer.close()
    print(json.dumps(values))


def attempt(bootstrap: str, action: str, name: str) -> None:
    errors: list[KafkaError | None] = []

    def on_error(error: KafkaError) -> None:
        if error.code() not in (KafkaError._ALL_BROKERS_DOWN, KafkaError._TRANSPORT):  # these do not say why
            errors.append(error)
    more = {'error_cb': on_error}
    deadline = time.monotonic() + SECONDS
    if action == 'write':
        producer = Producer(configs(bootstrap, more))
        producer.produce(name, b'not allowed', on_delivery=lambda error, _: errors.append(error))
        while not errors and time.monotonic() < deadline:
            producer.poll(0.1)
    elif action == 'join':
        consumer = Consumer(configs(bootstrap, {**more, 'group.id': name}))
        consumer.subscribe(['tweets'], on_assign=lambda *_: errors.append(None))
        while not errors and time.monotonic() < deadline:
            if (message := consumer.poll(0.1)) is not None:
                errors.append(message.error())
    else:
        try:
            Producer(configs(bootstrap, {'transactional.id': name})).init_transactions(SECONDS)
            errors.append(None)
        except KafkaException as problem:
            errors.append(problem.args[0])
    print(json.dumps('no response' if not errors else 'NONE' if errors[0] is None else errors[0].name()))


ROLES: dict[str, Callable[..., None]] = {'create': create, 'copy': copy, 'read': read, 'try': attempt}
ROLES[sys.argv[1]](*sys.argv[2:])
