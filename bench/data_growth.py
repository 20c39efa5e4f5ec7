"""Whether a command or a fixture's call grows faster than its input. Each time includes the broker's."""
import json
import sys
import time
from collections.abc import Callable, Iterator
from pathlib import Path

import harness
from data_schemas import AVRO, write_orders
from data_costs import Broker

FACTOR = 100
# Caches make a large input a little dearer for each record.
RATIO_MAX = 1.5 * FACTOR
Step = tuple[str, Callable[[], float]]  # a name, and what returns the client's processor time


def command(broker: Broker, name: str, words: str) -> Step:
    return name, lambda: broker.run(words).seconds


def own_call(name: str, call: Callable[[], object]) -> Step:
    def seconds() -> float:
        began = time.process_time()
        call()
        return time.process_time() - began

    return name, seconds


def of_records(broker: Broker, count: int) -> Iterator[Step]:
    name = f'records-{count}'
    write_orders(Path(name, f'{name}.jsonl'), count)
    Path(name, 'schemas').mkdir()
    Path(name, 'schemas', f'{name}-value.avsc').write_text(json.dumps(AVRO))
    Path(name, 'odradek.json').write_text(json.dumps({'topics': {name: {'key': 'user', 'partitions': 3}}}))
    yield command(broker, 'import of values', f'import {name}')
    yield command(broker, 'export', f'export {name}-saved -t {name}')
    yield command(broker, 'a second export', f'export {name}-saved -t {name}')
    yield command(broker, 'import of the export', f'import {name}-saved --rename {name}={name}-copy')
    yield command(broker, 'consume -f json', f'consume {name} -o start -e -f json')
    Path('output').rename('dump.jsonl')
    yield command(broker, 'produce --json', f'produce {name}-dump dump.jsonl --json')
    broker.run(f'topic delete {name} {name}-copy {name}-dump')


def of_one_record(broker: Broker, count: int) -> Iterator[Step]:
    name = f'items-{count}'
    Path('items.avsc').write_text('{"type": "map", "values": "long"}')
    Path('items.json').write_text(json.dumps({f'{number:x}': number for number in range(count)}))
    broker.run(f'schema register {name}-value items.avsc')
    yield command(broker, 'produce --encode', f'produce {name} items.json --encode')
    yield command(broker, 'consume --decode', f'consume {name} -o start -e --decode')
    yield command(broker, 'export', f'export {name} -t {name}')


def of_topics(broker: Broker, count: int) -> Iterator[Step]:
    name = f'topics{count}'
    Path(name, 'schemas').mkdir(parents=True)
    for number in range(count):
        Path(name, f'{name}-{number}.jsonl').write_text(json.dumps({f'field{number}': 1}))
        Path(name, 'schemas', f'{name}-{number}-value.proto').write_text(f'syntax = "proto3"; message Row {{ int32 field{number} = {count}; }}')
    yield command(broker, 'import', f'import {name}')
    yield command(broker, 'export', f'export {name}-saved -t {name}-*')


def of_partitions(broker: Broker, count: int) -> Iterator[Step]:
    name = f'partitions-{count}'
    write_orders(Path(f'{name}.jsonl'), 10 * count)
    broker.run(f'topic create {name} -p {count}')
    for what in 'produce with keys', 'produce that looks at the keys':
        yield command(broker, what, f'produce {name} {name}.jsonl --format jsonl --key-field id')
    yield command(broker, 'consume', f'consume {name} -o start -e')
    yield command(broker, 'export', f'export {name} -t {name}')
    yield command(broker, 'import', f'import {name} --rename {name}={name}-copy')
    broker.run(f'topic delete {name} {name}-copy')


def of_fixture_calls(broker: Broker, count: int) -> Iterator[Step]:
    sys.path.insert(0, str(Path(harness.ROOT, 'packaging', 'python')))
    from odradek.testing import attach
    name, fixture = f'awaited-{count}', attach(broker.node.bootstrap, broker.http)
    write_orders(Path(f'{name}.jsonl'), count)
    Path('order.avsc').write_text(json.dumps(AVRO))
    broker.run(f'schema register {name}-value order.avsc')
    broker.run(f'produce {name} {name}.jsonl --encode')
    yield own_call('await_records', lambda: fixture.await_records(name, count, 600))
    yield own_call('await_records with decode', lambda: fixture.await_records(name, count, 600, decode=True))
    yield own_call('send of as many bytes', lambda: fixture.send(name + '-bytes', bytes(count)))


def compare_sizes(broker: Broker) -> list[str]:
    """Returns the rows that miss the goal."""
    def timed(steps: Iterator[Step]) -> dict[str, float]:
        seconds = {}
        for name, step in steps:
            began = broker.processor_seconds()
            seconds[name] = step() + broker.processor_seconds() - began
        return seconds

    print(f'| what | small input | seconds | with {FACTOR} times as many | large / small |\n|---|---|--:|--:|--:|', flush=True)
    missed = []
    for steps, count, noun in ((of_records, 1_000, 'records'), (of_one_record, 1_000, 'items in one record'), (of_fixture_calls, 500, 'records'),
                               (of_partitions, 10, 'partitions'), (of_topics, 5, 'topics with schemas')):
        small, large = timed(steps(broker, count)), timed(steps(broker, count * FACTOR))
        for name, seconds in small.items():
            print(f'| {name} | {count:,} {noun} | {seconds:.3f} | {large[name]:.2f} | {large[name] / seconds:.0f} |', flush=True)
            if large[name] / seconds > RATIO_MAX:
                missed.append(f'{name} grows faster than the number of {noun}')
    return missed
