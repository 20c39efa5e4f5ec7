"""Brokers of the Python package restart, refuse mistakes, show their logs and end with their test. ../lifecycle.js has the same for Node.js."""
import os
import re
import shutil
import signal
import subprocess
import sys
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

import odradek
import pytest
from odradek.testing import Broker, BrokerError, Cluster

README = Path(__file__).parents[4] / 'packaging/python/README.md'
SECONDS = 60


def command(broker: Broker | Cluster, *words: str, text: str = '') -> str:
    return subprocess.run([odradek.PROGRAM, *words, '-b', str(broker.bootstrap_servers)], input=text, stdout=subprocess.PIPE, text=True, check=True,
                          timeout=SECONDS).stdout


def records(broker: Broker | Cluster, *options: str) -> list[str]:
    return command(broker, 'consume', 'orders', '-o', 'start', '-e', *options).split()


def run_pytest(folder: Path, source: str) -> subprocess.CompletedProcess[str]:
    (folder / 'test_inner.py').write_text(source)
    return subprocess.run([sys.executable, '-m', 'pytest', '-q', '-p', 'no:cacheprovider'], cwd=folder, capture_output=True, text=True, check=False,
                          timeout=2 * SECONDS)


def soon(condition: Callable[[], bool]) -> bool:
    deadline = time.monotonic() + SECONDS
    while not condition() and time.monotonic() < deadline:
        time.sleep(0.02)
    return condition()


@pytest.mark.parametrize('make', [Broker, Cluster])
def test_restart_keeps_ports_records_and_offsets(make: Any) -> None:
    with make(topics=['orders', 'deleted'], settings={'offsets.topic.num.partitions': 1}) as broker:
        address = broker.bootstrap_servers
        command(broker, 'topic', 'delete', 'deleted')
        for name, end in ('stopped', broker.stop), ('killed', broker.kill):
            command(broker, 'produce', 'orders', text=name + '\n')
            assert records(broker, '-g', 'readers') == [name]
            end()
            assert broker.start().bootstrap_servers == address
        assert records(broker.restart()) == ['stopped', 'killed']
        assert 'deleted' not in command(broker, 'topic', 'list')
    with broker:
        assert records(broker) == []


def test_restart_keeps_the_login() -> None:
    with Broker(secure=True) as broker:
        before = broker.librdkafka
        assert broker.restart().librdkafka == before


def test_restart_keeps_listeners_of_its_own() -> None:
    settings = {'listeners': ['HOST://127.0.0.2:0', 'OTHER://127.0.0.1:0'], 'listener.security.protocol.map': 'HOST:PLAINTEXT,OTHER:PLAINTEXT'}
    with Broker(settings, topics='orders', memory=True) as broker:
        assert str(broker.restart().bootstrap_servers).startswith('127.0.0.2:')
        assert len(set(re.findall(r'Listener (?:HOST|OTHER) on \S+', broker.log()))) == 2
        assert records(broker) == []


def test_nodes_start_one_by_one_after_an_outage() -> None:
    with Cluster(topics='orders:1:3') as cluster:
        command(cluster, 'produce', 'orders', text='before\n')
        for node in 1, 2, 3:
            cluster.kill(node)
        for node in 1, 2, 3:
            cluster.start(node)
        assert records(cluster) == ['before']


@pytest.mark.parametrize('make', [Broker, Cluster])
@pytest.mark.parametrize(('arguments', 'message'), [
    ({'topics': 'orders:6:4'}, '4 replicas need as many brokers'),
    ({'topics': 'no such name'}, 'Topic name is invalid'),
    ({'topics': 'orders:1:1:compacted'}, 'cleanup.policy'),
    ({'settings': {'num.partitons': 3}}, 'did you mean num.partitions'),
    ({'settings': {'offsets.topic.replication.factor': 4}}, 'offsets.topic.replication.factor'),
])
def test_mistake_is_an_error(make: Any, arguments: dict[str, Any], message: str) -> None:
    with pytest.raises(BrokerError, match=message):
        make(**arguments).start()


def test_mistake_is_only_logged_if_not_strict() -> None:
    with Broker({'num.partitons': 3}, strict=False) as broker:
        assert 'Unknown property num.partitons' in broker.log()


FAILING_TESTS = """
from odradek.testing import Broker
def test_passes(odradek_broker): pass
def test_with_fixture(odradek_broker): assert False
def test_with_its_own():
    with Broker({'node.id': 7}): assert False
def test_without_a_broker(): assert False
"""


def test_failed_test_shows_the_log(tmp_path: Path) -> None:
    _, with_fixture, with_its_own, without = re.split(r'_+ test_with\w+ _+\n', run_pytest(tmp_path, FAILING_TESTS).stdout)
    assert 'Topics, groups and transactions of Odradek' in with_fixture and 'Kafka Server started' not in with_fixture
    assert re.findall(r'nodeId=(\d)', with_its_own) == ['7']
    assert 'Odradek' not in without


INTERRUPTED_TEST = """
import os, signal, sys
from odradek.testing import Broker, Cluster
signal.signal(signal.SIGINT, lambda *_: None)  # as a debugger does
broker, paused, dead, stopped = Broker().start(), Cluster().start(), Cluster(2).start(), Broker().start()
os.killpg(0, signal.SIGINT)
paused.pause()
dead.kill()
stopped.stop()
print(broker.bootstrap_servers, flush=True)
sys.stdin.read()
"""


def test_brokers_survive_ctrl_c_but_not_their_test(tmp_path: Path) -> None:
    with subprocess.Popen([sys.executable, '-c', INTERRUPTED_TEST], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, start_new_session=True,
                          env={**os.environ, 'TMPDIR': str(tmp_path)}) as test:
        assert test.stdout
        subprocess.run([odradek.PROGRAM, 'topic', 'list', '-b', test.stdout.readline().strip()], check=True, timeout=SECONDS)
        assert any(tmp_path.iterdir())
        os.killpg(test.pid, signal.SIGKILL)
    # The directory is removed only after the last node has ended.
    assert soon(lambda: not any(tmp_path.iterdir()))


KILLED_TEST = """
import os
from odradek.testing import Broker
print(Broker().start().log(), flush=True)
os.kill(os.getpid(), 9)
"""


def test_broker_uses_a_ram_disk_that_has_room() -> None:
    log = subprocess.run([sys.executable, '-c', KILLED_TEST], stdout=subprocess.PIPE, text=True, env={**os.environ, 'TMPDIR': ''}, check=False,
                         timeout=SECONDS).stdout
    [folder] = re.findall(r'Data in (.*/odradek-[^/]+)/', log)
    assert folder.startswith('/dev/shm/') == (shutil.disk_usage('/dev/shm').free >= 1 << 30)
    assert soon(lambda: not os.path.exists(folder))


@pytest.mark.parametrize('source', re.findall(r'```python\n(.*?)```', README.read_text(), re.DOTALL), ids=lambda _: 'block')
def test_example_of_the_readme(source: str, tmp_path: Path) -> None:
    if 'def test_' in source:
        done = run_pytest(tmp_path, source)
        assert done.returncode == 0, done.stdout
    else:
        subprocess.run([sys.executable, '-c', source], check=True, timeout=2 * SECONDS)
