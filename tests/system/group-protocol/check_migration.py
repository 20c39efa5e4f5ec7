"""Replaces the consumers of a group one by one, from the classic protocol to the consumer protocol and back, while records arrive.

No partition may have two owners, and every record must be read. The broker is killed once while the group has members of both protocols.
"""
import os
import sys
import threading
import time
from collections.abc import Callable

import harness
from confluent_kafka import Consumer, KafkaError, KafkaException, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic
from waiting import poll

TOPIC = 'tweets'
PARTITIONS = 6
MEMBERS = 3
WAIT_SECONDS = 60

Config = dict[str, object]
CONSUMER: Config = {'group.protocol': 'consumer'}
EAGER: Config = {'group.protocol': 'classic', 'partition.assignment.strategy': 'range', 'heartbeat.interval.ms': 200}
COOPERATIVE: Config = {**EAGER, 'partition.assignment.strategy': 'cooperative-sticky'}


class Group:
    """What the consumers of one group own and have read, as they see it themselves."""

    def __init__(self, bootstrap: str, name: str) -> None:
        self.name = name
        self.client: Config = {'bootstrap.servers': bootstrap, 'reconnect.backoff.max.ms': 200, 'log_level': 2}
        self.admin, self.producer = AdminClient(self.client), Producer(self.client)
        self.topic = f'{TOPIC}-{name}'
        self.admin.create_topics([NewTopic(self.topic, PARTITIONS, 1)])[self.topic].result(WAIT_SECONDS)
        self.lock = threading.Lock()
        self.owners: dict[int, Member] = {}
        self.sent = 0
        self.read: set[int] = set()
        self.problems: list[str] = []

    def produce(self) -> None:
        for partition in range(PARTITIONS):
            self.producer.produce(self.topic, str(self.sent), partition=partition)
            self.sent += 1

    def wait_for(self, what: str, condition: Callable[[], bool]) -> None:
        if not poll(lambda: condition() or self.problems, WAIT_SECONDS, 0.05):
            self.problems.append(f'no {what} within {WAIT_SECONDS} s')
        if self.problems:
            sys.exit(f'{self.name}: {"; ".join(self.problems)}')

    def is_stable(self, members: list['Member'], kind: str) -> bool:
        with self.lock:
            owners = list(self.owners.values())
        if any(owners.count(member) != PARTITIONS // len(members) for member in members):
            return False
        try:
            described = self.admin.describe_consumer_groups([self.name])[self.name].result(WAIT_SECONDS)
        except KafkaException:  # the coordinator is loading
            return False
        return (described.type.name, described.state.name) == (kind, 'STABLE')

    def settle(self, members: list['Member']) -> None:
        kind = 'CONSUMER' if any(member.config is CONSUMER for member in members) else 'CLASSIC'
        self.produce()
        self.wait_for(f'stable {kind} group', lambda: self.is_stable(members, kind))
        self.produce()
        self.wait_for('end of the topic', lambda: len(self.read) == self.sent)
        print(f'{self.name}: {kind} with', *(member.config['group.protocol'] for member in members), flush=True)


class Member(threading.Thread):
    def __init__(self, group: Group, config: Config, instance: str | None) -> None:
        super().__init__(daemon=True)
        self.group, self.config = group, config
        self.stopping = threading.Event()
        static = {'group.instance.id': instance} if instance else {}
        self.consumer = Consumer({**group.client, **config, **static, 'group.id': group.name, 'auto.offset.reset': 'earliest', 'fetch.wait.max.ms': 100})
        self.start()

    def on_assign(self, _: Consumer, partitions: list[TopicPartition]) -> None:
        with self.group.lock:
            for each in partitions:
                if self.group.owners.setdefault(each.partition, self) is not self:
                    self.group.problems.append(f'partition {each.partition} has two owners')

    def on_revoke(self, _: Consumer, partitions: list[TopicPartition]) -> None:
        # A slow revocation shows a coordinator that does not wait for it.
        time.sleep(0.3)
        with self.group.lock:
            for each in partitions:
                self.group.owners.pop(each.partition, None)

    def run(self) -> None:
        self.consumer.subscribe([self.group.topic], on_assign=self.on_assign, on_revoke=self.on_revoke)
        while not self.stopping.is_set():
            message = self.consumer.poll(0.1)
            if message is None:
                continue
            if not message.error():
                self.group.read.add(int(message.value()))
            elif message.error().code() != KafkaError._TRANSPORT:
                self.group.problems.append(message.error().str())
        self.consumer.close()

    def stop(self) -> None:
        self.stopping.set()
        self.group.wait_for('end of a consumer', lambda: not self.is_alive())


def migrate(node: harness.Node, name: str, way_back: Config, static: bool) -> None:
    group = Group(node.bootstrap, name)
    instances = [f'instance-{index}' if static else None for index in range(MEMBERS)]
    # librdkafka's cooperative assignor puts data into its assignments, so Apache Kafka's rules allow no upgrade from it.
    members = [Member(group, EAGER, instance) for instance in instances]
    group.settle(members)
    for config in (CONSUMER, way_back):
        for index, instance in enumerate(instances):
            members[index].stop()
            members[index] = Member(group, config, instance)
            group.settle(members)
            if index == 0 and config is CONSUMER:
                node.kill()
                node.start()
                # librdkafka's admin client can keep waiting for a coordinator connection that it has discarded in the outage.
                group.admin = AdminClient(group.client)
                group.settle(members)
    for member in members:
        member.stop()


def main() -> None:
    kind = harness.prepare_kind()
    node = kind(os.path.join(harness.ROOT, 'build', 'group-migration'), {
        'group.consumer.heartbeat.interval.ms': 200, 'group.consumer.min.heartbeat.interval.ms': 200, 'offsets.topic.num.partitions': 1})
    node.start()
    migrate(node, 'dynamic', COOPERATIVE, static=False)
    migrate(node, 'static', EAGER, static=True)
    node.check_alive()
    node.stop()
    print('2 of 2 groups moved to the consumer protocol and back')


if __name__ == '__main__':
    main()
