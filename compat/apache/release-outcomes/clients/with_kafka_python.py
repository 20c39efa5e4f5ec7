"""The operations with kafka-python, from 1.4.7 to 3."""
import contextlib
import re
from typing import Any, Optional

import kafka
import kafka.errors
from calls import BOOTSTRAP, HEADER, MAX_REQUEST_BYTES, SECONDS, Configs, NoApi, Reported, as_text, keywords, padded, polls, record_text, serve
from kafka.admin import ConfigResource, ConfigResourceType, NewPartitions, NewTopic

IS_3 = int(kafka.__version__.split('.')[0]) >= 3


def started(kind: Any, configs: Configs, **settings: object) -> Any:
    # After its default of 2 s on a busy machine, the probe of the broker's version finds none or a wrong one.
    if 'api_version_auto_timeout_ms' in kind.DEFAULT_CONFIG:
        settings['api_version_auto_timeout_ms'] = SECONDS * 1000
    return kind(bootstrap_servers=BOOTSTRAP, **{**settings, **keywords(configs, kind.DEFAULT_CONFIG)})


def producer(configs: Configs) -> Any:
    if configs.get('compression.type') not in (None, *kafka.KafkaProducer._COMPRESSORS):
        raise NoApi(configs['compression.type'])
    if configs.get('retries') == 0 and 'enable_idempotence' in kafka.KafkaProducer.DEFAULT_CONFIG:
        configs['enable.idempotence'] = False
    return started(kafka.KafkaProducer, configs, acks=-1, max_request_size=MAX_REQUEST_BYTES)


def consumer(configs: Configs) -> Any:
    settings: Configs = {'auto_offset_reset': 'earliest', 'enable_auto_commit': False}
    if session := configs.get('session.timeout.ms'):  # the constructor demands this order of the timeouts
        settings.update(heartbeat_interval_ms=min(3000, session // 3), request_timeout_ms=session + SECONDS * 1000, connections_max_idle_ms=session + SECONDS * 2000)
    return contextlib.closing(started(kafka.KafkaConsumer, configs, **settings))


def admin(broker: int) -> Any:
    client = started(kafka.KafkaAdminClient, {})
    if not IS_3:  # which sends a broker's configs to that broker
        client._client.least_loaded_node = lambda: broker
    return contextlib.closing(client)


def raise_for(code: int) -> None:
    if code:
        raise kafka.errors.for_code(code)


def produce(configs: Configs, topic: str, value: str, size: int, timestamp: int, header: str) -> None:
    client = producer(configs)
    try:
        client.send(topic, padded(value, size), partition=0, timestamp_ms=timestamp, headers=[(HEADER, header.encode())] if header else []).get(SECONDS)
    finally:
        client.close(1)


def consume(configs: Configs, topic: str, count: int, subscribe: bool, commit: bool) -> str:
    records: list[Any] = []
    with consumer(configs) as client:
        if subscribe:
            client.subscribe([topic])
        else:
            client.assign([kafka.TopicPartition(topic, 0)])
        for _ in polls():
            records += [record for batch in client.poll(5000).values() for record in batch]
            if len(records) >= count:
                break
        if commit:
            client.commit()
    return ' '.join(record_text(record.value, record.timestamp, record.timestamp_type == 1, record.headers) for record in records)


def find_offset(_: Configs, topic: str, timestamp: int) -> str:
    with consumer({}) as client:
        [found] = client.offsets_for_times({kafka.TopicPartition(topic, 0): timestamp}).values()
    return str(found.offset) if found else 'none'


def transact(_: Configs, topic: str, id: str, ends: str) -> None:
    client = producer({'transactional.id': id})
    try:
        client.init_transactions()
        for end in ends.split():
            client.begin_transaction()
            client.send(topic, end.encode(), partition=0).get(SECONDS)
            getattr(client, end + '_transaction')()
    finally:
        client.close(1)


def fence(_: Configs, topic: str, id: str) -> None:
    first, second = producer({'transactional.id': id}), producer({'transactional.id': id})
    try:
        first.init_transactions()
        first.begin_transaction()
        first.send(topic, b'fenced', partition=0).get(SECONDS)
        second.init_transactions()
        first.commit_transaction()
    finally:
        first.close(1)
        second.close(1)


def create_topic(configs: Configs, broker: int, topic: str, partitions: int, replicas: int) -> None:
    try:
        new = NewTopic(topic, partitions, replicas, topic_configs=as_text(configs))
    except kafka.errors.IllegalArgumentError as error:
        raise NoApi('default partitions') from error
    with admin(broker) as client:
        client.create_topics([new])


def delete_topic(_: Configs, broker: int, topic: str) -> None:
    with admin(broker) as client:
        client.delete_topics([topic])


def create_partitions(_: Configs, broker: int, topic: str, partitions: int) -> None:
    with admin(broker) as client:
        client.create_partitions({topic: NewPartitions(partitions)})


def describe_topic(_: Configs, broker: int, topic: str) -> str:
    if not hasattr(kafka.KafkaAdminClient, 'describe_topics'):
        raise NoApi('describe_topics')
    with admin(broker) as client:
        [found] = client.describe_topics([topic])
    raise_for(found['error_code'])
    return str(len(found['partitions']))


def describe_configs(_: Configs, broker: int, kind: str, name: object) -> str:
    resources = [ConfigResource(ConfigResourceType[kind.upper()], str(name))]
    with admin(broker) as client:
        if IS_3:
            return ' '.join(f'{key}={entry["value"]}' for key, entry in client.describe_configs(resources, config_filter='all')[kind][str(name)].items())
        responses = client.describe_configs(resources)
    [(code, *_fields, entries)] = (responses[0] if isinstance(responses, list) else responses).resources
    raise_for(code)
    return ' '.join(f'{entry[0]}={entry[1]}' for entry in entries)


def alter_configs(configs: Configs, broker: int, kind: str, name: object) -> None:
    resources = [ConfigResource(ConfigResourceType[kind.upper()], str(name), as_text(configs))]
    with admin(broker) as client:
        if not IS_3:
            raise_for(client.alter_configs(resources).resources[0][0])
        elif (result := client.alter_configs(resources, raise_on_unknown=False)[kind][str(name)]) != 'OK':
            raise Reported(re.findall(r'^\[Error -?\d+\] (\w+)', result)[0])


def list_groups(_: Configs, broker: int) -> str:
    with admin(broker) as client:
        return ' '.join([group['group_id'] for group in client.list_groups()] if IS_3 else [group[0] for group in client.list_consumer_groups()])


def delete_group(_: Configs, broker: int, group: str) -> None:
    if not IS_3 and not hasattr(kafka.KafkaAdminClient, 'delete_consumer_groups'):
        raise NoApi('delete_consumer_groups')
    with admin(broker) as client:
        result = client.delete_groups([group])[group] if IS_3 else client.delete_consumer_groups([group])[0][1].__name__
    if result not in ('OK', 'NoError'):
        raise Reported(result)


def error_name(error: Exception) -> Optional[str]:
    needs_newer_broker = isinstance(error, (AssertionError, ValueError)) and 'requires' in str(error).lower()
    lacks_codec = isinstance(error, UnboundLocalError) and 'checker' in str(error)  # how 1.4.7 fails to read zstd
    return type(error).__name__ if needs_newer_broker or lacks_codec or isinstance(error, kafka.errors.KafkaError) else None


if __name__ == '__main__':
    serve(globals(), error_name)
