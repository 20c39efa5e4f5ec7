#!/usr/bin/env python3
"""kept_trip.py write|read HOST:PORT,... [LATER]: is everything still there after the containers were stopped and started again?

`write` leaves records in a topic, and a committed offset in the middle of them.  `read` finds both, and a group goes on from there.
LATER is the name of a topic that it makes: the brokers have found their controllers.
"""
import logging
import sys

from cluster_trip import BROKERS, PATIENCE_SECONDS, is_one_cluster, is_spread, wait_for
from kafka import KafkaAdminClient, KafkaConsumer, KafkaProducer
from kafka.admin import NewTopic
from kafka.structs import OffsetAndMetadata, TopicPartition

TOPIC, GROUP = 'kept', 'readers of kept'
RECORDS, COMMITTED = 200, 120
PARTITION = TopicPartition(TOPIC, 0)


def write(addresses: list[str]) -> None:
    producer = KafkaProducer(bootstrap_servers=addresses, acks='all')
    sent = [producer.send(TOPIC, value=b'%d' % number, partition=0) for number in range(RECORDS)]
    for future in sent:
        future.get(timeout=PATIENCE_SECONDS)
    consumer = KafkaConsumer(bootstrap_servers=addresses, group_id=GROUP, enable_auto_commit=False)
    consumer.assign([PARTITION])
    consumer.commit({PARTITION: OffsetAndMetadata(COMMITTED, '', -1)})
    consumer.close()


def read(addresses: list[str]) -> None:
    """From the committed offset, and then from the beginning."""
    for group, first in ((GROUP, COMMITTED), (None, 0)):
        consumer = KafkaConsumer(bootstrap_servers=addresses, group_id=group, enable_auto_commit=False, auto_offset_reset='earliest',
                                 consumer_timeout_ms=PATIENCE_SECONDS * 1000)
        consumer.assign([PARTITION])
        for number in range(first, RECORDS):
            value = next(consumer).value
            if value != b'%d' % number:
                sys.exit('%s of %s where %d was' % (value, group, number))
        consumer.close()


def main() -> None:
    action, addresses = sys.argv[1], sys.argv[2].split(',')
    logging.disable(logging.CRITICAL)
    wait_for('one cluster', lambda: is_one_cluster(addresses))
    topic = TOPIC if action == 'write' else sys.argv[3]
    admin = KafkaAdminClient(bootstrap_servers=addresses)
    admin.create_topics([NewTopic(topic, num_partitions=BROKERS, replication_factor=BROKERS)])
    wait_for('spread over the brokers', lambda: is_spread(admin, topic))
    admin.close()
    if action == 'write':
        write(addresses)
    else:
        read(addresses)


if __name__ == '__main__':
    main()
