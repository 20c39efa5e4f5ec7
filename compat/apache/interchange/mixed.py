#!/usr/bin/env python3
"""Clusters of Odradek and Apache Kafka nodes, whose clients go on while nodes of the one become nodes of the other.

  [ORACLE_VERSION=3.9.2] mixed.sh [--long] [STORY...]

Alone it runs the quick story, which takes less than a minute; --long runs the others.  In each, consumers get what was acknowledged once and in order,
and copies that were made in transactions, too (tests/system/three-nodes/traffic.py).  Closing line: `N passed, N failed`.
"""
import json
import os
import subprocess
import sys
from collections.abc import Callable, Mapping
from types import MappingProxyType
from typing import Any

ROOT = os.path.abspath(os.path.join(os.path.dirname(__file__), '..', '..', '..'))
sys.path.insert(0, os.path.join(ROOT, 'tests', 'system', 'three-nodes'))
import log_start
from cluster import Cluster, Node, harness  # type: ignore[attr-defined]
from stories import run_stories
from traffic import Traffic

ODRADEK, APACHE = 'Odradek', 'Apache Kafka'
CONTROLLER, BROKER, BOTH = 'controller', 'broker', 'broker,controller'
RATE = 200
PATIENCE_SECONDS = 120  # a JVM on a busy machine
PROPERTIES = {
    'offsets.topic.num.partitions': 6, 'transaction.state.log.num.partitions': 6,
    # Apache's controllers refuse a broker that comes back before the session of the last one has ended.
    'broker.session.timeout.ms': 3000, 'broker.heartbeat.interval.ms': 500}
# With more, librdkafka may write batches twice when leaders change, with Apache Kafka's brokers alone, too (its issue 4953): a batch that comes to the new
# leader before an earlier one is out of order.  For this librdkafka begins a new epoch, in which what other partitions have appended and not acknowledged
# is no duplicate.  The Java client does not.
LIBRDKAFKA = {'max.in.flight': 1}
# What both can read, whoever formats the cluster.
RELEASE = min(tuple(map(int, release.split('.')[:2])) for release in (harness.RELEASE, harness.Apache.release))
# Apache Kafka's controller follows the quorum before it answers requests.
IS_NOT_READY = 'API_VERSIONS returned an error'
# Those who were away read a snapshot of the metadata, and not the log.
SNAPSHOTS = {'metadata.log.max.record.bytes.between.snapshots': 2000, 'metadata.log.segment.bytes': 8 << 20, 'metadata.max.retention.bytes': 4000}


def apache(*arguments: object, heap: str = '-Xmx384m') -> list[str]:
    return harness.apache_java(*arguments, log_level='warn', options=[heap])


class EitherNode(Node):
    """Either program, with the same server.properties, ports and directory."""
    program_name = ODRADEK
    start_timeout_seconds = PATIENCE_SECONDS

    def storage_tool(self) -> list[str]:
        return super().storage_tool() if self.program_name == ODRADEK else apache('kafka.tools.StorageTool')

    def command(self) -> list[str]:
        return super().command() if self.program_name == ODRADEK else apache('kafka.Kafka', self.config)

    def directory_id(self) -> str:
        with open(os.path.join(self.data, 'meta.properties')) as file:
            return next(line.partition('=')[2].strip() for line in file if line.startswith('directory.id='))


class Mixed(Cluster):
    node_type = EitherNode
    nodes: Mapping[int, EitherNode]

    def __init__(self, name: str, nodes: dict[int, tuple[str, str]], quorum: str = 'static', properties: Mapping[str, object] = MappingProxyType({})):
        """nodes: the roles and the program of each, from 1 on."""
        super().__init__('mixed-' + name, [roles for roles, _ in nodes.values()], quorum, properties={**PROPERTIES, **properties})
        self.clients: list[Traffic] = []
        for number, (_, program_name) in nodes.items():
            node = self.nodes[number]
            node.program_name, node.format_options = program_name, [*(node.format_options or ()), '--release-version', '%d.%d' % RELEASE]

    def until(self, what: str, condition: Callable[[], object], patience: float = PATIENCE_SECONDS) -> float:
        return super().until(what, condition, patience)

    def ask_any(self, *question: str) -> Any:
        """Of any broker that is there."""
        answer = self.nodes[1].run('cluster', *question, '-b', self.bootstrap, '-o', 'json')
        return json.loads(answer) if answer else {}

    def put_to_work(self, *libraries: str) -> None:
        self.until('the brokers see each other', lambda: all(self.nodes[number].brokers() == self.brokers for number in self.brokers))
        self.clients = [Traffic(self, library, RATE) for library in libraries]
        self.until('the clients are at work', lambda: all(client.is_at_work() for client in self.clients))

    def lead_all(self) -> None:
        """Every broker leads partitions, and has the records of those that the others lead."""
        self.until_healthy()
        self.elect_preferred_leaders()
        self.until('each broker leads', lambda: all(broker['leads'] for broker in self.ask_any('info').get('brokers', [{'leads': 0}])))
        self.wait_for_records()

    def administrate(self) -> None:
        """Each broker passes on to the controller what only that one may decide."""
        for number in self.brokers:
            address, topic = self.nodes[number].bootstrap, 'passed-on-by-%d' % number
            for change in (('topic', 'create', topic, '-r', '2'), ('topic', 'alter', topic, '-c', 'retention.ms=86400000'),
                           ('config', 'set', 'broker', str(number), 'log.cleaner.threads=2'), ('topic', 'delete', topic)):
                if self.nodes[number].run(*change, '-b', address) is None:
                    raise harness.BrokerError('broker %d refuses: %s' % (number, ' '.join(change)))

    def wait_for_records(self) -> None:
        """Every consumer gets some that are new."""
        logs = [log for client in self.clients for log in client.logs.values()]
        counts = [log.count() for log in logs]
        self.until('consumers get new records', lambda: all(log.count() > count + RATE for log, count in zip(logs, counts, strict=True)))

    def replace(self, number: int, program_name: str) -> None:
        """Ends a node and starts the other program on its directory."""
        node = self.nodes[number]
        if not node.stop():
            raise harness.BrokerError('node %d did not stop; see %s' % (number, node.log))
        node.program_name = program_name
        self.launch(number)
        if number in self.brokers:
            self.until('node %d is %s now' % (number, program_name), lambda: node.brokers() == self.brokers)
        self.lead_all()

    def role(self, number: int) -> str | None:
        """In the quorum; None of one that is behind, as those are that have ended: they stay listed for minutes."""
        return next((node['role'] for node in self.ask_any('quorum').get('nodes', []) if node['node'] == number and node['lag'] <= 1), None)

    def add_voter(self, number: int) -> None:
        self.until('controller %d follows the quorum' % number, lambda: self.role(number) == 'observer')
        self.change_voters('--command-config', self.nodes[number].config, 'add-controller')

    def hand_over(self, giver: int, taker: int) -> None:
        """A controller takes the place of another one, by Apache's commands (KIP-853)."""
        self.launch(taker)
        self.add_voter(taker)
        self.change_voters('remove-controller', '--controller-id', giver, '--controller-directory-id', self.nodes[giver].directory_id())
        # Apache's brokers ask the old leader for as long as it is there.
        self.nodes[giver].stop()
        self.until('controller %d votes instead of %d' % (taker, giver), lambda: self.role(taker) in ('leader', 'voter'))
        self.wait_for_records()

    def change_voters(self, *arguments: object) -> None:
        command = apache('org.apache.kafka.tools.MetadataQuorumCommand', '--bootstrap-server', self.bootstrap, *arguments, heap='-Xmx128m')
        for _ in range(10):
            done = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=PATIENCE_SECONDS)
            if IS_NOT_READY not in done.stdout:
                break
        if done.returncode:
            raise harness.BrokerError('%s: %s' % (' '.join(map(str, arguments)), done.stdout[-600:]))

    def finish(self) -> None:
        problems = [problem for client in self.clients for problem in client.finish()]
        if problems:
            raise harness.BrokerError('; '.join(problems[:3]))


def join_and_hand_over() -> None:
    """Odradek brokers in a cluster of Apache Kafka's; Odradek's controller takes over, and Apache Kafka's comes back."""
    mixed = Mixed('joined', {1: (CONTROLLER, APACHE), 2: (BROKER, APACHE), 3: (BROKER, ODRADEK), 4: (BROKER, ODRADEK), 5: (CONTROLLER, ODRADEK)}, 'added')
    mixed.launch(1, 2, 3, 4)
    mixed.put_to_work('confluent-kafka')
    mixed.lead_all()
    mixed.hand_over(1, 5)
    mixed.administrate()
    mixed.replace(2, APACHE)  # it registers with Odradek's controller
    mixed.hand_over(5, 1)
    mixed.finish()


def join_odradek() -> None:
    """Apache Kafka's brokers in a cluster that Odradek's controller has begun, one of them from the start."""
    mixed = Mixed('begun', {1: (CONTROLLER, ODRADEK), 2: (BROKER, APACHE), 3: (BROKER, ODRADEK), 4: (BROKER, APACHE)})
    mixed.launch()
    mixed.put_to_work('confluent-kafka', 'kafka-clients')
    mixed.lead_all()
    mixed.administrate()
    mixed.replace(3, APACHE)
    mixed.replace(4, ODRADEK)
    mixed.administrate()
    mixed.finish()


def in_place() -> None:
    """Three nodes with both roles become Odradek, one after the other, and Apache Kafka again."""
    mixed = Mixed('in-place', dict.fromkeys((1, 2, 3), (BOTH, APACHE)), properties=SNAPSHOTS)
    mixed.launch()
    mixed.put_to_work('confluent-kafka', 'kafka-clients')
    for program_name in (ODRADEK, APACHE):
        for number in mixed.nodes:
            mixed.replace(number, program_name)
    mixed.finish()


def three_voters() -> None:
    """Three controllers are replaced by voter commands, and come back."""
    controllers = {**dict.fromkeys((1, 2, 3), (CONTROLLER, APACHE)), **dict.fromkeys((4, 5, 6), (CONTROLLER, ODRADEK))}
    mixed = Mixed('voters', {**controllers, 7: (BROKER, APACHE), 8: (BROKER, ODRADEK), 9: (BROKER, APACHE)}, 'added', SNAPSHOTS)
    mixed.launch(1, 2, 3, 7, 8, 9)
    mixed.put_to_work('confluent-kafka', 'kafka-clients')
    for number in (2, 3):
        mixed.add_voter(number)
    for givers, takers in (((1, 2, 3), (4, 5, 6)), ((4, 5, 6), (1, 2, 3))):
        for giver, taker in zip(givers, takers, strict=True):
            mixed.hand_over(giver, taker)
        # An Apache broker that has forwarded nothing meanwhile would send voter commands to the returning controller.
        mixed.administrate()
    mixed.finish()


def late_follower() -> None:
    """Apache Kafka's follower applies its own retention. Odradek's leader makes it copy the log again before it gets in sync."""
    mixed = Mixed('late', {1: (BOTH, ODRADEK), 2: (BROKER, APACHE)}, properties=log_start.PROPERTIES)
    log_start.fill(mixed)
    mixed.until('the follower deletes what its leader keeps', lambda: not log_start.has_first_segment(mixed, 2, 'kept'))
    mixed.stop(2)
    log_start.expect_copy_after_start(mixed)


QUICK = {story.__name__: story for story in (join_and_hand_over,)}
LONG = {story.__name__: story for story in (join_odradek, in_place, three_voters, late_follower)}


def prepare() -> None:
    os.environ['CLIENT_SETTINGS'] = json.dumps(LIBRDKAFKA)
    for kind in harness.KINDS.values():
        kind.prepare()


if __name__ == '__main__':
    sys.exit(run_stories(str(__doc__).splitlines()[0], QUICK, LONG, prepare))
