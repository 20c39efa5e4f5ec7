"""The two brokers of a comparison, side by side on loopback: ours, and Apache Kafka as its own scripts start it."""
import contextlib
import json
import os
import signal
import subprocess
import sys
import time
from collections.abc import Iterator, Mapping
from typing import Any

ROOT = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
sys.path.insert(1, os.path.join(ROOT, 'tests', 'lib'))  # behind this folder: both have a load.py
import harness  # noqa: E402
from raw_client import RawClient, RefusedError  # noqa: E402

harness.Node.start_timeout_seconds = 400
# UNKNOWN_TOPIC_OR_PARTITION, LEADER_NOT_AVAILABLE, NOT_LEADER_OR_FOLLOWER: of a broker that has only just started.
RETRIABLE = (3, 5, 6)
HOME = os.path.join(ROOT, 'build', 'bench')
PROPERTIES = {
    'log.retention.check.interval.ms': 200, 'log.initial.task.delay.ms': 0, 'log.cleaner.enable': 'false',
}


# Of brokers that stand beside each other.  One that is halted for a while (see `only`) stays in its own cluster; and a thousand connections
# that come at once are not made to ask again a second later, which took Apache twenty.
STANDING = {'broker.session.timeout.ms': 60000, 'controller.quorum.fetch.timeout.ms': 60000, 'replica.lag.time.max.ms': 60000,
            'socket.listen.backlog.size': 4096}


STORES = os.path.join(ROOT, 'tests', 'unit', 'cmd', 'platform', 'tls', 'stores')


def with_tls(broker):
    """Adds a listener with TLS, on broker.tls_port.  It is not advertised: the load generator goes by the port that it is told."""
    [broker.tls_port] = harness.free_ports(1)
    broker.configure({
        'listeners': '%s,SSL://127.0.0.1:%d' % (broker.properties['listeners'], broker.tls_port),
        'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SSL:SSL',
        'ssl.keystore.location': os.path.join(STORES, 'broker.jks'), 'ssl.keystore.password': 'secret1', 'ssl.key.password': 'secret2'})
    return broker


class Odradek(harness.Odradek):
    def __init__(self, name, durability, properties=()):
        super().__init__(os.path.join(HOME, name), {**PROPERTIES, 'odradek.durability': durability, **dict(properties)})


class Apache(harness.Apache):
    """G1, 1 GiB, the optimising compiler: kafka-server-start.sh's."""

    def __init__(self, name='apache', properties=()):
        super().__init__(os.path.join(HOME, name), {**PROPERTIES, **dict(properties)})

    def java(self, *arguments):
        return ['java', '-Xmx1g', '-Xms1g', '-server', '-XX:+UseG1GC', '-XX:MaxGCPauseMillis=20',
                '-XX:InitiatingHeapOccupancyPercent=35', '-XX:+ExplicitGCInvokesConcurrent', '-Djava.awt.headless=true',
                '-Dorg.slf4j.simpleLogger.defaultLogLevel=warn', '-cp', harness.apache_jars(self.release) + '/*', *arguments]


class Three(harness.Cluster):
    """`follower_port` is that of a node which only copies what node 1 leads."""

    def __init__(self, kind, name, properties):
        kinds = {'odradek': harness.Odradek, 'apache': Apache}
        super().__init__(kinds[kind], os.path.join(HOME, name), {**PROPERTIES, 'odradek.durability': 'relaxed', **properties})
        self.follower_port = self.nodes[2].port

    def prepare(self):
        self.nodes[1].prepare()


def with_controller_last(cluster):
    """Its nodes, the active controller behind the others."""
    done = subprocess.run([Odradek.program, 'cluster', 'quorum', '-b', '127.0.0.1:%d' % cluster.port, '-o', 'json'], check=True,
                          stdout=subprocess.PIPE, text=True, timeout=60)
    active = cluster.nodes[json.loads(done.stdout)['leader']]
    return [node for node in cluster.nodes.values() if node is not active] + [active]


class Ideal(harness.Node):
    """What one thread can do here (bench/ideal): no broker, but what a broker's figures can come near to."""
    name = 'ideal'

    def __init__(self):
        super().__init__(os.path.join(HOME, 'ideal'))
        os.makedirs(self.data)

    def prepare(self):
        pass

    def command(self):
        return [os.path.join(ROOT, 'build', 'release', 'odradek_ideal'), '--port', str(self.port), '--folder', self.data]


class Guest:
    """A broker that somebody else has started, for --against; takes Apache's place in the tables."""

    def __init__(self, address):
        host, port, pid = address.rsplit(':', 2)
        if host not in ('127.0.0.1', 'localhost'):
            raise SystemExit('a broker is measured on its own machine: 127.0.0.1:PORT:PID')
        self.name, self.port, self.pids = 'apache', int(port), [int(pid)]

    @property
    def is_running(self):
        return os.path.exists('/proc/%d' % self.pids[0])

    def check_alive(self):
        if not self.is_running:
            raise harness.BrokerError('the broker %d is not there' % self.pids[0])

    def stop(self):
        pass


@contextlib.contextmanager
def only(kind: str, pair: Mapping[str, Any]) -> Iterator[None]:
    """The others of a pair stand still meanwhile: what one has left to do, files to delete or code to compile, is not paid by another."""
    pids = [pid for name, broker in pair.items() if name != kind and not isinstance(broker, Guest) for pid in broker.pids]
    for pid in pids:
        os.kill(pid, signal.SIGSTOP)
    try:
        yield
    finally:
        for pid in pids:
            os.kill(pid, signal.SIGCONT)


def seconds_to_produce(broker, topic, create):
    """From exec to the first acknowledged produce.  As a client does, it asks again until the partition has its leader."""
    began = time.monotonic()
    broker.launch()
    client = broker.connect(RawClient, retry_seconds=0.0005)
    if create:
        client.create_topic(topic)
    while not is_produced(client, topic):
        if time.monotonic() - began > harness.Node.start_timeout_seconds:
            raise harness.BrokerError('%s has no leader for %s; see %s' % (broker.name, topic, broker.log))
        time.sleep(0.0005)
    return time.monotonic() - began


def is_produced(client, topic):
    try:
        client.produce(topic, b'x' * 100)
    except RefusedError as refused:
        if refused.code not in RETRIABLE:
            raise harness.BrokerError('the first produce: %s' % refused)
        return False
    return True


def drop_from_cache(folder: str) -> None:
    """What was written goes to the disk, and out of the page cache."""
    for path, _, names in os.walk(folder):
        for name in names:
            if name.endswith('.log'):
                descriptor = os.open(os.path.join(path, name), os.O_RDONLY)
                os.fsync(descriptor)
                os.posix_fadvise(descriptor, 0, 0, os.POSIX_FADV_DONTNEED)
                os.close(descriptor)
