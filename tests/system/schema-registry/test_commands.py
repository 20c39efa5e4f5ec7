"""`odradek schema`, `produce --encode` and `consume --decode`, and the examples of docs/develop/schemas.md."""
import json
import os
import re
import socket
import subprocess
import sys
import urllib.request
from pathlib import Path

import odradek
from confluent_kafka import Producer
from odradek.testing import Broker
from registry_relay import RegistryRelay
from registry_steps import SECONDS, command, decoded, environment, numbered, register, urls

PAGE = Path(__file__).parents[3] / 'docs/develop/schemas.md'


def test_the_examples_of_the_manual_run(tmp_path: Path) -> None:
    blocks = dict(re.findall(r'(?ms)^```(\w+ \w+)\n(.*?)^```', PAGE.read_text()))
    with Broker(schema_registry=True) as broker:
        variables = {**environment(broker), 'PATH': os.path.dirname(odradek.PROGRAM) + os.pathsep + os.environ['PATH']}
        done = subprocess.run(['bash', '-e', '-c', blocks['sh orders']], cwd=tmp_path, env=variables, stdout=subprocess.PIPE, text=True, check=True, timeout=SECONDS)
        assert done.stdout.endswith('{"item":"pizza","count":2}\n')
    subprocess.run([sys.executable, '-c', blocks['python fixture']], check=True, timeout=SECONDS)


def test_schemas_are_registered_checked_and_deleted(tmp_path: Path) -> None:
    (tmp_path / 'note.proto').write_text('syntax = "proto3"; message Note { string text = 1; }')
    order = 'syntax = "proto3"; import "note.proto"; message First {} message Order { %s note = 1; }'
    options = ['orders-value', '-', '--type', 'protobuf', '--reference', 'note.proto=notes']
    with Broker(schema_registry=True, secure=True) as broker:
        assert command(broker, 'schema', 'register', 'notes', str(tmp_path / 'note.proto')) == 'notes: version 1, id 1\n'
        command(broker, 'schema', 'register', *options, lines=order % 'Note')
        assert '/Order/note: ' in command(broker, 'schema', 'check', *options, lines=order % 'int32', code=1)
        assert 'Note note = 1;' in command(broker, 'schema', 'show', 'orders-value')
        assert command(broker, 'schema', 'list').split()[4:] == ['notes', '1', '1', 'PROTOBUF', 'orders-value', '1', '2', 'PROTOBUF']
        command(broker, 'produce', 'orders', '--encode', '--message', 'Order', lines='{"note": {"text": "hi"}}\n')
        assert 'line 1, the value' in command(broker, 'produce', 'orders', '--encode', lines='{"note": 1}\n', code=2)
        assert 'refers to' in command(broker, 'schema', 'delete', 'notes', code=1)
        command(broker, 'schema', 'delete', 'orders-value')
        assert decoded(broker, 'orders') == [{'note': {'text': 'hi'}}]
        command(broker, 'schema', 'show', 'orders-value', code=4)


def test_a_list_takes_few_requests_and_works_without_the_route_for_all_schemas() -> None:
    names = [(f's{number:04}', 1) for number in range(1_200)] + [('t', 1), ('t', 2), ('t2', 1)]
    records = [({'keytype': 'SCHEMA', 'subject': name, 'version': version, 'magic': 1}, {'subject': name, 'version': version, 'id': at, 'schema': numbered(at)})
               for at, (name, version) in enumerate(names, 1)]
    with Broker(topics='_schemas:1:1:compact', schema_registry=True) as broker, RegistryRelay(urls(broker)[0]) as relay:
        command(broker, 'produce', '_schemas', '-K', '\t', lines=''.join(f'{json.dumps(key)}\t{json.dumps(value)}\n' for key, value in records))

        def listed(*words: str) -> tuple[str, int]:
            relay.requests.clear()
            return command(broker, 'schema', 'list', '--schema-registry', relay.url, *words), len(relay.requests)
        table, requests = listed()
        assert (len(table.splitlines()), table.split()[-8:], requests) == (1_203, ['t', '2', '1202', 'AVRO', 't2', '1', '1203', 'AVRO'], 1)
        objects, requests = listed('-o', 'json')
        assert ([each['schema'] for each in json.loads(objects)], requests) == ([numbered(at) for at in range(1, 1_204) if at != 1_201], 3)
        versions, requests = listed('t')
        assert (versions.split()[4:], requests) == (['t', '1', '1201', 'AVRO', 't', '2', '1202', 'AVRO'], 2)
        relay.refusal = lambda path: 404 if path.startswith('/schemas') else None
        assert listed('t') == (versions, 4)


def test_a_record_that_does_not_decode_says_why_and_stays_as_it_is() -> None:
    with Broker(schema_registry=True) as broker:
        register(broker, 'a-value', '"string"')
        producer = Producer(broker.librdkafka)
        for value in b'\0\0\0\0\1\2x', b'plain', b'\0\0\0\0\1\x10x', b'\0\0\0\0\x09x':
            producer.produce('a', value)
        assert producer.flush(SECONDS) == 0
        output = command(broker, 'consume', 'a', '-o', 'start', '-e', '--decode')
        for part in '"x"\nplain\n\0\0\0\0\1\x10x\n', 'offset 2: the value does not decode by schema 1: 8 bytes are needed', 'schema 9: ':
            assert part in output
        assert command(broker, 'consume', 'a', '-o', 'start', '-n', '1') == '\0\0\0\0\1\2x\n'


def test_commands_ask_the_next_url_if_one_fails() -> None:
    with Broker(schema_registry=True) as broker, socket.socket() as closed:
        closed.bind(('127.0.0.1', 0))
        several = f'--schema-registry=http://127.0.0.1:{closed.getsockname()[1]},{broker.schema_registry_url}'
        command(broker, 'schema', 'register', 'a', '-', '--type', 'avro', several, lines='"int"')
        assert command(broker, 'schema', 'delete', 'a', '--version', 'latest', '--permanent', several) == 'a: version 1 deleted for good\n'


def test_decimals_keep_their_value_in_every_format() -> None:
    fee = '12345678901234567890.12'
    fields = [{'name': 'fee', 'type': {'type': 'bytes', 'logicalType': 'decimal', 'precision': 30, 'scale': 2}}, {'name': 'count', 'type': 'int'}]
    value = f'{{"fee":{fee},"count":2}}'
    with Broker(schema_registry=True) as broker:
        register(broker, 'a-value', json.dumps({'type': 'record', 'name': 'A', 'fields': fields}))
        inputs = {'--format=lines': value + '\n\n', '--format=json': f'[{value}]', '--format=csv': f'fee,count\n{fee},2\n', '--json': f'{{"value":{value}}}\n'}
        for option, lines in inputs.items():
            assert command(broker, 'produce', 'a', '--encode', option, lines=lines) == '1 record produced\n'
        command(broker, 'produce', 'a', '--encode', '--json', lines=command(broker, 'consume', 'a', '-o', 'start', '-e', '--decode', '-f', 'json'))
        assert command(broker, 'consume', 'a', '-o', 'start', '-e', '--decode').split() == [value] * 8
        assert 'as a number' in command(broker, 'produce', 'a', '--encode', lines='{"fee":"09","count":2}', code=2)
        assert 'without quotes' in command(broker, 'produce', 'a', '--encode', lines='{"fee":"12","count":2}')


def test_the_console_decodes_by_another_registry() -> None:
    with Broker(schema_registry=True) as other, Broker({'odradek.http.console.schema.registry.url': other.schema_registry_url}) as broker:
        register(other, 'a-value', numbered(1))
        command(other, 'produce', 'a', '--encode', '-b', str(broker.bootstrap_servers), lines='4711\n12\n')
        found = json.load(urllib.request.urlopen(broker.http_urls[0] + '/api/v1/records?topic=a&decode=true&text=471', timeout=SECONDS))
        assert [record['value']['decoded']['text'] for record in found['records']] == ['4711']
