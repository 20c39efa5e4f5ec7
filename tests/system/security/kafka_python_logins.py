"""Logins of kafka-python, every release since 1.4."""
import os
from typing import Any, Iterator

import kafka
from kafka.structs import TopicPartition

import logins

try:
    from kafka.net.sasl.oauth import AbstractTokenProvider
except ImportError:  # before 3.0
    from kafka.oauth.abstract import AbstractTokenProvider


IS_NEW = int(kafka.__version__.split('.')[0]) >= 3


class TokenProvider(AbstractTokenProvider):  # type: ignore[misc]
    def __init__(self, case: logins.Case) -> None:
        super().__init__()
        self.case = case

    def token(self) -> str:
        return logins.unsecured_token(self.case)[0]


def configs(case: logins.Case) -> Iterator[tuple[str, Any]]:
    yield 'bootstrap_timeout_ms' if IS_NEW else 'api_version_auto_timeout_ms', logins.PATIENCE * 1000
    yield 'bootstrap_servers', case.bootstrap
    yield 'security_protocol', case.protocol
    if case.authority:
        yield 'ssl_cafile', case.authority
    if case.certificate:
        yield 'ssl_certfile', case.certificate
        yield 'ssl_keyfile', case.certificate
    if case.mechanism:
        yield 'sasl_mechanism', case.mechanism
    if case.mechanism == 'OAUTHBEARER':
        yield 'sasl_oauth_token_provider', TokenProvider(case)
    elif case.mechanism == 'GSSAPI':
        os.environ.update(KRB5_CLIENT_KTNAME=case.password, KRB5CCNAME='MEMORY:' + case.user)
    elif case.mechanism:
        yield 'sasl_plain_username', case.user
        yield 'sasl_plain_password', case.password


def attempt(case: logins.Case) -> str | None:
    producer = kafka.KafkaProducer(**dict(configs(case)), max_block_ms=logins.PATIENCE * 1000)
    try:
        written = producer.send(logins.TOPIC, case.name.encode(), partition=0).get(logins.SECONDS)
    finally:
        producer.close(timeout=1)
    consumer = kafka.KafkaConsumer(**dict(configs(case)), consumer_timeout_ms=logins.SECONDS * 1000)
    partition = TopicPartition(logins.TOPIC, 0)
    consumer.assign([partition])
    consumer.seek(partition, written.offset)
    read = next(consumer).value
    consumer.close()
    return None if read == case.name.encode() else 'another record'


logins.main(attempt)
