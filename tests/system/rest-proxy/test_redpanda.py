"""`rpk redpanda start` serves Redpanda's registry, proxy and admin API."""
import contextlib
import json
import subprocess
from collections.abc import Iterator
from pathlib import Path

import harness
import odradek
from proxy_steps import SECONDS, Http
from waiting import poll


@contextlib.contextmanager
def redpanda(folder: Path, *flags: str) -> Iterator[list[Http]]:
    """The registry, the proxy and the admin API."""
    ports = harness.free_ports(4)
    kafka, registry, proxy, admin = ([{'address': '127.0.0.1', 'port': port}] for port in ports)
    (folder / 'redpanda.yaml').write_text(json.dumps({
        'redpanda': {'kafka_api': kafka, 'admin': admin, 'data_directory': str(folder / 'data')},
        'schema_registry': {'schema_registry_api': registry}, 'pandaproxy': {'pandaproxy_api': proxy}}))
    log = folder / 'log'
    words = [odradek.PROGRAM, 'rpk', 'redpanda', 'start', '--mode', 'dev-container', '--config', str(folder / 'redpanda.yaml'), *flags]
    with log.open('w') as output, subprocess.Popen(words, env={'RP_BOOTSTRAP_USER': 'ann:secret'}, stdout=output, stderr=output) as process:
        try:
            assert poll(lambda: 'Kafka Server started' in log.read_text(), SECONDS), log.read_text()
            yield [Http(f'http://127.0.0.1:{port}', content_type='application/json') for port in ports[1:]]
        finally:
            process.terminate()


def test_the_three_services_work_and_the_data_lie_in_the_data_directory(tmp_path: Path) -> None:
    with redpanda(tmp_path) as (registry, proxy, admin):
        assert proxy.produce('orders', [{'value': 7}], 'avro', value_schema='"int"').json['offsets'][0]['offset'] == 0
        assert registry.get('/subjects') == ['orders-value']
        assert admin.get('/v1/status/ready') == {'status': 'ready'}
        (broker,) = admin.get('/v1/brokers')
        assert admin.get(f'/v1/brokers/{broker["node_id"]}')['is_alive']
        health = admin.get('/v1/cluster/health_overview')
        assert (health['is_healthy'], health['all_nodes']) == (True, [broker['node_id']])
        assert admin.call('GET', '/').status == 404
        assert admin.call('GET', '/v1/brokers', headers={'Host': 'printer.local'}).status == 403
    assert (tmp_path / 'data' / 'orders-0').is_dir()


def test_with_logins_only_the_probes_are_open_and_nobody_creates_a_user(tmp_path: Path) -> None:
    with redpanda(tmp_path, '--set', 'redpanda.enable_sasl=true', '--set', 'redpanda.superusers=[ann]') as (registry, proxy, admin):
        assert admin.get('/v1/cluster/health_overview')['is_healthy']
        for service, path in (registry, '/subjects'), (proxy, '/topics'), (admin, '/v1/security/users'):
            assert [service.as_user(login).call('GET', path).status for login in ('', 'ann:wrong', 'ann:secret')] == [401, 401, 200], path
        assert admin.call('POST', '/v1/security/users', {'username': 'ben', 'password': 'b'}).status == 404
        assert admin.as_user('ann:secret').get('/v1/security/users') == ['ann']
