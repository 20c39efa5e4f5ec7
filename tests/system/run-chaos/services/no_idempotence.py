"""Publishes orders. The bug: it keeps librdkafka's default, a producer without idempotence."""
import sys

from confluent_kafka import KafkaError, KafkaException, Message, Producer
from environment import BUGGY, SERVERS


def check(error: KafkaError | None, _: Message) -> None:
    if error:
        raise KafkaException(error)


producer = Producer({'bootstrap.servers': SERVERS, 'enable.idempotence': not BUGGY})
for order in sys.stdin.read().split():
    producer.produce('orders', order, on_delivery=check)
producer.flush()
