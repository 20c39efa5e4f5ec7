"""Stories of clusters whose properties say nothing about replication."""
import os
import signal
from collections.abc import Mapping, Sequence

from cluster import BOTH, Cluster
from confluent_kafka import KafkaError, Producer
from confluent_kafka.admin import AdminClient, ConfigResource, ConfigSource, ResourceType
from harness import expect_equal
from raw_client import RawClient, int32

SECONDS = 30
MINIMUM = 'min.insync.replicas'
UNSET = dict.fromkeys(('offsets.topic.replication.factor', 'transaction.state.log.replication.factor', 'transaction.state.log.min.isr',
                       'share.coordinator.state.topic.replication.factor', 'share.coordinator.state.topic.min.isr'))
SMALL = {'num.partitions': 1, 'offsets.topic.num.partitions': 2, 'transaction.state.log.num.partitions': 2}
ONE_CONTROLLER = ('controller', 'broker', 'broker', 'broker')


class Unset(Cluster):
    def __init__(self, name: str, roles: Sequence[str], properties: Mapping[str, object] = {}) -> None:
        super().__init__(name, roles, properties={**UNSET, **SMALL, **properties})

    def admin(self, topic: str) -> AdminClient:
        """A client may ask any broker, so this waits until each one knows the topic."""
        for node in (self.nodes[number] for number in self.brokers if self.nodes[number].is_running):
            expect_equal(f'{node.bootstrap} knows {topic}', node.run('topic', 'describe', topic, '-b', node.bootstrap, '--wait', '30s') is not None, True)
        return AdminClient({'bootstrap.servers': self.running(), 'log_level': 0})

    def replicas(self, topic: str, field: str = 'replicas') -> list[int]:
        partitions = self.admin(topic).list_topics(timeout=SECONDS).topics[topic].partitions
        return min((sorted(getattr(partition, field)) for partition in partitions.values()), key=len)

    def minimum(self, topic: str) -> tuple[int, bool]:
        """The topic's min.insync.replicas, and whether tools see it as an override."""
        admin = self.admin(topic)
        (described,) = admin.describe_configs([ConfigResource(ResourceType.TOPIC, topic)]).values()
        entry = described.result(SECONDS)[MINIMUM]
        return int(entry.value), ConfigSource(entry.source) == ConfigSource.DYNAMIC_TOPIC_CONFIG

    def write(self, topic: str) -> int:
        """The error code of a record with acks=all."""
        codes: list[int] = []
        producer = Producer({'bootstrap.servers': self.running(), 'acks': 'all', 'retries': 0, 'log_level': 0})
        producer.produce(topic, b'paid', on_delivery=lambda error, _: codes.append(error.code() if error else 0))
        producer.flush(SECONDS)
        return codes[0]

    def restart_with(self, properties: Mapping[str, object], *numbers: int) -> None:
        for number in numbers:
            self.stop_cleanly(number)
            self.nodes[number].configure(properties)
            self.nodes[number].start()
            self.until_all_see(self.brokers)


def three_copies() -> None:
    """A topic gets three replicas and needs two of them. A topic with two replicas needs one."""
    cluster = Unset('unset-copies', ONE_CONTROLLER)
    cluster.bring_up()
    cluster.command('produce', 'payments', text='first\n')
    cluster.command('kafka-topics', '--create', '--topic', 'pairs', '--replica-assignment', '2:3')
    expect_equal('the replicas', cluster.replicas('payments'), [2, 3, 4])
    cluster.until('the minimum is 2, and no override', lambda: cluster.minimum('payments') == (2, False))
    cluster.nodes[3].kill()
    cluster.until('both topics take records', lambda: cluster.write('payments') == cluster.write('pairs') == 0)
    cluster.nodes[4].kill()
    # A record that the leader takes before it knows of the kill waits for its whole timeout, as on Apache Kafka.
    cluster.until('one replica is in sync', lambda: cluster.replicas('payments', 'isrs') == [2])
    cluster.until('one copy is refused', lambda: cluster.write('payments') == KafkaError.NOT_ENOUGH_REPLICAS)
    expect_equal('the first record', cluster.command('consume', 'payments', '-o', 'start', '-n', '1'), 'first\n')
    cluster.stop_cleanly(1, 2)


def kafkas_defaults() -> None:
    """With odradek.replicate.by.default=false, and as another release, a topic has one replica and needs one in sync."""
    for name, value in ('odradek.replicate.by.default', 'false'), ('odradek.as.version', '4.4'):
        cluster = Unset('unset-' + value, ONE_CONTROLLER, {name: value})
        cluster.bring_up()
        cluster.command('topic', 'create', 'plain')
        cluster.command('topic', 'create', 'triple', '-r', '3')
        expect_equal(f'the replicas with {name}', len(cluster.replicas('plain')), 1)
        expect_equal(f'the minimum with {name}', cluster.minimum('triple'), (1, False))
        cluster.stop_cleanly()


def edited_minimum() -> None:
    """The brokers' files set min.insync.replicas, until somebody sets it dynamically."""
    cluster = Unset('unset-edited', ONE_CONTROLLER, {MINIMUM: 1})
    cluster.bring_up()
    cluster.command('topic', 'create', 'payments')
    cluster.until('the minimum is 1', lambda: cluster.minimum('payments') == (1, False))
    cluster.restart_with({MINIMUM: 3}, 2)
    cluster.until('the edit takes effect', lambda: cluster.minimum('payments') == (3, False))
    cluster.command('config', 'set', 'broker', 'default', f'{MINIMUM}=2')
    cluster.restart_with({MINIMUM: 1}, 2)
    expect_equal('the dynamic value', cluster.minimum('payments'), (2, False))
    cluster.stop_cleanly()


def grown_cluster() -> None:
    """The internal topics and _schemas of one node get three replicas when two brokers join."""
    cluster = Unset('unset-grown', (BOTH, 'broker', 'broker'))
    cluster.launch(1)
    cluster.until_all_see([1])
    cluster.command('topic', 'create', 'payments', '_schemas', '-r', '1')
    producer = Producer({'bootstrap.servers': cluster.running(), 'transactional.id': 'payer', 'log_level': 0})
    producer.init_transactions(SECONDS)
    cluster.command('produce', 'payments', text='first\n')
    cluster.command('consume', 'payments', '-g', 'billing', '-o', 'start', '-n', '1')
    cluster.launch(2, 3)
    cluster.until_all_see([1, 2, 3])
    for topic in ('__consumer_offsets', '__transaction_state', '_schemas'):
        cluster.until(f'{topic} has grown', lambda topic=topic: cluster.replicas(topic, 'isrs') == [1, 2, 3] and cluster.minimum(topic)[0] == 2)
    expect_equal('a topic whose replicas were asked for', cluster.replicas('payments'), [1])
    cluster.stop_cleanly()


def is_moving(client: RawClient) -> bool:
    """Whether ListPartitionReassignments names the topic."""
    client.send_request(46, 0, int32(10_000) + b'\0\0', flexible=True)
    return b'payments' in client.receive()


def frozen_target() -> None:
    """A move to a broker that is frozen, but still in sync, keeps the other replicas until that broker runs again."""
    cluster = Unset('unset-frozen', ONE_CONTROLLER, {'broker.session.timeout.ms': 60_000})
    cluster.bring_up()
    cluster.command('kafka-topics', '--create', '--topic', 'payments', '--replica-assignment', '2:3:4')
    cluster.command('produce', 'payments', text='first\n')
    (frozen,) = cluster.nodes[4].pids
    os.kill(frozen, signal.SIGSTOP)
    try:
        # Admin clients may ask the frozen broker, so AlterPartitionReassignments goes to broker 2 as it is.
        client = RawClient(cluster.nodes[2].port)
        client.send_request(45, 0, int32(10_000) + b'\2\x09payments\2' + int32(0) + b'\2' + int32(4) + b'\0\0\0', flexible=True)
        client.receive()
        expect_equal('the move waits', is_moving(client), True)
        expect_equal('the folders of the other replicas', [os.path.isdir(os.path.join(cluster.nodes[number].data, 'payments-0')) for number in (2, 3)], [True] * 2)
    finally:
        os.kill(frozen, signal.SIGCONT)
    cluster.until('the move ends', lambda: cluster.replicas('payments') == [4])
    expect_equal('the record', cluster.command('consume', 'payments', '-o', 'start', '-e'), 'first\n')
    cluster.stop_cleanly()
