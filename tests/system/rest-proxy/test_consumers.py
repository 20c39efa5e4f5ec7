"""v2: consumer instances, their groups, positions and commits."""
import json
import socket
from contextlib import closing

import pytest
from confluent_kafka import Consumer, Producer
from odradek.testing import Broker, Cluster
from proxy_steps import SECONDS, Http, Instance, Response, committed, media_type, offsets, partitions
from waiting import poll

AUTOMATIC: dict[str, object] = {'auto.commit.enable': 'true'}


def test_a_name_is_taken_until_its_instance_is_deleted(proxy: Http) -> None:
    created = proxy.post('/consumers/billing', {'name': 'other', 'id': 'a b'})
    assert created == {'instance_id': 'a b', 'base_uri': proxy.url + '/consumers/billing/instances/a%20b'}
    assert proxy.call('POST', '/consumers/billing', {'name': 'a b'}).error == 40902
    assert proxy.call('POST', '/consumers/shipping', {'name': 'a b'}).status == 200
    instance = proxy.at(created['base_uri'])
    assert instance.call('DELETE', '').status == 204
    assert [instance.call('DELETE', '').error, instance.call('GET', '/records').error] == [40403, 40403]
    assert proxy.call('POST', '/consumers/billing', {'name': 'a b'}).status == 200


def test_base_uri_has_the_host_of_the_request(proxy: Http) -> None:
    created = proxy.call('POST', '/consumers/billing', headers={'Host': 'localhost:18082'}).json
    assert created['instance_id'].startswith('rest-consumer-')
    assert created['base_uri'] == 'http://localhost:18082/consumers/billing/instances/' + created['instance_id']


def test_wrong_options_are_refused(proxy: Http) -> None:
    for options in {'format': 'xml'}, {'auto.offset.reset': 'first'}, {'auto.commit.enable': 'often'}:
        assert proxy.call('POST', '/consumers/billing', options).error == 42204, options
    assert proxy.call('POST', '/consumers/billing', {'fetch.min.bytes': -2}).error == 40001


def test_what_confluents_proxy_does_not_know_is_refused(proxy: Http) -> None:
    for name, advice in ('enable.auto.commit', 'auto.commit.enable'), ('max.poll.records', 'format'), ('isolation.level', 'odradek.rest.proxy.consumer'):
        response = proxy.call('POST', '/consumers/billing', {name: 'false'})
        assert response.error == 422 and advice in response.text
    assert proxy.call('POST', '/consumers/billing', {'auto.offset.reset': 'smallest'}).error == 42204
    instance = Instance(proxy).assign('orders', 0).http
    for path, body in (('/subscription', {'topics': [], 'more': 1}), ('/assignments', {'partitions': offsets('orders', 0)['offsets']}),
                       ('/offsets', offsets('orders', 0, key='a')), ('/positions', {**offsets('orders', 0), 'more': 1})):
        assert instance.call('POST', path, body).error == 422, path


def test_a_property_of_the_broker_hides_aborted_records() -> None:
    with Broker({'odradek.rest.proxy.consumer.isolation.level': 'read_committed'}, 'orders', rest_proxy=True) as broker:
        producer = Producer({**broker.librdkafka, 'transactional.id': 'till'})
        producer.init_transactions(SECONDS)
        producer.begin_transaction()
        producer.produce('orders', b'"aborted"')
        assert producer.flush(SECONDS) == 0
        producer.abort_transaction(SECONDS)
        Http.of(broker).fill('orders', ['kept'])
        assert Instance(Http.of(broker)).assign('orders', 0).values(1) == ['kept']


def test_by_default_an_instance_reads_new_records_as_binary(broker: Broker, proxy: Http) -> None:
    broker.send('orders', 'old')
    instance = proxy.at(proxy.post('/consumers/billing')['base_uri'])
    instance.post('/assignments', partitions('orders', 0))
    assert instance.get('/records?timeout=200') == []
    broker.send('orders', 'new')
    assert [record['value'] for record in poll(lambda: instance.get('/records'), SECONDS)] == ['bmV3']


def test_a_subscription_replaces_the_one_before(proxy: Http) -> None:
    proxy.fill('orders', ['order'])
    proxy.fill('parcels', ['parcel'])
    instance = Instance(proxy)
    assert instance.http.get('/subscription') == {'topics': []}
    assert instance.subscribe('orders').values(1) == ['order']
    assert instance.subscribe('parcels').http.get('/subscription') == {'topics': ['parcels']}
    assert instance.values(1) == ['parcel']
    assert instance.http.call('DELETE', '/subscription').status == 204
    assert (instance.http.get('/subscription'), instance.assignment()) == ({'topics': []}, [])


def test_a_pattern_matches_whole_names_and_later_topics(proxy: Http) -> None:
    proxy.v3().post('/topics', {'topic_name': 'old-orders'})
    for topic in 'orders', 'old-orders', 'parcels':
        proxy.fill(topic, [topic])
    instance = Instance(proxy)
    instance.http.post('/subscription', {'topic_pattern': 'orders.*'})
    assert instance.values(1) == ['orders']
    instance.http.post('/offsets')
    proxy.v3().post('/topics', {'topic_name': 'orders-eu'})
    proxy.fill('orders-eu', ['orders-eu'])
    assert instance.values(1) == ['orders-eu']
    assert sorted(instance.http.get('/subscription')['topics']) == ['orders', 'orders-eu']


def test_illegal_states_are_refused(proxy: Http) -> None:
    subscribed, assigned = Instance(proxy).subscribe('orders'), Instance(proxy).assign('parcels', 0)
    assert subscribed.http.call('POST', '/assignments', partitions('orders', 0)).error == 40903
    assert subscribed.http.call('POST', '/subscription', {'topics': ['orders'], 'topic_pattern': '.*'}).error == 40903
    assert assigned.http.call('POST', '/subscription', {'topics': ['orders']}).error == 40903
    assert assigned.http.call('POST', '/positions', offsets('orders', 0)).error == 40903
    assert Instance(proxy).read().error == 40903


def test_an_assignment_reads_only_its_partitions(proxy: Http) -> None:
    for index in range(3):
        proxy.fill('parcels', [index], index)
    instance = Instance(proxy).assign('parcels', 0, 2)
    assert instance.http.get('/assignments') == partitions('parcels', 0, 2)
    assert sorted(instance.values(2)) == [0, 2]
    assert instance.read().json == []


@pytest.mark.parametrize('subscribes', [False, True], ids=['assigned', 'subscribed'])
def test_seeks_to_an_offset_a_time_and_both_ends(broker: Broker, proxy: Http, subscribes: bool) -> None:
    producer = Producer(broker.librdkafka)
    for number in range(4):
        producer.produce('orders', str(number), timestamp=1_700_000_000_000 + number * 1000)  # from 2023-11-14T22:13:20Z on
    assert producer.flush(SECONDS) == 0
    instance = Instance(proxy).subscribe('orders') if subscribes else Instance(proxy).assign('orders', 0)
    instance.http.post('/positions', offsets('orders', 3))
    assert instance.values(1) == [3]
    instance.http.post('/positions', {'timestamps': [{'topic': 'orders', 'partition': 0, 'timestamp': '2023-11-14T22:13:22Z'}]})
    assert instance.values(2) == [2, 3]
    instance.http.post('/positions/beginning', partitions('orders', 0))
    assert instance.values(1, 'max_bytes=1') == [0]
    instance.http.post('/positions/end', partitions('orders', 0))
    proxy.fill('orders', [4])
    assert instance.values(1) == [4]


def test_an_explicit_commit_stores_the_next_offset(broker: Broker, proxy: Http) -> None:
    proxy.fill('orders', range(4))
    instance = Instance(proxy).assign('orders', 0)
    assert instance.http.get('/offsets', partitions('orders', 0)) == {'offsets': []}
    assert instance.http.post('/offsets', offsets('orders', 1, metadata='note')) == []
    assert instance.http.get('/offsets', partitions('orders', 0)) == offsets('orders', 2, metadata='note')
    assert committed(broker, 'orders') == 2
    assert Instance(proxy).subscribe('orders').values(2) == [2, 3]


def test_without_automatic_commits_a_deletion_commits_nothing(broker: Broker, proxy: Http) -> None:
    proxy.fill('orders', [1])
    instance = Instance(proxy).subscribe('orders')
    instance.records(1)
    instance.close()
    assert committed(broker, 'orders') is None


def test_max_bytes_splits_the_records_without_a_gap(proxy: Http) -> None:
    proxy.fill('orders', range(100, 110))
    instance = Instance(proxy).assign('orders', 0)
    assert [instance.values(1, 'max_bytes=13') for _ in range(3)] == [[100, 101, 102, 103], [104, 105, 106, 107], [108, 109]]


@pytest.mark.parametrize('subscribes', [False, True], ids=['assigned', 'subscribed'])
@pytest.mark.parametrize('by_request', [False, True], ids=['at-deletion', 'by-request'])
def test_a_commit_covers_only_the_records_that_were_returned(broker: Broker, proxy: Http, subscribes: bool, by_request: bool) -> None:
    proxy.fill('orders', range(100, 200))
    instance = Instance(proxy, options={'auto.commit.enable': not by_request})
    instance = instance.subscribe('orders') if subscribes else instance.assign('orders', 0)
    assert instance.values(1, 'max_bytes=10') == [100, 101, 102]
    if by_request:
        instance.http.post('/offsets')
    instance.close()
    assert committed(broker, 'orders') == 3


def test_the_periodic_commit_covers_only_the_records_that_were_returned(broker: Broker, proxy: Http) -> None:
    proxy.fill('orders', range(100, 200))
    for instance in Instance(proxy, options=AUTOMATIC).subscribe('orders'), Instance(proxy, options=AUTOMATIC, group='shipping').assign('orders', 0):
        assert instance.values(1, 'max_bytes=10') == [100, 101, 102]
    assert poll(lambda: [committed(broker, 'orders', group) for group in ('billing', 'shipping')], SECONDS, fits=all) == [3, 3]


def test_a_commit_covers_no_partition_that_did_not_fit_in_the_response(proxy: Http) -> None:
    for index in range(3):
        proxy.fill('parcels', range(100 + 10 * index, 110 + 10 * index), index)
    first = Instance(proxy, options=AUTOMATIC).subscribe('parcels')
    returned = first.values(1, 'max_bytes=40')
    first.close()
    assert sorted(returned + Instance(proxy).subscribe('parcels').values(30 - len(returned))) == list(range(100, 130))


def test_a_commit_does_not_cover_a_record_that_failed_to_decode(broker: Broker, proxy: Http) -> None:
    for value in '1', 'plain text', '3':
        broker.send('orders', value)
    instance = Instance(proxy, options=AUTOMATIC).subscribe('orders')
    assert instance.values(1) == [1]
    assert instance.read('timeout=1000').error == 40801
    instance.close()
    assert committed(broker, 'orders') == 1


def test_a_commit_does_not_cover_the_response_to_a_client_that_has_left(broker: Broker, proxy: Http) -> None:
    instance = Instance(proxy, options={'consumer.request.timeout.ms': SECONDS * 1000}).assign('orders', 0)
    with broker.tap(api='fetch') as tap:
        connection = instance.http.send('GET', '/records', headers=instance.accept)
        assert poll(lambda: tap.requests, SECONDS)
    connection.sock.shutdown(socket.SHUT_RDWR)
    connection.close()
    proxy.fill('orders', [1, 2])
    instance.http.post('/offsets')
    assert committed(broker, 'orders') in (None, 0)
    assert instance.values(2) == [1, 2]


def test_a_timeout_of_0_is_the_full_wait(broker: Broker, proxy: Http) -> None:
    instance = Instance(proxy, options={'consumer.request.timeout.ms': SECONDS * 1000}).assign('orders', 0)
    with broker.tap(api='fetch') as tap, closing(instance.http.send('GET', '/records?timeout=0', headers=instance.accept)) as connection:
        # The second fetch shows that the first one has found nothing.
        assert poll(lambda: len(tap.requests) > 1, SECONDS)
        proxy.fill('orders', [1])
        assert [record['value'] for record in json.load(connection.getresponse())] == [1]


def test_two_instances_share_the_partitions_and_one_takes_over(proxy: Http) -> None:
    first, second = (Instance(proxy, options=AUTOMATIC).subscribe('parcels') for _ in range(2))

    def have_shared() -> bool:
        assert first.read().json == second.read().json == []
        return sorted(map(len, (first.assignment(), second.assignment()))) == [1, 2]
    assert poll(have_shared, SECONDS)
    for index in range(3):
        proxy.fill('parcels', [index], index)
    assert sorted(first.assignment() + second.assignment()) == [0, 1, 2]
    for instance in first, second:
        assert sorted(instance.values(len(instance.assignment()))) == instance.assignment()
    second.close()
    for index in range(3):
        proxy.fill('parcels', [10 + index], index)
    assert sorted(first.values(3)) == [10, 11, 12]


def test_an_instance_shares_a_group_with_a_kafka_client(broker: Broker, proxy: Http) -> None:
    instance = Instance(proxy).subscribe('parcels')
    client = Consumer({**broker.librdkafka, 'group.id': 'billing', 'heartbeat.interval.ms': 100})
    client.subscribe(['parcels'])

    def assignments() -> list[list[int]]:
        client.poll(0.05)
        assert instance.read().json == []
        return [instance.assignment(), [each.partition for each in client.assignment()]]
    try:
        own, other = poll(assignments, SECONDS, 0, lambda found: sorted(map(len, found)) == [1, 2])
    finally:
        client.close()
    assert own and other and sorted(own + other) == [0, 1, 2]


def test_a_reset_ends_the_instances(broker: Broker, proxy: Http) -> None:
    proxy.fill('orders', [1])
    instance = Instance(proxy, options=AUTOMATIC).subscribe('orders')
    instance.records(1)
    broker.reset()
    assert instance.read().error == 40403
    assert committed(broker, 'orders') is None


def test_subscribing_again_keeps_the_positions(broker: Broker, proxy: Http) -> None:
    instance = Instance(proxy, options={'auto.offset.reset': 'latest'}).subscribe('orders')
    assert poll(lambda: instance.read().json == [] and instance.assignment(), SECONDS)
    proxy.fill('orders', ['first'])
    assert instance.subscribe('orders').values(1) == ['first']
    proxy.fill('orders', ['second'])
    proxy.fill('parcels', ['before its subscription'])
    assert instance.subscribe('orders', 'parcels').values(1) == ['second']
    proxy.fill('orders', ['third'])
    instance.http.post('/subscription', {'topic_pattern': 'ord.*'})
    assert instance.values(1) == ['third']
    instance.http.post('/offsets')
    assert committed(broker, 'orders') == 3


def test_a_partition_with_a_backlog_does_not_starve_the_others(proxy: Http) -> None:
    for index in range(3):
        proxy.fill('parcels', ['x' * 100] * 50, partition=index)
    instance = Instance(proxy).assign('parcels', 0, 1, 2)
    assert {record['partition'] for record in instance.records(6, 'max_bytes=250')} == {0, 1, 2}


def test_a_commit_of_all_positions_follows_an_explicit_one(broker: Broker, proxy: Http) -> None:
    proxy.fill('orders', [1, 2, 3])
    instance = Instance(proxy).assign('orders', 0)
    instance.values(3)
    for body, stored in (None, 3), (offsets('orders', 0), 1), (None, 3):
        instance.http.post('/offsets', body)
        assert committed(broker, 'orders') == stored


def test_a_commit_for_a_missing_partition_is_refused(proxy: Http) -> None:
    instance = Instance(proxy)
    assert instance.http.call('POST', '/offsets', offsets('missing', 0)).error == 40403
    assert instance.http.call('POST', '/offsets', offsets('orders', 0, partition=1)).error == 40402


def test_redpandas_commit_stores_the_offset_as_it_is(broker: Broker, proxy: Http) -> None:
    proxy.fill('orders', [1, 2, 3])
    response = Instance(proxy).http.call('POST', '/offsets', {'partitions': offsets('orders', 2)['offsets']})
    assert (response.status, committed(broker, 'orders')) == (204, 2)


def test_redpandas_read_needs_no_instance(proxy: Http) -> None:
    proxy.fill('orders', ['a', 'b', 'c'])

    def read(query: str, partition: int = 0) -> Response:
        return proxy.call('GET', f'/topics/orders/partitions/{partition}/records?{query}', headers={'Accept': media_type('json')})
    assert [(record['offset'], record['value']) for record in read('offset=1&timeout=1000&max_bytes=1000').json] == [(1, 'b'), (2, 'c')]
    assert len(read('offset=0&max_bytes=1').json) == 1
    assert read('offset=3&timeout=50').json == []
    assert [read('offset=9').error, read('').error, read('offset=0', 1).error] == [40002, 400, 40402]


def test_subscribing_again_skips_no_record_of_a_new_topic(proxy: Http) -> None:
    instance = Instance(proxy, options={'auto.offset.reset': 'latest'})
    instance.http.post('/subscription', {'topic_pattern': 'ord.*'})
    assert poll(lambda: instance.read().json == [] and instance.assignment(), SECONDS)
    proxy.v3().post('/topics', {'topic_name': 'ordinary'})
    proxy.fill('ordinary', [1, 2])
    instance.http.post('/subscription', {'topic_pattern': 'ord.*'})
    assert instance.values(2) == [1, 2]


def test_partitions_take_turns_across_brokers() -> None:
    with Cluster(2, rest_proxy=True) as cluster:
        proxy = Http.of(cluster)
        places = [{'partition_id': index, 'broker_ids': [broker]} for index, broker in enumerate((1, 2, 2))]
        proxy.v3().post('/topics', {'topic_name': 'mixed', 'replicas_assignments': places})
        for index in 1, 2:
            proxy.fill('mixed', range(20), partition=index)
        instance = Instance(proxy).assign('mixed', 0, 1, 2)
        seen = set()
        for _ in range(4):
            proxy.fill('mixed', [0], partition=0)
            seen |= {record['partition'] for record in instance.records(2, 'max_bytes=1')}
        assert seen == {0, 1, 2}
