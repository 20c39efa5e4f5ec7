"""Publishes orders with kafka-python's defaults. Release 2.0.2 silently drops those whose first attempt fails: kafka-python 2198."""
import os
import sys

from kafka import KafkaProducer

producer = KafkaProducer(bootstrap_servers=os.environ['KAFKA_BOOTSTRAP_SERVERS'], acks='all')
for order in sys.stdin.read().split():
    producer.send('orders', order.encode())
    producer.flush()
