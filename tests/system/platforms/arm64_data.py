"""Hands one data directory from x86-64 to arm64 and back. Each node must find all that the one before wrote, and adds to it.

The program for x86-64 is the harness's. The one for arm64 runs under qemu.
"""
import argparse
import os
import re
from pathlib import Path

import harness
from kafka import KafkaAdminClient, KafkaConsumer, KafkaProducer, TopicPartition

HOME = os.path.join(harness.ROOT, 'build', 'platforms', 'arm64-data')
TOPIC = 'tweets'
PARTITION = TopicPartition(TOPIC, 0)
GROUP = 'čtenáři'  # bytes above 127 choose its coordinator partition, and char has no sign on arm64
RECORDS = 10
TIMEOUT_MS = 30_000


def expect(what: str, seen: object, wanted: object) -> None:
    if seen != wanted:
        raise harness.BrokerError(f'{what}: {seen!s:.300}, expected {wanted!s:.300}')


def value(offset: int) -> bytes:
    """Up to 150 KB: every path of the checksum, and frames of more than a page."""
    return b'%d\xff' % offset * 3 ** (offset % RECORDS + 1)


def produce(node: harness.Node, offsets: range) -> None:
    producer = KafkaProducer(bootstrap_servers=node.bootstrap, acks='all')
    for offset in offsets:
        expect('offset', producer.send(TOPIC, value(offset), partition=0).get(TIMEOUT_MS / 1000).offset, offset)
    producer.close()


def consume(node: harness.Node, committed: int, end: int) -> None:
    """Checks the group's offset, reads the whole partition, and commits its end."""
    consumer = KafkaConsumer(TOPIC, bootstrap_servers=node.bootstrap, group_id=GROUP, auto_offset_reset='earliest', enable_auto_commit=False,
                             consumer_timeout_ms=TIMEOUT_MS)
    expect('the first offset of the group', next(consumer).offset, committed)
    consumer.seek(PARTITION, 0)
    expect('records', [record.value for _, record in zip(range(end), consumer, strict=False)], [value(offset) for offset in range(end)])
    consumer.commit()
    consumer.close()


def metadata(node: harness.Node) -> object:
    admin = KafkaAdminClient(bootstrap_servers=node.bootstrap)
    topic, = admin.describe_topics([TOPIC])
    admin.close()
    return topic['topic_id'], len(topic['partitions'])


def database_identity(node: harness.Node) -> str:
    """RocksDB writes it once. A database that the node cannot use is replaced, and the offsets then come from the log."""
    identity, = Path(node.data).rglob('IDENTITY')
    return identity.read_text()


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('--page-bytes', default='4096')
    parser.add_argument('program', help='a static program for arm64')
    options = parser.parse_args()
    harness.end_all_on_signals()
    harness.Odradek.prepare()

    node = harness.Odradek(HOME, {'offsets.topic.num.partitions': 5})
    x86_64 = (node.program, [])
    arm64 = (os.path.abspath(options.program), ['qemu-aarch64-static', '-p', options.page_bytes])
    found = []
    for turn, (program, wrapper) in enumerate([x86_64, arm64, x86_64]):
        node.program, node.wrapper = program, wrapper
        node.start()
        begin, end = turn * RECORDS, (turn + 1) * RECORDS
        produce(node, range(begin, end))
        consume(node, begin, end)
        found.append((metadata(node), database_identity(node)))
        expect('the topic and the database', found[-1], found[0])
        expect('a clean stop', node.stop(), True)
    expect(f'complaints in {node.log}', re.findall(r'.*(?:\] warning |\] error |rebuilt|do not belong).*', Path(node.log).read_text()), [])
    print(f'  {options.program}, pages of {options.page_bytes} bytes: records, offsets and metadata went to arm64 and back')
    return 0


if __name__ == '__main__':
    harness.run(main)
