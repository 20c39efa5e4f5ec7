"""A team exports its data, edits a field, and seeds a broker, with which its application then works."""
import struct
from pathlib import Path
from typing import Any

from confluent_kafka import Consumer, Producer, TopicPartition
from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from odradek.testing import Broker
from registry_steps import SECONDS, command, numbered, register, urls
from test_clients import serdes

KEY = '{"type": "record", "name": "Key", "fields": [{"name": "id", "type": "long"}]}'
# Kafka Streams appends the start of its window to a key.
SUFFIXES = {'customers': b'', 'counts': struct.pack('>q', 1767225600000)}
KEYS = 20
PARTITIONS = 4


def write_all_keys(broker: Broker, name: str) -> None:
    producer = Producer(broker.librdkafka)
    registry = SchemaRegistryClient({'url': urls(broker)[0]})
    key, value = AvroSerializer(registry, KEY), serdes('PROTOBUF', 2, registry, {})[0]
    for topic, suffix in SUFFIXES.items():
        for number in range(KEYS):
            producer.produce(topic, value({'name': f'{name}-{number}', 'count': number}, SerializationContext(topic, MessageField.VALUE)),
                             key({'id': number}, SerializationContext(topic, MessageField.KEY)) + suffix)
    assert producer.flush(SECONDS) == 0


def names_by_partition_and_key(broker: Broker, topic: str) -> dict[tuple[int, int], list[str]]:
    registry = SchemaRegistryClient({'url': urls(broker)[0]})
    key, value = AvroDeserializer(registry), serdes('PROTOBUF', 2, registry, {})[1]
    consumer = Consumer({**broker.librdkafka, 'group.id': 'judge'})
    consumer.assign([TopicPartition(topic, index, 0) for index in range(PARTITIONS)])
    found: dict[tuple[int, int], list[str]] = {}
    for _ in range(2 * KEYS):
        message: Any = consumer.poll(SECONDS)
        read: Any = key(message.key().removesuffix(SUFFIXES[topic]), SerializationContext(topic, MessageField.KEY))
        found.setdefault((message.partition(), read['id']), []).append(value(message.value(), SerializationContext(topic, MessageField.VALUE))['name'])
    consumer.close()
    return found


def test_an_update_reaches_the_partition_of_the_seeded_and_edited_record(tmp_path: Path) -> None:
    with Broker(schema_registry=True) as source:
        register(source, 'unrelated', numbered(1))
        command(source, 'topic', 'create', *SUFFIXES, '-p', str(PARTITIONS))
        write_all_keys(source, 'old')
        command(source, 'export', str(tmp_path), '--topic', ','.join(SUFFIXES))
    for file in (tmp_path / 'records').iterdir():
        file.write_text(file.read_text().replace('"old-7"', '"edited"'))
    with Broker(schema_registry=True, seed=str(tmp_path)) as seeded:
        write_all_keys(seeded, 'new')
        for topic in SUFFIXES:
            expected = [['edited' if number == 7 else f'old-{number}', f'new-{number}'] for number in range(KEYS)]
            assert sorted(names_by_partition_and_key(seeded, topic).values()) == sorted(expected)
