"""services.py BOOTSTRAP NAME...: small services on any release of kafka-python, side by side. Prints the names of those that have worked.

A name is also the client id: ROLE-PIN-ANYTHING, where PIN is "default" or an api_version. The topic `orders` must have a record.
"""
import os
import sys
import threading
import time
from typing import Any

from kafka import KafkaAdminClient, KafkaConsumer, KafkaProducer
from kafka.admin import ConfigResource, ConfigResourceType, NewTopic

# A refused client tries for ever.
SECONDS = 30
BACKOFF_MS = 500


def producer(**config: Any) -> None:
    client = KafkaProducer(**config)  # 1.4.7 closes a producer that has no reference
    client.send('orders', b'paid').get(SECONDS)


def login(**config: Any) -> None:
    producer(**{**config, 'bootstrap_servers': os.environ['SASL_BOOTSTRAP']}, security_protocol='SASL_PLAINTEXT', sasl_mechanism='PLAIN',
             sasl_plain_username='anna', sasl_plain_password='secret')


def consumer(**config: Any) -> None:
    client = KafkaConsumer('orders', group_id=config['client_id'], auto_offset_reset='earliest', enable_auto_commit=False, **config)
    next(client)
    client.commit()
    client.close()


def admin(**config: Any) -> None:
    client = KafkaAdminClient(**config)
    client.create_topics([NewTopic(config['client_id'], 1, 1)])
    if config['api_version'] is None or config['api_version'] >= (0, 11):
        client.describe_configs([ConfigResource(ConfigResourceType.TOPIC, 'orders')])
    client.delete_topics([config['client_id']])


def serve(name: str) -> None:
    role, pin, _ = name.split('-', 2)
    service = {each.__name__: each for each in (producer, login, consumer, admin)}[role]
    service(bootstrap_servers=sys.argv[1], client_id=name, api_version=None if pin == 'default' else tuple(map(int, pin.split('.'))),
            reconnect_backoff_ms=BACKOFF_MS)
    os.write(1, f'worked {name}\n'.encode())


threads = [threading.Thread(target=serve, args=(name,), name=name, daemon=True) for name in sys.argv[2:]]
deadline = time.monotonic() + SECONDS
for thread in threads:
    thread.start()
for thread in threads:
    thread.join(max(0, deadline - time.monotonic()))
os._exit(0)  # the library's exit handlers would wait for the refused clients
