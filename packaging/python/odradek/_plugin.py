"""The options, fixtures and hooks for pytest, which finds them through odradek.testing."""
import contextlib
import os
import warnings
from typing import Any, Dict, Generator, Iterator, Optional, Tuple

import pytest

from odradek import _mode, _releases
from odradek._arguments import Folder
from odradek._brokers import Broker, attach
from odradek._fresh import ISOLATIONS, FreshBroker
from odradek._matrix import MatrixVerdict
from odradek._program import Program, last_lines
from odradek._scratch import Scratch
from odradek.controls import BrokerError

MATRIX = '_odradek_matrix'


def pytest_addoption(parser: Any) -> None:
    group = parser.getgroup('odradek', 'Kafka brokers for tests')
    group.addoption('--odradek-as-version', metavar='RELEASES', action='append',
                    help='Run each test that uses a broker once for each of these releases of Apache Kafka, such as 2.8,3.9,4.4')
    group.addoption('--odradek-no-require-clients', action='store_true',
                    help='Pass even if no client has produced, fetched or joined a group on one of these releases')
    group.addoption('--odradek-attach', action='store_true',
                    help='The fixtures use the running broker at $ODRADEK_BOOTSTRAP and $ODRADEK_HTTP. odradek_fresh_broker deletes its data')
    parser.addini('odradek_as_version', 'The default of --odradek-as-version', type='args')
    parser.addini('odradek_require_clients', 'If false, as with --odradek-no-require-clients', type='bool', default=True)
    parser.addini('odradek_seed', 'A folder with the data that the brokers of the fixtures start with, relative to the rootdir')
    parser.addini('odradek_isolate_consumers', 'After which tests odradek_fresh_broker moves to another port if consumers are still open: '
                  'failed (the default), all or none', default='failed')


def pytest_configure(config: Any) -> None:
    config.addinivalue_line('markers', 'odradek_seed(folder): odradek_fresh_broker starts with the data of this folder, relative to the rootdir')
    if config.getini('odradek_isolate_consumers') not in ISOLATIONS:
        raise pytest.UsageError('odradek_isolate_consumers is %r; it takes %s' % (config.getini('odradek_isolate_consumers'), ', '.join(ISOLATIONS)))
    given = config.getoption('odradek_as_version', None)
    try:
        releases = _releases.choose(given and ','.join(given), ','.join(config.getini('odradek_as_version')))
    except ValueError as error:
        raise pytest.UsageError(str(error)) from None
    outer, _releases.matrix = _releases.matrix, releases
    config.add_cleanup(lambda: setattr(_releases, 'matrix', outer))
    if _has_own_matrix() and not hasattr(config, 'workerinput'):
        config.pluginmanager.register(MatrixVerdict(config))


def _has_own_matrix() -> bool:
    """Inside `odradek run` the tests keep their ids, and that command prints the table."""
    return bool(_releases.matrix) and not os.environ.get(_releases.VARIABLE)


def pytest_generate_tests(metafunc: Any) -> None:
    if _has_own_matrix() and MATRIX in metafunc.fixturenames:
        metafunc.parametrize(MATRIX, _releases.matrix, ids='kafka-{}'.format, indirect=True, scope='session')


def pytest_itemcollected(item: Any) -> None:
    if hasattr(item, 'callspec') and MATRIX in item.callspec.params:
        item.user_properties.append((_releases.PROPERTY, item.callspec.params[MATRIX]))
    elif _has_own_matrix() and len(_releases.matrix) == 1 and MATRIX in getattr(item, 'fixturenames', ()):
        item.user_properties.append((_releases.PROPERTY, _releases.matrix[0]))  # pytest does not parametrize unittest.TestCase


def pytest_runtest_setup(item: Any) -> None:
    fixtures = set(getattr(item, 'fixturenames', ()))
    if item.get_closest_marker('odradek_seed') and 'odradek_fresh_broker' not in fixtures and fixtures & {'odradek_broker', 'odradek_secure_broker'}:
        raise BrokerError('the marker odradek_seed needs odradek_fresh_broker. For a broker of the session, set odradek_seed in the configuration of pytest')


@pytest.fixture(scope='session')
def odradek_settings() -> Dict[str, object]:
    """Broker properties for the other fixtures."""
    return {}


@pytest.fixture(scope='session')
def odradek_schema_registry() -> bool:
    """Whether the brokers of the other fixtures have one."""
    return False


@pytest.fixture(scope='session')
def odradek_rest_proxy() -> bool:
    """Whether the brokers of the other fixtures have one."""
    return False


@pytest.fixture(scope='session')
def odradek_seed(pytestconfig: Any) -> Optional[Folder]:
    """The folder with the data that the brokers of the other fixtures start with."""
    return pytestconfig.getini('odradek_seed') or None


@pytest.fixture(scope='session')
def _odradek_matrix(request: Any) -> Optional[str]:
    return request.param if hasattr(request, 'param') else _releases.default()


@pytest.fixture(scope='session')
def odradek_release(_odradek_matrix: Optional[str]) -> Optional[str]:
    """The release of Apache Kafka that the brokers of the other fixtures act as, such as '2.8'; None if none was chosen."""
    return _odradek_matrix


def _arguments_for(request: Any, settings: Dict[str, object], schema_registry: bool, rest_proxy: bool, seed: Optional[Folder],
                   release: Optional[str]) -> Dict[str, Any]:
    """Not a fixture of the session: it would give all brokers the values of the first test, though each folder may have its own conftest.py."""
    tested = [request.getfixturevalue(MATRIX)] if MATRIX in request.fixturenames else _releases.matrix
    if _releases.matrix and tested != [release]:
        raise BrokerError('this run tests %s, but your own fixture odradek_release returns %s: remove it' % (','.join(_releases.matrix), release))
    return {'settings': settings, 'schema_registry': schema_registry, 'rest_proxy': rest_proxy,
            'seed': seed and os.path.join(request.config.rootpath, seed), 'as_version': release}


def _attached(arguments: Dict[str, Any]) -> Program:
    """To the broker that the variables of `odradek run` name."""
    bootstrap, urls = _mode.running_broker('--odradek-attach', arguments.get('secure', False), arguments['schema_registry'], arguments['rest_proxy'])
    if arguments['as_version'] not in (None, os.environ.get(_releases.VARIABLE)):
        raise BrokerError('--odradek-attach cannot make a running broker act as %s: choose the release where the broker starts' % arguments['as_version'])
    for name in 'settings', 'seed':
        if arguments[name]:
            warnings.warn('--odradek-attach does not apply odradek_%s: start the broker with the same' % name, RuntimeWarning, stacklevel=1)
    broker = attach(bootstrap, *urls)
    broker.as_version = arguments['as_version']
    broker.schema_registry_url = os.environ.get('ODRADEK_SCHEMA_REGISTRY')
    broker.rest_proxy_url = os.environ.get('ODRADEK_REST_PROXY')
    broker._take_login_of_environment()
    return broker


def _broker_for(request: Any, fixture: str, arguments: Dict[str, Any]) -> Program:
    """It has not started yet, and ends with the fixture of `request`."""
    broker = _attached(arguments) if request.config.getoption('odradek_attach', None) else Broker(**arguments)
    broker._fixture = fixture
    request.addfinalizer(broker.close)
    return broker


def _started(request: Any, arguments: Dict[str, Any]) -> Program:
    broker = _broker_for(request, request.fixturename, arguments)
    broker._revive()
    broker._begin_test_log()
    return broker


@pytest.fixture(scope='session')
def odradek_broker(request: Any, odradek_settings: Any, odradek_schema_registry: Any, odradek_rest_proxy: Any, odradek_seed: Any,
                   odradek_release: Any) -> Program:
    """A broker for the session."""
    return _started(request, _arguments_for(request, odradek_settings, odradek_schema_registry, odradek_rest_proxy, odradek_seed, odradek_release))


@pytest.fixture(scope='session')
def odradek_secure_broker(request: Any, odradek_settings: Any, odradek_schema_registry: Any, odradek_rest_proxy: Any, odradek_seed: Any,
                          odradek_release: Any) -> Program:
    """A broker for the session, with TLS and a login."""
    arguments = _arguments_for(request, odradek_settings, odradek_schema_registry, odradek_rest_proxy, odradek_seed, odradek_release)
    return _started(request, {**arguments, 'secure': True})


@pytest.fixture(scope='session')
def _odradek_fresh(request: Any, odradek_settings: Any, odradek_schema_registry: Any, odradek_rest_proxy: Any, odradek_seed: Any,
                   odradek_release: Any) -> FreshBroker:
    if request.config.getoption('odradek_attach', None):
        _mode.refuse_workers('--odradek-attach')
    arguments = _arguments_for(request, odradek_settings, odradek_schema_registry, odradek_rest_proxy, odradek_seed, odradek_release)
    return FreshBroker(_broker_for(request, 'odradek_fresh_broker', arguments), request.config.getini('odradek_isolate_consumers'))


@pytest.fixture
def odradek_fresh_broker(request: Any, _odradek_fresh: FreshBroker, odradek_settings: Any, odradek_schema_registry: Any,
                         odradek_rest_proxy: Any, odradek_release: Any) -> Iterator[Program]:
    """A broker that is as at its start.  Tests share it, and it is reset before each.  A test with the marker odradek_seed gets its own."""
    marker = request.node.get_closest_marker('odradek_seed')
    if marker is None:
        request.node._odradek_fresh = _odradek_fresh
        yield _odradek_fresh.begin_test()
        _odradek_fresh.end_test(request.node.nodeid)
        return
    if len(marker.args) != 1 or marker.kwargs:
        raise TypeError("the marker takes one folder, or None: @pytest.mark.odradek_seed('tests/seed')")
    if request.config.getoption('odradek_attach', None):
        raise BrokerError('--odradek-attach cannot give a running broker the seed of a marker: leave these tests out with -m "not odradek_seed"')
    yield _started(request, _arguments_for(request, odradek_settings, odradek_schema_registry, odradek_rest_proxy, marker.args[0], odradek_release))


def _sections(item: Any, error: str) -> Iterator[Tuple[str, str]]:
    """For the report of a failed test."""
    attached = {value: 0 for value in (getattr(item, 'funcargs', None) or {}).values() if isinstance(value, Program)}
    for program, offset in {**attached, **(Program._of_this_test or {})}.items():
        with contextlib.suppress(BrokerError):  # the report of a container that hangs has its log so far
            program._sync()
        log = program._read_log(offset)
        if program._fixture and program._fixture not in getattr(item, 'fixturenames', []) and not log:
            continue  # of other tests
        if program._fixture and offset and program._home is None:
            continue  # of the previous release
        name = 'Odradek on %s' % (program.bootstrap_servers or 'no port')
        if program._process and not program._runs():
            log = log or program._read_log(0)  # it has died before this test
        if log:
            yield 'Captured log of ' + name, last_lines(log)
        summary = program.summary() if program._runs() else program._last_summary
        if summary not in error:  # a wait that has timed out has told it already
            yield 'Topics, groups and transactions of ' + name, summary


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_protocol() -> Iterator[None]:
    running = [each for each in list(Scratch._current.running) if isinstance(each, Program)] if Scratch._current else []
    outer, Program._of_this_test = Program._of_this_test, {program: program._log_size() for program in running}
    yield
    Program._of_this_test = outer


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item: Any, call: Any) -> Generator[None, Any, None]:
    report = (yield).get_result()
    # A skip or an expected failure does not count: a suite that passes keeps its port, because its tests may share clients.
    if not report.failed:
        return
    report.sections.extend(_sections(item, str(call.excinfo.value) if call.excinfo and call.excinfo.errisinstance(BrokerError) else ''))
    fresh = getattr(item, '_odradek_fresh', None)
    if fresh:
        fresh.has_failed = True
        if fresh.note:
            report.sections.append(('Open consumers of an earlier test', fresh.note))
