"""Logins and ACLs, and foreign pages and hosts: for the proxy and for the registry."""
from collections.abc import Iterator

import pytest
from odradek.testing import Broker
from proxy_steps import SECONDS, Http, Instance, command, media_type
from waiting import poll

ACLS = {'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer', 'super.users': 'User:dev;User:ANONYMOUS'}
ANNA = 'anna:secret'
PAGE = 'http://localhost:3000'
FOREIGN = {'host': {'Host': 'shop.example'}, 'origin': {'Origin': 'https://shop.example'}, 'other-port': {'Origin': PAGE}, 'no-origin': {'Origin': 'null'},
           'cross-site': {'Sec-Fetch-Site': 'cross-site'}, 'rebound-name': {'Host': 'shop.example', 'Origin': 'http://shop.example'}}


@pytest.fixture
def secure() -> Iterator[Broker]:
    """The user anna has no rights."""
    with Broker(ACLS, 'orders,wages', secure=True, schema_registry=True, rest_proxy=True) as broker:
        command(broker, 'user', 'create', 'anna', '--password', 'secret')
        yield broker


def allow(broker: Broker, operation: str, *resource: str) -> None:
    command(broker, 'acl', 'add', 'User:anna', operation, *resource)


def test_both_ports_have_tls_and_require_a_login(secure: Broker) -> None:
    proxy = Http.of(secure)
    registry = proxy.at(secure.schema_registry_url)
    assert proxy.url.startswith('https://') and registry.url.startswith('https://')
    assert [proxy.as_user(ANNA).get('/topics'), registry.as_user(ANNA).get('/subjects')] == [[], []]
    for login in '', 'anna:wrong', 'nobody:secret':
        stranger = proxy.as_user(login)
        responses = [stranger.call('GET', '/topics'), stranger.call('GET', '/v3/clusters'), stranger.call('POST', '/consumers/billing'),
                     stranger.produce('orders', [{'value': 1}])]
        assert [response.error for response in responses] == [40101] * 4, login
        assert registry.as_user(login).call('GET', '/subjects').error == 401
    assert proxy.call('GET', '/topics', headers={'Authorization': ''}).headers['WWW-Authenticate'].startswith('Basic')


def test_a_user_writes_and_administers_only_what_the_acls_allow(secure: Broker) -> None:
    admin = Http.of(secure)
    anna = admin.as_user(ANNA)
    admin.fill('wages', [1])  # the proxy now has a client that may write there
    allow(secure, 'write', '--topic', 'orders')
    anna.fill('orders', [1])
    assert anna.get('/topics') == ['orders']
    assert anna.produce('wages', [{'value': 2}]).error == 40301
    cluster = anna.v3()
    responses = [cluster.call('POST', '/topics', {'topic_name': 'notes'}), cluster.call('DELETE', '/topics/orders'),
                 cluster.call('PUT', '/topics/orders/configs/retention.ms', {'value': '1'}), cluster.call('GET', '/brokers/1/configs')]
    assert [response.error for response in responses] == [40301] * 4
    allow(secure, 'read', '--topic', 'wages')
    refused = anna.produce('wages', [{'value': 2}])
    assert refused.status == 403 and '40301' in refused.text
    assert admin.get('/topics/wages/partitions/0/offsets')['end_offset'] == 1


def test_an_instance_reads_only_what_the_acls_allow(secure: Broker) -> None:
    admin = Http.of(secure)
    anna = admin.as_user(ANNA)
    for topic in 'orders', 'wages':
        admin.fill(topic, [topic])
    allow(secure, 'read', '--topic', 'orders')
    allow(secure, 'describe', '--topic', 'wages')
    allow(secure, 'read', '--group', 'billing')
    assert Instance(anna).subscribe('orders').values(1) == ['orders']
    for instance in Instance(anna).assign('wages', 0), Instance(anna, group='payroll').subscribe('orders'):
        assert poll(instance.read, SECONDS, fits=lambda response: response.text != '[]').error == 40301


def test_an_instance_serves_only_the_user_who_created_it(secure: Broker) -> None:
    instance = Instance(Http.of(secure)).subscribe('wages')
    for method, path in ('GET', '/records'), ('DELETE', ''):
        assert [instance.http.as_user(login).call(method, path).error for login in (ANNA, 'dev:wrong', '')] == [40403, 40101, 40101]
    instance.close()


def test_the_proxy_calls_the_registry_as_the_user(secure: Broker) -> None:
    admin = Http.of(secure)
    anna = admin.as_user(ANNA)
    registry = admin.at(secure.schema_registry_url)
    assert admin.produce('wages', [{'value': 1}], 'avro', value_schema='"int"').status == 200
    allow(secure, 'read', '--topic', 'orders')
    assert anna.produce('orders', [{'value': 'a'}], 'avro', value_schema='"string"').status >= 400
    assert registry.get('/subjects') == ['wages-value']
    allow(secure, 'write', '--topic', 'orders')
    assert anna.produce('orders', [{'value': 'a'}], 'avro', value_schema='"string"').status == 200
    assert '"error_code":200' not in anna.v3().call('POST', '/topics/orders/records', {'value': {'subject': 'wages-value', 'data': 1}}).text
    assert registry.as_user(ANNA).get('/subjects') == ['orders-value']


@pytest.mark.parametrize('headers', FOREIGN.values(), ids=FOREIGN)
def test_both_ports_refuse_foreign_pages_and_hosts(broker: Broker, proxy: Http, headers: dict[str, str]) -> None:
    registry = Http(str(broker.schema_registry_url), content_type='application/json')
    responses = [proxy.call('GET', '/topics', headers=headers), proxy.call('OPTIONS', '/topics/orders', headers=headers),
                 proxy.call('POST', '/topics/orders', {'records': [{'value': 'AA=='}]}, headers),
                 registry.call('GET', '/subjects', headers=headers), registry.call('POST', '/subjects/a/versions', {'schema': '"int"'}, headers)]
    assert [(response.status, response.headers['Access-Control-Allow-Origin']) for response in responses] == [(403, None)] * 5
    assert (proxy.get('/topics/orders/partitions/0/offsets')['end_offset'], registry.get('/subjects')) == (0, [])


def test_both_ports_serve_their_own_names_and_those_of_services() -> None:
    with Broker({'odradek.http.hosts': 'kafka.example'}, schema_registry=True, rest_proxy=True) as broker:
        for port in Http.of(broker), Http(str(broker.schema_registry_url)):
            for host in 'localhost:8082', '[::1]:8082', 'kafka.example', 'rest-proxy:8082':
                assert port.call('GET', '/', headers={'Host': host}).status == 200, host
            assert port.call('GET', '/', headers={'Host': 'rest-proxy:8082', 'User-Agent': 'Mozilla/5.0'}).status == 403


def test_an_allowed_origin_may_use_the_proxy_and_nothing_else() -> None:
    with Broker({'odradek.rest.proxy.allowed.origins': PAGE}, 'orders', secure=True, schema_registry=True, rest_proxy=True) as broker:
        proxy = Http.of(broker)
        page = {'Origin': PAGE, 'Sec-Fetch-Site': 'cross-site'}
        preflight = proxy.as_user('').call('OPTIONS', '/topics/orders', headers={**page, 'Access-Control-Request-Method': 'POST'})
        assert 'POST' in preflight.headers['Access-Control-Allow-Methods'] and 'Authorization' in preflight.headers['Access-Control-Allow-Headers']
        responses = [preflight, proxy.call('POST', '/topics/orders', {'records': [{'value': 1}]}, {**page, 'Content-Type': media_type('json')}),
                     proxy.as_user('').call('GET', '/topics', headers=page), proxy.call('GET', '/topics', headers={'Origin': PAGE + '1'}),
                     proxy.at(broker.schema_registry_url).call('GET', '/subjects', headers=page)]
        assert [(response.status, response.headers['Access-Control-Allow-Origin']) for response in responses] == [
            (204, PAGE), (200, PAGE), (401, PAGE), (403, None), (403, None)]
        assert proxy.call('GET', '/topics', headers={**page, 'Host': 'shop.example'}).status == 403


def test_only_a_listed_origin_may_use_the_login_that_the_browser_has_stored() -> None:
    with Broker({'odradek.rest.proxy.allowed.origins': PAGE + ',*'}, rest_proxy=True) as broker:
        for method in 'OPTIONS', 'GET':
            responses = [Http.of(broker).call(method, '/topics', headers={'Origin': origin}) for origin in (PAGE, 'https://shop.example')]
            assert [(each.status < 300, each.headers['Access-Control-Allow-Credentials']) for each in responses] == [(True, 'true'), (True, None)]
