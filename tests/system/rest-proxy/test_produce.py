"""v2: metadata, media types, and records without a schema."""
import pytest
from confluent_kafka import Producer
from odradek.testing import Broker
from proxy_steps import SECONDS, V2, Http, command, consumed, in_base64, media_type


def test_metadata_names_brokers_topics_and_partitions(proxy: Http) -> None:
    assert proxy.get('/') == proxy.post('/') == {}
    assert proxy.get('/brokers') == {'brokers': [1]}
    assert sorted(name for name in proxy.get('/topics') if not name.startswith('_')) == ['orders', 'parcels']
    expected = [{'partition': index, 'leader': 1, 'replicas': [{'broker': 1, 'leader': True, 'in_sync': True}]} for index in range(3)]
    topic = proxy.get('/topics/parcels')
    assert (topic['name'], topic['configs']['cleanup.policy'], topic['partitions']) == ('parcels', 'delete', expected)
    assert proxy.get('/topics/parcels/partitions') == expected
    assert proxy.get('/topics/parcels/partitions/2/') == expected[2]
    proxy.fill('parcels', range(5), partition=2)
    assert proxy.get('/topics/parcels/partitions/2/offsets') == {'beginning_offset': 0, 'end_offset': 5}


def test_a_missing_topic_and_a_missing_partition_have_their_codes(proxy: Http) -> None:
    assert proxy.call('GET', '/topics/missing').error == 40403  # Kafka's UNKNOWN_TOPIC_OR_PARTITION
    for path in '/partitions', '/partitions/0', '/partitions/0/offsets':
        assert proxy.call('GET', '/topics/missing' + path).error == 40401, path
    for path in '/partitions/1', '/partitions/1/offsets':
        assert proxy.call('GET', '/topics/orders' + path).error == 40402, path
    assert [proxy.produce(topic, [{'value': 1}]).error for topic in ('missing', 'missing/partitions/0', 'orders/partitions/1')] == [40401, 40401, 40402]


def test_other_routes_get_a_404_that_names_the_routes(proxy: Http) -> None:
    for response in proxy.call('GET', '/subjects'), proxy.call('GET', '/topics/orders/partitions/first'), proxy.v3().call('GET', '/acls'):
        assert response.error == 404
        assert 'no route' in response.text and '/v3/clusters' in response.text


def test_a_wrong_method_gets_the_methods_of_the_path(proxy: Http) -> None:
    for method, path, allowed in (('DELETE', '/topics/orders', 'POST, GET, HEAD'), ('GET', '/consumers/x', 'POST'),
                                  ('POST', '/consumers/x/instances/y/records', 'GET, HEAD')):
        response = proxy.call(method, path)
        assert (response.error, response.headers['Allow']) == (405, allowed), path


def test_json_is_stored_as_compact_text(broker: Broker, proxy: Http) -> None:
    body = '{"records": [{"key": "a", "value": {"n": [1, 12345678901234567890.10], "to": "Zoë K"}}, {"value": null}, {"key": 7}]}'.encode()
    response = proxy.call('POST', '/topics/orders', body, {'Content-Type': media_type('json')})
    assert response.headers['Content-Type'] == V2
    assert response.json == {'offsets': [{'partition': 0, 'offset': offset, 'error_code': None, 'error': None} for offset in range(3)],
                             'key_schema_id': None, 'value_schema_id': None}
    assert [(each.key(), each.value()) for each in consumed(broker, 'orders', 3)] == [
        (b'"a"', '{"n":[1,1.2345678901234567E19],"to":"Zoë K"}'.encode()), (None, None), (b'7', None)]


@pytest.mark.parametrize('content_type', [media_type('binary'), V2, 'application/json', media_type('binary') + '; charset=utf-8'])
def test_base64_is_stored_as_bytes(broker: Broker, proxy: Http, content_type: str) -> None:
    data = bytes(range(256))
    assert proxy.call('POST', '/topics/orders', {'records': [{'key': '', 'value': in_base64(data)}]}, {'Content-Type': content_type}).status == 200
    assert [(each.key(), each.value()) for each in consumed(broker, 'orders', 1)] == [(b'', data)]


def test_unknown_media_types_are_refused(proxy: Http) -> None:
    for content_type in 'text/plain', 'application/x-www-form-urlencoded', media_type('xml'), 'application/vnd.kafka.v3+json':
        assert proxy.call('POST', '/topics/orders', {'records': [{'value': 'AA=='}]}, {'Content-Type': content_type}).error == 415, content_type
    assert proxy.call('GET', '/topics', headers={'Accept': 'text/html'}).error == 406
    assert proxy.call('GET', '/topics', headers={'Accept': 'text/html, */*;q=0.8'}).status == 200


def test_the_partition_of_a_record_wins_over_that_of_the_path(proxy: Http) -> None:
    written = proxy.produce('parcels/partitions/1', [{'value': 1}, {'value': 2, 'partition': 2}, {'value': 3}]).json['offsets']
    assert [(each['partition'], each['offset']) for each in written] == [(1, 0), (2, 0), (1, 1)]


@pytest.mark.parametrize('body', [
    b' { "key_schema" : "records" , "rec\\u006frds" : [ { "value" : [ {"value": 1} ] } ] } ',
    b'{"records": [{"valeu": 2}], "records": [{"value": [{"value": 1}]}], "records": null}',
    b'{' + b'"key_schema": null, ' * 20 + b'"records": [{' + b'"key": null, ' * 20 + b'"value": [{"value": 1}]}]}'])
def test_a_body_may_have_blanks_escapes_and_repeated_members(broker: Broker, proxy: Http, body: bytes) -> None:
    assert len(proxy.call('POST', '/topics/orders', body, {'Content-Type': media_type('json')}).json['offsets']) == 1
    assert consumed(broker, 'orders', 1)[0].value() == b'[{"value":1}]'


def test_a_key_gets_the_partition_that_murmur2_gives_it(broker: Broker, proxy: Http) -> None:
    keys = [f'key-{number}'.encode() for number in range(30)]
    expected = {}
    producer = Producer({**broker.librdkafka, 'partitioner': 'murmur2'})
    for key in keys:
        producer.produce('parcels', key=key, on_delivery=lambda _, message: expected.update({message.key(): message.partition()}))
    assert producer.flush(SECONDS) == 0
    written = proxy.produce('parcels', [{'key': in_base64(key)} for key in keys], 'binary').json['offsets']
    assert [each['partition'] for each in written] == [expected[key] for key in keys]


def test_requests_without_keys_reach_all_partitions(proxy: Http) -> None:
    assert {proxy.produce('parcels', [{'value': number}]).json['offsets'][0]['partition'] for number in range(100)} == {0, 1, 2}


@pytest.mark.parametrize(('body', 'code'), [
    (b'{"records": [{"value": "AA=="}', 400), ({'records': 'AA=='}, 400), ({'records': [{'value': 'AA=='}, 'AA==']}, 400),
    ({'records': [{'value': 'AA=='}, {'value': 'no base64'}]}, 400), ({'records': [{'value': 'AA=='}, {'value': {}}]}, 400),
    ({'records': [{'value': 'AA=='}, {'valeu': 'AA=='}]}, 422), ({'records': []}, 422), ({}, 422)])
def test_a_malformed_request_writes_nothing(proxy: Http, body: object, code: int) -> None:
    assert proxy.call('POST', '/topics/orders', body).error == code
    assert proxy.get('/topics/orders/partitions/0/offsets')['end_offset'] == 0


def test_a_record_that_kafka_refuses_does_not_fail_the_others(broker: Broker, proxy: Http) -> None:
    written = proxy.produce('orders', [{'value': 1}, {'value': 'x' * 1_100_000}, {'value': 3}]).json['offsets']
    assert [(each['offset'], each['error_code'], bool(each['error'])) for each in written] == [(0, None, False), (None, 50002, True), (1, None, False)]
    assert [each.value() for each in consumed(broker, 'orders', 2)] == [b'1', b'3']


def test_a_retriable_error_is_retried_without_duplicates(broker: Broker, proxy: Http) -> None:
    broker.faults.fail('produce', error='NOT_LEADER_OR_FOLLOWER', times=2)
    proxy.fill('orders', [1, 2])
    assert [record.value for record in broker.await_records('orders', 2)] == [b'1', b'2']


def test_a_topic_is_created_as_for_any_producer_and_again_after_its_deletion_or_a_reset() -> None:
    with Broker(rest_proxy=True) as broker:
        proxy = Http.of(broker)
        assert proxy.call('GET', '/topics/new').error == 40403
        proxy.fill('new', [1])
        command(broker, 'topic', 'delete', 'new')
        proxy.fill('new', [2])
        assert [record.value for record in broker.await_records('new')] == [b'2']
        broker.reset()
        proxy.fill('new', [3])
        assert [record.value for record in broker.await_records('new')] == [b'3']
