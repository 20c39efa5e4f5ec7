"""A team exports records that Confluent's serializers have written, edits one, and goes on with a seeded broker."""
import struct
from pathlib import Path
from typing import Any

from confluent_kafka import Producer
from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import SerializationContext
from data_steps import LAST_YEAR, SECONDS, Local, equal, http, odradek, records
from google.protobuf import descriptor_pb2, message_factory
from seeds import SEED

KEY = '{"type": "record", "name": "Key", "fields": [{"name": "id", "type": "long"}]}'
# Kafka Streams puts the start of the window behind the key.
WINDOWS = {'calls': b'', 'windows': struct.pack('>q', LAST_YEAR)}
KEYS = range(30)
FILE = descriptor_pb2.FileDescriptorProto(name='call.proto', syntax='proto3', message_type=[
    {'name': 'Call', 'field': [{'name': 'name', 'number': 1, 'type': 'TYPE_STRING', 'label': 'LABEL_OPTIONAL'}]}])
Call = message_factory.GetMessages([FILE])['Call']


def write(broker: Local, prefix: str) -> None:
    registry = SchemaRegistryClient({'url': broker.registry})
    key, value = AvroSerializer(registry, KEY), ProtobufSerializer(Call, registry)
    producer = Producer({'bootstrap.servers': broker.bootstrap, 'partitioner': 'murmur2'})
    for topic, window in WINDOWS.items():
        for number in KEYS:
            producer.produce(topic, value(Call(name=f'{prefix} {number}.'), SerializationContext(topic, 'value')),
                             key({'id': number}, SerializationContext(topic, 'key')) + window)
    equal(producer.flush(SECONDS), 0)


def read(broker: Local, topic: str) -> dict[int, list[tuple[int, str]]]:
    """For each key, the partitions and names of its records."""
    registry = SchemaRegistryClient({'url': broker.registry})
    key, value = AvroDeserializer(registry), ProtobufDeserializer(Call, schema_registry_client=registry)
    found: dict[int, list[tuple[int, str]]] = {}
    for partition, _, key_bytes, value_bytes, _ in records(broker.bootstrap, topic):
        assert key_bytes.endswith(WINDOWS[topic])
        decoded: Any = key(key_bytes.removesuffix(WINDOWS[topic]), SerializationContext(topic, 'key'))
        found.setdefault(decoded['id'], []).append((partition, value(value_bytes, SerializationContext(topic, 'value')).name))
    return found


def export_edit_and_seed() -> None:
    source = Local('dev --memory --schema-registry 0')
    for other in 'int', 'long':
        http(f'{source.registry}/subjects/{other}/versions', {'schema': f'"{other}"'})
    odradek(source.bootstrap, 'topic create calls windows -p 6')
    write(source, 'old')
    odradek(source.bootstrap, 'export seed -t calls,windows')
    for topic in WINDOWS:
        path = Path(f'seed/records/{topic}.jsonl')
        path.write_text(path.read_text().replace('"old 7."', '"edited"'))
    seeded = Local(f'dev --memory --schema-registry 0 {SEED}')
    write(seeded, 'new')
    for topic in WINDOWS:
        equal(read(seeded, topic), {number: [(partition, 'edited' if number == 7 else name), (partition, f'new {number}.')]
                                    for number, [(partition, name)] in read(source, topic).items()})
        equal(len(read(seeded, topic)), len(KEYS))


STORIES = [export_edit_and_seed]
