"""The five formats in both directions, with confluent-kafka and its serializers at the other end."""
import json
from typing import Any

import pytest
from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import SerializationContext
from google.protobuf import descriptor_pb2, descriptor_pool, json_format, message_factory
from odradek.testing import Broker
from proxy_steps import Http, Instance, consumed, in_base64, media_type, offsets

ORDER = {'item': 'crêpe', 'count': 2}
SCHEMAS = {
    'avro': json.dumps({'type': 'record', 'name': 'Order', 'fields': [{'name': 'item', 'type': 'string'}, {'name': 'count', 'type': 'int'}]}),
    'jsonschema': json.dumps({'title': 'Order', 'type': 'object', 'properties': {'item': {'type': 'string'}, 'count': {'type': 'integer'}}}),
    'protobuf': 'syntax = "proto3"; message Order { string item = 1; int32 count = 2; }',
}
CONTEXT = SerializationContext('orders', 'value')


def order_class() -> Any:
    """What protoc would generate."""
    fields = [{'name': 'item', 'number': 1, 'type': 'TYPE_STRING'}, {'name': 'count', 'number': 2, 'type': 'TYPE_INT32'}]
    file = descriptor_pb2.FileDescriptorProto(name='order.proto', syntax='proto3', message_type=[{'name': 'Order', 'field': fields}])
    pool = descriptor_pool.DescriptorPool()
    pool.Add(file)
    return message_factory.GetMessageClass(pool.FindMessageTypeByName('Order'))


def serialize(broker: Broker, form: str) -> Any:
    registry = SchemaRegistryClient(broker.confluent_registry)
    if form == 'protobuf':
        order = order_class()
        return ProtobufSerializer(order, registry)(order(**ORDER), CONTEXT)
    return (AvroSerializer(registry, SCHEMAS[form]) if form == 'avro' else JSONSerializer(SCHEMAS[form], registry))(ORDER, CONTEXT)


def deserialize(broker: Broker, form: str, data: Any) -> Any:
    registry = SchemaRegistryClient(broker.confluent_registry)
    if form == 'protobuf':
        return json_format.MessageToDict(ProtobufDeserializer(order_class(), schema_registry_client=registry)(data, CONTEXT))
    return (AvroDeserializer(registry) if form == 'avro' else JSONDeserializer(None, schema_registry_client=registry))(data, CONTEXT)


@pytest.mark.parametrize('form', SCHEMAS)
def test_a_client_reads_what_the_proxy_writes_by_schema_and_by_id(broker: Broker, proxy: Http, form: str) -> None:
    first = proxy.produce('orders', [{'value': ORDER}], form, value_schema=SCHEMAS[form]).json
    second = proxy.produce('orders', [{'value': ORDER}], form, value_schema_id=first['value_schema_id']).json
    registered = proxy.at(broker.schema_registry_url).get('/subjects/orders-value/versions/1')['id']
    assert [(each['key_schema_id'], each['value_schema_id']) for each in (first, second)] == [(None, registered)] * 2
    assert [deserialize(broker, form, each.value()) for each in consumed(broker, 'orders', 2)] == [ORDER] * 2


@pytest.mark.parametrize('form', SCHEMAS)
def test_the_proxy_reads_what_a_serializer_writes(broker: Broker, proxy: Http, form: str) -> None:
    broker.send('orders', serialize(broker, form))
    broker.send('orders', None)
    assert Instance(proxy, form).subscribe('orders').values(2) == [ORDER, None]


@pytest.mark.parametrize(('form', 'key', 'value'), [('binary', in_base64(b'"a"'), in_base64(b'{"n": 1}')), ('json', 'a', {'n': 1})])
def test_the_proxy_reads_records_without_a_schema(broker: Broker, proxy: Http, form: str, key: object, value: object) -> None:
    broker.send('parcels', b'{"n": 1}', b'"a"', partition=2)
    [record] = Instance(proxy, form).subscribe('parcels').records(1)
    assert record.items() >= {'topic': 'parcels', 'partition': 2, 'offset': 0, 'key': key, 'value': value}.items()


@pytest.mark.parametrize('form', SCHEMAS)
def test_keys_have_a_subject_of_their_own(broker: Broker, proxy: Http, form: str) -> None:
    written = proxy.produce('orders', [{'key': ORDER}], form, key_schema=SCHEMAS[form]).json
    assert written['key_schema_id'] == proxy.at(broker.schema_registry_url).get('/subjects/orders-key/versions/1')['id']
    assert Instance(proxy, form).assign('orders', 0).records(1)[0]['key'] == ORDER


def test_avro_unions_are_tagged_and_bytes_are_code_points(broker: Broker, proxy: Http) -> None:
    schema = json.dumps({'type': 'record', 'name': 'Note', 'fields': [{'name': 'text', 'type': ['null', 'string']}, {'name': 'seal', 'type': 'bytes'}]})
    values = [{'text': {'string': 'hi'}, 'seal': '\x00\xff'}, {'text': None, 'seal': ''}]
    assert proxy.produce('orders', [{'value': value} for value in values], 'avro', value_schema=schema).status == 200
    assert [deserialize(broker, 'avro', each.value()) for each in consumed(broker, 'orders', 2)] == [{'text': 'hi', 'seal': b'\x00\xff'}, {'text': None, 'seal': b''}]
    assert Instance(proxy, 'avro').assign('orders', 0).values(2) == values


def test_each_record_is_read_by_the_version_that_wrote_it(proxy: Http) -> None:
    for schema, value in ('"int"', 1), ('"double"', 2.5):
        assert proxy.produce('orders', [{'value': value}], 'avro', value_schema=schema).status == 200
    assert Instance(proxy, 'avro').assign('orders', 0).values(2) == [1, 2.5]


def test_a_protobuf_schema_may_import_another(broker: Broker, proxy: Http) -> None:
    registry = Http(str(broker.schema_registry_url), content_type='application/json')
    registry.post('/subjects/order/versions', {'schemaType': 'PROTOBUF', 'schema': SCHEMAS['protobuf']})
    cart = registry.post('/subjects/orders-value/versions', {
        'schemaType': 'PROTOBUF', 'schema': 'syntax = "proto3"; import "order.proto"; message Cart { repeated Order orders = 1; }',
        'references': [{'name': 'order.proto', 'subject': 'order', 'version': 1}]})
    assert proxy.produce('orders', [{'value': {'orders': [ORDER]}}], 'protobuf', value_schema_id=cart['id']).status == 200
    assert Instance(proxy, 'protobuf').assign('orders', 0).values(1) == [{'orders': [ORDER]}]


@pytest.mark.parametrize('form', SCHEMAS)
def test_one_value_that_does_not_fit_its_schema_writes_nothing(proxy: Http, form: str) -> None:
    response = proxy.produce('orders', [{'value': ORDER}, {'value': {**ORDER, 'count': 'many'}}], form, value_schema=SCHEMAS[form])
    assert response.error == 400
    assert 'record 1' in response.text
    assert proxy.get('/topics/orders/partitions/0/offsets')['end_offset'] == 0


def test_missing_malformed_and_incompatible_schemas_have_their_codes(proxy: Http) -> None:
    assert proxy.produce('orders', [{'key': 1}], 'avro').error == 42201
    assert proxy.produce('orders', [{'value': 1}], 'avro').error == 42202
    assert proxy.produce('orders', [{'value': 1}], 'avro', value_schema='"integer"').error == 42205
    assert proxy.produce('orders', [{'value': 1}], 'avro', value_schema_id=99).error == 42207
    of_orders = proxy.produce('orders', [{'value': 1}], 'avro', value_schema='"int"').json['value_schema_id']
    assert proxy.produce('orders', [{'value': 'a'}], 'avro', value_schema='"string"').error == 42207
    assert proxy.produce('parcels', [{'value': 1}], 'avro', value_schema_id=of_orders).error == 42207


def test_accept_must_allow_the_format_of_the_instance(proxy: Http) -> None:
    instance = Instance(proxy, 'json').assign('orders', 0)
    assert instance.http.call('GET', '/records', headers={'Accept': media_type('avro')}).error == 40601
    assert instance.read('timeout=1').headers['Content-Type'] == media_type('json')


@pytest.mark.parametrize('form', ['json', 'avro'])
def test_a_record_of_another_format_stays_until_a_seek(broker: Broker, proxy: Http, form: str) -> None:
    good = serialize(broker, form) if form == 'avro' else json.dumps(ORDER)
    for value in good, b'plain text', good:
        broker.send('orders', value)
    instance = Instance(proxy, form).assign('orders', 0)
    assert instance.values(1) == [ORDER]
    assert [instance.read('timeout=1000').error for _ in range(2)] == [40801] * 2
    instance.http.post('/positions', offsets('orders', 2))
    assert [record['offset'] for record in instance.records(1)] == [2]


def test_without_a_registry_the_error_names_the_option() -> None:
    with Broker(topics='orders', rest_proxy=True) as broker:
        proxy = Http.of(broker)
        for response in proxy.produce('orders', [{'value': 1}], 'avro', value_schema='"int"'), proxy.call('POST', '/consumers/billing', {'format': 'avro'}):
            assert response.error == 422
            assert '--schema-registry' in response.text


def test_the_proxy_uses_another_registry(broker: Broker, proxy: Http) -> None:
    with Broker({'odradek.rest.proxy.schema.registry.url': broker.schema_registry_url}, 'orders', rest_proxy=True) as other:
        assert Http.of(other).produce('orders', [{'value': 7}], 'avro', value_schema='"int"').status == 200
        assert Instance(Http.of(other), 'avro').assign('orders', 0).values(1) == [7]
    assert proxy.at(broker.schema_registry_url).get('/subjects') == ['orders-value']
