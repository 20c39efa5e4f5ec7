"""Reads of records in a broker with little memory."""
import base64
import os
import random
import re
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from confluent_kafka import Producer
from console import Api, Broker

MIB = 1 << 20
# A sixteenth of it is for HTTP responses.
SMALL = ('--set', f'odradek.max.memory.bytes={128 * MIB}')
SHARE_MIB = 8
# The allocator keeps freed memory for a while.
ALLOCATOR_MIB = 12


def resident_mib(broker: Broker, field: str) -> float:
    return int(re.findall(rf'{field}:\s*(\d+)', Path(f'/proc/{broker.process.pid}/status').read_text())[0]) / 1024


def read_all(api: Api, direction: str, **parameters: Any) -> list[Any]:
    """Returns the records oldest first."""
    steps = [step['records'] for step in api.steps(direction, **parameters)]
    return [record for records in (steps if direction == 'after' else reversed(steps)) for record in records]


def check_parallel_reads(home: str) -> None:
    for record_mib, count in (0.5, 60), (8, 4):
        size = int(record_mib * MIB)
        options = ('dev', '--data', 'data', *SMALL, '--set', f'message.max.bytes={size + 1000}')
        with Broker(f'{home}-{size}', *options) as broker:
            producer = Producer({'bootstrap.servers': broker.bootstrap, 'message.max.bytes': size + 1000, 'log_level': 0})
            for _ in range(count):
                producer.produce('large', os.urandom(size))
                assert producer.flush(30) == 0
            Path(f'/proc/{broker.process.pid}/clear_refs').write_text('5')  # The peak begins anew.
            before = resident_mib(broker, 'VmRSS')
            with ThreadPoolExecutor(8) as pool:
                counts = pool.map(lambda api: sum(len(step['records']) for step in api.steps('after', topic='large', whole=True, limit=500)), [broker.api] * 8)
                assert list(counts) == [count] * 8
            growth = resident_mib(broker, 'VmHWM') - before
            print(f'  eight reads of records of {record_mib} MiB: {growth:.0f} MiB')
            # The broker has the same share for its fetch responses. One record is there, in the console's fetch, and twice in base64.
            assert growth < 2 * SHARE_MIB + 5 * record_mib + ALLOCATOR_MIB, growth


def check_order_in_small_steps(home: str) -> None:
    """The newest records of twelve partitions do not fit one step together."""
    with Broker(home, 'dev', '--memory', *SMALL, '--set', 'odradek.create.topics=mixed:12', '--set', 'log.retention.ms=-1') as broker:
        producer = Producer({'bootstrap.servers': broker.bootstrap, 'compression.type': 'lz4', 'log_level': 0})
        chance = random.Random(1)
        values = [bytes([number]) * chance.choice([10, 10, 50_000, 300_000, 900_000]) for number in range(100)]
        for number, value in enumerate(values):
            producer.produce('mixed', value, partition=chance.randrange(12), timestamp=1000 + number)
        assert producer.flush(30) == 0
        for direction in 'after', 'before':
            records = read_all(broker.api, direction, topic='mixed', whole=True, limit=500)
            assert [record['timestamp'] for record in records] == list(range(1000, 1100)), direction
            assert [base64.b64decode(record['value']['base64']) for record in records] == values, direction
            cut = read_all(broker.api, direction, topic='mixed', value_bytes=65536)
            assert [record['value']['size'] for record in cut] == list(map(len, values)), direction


CHECKS = [check_parallel_reads, check_order_in_small_steps]
