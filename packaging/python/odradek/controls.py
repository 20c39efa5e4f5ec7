"""Faults, the clock, reset and the tap of a running broker or cluster, through its HTTP ports.  odradek.testing has them as attributes."""
import asyncio
import base64
import datetime
import http.client
import json
import time
import urllib.parse
import uuid
import warnings
from typing import Any, Callable, Dict, Iterable, List, Optional, Set, Tuple, Union

HTTP_SECONDS = 30
SEED_SECONDS = 600  # for a start or a reset that loads a seed
ELECTION_SECONDS = 15
SUMMARY_SECONDS = 3  # the broker gives up after 2 s, and responds with what it has

Duration = Union[datetime.timedelta, float]  # a number is seconds


class BrokerError(Exception):
    """A broker did not start, or a node did not do as told; the text says why."""


class _Refused(BrokerError):
    def __init__(self, status: int, name: str, message: str) -> None:
        super().__init__(message)
        self.status = status
        self.name = name


def _query(**parameters: object) -> str:
    return '?' + urllib.parse.urlencode(parameters, quote_via=urllib.parse.quote) if parameters else ''


def _milliseconds(duration: Duration) -> int:
    if isinstance(duration, (bool, str)):
        raise TypeError('a duration takes seconds or a timedelta, not %r' % duration)
    return round((duration.total_seconds() if isinstance(duration, datetime.timedelta) else duration) * 1000)


def _wait(step: Callable[[], bool], name: str) -> None:
    """Repeats `step` until it returns True, for the method `name`."""
    try:
        while not step():
            pass
    except BrokerError as error:
        if asyncio._get_running_loop():
            first, newline, rest = str(error).partition('\n')
            error.args = ('%s. %s() has blocked the event loop meanwhile: await %s_async() instead%s' % (first.rstrip('.'), name, name, newline + rest),)
        raise


async def _wait_async(step: Callable[[], bool]) -> None:
    while not await asyncio.get_running_loop().run_in_executor(None, step):
        pass


class Ports:
    """The HTTP ports of the brokers.  `running` returns their addresses by node, and `login` the user and the password, if there are any.

    `down` returns the nodes that the test has ended or paused.
    """

    def __init__(self, running: Callable[[], Dict[int, str]], down: Callable[[], Iterable[int]], login: Callable[[], Optional[Tuple[str, str]]]) -> None:
        self._running = running
        self._down = down
        self._login = login

    def nodes(self, only: Optional[int] = None) -> List[int]:
        nodes = list(self._running())
        if not nodes:
            raise BrokerError('no broker with an HTTP port runs: start() it, and leave odradek.http.listener as it is')
        if only is not None and only not in nodes:
            raise BrokerError('node %r does not run; these do: %s' % (only, nodes))
        return nodes if only is None else [only]

    def warn_of_down_nodes(self, consequence: str, among: Optional[Iterable[int]] = None) -> None:
        """The warning names the line of the test."""
        for node in sorted(self._down()):
            if among is None or node in among:
                warnings.warn('node %d is down, so %s' % (node, consequence), RuntimeWarning, stacklevel=3)

    def call(self, node: int, method: str, path: str, body: Optional[Dict[str, Any]] = None, seconds: float = HTTP_SECONDS) -> Any:
        return json.loads(self.content(node, method, path, body, seconds))

    def content(self, node: int, method: str, path: str, body: Optional[Dict[str, Any]] = None, seconds: float = HTTP_SECONDS) -> bytes:
        headers = {'Content-Type': 'application/json'}
        login = self._login()
        if login:
            headers['Authorization'] = 'Basic ' + base64.b64encode(':'.join(login).encode()).decode()
        text = None if body is None else json.dumps(body).encode()
        # Not urllib, which would ask the proxy of the environment.
        connection = http.client.HTTPConnection(self._running()[node], timeout=SEED_SECONDS if path == 'reset' else seconds)
        try:
            connection.request(method, '/api/v1/' + path, text, headers)
            response = connection.getresponse()
            status, content = response.status, response.read()
        except (OSError, http.client.HTTPException) as error:
            raise BrokerError('node %d does not respond to %s %s: %s' % (node, method, path, error)) from None
        finally:
            connection.close()
        if status == 200:
            return content
        if status == 413 and not content.startswith(b'{'):
            raise BrokerError('the request has %d bytes, which is more than the HTTP port takes: use a Kafka client' % len(text or b''))
        refusal = json.loads(content) if content.startswith(b'{') else {'error': '', 'message': content.decode(errors='replace')}
        raise _Refused(status, refusal['error'], refusal['message'])

    def call_if_there(self, node: int, method: str, path: str) -> Any:
        """None if the node does not run, or has forgotten what `path` names."""
        if node not in self._running():
            return None
        try:
            return self.call(node, method, path)
        except _Refused as refusal:
            if refusal.name.endswith('NOT_FOUND'):
                return None
            raise

    def summary(self, **focus: str) -> str:
        """The broker's text, or why there is none.  focus: a topic or a group that it must not leave out."""
        deadline = time.monotonic() + SUMMARY_SECONDS
        why_not = 'no broker with an HTTP port runs'
        for node in self._running():
            seconds = deadline - time.monotonic()
            if seconds <= 0:
                break
            try:
                return self.call(node, 'GET', 'summary' + _query(**focus), seconds=seconds)['text'].rstrip('\n')
            except Exception as error:  # a test may have blocked or replaced sockets, and its own failure must not be hidden
                why_not = str(error)
        return 'There is no summary: ' + why_not

    def timed_out(self, message: str, **focus: str) -> BrokerError:
        """The error of a wait."""
        return BrokerError('%s\n%s' % (message, self.summary(**focus)))

    def reset(self, fixture: Optional[List[str]] = None) -> None:
        """The active controller changes the metadata, and then the others wait for them.

        fixture: the arguments of the broker that the test expects.  One that differs refuses.
        """
        deadline = time.monotonic() + ELECTION_SECONDS
        while time.monotonic() < deadline:
            for node in self.nodes():
                try:
                    offset = self.call(node, 'POST', 'reset', {'fixture': fixture} if fixture else {})['offset']
                except _Refused as refusal:
                    if refusal.name == 'NOT_CONTROLLER':
                        continue
                    raise
                for other in self.nodes():
                    if other != node:
                        self.call(other, 'POST', 'reset', {'offset': offset})
                return
            time.sleep(0.05)
        raise BrokerError('reset: none of the brokers has been the active controller for %d s' % ELECTION_SECONDS)

    def empty_topics(self) -> None:
        for node in self.nodes():
            self.call(node, 'POST', 'empty', {})


class Fault:
    """What `Faults.fail` returns.  The end of a `with` clears it."""

    def __init__(self, ports: Ports, fault_id: str, nodes: List[int]) -> None:
        self._ports = ports
        self._path = 'faults/' + fault_id
        self._struck = dict.fromkeys(nodes, 0)
        self._unknown: Set[int] = set()  # nodes whose last count is not known
        self._is_cleared = False

    def _known_count(self) -> int:
        for node in [] if self._is_cleared else self._struck:
            fault = self._ports.call_if_there(node, 'GET', self._path)
            if fault:
                self._struck[node] = fault['struck']
                self._unknown.discard(node)
            else:
                self._unknown.add(node)
        return sum(self._struck.values())

    @property
    def struck(self) -> int:
        """How many requests it has struck, on all brokers together.  Raises BrokerError if one is down, or has forgotten it before `clear`."""
        count = self._known_count()
        if self._unknown:
            raise BrokerError('the fault has struck at least %d times, but the nodes %s are down or have forgotten it. Read the count before a stop, '
                              'a reset or faults.clear()' % (count, sorted(self._unknown)))
        return count

    def _step_towards(self, times: int, timeout: Duration) -> Callable[[], bool]:
        deadline = time.monotonic() + _milliseconds(timeout) / 1000

        def step() -> bool:
            if self._known_count() >= times:
                return True
            if time.monotonic() > deadline:
                raise self._ports.timed_out('the fault has struck %d times, not %d' % (self.struck, times))
            time.sleep(0.01)
            return False

        return step

    def wait(self, times: int = 1, timeout: Duration = 10) -> None:
        """Returns when it has struck so often."""
        _wait(self._step_towards(times, timeout), 'wait')

    async def wait_async(self, times: int = 1, timeout: Duration = 10) -> None:
        """As `wait`, while other tasks of asyncio run."""
        await _wait_async(self._step_towards(times, timeout))

    def clear(self) -> Optional[int]:
        """Returns how often it has struck; None if that is not known."""
        count = self._known_count()
        self._is_cleared = True
        self._ports.warn_of_down_nodes('it keeps the fault if it only hangs', self._struck)
        for node in self._struck:
            self._ports.call_if_there(node, 'DELETE', self._path)
        return None if self._unknown else count

    def __enter__(self) -> 'Fault':
        return self

    def __exit__(self, *_: object) -> None:
        self.clear()


class Faults:
    """`broker.faults`.  A broker forgets its faults when it ends."""

    def __init__(self, ports: Ports) -> None:
        self._ports = ports

    def fail(self, api: str, *, error: Optional[str] = None, delay: Optional[Duration] = None, drop_connection: bool = False,
             after_append: bool = False, times: Optional[int] = None, skip: Optional[int] = None, topic: Optional[str] = None,
             partition: Optional[int] = None, group: Optional[str] = None, transactional_id: Optional[str] = None,
             client_id: Optional[str] = None, node: Optional[int] = None) -> Fault:
        """Makes requests of an API ('produce', 'offset-commit', 'any') fail: those that match all of the arguments from `topic` on.

        error: the name of Kafka's error code; delay: holds the response back; drop_connection: closes it; after_append: the request takes
        effect before it fails.  It lets `skip` requests pass, and strikes `times` requests or until it is cleared.  Each broker counts its own.
        """
        fault_id = uuid.uuid4().hex[:12]
        body = {'id': fault_id, 'api': api, 'error': error, 'delay_ms': None if delay is None else _milliseconds(delay),
                'drop_connection': drop_connection, 'after_append': after_append, 'times': times, 'skip': skip, 'topic': topic,
                'partition': partition, 'group': group, 'transactional_id': transactional_id, 'client_id': client_id}
        nodes = self._ports.nodes(node)
        if node is None:
            self._ports.warn_of_down_nodes('it does not get the fault')
        for done, each in enumerate(nodes):
            try:
                self._ports.call(each, 'POST', 'faults', body)
            except BrokerError:
                Fault(self._ports, fault_id, nodes[:done]).clear()
                raise
        return Fault(self._ports, fault_id, nodes)

    def clear(self) -> None:
        self._ports.warn_of_down_nodes('it keeps its faults if it only hangs')
        for node in self._ports.nodes():
            self._ports.call(node, 'DELETE', 'faults')


class Clock:
    """`broker.clock`."""

    def __init__(self, ports: Ports) -> None:
        self._ports = ports

    def advance(self, duration: Duration = 0, *, days: float = 0, hours: float = 0, minutes: float = 0, seconds: float = 0,
                milliseconds: float = 0) -> None:
        """As if so much time had passed in which no client said anything.  What is due has happened when this returns."""
        named = datetime.timedelta(days=days, hours=hours, minutes=minutes, seconds=seconds, milliseconds=milliseconds)
        nodes = self._ports.nodes()
        self._ports.warn_of_down_nodes('its clock does not advance')
        for done, node in enumerate(nodes):
            try:
                self._ports.call(node, 'POST', 'clock', {'advance_ms': _milliseconds(duration) + _milliseconds(named)})
            except BrokerError as error:
                if not done:
                    raise
                raise BrokerError('node %d: %s; only these nodes have advanced: %s' % (node, error, nodes[:done])) from None


class Tap:
    """What `broker.tap` returns: the requests and responses from then until `close`, or the end of a `with`."""

    def __init__(self, ports: Ports, api: Union[None, str, Iterable[str]], client_id: Optional[str], topic: Optional[str],
                 group: Optional[str]) -> None:
        body = {'api': api if api is None or isinstance(api, str) else ','.join(api), 'client_id': client_id, 'topic': topic, 'group': group,
                'idle_ms': 3_600_000}
        self._ports = ports
        self._paths = {node: 'tap/%s' % ports.call(node, 'POST', 'tap', body)['id'] for node in ports.nodes()}
        self._events: List[Dict[str, Any]] = []
        self._dropped = 0
        self._unread: Set[int] = set()  # nodes whose last events are not known

    def _read(self) -> None:
        for node, path in self._paths.items():
            read = self._ports.call_if_there(node, 'GET', path + '?wait_ms=0')
            if read:
                self._events += read['events']
                self._dropped += read['dropped']
                self._unread.discard(node)
            else:
                self._unread.add(node)

    @property
    def events(self) -> List[Dict[str, Any]]:
        """All so far, oldest first.  Each has `direction`, `api`, `version`, `client_id`, `errors` and `body`, among others."""
        self._read()
        if self._dropped:
            raise BrokerError('the tap has lost %d events: give it a filter, or read it more often' % self._dropped)
        if self._unread:
            raise BrokerError('the tap lacks the events of the nodes %s, which are down or have restarted. Close it before a node ends, and open '
                              'another one afterwards' % sorted(self._unread))
        return sorted(self._events, key=lambda event: event['time'])

    @property
    def requests(self) -> List[Dict[str, Any]]:
        return [event for event in self.events if event['direction'] == 'request']

    @property
    def responses(self) -> List[Dict[str, Any]]:
        return [event for event in self.events if event['direction'] == 'response']

    def close(self) -> None:
        """Its events stay."""
        self._read()
        paths, self._paths = self._paths, {}
        for node, path in paths.items():
            self._ports.call_if_there(node, 'DELETE', path)

    def __enter__(self) -> 'Tap':
        return self

    def __exit__(self, *_: object) -> None:
        self.close()
