"""v3: clusters, brokers, topics, partitions, configs, groups and records."""
import json
from typing import Any

import pytest
from confluent_kafka.admin import AdminClient, ConfigResource
from odradek.testing import Broker
from proxy_steps import SECONDS, Http, Instance, consumed, in_base64, offsets
from waiting import poll


@pytest.fixture
def cluster(proxy: Http) -> Http:
    return proxy.v3()


def column(listing: Any, name: str) -> list[Any]:
    return [each[name] for each in listing['data']]


def write(cluster: Http, *records: object) -> list[Any]:
    response = cluster.call('POST', '/topics/orders/records', '\n'.join(map(json.dumps, records)).encode())
    assert response.status == 200, response.text
    return [json.loads(line) for line in response.text.splitlines()]


def test_the_cluster_and_its_broker_are_those_that_a_client_sees(broker: Broker, proxy: Http, cluster: Http) -> None:
    metadata = AdminClient(broker.librdkafka).list_topics(timeout=SECONDS)
    listing = proxy.get('/v3/clusters')
    assert (listing['kind'], listing['metadata']['next'], listing['data']) == ('KafkaClusterList', None, [cluster.get()])
    assert cluster.get()['cluster_id'] == metadata.cluster_id
    node = cluster.get('/brokers/1')
    assert (node['kind'], node['broker_id'], node['host'], node['port']) == ('KafkaBroker', 1, metadata.brokers[1].host, metadata.brokers[1].port)
    assert cluster.get('/brokers')['data'] == [node]
    assert [proxy.call('GET', '/v3/clusters/other/topics').error, cluster.call('GET', '/brokers/2').error] == [404, 404]


def test_the_links_lead_to_resources(proxy: Http, cluster: Http) -> None:
    proxy.fill('orders', [1])
    instance = Instance(proxy).subscribe('orders')
    instance.records(1)
    instance.http.post('/offsets')
    seen, pending = set(), {cluster.url}
    while pending:
        url = pending.pop()
        seen.add(url)
        body = cluster.at(url).get()
        for resource in body.get('data', [body])[:3]:
            links = [member['related'] for member in resource.values() if isinstance(member, dict) and 'related' in member]
            # There is no route for ACLs, and no reassignment is under way.
            pending |= {link for link in (*links, resource['metadata']['self']) if not link.endswith(('/acls', '/reassignment'))} - seen
    assert {cluster.url + path for path in ('/topics/orders/partitions/0/replicas/1', '/consumer-groups/billing/lags/orders/partitions/0')} <= seen


def test_a_topic_is_created_extended_and_deleted(broker: Broker, cluster: Http) -> None:
    admin = AdminClient(broker.librdkafka)
    wanted = {'topic_name': 'notes', 'partitions_count': 2, 'configs': [{'name': 'cleanup.policy', 'value': 'compact'}]}
    assert cluster.call('POST', '/topics', {**wanted, 'validate_only': True}).status == 200
    assert cluster.call('GET', '/topics/notes').error == 40403
    created = cluster.call('POST', '/topics', wanted)
    assert (created.status, created.json['partitions_count'], created.json['replication_factor']) == (201, 2, 1)
    assert created.json['metadata']['resource_name'] == f'crn:///kafka={created.json["cluster_id"]}/topic=notes'
    assert created.json in cluster.get('/topics')['data']
    assert cluster.get('/topics/notes/configs/cleanup.policy')['value'] == 'compact'
    assert cluster.call('PATCH', '/topics/notes', {'partitions_count': 4}).json['partitions_count'] == 4
    assert len(admin.list_topics(timeout=SECONDS).topics['notes'].partitions) == 4
    assert cluster.call('DELETE', '/topics/notes').status == 204
    assert poll(lambda: 'notes' not in admin.list_topics(timeout=SECONDS).topics, SECONDS)


def test_changes_of_topics_that_kafka_refuses_have_their_codes(cluster: Http) -> None:
    for body in ({'topic_name': 'orders'}, {'topic_name': 'a b'}, {'topic_name': 'notes', 'replication_factor': 2},
                 {'topic_name': 'notes', 'configs': [{'name': 'retention.ms', 'value': 'long'}]}):
        assert cluster.call('POST', '/topics', body).error == 40002, body
    assert cluster.call('PATCH', '/topics/parcels', {'partitions_count': 2}).error == 40002
    assert cluster.call('DELETE', '/topics/missing').error == 40403


def test_partitions_have_replicas_and_offsets(proxy: Http, cluster: Http) -> None:
    proxy.fill('parcels', range(4), 1)
    assert column(cluster.get('/topics/parcels/partitions'), 'partition_id') == [0, 1, 2]
    [replica] = cluster.get('/topics/parcels/partitions/1/replicas')['data']
    assert (replica['broker_id'], replica['is_leader'], replica['is_in_sync']) == (1, True, True)
    assert replica in cluster.get('/brokers/1/partition-replicas')['data']
    ends = cluster.get('/topics/parcels/partitions/1/offset')
    assert (ends['earliest_offset'], ends['latest_offset']) == (0, 4)
    assert cluster.get('/topics/-/partitions/-/reassignment')['data'] == []
    assert cluster.call('GET', '/topics/parcels/partitions/3').status == 404


@pytest.mark.parametrize(('path', 'name', 'owner', 'source'), [
    ('/topics/orders/configs', 'retention.ms', ('topic', 'orders'), 'DYNAMIC_TOPIC_CONFIG'),
    ('/brokers/1/configs', 'log.retention.ms', ('broker', '1'), 'DYNAMIC_BROKER_CONFIG'),
    ('/broker-configs', 'log.retention.ms', ('broker', '1'), 'DYNAMIC_DEFAULT_BROKER_CONFIG')], ids=['topic', 'broker', 'all-brokers'])
def test_configs_are_set_altered_and_deleted(broker: Broker, cluster: Http, path: str, name: str, owner: tuple[str, str], source: str) -> None:
    admin = AdminClient(broker.librdkafka)

    def value() -> Any:
        [described] = admin.describe_configs([ConfigResource(*owner)]).values()
        return described.result(SECONDS)[name].value
    default = value()
    assert cluster.call('PUT', f'{path}/{name}', {'value': '7000000'}).status == 204
    assert poll(lambda: value() == '7000000', SECONDS)
    config = cluster.get(f'{path}/{name}')
    assert (config['value'], config['source'], config['is_default']) == ('7000000', source, False)
    assert config in cluster.get(path)['data']
    assert cluster.call('PUT', f'{path}/{name}', {'value': 'long'}).error == 40002
    assert cluster.call('POST', path + ':alter', {'data': [{'name': name, 'value': '8000000'}]}).status == 204
    assert poll(lambda: value() == '8000000', SECONDS)
    assert cluster.call('DELETE', f'{path}/{name}').status == 204
    assert poll(lambda: value() == default, SECONDS)


def test_a_group_has_consumers_assignments_and_lag(proxy: Http, cluster: Http) -> None:
    proxy.fill('parcels', range(5), 0)
    proxy.fill('parcels', range(9), 1)
    instance = Instance(proxy).subscribe('parcels')
    instance.records(14)
    instance.http.post('/offsets', {'offsets': [{'topic': 'parcels', 'partition': index, 'offset': 1} for index in (0, 1)]})
    [group] = cluster.get('/consumer-groups')['data']
    assert (group['consumer_group_id'], group['state'], group['is_simple']) == ('billing', 'STABLE', False)
    [member] = column(cluster.get('/consumer-groups/billing/consumers'), 'consumer_id')
    assert column(cluster.get(f'/consumer-groups/billing/consumers/{member}/assignments'), 'partition_id') == [0, 1, 2]
    lags = cluster.get('/consumer-groups/billing/lags')
    assert [column(lags, name) for name in ('current_offset', 'log_end_offset', 'lag', 'consumer_id')] == [[2, 2], [5, 9], [3, 7], [member] * 2]
    summary = cluster.get('/consumer-groups/billing/lag-summary')
    assert (summary['total_lag'], summary['max_lag'], summary['max_lag_partition_id']) == (10, 7, 1)
    assert cluster.call('GET', '/consumer-groups/missing').error == 40405


def test_a_group_without_members_has_lag(proxy: Http, cluster: Http) -> None:
    proxy.fill('orders', range(5))
    Instance(proxy).assign('orders', 0).http.post('/offsets', offsets('orders', 0))
    assert cluster.get('/consumer-groups/billing')['state'] == 'EMPTY'
    assert cluster.get('/consumer-groups/billing/lags/orders/partitions/0')['lag'] == 4


def test_a_record_has_headers_and_a_timestamp(broker: Broker, cluster: Http) -> None:
    [result] = write(cluster, {'partition_id': 0, 'timestamp': '2023-11-14T22:13:20.123Z', 'headers': [{'name': 'trace', 'value': in_base64(b'\xff')}],
                               'key': {'type': 'STRING', 'data': 'a'}, 'value': {'type': 'JSON', 'data': {'n': 1}}})
    assert result == {'error_code': 200, 'cluster_id': cluster.get()['cluster_id'], 'topic_name': 'orders', 'partition_id': 0, 'offset': 0,
                      'timestamp': '2023-11-14T22:13:20.123Z', 'key': {'type': 'STRING', 'size': 1}, 'value': {'type': 'JSON', 'size': 7}}
    [stored] = consumed(broker, 'orders', 1)
    assert (stored.key(), stored.value(), stored.headers(), stored.timestamp()[1]) == (b'a', b'{"n":1}', [('trace', b'\xff')], 1_700_000_000_123)


def test_the_value_of_a_header_is_null_or_base64_with_its_padding(broker: Broker, cluster: Http) -> None:
    results = write(cluster, *({'headers': [{'name': 'trace', 'value': value}]} for value in (None, 'aGk', 7)))
    assert [each['error_code'] for each in results] == [200, 400, 400]
    assert consumed(broker, 'orders', 1)[0].headers() == [('trace', None)]


def test_each_of_several_records_gets_its_own_result(broker: Broker, cluster: Http) -> None:
    results = write(cluster, *({'value': {'type': 'BINARY', 'data': data}} for data in ('YQ==', 'no base64', 'Yg==')))
    assert [(each['error_code'], each.get('offset')) for each in results] == [(200, 0), (400, None), (200, 1)]
    assert [each.value() for each in consumed(broker, 'orders', 2)] == [b'a', b'b']


def test_records_may_come_in_chunks(cluster: Http) -> None:
    record = json.dumps({'value': {'type': 'JSON', 'data': 1}}).encode()
    body = b''.join(b'%x\r\n%s\r\n' % (len(chunk), chunk) for chunk in (record[:9], record[9:] + record, b''))
    response = cluster.call('POST', '/topics/orders/records', body, {'Transfer-Encoding': 'chunked'})
    assert [json.loads(line)['offset'] for line in response.text.splitlines()] == [0, 1]


def test_a_schema_is_chosen_by_text_id_version_or_as_the_latest(proxy: Http, cluster: Http) -> None:
    results = write(cluster, {'value': {'type': 'AVRO', 'schema': '"int"', 'data': 1}}, {'value': {'type': 'AVRO', 'schema': '"double"', 'data': 2.5}})
    results += write(cluster, {'value': {'schema_id': results[0]['value']['schema_id'], 'data': 3}}, {'value': {'schema_version': 1, 'data': 4}},
                     {'value': {'data': 5.5}})
    assert [(each['value']['subject'], each['value']['schema_version']) for each in results] == [('orders-value', version) for version in (1, 2, 1, 1, 2)]
    assert Instance(proxy, 'avro').assign('orders', 0).values(5) == [1, 2.5, 3, 4, 5.5]


def test_no_member_of_a_new_topic_is_ignored(proxy: Http) -> None:
    cluster = proxy.v3()
    assert cluster.call('POST', '/topics', {'topic_name': 'new', 'validate_only': 'true'}).status == 200
    assert cluster.call('POST', '/topics', {'topic_name': 'new', 'partitions': 6}).error == 422
    assert 'new' not in proxy.get('/topics')


def test_keys_follow_a_new_count_of_partitions_at_once(proxy: Http) -> None:
    def partitions_of_keys() -> set[int]:
        return {each['partition'] for each in proxy.produce('orders', [{'key': key} for key in range(50)]).json['offsets']}
    assert partitions_of_keys() == {0}
    assert proxy.v3().call('PATCH', '/topics/orders', {'partitions_count': 3}).status == 200
    assert partitions_of_keys() == {0, 1, 2}
