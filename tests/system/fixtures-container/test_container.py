"""What only a fixture in a container can get wrong: its end, its image, its ports and its files."""
import json
import os
import re
import shutil
import signal
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path

import harness
import odradek
import pytest
from confluent_kafka import Producer
from odradek.testing import Broker, BrokerError, Cluster
from waiting import poll

PACKAGING = Path(__file__).parents[3] / 'packaging'
SECONDS = 120
# Each starts a broker and stops it, pauses a cluster, prints a line, and waits for the end of its input.
TESTS = {
    'python': [sys.executable, '-c', """
import os, sys
from odradek.testing import Broker, Cluster
broker = Broker().start()
broker.stop()
Cluster(2).start().pause()
if os.fork():  # the child outlives a killed parent
    print('ready', flush=True)
sys.stdin.read()
"""],
    'node': ['node', '-e', """
const { startBroker, startCluster } = require('odradek')
startBroker().then(async broker => {
  await broker.stop()
  await (await startCluster({ brokers: 2 })).pause()
  console.log('ready')
  process.stdin.resume().on('end', () => process.exit())
})
"""]}


def engine(*words: str) -> str:
    return subprocess.check_output([os.environ['ODRADEK_CONTAINER_ENGINE'], *words], text=True, timeout=SECONDS)


def containers_of(process: int) -> list[str]:
    return engine('ps', '-aq', '--filter', f'label=io.odradek.fixture={process}').split()


def soon(condition: Callable[[], object]) -> None:
    assert poll(condition, SECONDS, 0.2)


@pytest.fixture(params=TESTS)
def colleague(request: pytest.FixtureRequest, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> list[str]:
    """The command of a test whose package has no program, as on a Mac."""
    for source in 'python/odradek', 'npm':
        shutil.copytree(PACKAGING / source, tmp_path / 'odradek', dirs_exist_ok=True, ignore=shutil.ignore_patterns('bin'))
    for name in 'PYTHONPATH', 'NODE_PATH':
        monkeypatch.setenv(name, str(tmp_path))
    monkeypatch.delenv('ODRADEK_FIXTURES')
    return TESTS[request.param]


def failure_of(command: list[str], **variables: str) -> str:
    with subprocess.Popen(command, env={**os.environ, **variables}, stdin=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True) as test:
        said = test.communicate(timeout=SECONDS)[1]
    assert test.returncode != 0
    assert not containers_of(test.pid)
    return said


@pytest.mark.parametrize('kill', [os.kill, os.killpg])
def test_no_container_outlives_a_killed_test(colleague: list[str], kill: Callable[[int, int], None]) -> None:
    with subprocess.Popen(colleague, stdin=subprocess.PIPE, stdout=subprocess.PIPE, start_new_session=True) as test:
        assert test.stdout
        assert test.stdout.readline() == b'ready\n'
        found = json.loads(engine('inspect', *containers_of(test.pid)))
        assert [each['Mounts'] for each in found] == [[], []]
        assert {port['HostIp'] for each in found for ports in each['NetworkSettings']['Ports'].values() for port in ports or []} == {'127.0.0.1'}
        kill(test.pid, signal.SIGKILL)
        soon(lambda: not containers_of(test.pid))


def test_no_container_outlives_a_test_that_is_killed_during_the_start(colleague: list[str]) -> None:
    with subprocess.Popen(colleague, stdin=subprocess.PIPE, start_new_session=True) as test:
        soon(lambda: containers_of(test.pid))
        os.killpg(test.pid, signal.SIGKILL)
    soon(lambda: not containers_of(test.pid))


def test_no_container_outlives_the_runner_of_its_worker(colleague: list[str]) -> None:
    runner = "console.log(require('child_process').spawn(process.argv[1], process.argv.slice(2), { stdio: [0, 1, 2, 'ipc'] }).pid + '')"
    with subprocess.Popen(['node', '-e', runner, '--', *colleague], env={**os.environ, 'PYTEST_XDIST_WORKER': 'gw0'}, stdin=subprocess.PIPE,
                          stdout=subprocess.PIPE) as test:
        assert test.stdout
        worker = int(test.stdout.readline())
        assert test.stdout.readline() == b'ready\n'
        test.kill()
        soon(lambda: not containers_of(worker))


def test_errors_name_the_way_out(colleague: list[str]) -> None:
    missing = failure_of(colleague, ODRADEK_IMAGE='localhost/odradek-missing')
    assert 'odradek-missing is missing' in missing and 'unset ODRADEK_IMAGE' in missing and 'build -f docker/Dockerfile -t odradek .' in missing
    assert 'no-engine is not installed' in failure_of(colleague, ODRADEK_CONTAINER_ENGINE='no-engine')
    assert "ODRADEK_FIXTURES is 'docker'" in failure_of(colleague, ODRADEK_FIXTURES='docker')
    assert 'no program for this machine' in failure_of(colleague, ODRADEK_FIXTURES='program')


def test_the_engine_with_the_image_is_taken_and_an_old_image_is_named(colleague: list[str], tmp_path: Path) -> None:
    for name, script in ('docker', 'exit 1'), ('podman', '[ "$1" != run ] || { echo "no such command"; exit 2; }'):
        (tmp_path / name).write_text(f'#!/bin/sh\n{script}\n')
        (tmp_path / name).chmod(0o755)
    said = failure_of(colleague, PATH=f'{tmp_path}:{os.environ["PATH"]}', ODRADEK_CONTAINER_ENGINE='', ODRADEK_IMAGE='')
    assert 'no such command\nThe image odradek may be too old. Build it in a clone of Odradek: podman build' in said


def test_the_image_must_have_the_version_of_the_package(colleague: list[str], tmp_path: Path) -> None:
    (tmp_path / 'odradek/package.json').write_text('{"version": "99.0.0"}')
    (tmp_path / 'odradek-99.0.0.dist-info').mkdir()
    (tmp_path / 'odradek-99.0.0.dist-info/METADATA').write_text('Name: odradek\nVersion: 99.0.0\n')
    assert re.search(r'but this package is 99.0.0. .*Build it in a clone of Odradek 99.0.0: .* -t odradek:99.0.0 \.', failure_of(colleague))


def test_a_fixed_port_is_free_after_close() -> None:
    port = harness.free_ports(1)[0]
    for _ in range(2):
        with Broker({'listeners': f'PLAINTEXT://localhost:{port}'}) as broker:
            subprocess.run([odradek.PROGRAM, 'topic', 'create', 'new', '-b', f'localhost:{port}'], check=True, timeout=SECONDS)
            assert 'nobody outside' not in broker.log()
    assert not containers_of(os.getpid())


def test_a_cluster_keeps_its_registry_and_listeners_through_a_restart() -> None:
    with Cluster(2, {'listeners': 'PLAINTEXT://localhost:0'}, schema_registry=True) as cluster:
        before = cluster.bootstrap_servers, cluster.schema_registry_url
        cluster.restart()
        assert (cluster.bootstrap_servers, cluster.schema_registry_url) == before
        for url in str(cluster.schema_registry_url).split(','):
            assert json.loads(subprocess.check_output(['curl', '-sf', '--noproxy', '*', url + '/subjects'], timeout=SECONDS)) == []


def test_files_go_in_and_reports_come_out(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv('TOPIC', 'named')
    subprocess.run('openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=localhost -keyout key.pem -out ca.pem -addext subjectAltName=IP:127.0.0.1'.split(),
                   check=True, capture_output=True)
    for folder in 'my seed, café', 'reports':
        Path(folder).mkdir(mode=0o700)
    Path('my seed, café/orders.json').write_text((json.dumps({'text': 'x' * 500_000}) + '\n') * 5)
    settings = {'listeners': 'SSL://127.0.0.1:0', 'ssl.keystore.type': 'PEM', 'ssl.keystore.location': tmp_path / 'ca.pem',
                'odradek.ssl.key.location': 'key.pem', 'ssl.truststore.type': 'PEM', 'ssl.truststore.location': 'ca.pem',
                'odradek.test.report.dir': 'reports', 'config.providers': 'env',
                'config.providers.env.class': 'org.apache.kafka.common.config.provider.EnvVarConfigProvider'}
    with Broker(settings, topics='${env:TOPIC}', seed='my seed, café', strict=False) as broker:
        producer = Producer({**broker.librdkafka, 'security.protocol': 'SSL', 'ssl.ca.location': 'ca.pem', 'client.id': 'checkout', 'log_level': 0})
        assert set(producer.list_topics(timeout=SECONDS).topics) == {'named', 'orders'}
        assert 'loaded 5 records' in broker.log()
        Path('my seed, café/orders.json').rename('my seed, café/refunds.json')
        broker.reset()
        assert set(producer.list_topics(timeout=SECONDS).topics) == {'named', 'refunds'}
        broker.stop()
        assert 'checkout' in Path('reports/broker-1.json').read_text()
        Path('ca.pem').unlink()
        with pytest.raises(BrokerError, match=f'[ :"]{tmp_path}/ca.pem'):
            broker.start()


def test_a_removed_container_is_an_error() -> None:
    with Broker(secure=True, memory=True) as broker:
        assert 'ssl_context' in broker.aiokafka
        engine('kill', *containers_of(os.getpid()))
        with pytest.raises(BrokerError, match=r'container .* has ended.*reset\(\)'):
            broker.restart()


@pytest.mark.parametrize('kind', [Broker, Cluster])
def test_a_reset_replaces_a_removed_container(kind: type[Broker] | type[Cluster]) -> None:
    with kind(topics='orders:2', schema_registry=True, secure=True) as running:
        before = running.bootstrap_servers, running.schema_registry_url
        producer = Producer({**running.librdkafka, 'log_level': 0})
        for value in 'first', 'second':
            engine('kill', *containers_of(os.getpid()))
            running.reset()
            assert len(producer.list_topics('orders', SECONDS).topics['orders'].partitions) == 2
            running.send('orders', value, partition=1)
            assert [record.value for record in running.await_records('orders')] == [value.encode()]
        assert (running.bootstrap_servers, running.schema_registry_url) == before
    assert not containers_of(os.getpid())


@pytest.mark.parametrize('start', ['startBroker', 'startCluster'])
def test_a_reset_replaces_a_removed_container_in_node(start: str) -> None:
    script = '''
const { execSync } = require('child_process')
require(process.argv[1])[process.argv[2]]({ topics: 'orders:2' }).then(async running => {
  execSync(`$ODRADEK_CONTAINER_ENGINE kill $($ODRADEK_CONTAINER_ENGINE ps -q --filter label=io.odradek.fixture=${process.pid})`)
  await running.reset()
  await running.send('orders', 'again', { partition: 1 })
  console.log((await running.awaitRecords('orders')).length)
  await running.close()
})
'''
    assert subprocess.check_output(['node', '-e', script, PACKAGING / 'npm', start], text=True, timeout=SECONDS) == '1\n'
