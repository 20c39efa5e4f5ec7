"""The operations with aiokafka, from 0.8 on. Each call has its own event loop."""
import asyncio
import contextlib
import functools
import inspect
from collections.abc import AsyncIterator
from typing import Any, Optional

import aiokafka
import aiokafka.errors
from aiokafka.admin import AIOKafkaAdminClient
from calls import BOOTSTRAP, HEADER, MAX_REQUEST_BYTES, SECONDS, Configs, NoApi, as_text, keywords, padded, polls, record_text, serve

if aiokafka.__version__.startswith('0.8.'):
    from kafka.admin import ConfigResource, ConfigResourceType, NewPartitions, NewTopic
else:
    from aiokafka.admin import NewPartitions, NewTopic
    from aiokafka.admin.config_resource import ConfigResource, ConfigResourceType

NO_RETRIES_MS = 15_000


@contextlib.asynccontextmanager
async def started(kind: Any, configs: Configs, **settings: object) -> AsyncIterator[Any]:
    client = kind(bootstrap_servers=BOOTSTRAP, **{**settings, **keywords(configs, inspect.signature(kind).parameters)})
    try:
        await client.start()
        yield client
    finally:
        # The producer waits for ever for the end of a failed transaction, and the consumer raises its last error again.
        await asyncio.wait([asyncio.ensure_future(client.close() if kind is AIOKafkaAdminClient else client.stop())], timeout=10)


def producer(configs: Configs) -> Any:
    if configs.pop('retries', None) == 0:  # it retries until the request's timeout, and then reports the last error
        configs.update({'request.timeout.ms': NO_RETRIES_MS, 'retry.backoff.ms': 1000})
    return started(aiokafka.AIOKafkaProducer, configs, acks='all', max_request_size=MAX_REQUEST_BYTES)


def consumer(configs: Configs) -> Any:
    return started(aiokafka.AIOKafkaConsumer, configs, auto_offset_reset='earliest', enable_auto_commit=False)


@contextlib.asynccontextmanager
async def admin(broker: int) -> AsyncIterator[Any]:
    async with started(AIOKafkaAdminClient, {}) as client:
        client._client.get_random_node = lambda: broker
        yield client


def raise_for(code: int) -> None:
    if code:
        raise aiokafka.errors.for_code(code)


async def produce(configs: Configs, topic: str, value: str, size: int, timestamp: int, header: str) -> None:
    async with producer(configs) as client:
        await client.send_and_wait(topic, padded(value, size), partition=0, timestamp_ms=timestamp, headers=[(HEADER, header.encode())] if header else [])


async def consume(configs: Configs, topic: str, count: int, subscribe: bool, commit: bool) -> str:
    records: list[Any] = []
    async with consumer(configs) as client:
        if subscribe:
            client.subscribe([topic])
        else:
            client.assign([aiokafka.TopicPartition(topic, 0)])
        for _ in polls():
            records += [record for batch in (await client.getmany(timeout_ms=1000)).values() for record in batch]
            if len(records) >= count:
                break
        if commit:
            await client.commit()
    return ' '.join(record_text(record.value, record.timestamp, record.timestamp_type == 1, record.headers) for record in records)


async def find_offset(_: Configs, topic: str, timestamp: int) -> str:
    async with consumer({}) as client:
        [found] = (await client.offsets_for_times({aiokafka.TopicPartition(topic, 0): timestamp})).values()
    return str(found.offset) if found else 'none'


async def transact(_: Configs, topic: str, id: str, ends: str) -> None:
    async with producer({'transactional.id': id}) as client:
        for end in ends.split():
            await client.begin_transaction()
            await client.send_and_wait(topic, end.encode(), partition=0)
            await getattr(client, end + '_transaction')()


async def fence(_: Configs, topic: str, id: str) -> None:
    async with producer({'transactional.id': id}) as first:
        await first.begin_transaction()
        await first.send_and_wait(topic, b'fenced', partition=0)
        async with producer({'transactional.id': id}):
            await first.commit_transaction()


async def create_topic(configs: Configs, broker: int, topic: str, partitions: int, replicas: int) -> None:
    try:
        new = NewTopic(topic, partitions, replicas, topic_configs=as_text(configs))
    except aiokafka.errors.KafkaError as error:
        raise NoApi('default partitions') from error
    async with admin(broker) as client:
        raise_for((await client.create_topics([new])).topic_errors[0][1])


async def delete_topic(_: Configs, broker: int, topic: str) -> None:
    async with admin(broker) as client:
        raise_for((await client.delete_topics([topic])).topic_error_codes[0][1])


async def create_partitions(_: Configs, broker: int, topic: str, partitions: int) -> None:
    async with admin(broker) as client:
        await client.create_partitions({topic: NewPartitions(partitions)})


async def describe_topic(_: Configs, broker: int, topic: str) -> str:
    async with admin(broker) as client:
        [found] = await client.describe_topics([topic])
    raise_for(found['error_code'])
    return str(len(found['partitions']))


async def describe_configs(_: Configs, broker: int, kind: str, name: object) -> str:
    async with admin(broker) as client:
        responses = await client.describe_configs([ConfigResource(ConfigResourceType[kind.upper()], str(name))])
    [(code, *_fields, entries)] = [resource for response in responses for resource in response.resources]
    raise_for(code)
    return ' '.join(f'{entry[0]}={entry[1]}' for entry in entries)


async def alter_configs(configs: Configs, broker: int, kind: str, name: object) -> None:
    async with admin(broker) as client:
        responses = await client.alter_configs([ConfigResource(ConfigResourceType[kind.upper()], str(name), as_text(configs))])
    [resource] = [resource for response in responses for resource in response.resources]
    raise_for(resource[0])


async def list_groups(_: Configs, broker: int) -> str:
    async with admin(broker) as client:
        return ' '.join(group[0] for group in await client.list_consumer_groups())


async def delete_group(_: Configs, broker: int, group: str) -> None:
    raise NoApi('delete_consumer_groups')


def run(operation: Any, *arguments: object, **named: object) -> Optional[str]:
    return asyncio.run(asyncio.wait_for(operation(*arguments, **named), 2 * SECONDS))


def error_name(error: Exception) -> Optional[str]:
    needs_newer_broker = isinstance(error, AssertionError) and 'requires' in str(error).lower()
    return type(error).__name__ if needs_newer_broker or isinstance(error, (aiokafka.errors.KafkaError, asyncio.TimeoutError)) else None


if __name__ == '__main__':
    serve({name: functools.partial(run, operation) for name, operation in globals().items() if inspect.iscoroutinefunction(operation)}, error_name)
