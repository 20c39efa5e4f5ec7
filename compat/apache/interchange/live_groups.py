"""Working classic, consumer, share and streams groups, whose coordinators move from a broker of Apache Kafka to Odradek's and back.

The partitions that they read move at other times, so a share partition's leader and its coordinator meet in every combination. Each coordinator also
sees members join, and so writes records that the other one must read. A move may change no member, epoch or assignment. Every record is read, and no
accepted record of the share group twice. Closing line: `N passed, N failed`.
"""
import os
import sys
import time
from typing import Any

import group_readers
import harness
import story
from confluent_kafka import Producer
from group_readers import CONFLUENT, FRANZ_GO, JAVA, Reader
from mixed import APACHE, BROKER, CONTROLLER, ODRADEK, Mixed, prepare
from side import Side
from stories import run_stories

APACHE_BROKER, OUR_BROKER = 2, 3
COORDINATORS = {'__consumer_offsets': 1, '__share_group_state': 1}
DATA = {story.TOPIC: 6}
CLEANUP = {'__consumer_offsets': {'cleanup.policy': 'compact'}, '__share_group_state': {'cleanup.policy': 'delete', 'retention.ms': '-1'}}
PROPERTIES = {**group_readers.QUICK_GROUPS, 'offsets.topic.num.partitions': 1, 'share.coordinator.state.topic.num.partitions': 1, 'min.insync.replicas': 1,
              'share.coordinator.state.topic.replication.factor': 2, 'auto.leader.rebalance.enable': 'false', 'broker.session.timeout.ms': 18000}
# The type of a group, which is its id too: the API that describes it, and its version.
DESCRIBE = {'classic': ('DescribeGroups', 5), 'consumer': ('ConsumerGroupDescribe', 1), 'share': ('ShareGroupDescribe', 1), 'streams': ('StreamsGroupDescribe', 0)}
ON_APACHE = {'classic': CONFLUENT, 'consumer': CONFLUENT, 'share': JAVA, 'streams': JAVA}
ON_ODRADEK = {'classic': CONFLUENT, 'consumer': JAVA, 'share': FRANZ_GO, 'streams': JAVA}
TWEETS_PER_ROUND = 300
GROUP_CONFIGS = 32


def unordered(value: Any) -> Any:
    """The two brokers list members, topics and partitions in different orders."""
    if isinstance(value, dict):
        return {key: unordered(item) for key, item in value.items()}
    return sorted(map(unordered, value), key=repr) if isinstance(value, list) else value


class LiveGroups:
    def __init__(self) -> None:
        nodes = {1: (CONTROLLER, ODRADEK), APACHE_BROKER: (BROKER, APACHE), OUR_BROKER: (BROKER, ODRADEK)}
        self.mixed = mixed = Mixed('groups', nodes, properties=PROPERTIES)
        mixed.launch()
        mixed.until('the brokers see each other', lambda: all(mixed.nodes[number].brokers() == mixed.brokers for number in mixed.brokers))
        self.sides = {number: Side(mixed.nodes[number]) for number in mixed.brokers}
        self.coordinator = APACHE_BROKER
        self.readers: dict[str, list[Reader]] = {group: [] for group in DESCRIBE}
        self.home = os.path.join(mixed.nodes[1].home, 'readers')
        os.makedirs(self.home)
        self.sent: set[str] = set()
        self.create_topics()
        self.producer = Producer({'bootstrap.servers': mixed.bootstrap, 'enable.idempotence': True, 'max.in.flight': 1, 'log_level': 3})

    def ask(self, api: str, version: int, request: dict[str, Any]) -> Any:
        return self.sides[OUR_BROKER].ask(api, version, request)

    def create_topics(self) -> None:
        topics = [{'name': name, 'num_partitions': -1, 'replication_factor': -1,
                   'assignments': [{'partition_index': index, 'broker_ids': [APACHE_BROKER, OUR_BROKER]} for index in range(count)],
                   'configs': [{'name': key, 'value': value} for key, value in CLEANUP.get(name, {}).items()]} for name, count in {**COORDINATORS, **DATA}.items()]
        results = self.ask('CreateTopics', 5, {'topics': topics, 'timeout_ms': 30000})['topics']
        results += self.ask('IncrementalAlterConfigs', 1, {'resources': [{'resource_type': GROUP_CONFIGS, 'resource_name': 'share', 'configs': [
            {'name': 'share.auto.offset.reset', 'value': 'earliest'}]}]})['responses']
        story.expect(not any(result['error_code'] for result in results), 'the setup failed: %s', results)
        self.mixed.until('Apache Kafka leads', lambda: self.is_led_by(APACHE_BROKER, {**COORDINATORS, **DATA}))

    def is_led_by(self, leader: int, topics: dict[str, int]) -> bool:
        request = {'topics': [{'name': name} for name in topics], 'allow_auto_topic_creation': False}
        return all([partition['leader_id'] for partition in topic['partitions']] == [leader] * topics[topic['name']]
                   for side in self.sides.values() for topic in side.ask('Metadata', 12, request)['topics'])

    def stable_groups(self) -> dict[str, Any] | None:
        """What the coordinator describes, if each group is stable with all its members, and each member has an assignment."""
        groups = {}
        for name, (api, version) in DESCRIBE.items():
            group = self.sides[self.coordinator].ask(api, version, {'groups': [name], 'group_ids': [name]})['groups'][0]
            if group['error_code'] or group['group_state'] != 'Stable' or len(group['members']) != len(self.readers[name]):
                return None
            for member in group['members'] if name != 'classic' else ():
                if member['member_epoch'] != group['group_epoch'] or not any(member['assignment'].values()):
                    return None
            groups[name] = unordered(group)
        return groups

    def until_stable(self, what: str) -> dict[str, Any]:
        groups: dict[str, Any] = {}

        def is_stable() -> bool:
            time.sleep(0.1)
            self.check_running()
            groups.update(self.stable_groups() or {})
            return bool(groups)
        self.mixed.until(what, is_stable)
        return groups

    def check_running(self) -> None:
        self.mixed.check_alive()
        for reader in (reader for readers in self.readers.values() for reader in readers):
            story.expect(reader.process.poll() is None, '%s has ended; see %s', reader.name, self.home)

    def join(self, clients: dict[str, str]) -> None:
        for group, client in clients.items():
            self.readers[group].append(Reader(self.home, f'{group}-{len(self.readers[group])}', client, group, group, self.mixed.bootstrap, {}))
        self.until_stable('new members have their assignments')
        self.produce()
        self.until_read()

    def produce(self) -> None:
        for key, value in map(story.tweet, range(len(self.sent), len(self.sent) + TWEETS_PER_ROUND)):
            self.producer.produce(story.TOPIC, key=key, value=value)
            self.sent.add(value)

    def until_read(self) -> None:
        def has_read_all() -> bool:
            self.producer.poll(0.1)
            self.check_running()
            return all(story.values(readers) == self.sent for readers in self.readers.values())
        self.mixed.until('each group has read all tweets', has_read_all)

    def move(self, topics: dict[str, int], leader: int) -> None:
        """Records are in flight meanwhile."""
        before = self.until_stable('the groups are stable')
        replicas = [leader, APACHE_BROKER + OUR_BROKER - leader]
        self.ask('AlterPartitionReassignments', 0, {'timeout_ms': 30000, 'topics': [
            {'name': name, 'partitions': [{'partition_index': index, 'replicas': replicas} for index in range(count)]} for name, count in topics.items()]})
        self.produce()

        def is_elected() -> bool:
            self.ask('ElectLeaders', 2, {'timeout_ms': 30000, 'topic_partitions': [{'topic': name, 'partitions': list(range(count))} for name, count in topics.items()]})
            return self.is_led_by(leader, topics)
        self.mixed.until(f'{self.mixed.nodes[leader].program_name} leads {", ".join(topics)}', is_elected)
        self.coordinator = leader if topics == COORDINATORS else self.coordinator
        self.produce()
        self.until_read()
        time.sleep(1)  # two heartbeats of each member, which would change the epoch if the coordinator saw a reason
        after = self.until_stable('the groups are stable')
        for name in DESCRIBE:
            story.expect(before[name] == after[name], 'the %s group has changed from %s to %s', name, before[name], after[name])

    def finish(self) -> None:
        self.produce()  # a commit that failed in the last move is made up for
        self.until_read()
        readers = [reader for readers in self.readers.values() for reader in readers]
        for reader in readers:  # so that they end side by side
            open(reader.stop_file, 'w').close()
        for reader in readers:
            reader.stop()
        accepted = group_readers.check_accepted_once(self.readers['share'])
        story.expect(accepted > len(self.sent) // 4, 'only %d of %d acknowledgements were confirmed', accepted, len(self.sent))
        for group in ('classic', 'consumer', 'streams'):
            self.check_committed(group)

    def check_committed(self, group: str) -> None:
        topics = self.sides[self.coordinator].ask('OffsetFetch', 7, {'group_id': group, 'topics': None})['topics']
        committed = sum(partition['committed_offset'] for topic in topics for partition in topic['partitions'])
        story.expect(committed == len(self.sent), 'the %s group has committed %d of %d tweets', group, committed, len(self.sent))


def coordinators_move() -> None:
    try:
        groups = LiveGroups()
        groups.join(ON_APACHE)
        groups.move(COORDINATORS, OUR_BROKER)
        groups.join(ON_ODRADEK)
        groups.move(DATA, OUR_BROKER)
        groups.move(COORDINATORS, APACHE_BROKER)
        groups.finish()
    except story.StoryError as error:
        raise harness.BrokerError(str(error)) from error


def prepare_all() -> None:
    prepare()
    group_readers.prepare()


if __name__ == '__main__':
    sys.exit(run_stories(str(__doc__).splitlines()[0], {'coordinators_move': coordinators_move}, {}, prepare_all))
