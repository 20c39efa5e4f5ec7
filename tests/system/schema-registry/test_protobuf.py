"""One .proto file with maps, nested messages and options, as the clients for Python, Go and Java spell and read it."""
import base64
import json
import os
import re
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from confluent_kafka import Producer
from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import descriptor_pb2, descriptor_pool, json_format, message_factory, wrappers_pb2
from odradek.testing import Broker
from registry_steps import SECONDS, call, decoded, urls

HERE = Path(__file__).parent
VALUES: dict[str, dict[str, Any]] = {
    'post.Parcel': {'labels': {'a': 'b'}, 'latitude': -3, 'stops': {'1': {'sender': 'Ida'}}},
    'post.Parcel.Sent': {'sender': 'Ida'},
    'post.Parcel.Lost': {'day': 7}}
CONTEXT = SerializationContext('parcels', MessageField.VALUE)


@pytest.fixture
def broker() -> Iterator[Broker]:
    with Broker(schema_registry=True, topics='parcels') as running:
        yield running


def output(*words: str) -> str:
    return subprocess.run(words, check=True, timeout=3 * SECONDS, stdout=subprocess.PIPE, text=True, cwd=HERE).stdout


def go(verb: str, *words: str) -> str:
    return output(os.environ['GO_PROTOBUF'], verb, 'parcel.proto', *words)


@pytest.fixture(scope='module')
def classes() -> dict[str, Any]:
    pool = descriptor_pool.DescriptorPool()
    pool.AddSerializedFile(descriptor_pb2.DESCRIPTOR.serialized_pb)
    pool.AddSerializedFile(base64.b64decode(go('descriptor')))
    return {name: message_factory.GetMessageClass(pool.FindMessageTypeByName(name)) for name in VALUES}


def register(broker: Broker, text: str) -> int:
    response = call(broker, 'POST', '/subjects/parcels-value/versions', {'schemaType': 'PROTOBUF', 'schema': text})
    assert isinstance(response, dict), response
    return int(response['id'])


def id_of(record: bytes) -> int:
    return int.from_bytes(record[1:5], 'big')


def written_by_python(registry: SchemaRegistryClient, classes: dict[str, Any], conf: dict[str, bool]) -> list[bytes]:
    return [ProtobufSerializer(classes[name], registry, conf)(json_format.ParseDict(value, classes[name]()), CONTEXT) or b''
            for name, value in VALUES.items()]


def written_by_go(broker: Broker) -> list[bytes]:
    return [base64.b64decode(go('write', *urls(broker), 'parcels', name, json.dumps(value))) for name, value in VALUES.items()]


def as_arguments(records: list[bytes]) -> list[str]:
    return [base64.b64encode(record).decode() for record in records]


def named_values(lines: str) -> list[tuple[str, Any]]:
    return [(name, json.loads(value)) for name, value in (line.split(' ', 1) for line in lines.splitlines())]


def read_by_go(broker: Broker, records: list[bytes]) -> list[tuple[str, Any]]:
    return named_values(go('read', *urls(broker), 'parcels', *as_arguments(records)))


def read_by_us(broker: Broker, records: list[bytes]) -> list[Any]:
    producer = Producer(broker.librdkafka)
    for record in records:
        producer.produce('parcels', record, partition=0)
    assert producer.flush(SECONDS) == 0
    return decoded(broker, 'parcels')


def test_spellings_are_compatible_and_decode_alike(broker: Broker, classes: dict[str, Any]) -> None:
    call(broker, 'PUT', '/config', {'compatibility': 'FULL_TRANSITIVE'})
    registry = SchemaRegistryClient(broker.confluent_registry)
    from_go = written_by_go(broker)
    from_python = written_by_python(registry, classes, {})
    assert register(broker, (HERE / 'parcel.proto').read_text()) == id_of(from_go[0])
    # Java's serializer counts messages as Python's does, so their records are the same.
    assert register(broker, (HERE / 'parcel_as_java.proto').read_text()) == id_of(from_python[0])

    assert read_by_us(broker, from_go + from_python) == 2 * list(VALUES.values())
    for client in registry, SchemaRegistryClient(broker.confluent_registry):
        for name, record in zip(2 * list(VALUES), from_go + from_python, strict=True):
            message: Any = ProtobufDeserializer(classes[name], schema_registry_client=client)(record, CONTEXT)
            assert json_format.MessageToDict(message) == VALUES[name]
    assert read_by_go(broker, from_go) == list(VALUES.items())
    # With any registry, Java and Go agree only on the indexes of messages at the top of the file.
    by_java = output('java', '-cp', os.environ['PROTOBUF_JARS'] + '/*', 'ProtobufRecords.java', *urls(broker), *as_arguments(from_python + from_go[:1]))
    assert named_values(by_java) == [*VALUES.items(), ('post.Parcel', VALUES['post.Parcel'])]


def test_normalized_spellings_are_one_version(broker: Broker, classes: dict[str, Any]) -> None:
    call(broker, 'PUT', '/config', {'normalize': True})
    assert [register(broker, (HERE / name).read_text()) for name in ('parcel_as_java.proto', 'parcel.proto')] == [1, 1]
    records = written_by_go(broker) + written_by_python(SchemaRegistryClient(broker.confluent_registry), classes, {'auto.register.schemas': False})
    assert {id_of(record) for record in records} == {1}
    assert read_by_us(broker, records) == 2 * list(VALUES.values())
    assert read_by_go(broker, records) == 2 * list(VALUES.items())


def test_python_reads_by_schemas_that_protoc_would_refuse(broker: Broker) -> None:
    schema_id = register(broker, '''syntax = "proto3"; package my-shop.public; import "scalapb/scalapb.proto";
        option (scalapb.options) = { flat_package: true };
        message Value {
          string op = 1; string __op = 2; string user_id = 3; string userId = 4; optional confluent.type.Decimal price = 5;
          int32 shelf = 6 [(confluent.field_meta) = { params: [{ key: "connect.type", value: "int16" }] }];
          enum State { NONE = 0; } enum Size { BIG = 1; LARGE = 1; NONE = 2; }
          Size Size = 7; map<string, State> states = 8;
        }''')
    deserialize = ProtobufDeserializer(wrappers_pb2.StringValue, schema_registry_client=SchemaRegistryClient(broker.confluent_registry))
    assert deserialize(schema_id.to_bytes(5, 'big') + b'\0\n\1c', CONTEXT) == wrappers_pb2.StringValue(value='c')


def test_kafkajs_reads_by_a_schema_whose_option_repeats_a_message(broker: Broker) -> None:
    schema_id = register(broker, '''syntax = "proto3"; package post;
        message Parcel { string sender = 1 [(confluent.field_meta) = { params { key: "a" value: "1" } params { key: "b" value: "2" } }]; }''')
    script = '''const [modules, host, id] = process.argv.slice(1)
        const registry = new (require(modules + '/@kafkajs/confluent-schema-registry').SchemaRegistry)({ host })
        registry.encode(Number(id), { sender: 'Ida' }).then(data => registry.decode(data)).then(parcel => console.log(parcel.sender))'''
    assert output('node', '-e', script, os.environ['NPM_CLIENTS'], *urls(broker), str(schema_id)) == 'Ida\n'


@pytest.mark.parametrize(('field', 'count'), [('int32 f{0} = {0};', 425), ('map<bool, T0> f{0} = {0};', 316), ('message M{0} {{}}', 440),
                                              ('bool f{0} = {0} [(confluent.field_meta).doc = "d"];', 166)],
                         ids=['fields', 'maps', 'messages', 'options'])
def test_a_schema_at_the_size_limit_takes_under_64_mib(broker: Broker, field: str, count: int) -> None:
    def peak_mib() -> int:
        assert isinstance(broker._process, subprocess.Popen)
        return int(re.findall(r'VmHWM:\s*(\d+)', Path(f'/proc/{broker._process.pid}/status').read_text())[0]) >> 10

    def text(messages: int) -> str:
        fields = ''.join(field.format(number) for number in range(1, 101))
        return 'syntax = "proto3";' + ''.join(f'message T{number} {{{fields}}}' for number in range(messages))

    before = peak_mib()
    register(broker, text(count))
    assert peak_mib() - before < 64
    assert call(broker, 'POST', '/subjects/larger/versions', {'schemaType': 'PROTOBUF', 'schema': text(count * 21 // 20)}) == 42209
