"""pytest's fixtures with `odradek_schema_registry`."""
import pytest
from confluent_kafka.schema_registry import Schema, SchemaRegistryClient
from odradek.testing import Broker


@pytest.fixture(scope='session')
def odradek_schema_registry() -> bool:
    return True


@pytest.mark.parametrize('subject', ['a-value', 'b-value'])
def test_each_test_gets_an_empty_registry(odradek_fresh_broker: Broker, subject: str) -> None:
    registry = SchemaRegistryClient(odradek_fresh_broker.confluent_registry)
    registry.register_schema(subject, Schema('"string"'))
    assert registry.get_subjects() == [subject]
