"""Puts orders into a search index. The bug: it ends on each error that the client reports, though the client recovers by itself."""
import logging

from confluent_kafka import Consumer, KafkaError, KafkaException
from environment import BUGGY, SERVERS


def on_error(error: KafkaError) -> None:
    if BUGGY or error.fatal():
        raise KafkaException(error)
    logging.warning(error)


consumer = Consumer({'bootstrap.servers': SERVERS, 'group.id': 'search', 'auto.offset.reset': 'earliest', 'error_cb': on_error})
consumer.subscribe(['orders'])
while True:
    record = consumer.poll(1)
    if record is None:
        continue
    if record.error():
        on_error(record.error())
    else:
        print(record.value().decode())
