"""Sequences of single clients that need a config of their own: telemetry (KIP-714), and the limit of decompressed records."""
import gzip
from collections.abc import Generator
from typing import Any

from group_members import DELETE, SET, Script
from steps import From, ScopedId, Step

Story = Generator[Step, Any, None]

TOPIC_CONFIGS, SUBSCRIPTIONS = 2, 16
TELEMETRY_BYTES_MAX = 1000
NO_ID, RESERVED_ID = '0' * 32, '0' * 31 + '1'
NONE, GZIP = 0, 1
LINK = 'telemetry'  # Apache Kafka forgets a client some time after its connection has closed
METRICS = b'\n\0'  # OTLP: a resource without metrics
PAYLOADS = ((NONE, METRICS), (NONE, b''), (GZIP, gzip.compress(METRICS, mtime=0)), (GZIP, METRICS), (9, METRICS), (-1, METRICS),
            (NONE, bytes(TELEMETRY_BYTES_MAX + 1)), (GZIP, gzip.compress(bytes(TELEMETRY_BYTES_MAX + 1), mtime=0)))


def alter(script: Script, kind: int, name: object, configs: dict[str, str | None]) -> Story:
    changes = [{'name': config, 'config_operation': DELETE if value is None else SET, 'value': value} for config, value in configs.items()]
    yield from script.change('IncrementalAlterConfigs', {'resources': [{'resource_type': kind, 'resource_name': name, 'configs': changes}]}, 1)


def telemetry_client(script: Script) -> Story:
    """It asks and pushes, mostly sooner than it may. No interval ends within the story."""
    instance = ScopedId(script.unique('instance').name)
    subscription: object = 7
    for turn in range(6):
        if script.chance(0.8 if turn == 0 else 0.3):
            response = yield from script.send('GetTelemetrySubscriptions', {'client_instance_id': instance}, link=LINK)
            if response.get('error_code') == 0:
                subscription = From(script.number, ['subscription_id'], 0)
            continue
        codec, payload = script.pick(*PAYLOADS)
        yield from script.send('PushTelemetry', {
            'client_instance_id': instance if script.chance(0.9) else script.pick(NO_ID, RESERVED_ID), 'terminating': script.chance(0.15),
            'subscription_id': subscription if script.chance(0.85) else 7, 'compression_type': codec, 'metrics': payload}, link=LINK)


def telemetry(script: Script) -> Story:
    """Clients before, under and after a subscription."""
    name = script.unique('subscription')
    configs = {'metrics': script.pick('*', 'org.apache.kafka.producer.', 'a.,b.,c.', ''), 'interval.ms': script.pick('200000', '400000'),
               'match': script.pick('', 'client_id=.*', 'client_id=nobody', r'client_source_address=127\.0\.0\..')}
    yield from telemetry_client(script)
    yield from alter(script, SUBSCRIPTIONS, name, configs)
    for _ in range(3):
        yield from telemetry_client(script)
    yield from alter(script, SUBSCRIPTIONS, name, dict.fromkeys(configs))


def large_records(script: Script) -> Story:
    """Each record has a key of one byte, the number of its step as its value, and six bytes more."""
    topic = script.unique('limited')
    yield from script.create_topics({topic: 1})
    for limit in (8, 9, 10):
        yield from alter(script, TOPIC_CONFIGS, topic, {'max.decompressed.message.bytes': str(limit)})
        for codec in (NONE, GZIP):
            yield from script.produce(topic, 2, attributes=codec)


WEIGHTS = {telemetry: 1.5, large_records: 0.3}
