"""Creates its topic, and spreads orders over the partitions. The bug: it expects the topic as soon as its creation is confirmed."""
import logging
import sys
import time

from confluent_kafka import KafkaError, KafkaException, Producer
from confluent_kafka.admin import AdminClient, NewTopic
from environment import BUGGY, SERVERS

admin = AdminClient({'bootstrap.servers': SERVERS})
while error := admin.create_topics([NewTopic('orders', 3)])['orders'].exception():
    if error.args[0].code() == KafkaError.TOPIC_ALREADY_EXISTS:
        break
    logging.warning(error)
    time.sleep(0.1)


def partition_count() -> int:
    while True:
        try:
            topic = admin.list_topics().topics.get('orders')
            if BUGGY or (topic and topic.partitions):
                return len(topic.partitions)
        except KafkaException as error:
            logging.warning(error)
        time.sleep(0.1)


count = partition_count()
producer = Producer({'bootstrap.servers': SERVERS, 'enable.idempotence': True})
for order in sys.stdin.read().split():
    producer.produce('orders', order, partition=int(order) % count)
producer.flush()
