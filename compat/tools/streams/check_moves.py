"""Kafka Streams runs exactly-once on four nodes with two disks each, while replicas move and nodes are stopped and killed.

Streams deletes the records of its repartition topic and compacts its changelog, so moves meet DeleteRecords, compaction and transactions.  At the end,
every number that was written is in the output once and every count is exact, whichever node is down.  Every move has ended, and every replica is in
sync.  The closing line is `N passed, N failed`.
"""
import argparse
import collections
import glob
import json
import os
import random
import shutil
import subprocess
import threading
import time
from collections.abc import Callable

import apache_tools
import harness
from confluent_kafka import Consumer, KafkaError, Message, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic
from waiting import poll

HOME = os.path.join(harness.ROOT, 'build', 'compat', 'streams-moves')
NODES = (1, 2, 3, 4)
DISKS = ('data', 'data2')
WORDS = ['word-%d' % number for number in range(200)]
RECORDS_A_SECOND = 200
PARTITIONS = 4
SETTLE_SECONDS = 300
PROPERTIES = {
    **harness.REPLICATED, 'replica.selector.class': None, 'offsets.topic.num.partitions': 3, 'transaction.state.log.num.partitions': 3,
    'log.cleaner.backoff.ms': 1000, 'log.cleaner.min.cleanable.ratio': 0.01, 'log.retention.check.interval.ms': 2000, 'log.roll.ms': 10000,
    'log.initial.task.delay.ms': 1000, 'log.segment.delete.delay.ms': 1000,
}


class TwoDisks(harness.Cluster):  # checked without tests/lib
    def disks(self, node: int) -> list[str]:
        return [os.path.join(self.home, str(node), disk) for disk in DISKS]

    def of_node(self, number: int, properties: dict[str, object]) -> dict[str, object]:
        return {**properties, 'log.dirs': ','.join(self.disks(number))}

    def directories(self, pattern: str) -> list[str]:
        return [path for node in NODES for disk in self.disks(node) for path in glob.glob(os.path.join(disk, pattern))]


class Writer(threading.Thread):
    """Writes numbered words at a steady rate, and remembers those that were acknowledged."""

    def __init__(self, bootstrap: str, seed: int):
        super().__init__(daemon=True)
        self.producer = Producer({'bootstrap.servers': bootstrap, 'enable.idempotence': True, 'linger.ms': 50, 'log_level': 0})
        self.chance = random.Random(seed)
        self.written: dict[str, str] = {}
        self.sent = 0
        self.done = threading.Event()

    def on_delivery(self, error: KafkaError | None, message: Message) -> None:
        if error is None:
            self.written[message.key().decode()] = message.value().decode()

    def run(self) -> None:
        while not self.done.wait(0.1):
            for _ in range(RECORDS_A_SECOND // 10):
                self.producer.produce('words', key=str(self.sent), value=self.chance.choice(WORDS), on_delivery=self.on_delivery)
                self.sent += 1
            self.producer.poll(0)
        self.producer.flush(SETTLE_SECONDS)


class Operator:
    def __init__(self, cluster: TwoDisks, seed: int):
        self.cluster, self.chance = cluster, random.Random(seed)
        self.admin = AdminClient({'bootstrap.servers': cluster.bootstrap, 'log_level': 0})
        self.done: collections.Counter[str] = collections.Counter()
        self.unclean_stops = 0

    def partitions(self) -> list[tuple[str, int, list[int], list[int]]]:
        """Topic, index, replicas, in-sync replicas."""
        topics = self.admin.list_topics(timeout=60).topics
        return sorted((name, index, list(partition.replicas), list(partition.isrs))
                      for name, topic in topics.items() for index, partition in topic.partitions.items())

    def reassign(self, *arguments: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run([harness.Odradek.program, 'kafka-reassign-partitions', '--bootstrap-server', self.cluster.bootstrap, *arguments],
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=SETTLE_SECONDS, check=False)

    def move(self, between_brokers: bool) -> str:
        plan = []
        for topic, index, replicas, _ in self.chance.sample(self.partitions(), 6):
            targets = self.chance.sample(NODES, 3) if between_brokers else replicas[:3]
            disks = ['any' if between_brokers else self.chance.choice(self.cluster.disks(node)) for node in targets]
            plan.append({'topic': topic, 'partition': index, 'replicas': targets, 'log_dirs': disks})
        path = os.path.join(self.cluster.home, 'plan.json')
        with open(path, 'w') as file:
            json.dump({'version': 1, 'partitions': plan}, file)
        if self.reassign('--execute', '--additional', '--reassignment-json-file', path).returncode != 0:
            return 'refused plans'  # a node has only just come back
        return 'plans between brokers' if between_brokers else 'plans between disks'

    def restart(self, kill: bool) -> str:
        node = self.chance.choice(list(self.cluster.nodes.values()))
        if kill:
            node.kill()
        elif not node.stop():
            self.unclean_stops += 1
        time.sleep(self.chance.uniform(0, 5))
        node.start()
        return 'kills' if kill else 'stops'

    def step(self) -> None:
        """The node goes while the replicas move."""
        self.cluster.check_alive()
        self.done[self.move(between_brokers=self.chance.random() < 0.5)] += 1
        time.sleep(self.chance.choice((0, 0.02, 1)))
        if self.chance.random() < 0.6:
            self.done[self.restart(kill=self.chance.random() < 0.5)] += 1
        time.sleep(self.chance.uniform(1, 6))

    def is_settled(self) -> bool:
        in_sync = all(len(replicas) == 3 and sorted(replicas) == sorted(isr) for _, _, replicas, isr in self.partitions())
        return in_sync and not self.cluster.directories('*-future')


def read_committed(bootstrap: str, topic: str) -> list[tuple[str, str]]:
    consumer = Consumer({'bootstrap.servers': bootstrap, 'group.id': 'reader', 'enable.auto.commit': False, 'enable.partition.eof': True,
                         'isolation.level': 'read_committed', 'auto.offset.reset': 'error', 'log_level': 0})
    consumer.assign([TopicPartition(topic, index, 0) for index in range(PARTITIONS)])
    records = []
    ended: set[int] = set()
    deadline = time.monotonic() + SETTLE_SECONDS
    while len(ended) < PARTITIONS:
        if time.monotonic() > deadline:
            raise harness.BrokerError('%s was not read to its end in %d s' % (topic, SETTLE_SECONDS))
        message = consumer.poll(1)
        if message is None:
            continue
        if message.error() is None:
            records.append((message.key().decode(), message.value().decode()))
        elif message.error().code() == KafkaError._PARTITION_EOF:
            ended.add(message.partition())
    consumer.close()
    return records


def is_exact(bootstrap: str, written: dict[str, str]) -> bool:
    numbers = sorted((number, word) for word, number in read_committed(bootstrap, 'numbers'))
    counts = {word: int(count) for word, count in read_committed(bootstrap, 'counts')}
    return numbers == sorted(written.items()) and counts == collections.Counter(written.values())


def eventually(holds: Callable[[], bool]) -> bool:
    return poll(holds, SETTLE_SECONDS, 2)


def start_streams(cluster: TwoDisks) -> subprocess.Popen[bytes]:
    libs = apache_tools.streams_jars()
    config = apache_tools.write_properties(os.path.join(cluster.home, 'streams.properties'), {
        'bootstrap.servers': cluster.bootstrap, 'application.id': 'moves', 'state.dir': os.path.join(cluster.home, 'state'),
        'processing.guarantee': 'exactly_once_v2', 'num.stream.threads': 2, 'commit.interval.ms': 500, 'repartition.purge.interval.ms': 1000})
    source = os.path.join(harness.ROOT, 'compat', 'tools', 'streams', 'Repartition.java')
    return harness.start_program([*apache_tools.JVM, '-cp', libs + '/*', source, config], os.path.join(cluster.home, 'streams.log'), cluster.home)


def run(cluster: TwoDisks, seconds: float, seed: int) -> dict[str, bool]:
    operator, writer = Operator(cluster, seed), Writer(cluster.bootstrap, seed)
    topics = [NewTopic('words', PARTITIONS, 3), NewTopic('numbers', PARTITIONS, 3),
              NewTopic('counts', PARTITIONS, 3, config={'cleanup.policy': 'compact'})]
    for created in operator.admin.create_topics(topics).values():
        created.result()
    streams = start_streams(cluster)
    writer.start()
    if not eventually(lambda: bool(read_committed(cluster.bootstrap, 'counts'))):
        raise harness.BrokerError('Kafka Streams wrote nothing; see %s' % cluster.home)
    begun = time.monotonic()
    while time.monotonic() - begun < seconds:
        operator.step()
        print('%4d s  %6d records  %s' % (time.monotonic() - begun, len(writer.written), dict(operator.done)), flush=True)
    writer.done.set()
    writer.join()
    results = {
        'every record was acknowledged': len(writer.written) == writer.sent,
        'every stop was clean': operator.unclean_stops == 0,
        'every move has ended, and every replica is in sync': eventually(operator.is_settled),
        'the output is exact': eventually(lambda: is_exact(cluster.bootstrap, writer.written)),
        'the repartition topic was purged': bool(cluster.directories('*-repartition-*')) and not all(
            os.path.exists(os.path.join(path, '%020d.log' % 0)) for path in cluster.directories('*-repartition-*')),
    }
    harness.end_program(streams)
    for number, node in cluster.nodes.items():
        node.stop()
        results['the output is exact without node %d' % number] = is_exact(cluster.bootstrap, writer.written)
        node.start()
        results['node %d gets in sync again' % number] = eventually(operator.is_settled)
    return results


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('--seconds', type=float, default=600, help='how long replicas move and nodes fail (600)')
    parser.add_argument('--seed', type=int, default=1, help='of the operations and the words (1)')
    options = parser.parse_args()
    kind = harness.prepare_kind()
    home = os.path.join(HOME, kind.name)
    harness.claim(home)
    shutil.rmtree(home, ignore_errors=True)
    cluster = TwoDisks(kind, home, PROPERTIES, dict.fromkeys(NODES, harness.BOTH))
    cluster.start()
    try:
        results = run(cluster, options.seconds, options.seed)
    finally:
        cluster.stop()
    failed = [what for what, holds in results.items() if not holds]
    for what in failed:
        print('not true: %s; see %s' % (what, os.path.relpath(cluster.home, harness.ROOT)))
    print('%d passed, %d failed' % (len(results) - len(failed), len(failed)))
    return 1 if failed else 0


if __name__ == '__main__':
    harness.run(main)
