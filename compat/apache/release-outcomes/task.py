"""What a task works with, and how its result becomes an outcome."""
import contextlib
import re
import time
from collections.abc import Callable, Iterator, Mapping
from types import MappingProxyType
from typing import NamedTuple, Optional

import harness
from client_process import ClientError, ClientProcess, NoApi
from observer import Observer

Configs = Mapping[str, object]
NONE: Configs = MappingProxyType({})
# A busy machine can cause these errors, too.
TIMEOUT = re.compile(r'(?<!session)(?<!session_)timed?_?out|NoBrokersAvailable|NodeNotReady', re.IGNORECASE)
STALLS = {'consume: PollTimeout': 'consume: reads nothing', 'produce: TimeoutException': 'produce: sends nothing'}


class Record(NamedTuple):
    value: str
    size: str
    timestamp: str
    timestamp_type: str
    header: str


def now_ms() -> int:
    return int(time.time() * 1000)


def parse_records(reply: str) -> list[Record]:
    return [Record(*item.split(',')) for item in reply.split()]


class Context:
    """One task with one client. `name` is unique in the cluster, and names the task's topic, group and transactional id."""

    def __init__(self, name: str, client: ClientProcess, observer: Observer) -> None:
        self.name, self.client, self.observer = name, client, observer

    def prepare_topic(self, configs: Configs = NONE, with_record: bool = False) -> None:
        self.observer.create_topic(self.name, configs)
        if with_record:
            self.observer.append(self.name, 'prepared', [now_ms()])

    def admin(self, operation: str, configs: Configs = NONE, broker: Optional[int] = None, **arguments: object) -> str:
        """A client that asks a random broker asks this one, or the controller."""
        return self.client.call(operation, configs, broker=broker or self.observer.controller(), **arguments)

    def create_topic(self, configs: Configs = NONE, partitions: int = 1, replicas: int = 1) -> int:
        """With the client. Returns the number of partitions."""
        self.admin('create_topic', configs, topic=self.name, partitions=partitions, replicas=replicas)
        return len(self.observer.wait_for_topic(self.name))

    def produce(self, configs: Configs = NONE, size: int = 1000, timestamp: Optional[int] = None, header: str = '') -> None:
        self.client.call('produce', configs, topic=self.name, value='produced', size=size, timestamp=timestamp or now_ms(), header=header)

    def consume(self, configs: Configs = NONE, count: int = 1) -> list[Record]:
        return parse_records(self.client.call('consume', configs, topic=self.name, count=count, subscribe=False, commit=False))

    def consume_in_group(self, configs: Configs = NONE, commit: bool = True) -> list[Record]:
        return parse_records(self.client.call('consume', {'group.id': self.name, **configs}, topic=self.name, count=1, subscribe=True, commit=commit))


Task = Callable[[Context], Optional[str]]
TASKS: dict[str, Task] = {}
DELETING: set[str] = set()


def task(function: Task) -> Task:
    """Registers a task. It returns what it has observed, or raises ClientError."""
    TASKS[function.__name__.replace('_', '-')] = function
    return function


def deleting_task(function: Task) -> Task:
    """Registers a task that deletes a topic. These run last: before Kafka 4, the coordinator then drops all unused groups."""
    DELETING.add(function.__name__.replace('_', '-'))
    return task(function)


@contextlib.contextmanager
def may_stall() -> Iterator[None]:
    """For the few tasks in which clients only log an error, or wait for minutes. Elsewhere a timeout is no outcome."""
    try:
        yield
    except ClientError as error:
        if str(error) in STALLS:
            raise ClientError(STALLS[str(error)]) from error
        raise


def outcome(name: str, context: Context) -> Optional[str]:
    """None if the client has no API for the task. A timeout is no outcome: it raises BrokerError."""
    try:
        observed = TASKS[name](context)
    except NoApi:
        return None
    except ClientError as error:
        if TIMEOUT.search(str(error)):
            raise harness.BrokerError(f'{error}; see {context.client.log}') from error
        return str(error)
    return f'ok: {observed}' if observed else 'ok'
