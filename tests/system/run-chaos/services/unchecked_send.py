"""Publishes orders. The bug: it turns retries off for fear of duplicates, and never looks at the result of a send."""
import sys

from environment import BUGGY, SERVERS
from kafka import KafkaProducer

settings = {'retries': 0, 'enable_idempotence': False} if BUGGY else {}
producer = KafkaProducer(bootstrap_servers=SERVERS, **settings)
results = [producer.send('orders', order.encode()) for order in sys.stdin.read().split()]
producer.flush()
if not BUGGY:
    for result in results:
        result.get()
producer.close()
