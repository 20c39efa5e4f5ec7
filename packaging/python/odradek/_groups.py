"""Waits for a consumer group, and stages its events, through a broker's HTTP port."""
import time
from typing import Any, Callable, Dict, Iterator, List, NamedTuple, Tuple

from odradek.controls import Duration, Ports, _milliseconds, _query, _Refused, _wait, _wait_async

Partition = Tuple[str, int]  # the topic, and the index

CONFLICT = 409  # to an event: this broker is not the group's coordinator
PAUSE_SECONDS = 0.02


class Member(NamedTuple):
    """What `Group.members` lists."""

    id: str
    client_id: str
    host: str
    assignment: List[Partition]


class _Call:
    """One call of a Group.  Its generators yield after each pause, so that asyncio can cancel them."""

    def __init__(self, ports: Ports, group: str, timeout: Duration) -> None:
        self._ports = ports
        self._group = group
        self._timeout_ms = _milliseconds(timeout)
        self._deadline = time.monotonic() + self._timeout_ms / 1000

    def until(self, state: str, **more: int) -> Iterator[bool]:
        while True:
            try:
                self._ports.call(self._ports.nodes()[0], 'GET', 'group/wait' + _query(id=self._group, until=state, **more))
                return
            except _Refused as refusal:
                if refusal.name != 'NOT_YET':
                    raise
                why = str(refusal)
            yield self._pause(why)

    def event(self, name: str, **more: int) -> Iterator[bool]:
        members = len(_describe(self._ports, self._group)['members'])
        while not any(self._is_staged_by(node, {'event': name, 'group': self._group, **more}) for node in self._ports.nodes()):
            yield self._pause('no broker that runs is the coordinator of the group %r' % self._group)
        # The group has left the state Stable by now, so it is next assigned in a later generation.
        if members:
            yield from self.until('assigned', members=members)

    def _is_staged_by(self, node: int, event: Dict[str, Any]) -> bool:
        try:
            self._ports.call(node, 'POST', 'events', event)
        except _Refused as refusal:
            if refusal.status == CONFLICT:
                return False
            raise
        return True

    def _pause(self, why: str) -> bool:
        if time.monotonic() > self._deadline:
            raise self._ports.timed_out('after %d ms, %s' % (self._timeout_ms, why), group=self._group)
        time.sleep(PAUSE_SECONDS)
        return False


def _describe(ports: Ports, group: str) -> Any:
    return ports.call(ports.nodes()[0], 'GET', 'group' + _query(id=group))


def _step_of(steps: Iterator[bool]) -> Callable[[], bool]:
    return lambda: next(steps, True)


class Group:
    """What `broker.group` returns.  While a method waits, the consumers must poll in another thread or process; with `_async`, in another task."""

    def __init__(self, ports: Ports, group_id: str) -> None:
        self.id = group_id
        self._ports = ports

    @property
    def offsets(self) -> Dict[Partition, int]:
        """The committed offsets, as in {('orders', 0): 5}.  Raises BrokerError if there is no such group."""
        partitions = _describe(self._ports, self.id)['partitions']
        return {(each['topic'], each['partition']): each['committed'] for each in partitions if each['committed'] is not None}

    @property
    def members(self) -> List[Member]:
        """Raises BrokerError if there is no such group."""
        return [Member(member['id'], member['client_id'], member['host'], sorted((each['topic'], each['partition']) for each in member['assignment']))
                for member in _describe(self._ports, self.id)['members']]

    def await_assigned(self, members: int = 1, timeout: Duration = 30) -> None:
        """Returns when the group has at least so many members, and they get a record that is sent now."""
        _wait(_step_of(self._call(timeout).until('assigned', members=members)), 'await_assigned')

    async def await_assigned_async(self, members: int = 1, timeout: Duration = 30) -> None:
        """As `await_assigned`, while other tasks of asyncio run."""
        await _wait_async(_step_of(self._call(timeout).until('assigned', members=members)))

    def await_caught_up(self, timeout: Duration = 30) -> None:
        """Returns when the group has committed all records of its topics."""
        _wait(_step_of(self._call(timeout).until('caught_up')), 'await_caught_up')

    async def await_caught_up_async(self, timeout: Duration = 30) -> None:
        """As `await_caught_up`, while other tasks of asyncio run."""
        await _wait_async(_step_of(self._call(timeout).until('caught_up')))

    def rebalance(self, timeout: Duration = 30) -> None:
        """Starts a rebalance, and returns when the group is assigned again."""
        _wait(_step_of(self._call(timeout).event('rebalance')), 'rebalance')

    async def rebalance_async(self, timeout: Duration = 30) -> None:
        """As `rebalance`, while other tasks of asyncio run."""
        await _wait_async(_step_of(self._call(timeout).event('rebalance')))

    def redeliver(self, records: int = 1, timeout: Duration = 30) -> None:
        """Moves the group's offsets back by so many records in each partition, as if its commits were lost.  Returns when its members have joined again."""
        _wait(_step_of(self._call(timeout).event('redeliver', records=records)), 'redeliver')

    async def redeliver_async(self, records: int = 1, timeout: Duration = 30) -> None:
        """As `redeliver`, while other tasks of asyncio run."""
        await _wait_async(_step_of(self._call(timeout).event('redeliver', records=records)))

    def _call(self, timeout: Duration) -> _Call:
        return _Call(self._ports, self.id, timeout)
