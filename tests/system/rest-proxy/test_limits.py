"""The limits of bodies, instances and their responses."""
import json
import select
import socket

from odradek.testing import Broker
from proxy_steps import SECONDS, Http, Instance, committed, media_type
from waiting import poll

JSON = {'Content-Type': media_type('json')}


def test_a_body_at_the_limit_is_served_and_a_larger_one_is_refused_before_it_is_sent() -> None:
    with Broker({'odradek.rest.proxy.max.body.bytes': 2000}, 'orders', rest_proxy=True) as broker:
        proxy = Http.of(broker)
        assert proxy.call('POST', '/topics/orders', b'{"records": [{"value": 1}]}'.ljust(2000), JSON).status == 200
        response = proxy.call('POST', '/topics/orders', b'', {**JSON, 'Content-Length': '2001'})
        assert response.error == 413
        assert 'odradek.rest.proxy.max.body.bytes' in response.text


def test_a_client_that_sends_all_of_a_large_body_gets_the_refusal(proxy: Http) -> None:
    assert proxy.produce('orders', [{'value': 'x' * (9 << 20)}]).error == 413


def test_an_instance_beyond_the_limit_is_refused_until_one_is_deleted() -> None:
    with Broker({'odradek.rest.proxy.max.consumers': 2}, rest_proxy=True) as broker:
        proxy = Http.of(broker)
        instances = [Instance(proxy, group=group) for group in ('billing', 'shipping')]
        response = proxy.call('POST', '/consumers/audit')
        assert response.error == 429
        assert 'odradek.rest.proxy.max.consumers' in response.text
        instances[0].close()
        assert proxy.call('POST', '/consumers/audit').status == 200


def test_an_idle_instance_expires_and_leaves_its_group_while_a_used_one_stays() -> None:
    with Broker({'odradek.rest.proxy.consumer.timeout.ms': 1500}, 'orders', rest_proxy=True) as broker:
        proxy = Http.of(broker)
        proxy.fill('orders', range(100, 110))
        used = Instance(proxy, group='shipping')
        idle = Instance(proxy, options={'auto.commit.enable': 'true'}).subscribe('orders')
        assert idle.values(1, 'max_bytes=7') == [100, 101]

        def has_left() -> bool:
            used.assignment()
            return not proxy.v3().get('/consumer-groups/billing/consumers')['data']
        assert poll(has_left, SECONDS)
        assert idle.read().error == 40403
        assert committed(broker, 'orders') == 2
        used.close()


def test_a_large_backlog_comes_in_several_responses(proxy: Http) -> None:
    for _ in range(8):
        proxy.fill('orders', ['x' * 500_000] * 10)
    instance = Instance(proxy).assign('orders', 0)
    first = instance.records(1, 'timeout=1000')
    assert len(first) < 80
    assert [record['offset'] for record in first + instance.records(80 - len(first), 'timeout=1000')] == list(range(80))


def test_a_connection_beyond_the_limit_is_refused() -> None:
    with Broker({'odradek.rest.proxy.max.connections': 1}, rest_proxy=True) as broker:
        proxy = Http.of(broker)
        busy = proxy.send('POST', '/', b'', {'Content-Length': '2'})  # until its body comes
        with socket.create_connection((busy.host, busy.port), SECONDS) as further:
            refusal = further.makefile('rb').read()
        assert refusal.startswith(b'HTTP/1.1 503') and b'odradek.rest.proxy.max.connections' in refusal
        busy.send(b'{}')
        assert busy.getresponse().read() == b'{}'


def test_requests_for_a_topic_that_takes_no_records_leave_threads_for_the_others(broker: Broker, proxy: Http) -> None:
    fault = broker.faults.fail('produce', error='NOT_ENOUGH_REPLICAS', topic='orders')
    waiting = [proxy.send('POST', '/topics/orders', {'records': [{'value': 1}]}, JSON) for _ in range(40)]

    def responded() -> int:
        return len(select.select([connection.sock for connection in waiting], [], [], 0)[0])
    assert poll(lambda: responded() == 20, SECONDS)
    proxy.fill('parcels', [1])
    fault.clear()
    codes = [json.load(connection.getresponse())['offsets'][0]['error_code'] for connection in waiting]
    assert (codes.count(None), codes.count(50003)) == (20, 20)


def test_only_eight_reads_without_an_instance_wait_for_records(proxy: Http) -> None:
    accept = {'Accept': media_type('json') + ', */*'}
    reads = [proxy.send('GET', '/topics/orders/partitions/0/records?offset=0&timeout=30000', headers=accept) for _ in range(40)]
    assert poll(lambda: len(select.select([connection.sock for connection in reads], [], [], 0)[0]) == 32, SECONDS)
    proxy.fill('orders', [1])
    assert [record['value'] for connection in reads for record in json.load(connection.getresponse())] == [1] * 8
