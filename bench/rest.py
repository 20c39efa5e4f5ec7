#!/usr/bin/env python3
"""Processor time of the REST proxy against that of `odradek produce` in each format, and the proxy's memory under ten times the load.

Both write the same records of 200 bytes to a new broker with odradek.durability=relaxed, in alternating runs. The proxy gets 100 records a
request. Its time is that of the broker's process, without the HTTP client; that of `odradek produce` includes the broker's.
It fails if a record is missing, if the peak memory grows by more than 4 MiB with the number of requests,
or by more than 2 MiB for each client that sends at the same time.
"""
import argparse
import base64
import json
import resource
import shutil
import statistics
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor

import rest_growth
from rest_broker import HOME, SECONDS_MAX, TOPIC, Broker, harness, media_type, new_broker

BATCH_RECORDS = 100
VALUE_BYTES = 200
PAIRS = 3
TIME_RATIO_GOAL = 3
# A further thread takes about 1 MiB, and the indexes of the log grow with the data.
GROWTH_MIB_MAX = 4
CLIENTS = 10
CLIENT_MIB_MAX = 2

TEXT_FIELDS = ('user', 'item', 'note')
# The type and the text of each format's schema.
SCHEMAS = {
    'avro': ('AVRO', json.dumps({'type': 'record', 'name': 'Order', 'fields': [
        {'name': 'id', 'type': 'int'}, *({'name': name, 'type': 'string'} for name in TEXT_FIELDS)]})),
    'jsonschema': ('JSON', json.dumps({'type': 'object', 'properties': {'id': {'type': 'integer'}, **{name: {'type': 'string'} for name in TEXT_FIELDS}}})),
    'protobuf': ('PROTOBUF', 'syntax = "proto3"; message Order { int32 id = 1; string user = 2; string item = 3; string note = 4; }'),
}
FORMATS = ('binary', 'json', *SCHEMAS)


def value_of(number: int) -> str:
    start = f'{{"id":{number},"user":"user-{number % 5000}","item":"pizza","note":"'
    return start + (f'order {number} ' * VALUE_BYTES)[:VALUE_BYTES - len(start) - 2] + '"}'


VALUES = [value_of(number) for number in range(BATCH_RECORDS)]


def register(broker: Broker, form: str) -> int | None:
    """Returns the id of the format's schema."""
    if form not in SCHEMAS:
        return None
    with broker.registry() as registry:
        return int(registry.call('POST', f'/subjects/{TOPIC}-value/versions', {'schemaType': SCHEMAS[form][0], 'schema': SCHEMAS[form][1]})['id'])


def post(broker: Broker, batches: int, form: str = 'json', schema_id: int | None = None) -> float:
    """Returns the highest memory that it has seen meanwhile."""
    values = [f'"{base64.b64encode(value.encode()).decode()}"' for value in VALUES] if form == 'binary' else VALUES
    body = ('{"records":[' + ','.join(f'{{"value":{value}}}' for value in values) + f'],"value_schema_id":{json.dumps(schema_id)}}}').encode()
    peak = 0.0
    with broker.proxy() as proxy:
        for batch in range(batches):
            response = proxy.text('POST', '/topics/' + TOPIC, body, media_type(form))
            if response.count(b'"error_code":null') != BATCH_RECORDS:
                sys.exit(f'the proxy has not stored a batch: {response!r}')
            if batch % 50 == 0:
                peak = max(peak, broker.own_mib())
    return peak


def expect_records(broker: Broker, count: int) -> None:
    with broker.proxy() as proxy:
        stored = sum(proxy.call('GET', f'/topics/{TOPIC}/partitions/{index}/offsets')['end_offset'] for index in range(3))
    if stored != count:
        sys.exit(f'the topic has {stored} records, not {count}')


def children_seconds() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def time_of_produce(form: str, batches: int) -> float:
    with new_broker() as broker:
        options = ['--encode', '--schema-registry', f'http://127.0.0.1:{broker.registry_port}'] if register(broker, form) else []
        before = broker.processor_seconds() + children_seconds()
        subprocess.run([harness.Odradek.program, 'produce', TOPIC, str(HOME / 'values.jsonl'), '-b', broker.node.bootstrap, *options],
                       capture_output=True, check=True, timeout=SECONDS_MAX)
        seconds = broker.processor_seconds() + children_seconds() - before
        expect_records(broker, batches * BATCH_RECORDS)
    return seconds


def time_of_proxy(form: str, batches: int) -> float:
    with new_broker() as broker:
        schema_id = register(broker, form)
        before = broker.processor_seconds()
        post(broker, batches, form, schema_id)
        seconds = broker.processor_seconds() - before
        expect_records(broker, batches * BATCH_RECORDS)
    return seconds


def compare_times(formats: list[str], plain_batches: int) -> None:
    print(f'| format | records | odradek produce and broker | REST proxy and broker | ratio | goal of {TIME_RATIO_GOAL} |\n|---|--:|--:|--:|--:|---|', flush=True)
    for form in formats:
        batches = plain_batches // 5 if form in SCHEMAS else plain_batches
        (HOME / 'values.jsonl').write_text(''.join(value + '\n' for value in VALUES) * batches)
        pairs = [(time_of_produce(form, batches), time_of_proxy(form, batches)) for _ in range(PAIRS)]
        produce, proxy = map(statistics.median, zip(*pairs, strict=True))
        ratio = statistics.median(ours / theirs for theirs, ours in pairs)
        print(f'| {form} | {batches * BATCH_RECORDS:,} | {produce:.2f} s | {proxy:.2f} s | {ratio:.1f} | {"met" if ratio <= TIME_RATIO_GOAL else "missed"} |', flush=True)


def memory_with(clients: int, batches: int) -> float:
    with new_broker() as broker, ThreadPoolExecutor(clients) as threads:
        return max(threads.map(post, [broker] * clients, [batches] * clients))


def compare_memory(batches: int) -> list[str]:
    """Returns what takes too much."""
    light, heavy, crowded = memory_with(1, batches), memory_with(1, batches * 10), memory_with(CLIENTS, batches)
    print(f'\nThe broker has {light:.1f} MiB; with ten times the requests {heavy:.1f} MiB from one client, and {crowded:.1f} MiB from ten at once.')
    return [text for has_failed, text in (
        (heavy > light + GROWTH_MIB_MAX, f'ten times the requests take more than {GROWTH_MIB_MAX} MiB more'),
        (crowded > light + CLIENTS * CLIENT_MIB_MAX, f'a client takes more than {CLIENT_MIB_MAX} MiB')) if has_failed]


def main() -> int:
    parser = argparse.ArgumentParser(prog='./dev bench rest', description=__doc__)
    parser.add_argument('--batches', type=int, default=10_000, help='of 100 records each, in a run; a fifth of that with a schema (default: %(default)s)')
    only = parser.add_mutually_exclusive_group()
    only.add_argument('--formats', nargs='+', choices=FORMATS, help='only the times of these')
    only.add_argument('--growth', action='store_true', help='instead, time the routes of the proxy and the registry on a small input and a large one')
    options = parser.parse_args()
    if options.batches < 5:
        parser.error('--batches takes 5 or more')
    harness.Odradek.prepare()
    harness.end_all_on_signals()
    HOME.mkdir(parents=True, exist_ok=True)
    if options.growth:
        failures = rest_growth.compare()
    else:
        compare_times(options.formats or list(FORMATS), options.batches)
        failures = [] if options.formats else compare_memory(options.batches // 5)
    shutil.rmtree(HOME)
    for text in failures:
        print('FAIL', text)
    return 1 if failures else 0


if __name__ == '__main__':
    harness.run(main)
