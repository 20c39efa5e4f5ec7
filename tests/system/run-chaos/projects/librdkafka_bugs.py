"""Reproduces the bugs of librdkafka that docs/reference/chaos.md names. Each needs the fault that the page gives.

  librdkafka_bugs.py lost_record|endless_wait|slow_commit [SETTING=VALUE...]
"""
import faulthandler
import os
import sys
import time

from confluent_kafka import Consumer, Producer, TopicPartition

SECONDS = 60
CLIENT = {'bootstrap.servers': os.environ['KAFKA_BOOTSTRAP_SERVERS'], 'log_level': 2, **dict(word.split('=') for word in sys.argv[2:])}


def new_consumer() -> Consumer:
    return Consumer({**CLIENT, 'group.id': 'billing', 'auto.offset.reset': 'earliest', 'enable.auto.commit': False})


def new_producer(settings: dict[str, object]) -> Producer:
    producer = Producer({**CLIENT, 'transactional.id': 'shop', **settings})
    producer.init_transactions(SECONDS)
    producer.list_topics('orders', SECONDS)
    return producer


def commit(producer: Producer, value: str) -> None:
    producer.begin_transaction()
    producer.produce('orders', value, partition=0)
    producer.commit_transaction(SECONDS)


def lost_record() -> None:
    producer = new_producer({'retry.backoff.ms': 4000, 'retry.backoff.max.ms': 4000, 'metadata.recovery.strategy': 'none'})
    producer.begin_transaction()
    producer.produce('orders', 'aborted', partition=0)
    producer.flush(2)  # The batch now waits for its retry.
    producer.abort_transaction(SECONDS)
    commit(producer, 'first')
    commit(producer, 'second')
    consumer = new_consumer()
    consumer.assign([TopicPartition('orders', 0)])
    print(f'The records "first" and "second" are committed. The topic begins with "{consumer.poll(SECONDS).value().decode()}".')


def endless_wait() -> None:
    group, producer = new_consumer().consumer_group_metadata(), new_producer({})

    def commit_offset() -> None:
        producer.begin_transaction()
        producer.send_offsets_to_transaction([TopicPartition('orders', 0, 0)], group, 10)
        producer.commit_transaction(SECONDS)

    commit_offset()
    commit(producer, '1')  # The producer forgets its broker, but keeps it as the group's coordinator.
    faulthandler.dump_traceback_later(20, exit=True)
    commit_offset()
    print('All transactions are committed.')


def slow_commit() -> None:
    commit(new_producer({}), '1')
    consumer = new_consumer()
    consumer.subscribe(['orders'])
    record, began = consumer.poll(SECONDS), time.monotonic()
    consumer.commit(record, asynchronous=False)
    print(f'The commit has taken {time.monotonic() - began:.1f} s.')
    consumer.close()


globals()[sys.argv[1]]()
