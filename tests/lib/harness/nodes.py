"""One node. Odradek and Apache Kafka start from the same server.properties."""
import abc
import contextlib
import functools
import os
import shutil
import socket
import subprocess
import time
import zlib
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from typing import TypeVar

from .processes import BrokerError, claim, end_program, free_ports, start_program

ROOT = os.path.abspath(os.path.join(os.path.dirname(__file__), '..', '..', '..'))
with open(os.path.join(ROOT, 'tests', 'lib', 'apache_release')) as _file:
    RELEASE = _file.read().strip()  # of Apache Kafka, with which Odradek is compared
CLUSTER_ID = 'odradekCompat000000000'
STOP_TIMEOUT_SECONDS = 30
CLEAN_EXIT_CODES = (0, 143)
# For programs that live for seconds. Without the last two options, the JVM adds warnings about Kafka's jars to a tool's output.
QUICK_JVM = ('java', '-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-Xshare:auto', '--enable-native-access=ALL-UNNAMED', '--sun-misc-unsafe-memory-access=allow')

# The value None removes a property.
Properties = Mapping[str, object] | Iterable[tuple[str, object]]
Client = TypeVar('Client')


class Node(abc.ABC):
    """By default a broker and controller on free loopback ports. Its configuration, data and log are in `home`, which is emptied first.

    It can be stopped or killed, and started again on the same data and ports. `bootstrap` is the address of its first listener.
    """
    name: str
    start_timeout_seconds: float = 90
    format_options: Sequence[str] | None = None  # None: the node starts on an empty directory
    wrapper: Sequence[str] = ()  # a command that runs the node's, such as nsenter

    def __init__(self, home: str, properties: Properties = ()) -> None:
        claim(home)
        shutil.rmtree(home, ignore_errors=True)
        os.makedirs(home)
        self.home, self.data = home, os.path.join(home, 'data')
        self.config, self.log = os.path.join(home, 'server.properties'), os.path.join(home, 'broker.log')
        self.environment: dict[str, str] = {}
        self.process: subprocess.Popen[bytes] | None = None
        self.host = '127.0.0.1'
        self.ports = free_ports(2)  # of all listeners
        self.port, controller = self.ports
        self.properties: dict[str, object] = {
            'process.roles': 'broker,controller', 'node.id': 1,
            'controller.quorum.voters': f'1@127.0.0.1:{controller}',
            'listeners': f'PLAINTEXT://{self.bootstrap},CONTROLLER://127.0.0.1:{controller}',
            'advertised.listeners': f'PLAINTEXT://{self.bootstrap}',
            'controller.listener.names': 'CONTROLLER', 'inter.broker.listener.name': 'PLAINTEXT',
            'log.dirs': self.data, 'num.partitions': 3, 'group.initial.rebalance.delay.ms': 0,
            'offsets.topic.replication.factor': 1, 'transaction.state.log.replication.factor': 1,
            'transaction.state.log.min.isr': 1, 'share.coordinator.state.topic.replication.factor': 1,
            'share.coordinator.state.topic.min.isr': 1,
        }
        self.configure(properties)

    @classmethod
    @abc.abstractmethod
    def prepare(cls) -> None:
        """Installs the program, or raises BrokerError if it is missing."""

    @abc.abstractmethod
    def command(self) -> list[str]:
        """The command line of the server."""

    def storage_tool(self) -> list[str]:
        """The command line of kafka-storage, for nodes with format_options."""
        raise NotImplementedError

    @property
    def bootstrap(self) -> str:
        return f'{self.host}:{self.port}'

    @property
    def launched(self) -> subprocess.Popen[bytes]:
        """The process of the last start, which may have ended."""
        if self.process is None:
            raise BrokerError(f'the node in {self.home} was not started')
        return self.process

    @property
    def pids(self) -> list[int]:
        return [self.process.pid] if self.process else []

    @property
    def is_running(self) -> bool:
        return self.process is not None and self.process.poll() is None

    def configure(self, changes: Properties) -> None:
        """Rewrites server.properties for the next start."""
        self.properties.update(changes)
        with open(self.config, 'w') as file:
            file.writelines(f'{name}={value}\n' for name, value in self.properties.items() if value is not None)
        if listeners := self.properties['listeners']:
            self.ports = [int(listener.rpartition(':')[2]) for listener in str(listeners).split(',')]
            self.host, self.port = str(listeners).partition('://')[2].partition(':')[0], self.ports[0]

    def format(self) -> None:
        """Formats the log directories, if the node has format_options and they are not formatted yet."""
        if self.format_options is None or os.path.exists(os.path.join(self.data, 'meta.properties')):
            return
        with open(self.log, 'ab') as log:
            done = subprocess.run([*self.storage_tool(), 'format', '-t', CLUSTER_ID, '-c', self.config, *self.format_options],
                                  stdout=log, stderr=log, env={**os.environ, **self.environment}, timeout=self.start_timeout_seconds)
        if done.returncode:
            raise BrokerError(f'formatting ended with {done.returncode}; see {self.log}')

    def launch(self) -> None:
        """Starts the process, without formatting and without waiting."""
        self.process = start_program([*self.wrapper, *self.command()], self.log, self.home, self.environment)

    def connect(self, client: Callable[[int], Client], retry_seconds: float) -> Client:
        """Calls client(port) until it raises no OSError."""
        deadline = time.monotonic() + self.start_timeout_seconds
        while time.monotonic() < deadline:
            self.check_alive()
            try:
                return client(self.port)
            except OSError:
                time.sleep(retry_seconds)
        raise BrokerError(f'no connection to {self.bootstrap} within {self.start_timeout_seconds} s; see {self.log}')

    def start(self) -> None:
        """Returns when the first listener accepts connections."""
        self.format()
        self.launch()
        self.connect(lambda port: socket.create_connection((self.host, port), 1), 0.05).close()

    def stop(self) -> bool:
        """Sends SIGTERM. Returns whether the node ended in time, with 0 or with the 143 of a JVM."""
        if self.process is None or self.process.poll() is not None:
            return True
        self.process.terminate()
        try:
            return self.process.wait(STOP_TIMEOUT_SECONDS) in CLEAN_EXIT_CODES
        except subprocess.TimeoutExpired:
            self.kill()
            return False

    @contextlib.contextmanager
    def started(self) -> Iterator[None]:
        """Starts the node, which must stop cleanly at the end."""
        self.start()
        try:
            yield
        finally:
            self.stop()
        if self.launched.returncode not in CLEAN_EXIT_CODES:
            raise BrokerError(f'the node ended with {self.launched.returncode}; see {self.log}')

    def kill(self) -> None:
        """Sends SIGKILL, and waits for the end."""
        if self.process:
            end_program(self.process)

    def check_alive(self) -> None:
        if self.launched.poll() is not None:
            raise BrokerError(f'the broker ended with {self.launched.returncode}; see {self.log}')


class Odradek(Node):
    """The program that $ODRADEK names, or that of the release build."""
    name = 'odradek'
    program = os.environ.get('ODRADEK', os.path.join(ROOT, 'build', 'release', 'odradek'))
    storage_verb = 'storage'

    @classmethod
    def prepare(cls) -> None:
        if not os.access(cls.program, os.X_OK):
            raise BrokerError(f'no program {cls.program}: ./dev build makes it')

    @classmethod
    def version(cls, program: str | None = None) -> str:
        return subprocess.check_output([program or cls.program, '--version'], text=True).split()[-1]

    def command(self) -> list[str]:
        return [self.program, 'serve', '-c', self.config]

    def storage_tool(self) -> list[str]:
        return [self.program, self.storage_verb]


class Apache(Node):
    """The release of Apache Kafka that $ORACLE_VERSION names, or RELEASE."""
    name = 'apache'
    release = os.environ.get('ORACLE_VERSION', RELEASE)
    heap = '512m'
    format_options: Sequence[str] | None = ()

    @classmethod
    def prepare(cls) -> None:
        apache_jars(cls.release)

    def java(self, *arguments: str) -> list[str]:
        return [*QUICK_JVM, '-Xmx' + self.heap, '-Dorg.slf4j.simpleLogger.defaultLogLevel=warn', '-cp', apache_jars(self.release) + '/*', *arguments]

    def command(self) -> list[str]:
        return self.java('kafka.Kafka', self.config)

    def storage_tool(self) -> list[str]:
        return self.java('kafka.tools.StorageTool')


KINDS: dict[str, type[Node]] = {Odradek.name: Odradek, Apache.name: Apache}


@functools.cache
def apache_jars(release: str = Apache.release) -> str:
    """The folder of the release's jars, which are fetched once."""
    done = subprocess.run([os.path.join(ROOT, 'tests', 'lib', 'apache_jars.sh')], check=True, stdout=subprocess.PIPE, text=True,
                          timeout=600, env=dict(os.environ, ORACLE_VERSION=release))
    return done.stdout.strip()


def apache_java(*arguments: object, log_level: str = 'error', options: Sequence[str] = (), release: str = Apache.release) -> list[str]:
    """The command line of a tool of Apache Kafka, in a JVM that starts fast."""
    jars = apache_jars(release)
    return [*QUICK_JVM, '-Xmx256m', *_class_archive_options(jars), *options,
            '-Dorg.slf4j.simpleLogger.defaultLogLevel=' + log_level, '-cp', jars + '/*', *map(str, arguments)]


@functools.cache
def _class_archive_options(jars: str) -> list[str]:
    """A class data archive halves the start of a tool. It is recorded once, while kafka-topics lists the topics of an Odradek node."""
    jvm = ' '.join([os.path.realpath(shutil.which('java') or 'java'), *QUICK_JVM])  # an archive fits only the JVM that has recorded it
    archive = os.path.join(os.path.dirname(jars), f'classes-{zlib.crc32(jvm.encode()):08x}.jsa')
    if not os.path.exists(archive):
        if not os.access(Odradek.program, os.X_OK):
            return []
        made = f'{archive}.{os.getpid()}'
        node = Odradek(made + '.broker')
        node.start()
        try:
            subprocess.run([*QUICK_JVM, '-XX:ArchiveClassesAtExit=' + made, '-cp', jars + '/*', 'org.apache.kafka.tools.TopicCommand',
                            '--bootstrap-server', node.bootstrap, '--list'],
                           check=True, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, timeout=60)
        finally:
            node.stop()
        shutil.rmtree(node.home)
        os.replace(made, archive)
    # For a program that is given as a source file, the JVM would say on stdout that it can use only a part of the archive.
    return ['-XX:SharedArchiveFile=' + archive, '-Xlog:cds=off']
