"""Odradek is stopped or killed under a bulk load, and the next broker on its directory has every acknowledged record.

One topic gets large batches, which may bypass the page cache and leave zeros at the end of a segment. Another gets small ones, which pass the journal.
The data go to the folder in the first argument, if there is one, so that any file system can be tried.
"""
import os
import sys
import time
from collections.abc import Callable

import harness
from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaError, Message, Producer, TopicPartition

PARTITIONS = 4
BATCH_BYTES = {'large': 1_000_000, 'small': 16_384}
RECORDS = 6_000  # of each topic, which are acknowledged before the broker ends
SECONDS = 120

# The number of each record, by its topic, partition and offset.
Records = dict[tuple[str | None, int | None, int | None], int]


def value_of(number: int) -> bytes:
    return b'%09d' % number * 555


def note(records: Records, message: Message) -> None:
    value = message.value() or b''
    number = int(value[:9])
    harness.expect(value == value_of(number), f'the record at offset {message.offset()} of {message.topic()} is damaged')
    records[message.topic(), message.partition(), message.offset()] = number


def write_until(end: Callable[[], object], bootstrap: str) -> Records:
    """Returns what was acknowledged. Further records are in flight when `end` is called."""
    acknowledged: Records = {}

    def on_delivery(error: KafkaError | None, message: Message) -> None:
        if error is None:
            note(acknowledged, message)

    producers = {topic: Producer({'bootstrap.servers': bootstrap, 'enable.idempotence': True, 'batch.size': size, 'linger.ms': 20, 'log_level': 0,
                                  'sticky.partitioning.linger.ms': 0, 'on_delivery': on_delivery}) for topic, size in BATCH_BYTES.items()}
    deadline, number = time.monotonic() + SECONDS, 0
    while len(acknowledged) < len(producers) * RECORDS:
        harness.expect(time.monotonic() < deadline, f'only {len(acknowledged)} records are acknowledged after {SECONDS} s')
        number += 1
        for topic, producer in producers.items():
            producer.produce(topic, value_of(number))
            producer.poll(0.1 if len(producer) > 2_000 else 0)
    end()
    for producer in producers.values():
        producer.purge()
        producer.flush(SECONDS)
    return acknowledged


def read_all(bootstrap: str) -> Records:
    consumer = Consumer({'bootstrap.servers': bootstrap, 'group.id': 'bulk', 'enable.auto.commit': False, 'enable.partition.eof': True, 'check.crcs': True,
                         'log_level': 0})
    unread = {(topic, partition) for topic in BATCH_BYTES for partition in range(PARTITIONS)}
    consumer.assign([TopicPartition(topic, partition, OFFSET_BEGINNING) for topic, partition in unread])
    found: Records = {}
    while unread:
        message = consumer.poll(SECONDS)
        if message is None:
            raise AssertionError(f'{sorted(unread)} were not read to their ends in {SECONDS} s')
        if (error := message.error()) is None:
            note(found, message)
        else:
            harness.expect(error.code() == KafkaError._PARTITION_EOF, str(error))
            unread = {each for each in unread if each != (message.topic(), message.partition())}
    consumer.close()
    return found


def hand_over(folder: str, ending: str, successor: type[harness.Node]) -> None:
    writer = harness.Odradek(os.path.join(folder, 'writer'), {'num.partitions': PARTITIONS})
    reader = successor(os.path.join(folder, 'reader'), writer.properties)
    reader.format_options = None
    writer.start()
    acknowledged = write_until(writer.kill if ending == 'kill -9' else lambda: harness.expect(writer.stop(), 'the stop has failed'), writer.bootstrap)
    reader.start()
    try:
        lost = acknowledged.items() - read_all(reader.bootstrap).items()
        harness.expect(not lost, f'{len(lost)} acknowledged records are missing, such as {min(lost, default=None)}')
    finally:
        reader.kill()


def main() -> int:
    folder = os.path.join(sys.argv[1] if len(sys.argv) > 1 else os.path.join(harness.ROOT, 'build', 'compat'), 'interchange-bulk')
    for kind in harness.KINDS.values():
        kind.prepare()
    harness.end_all_on_signals()
    tally = harness.Tally(folder)
    for kind in harness.KINDS.values():
        for ending in ('a stop', 'kill -9'):
            tally.run(hand_over, folder, ending, kind, name=f'{kind.name} after {ending}')
    return tally.close()


if __name__ == '__main__':
    harness.run(main)
