"""What a team would write in place of `odradek produce --encode` and `odradek consume --decode`.

    data_peer.py produce|consume avro|protobuf|json BOOTSTRAP TOPIC SCHEMA_ID COUNT

It reads or writes JSON lines on its standard streams. It calls the libraries itself, which is faster than Confluent's serializers.
"""
import io
import json
import sys
from collections.abc import Callable
from pathlib import Path
from typing import Any

from confluent_kafka import OFFSET_BEGINNING, Consumer, Producer, TopicPartition

Codec = tuple[Callable[[bytes], bytes], Callable[[bytes], Any]]  # from a line to the data, and from the data to a value
SECONDS = 30
PREFIX_BYTES = 5


def avro_codec() -> Codec:
    import fastavro
    schema = fastavro.parse_schema(json.loads(Path('order.avsc').read_text()))

    def encode(line: bytes) -> bytes:
        data = io.BytesIO()
        fastavro.schemaless_writer(data, schema, json.loads(line))
        return data.getvalue()

    return encode, lambda data: fastavro.schemaless_reader(io.BytesIO(data), schema)


def protobuf_codec() -> Codec:
    from google.protobuf import descriptor_pb2, json_format, message_factory
    order = message_factory.GetMessages([descriptor_pb2.FileDescriptorProto.FromString(Path('order.descriptor').read_bytes())])['Order']
    return (lambda line: b'\0' + order(**json.loads(line)).SerializeToString(),
            lambda data: json_format.MessageToDict(order.FromString(data[1:]), preserving_proto_field_name=True))


def json_codec() -> Codec:
    import fastjsonschema
    validate = fastjsonschema.compile(json.loads(Path('order.schema.json').read_text()))
    return lambda line: json.dumps(validate(json.loads(line))).encode(), json.loads


def produce(encode: Callable[[bytes], bytes], bootstrap: str, topic: str, schema_id: int) -> None:
    producer = Producer({'bootstrap.servers': bootstrap, 'enable.idempotence': True, 'queue.buffering.max.messages': 0})
    prefix = schema_id.to_bytes(PREFIX_BYTES, 'big')
    for line in sys.stdin.buffer:
        producer.produce(topic, prefix + encode(line))
    if unsent := producer.flush(SECONDS):
        sys.exit(f'{unsent} records are not written')


def consume(decode: Callable[[bytes], Any], bootstrap: str, topic: str, count: int) -> None:
    consumer = Consumer({'bootstrap.servers': bootstrap, 'group.id': 'peer', 'enable.auto.commit': False, 'fetch.wait.max.ms': 10})
    consumer.assign([TopicPartition(topic, 0, OFFSET_BEGINNING)])
    while count > 0:
        messages = consumer.consume(min(count, 1000), SECONDS)
        if not messages:
            sys.exit(f'{count} records are missing')
        count -= len(messages)
        sys.stdout.write(''.join(json.dumps(decode(message.value()[PREFIX_BYTES:])) + '\n' for message in messages))
    consumer.close()


def main() -> None:
    verb, kind, bootstrap, topic, schema_id, count = sys.argv[1:]
    encode, decode = {'avro': avro_codec, 'protobuf': protobuf_codec, 'json': json_codec}[kind]()
    if verb == 'produce':
        produce(encode, bootstrap, topic, int(schema_id))
    else:
        consume(decode, bootstrap, topic, int(count))


if __name__ == '__main__':
    main()
