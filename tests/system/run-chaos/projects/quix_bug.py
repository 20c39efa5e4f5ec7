"""Reproduces the bug of Quix Streams that docs/reference/chaos.md names: with exactly once, it copies one order twice."""
import os
import subprocess

from confluent_kafka import Consumer, TopicPartition
from quixstreams import Application

SERVERS = os.environ['KAFKA_BOOTSTRAP_SERVERS']
# Fetches take 10 s, so the commit at 27 s comes after the member has joined again, and before it gets the order again.
TIMEOUTS = {'session.timeout.ms': 6000, 'heartbeat.interval.ms': 1000, 'fetch.min.bytes': 1_000_000, 'fetch.wait.max.ms': 10_000}
pauses = [8]


def pause_once(_: object) -> None:
    """The process stands still for longer than its session, as on a machine that is migrated."""
    if pauses:
        subprocess.run(['sh', '-c', f'kill -STOP $PPID; sleep {pauses.pop()}; kill -CONT $PPID'], check=True)


app = Application(SERVERS, consumer_group='copy', auto_offset_reset='earliest', processing_guarantee='exactly-once', commit_interval=27,
                  consumer_extra_config=TIMEOUTS)
orders, copies = app.topic('orders'), app.topic('copies')
with app.get_producer() as producer:
    producer.produce(orders.name, b'1')
app.dataframe(orders).update(pause_once).to_topic(copies)
app.run(timeout=60, count=2)

reader = Consumer({'bootstrap.servers': SERVERS, 'group.id': 'reader', 'auto.offset.reset': 'earliest', 'isolation.level': 'read_committed'})
reader.assign([TopicPartition(copies.name, 0)])
print(f'One order has {len(reader.consume(2, 10))} committed copies.')
