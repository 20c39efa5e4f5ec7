"""Writes one invoice for each order, in a transaction. The bug: after an abort it goes on with the next order."""
import logging
import time

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition
from environment import BUGGY, SERVERS


def new_producer() -> Producer:
    # The default strategy runs into a bug of librdkafka 2.16, which docs/reference/chaos.md shows.
    producer = Producer({'bootstrap.servers': SERVERS, 'transactional.id': 'invoicing', 'metadata.recovery.strategy': 'none'})
    producer.init_transactions()
    return producer


def abort(producer: Producer) -> Producer:
    try:
        producer.abort_transaction()
        return producer
    except KafkaException as error:
        logging.warning(error)
        return new_producer()


def rewind() -> None:
    while True:
        try:
            for partition in consumer.committed(consumer.assignment()):
                partition.offset = max(partition.offset, 0)
                consumer.seek(partition)
            return
        except KafkaException as error:
            logging.warning(error)
            time.sleep(0.1)


producer = new_producer()
consumer = Consumer({'bootstrap.servers': SERVERS, 'group.id': 'invoicing', 'auto.offset.reset': 'earliest', 'enable.auto.commit': False})
consumer.subscribe(['orders'])
while True:
    record = consumer.poll(1)
    if record is None:
        continue
    if record.error():
        logging.warning(record.error())
        continue
    try:
        producer.begin_transaction()
        producer.produce('invoices', record.value())
        producer.flush()  # librdkafka 2.16 can lose a record after it has aborted a batch that waits for its retry.
        producer.send_offsets_to_transaction([TopicPartition('orders', record.partition(), record.offset() + 1)], consumer.consumer_group_metadata())
        producer.commit_transaction()
    except KafkaException as error:
        logging.warning(error)
        producer = abort(producer)
        if not BUGGY:
            rewind()
        time.sleep(0.5)
