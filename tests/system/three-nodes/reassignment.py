#!/usr/bin/env python3
"""Partitions move between brokers.

All of a topic move, and then get their preferred leaders, while a producer is at work: the pauses are short, and no record that was
acknowledged is lost, with acks=1 either.  A move that is throttled takes its time, and can be cancelled.

  reassignment.py [--seconds-max N]

Closing line: `N passed, N failed`.
"""
import argparse
import threading
import time

from cluster import Cluster, Node, harness
from confluent_kafka import OFFSET_BEGINNING, Consumer, ElectionType, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, AlterConfigOpType, ConfigEntry, ConfigResource, NewTopic, ResourceType
from raw_client import TAGS, RawClient, compact, compact_array, int32

PARTITIONS = 6
RECORDS_A_SECOND = 2000
ROUNDS = 3
QUIET = {'log_level': 0}
ALTER_PARTITION_REASSIGNMENTS = 45
NO_REASSIGNMENT_IN_PROGRESS = 85


def reassign(node, topic, replicas):
    """AlterPartitionReassignments v0: partition -> brokers, or None to cancel.  Returns the error codes."""
    partitions = [int32(partition) + (b'\0' if brokers is None else compact_array([int32(broker) for broker in brokers])) + TAGS
                  for partition, brokers in replicas.items()]
    answer = RawClient(node.port).flexible(ALTER_PARTITION_REASSIGNMENTS, 0, int32(30000) + compact_array([compact(topic) + compact_array(partitions) + TAGS]))
    code, _ = answer.int16(), answer.string()
    topics = answer.array(answer.string, lambda: answer.array(answer.int32, answer.int16, answer.string))
    return [code, *(error for _, results in topics for _, error, _ in results)]


class Load:
    """Records with rising numbers, spread over the partitions; knows which were acknowledged, and each partition's longest pause."""

    def __init__(self, bootstrap, topic, acks):
        self.topic, self.failures = topic, []
        self.acknowledged = [set() for _ in range(PARTITIONS)]
        self.last = [time.monotonic()] * PARTITIONS
        self.pauses = [0.0] * PARTITIONS
        self.done = threading.Event()
        self.producer = Producer(dict(QUIET, **{'bootstrap.servers': bootstrap, 'acks': acks, 'linger.ms': 0,
                                                'enable.idempotence': acks == 'all'}))
        self.thread = threading.Thread(target=self.produce)
        self.thread.start()

    def on_delivery(self, error, message):
        partition, now = message.partition(), time.monotonic()
        if error:
            self.failures.append('not delivered: %s' % error)
            return
        self.pauses[partition] = max(self.pauses[partition], now - self.last[partition])
        self.last[partition] = now
        self.acknowledged[partition].add(int(message.value()))

    def produce(self):
        begun, sent = time.monotonic(), 0
        while not self.done.is_set():
            while sent < (time.monotonic() - begun) * RECORDS_A_SECOND:
                self.producer.produce(self.topic, b'%d' % sent, partition=sent % PARTITIONS, on_delivery=self.on_delivery)
                sent += 1
            self.producer.poll(0.001)
        if self.producer.flush(30):
            self.failures.append('records are left that nobody has acknowledged')

    def take_pauses(self):
        pauses, self.pauses = sorted(self.pauses), [0.0] * PARTITIONS
        return pauses[PARTITIONS // 2], pauses[-1]

    def stop(self):
        self.done.set()
        self.thread.join()


def lost_records(bootstrap, topic, acknowledged):
    """What was acknowledged and is not in the log."""
    consumer = Consumer(dict(QUIET, **{'bootstrap.servers': bootstrap, 'group.id': 'check', 'enable.partition.eof': True}))
    consumer.assign([TopicPartition(topic, partition, OFFSET_BEGINNING) for partition in range(PARTITIONS)])
    left, ended = [set(numbers) for numbers in acknowledged], set()
    while len(ended) < PARTITIONS:
        message = consumer.poll(10)
        if message is None:
            break
        if message.error():
            ended.add(message.partition())
        else:
            left[message.partition()].discard(int(message.value()))
    consumer.close()
    return sum(map(len, left))


def move(cluster, admin, topic, replicas):
    codes = reassign(cluster.nodes[1], topic, replicas)
    if any(codes):
        raise harness.BrokerError('AlterPartitionReassignments answered %s' % codes)

    def is_done():
        partitions = admin.list_topics(topic, 10).topics[topic].partitions
        return all(partitions[partition].replicas == brokers for partition, brokers in replicas.items())
    cluster.until('all partitions have moved', is_done)


def reassigned_under_load(cluster, seconds_max, acks):
    bootstrap = cluster.bootstrap
    admin, topic = AdminClient(dict(QUIET, **{'bootstrap.servers': bootstrap})), 'moved-' + acks
    for created in admin.create_topics([NewTopic(topic, PARTITIONS, 2)]).values():
        created.result()
    load, problems = Load(bootstrap, topic, acks), []

    def tell(what):
        time.sleep(0.5)
        median, longest = load.take_pauses()
        print('  %-60s %5.3f s, median %5.3f s' % ('acks=%s, longest pause: %s' % (acks, what), longest, median), flush=True)
        if longest > seconds_max:
            problems.append('a pause of %.3f s' % longest)

    try:
        time.sleep(1)
        load.take_pauses()  # of its start
        tell('before')
        for number in range(ROUNDS):
            # The next two brokers of the ring; the leader changes with the first of them.
            ring = {partition: [(partition + number + step) % 3 + 1 for step in (1, 2)] for partition in range(PARTITIONS)}
            move(cluster, admin, topic, ring)
            tell('other brokers')
            move(cluster, admin, topic, {partition: brokers[::-1] for partition, brokers in ring.items()})
            admin.elect_leaders(ElectionType.PREFERRED, [TopicPartition(topic, partition) for partition in ring]).result()
            tell('preferred leaders')
    finally:
        load.stop()
    lost = lost_records(bootstrap, topic, load.acknowledged)
    print('  %-60s %5d of %d' % ('acks=%s, acknowledged records that are lost' % acks, lost, sum(map(len, load.acknowledged))), flush=True)
    problems += load.failures[:3] + (['%d records are lost' % lost] if lost else [])
    if problems:
        raise harness.BrokerError('; '.join(problems))


def set_configs(admin, resource_type, name, **configs):
    """Dots are written as `__`; None takes a config away."""
    entries = [ConfigEntry(key.replace('__', '.'), value or '',
                           incremental_operation=AlterConfigOpType.DELETE if value is None else AlterConfigOpType.SET)
               for key, value in configs.items()]
    for altered in admin.incremental_alter_configs([ConfigResource(resource_type, name, incremental_configs=entries)]).values():
        altered.result()


def throttled_and_cancelled(cluster):
    """6 MB at 2 MB a second; cancelled after a second, and done at once without the throttle."""
    bootstrap, topic = cluster.nodes[1].bootstrap, 'slow'
    admin = AdminClient(dict(QUIET, **{'bootstrap.servers': bootstrap}))
    for created in admin.create_topics([NewTopic(topic, replica_assignment=[[1]], num_partitions=1)]).values():
        created.result()
    producer = Producer(dict(QUIET, **{'bootstrap.servers': bootstrap}))
    for _ in range(60):
        producer.produce(topic, b'x' * 100_000)
    producer.flush(30)

    def replicas():
        return admin.list_topics(topic, 10).topics[topic].partitions[0].replicas
    set_configs(admin, ResourceType.TOPIC, topic, leader__replication__throttled__replicas='0:1')
    set_configs(admin, ResourceType.BROKER, '1', leader__replication__throttled__rate='2000000')
    problems = []
    if any(reassign(cluster.nodes[2], topic, {0: [2]})):
        problems.append('the move was refused')
    time.sleep(1)
    if sorted(replicas()) != [1, 2]:
        problems.append('the throttle has no effect: the replicas are %s' % replicas())
    if any(reassign(cluster.nodes[3], topic, {0: None})):
        problems.append('the move cannot be cancelled')
    cluster.until('the move is cancelled', lambda: replicas() == [1])
    if reassign(cluster.nodes[3], topic, {0: None})[1:] != [NO_REASSIGNMENT_IN_PROGRESS]:
        problems.append('a move that is over was cancelled')
    set_configs(admin, ResourceType.BROKER, '1', leader__replication__throttled__rate=None)
    move(cluster, admin, topic, {0: [2]})
    if problems:
        raise harness.BrokerError('; '.join(problems))


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument('--seconds-max', type=float, default=0.3, help='the longest pause of a partition')
    options = parser.parse_args()
    harness.end_all_on_signals()
    Node.prepare()
    cluster, tally = Cluster('reassignment'), harness.Tally()
    cluster.bring_up()
    for acks in 'all', '1':
        tally.run(reassigned_under_load, cluster, options.seconds_max, acks, name=f'reassigned with acks={acks}')
    tally.run(throttled_and_cancelled, cluster)
    cluster.stop_cleanly()
    return tally.close()


if __name__ == '__main__':
    harness.run(main)
