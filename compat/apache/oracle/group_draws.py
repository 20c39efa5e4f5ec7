"""Random requests to a few consumer, share and streams groups, whose ids the types compete for.

The assignors uniform, simple and sticky may choose other partitions than Apache Kafka's. So these draws leave them no choice: consumer groups use range,
members of a share group have no topic in common but that of one partition, and a streams group has two members and one task. group_stories.py has the rest.
"""
import three
from group_members import CONSUMER, KINDS, LEAVE, LONG_MS, SHARE, STATIC_LEAVE, STREAMS, Member, topology
from side import ADMIN
from steps import Scoped, TopicId

ALPHA, BETA, SINGLE, NOBODY = Scoped('alpha'), Scoped('beta'), Scoped('gamma'), Scoped('nobody')
TOPICS = {ALPHA: 3, BETA: 2, SINGLE: 1}
GROUPS = {CONSUMER: Scoped('readers'), SHARE: Scoped('writers'), STREAMS: Scoped('idle')}
STATE_GROUPS = (Scoped('state'), Scoped('other state'))  # of no coordinator, which would write to their state too
NAMES = {CONSUMER: ('ann', 'ben', 'cid', 'dot'), SHARE: ('ann', 'ben', 'cid'), STREAMS: ('ann', 'ben')}
# These compete for one instance id. A member never changes its own: Apache Kafka would remember the old one for ever.
STATIC, INSTANCE = ('ann', 'ben'), 'instance'
SHARED_ALONE = {'ann': [ALPHA], 'ben': [BETA]}
STATES = ('Empty', 'Stable', 'Assigning', 'Reconciling', 'NotReady', 'not_ready', 'Dead')
TASK = [{'subtopology_id': '0', 'partitions': [0]}]
TASK_OFFSETS = [{'subtopology_id': '0', 'partition': 0, 'offset': 5}]

ODD = [{'member_epoch': epoch} for epoch in (0, 1, 2, 1000, -3, STATIC_LEAVE)] + [
    {'group_id': ''}, {'group_id': ' '}, {'member_id': ' '}, {'rack_id': ''}, {'rack_id': 'rack'}]
# No consumer subscribes to nothing: range of Apache Kafka may give it partitions.
ODD_HEARTBEATS = {
    CONSUMER: ODD + [
        {'instance_id': ''}, {'instance_id': INSTANCE, 'member_epoch': 1}, {'instance_id': 'stranger', 'member_epoch': 1}, {'rebalance_timeout_ms': -1},
        {'rebalance_timeout_ms': LONG_MS + 1}, {'server_assignor': 'range'}, {'server_assignor': 'nonsense'}, {'server_assignor': ''},
        {'subscribed_topic_names': None}, {'subscribed_topic_names': [ALPHA, ALPHA]}, {'subscribed_topic_regex': ''},
        {'subscribed_topic_regex': '['}, {'subscribed_topic_regex': '(?=x)'}, {'subscribed_topic_regex': 'a{1001}'}, {'subscribed_topic_regex': r'(a)\1'},
        {'topic_partitions': None}, {'topic_partitions': []}, {'topic_partitions': [{'topic_id': TopicId(ALPHA), 'partitions': [0, 1, 2, 7]}]}],
    SHARE: ODD + [{'member_id': ''}, {'subscribed_topic_names': None}, {'subscribed_topic_names': []}, {'subscribed_topic_names': [NOBODY]}],
    STREAMS: ODD + [
        {'member_id': ''}, {'instance_id': ''}, {'instance_id': INSTANCE}, {'rebalance_timeout_ms': -1}, {'topology': None}, {'topology': topology([SINGLE])},
        {'active_tasks': None}, {'active_tasks': None, 'standby_tasks': None, 'warmup_tasks': None}, {'active_tasks': TASK}, {'warmup_tasks': TASK},
        {'active_tasks': [{'subtopology_id': 'none', 'partitions': [0]}]}, {'active_tasks': [{'subtopology_id': '0', 'partitions': [5]}]},
        {'topology': topology([SINGLE], source_topic_regex=['.*'])}, {'topology': topology(['__consumer_offsets'])}, {'topology': topology(['bad name'])},
        {'topology': topology([SINGLE], state_changelog_topics=[{'name': NOBODY, 'partitions': 2}])}, {'topology': {**topology([SINGLE]), 'epoch': 1}},
        {'user_endpoint': {'host': 'moved', 'port': 1}}, {'client_tags': [{'key': 'zone', 'value': 'a'}]}, {'shutdown_application': True},
        {'endpoint_information_epoch': -1}, {'task_offsets': TASK_OFFSETS, 'task_end_offsets': TASK_OFFSETS}, {'task_offsets': TASK_OFFSETS}],
}
# Values within the brokers' bounds and outside; none makes a clock decide within an episode.
CONFIGS = {
    **{f'{kind.name}.session.timeout.ms': (LONG_MS, LONG_MS + 1, 1, 'x', None) for kind in KINDS},
    **{f'{kind.name}.heartbeat.interval.ms': (1000, 15000, 15001, 1, None) for kind in KINDS},
    'consumer.assignment.interval.ms': (0, -1, 15001), 'share.auto.offset.reset': ('earliest', 'by_duration:PT1H', 'by_duration:', 'none'),
    'share.isolation.level': ('read_committed', 'READ_COMMITTED', ''), 'share.record.lock.duration.ms': (60000, LONG_MS + 1, 1), 'share.delivery.count.limit': (1, 2, 10, 11),
    'share.partition.max.record.locks': (99, 100, 4001), 'share.renew.acknowledge.enable': ('false', 'no'), 'streams.num.standby.replicas': (0, 1, 1, 3, -1),
    'streams.assignor.name': ('sticky', 'nonsense', None), 'streams.rack.aware.assignment.tags': ('zone', 'zone,zone', '', None),
    'streams.task.offset.interval.ms': (15000, 14999, None), 'streams.num.warmup.replicas': (20, 21), 'streams.acceptable.recovery.lag': (5, -1),
    'consumer.assignor.offload.enable': ('false', 'no', None), 'errors.deadletterqueue.topic.name': ('', '__dlq'), 'nonsense': (1,)}


class Draws:
    def __init__(self, script):
        self.script, self.pick, self.chance = script, script.pick, script.chance
        self.members = {}
        self.start_offset = 0

    def any(self):
        draw, = self.script.random.choices(list(WEIGHTS), list(WEIGHTS.values()))
        yield from draw(self)

    def node(self):
        return self.pick(*three.NODES[1:]) if self.script.cluster and self.chance(three.ELSEWHERE) else 1

    def send(self, name, value, version=None):
        yield from self.script.send(name, value, version, node=self.node())

    def group(self, kind=None):
        return GROUPS[kind] if kind and self.chance(0.9) else self.pick(*GROUPS.values(), Scoped('nogroup'))

    def groups(self, kind=None):
        return [self.group(kind) for _ in range(self.pick(1, 1, 1, 2, 0))]

    def topic(self):
        return self.pick(ALPHA, ALPHA, BETA, BETA, SINGLE, NOBODY)

    def some_topics(self):
        return list(dict.fromkeys(self.topic() for _ in range(self.pick(1, 1, 1, 2, 0))))

    def partitions(self):
        return self.pick([0], [0], [0], [1], [0, 1], [2], [7], [])

    # ---- members

    def subscription(self, kind, name):
        if kind == CONSUMER:
            return self.pick([ALPHA], [ALPHA], [ALPHA, BETA], [BETA, SINGLE], [ALPHA, NOBODY])
        if kind == SHARE:
            return self.pick([SINGLE], SHARED_ALONE.get(name, [NOBODY]), [SINGLE, *SHARED_ALONE.get(name, [])])
        return [SINGLE]  # with a missing topic and an endpoint, Apache Kafka fails

    def member(self, kind):
        group, name = self.group(kind), self.pick(*NAMES[kind])
        if (kind, group, name) not in self.members or (self.members[kind, group, name].epoch == 0 and self.chance(0.5)):
            joining = {}
            if kind == CONSUMER and name in STATIC:
                joining['instance_id'] = INSTANCE
            if kind == STREAMS and self.chance(0.5):
                joining['user_endpoint'] = {'host': name, 'port': 7070}
            self.members[kind, group, name] = Member(kind, group, name, self.subscription(kind, name), **joining)
        return self.members[kind, group, name]

    def heartbeat(self):
        kind = self.pick(CONSUMER, *KINDS)
        member, changes = self.member(kind), {}
        if self.chance(0.2):
            changes = self.pick(*ODD_HEARTBEATS[kind])
        elif member.epoch and self.chance(0.12):
            changes = {'member_epoch': STATIC_LEAVE if 'instance_id' in member.joining and self.chance(0.6) else LEAVE}
        elif member.epoch > 1 and self.chance(0.08):
            changes = {'member_epoch': member.epoch - 1}  # as after a lost response
        elif kind != STREAMS and self.chance(0.12):
            changes = {'subscribed_topic_names': self.subscription(kind, member.name)}
        yield from self.script.heartbeat(member, node=self.node(), **changes)
        if kind == STREAMS and changes.get('member_epoch') == LEAVE:
            # The other member takes the task before this one returns, or the assignor would have the choice.
            for other in [other for other in self.members_of(member.group) if other.kind == STREAMS and other is not member]:
                yield from self.script.heartbeat(other)

    def members_of(self, group):
        return [member for member in self.members.values() if member.group == group]

    def describe(self):
        kind = self.pick(*KINDS)
        yield from self.send(kind.describe, {'group_ids': self.groups(kind), 'include_authorized_operations': self.chance(0.3),
                                             'include_topology_description': self.chance(0.3)})

    def describe_topology(self):
        member = self.member(STREAMS)
        nodes = [{'name': 'source', 'node_type': self.pick(1, 1, 0, 9), 'source_topics': [SINGLE]}]
        yield from self.send('StreamsGroupTopologyDescriptionUpdate', {
            'group_id': self.pick(member.group, member.group, ''), 'member_id': self.pick(member.name, member.name, ''), 'topology_epoch': self.pick(0, 0, 1),
            'topology_description': {'subtopologies': [{'subtopology_id': '0', 'nodes': nodes}]}})

    # ---- what all types of groups have in common

    def committer(self):
        """The group, the member id and the epoch."""
        member = self.member(self.pick(CONSUMER, CONSUMER, STREAMS, STREAMS, SHARE))
        if self.chance(0.2):
            return member.group, '', -1
        return member.group, member.name, member.epoch + self.pick(0, 0, 0, 0, -1, -2, 1)

    def offsets(self):
        topic = self.topic()
        return [{'name': topic, 'topic_id': TopicId(topic), 'partitions': [
            {'partition_index': index, 'committed_offset': self.script.number} for index in self.partitions()]}]

    def commit(self):
        group, name, epoch = self.committer()
        yield from self.send('OffsetCommit', {'group_id': group, 'member_id': name, 'generation_id_or_member_epoch': epoch, 'topics': self.offsets()},
                             self.pick(8, 9, 9, 10, 10))

    def commit_in_transaction(self):
        producer = yield from self.script.new_producer(Scoped('first'))
        group, name, epoch = self.committer()
        response = yield from self.script.send('TxnOffsetCommit', {
            **producer, 'group_id': group, 'member_id': name, 'generation_id_or_member_epoch': epoch, 'topics': self.offsets()}, self.pick(5, 6))
        has_begun = any(partition['error_code'] == 0 for topic in response['topics'] for partition in topic['partitions'])
        yield from self.script.send('EndTxn', {**producer, 'committed': has_begun and self.chance(0.7)}, 5, link=ADMIN)

    def fetch_offsets(self):
        group, name, epoch = self.committer()
        yield from self.send('OffsetFetch', {'groups': [{'group_id': group, 'member_id': name or None, 'member_epoch': epoch, 'topics': None}]}, self.pick(8, 9, 10))

    def delete_offsets(self):
        yield from self.send('OffsetDelete', {'group_id': self.group(), 'topics': [{'name': self.topic(), 'partitions': [{'partition_index': 0}]}]})

    def list_groups(self):
        yield from self.send('ListGroups', {'states_filter': [self.pick(*STATES)] if self.chance(0.4) else [],
                                            'types_filter': [self.pick('classic', 'consumer', 'Share', 'streams')] if self.chance(0.4) else []})

    def as_classic(self):
        group = self.group()
        yield from self.send(*self.pick(
            ('DescribeGroups', {'groups': [group]}), ('Heartbeat', {'group_id': group, 'member_id': 'stranger', 'generation_id': 1})))

    def delete_groups(self):
        yield from self.send('DeleteGroups', {'groups_names': list(dict.fromkeys(self.groups()))})

    def leave_all(self):
        for member in self.members_of(self.group()):
            yield from self.script.heartbeat(member, member_epoch=LEAVE, topology=None)

    def configure(self):
        group, name = self.group(), self.pick(*CONFIGS)
        yield from self.script.configure(group, {name: self.pick(*CONFIGS[name])})
        yield from self.script.send('DescribeConfigs', {'resources': [{'resource_type': 32, 'resource_name': group, 'configuration_keys': None}],
                                                        'include_synonyms': self.chance(0.5)})

    def change_topic(self):
        if BETA not in self.script.partition_counts:
            yield from self.script.create_topics({BETA: self.pick(1, 2, 3)})
        elif self.chance(0.5):
            yield from self.script.change('DeleteTopics', {'topic_names': [BETA], 'timeout_ms': 10000}, 5)
        else:
            more = {'name': BETA, 'count': self.script.partition_counts[BETA] + 1, 'assignments': None}
            yield from self.script.change('CreatePartitions', {'topics': [more], 'timeout_ms': 10000}, 3)

    # ---- offsets and state of share groups

    def describe_share_offsets(self):
        """Only partitions that exist: Apache Kafka asks its share coordinator for others again and again, for half a minute."""
        topics = None if self.chance(0.4) else [
            {'topic_name': topic, 'partitions': list(range(self.pick(1, self.script.partition_counts.get(topic, 1))))} for topic in self.some_topics()]
        yield from self.send('DescribeShareGroupOffsets', {'groups': [{'group_id': group, 'topics': topics} for group in dict.fromkeys(self.groups(SHARE))]})

    def alter_share_offsets(self):
        """Each topic has a partition that exists: otherwise Apache Kafka can never delete the group."""
        yield from self.send('AlterShareGroupOffsets', {'group_id': self.group(SHARE), 'topics': [{'topic_name': topic, 'partitions': [
            {'partition_index': index, 'start_offset': self.pick(0, 0, 5)} for index in sorted({0, *self.partitions()})]} for topic in self.some_topics()]})

    def delete_share_offsets(self):
        yield from self.send('DeleteShareGroupOffsets', {'group_id': self.group(SHARE), 'topics': [{'topic_name': topic} for topic in self.some_topics()]})

    def state_batches(self):
        firsts = [self.start_offset + self.pick(0, 0, 2, 3, 5, 8) for _ in range(self.pick(0, 1, 1, 2, 3))]
        return [{'first_offset': first, 'last_offset': first + self.pick(0, 1, 4), 'delivery_state': self.pick(0, 2, 4), 'delivery_count': self.pick(1, 1, 2)}
                for first in firsts]

    def share_state(self):
        """The start offset never moves back, nor does the count at one offset."""
        name = self.pick('Initialize', 'Initialize', 'Write', 'Write', 'Write', 'Read', 'Read', 'Delete', 'Summary')
        version = self.pick(0, 1, 1) if name in ('Write', 'Summary') else 0
        self.start_offset += 1 if (name, version) == ('Write', 0) else self.pick(0, 0, 0, 1)  # version 0 has a delivery_complete_count of -1
        epoch = self.script.number // 50

        def partition(index):
            return {'partition': index, 'state_epoch': epoch + self.pick(0, 0, 0, 1, -1), 'leader_epoch': epoch + self.pick(0, 0, 0, 1, -1),
                    'start_offset': self.start_offset, 'delivery_complete_count': self.script.number, 'state_batches': self.state_batches()}
        topics = [SINGLE] if self.chance(0.7) else [topic for topic in self.some_topics() if topic != BETA]  # the state of a deleted topic goes later
        yield from self.send('ReadShareGroupStateSummary' if name == 'Summary' else name + 'ShareGroupState', {
            'group_id': STATE_GROUPS[0] if self.chance(0.9) else self.pick(STATE_GROUPS[1], ''),
            'topics': [{'topic_id': TopicId(topic), 'partitions': list(map(partition, [0] if self.chance(0.8) else self.pick([0, 1], [7], [-1], [])))} for topic in topics]},
            version)


WEIGHTS = {Draws.heartbeat: 40, Draws.describe: 8, Draws.commit: 5, Draws.commit_in_transaction: 2, Draws.fetch_offsets: 2.5, Draws.delete_offsets: 1,
           Draws.list_groups: 2, Draws.as_classic: 1, Draws.delete_groups: 1.5, Draws.leave_all: 1.5, Draws.configure: 1.5, Draws.change_topic: 1,
           Draws.describe_share_offsets: 3, Draws.alter_share_offsets: 2, Draws.delete_share_offsets: 1.5, Draws.share_state: 12,
           Draws.describe_topology: 1}
