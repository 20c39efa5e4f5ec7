"""Each client registers, produces, consumes and evolves schemas of all three types, and does so again after a restart."""
import json
import os
import subprocess
from pathlib import Path
from typing import Any

import pytest
from confluent_kafka import Consumer, Producer
from confluent_kafka.schema_registry import Schema, SchemaRegistryClient, SchemaRegistryError, header_schema_id_serializer
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import descriptor_pb2, descriptor_pool, json_format, message_factory, timestamp_pb2
from odradek.testing import Broker
from registry_steps import SECONDS, call, decoded, urls

HERE = Path(__file__).parent
TYPES = ['AVRO', 'JSON', 'PROTOBUF']
# By version.  The third cannot read the others.
FIELDS = {1: {'name': 'string'}, 2: {'name': 'string', 'count': 'int'}, 3: {'name': 'int'}}
VALUES: dict[int, dict[str, object]] = {1: {'name': 'anna'}, 2: {'name': 'bert', 'count': 7}}


def text_of(kind: str, version: int) -> str:
    fields = FIELDS[version].items()
    if kind == 'AVRO':
        return json.dumps({'type': 'record', 'name': 'Order', 'namespace': 'shop',
                           'fields': [{'name': name, 'type': of, **({'default': 0} if of == 'int' else {})} for name, of in fields]})
    if kind == 'JSON':
        return json.dumps({'title': 'Order', 'type': 'object', 'additionalProperties': False,
                           'properties': {name: {'type': of.replace('int', 'integer')} for name, of in fields}})
    return 'syntax = "proto3"; package shop; message Order { %s }' % ' '.join(
        f'{of.replace("int", "int32")} {name} = {number};' for number, (name, of) in enumerate(fields, 1))


def message_class(version: int) -> Any:
    """As protoc would generate it, with an import of our own and one of Google's."""
    pool = descriptor_pool.DescriptorPool()
    pool.AddSerializedFile(timestamp_pb2.DESCRIPTOR.serialized_pb)
    pool.AddSerializedFile(descriptor_pb2.FileDescriptorProto(name='shop/note.proto', package='shop', syntax='proto3', message_type=[{'name': 'Note'}]).SerializeToString())
    fields = [{'name': name, 'number': number, 'type': {'string': 'TYPE_STRING', 'int': 'TYPE_INT32'}[of], 'label': 'LABEL_OPTIONAL'}
              for number, (name, of) in enumerate(FIELDS[version].items(), 1)]
    fields += [{'name': name, 'number': number, 'type': 'TYPE_MESSAGE', 'type_name': of, 'label': 'LABEL_OPTIONAL'}
               for name, number, of in (('at', 8, '.google.protobuf.Timestamp'), ('note', 9, '.shop.Note'))]
    pool.AddSerializedFile(descriptor_pb2.FileDescriptorProto(
        name='order.proto', package='shop', syntax='proto3', dependency=['google/protobuf/timestamp.proto', 'shop/note.proto'],
        message_type=[{'name': 'First'}, {'name': 'Order', 'field': fields}]).SerializeToString())
    return message_factory.GetMessageClass(pool.FindMessageTypeByName('shop.Order'))


def serdes(kind: str, version: int, registry: SchemaRegistryClient, conf: dict[str, Any]) -> tuple[Any, Any]:
    if kind == 'AVRO':
        return AvroSerializer(registry, text_of(kind, version), conf=conf), AvroDeserializer(registry)
    if kind == 'JSON':
        return JSONSerializer(text_of(kind, version), registry, conf=conf), JSONDeserializer(None, schema_registry_client=registry)
    order = message_class(version)
    serialize, deserialize = ProtobufSerializer(order, registry, conf), ProtobufDeserializer(order, schema_registry_client=registry)
    return (lambda value, context: serialize(order(**value), context)), (lambda data, context: json_format.MessageToDict(deserialize(data, context)))


@pytest.mark.parametrize('kind', TYPES)
def test_confluent_kafka_python(kind: str) -> None:
    with Broker(schema_registry=True, secure=True, topics='orders') as broker:
        registry = SchemaRegistryClient(broker.confluent_registry)
        for version, conf in (1, {}), (2, {'schema.id.serializer': header_schema_id_serializer}):
            serialize, deserialize = serdes(kind, version, registry, conf)
            context = SerializationContext('orders', MessageField.VALUE, [])
            producer = Producer(broker.librdkafka)
            producer.produce('orders', serialize(VALUES[version], context), headers=context.headers)
            assert producer.flush(SECONDS) == 0
            del producer
            broker.kill()
            broker.start()
        _, deserialize = serdes(kind, 2, SchemaRegistryClient(broker.confluent_registry), {})
        consumer = Consumer({**broker.librdkafka, 'group.id': 'g', 'auto.offset.reset': 'earliest'})
        consumer.subscribe(['orders'])
        records = consumer.consume(2, SECONDS)
        consumer.close()
        assert [deserialize(each.value(), SerializationContext('orders', MessageField.VALUE, each.headers())) for each in records] == list(VALUES.values())
        assert decoded(broker, 'orders') == list(VALUES.values())
        with pytest.raises(SchemaRegistryError) as refusal:
            registry.register_schema('orders-value', Schema(text_of(kind, 3), kind))
        assert (refusal.value.http_status_code, refusal.value.error_code) == (409, 40901)
        assert registry.get_versions('orders-value') == [1, 2]


@pytest.mark.parametrize('client', [['node', str(HERE / 'clients.js'), 'kafkajs'], ['node', str(HERE / 'clients.js'), 'confluent'], [os.environ['GO_CLIENT']]],
                         ids=['kafkajs', 'confluent-javascript', 'franz-go'])
def test_other_clients(client: list[str]) -> None:
    """A client gets its steps as JSON, and prints the values of each topic."""
    with Broker(schema_registry=True, topics=TYPES) as broker:
        for version in 1, 2:
            steps = [{'type': kind, 'schema': text_of(kind, version), 'value': VALUES[version], 'incompatible': text_of(kind, 3), 'count': version} for kind in TYPES]
            done = subprocess.run([*client, str(broker.bootstrap_servers), *urls(broker), json.dumps(steps)], check=True, timeout=SECONDS,
                                  stdout=subprocess.PIPE, env={**os.environ, 'NODE_PATH': os.environ['NPM_CLIENTS']})
            expected = list(VALUES.values())[:version]
            assert [json.loads(line) for line in done.stdout.splitlines()] == expected * len(TYPES)
            broker.restart()
        for kind in TYPES:
            assert decoded(broker, kind) == expected
            assert call(broker, 'GET', f'/subjects/{kind}-value/versions') == [1, 2]
