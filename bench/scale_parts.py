"""The parts of `./dev bench scale` that compare two sizes. Each fills a broker or a cluster, and yields its figures."""
import os
import shutil
import time
import urllib.request
from collections.abc import Callable, Iterator, Sequence
from typing import Literal, NamedTuple

import rivals
import scale_requests as requests
from scale_requests import error_at
from scale_watch import cpu_ms, longest_turn_ms, own_memory_mib, settle, until

import harness  # rivals has added tests/lib to the path
from raw_client import RawClient, fetch_request, produce_request, record_batch

HOME = os.path.join(rivals.HOME, 'scale')
PROPERTIES = {'odradek.durability': 'relaxed', 'odradek.shards': 1, 'log.retention.check.interval.ms': 20_000, 'log.initial.task.delay.ms': 0,
              'auto.leader.rebalance.enable': 'false'}
PARTITIONS_OF_A_TOPIC = 100
OFFSETS_OF_A_GROUP = 50
# Long enough for retention, checkpoints, the cleaner and the check of the in-sync replicas.
PERIODIC_SECONDS = 21
TOPIC, BROKER = 2, 4  # types of config resources


class Figure(NamedTuple):
    kind: Literal['one', 'all', 'turn', 'memory']
    name: str
    value: float  # ms of the processor; MiB


class Subject:
    """The nodes under measurement, and a client of the first."""

    def __init__(self, nodes: Sequence[harness.Node]) -> None:
        self.nodes = nodes
        self.http_port = harness.free_ports(1)[0]
        nodes[0].configure({'odradek.http.listener': f'127.0.0.1:{self.http_port}'})
        self.client: RawClient

    def __enter__(self) -> 'Subject':
        for node in self.nodes:
            node.format()
            node.launch()
        self.connect()
        return self

    def __exit__(self, *_: object) -> None:
        for node in self.nodes:
            node.kill()
            shutil.rmtree(node.data, ignore_errors=True)

    @property
    def pids(self) -> list[int]:
        return [node.launched.pid for node in self.nodes if node.is_running]

    def connect(self) -> None:
        for node in reversed(self.nodes):
            self.client = node.connect(requests.connect, 0.05)

    def call(self, request: bytes, error: Callable[[bytes], int]) -> None:
        if code := error(self.client.call(request)):
            raise harness.BrokerError(f'request {int.from_bytes(request[4:6], "big")} has failed with error code {code}')

    def create_topic(self, name: str, partitions: int) -> None:
        self.call(requests.create_topic(name, partitions, len(self.nodes)), error_at(10 + len(name)))

    def cost(self, kind: Literal['one', 'all'], name: str, count: int, work: Callable[[int], object]) -> Figure:
        """The least of three rounds: the others may have had a periodic job."""
        rounds = []
        for first in range(0, 3 * count, count):
            before = cpu_ms(self.pids)
            for number in range(first, first + count):
                work(number)
            rounds.append((cpu_ms(self.pids) - before) / count)
        return Figure(kind, name, min(rounds))

    def turn(self, name: str, work: Callable[[], object]) -> Figure:
        return Figure('turn', name, longest_turn_ms(self.nodes, work))

    def scrape(self) -> None:
        with urllib.request.urlopen(f'http://127.0.0.1:{self.http_port}/metrics', timeout=60) as response:
            response.read()

    def records(self, beside: str) -> Iterator[Figure]:
        """Of a partition that the first node leads."""
        self.create_topic('busy', len(self.nodes))
        self.call(requests.set_config(TOPIC, 'busy', 'retention.ms', '-1'), error_at(8))  # the batch has an old timestamp
        error, batch = error_at(18), record_batch(bytes(100))
        candidates = [produce_request('busy', batch, index) for index in range(len(self.nodes))]
        until('the topic has leaders', lambda: any(error(self.client.call(each)) == 0 for each in candidates))
        index = [error(self.client.call(each)) for each in candidates].index(0)
        yield self.cost('one', f'produce, {beside}', 1000, lambda _: self.call(candidates[index], error))
        fetch = fetch_request('busy', 0, 1000)
        fetch = fetch[:-16] + index.to_bytes(4, 'big') + fetch[-12:]
        yield self.cost('one', f'fetch, {beside}', 2000, lambda _: self.call(fetch, error_at(22)))


def partitions(count: int) -> Iterator[Figure]:
    cluster = harness.Cluster(harness.Odradek, os.path.join(HOME, 'partitions'), PROPERTIES)
    with Subject(list(cluster.nodes.values())) as subject:
        def holds_for_all(condition: Callable[[int, int], bool]) -> bool:
            return all(condition(*each) for each in requests.partitions_in(subject.client.call(requests.METADATA_OF_ALL)))

        until('all brokers are known', lambda: subject.client.call(requests.METADATA_OF_ALL)[3] == 3)
        for number in range(count // PARTITIONS_OF_A_TOPIC):
            subject.create_topic(f'topic-{number}', PARTITIONS_OF_A_TOPIC)
        settle(subject.pids)
        yield from subject.records('beside partitions')
        yield subject.cost('one', 'new topic', 20, lambda number: subject.create_topic(f'new-{number}', 1))
        yield subject.cost('all', 'Metadata of all topics', 3, lambda _: subject.client.call(requests.METADATA_OF_ALL))
        yield subject.turn('Metadata of all topics', lambda: subject.client.call(requests.METADATA_OF_ALL))
        yield subject.turn('DescribeLogDirs', lambda: subject.client.call(requests.DESCRIBE_LOG_DIRS))
        yield subject.turn('creating 1,000 partitions', lambda: subject.create_topic('wide', 1000))
        yield subject.turn('a topic config', lambda: subject.call(requests.set_config(TOPIC, 'wide', 'retention.ms', '86400000'), error_at(8)))
        yield subject.turn('a broker config', lambda: subject.call(requests.set_config(BROKER, '', 'log.retention.ms', '86400000'), error_at(8)))
        yield subject.turn('deleting 1,000 partitions', lambda: subject.call(requests.delete_topic('wide'), error_at(-2)))
        yield subject.turn('scrape, with partitions', subject.scrape)
        yield subject.turn('periodic jobs, with partitions', lambda: time.sleep(PERIODIC_SECONDS))

        last = cluster.nodes[3]
        others = subject.pids[:2]
        before = cpu_ms(others)
        last.kill()
        until('all partitions have other leaders', lambda: holds_for_all(lambda leader, _: leader in (1, 2)), 1)
        yield Figure('all', 'fail-over', cpu_ms(others) - before)
        settle(others)
        before = cpu_ms(others)
        last.start()
        until('all replicas are in sync', lambda: holds_for_all(lambda _, in_sync: in_sync == 3), 1)
        yield Figure('all', 'restart, with partitions', cpu_ms(subject.pids) - before)
        settle(subject.pids)
        yield subject.turn('electing preferred leaders', lambda: subject.client.call(requests.ELECT_PREFERRED_LEADERS))


def commit_all(subject: Subject, count: int) -> None:
    subject.create_topic('read', OFFSETS_OF_A_GROUP)
    until('the coordinator is there', lambda: subject.client.find_coordinator('any') == 0)
    left = [requests.commit(f'group-{number}', 'read', OFFSETS_OF_A_GROUP) for number in range(count)]

    def try_those_left() -> bool:
        left[:] = [each for each, response in zip(left, requests.pipelined(subject.client, left), strict=True) if error_at(-2)(response)]
        return not left
    until('all offsets are committed', try_those_left)
    settle(subject.pids)


def groups(count: int) -> Iterator[Figure]:
    node = harness.Odradek(os.path.join(HOME, 'groups'), PROPERTIES)
    with Subject([node]) as subject:
        def some_group(number: int) -> str:
            return f'group-{number * 7919 % count}'

        commit_all(subject, count)
        yield subject.cost('one', 'commit', 2000, lambda number: subject.call(requests.commit(some_group(number), 'read', 1), error_at(-2)))
        settle(subject.pids)
        yield subject.cost('one', 'OffsetFetch', 2000, lambda number: subject.call(requests.fetch_offset(some_group(-number), 'read'), error_at(-2)))
        yield subject.cost('all', 'ListGroups', 1, lambda _: subject.call(requests.LIST_GROUPS, error_at(4)))
        yield Figure('memory', 'odradek', own_memory_mib(node.launched.pid))
        yield subject.turn('ListGroups', lambda: subject.client.call(requests.LIST_GROUPS))
        yield subject.turn('scrape, with groups', subject.scrape)
        yield subject.turn('periodic jobs, with groups', lambda: time.sleep(PERIODIC_SECONDS))
        node.stop()
        node.start()
        subject.connect()
        until('the groups are loaded', lambda: error_at(-2)(subject.client.call(requests.fetch_offset('group-0', 'read'))) == 0, 0.01)
        yield Figure('all', 'restart, with groups', cpu_ms(subject.pids))
        settle(subject.pids)
        yield subject.turn('deleting 100 groups', lambda: subject.call(requests.delete_groups(map(some_group, range(100))), error_at(-2)))
        yield subject.turn('deleting the topic of all offsets', lambda: subject.call(requests.delete_topic('read'), error_at(-2)))


def memory_of_apache(count: int) -> Figure:
    """With the heap growing as it needs to."""
    node = harness.Apache(os.path.join(HOME, 'apache'))
    node.heap = '4g'
    with Subject([node]) as subject:
        commit_all(subject, count)
        return Figure('memory', 'apache', own_memory_mib(node.launched.pid))


def acls(count: int) -> Iterator[Figure]:
    """As many users and quotas as ACLs."""
    node = harness.Odradek(os.path.join(HOME, 'acls'), {
        **PROPERTIES, 'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer', 'allow.everyone.if.no.acl.found': 'true'})
    changes: dict[str, tuple[Callable[[range], bytes], Callable[[bytes], int]]] = {
        'ACL': (requests.create_acls, error_at(8)), 'user': (requests.create_users, error_at(-5)), 'quota': (requests.set_quotas, error_at(8))}
    with Subject([node]) as subject:
        for make, error in changes.values():
            for first in range(0, count, 100):
                subject.call(make(range(first, first + 100)), error)
        settle(subject.pids)
        yield from subject.records('beside ACLs')
        for name, (make, error) in changes.items():
            def add(number: int, make: Callable[[range], bytes] = make, error: Callable[[bytes], int] = error) -> None:
                subject.call(make(range(count + number, count + number + 1)), error)
            yield subject.cost('one', f'new {name}', 50, add)
        yield subject.cost('all', 'DescribeAcls', 3, lambda _: subject.call(requests.DESCRIBE_ALL_ACLS, error_at(4)))
        yield subject.turn('DescribeAcls', lambda: subject.client.call(requests.DESCRIBE_ALL_ACLS))
        yield subject.turn('creating 100 ACLs', lambda: subject.call(requests.create_acls(range(-100, 0)), error_at(8)))
