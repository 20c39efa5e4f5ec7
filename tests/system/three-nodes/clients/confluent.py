"""The client of work.py with confluent-kafka, whose settings are its defaults but for three.

After a broker was away, librdkafka may wait for ten seconds until it connects to it again.  The stories kill the next one before that.  And when all
brokers are away it forgets them, with what waits for them, unless `metadata.recovery.strategy` is none.  CLIENT_SETTINGS has more, as JSON.
"""
import functools
import json
import os

from confluent_kafka import Consumer, KafkaException, Producer

import work

COMMON = {'log_level': 0, 'reconnect.backoff.max.ms': 1000, 'metadata.recovery.strategy': 'none', **json.loads(os.environ.get('CLIENT_SETTINGS', '{}'))}
COPIED_AT_ONCE = 500


def produce(task):
    producer = Producer(dict(COMMON, **{'bootstrap.servers': task.bootstrap, 'enable.idempotence': True}))

    def on_delivery(error, message):
        if error:
            task.failed(KafkaException(error))
        else:
            task.acked(message.partition())
    for partition, value in task.records():
        while True:
            try:
                producer.produce(task.topic, value, partition=partition, on_delivery=on_delivery)
                break
            except BufferError:
                producer.poll(0.1)
        producer.poll(0)
    producer.flush()


def consumer_of(task, topic, group, **settings):
    consumer = Consumer(dict(COMMON, **{'bootstrap.servers': task.bootstrap, 'group.id': group, 'auto.offset.reset': 'earliest'}, **settings))
    consumer.subscribe([topic])
    return consumer


def consume(task, topic):
    consumer = consumer_of(task, topic, topic + '-readers')
    while not task.is_over:
        for message in consumer.consume(1000, 0.05):
            if message.error() is None:
                task.read(topic, message.partition(), message.offset(), message.value())
    consumer.close()


def patiently(call):
    """A call that timed out is to be repeated."""
    while True:
        try:
            return call()
        except KafkaException as exception:
            if not exception.args[0].retriable():
                raise


def new_copier(task):
    """When the group's coordinator goes away between two transactions, librdkafka waits for it until any other connection opens or closes, whatever the
    broker (its issue 5511).  Here those that are not used close after a second, and it goes on."""
    producer = Producer(dict(COMMON, **{'bootstrap.servers': task.bootstrap, 'transactional.id': task.copies, 'connections.max.idle.ms': 1000}))
    patiently(producer.init_transactions)
    return producer


def copy(task):
    consumer = consumer_of(task, task.topic, task.topic + '-copiers', **{'enable.auto.commit': False})
    producer = new_copier(task)
    while not task.is_over:
        messages = [message for message in consumer.consume(COPIED_AT_ONCE, 0.05) if message.error() is None]
        if not messages:
            continue
        try:
            producer.begin_transaction()
            for message in messages:
                producer.produce(task.copies, message.value(), partition=message.partition())
            patiently(functools.partial(producer.send_offsets_to_transaction, consumer.position(consumer.assignment()),
                                        consumer.consumer_group_metadata()))
            patiently(producer.commit_transaction)
        except KafkaException as exception:
            if exception.args[0].txn_requires_abort():
                patiently(producer.abort_transaction)
            else:
                producer = new_copier(task)  # which ends the transaction, one way or the other
            go_back(consumer)
    consumer.close()


def go_back(consumer):
    """To what is committed: what was read since is read again."""
    for place in patiently(lambda: consumer.committed(consumer.assignment())):
        place.offset = max(place.offset, 0)
        consumer.seek(place)


work.Work().run(produce, consume, copy)
