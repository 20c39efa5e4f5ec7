"""What a broker and a cluster for tests share: the process, its log, its controls, and the configs of its clients."""
import asyncio
import functools
import os
import re
import shutil
import ssl
import subprocess
import sys
import tempfile
import time
import warnings
import weakref
from concurrent.futures import ThreadPoolExecutor
from typing import Any, Dict, Iterable, List, Mapping, NamedTuple, Optional, Set, Tuple, Union

from odradek import _mode, _records, _releases, program
from odradek._arguments import Folder, Topics, flag_of, http_url_of, seed_of, settings_of, text_of
from odradek._container import MESSAGE, Container
from odradek._groups import Group
from odradek._records import Headers, Record, Sent, Timestamp
from odradek._schemas import Encoding
from odradek._scratch import Scratch, may_use_ram_disk, remove_home
from odradek.controls import SEED_SECONDS, BrokerError, Clock, Duration, Faults, Ports, Tap, _wait, _wait_async

START_SECONDS = 30
STOP_SECONDS = 10
LOG_LINES = 100
ATTACH = _mode.VARIABLE + '=attach'
HTTP = re.compile(r'^(?:HTTP:|Health and metrics on) (\S+)$', re.MULTILINE)
REGISTRY = re.compile(r'^Schema registry on (\S+)$', re.MULTILINE)
REST_PROXY = re.compile(r'^REST proxy on (\S+)$', re.MULTILINE)
STARTED = re.compile(r'(Kafka Server|Cluster) started in .*\n')
LOGIN = re.compile(r"^ *export ODRADEK_USER=(\S+) ODRADEK_PASSWORD=(\S+) ODRADEK_CA='(.+)'\n", re.MULTILINE)
SEED_WARNING = re.compile(r'^(?:node \d+: )?\[[^]]*\] warning (Seed: (?!waiting for ).*)$', re.MULTILINE)
ROUTINE = re.compile(r'(node \d+: )?\[[^]]*\] (trace|debug|info) ')


class Login(NamedTuple):
    """What a client needs where `secure` is set."""

    user: str
    password: str
    authority: str  # the file with the certificate that clients trust, as PEM


@functools.lru_cache(maxsize=1)
def _sender_of(process_id: int) -> ThreadPoolExecutor:
    """One thread, so that records keep the order of the calls.  A forked process needs its own."""
    return ThreadPoolExecutor(1, 'odradek-send-%d' % process_id)


def last_lines(text: str) -> str:
    return ''.join(text.splitlines(keepends=True)[-LOG_LINES:])


class Program:
    """`odradek` with some arguments, ended with this process."""

    # The programs that the current test of pytest has run or used, each with the size of its log before the test.  None outside of tests.
    _of_this_test: Optional[Dict['Program', int]] = None
    _prefers_ram_disk = False
    _attached: 'weakref.WeakSet[Program]' = weakref.WeakSet()  # but for the fixtures of pytest, which share a running broker

    def __init__(self, settings: Optional[Mapping[str, object]], topics: Topics, secure: bool, strict: bool, log_level: str,
                 as_version: Optional[str], schema_registry: bool = False, seed: Optional[Folder] = None, rest_proxy: bool = False) -> None:
        if not isinstance(as_version, (str, type(None))):
            raise TypeError("as_version takes one release as a str, such as '2.8', not %r" % (as_version,))
        self.settings = settings_of(settings, topics)
        self.secure = flag_of('secure', secure)
        self.strict = flag_of('strict', strict)
        self.log_level = log_level
        self.as_version = as_version
        self.schema_registry = flag_of('schema_registry', schema_registry)
        self.rest_proxy = flag_of('rest_proxy', rest_proxy)
        self.seed = seed_of(seed)
        self.bootstrap_servers: Optional[str] = None
        self.schema_registry_url: Optional[str] = None  # of a cluster: one for each broker, separated by commas
        self.rest_proxy_url: Optional[str] = None  # of a cluster: that of the first broker
        self._rest_proxy_urls = ''
        self.http_urls: List[str] = []  # of the console and the JSON API, one for each broker
        self.login: Optional[Login] = None  # if it is secure
        self.http_login: Optional[Tuple[str, str]] = None  # user and password for the controls, where `settings` ask for a login
        self._taps: List[Tap] = []  # since the last reset
        self._down: Set[int] = set()  # nodes that have ended or hang
        self._process: Union[None, subprocess.Popen[bytes], Container] = None
        self._container: Optional[Container] = None  # from the first start until close()
        self._is_in_container = False
        self._attached_as: Optional[List[str]] = None  # the arguments that a running broker stands in for
        self._owner: Optional[int] = None
        self._home: Optional[str] = None  # has the data and the log, from the first start until close()
        self._has_served = False  # since the home was made
        self._last_log = ''  # after close()
        self._last_summary = ''  # after a close() that an exception in a test has caused
        self._fixture: Optional[str] = None

    def _runs(self) -> bool:
        if self._attached_as:
            return True
        # A forked process cannot poll the children of its parent.
        return self._process is not None and (self._owner != os.getpid() or self._process.poll() is None)

    def _data(self) -> str:
        if self._home is None:
            scratch = Scratch.get()
            parent = scratch.ram_path if self._prefers_ram_disk and may_use_ram_disk() else scratch.path
            os.makedirs(parent, mode=0o700, exist_ok=True)
            self._home = tempfile.mkdtemp(dir=parent)
            weakref.finalize(self, remove_home, self._home, os.getpid()).atexit = False
        return os.path.join(self._home, 'data')

    def _ports(self) -> List[str]:
        return [address.rpartition(':')[2] for address in (self.bootstrap_servers or '').split(',')]

    def _http(self) -> Ports:
        def running() -> Dict[int, str]:
            urls = self.http_urls if self._runs() else []
            return {node: url.split('/')[2] for node, url in enumerate(urls, 1) if node not in self._down}

        if Program._of_this_test is not None and self not in Program._of_this_test and self._runs():
            self._begin_test_log()  # the plugin knows only the programs that this process has started
        return Ports(running, lambda: self._down, lambda: self.http_login or (self.login[:2] if self.login else None))

    @property
    def faults(self) -> Faults:
        """Makes requests fail: faults.fail('produce', error='NOT_LEADER_OR_FOLLOWER', times=3)."""
        return Faults(self._http())

    @property
    def clock(self) -> Clock:
        """Lets time pass: clock.advance(days=8)."""
        return Clock(self._http())

    def tap(self, api: Union[None, str, Iterable[str]] = None, *, client_id: Optional[str] = None, topic: Optional[str] = None,
            group: Optional[str] = None) -> Tap:
        """Records the requests that match all arguments, and their responses.  A reset closes it."""
        tap = Tap(self._http(), api, client_id, topic, group)
        self._taps.append(tap)
        return tap

    def send(self, topic: str, value: Any, key: Any = None, *, headers: Headers = None, partition: Optional[int] = None,
             timestamp: Timestamp = None, encode: bool = False, key_subject: Optional[str] = None, value_subject: Optional[str] = None) -> Sent:
        """Returns when the record is acknowledged.  A value of None is a tombstone.  A missing topic is created as for any producer.

        Keys and values are str or bytes.  With `encode` they are what JSON can hold: the latest schema of TOPIC-value encodes the value, and
        that of TOPIC-key the key, if there is one.  `value_subject` and `key_subject` name other subjects.
        """
        encoding = Encoding(flag_of('encode', encode), key_subject, value_subject)
        return _records.send(self._http(), topic, value, key, headers, partition, timestamp, encoding)

    async def send_async(self, topic: str, value: Any, key: Any = None, *, headers: Headers = None, partition: Optional[int] = None,
                         timestamp: Timestamp = None, encode: bool = False, key_subject: Optional[str] = None, value_subject: Optional[str] = None) -> Sent:
        """As `send`, while other tasks of asyncio run."""
        return await asyncio.wrap_future(_sender_of(os.getpid()).submit(
            self.send, topic, value, key, headers=headers, partition=partition, timestamp=timestamp, encode=encode, key_subject=key_subject,
            value_subject=value_subject))

    def await_records(self, topic: str, count: int = 1, timeout: Duration = 10, *, decode: bool = False) -> List[Record]:
        """All committed records of the topic, once there are at least `count`; by partition and offset.

        With `decode`, each key and value that names a schema is what `json.loads` makes of its JSON.
        """
        reading = _records.Reading(self._http(), topic, count, timeout, flag_of('decode', decode))
        _wait(reading.step, 'await_records')
        return reading.records

    async def await_records_async(self, topic: str, count: int = 1, timeout: Duration = 10, *, decode: bool = False) -> List[Record]:
        """As `await_records`, while other tasks of asyncio run."""
        reading = _records.Reading(self._http(), topic, count, timeout, flag_of('decode', decode))
        await _wait_async(reading.step)
        return reading.records

    def group(self, group_id: str) -> Group:
        """Waits for a consumer group, and stages its events: group('billing').await_caught_up().  The group need not exist yet."""
        if not isinstance(group_id, str) or not group_id:
            raise TypeError('group takes the id of a group as a str, not %r' % (group_id,))
        return Group(self._http(), group_id)

    def summary(self) -> str:
        """The topics, the groups with the reasons why they may read nothing, and the open transactions; or, within 3 s, why these are not known."""
        return self._http().summary()

    def _begin_test_log(self) -> None:
        """The report of the current test shows the log from here on."""
        if Program._of_this_test is not None:
            Program._of_this_test[self] = self._log_size()

    def _keep_summary(self) -> None:
        """A `with` or a `finally` in a test closes the broker before pytest learns of the failure."""
        error = sys.exc_info()[1]
        is_failing = error is not None and not isinstance(error, (KeyboardInterrupt, SystemExit, GeneratorExit))
        if Program._of_this_test is not None and self._runs():
            self._last_summary = self.summary() if is_failing else ''

    def reset(self) -> None:
        """Topics, records, groups, configs, faults and the clock are as at the start, with the seed.  It starts what has ended or hangs."""
        self._forget_ended_container()
        self._prepare_reset()
        if self._container:
            self._container.send_changed_files()
        self._http().reset(self._attached_as)

    def empty_topics(self) -> None:
        """Deletes only records and faults.  Topics, offsets and the members of groups stay, so a running application notices nothing."""
        self._prepare_reset()
        self._http().empty_topics()

    def _forget_ended_container(self) -> None:
        """The engine has ended it, with its data.  Only a reset can do without those."""
        if self._container is None or self._owner != os.getpid():
            return
        self._container.sync()  # the engine's client notices the end only later
        if not self._container.is_open():
            self._end(kill=True)
            self._container.close()
            self._container = None

    def _revive(self) -> None:
        """Starts what has ended or hangs."""

    def _prepare_reset(self) -> None:
        self._revive()
        self._close_taps()

    def _close_taps(self) -> None:
        # A broker has room for 8 taps.  It does not close them itself, because `odradek tap` watches many tests.
        while self._taps:
            self._taps.pop().close()

    def _with_options(self, arguments: List[str], settings: Dict[str, object]) -> List[str]:
        command = [*arguments, '--log-level', self.log_level, '--test'] + ['--secure'] * self.secure + ['--strict'] * self.strict
        self.as_version = _releases.of_broker(self.as_version, settings)
        if self.as_version is not None:
            command += ['--as-version', self.as_version]
        if self.seed is not None:
            command += ['--seed', self.seed]
        for option, is_wanted, urls in (('--schema-registry', self.schema_registry, self.schema_registry_url),
                                        ('--rest-proxy', self.rest_proxy, self._rest_proxy_urls)):
            if is_wanted:
                ports = re.findall(r':(\d+)(?:,|$)', urls or '') if self._has_served else []
                command += [option, ','.join(ports) or '0']
        if self._has_served and '--memory' not in arguments and 'odradek.create.topics' in settings:
            settings.setdefault('odradek.test.reset.topics', settings.pop('odradek.create.topics'))  # the test may have deleted one
        for name, value in settings.items():
            command += ['--set', '%s=%s' % (name, text_of(name, value))]
        return command

    def _take_login_of_environment(self) -> None:
        if os.environ.get('ODRADEK_CA'):
            self.login = Login(os.environ['ODRADEK_USER'], os.environ['ODRADEK_PASSWORD'], os.environ['ODRADEK_CA'])

    def _attach_if_chosen(self, arguments: List[str]) -> bool:
        """Resets the running broker, in place of a start."""
        if self._has_served or _mode.choose() != 'attach':
            return False
        _mode.refuse_workers(ATTACH)
        if Program._attached:
            raise BrokerError('%s has one broker, and a second start would reset it: close the first, or run this test with program or container' % ATTACH)
        self.bootstrap_servers, urls = _mode.running_broker(ATTACH, self.secure, self.schema_registry, self.rest_proxy)
        self.http_urls = [http_url_of(url) for url in urls]
        self.schema_registry_url = re.sub(r'//[^/@]*@', '//', os.environ.get('ODRADEK_SCHEMA_REGISTRY', '')) or None
        self.rest_proxy_url = os.environ.get('ODRADEK_REST_PROXY')
        self._take_login_of_environment()
        self._attached_as = self._with_options(arguments, dict(self.settings))
        try:
            self._http().reset(self._attached_as)
        except BaseException:
            self._attached_as = None
            raise
        if not self._fixture:
            Program._attached.add(self)
        return True

    def _refuse_if_attached(self, verb: str) -> None:
        if self._attached_as:
            raise BrokerError('%s cannot %s a broker that it has not started: run this test with program or container' % (ATTACH, verb))

    def _spawn(self, command: List[str]) -> Union['subprocess.Popen[bytes]', Container]:
        # However this process ends, the program does; so it does if a worker of pytest-xdist goes on without its runner.
        runner = os.getppid() if 'PYTEST_XDIST_WORKER' in os.environ and os.getppid() > 1 else None
        # A file, because a pipe would fill up and block the broker while a debugger holds this process.
        path = os.path.join(os.path.dirname(self._data()), 'log')
        if not self._has_served:
            self._is_in_container = _mode.choose() == 'container'
        if self._is_in_container and self._container is None:
            self._container = Container(command, path, runner)
            weakref.finalize(self, self._container.close).atexit = False
            Scratch.get().containers.add(self._container)
        if self._container:
            return self._container.start(command)
        parents = [word for parent in (os.getpid(), runner) if parent for word in ('--parent', str(parent))]
        with open(path, 'ab') as log:
            # A session of its own, because Ctrl-C in a debugger or a notebook is not meant for the broker.
            return subprocess.Popen([program(), *command, *parents], stdin=Scratch.get().holder, stdout=log, stderr=log, start_new_session=True)

    def _begin(self, arguments: List[str], settings: Dict[str, object]) -> str:
        """Returns what the program has printed until it serves."""
        command = self._with_options(arguments, settings)
        offset = self._log_size()
        if Program._of_this_test is not None:
            Program._of_this_test.setdefault(self, offset)
        try:
            self._process = self._spawn(command)
            self._owner = os.getpid()
            Scratch.get().running.add(self)
            said = self._wait_until_it_serves(self._process, offset)
            self._sync()  # the certificate of a login has arrived then
        except BaseException:
            self._end(kill=True)
            if not self._has_served:
                self.close()
            raise
        login = LOGIN.search(said)
        self.login = Login(login[1], login[2], login[3].replace("'\\''", "'")) if login else None
        self.http_urls = [re.sub(r'//(0\.0\.0\.0|\[::\]):', '//127.0.0.1:', url.rstrip('/')) for urls in HTTP.findall(said)[-1:] for url in urls.split(',')]
        self.schema_registry_url = next(iter(REGISTRY.findall(said)[-1:]), None)
        self._rest_proxy_urls = ''.join(REST_PROXY.findall(said)[-1:])
        self.rest_proxy_url = self._rest_proxy_urls.split(',')[0] or None
        self._down.clear()
        self._has_served = True
        for warning in SEED_WARNING.findall(said):
            warnings.warn(warning, RuntimeWarning, stacklevel=1)
        return said

    def _wait_until_it_serves(self, process: Union['subprocess.Popen[bytes]', Container], offset: int) -> str:
        seconds = SEED_SECONDS if self.seed else START_SECONDS
        deadline = time.monotonic() + seconds
        pause = 0.001
        while True:
            has_ended = process.poll() is not None  # before the read, so that the last lines count
            said = self._read_log(offset)
            if not has_ended and STARTED.search(said) and (not self.secure or LOGIN.search(said)):
                return said
            if has_ended:
                problems = ''.join(line for line in said.splitlines(keepends=True) if not ROUTINE.match(line))
                raise BrokerError('%s did not start: %s' % (type(self).__name__, last_lines(problems) or 'exit code %s' % process.returncode))
            if time.monotonic() > deadline:
                raise BrokerError('%s did not start within %d s: %s' % (type(self).__name__, seconds, last_lines(said)))
            time.sleep(pause)
            pause = min(pause * 1.1, 0.05)

    def _end(self, kill: bool = False) -> None:
        self._refuse_if_attached('kill' if kill else 'stop')
        # What was forked since may end, and leaves the program to its owner.
        if self._process is None or self._owner != os.getpid():
            return
        if not kill:
            self._process.terminate()
            try:
                self._process.wait(STOP_SECONDS)
            except subprocess.TimeoutExpired:
                kill = True
        if kill:
            self._process.kill()
            self._process.wait()
        self._process = None
        Scratch.get().running.discard(self)

    def close(self) -> None:
        """Stops it, and removes its data.  A later start begins afresh."""
        self._keep_summary()
        if self._attached_as:
            self._close_taps()
            self._attached_as = None
            Program._attached.discard(self)
        self._end()
        if self._home is None or self._process is not None:
            return
        if self._container:
            self._container.close()
            self._container = None
        self._last_log = last_lines(self.log())
        shutil.rmtree(self._home, ignore_errors=True)
        self._home = None
        self._has_served = False

    def __exit__(self, *_: object) -> None:
        self.close()

    def _log_size(self) -> int:
        try:
            return os.path.getsize(os.path.join(self._home, 'log')) if self._home else 0
        except FileNotFoundError:
            return 0

    def _read_log(self, offset: int) -> str:
        if self._home is None:
            return self._last_log
        if self._log_size() == 0:
            return ''
        with open(os.path.join(self._home, 'log'), 'rb') as log:
            log.seek(offset)
            return MESSAGE.sub(b'', log.read()).decode(errors='replace')

    def _sync(self) -> None:
        if self._container:
            self._container.sync()

    def log(self) -> str:
        """What it has written, over all restarts.  After `close`, the last lines of that."""
        self._sync()
        return self._read_log(0)

    @property
    def kafka_python(self) -> Dict[str, Any]:
        """The arguments of kafka-python's clients: KafkaProducer(**broker.kafka_python)."""
        settings: Dict[str, Any] = {'bootstrap_servers': (self.bootstrap_servers or '').split(',')}
        if self.login:
            settings.update(security_protocol='SASL_SSL', ssl_cafile=self.login.authority, sasl_mechanism='PLAIN',
                            sasl_plain_username=self.login.user, sasl_plain_password=self.login.password)
        return settings

    @property
    def aiokafka(self) -> Dict[str, Any]:
        """The arguments of aiokafka's clients."""
        settings = self.kafka_python
        if self.login:
            settings['ssl_context'] = ssl.create_default_context(cafile=settings.pop('ssl_cafile'))
        return settings

    @property
    def librdkafka(self) -> Dict[str, Any]:
        """The configs of confluent-kafka, and of all else that librdkafka is in."""
        settings = {'bootstrap.servers': self.bootstrap_servers or ''}
        if self.login:
            settings.update({'security.protocol': 'SASL_SSL', 'ssl.ca.location': self.login.authority, 'sasl.mechanisms': 'PLAIN',
                             'sasl.username': self.login.user, 'sasl.password': self.login.password})
        return settings

    @property
    def confluent_registry(self) -> Dict[str, Any]:
        """The configs of confluent-kafka's SchemaRegistryClient."""
        if self.schema_registry_url is None:
            raise BrokerError('there is no schema registry: start it with schema_registry=True')
        settings = {'url': self.schema_registry_url}
        if self.login:
            settings.update({'ssl.ca.location': self.login.authority, 'basic.auth.user.info': '%s:%s' % self.login[:2]})
        return settings

    @property
    def java(self) -> Dict[str, str]:
        """The properties of Java's clients, and of the file that Kafka's tools take as --command-config."""
        settings = {'bootstrap.servers': self.bootstrap_servers or ''}
        if self.login:
            settings.update({
                'security.protocol': 'SASL_SSL', 'ssl.truststore.type': 'PEM', 'ssl.truststore.location': self.login.authority,
                'sasl.mechanism': 'PLAIN',
                'sasl.jaas.config': 'org.apache.kafka.common.security.plain.PlainLoginModule required username="%s" password="%s";' % self.login[:2]})
        return settings
