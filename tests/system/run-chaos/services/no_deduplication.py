"""Charges each order, and then commits it. The bug: it does not remember what it has charged."""
import logging

from confluent_kafka import Consumer, KafkaException
from environment import BUGGY, SERVERS

consumer = Consumer({'bootstrap.servers': SERVERS, 'group.id': 'billing', 'auto.offset.reset': 'earliest', 'enable.auto.commit': False})
consumer.subscribe(['orders'])
charged = set()
while True:
    record = consumer.poll(1)
    if record is None:
        continue
    if record.error():
        logging.warning(record.error())
        continue
    if BUGGY or record.value() not in charged:
        print(record.value().decode())
        charged.add(record.value())
    try:
        consumer.commit(record, asynchronous=False)
    except KafkaException as error:
        logging.warning(error)
