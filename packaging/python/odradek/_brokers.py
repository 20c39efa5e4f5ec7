"""A broker and a cluster for tests.  Import them from odradek.testing."""
import re
import subprocess
from typing import Dict, List, Mapping, Optional, Tuple

from odradek import PROGRAM
from odradek._arguments import Folder, Topics, flag_of, http_url_of, text_of
from odradek._program import Program, last_lines
from odradek.controls import BrokerError

COMMAND_SECONDS = 90  # `odradek up` itself gives a node 60
LISTENER = re.compile(r'^Listener (\S+) on (\S+):(\d+), (advertised)?', re.MULTILINE)
BOOTSTRAP = re.compile(r'^Clients: bootstrap\.servers=(\S+)$', re.MULTILINE)


class Broker(Program):
    """A broker of its own, from `start` to `close`, or for the length of a `with`.

    settings: broker properties over those of `odradek dev`; topics: created at the start, as in 'tweets:3:1,counts:1:1:compact' or {'tweets': 3};
    secure: with TLS and a login; strict: a wrong setting or topic is an error; memory: no data on the disk, and none after a restart;
    as_version: the release of Apache Kafka that it acts as, such as '2.8'; schema_registry: with one, at schema_registry_url;
    rest_proxy: with one, at rest_proxy_url;
    seed: a folder with the data that it has at the start and after a reset.
    """

    _prefers_ram_disk = True

    def __init__(self, settings: Optional[Mapping[str, object]] = None, topics: Topics = '', secure: bool = False, *, strict: bool = True,
                 log_level: str = 'info', memory: bool = False, as_version: Optional[str] = None, schema_registry: bool = False,
                 seed: Optional[Folder] = None, rest_proxy: bool = False) -> None:
        super().__init__(settings, topics, secure, strict, log_level, as_version, schema_registry, seed, rest_proxy)
        self.memory = flag_of('memory', memory)
        self._listener_ports: Dict[str, str] = {}

    def start(self) -> 'Broker':
        """It serves when this returns.  After `stop` or `kill` it has the same port and data."""
        if self._runs() or self._attach_if_chosen(['dev']):
            return self
        # Loopback only, in a container too.
        settings: Dict[str, object] = {'odradek.advertised.rescue': False, **self.settings}
        port = self._ports()[0] if self._has_served else '0'
        if self._has_served and 'listeners' in settings:
            settings['listeners'] = re.sub(r'([\w-]+)(://[^,]*):0\b',
                                           lambda free: '%s%s:%s' % (free[1], free[2], self._listener_ports.get(free[1].upper(), '0')),
                                           text_of('listeners', settings['listeners']))
        said = self._begin(['dev', '--port', port, *(['--memory'] if self.memory else ['--data', self._data()])], settings)
        listeners = [listener for listener in LISTENER.findall(said) if listener[3]]
        self._listener_ports = {name: bound for name, _, bound, _ in listeners}
        _, host, port, _ = min(listeners, key=lambda listener: listener[0] != ('SASL_SSL' if self.secure else 'PLAINTEXT'))
        self.bootstrap_servers = '%s:%s' % ('127.0.0.1' if host in ('[::]', '0.0.0.0') else host, port)
        return self

    def stop(self) -> None:
        """As SIGTERM does.  The data stay until `close`, or until this process ends."""
        self._end()

    def kill(self) -> None:
        """As a crash does."""
        self._end(kill=True)

    def close(self) -> None:
        """Ends it, and removes its data.  A later start begins afresh."""
        if not self._attached_as:
            self._keep_summary()
            self.kill()  # a clean stop would first write to the disk what is about to be removed
        super().close()

    def restart(self) -> 'Broker':
        self.stop()
        return self.start()

    def _revive(self) -> None:
        self.start()

    def __enter__(self) -> 'Broker':
        return self.start()


class Cluster(Program):
    """Several brokers, from `start` to `close`, or for the length of a `with`.  Nodes are numbered from 1 on, and fail when they are told.

    The other arguments are those of Broker, for each node.  Topics get up to three replicas.  Methods without a node act on all nodes.
    """

    def __init__(self, brokers: int = 3, settings: Optional[Mapping[str, object]] = None, topics: Topics = '', secure: bool = False, *,
                 strict: bool = True, log_level: str = 'info', as_version: Optional[str] = None, schema_registry: bool = False,
                 seed: Optional[Folder] = None, rest_proxy: bool = False) -> None:
        super().__init__(settings, topics, secure, strict, log_level, as_version, schema_registry, seed, rest_proxy)
        if brokers < 2:
            raise ValueError('a cluster has 2 brokers or more, not %d: for one there is Broker' % brokers)
        self.brokers = brokers

    def start(self, node: Optional[int] = None) -> 'Cluster':
        """The cluster, or a node that has ended, with the same ports and data.  It serves when this returns.

        Without a majority of the controllers a node cannot serve.  Then this returns at once, and the start that makes the majority waits for all.
        """
        if node is None and self._attached_as:
            return self
        if node is not None or self._runs():
            self._command('start', node)
            return self
        if self._attach_if_chosen(['up', str(self.brokers)]):
            return self
        ports = ['--ports', ','.join(self._ports())] if self._has_served else ['--port', '0']
        said = self._begin(['up', str(self.brokers), '--data', self._data(), *ports], dict(self.settings))
        self.bootstrap_servers = BOOTSTRAP.findall(said)[0]
        return self

    def stop(self, node: Optional[int] = None) -> None:
        """The cluster, or a node, which hands over its partitions first.  The data stay until `close`, or until this process ends."""
        if node is None:
            self._end()
        else:
            self._command('stop', node)

    def restart(self, node: Optional[int] = None) -> 'Cluster':
        self.stop(node)
        return self.start(node)

    def kill(self, node: Optional[int] = None) -> None:
        """As a crash does."""
        self._command('kill', node)

    def pause(self, node: Optional[int] = None) -> None:
        """The node hangs until `resume`."""
        self._command('pause', node)

    def resume(self, node: Optional[int] = None) -> None:
        self._command('start', node)

    def _revive(self) -> None:
        if self._down or not self._runs():
            self.start()

    def _call_program(self, arguments: List[str]) -> Tuple[int, str]:
        if self._container:
            self._container.send_changed_files()
            response = self._container.request('command', arguments=arguments)
            return response['code'], response['output']
        done = subprocess.run([PROGRAM, *arguments], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=COMMAND_SECONDS, check=False)
        return done.returncode, done.stdout

    def _command(self, verb: str, node: Optional[int]) -> None:
        self._refuse_if_attached(verb)
        if not self._runs():
            raise BrokerError('the cluster does not run: start() it first')
        which = 'all' if node is None else str(node)
        try:
            code, output = self._call_program(['up', verb, which, '--port', self._ports()[0]])
        except subprocess.TimeoutExpired:
            raise BrokerError('%s %s: not done after %d s: %s' % (verb, which, COMMAND_SECONDS, last_lines(self.log()))) from None
        if code != 0:
            raise BrokerError('%s %s: %s' % (verb, which, output.strip()))
        nodes = set(range(1, self.brokers + 1)) if which == 'all' else {int(which)}
        self._down = self._down - nodes if verb == 'start' else self._down | nodes

    def __enter__(self) -> 'Cluster':
        return self.start()


class Attached(Program):
    """What `attach` returns."""

    def __init__(self, bootstrap_servers: str, *http_urls: str) -> None:
        super().__init__(None, '', secure=False, strict=True, log_level='info', as_version=None)
        self.bootstrap_servers = text_of('bootstrap_servers', bootstrap_servers)
        self.http_urls = [http_url_of(url) for url in http_urls]
        for node in self._http().nodes():
            self._http().call(node, 'GET', 'node')

    def _runs(self) -> bool:
        return True

    def __enter__(self) -> 'Attached':
        return self


def attach(bootstrap_servers: str, *http_urls: str) -> Attached:
    """The controls of brokers that run with `odradek dev --test` or `odradek up --test`, as in a container.  This works on macOS and Windows, too.

    http_urls: one for each broker, such as 'http://localhost:9644'.
    """
    return Attached(bootstrap_servers, *http_urls)
