"""Records with a schema: the processor time of our commands beside a script with confluent-kafka (data_peer.py), and of wide and narrow CSV."""
import base64
import json
import statistics
import subprocess
from collections.abc import Callable
from pathlib import Path
from typing import Any

import harness
from data_costs import COMMAND_SECONDS_MAX, Broker, cost_of, expect_lines

COUNTS = (2_000, 200_000)
PEER_RATIO_GOAL = 2
CELLS = 1_000_000
COLUMNS = (10, 1_000)
WIDTH_RATIO_GOAL = 2
PACKAGES = 'confluent-kafka==2.16.2 fastavro==1.16.0 protobuf==7.37.1 fastjsonschema==2.23.0'
FILES = {'avro': 'order.avsc', 'protobuf': 'order.proto', 'json': 'order.schema.json'}

AVRO = {'type': 'record', 'name': 'Order', 'fields': [
    {'name': 'id', 'type': 'long'}, {'name': 'user', 'type': 'string'}, {'name': 'email', 'type': ['null', 'string']},
    {'name': 'paid', 'type': 'boolean'}, {'name': 'note', 'type': 'string'},
    {'name': 'lines', 'type': {'type': 'array', 'items': {'type': 'record', 'name': 'Line', 'fields': [
        {'name': 'item', 'type': 'string'}, {'name': 'count', 'type': 'int'}, {'name': 'price', 'type': 'double'}]}}}]}
PROTOBUF = """syntax = "proto3";
message Order { int64 id = 1; string user = 2; string email = 3; bool paid = 4; string note = 5; repeated Line lines = 6; }
message Line { string item = 1; int32 count = 2; double price = 3; }
"""
JSON_SCHEMA = {'type': 'object', 'required': ['id', 'user', 'lines'], 'additionalProperties': False, 'properties': {
    'id': {'type': 'integer', 'minimum': 0}, 'user': {'type': 'string', 'pattern': '^user-[0-9]+$'}, 'email': {'type': ['null', 'string']},
    'paid': {'type': 'boolean'}, 'note': {'type': 'string', 'maxLength': 200},
    'lines': {'type': 'array', 'items': {'type': 'object', 'required': ['item'], 'properties': {
        'item': {'enum': ['pizza', 'soup', 'tea']}, 'count': {'type': 'integer'}, 'price': {'type': 'number'}}}}}}


def order(number: int) -> dict[str, Any]:
    return {'id': number, 'user': f'user-{number % 5000}', 'email': f'user-{number % 5000}@example.com', 'paid': number % 3 > 0,
            'note': f'order {number}, please ring twice', 'lines': [{'item': item, 'count': 1 + number % 4, 'price': 7.5} for item in ('pizza', 'tea')]}


def write_orders(path: Path, count: int) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    with path.open('w') as lines:
        lines.writelines(json.dumps(order(number), separators=(',', ':')) + '\n' for number in range(count))


def peer_python() -> str:
    script = f'source tests/lib/venv.sh; venv bench-data {PACKAGES}; echo "$python"'
    return subprocess.check_output(['bash', '-ec', script], cwd=harness.ROOT, text=True, timeout=COMMAND_SECONDS_MAX).strip()


def register(broker: Broker, topic: str, file: str) -> int:
    broker.run(f'schema register {topic}-value {file}')
    return int(broker.ask_registry(f'/subjects/{topic}-value/versions/latest')['id'])


def peer_seconds(broker: Broker, python: str, kind: str, count: int, rounds: int) -> dict[str, tuple[float, float]]:
    """Returns the median time of the peer and of ours for each command, from alternating runs."""
    schema_id = register(broker, kind, FILES[kind])
    if kind == 'protobuf':
        Path('order.descriptor').write_bytes(base64.b64decode(broker.ask_registry(f'/schemas/ids/{schema_id}?format=serialized')['schema']))
    source = Path(f'{kind}-{count}', f'{kind}.jsonl')
    write_orders(source, count)

    def peer(verb: str) -> float:
        return cost_of([python, str(Path(__file__).with_name('data_peer.py')), verb, kind, broker.node.bootstrap, kind, str(schema_id), str(count)],
                       str(source)).seconds

    def written(write: Callable[[], float]) -> float:
        broker.run(f'topic delete {kind}')
        seconds = write()
        broker.expect_records(kind, count)
        return seconds

    broker.run(f'topic create {kind}')
    runs: dict[str, list[tuple[float, float]]] = {'produce': [], 'import': [], 'consume': []}
    for _ in range(rounds):
        producer = written(lambda: peer('produce'))
        runs['produce'].append((producer, written(lambda: broker.run(f'produce {kind} {source} --encode').seconds)))
        runs['import'].append((producer, written(lambda: broker.run(f'import {source.parent}').seconds)))
        runs['consume'].append((peer('consume'), broker.run(f'consume {kind} -o start -e --decode').seconds))
        expect_lines('output', count)
    broker.run(f'topic delete {kind}')
    return {verb: (statistics.median(pair[0] for pair in pairs), statistics.median(pair[1] for pair in pairs)) for verb, pairs in runs.items()}


def compare_with_peer(broker: Broker, rounds: int) -> list[str]:
    """Returns the rows that miss the goal."""
    python = peer_python()
    Path(FILES['avro']).write_text(json.dumps(AVRO))
    Path(FILES['protobuf']).write_text(PROTOBUF)
    Path(FILES['json']).write_text(json.dumps(JSON_SCHEMA))
    print("| command | schema | records | the peer's seconds | ours | peer / ours |\n|---|---|--:|--:|--:|--:|", flush=True)
    missed = []
    for kind in FILES:
        for count in COUNTS:
            for verb, (theirs, ours) in peer_seconds(broker, python, kind, count, rounds).items():
                print(f'| {verb} | {kind} | {count:,} | {theirs:.2f} | {ours:.2f} | {theirs / ours:.1f} |', flush=True)
                if theirs / ours < PEER_RATIO_GOAL:
                    missed.append(f'{verb} of {count:,} records of {kind}: the peer takes less than {PEER_RATIO_GOAL} times our processor time')
    return missed


def table_schema(kind: str, names: list[str]) -> str:
    """The columns have numbers and text in turn."""
    if kind == 'protobuf':
        return 'syntax = "proto3"; message Row { ' + ''.join(f'{("int64", "string")[at % 2]} {name} = {at + 1}; ' for at, name in enumerate(names)) + '}'
    if kind == 'avro':
        return json.dumps({'type': 'record', 'name': 'Row', 'fields': [{'name': name, 'type': ('long', 'string')[at % 2]} for at, name in enumerate(names)]})
    return json.dumps({'type': 'object', 'properties': {name: {'type': ('integer', 'string')[at % 2]} for at, name in enumerate(names)}})


def compare_widths(broker: Broker, rounds: int) -> list[str]:
    """Returns the rows that miss the goal."""
    print(f'| CSV of {CELLS:,} cells | seconds with {COLUMNS[0]} columns | with {COLUMNS[1]:,} | wide / narrow |\n|---|--:|--:|--:|', flush=True)
    missed = []
    for kind in ('plain', *FILES):
        commands = []
        for width in COLUMNS:
            topic, names = f'rows-{kind}-{width}', [f'column_{at:04}' for at in range(width)]
            row = ','.join(('4711', 'some text')[at % 2] for at in range(width)) + '\n'
            Path(f'{width}.csv').write_text(','.join(names) + '\n' + row * (CELLS // width))
            if kind in FILES:
                Path('row-' + FILES[kind]).write_text(table_schema(kind, names))
                register(broker, topic, 'row-' + FILES[kind])
            commands.append(f'produce {topic} {width}.csv --format csv --has-header' + (' --encode' if kind in FILES else ''))
        runs = [[broker.run(command).seconds for command in commands] for _ in range(rounds)]
        narrow, wide = (statistics.median(seconds) for seconds in zip(*runs, strict=True))
        for width in COLUMNS:
            broker.expect_records(f'rows-{kind}-{width}', rounds * CELLS // width)
            broker.run(f'topic delete rows-{kind}-{width}')
        print(f'| {kind} | {narrow:.2f} | {wide:.2f} | {wide / narrow:.1f} |', flush=True)
        if wide / narrow > WIDTH_RATIO_GOAL:
            missed.append(f'wide CSV of {kind} takes more than {WIDTH_RATIO_GOAL} times the processor time of narrow CSV')
    return missed
