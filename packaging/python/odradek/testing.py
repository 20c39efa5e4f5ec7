"""Brokers for tests: on free ports of loopback, with their data in a temporary directory, ended with the test.

    with odradek.testing.Broker() as broker:
        KafkaProducer(bootstrap_servers=broker.bootstrap_servers)
        broker.restart()  # on the same port, with the same data

    with odradek.testing.Broker(secure=True) as broker:  # TLS, and a user who logs in
        KafkaProducer(**broker.kafka_python)

    with odradek.testing.Cluster(brokers=3) as cluster:
        cluster.kill(2)

    broker.faults.fail('produce', error='NOT_LEADER_OR_FOLLOWER', times=3)
    broker.clock.advance(days=8)
    broker.reset()
    broker.send('orders', 'a')
    broker.await_records('invoices', 1)

With pytest the fixtures `odradek_broker` and `odradek_secure_broker` are one each for the session, and `odradek_fresh_broker` is one that is
reset before each test.  Their settings are what the fixture `odradek_settings` returns, which a conftest.py may define anew; so it may
`odradek_schema_registry`, to return True.  A test that fails shows the logs of its brokers.
"""
from typing import Any, Dict, Generator, Iterator, List, Tuple

from odradek import PROGRAM as PROGRAM
from odradek._brokers import Attached as Attached
from odradek._brokers import Broker as Broker
from odradek._brokers import Cluster as Cluster
from odradek._brokers import attach as attach
from odradek._program import Login as Login
from odradek._program import Program, last_lines
from odradek._program import Topics as Topics
from odradek._records import Record as Record
from odradek._scratch import Scratch
from odradek.controls import BrokerError as BrokerError
from odradek.controls import Clock as Clock
from odradek.controls import Faults as Faults
from odradek.controls import Tap as Tap

try:
    import pytest
except ImportError:
    pytest = None  # type: ignore[assignment]


def _log_sections(fixtures: List[str]) -> Iterator[Tuple[str, str]]:
    """For the report of a failed test."""
    for program, offset in (Program._of_this_test or {}).items():
        during = program._read_log(offset)
        if program._fixture and program._fixture not in fixtures and not during:
            continue  # of other tests
        text = program.log()
        if len(text) > len(during):
            text = '%s--- this test begins here ---\n%s' % (text[:len(text) - len(during)], during)
        yield 'Captured log of Odradek on %s' % (program.bootstrap_servers or 'no port'), last_lines(text)


if pytest:

    @pytest.fixture(scope='session')
    def odradek_settings() -> Dict[str, object]:
        """Broker properties for the other fixtures."""
        return {}

    @pytest.fixture(scope='session')
    def odradek_schema_registry() -> bool:
        """Whether the brokers of the other fixtures have one."""
        return False

    @pytest.fixture(scope='session')
    def odradek_broker(odradek_settings: Dict[str, object], odradek_schema_registry: bool) -> Iterator[Broker]:
        """A broker for the session."""
        with Broker(odradek_settings, schema_registry=odradek_schema_registry) as broker:
            broker._fixture = 'odradek_broker'
            yield broker

    @pytest.fixture(scope='session')
    def odradek_secure_broker(odradek_settings: Dict[str, object], odradek_schema_registry: bool) -> Iterator[Broker]:
        """A broker for the session, with TLS and a login."""
        with Broker(odradek_settings, secure=True, schema_registry=odradek_schema_registry) as broker:
            broker._fixture = 'odradek_secure_broker'
            yield broker

    @pytest.fixture(scope='session')
    def _odradek_reused_broker(odradek_settings: Dict[str, object], odradek_schema_registry: bool) -> Iterator[Broker]:
        with Broker(odradek_settings, schema_registry=odradek_schema_registry) as broker:
            broker._fixture = 'odradek_fresh_broker'
            yield broker

    @pytest.fixture
    def odradek_fresh_broker(_odradek_reused_broker: Broker) -> Broker:
        """A broker that is as at its start.  It is one for the session, and is reset before each test."""
        _odradek_reused_broker.reset()
        return _odradek_reused_broker

    @pytest.hookimpl(hookwrapper=True)
    def pytest_runtest_protocol() -> Iterator[None]:
        running = list(Scratch._current.running) if Scratch._current else []
        outer, Program._of_this_test = Program._of_this_test, {program: program._log_size() for program in running}
        yield
        Program._of_this_test = outer

    @pytest.hookimpl(hookwrapper=True)
    def pytest_runtest_makereport(item: Any) -> Generator[None, Any, None]:
        report = (yield).get_result()
        if report.failed:
            report.sections.extend(_log_sections(getattr(item, 'fixturenames', [])))
