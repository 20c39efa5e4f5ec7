"""shout.py: copies each record of `tweets` exactly once to `tweets-shouted`, in capitals, with confluent-kafka.

The new records and the offsets of the old ones are one Kafka transaction. So a consumer with isolation.level=read_committed sees one output
for each input, also after a crash.
"""
import json
import os
import signal
import threading
import time

from confluent_kafka import Consumer, KafkaError, KafkaException, Message, Producer, TopicPartition

PER_TRANSACTION = 200


def shout(record: Message) -> str:
    tweet = json.loads(record.value())
    return json.dumps({**tweet, 'text': tweet['text'].upper(), 'source': [record.partition(), record.offset()]})


def transact(consumer: Consumer, producer: Producer, records: list[Message]) -> None:
    producer.begin_transaction()
    for record in records:
        producer.produce('tweets-shouted', shout(record), record.key())
    producer.flush()  # librdkafka 2.16 can lose a record after it has aborted a batch that waits for its retry.
    producer.send_offsets_to_transaction(consumer.position(consumer.assignment()), consumer.consumer_group_metadata())
    producer.commit_transaction()


def committed(consumer: Consumer) -> list[TopicPartition]:
    """librdkafka does not repeat this request when the group's coordinator has moved."""
    while True:
        try:
            return list(consumer.committed(consumer.assignment(), timeout=60))
        except KafkaException as error:
            if error.args[0].code() not in (KafkaError.NOT_COORDINATOR, KafkaError._TRANSPORT):
                raise
            time.sleep(0.1)


def rewind(consumer: Consumer) -> None:
    """Goes back to the committed offsets, so that the records of an aborted transaction are read again."""
    for partition in committed(consumer):
        partition.offset = max(partition.offset, 0)
        consumer.seek(partition)


def start_producer(common: dict[str, str]) -> Producer:
    producer = Producer({**common, 'transactional.id': 'shout'})
    producer.init_transactions()  # This aborts the transaction that a predecessor has left open.
    return producer


def main() -> None:
    stopped = threading.Event()
    signal.signal(signal.SIGTERM, lambda *_: stopped.set())
    # By default, librdkafka 2.16 bootstraps again when all brokers are down, and that can stall an open transaction for good.
    common = {'bootstrap.servers': os.environ['BOOTSTRAP_SERVERS'], 'client.id': 'shout', 'metadata.recovery.strategy': 'none'}
    producer = start_producer(common)
    consumer = Consumer({**common, 'group.id': 'shout', 'enable.auto.commit': False, 'auto.offset.reset': 'earliest',
                         'session.timeout.ms': 6000, 'heartbeat.interval.ms': 1000})
    consumer.subscribe(['tweets'])
    while not stopped.is_set():
        records = []
        for record in consumer.consume(PER_TRANSACTION, timeout=0.5):
            if record.error():
                print(record.error().str())
            else:
                records.append(record)
        try:
            if records:
                transact(consumer, producer, records)
        except KafkaException as error:
            if error.args[0].txn_requires_abort():
                print(f'{error.args[0].str()}: aborting the transaction')
                producer.abort_transaction()
            elif error.args[0].code() == KafkaError._FENCED:
                # Only one shout runs, so its transaction has timed out.
                print(f'{error.args[0].str()}: starting a new producer')
                producer = start_producer(common)
            else:
                raise
            rewind(consumer)
    consumer.close()


if __name__ == '__main__':
    main()
