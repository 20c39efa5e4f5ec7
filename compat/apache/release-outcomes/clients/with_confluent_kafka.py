"""The operations with confluent-kafka, which is librdkafka."""
import contextlib
from typing import Any, Optional

import confluent_kafka
from calls import BOOTSTRAP, HEADER, MAX_REQUEST_BYTES, SECONDS, Configs, Reported, as_text, padded, polls, record_text, serve
from confluent_kafka import KafkaException, TopicPartition
from confluent_kafka.admin import AdminClient, ConfigResource, NewPartitions, NewTopic

COMMON = {'bootstrap.servers': BOOTSTRAP, 'api.version.request.timeout.ms': SECONDS * 1000}
ADMIN = AdminClient(COMMON)


def producer(configs: Configs) -> Any:
    return confluent_kafka.Producer({**COMMON, 'acks': 'all', 'message.max.bytes': MAX_REQUEST_BYTES, **configs})


def consumer(topic: str, configs: Configs) -> Any:
    """The library demands a group, also of a consumer that assigns its partitions."""
    return contextlib.closing(confluent_kafka.Consumer({
        **COMMON, 'group.id': topic, 'auto.offset.reset': 'earliest', 'enable.auto.commit': False, 'max.poll.interval.ms': 3_600_000, **configs}))


def send(client: Any, topic: str, value: bytes, **options: object) -> None:
    errors: list[Any] = []
    client.produce(topic, value, partition=0, on_delivery=lambda error, _: errors.append(error), **options)
    if client.flush(SECONDS):
        raise Reported('FlushTimeout')
    if errors[0]:
        raise KafkaException(errors[0])


def only(futures: dict[object, Any]) -> Any:
    [future] = futures.values()
    return future.result()


def produce(configs: Configs, topic: str, value: str, size: int, timestamp: int, header: str) -> None:
    send(producer(configs), topic, padded(value, size), timestamp=timestamp, headers=[(HEADER, header.encode())] if header else [])


def consume(configs: Configs, topic: str, count: int, subscribe: bool, commit: bool) -> str:
    records: list[Any] = []
    with consumer(topic, configs) as client:
        if subscribe:
            client.subscribe([topic])
        else:
            client.assign([TopicPartition(topic, 0, confluent_kafka.OFFSET_BEGINNING)])
        for _ in polls():
            if (record := client.poll(1)) is not None:
                if record.error():
                    raise KafkaException(record.error())
                records.append(record)
            if len(records) >= count:
                break
        if commit and (error := client.commit(asynchronous=False)[0].error):
            raise KafkaException(error)
    return ' '.join(record_text(record.value(), record.timestamp()[1], record.timestamp()[0] == confluent_kafka.TIMESTAMP_LOG_APPEND_TIME, record.headers())
                    for record in records)


def find_offset(_: Configs, topic: str, timestamp: int) -> str:
    with consumer(topic, {}) as client:
        [found] = client.offsets_for_times([TopicPartition(topic, 0, timestamp)], SECONDS)
    if found.error:
        raise KafkaException(found.error)
    return str(found.offset) if found.offset >= 0 else 'none'


def transact(_: Configs, topic: str, id: str, ends: str) -> None:
    client = producer({'transactional.id': id})
    client.init_transactions(SECONDS)
    for end in ends.split():
        client.begin_transaction()
        send(client, topic, end.encode())
        getattr(client, end + '_transaction')(SECONDS)


def fence(_: Configs, topic: str, id: str) -> None:
    first, second = producer({'transactional.id': id}), producer({'transactional.id': id})
    first.init_transactions(SECONDS)
    first.begin_transaction()
    send(first, topic, b'fenced')
    second.init_transactions(SECONDS)
    first.commit_transaction(SECONDS)


def create_topic(configs: Configs, broker: int, topic: str, partitions: int, replicas: int) -> None:
    only(ADMIN.create_topics([NewTopic(topic, partitions, replicas, config=as_text(configs))]))


def delete_topic(_: Configs, broker: int, topic: str) -> None:
    only(ADMIN.delete_topics([topic]))


def create_partitions(_: Configs, broker: int, topic: str, partitions: int) -> None:
    only(ADMIN.create_partitions([NewPartitions(topic, partitions)]))


def describe_topic(_: Configs, broker: int, topic: str) -> str:
    found = AdminClient(COMMON).list_topics(topic, SECONDS).topics[topic]  # a client of its own: it would ask for this topic again later
    if found.error:
        raise KafkaException(found.error)
    return str(len(found.partitions))


def describe_configs(_: Configs, broker: int, kind: str, name: object) -> str:
    return ' '.join(f'{key}={entry.value}' for key, entry in only(ADMIN.describe_configs([ConfigResource(kind, str(name))])).items())


def alter_configs(configs: Configs, broker: int, kind: str, name: object) -> None:
    only(ADMIN.alter_configs([ConfigResource(kind, str(name), set_config=as_text(configs))]))


def list_groups(_: Configs, broker: int) -> str:
    listing = ADMIN.list_consumer_groups(request_timeout=SECONDS).result()
    if listing.errors:
        raise KafkaException(listing.errors[0])
    return ' '.join(group.group_id for group in listing.valid)


def delete_group(_: Configs, broker: int, group: str) -> None:
    only(ADMIN.delete_consumer_groups([group], request_timeout=SECONDS))


def error_name(error: Exception) -> Optional[str]:
    return error.args[0].name() if isinstance(error, KafkaException) else None


if __name__ == '__main__':
    serve(globals(), error_name)
