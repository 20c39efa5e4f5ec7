"""The clusters of `./dev bench durable`, and one run of each measure on them."""
import contextlib
import glob
import json
import os
import shutil
import struct
import subprocess
import time
from collections.abc import Mapping, Sequence

import load
import rivals
from durable_results import RATE, RECORD_BYTES, SYNCING, Case, Figures
from slow_disk import MIB, SlowDisk

import harness  # rivals has added tests/lib to the path
import raw_client

HOME = os.path.join(rivals.HOME, 'durable')
TOPIC, OLD_TOPIC = 'keyed', 'old'
OLD_BYTES = 512 * MIB
WARM_UP_SECONDS = 1
PATIENCE_SECONDS = 300
REQUESTS_IN_FLIGHT = 5  # to each broker
PROBE_FILES_MAX = 500
# The defaults, except that a halted cluster stays whole and that a deleted topic leaves the disk at once.
PROPERTIES = {
    **dict.fromkeys(rivals.PROPERTIES), **rivals.STANDING, 'broker.session.timeout.ms': 600000, 'replica.lag.time.max.ms': 600000,
    'log.initial.task.delay.ms': 0, 'log.segment.delete.delay.ms': 200,
}


class Contestant:
    """One node or three of Apache Kafka, or of an Odradek program. It serves all partition counts and both disks.

    With `properties` of its own it has the plain disk, and its syncs are not counted.
    """

    def __init__(self, name: str, nodes: int, program: str, disk: SlowDisk, properties: Mapping[str, object] | None = None) -> None:
        self.name, self.nodes, self.disk = name, nodes, disk
        is_apache = name == 'apache'
        self.program = f'Apache Kafka {harness.Apache.release}' if is_apache else f'Odradek {harness.Odradek.version(program)}'
        durability = None if is_apache else 'fsync' if name in SYNCING else 'relaxed'
        self.cluster = harness.Cluster(rivals.Apache if is_apache else harness.Odradek, os.path.join(HOME, name),
                                       {**PROPERTIES, 'min.insync.replicas': min(nodes, 2), 'odradek.durability': durability, **(properties or {})},
                                       dict.fromkeys(range(1, nodes + 1), harness.BOTH))
        self.topics: set[str] = set()
        for node in self.cluster.nodes.values():
            if isinstance(node, harness.Odradek):
                node.program = program
            if name in SYNCING and properties is None:
                node.environment.update(disk.environment)

    @property
    def pids(self) -> list[int]:
        return [pid for node in self.cluster.nodes.values() if node.is_running for pid in node.pids]

    def discard(self) -> None:
        for node in self.cluster.nodes.values():
            node.kill()
            shutil.rmtree(node.data, ignore_errors=True)

    def warm_up_jit(self, clients: Sequence[str], seconds: float) -> None:
        """Many small requests, because the JVM compiles what is called often. Then the loads that will be measured."""
        self._produce(Case('librdkafka', self.nodes, 100, 'plain'), 10 * RATE, seconds * 0.7)
        for client in clients:
            for rate in (0, RATE):
                self._produce(Case(client, self.nodes, 100, 'plain'), rate, seconds * 0.15 / len(clients))
        self.delete_topics()

    def latency(self, case: Case, seconds: float) -> Figures:
        probe = {'sync_ms': self.disk.sync_ms(self.nodes)} if self.name in SYNCING else {}
        return {**self._produce(case, RATE, seconds), **probe}

    def speed(self, case: Case, seconds: float) -> Figures:
        figures = self._produce(case, 0, seconds)
        probe = {'disk_mib_per_s': self._bandwidth(case, figures, seconds)} if self.name in SYNCING else {}
        self.delete_topics()
        return {**{name: value for name, value in figures.items() if not name.endswith('_ms')}, **probe}

    def _bandwidth(self, case: Case, run: Figures, seconds: float) -> float:
        """Of the disk without a broker, if it is given as much at a time as the producer of `run` had in flight for all replicas."""
        logs = min(case.partitions * self.nodes, PROBE_FILES_MAX)
        writers = min(REQUESTS_IN_FLIGHT * self.nodes * self.nodes, logs)
        request_bytes = round(run['records_per_s'] / run['requests_per_s'] * RECORD_BYTES)
        return self.disk.bandwidth_mib_per_s(writers, logs // writers, request_bytes, seconds)

    def reader(self, case: Case, seconds: float) -> Figures:
        """The producer alone, and then beside a consumer that reads a topic of node 1 from the disk, again and again."""
        fetch = ['fetch', '--topic', OLD_TOPIC, '--replicas', 1, '--fill-bytes', OLD_BYTES, '--fetch-bytes', MIB, '--depth', 1, '--warm-up', 0]
        logs = os.path.join(self.cluster.nodes[1].data, OLD_TOPIC + '-0', '*.log')
        if not glob.glob(logs):
            self._load(*fetch, '--requests', 1)
            os.sync()
            self.disk.wait_until_calm()
        alone = self._produce(case, RATE, seconds)
        # A real consumer has processors of its own, so this one yields to the brokers.
        command = ['nice', '-n', '19', *self.command(*fetch, '--seconds', PATIENCE_SECONDS, '--wait', '--evict', *glob.glob(logs))]
        with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as consumer, contextlib.ExitStack() as stack:
            stack.callback(consumer.kill)
            assert consumer.stdin and consumer.stdout
            if consumer.stdout.readline() != 'ready\n':
                raise load.LoadError(f'{self.name}: the reader did not start')
            rivals.drop_from_cache(os.path.dirname(logs))
            self.disk.wait_until_calm()
            consumer.stdin.close()
            before, began = self._bytes_read(), time.monotonic()
            beside = self._produce(case, RATE, seconds)
            read_mib_per_s = (self._bytes_read() - before) / MIB / (time.monotonic() - began)
            if consumer.poll() is not None or read_mib_per_s == 0:
                raise load.LoadError(f'{self.name}: the reader ended early, or read nothing from the disk')
        return {**beside, 'p99_alone_ms': alone['p99_ms'], 'read_mib_per_s': read_mib_per_s}

    def delete_topics(self) -> None:
        """Returns when the producer's records have left the disk."""
        for topic in self.topics:
            client = raw_client.RawClient(self.cluster.port)
            with client.socket:
                delete_topics_v1 = raw_client.frame(20, 1, 1, struct.pack('>i', 1) + raw_client.string(topic) + struct.pack('>i', 30000))
                [code] = struct.unpack('>h', client.call(delete_topics_v1)[-2:])
            if code != 0:
                raise harness.BrokerError(f'{self.name}: DeleteTopics failed with error code {code}')
        self.topics.clear()
        deadline = time.monotonic() + PATIENCE_SECONDS
        while any(name.startswith(TOPIC) for node in self.cluster.nodes.values() for name in os.listdir(node.data)):
            self.cluster.check_alive()
            if time.monotonic() > deadline:
                raise harness.BrokerError(f'{self.name} keeps the files of a deleted topic')
            time.sleep(0.05)
        os.sync()

    def _produce(self, case: Case, rate: int, seconds: float) -> Figures:
        topic = f'{TOPIC}-{case.partitions}'
        keyed = ['keyed', '--topic', topic, '--partitions', case.partitions, '--replication-factor', self.nodes, '--client', case.client,
                 '--record-bytes', RECORD_BYTES, '--broker-pid', ','.join(map(str, self.pids))]
        if topic not in self.topics:
            # The new files are written back first, or the first run would pay for them.
            self.topics.add(topic)
            self._load(*keyed, '--rate', RATE, '--warm-up', 0, '--seconds', 0)
            os.sync()
        syncs = self.disk.syncs
        run = self._load(*keyed, '--rate', rate, '--warm-up', WARM_UP_SECONDS, '--seconds', seconds)
        syncs = self.disk.syncs - syncs
        if case.disk == 'slow' and syncs == 0:
            raise load.LoadError(f'no sync of {self.program} was seen: a static program ignores LD_PRELOAD')
        return {
            'p50_ms': run['p50_us'] / 1000, 'p99_ms': run['p99_us'] / 1000, 'late_p99_ms': run['late_p99_us'] / 1000,
            'records_per_s': run['records_per_s'], 'requests_per_s': run['requests_per_s'],
            'broker_cores': run['broker_cpu_share'], 'machine_cores': run['machine_cpu_share'] - run['client_cpu_share'],
            'client_cores': run['client_cpu_share'], **({'syncs_in_run': syncs} if self.name in SYNCING and syncs else {}),
        }

    def command(self, *arguments: object) -> list[str]:
        return [load.PROGRAM, *map(str, arguments), '--port', str(self.cluster.port)]

    def _load(self, *arguments: object) -> Figures:
        done = subprocess.run(self.command(*arguments), capture_output=True, text=True, timeout=PATIENCE_SECONDS)
        if done.returncode != 0:
            self.cluster.check_alive()
            raise load.LoadError(f'{self.name}: {done.stderr.strip()}; see {self.cluster.home}')
        figures = json.loads(done.stdout)
        lateness = {'late_' + name: value for name, value in figures.pop('lateness', {}).items()}
        return {**figures.pop('latency'), **lateness, **figures}

    def _bytes_read(self) -> int:
        """By node 1 from the disk, and not from the page cache."""
        with open(f'/proc/{self.pids[0]}/io') as file:
            return next(int(line.split()[1]) for line in file if line.startswith('read_bytes:'))
