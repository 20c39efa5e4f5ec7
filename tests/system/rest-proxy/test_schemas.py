"""How the proxy chooses a schema, and how often it asks a registry."""
import json
from collections.abc import Iterator
from typing import Any

import pytest
from odradek.testing import Broker
from proxy_steps import Http, Instance, Response, offsets
from registry_relay import RegistryRelay

ORDER = json.dumps({'type': 'record', 'name': 'shop.Order', 'fields': []})
NAMED = {'AVRO': ORDER, 'PROTOBUF': 'syntax = "proto3"; package shop; enum E { A = 0; } message Order {}', 'JSONSCHEMA': '{"title": "shop.Order"}'}


def write(proxy: Http, **value: object) -> Any:
    return proxy.v3().post('/topics/orders/records', {'value': {'data': {}, **value}})


@pytest.fixture
def relay(broker: Broker) -> Iterator[RegistryRelay]:
    with RegistryRelay(str(broker.schema_registry_url)) as relay:
        yield relay


@pytest.fixture
def other(relay: RegistryRelay) -> Iterator[Http]:
    """The proxy of a broker that uses the shared broker's registry."""
    with Broker({'odradek.rest.proxy.schema.registry.url': relay.url}, 'orders', rest_proxy=True) as broker:
        yield Http.of(broker)


@pytest.mark.parametrize('form', NAMED)
@pytest.mark.parametrize(('strategy', 'subject'), [('TOPIC_NAME', 'orders-value'), ('RECORD_NAME', 'shop.Order'), ('TOPIC_RECORD_NAME', 'orders-shop.Order')])
def test_a_strategy_names_the_subject_of_a_text_and_of_an_id(proxy: Http, form: str, strategy: str, subject: str) -> None:
    first = write(proxy, type=form, schema=NAMED[form], subject_name_strategy=strategy)['value']
    assert first['subject'] == subject
    assert write(proxy, schema_id=first['schema_id'], subject_name_strategy=strategy)['value'] == first


def test_v3_refuses_the_choices_that_confluents_proxy_refuses(proxy: Http) -> None:
    known = write(proxy, type='AVRO', schema=ORDER)['value']['schema_id']
    for choice in ({'type': 'AVRO'}, {'type': 'AVRO', 'schema_id': known}, {'subject': 'orders-value', 'subject_name_strategy': 'TOPIC_NAME'},
                   {'subject_name_strategy': 'RECORD_NAME'}, {'subject_name_strategy': 'ANY'}, {'type': 'JSON', 'subject_name_strategy': 'TOPIC_NAME'},
                   {'schema_version': 9}, {'type': 'json'}):
        assert write(proxy, **choice)['error_code'] == 400, choice
    assert write(proxy, type='AVRO', schema='"int"', data=1, subject_name_strategy='RECORD_NAME')['error_code'] == 42207
    assert proxy.produce('orders', [{'value': {}}], 'avro', value_schema=ORDER, value_schema_id=known).error == 400


@pytest.mark.parametrize(('form', 'schema'), [('avro', '["null", "int"]'), ('avro', '"int"'), ('jsonschema', '{}')])
def test_null_is_a_tombstone_whatever_the_schema_allows(proxy: Http, form: str, schema: str) -> None:
    assert proxy.produce('orders', [{'value': None}], form, value_schema=schema).status == 200
    assert Instance(proxy, 'binary').assign('orders', 0).values(1) == [None]


def test_a_deleted_subject_and_a_reset_count_at_once(broker: Broker, proxy: Http) -> None:
    def post(**schema: object) -> Response:
        return proxy.produce('orders', [{'value': 1}], 'avro', **schema)
    first = post(value_schema='"int"').json['value_schema_id']
    assert post(value_schema_id=first).status == 200
    assert proxy.at(broker.schema_registry_url).call('DELETE', '/subjects/orders-value').status == 200
    assert post(value_schema_id=first).error == 42207
    broker.reset()
    assert post(value_schema='"int"').json['value_schema_id'] != first
    assert Instance(proxy, 'avro').assign('orders', 0).values(1) == [1]


def test_another_registry_is_asked_once_for_a_schema_and_over_one_connection(relay: RegistryRelay, other: Http) -> None:
    known = other.produce('orders', [{'value': 1}], 'avro', value_schema='"int"').json['value_schema_id']
    for schema in [{'value_schema': '"int"'}, {'value_schema_id': known}] * 20:
        assert other.produce('orders', [{'value': 1}], 'avro', **schema).status == 200
    assert len(relay.requests) < 12
    assert relay.connections == 1


def test_the_latest_version_is_always_the_latest_also_after_the_registry_has_closed_the_connection(broker: Broker, relay: RegistryRelay, other: Http) -> None:
    registry = Http(str(broker.schema_registry_url), content_type='application/json')
    relay.closes_silently = True
    for version, schema in enumerate(('"int"', '"long"', '"double"'), 1):
        registry.post('/subjects/orders-value/versions', {'schema': schema})
        assert write(other, data=1)['value']['schema_version'] == version


def test_a_read_without_the_registry_does_not_advise_skipping_the_record(relay: RegistryRelay, other: Http) -> None:
    assert other.produce('orders', [{'value': 1}], 'avro', value_schema='"int"').status == 200
    relay.refusal = lambda path: 503
    response = Instance(other, 'avro').assign('orders', 0).read('timeout=1000')
    assert response.error == 50003
    assert 'later position' not in response.text
    assert other.produce('orders', [{'value': 2}], 'avro', value_schema='"int"').status == 200


def test_an_instance_reads_only_schemas_of_its_own_format(proxy: Http) -> None:
    assert proxy.produce('orders', [{'value': 1}], 'avro', value_schema='"int"').status == 200
    instance = Instance(proxy, 'protobuf').assign('orders', 0)
    instance.http.post('/positions', offsets('orders', 0))
    assert instance.read('timeout=1000').error == 40801
