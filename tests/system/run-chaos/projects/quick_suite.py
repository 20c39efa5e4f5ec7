"""A correct suite of five seconds: four tests, each with a topic and a group of its own. Its clients hardly back off, so a round shows what chaos itself costs."""
import logging
import os
import time

from confluent_kafka import Consumer, KafkaException, Producer

ORDERS = {str(number).encode() for number in range(30)}
SECONDS_AN_ORDER = 0.01
CLIENT = {'bootstrap.servers': os.environ['KAFKA_BOOTSTRAP_SERVERS'], 'log_level': 2, 'retry.backoff.ms': 10, 'retry.backoff.max.ms': 50,
          'reconnect.backoff.ms': 10, 'reconnect.backoff.max.ms': 50}


def test(name: str) -> None:
    producer = Producer({**CLIENT, 'enable.idempotence': True})
    producer.list_topics(name, 60)
    for order in ORDERS:
        producer.produce(name, order, order)
    assert producer.flush(60) == 0
    # If a fetch waits for longer than a retry, librdkafka loops after a failed commit (docs/reference/chaos.md).
    consumer = Consumer({**CLIENT, 'group.id': name, 'auto.offset.reset': 'earliest', 'enable.auto.commit': False, 'heartbeat.interval.ms': 100,
                         'fetch.error.backoff.ms': 10, 'fetch.wait.max.ms': 3})
    consumer.subscribe([name])
    missing = set(ORDERS)
    while missing:
        record = consumer.poll(60)
        assert record is not None, f'{name} misses {missing}'
        if record.error():
            logging.warning(record.error())
            continue
        time.sleep(SECONDS_AN_ORDER)
        missing.discard(record.value())
        try:
            consumer.commit(record, asynchronous=False)
        except KafkaException as error:
            logging.warning(error)
    consumer.close()


for number in range(4):
    test(f'orders-{number}')
