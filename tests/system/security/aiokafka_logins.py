"""Logins of aiokafka, the asyncio client."""
import asyncio
from typing import Any, Iterator

from aiokafka import AIOKafkaConsumer, AIOKafkaProducer, TopicPartition
from aiokafka.abc import AbstractTokenProvider
from aiokafka.helpers import create_ssl_context

import logins


class TokenProvider(AbstractTokenProvider):  # type: ignore[misc]
    def __init__(self, case: logins.Case) -> None:
        self.case = case

    async def token(self) -> str:
        return logins.unsecured_token(self.case)[0]


def configs(case: logins.Case) -> Iterator[tuple[str, Any]]:
    yield 'bootstrap_servers', case.bootstrap
    yield 'security_protocol', case.protocol
    if case.protocol.endswith('SSL'):
        yield 'ssl_context', create_ssl_context(
            cafile=case.authority or None, certfile=case.certificate or None, keyfile=case.certificate or None)
    if case.mechanism:
        yield 'sasl_mechanism', case.mechanism
    if case.mechanism == 'OAUTHBEARER':
        yield 'sasl_oauth_token_provider', TokenProvider(case)
    elif case.mechanism:
        yield 'sasl_plain_username', case.user
        yield 'sasl_plain_password', case.password


async def round_trip(case: logins.Case) -> str | None:
    producer = AIOKafkaProducer(**dict(configs(case)))
    try:
        await producer.start()
        written = await producer.send_and_wait(logins.TOPIC, case.name.encode(), partition=0)
    finally:
        await producer.stop()
    consumer = AIOKafkaConsumer(**dict(configs(case)))
    try:
        await consumer.start()
        partition = TopicPartition(logins.TOPIC, 0)
        consumer.assign([partition])
        consumer.seek(partition, written.offset)
        read = (await consumer.getone()).value
    finally:
        await consumer.stop()
    return None if read == case.name.encode() else 'another record'


def attempt(case: logins.Case) -> str | None:
    return asyncio.run(asyncio.wait_for(round_trip(case), logins.PATIENCE))


logins.main(attempt)
