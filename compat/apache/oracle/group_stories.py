"""Sequences in which a clock or a background job of the coordinator decides. Each has a group of its own, and waits for both brokers."""
import struct
from functools import partial

import group_waits
from group_members import CONSUMER, KINDS, LEAVE, LONG_MS, STATIC_LEAVE, STREAMS, Member, allowed, topology
from steps import From, Scoped

SHORT_MS = 200
FOUR = Scoped('four')  # a topic of four partitions, which two members share evenly


def two_members(script, kind, **joining):
    group = script.unique('pair')
    return [Member(kind, group, name, [FOUR], **joining) for name in ('ann', 'ben')]


def reconcile(script, members):
    """Three rounds: a member is told to revoke, it has revoked, the other one is assigned."""
    for member in members * 3:
        allowed((yield from script.heartbeat(member, counted=True)))
    yield from script.describe(members[0], counted=True)


def session_timeout(script):
    """One of two members falls silent, is removed, and returns."""
    kind = script.pick(*KINDS)
    ann, ben = two_members(script, kind, server_assignor=script.pick('uniform', 'range'))
    yield from reconcile(script, [ann, ben])
    timeout = f'{kind.name}.session.timeout.ms'
    yield from script.configure(ann.group, {timeout: SHORT_MS, f'{kind.name}.heartbeat.interval.ms': SHORT_MS // 2})
    yield from script.heartbeat(ann, counted=True, waits=[partial(group_waits.gone, ann)])
    yield from script.configure(ann.group, {timeout: None})
    yield from script.describe(ann, counted=True)
    yield from reconcile(script, [ben])
    yield from reconcile(script, [ann, ben])


def rebalance_timeout(script):
    """A member does not revoke in time, is fenced, and returns."""
    ann, ben = two_members(script, script.pick(CONSUMER, STREAMS))
    allowed((yield from script.heartbeat(ann, counted=True, rebalance_timeout_ms=SHORT_MS)))
    yield from script.heartbeat(ann, counted=True)
    yield from script.heartbeat(ben, counted=True)
    yield from script.heartbeat(ann, counted=True, waits=[partial(group_waits.gone, ann)])
    yield from script.describe(ann, counted=True)
    yield from reconcile(script, [ben])
    yield from reconcile(script, [ann, ben])


def static_member(script):
    """An instance is refused while its last member lives, and takes its place afterwards. In version 0 the broker chooses the member id."""
    ann, ben = two_members(script, CONSUMER, instance_id='only')
    allowed((yield from script.heartbeat(ann)))
    yield from script.heartbeat(ben)
    yield from script.heartbeat(ann, member_epoch=STATIC_LEAVE)
    yield from script.describe(ann)
    yield from script.heartbeat(ben, version=0, member_id='')
    ben.name = From(script.number, ['member_id'], 'gone')
    yield from script.heartbeat(ann, member_epoch=ben.epoch)
    yield from script.heartbeat(ben)
    yield from script.describe(ben)
    yield from script.send('LeaveGroup', {'group_id': ben.group, 'members': [{'member_id': '', 'group_instance_id': name} for name in ('only', 'none')]}, 5)
    yield from script.heartbeat(ben)


def static_streams_member(script):
    """An instance keeps its tasks while it is away, and a new member of that instance takes them."""
    ann, ben = two_members(script, STREAMS, instance_id='only')
    allowed((yield from script.heartbeat(ann)))
    yield from script.heartbeat(ben)
    yield from script.heartbeat(ann)
    yield from script.heartbeat(ann, member_epoch=STATIC_LEAVE)
    yield from script.describe(ann)
    yield from script.heartbeat(ben)
    yield from script.heartbeat(ann, member_epoch=ben.epoch)
    yield from script.heartbeat(ben)
    yield from script.describe(ben)


def too_many_members(script):
    """A full group refuses a member until another one has left."""
    kind, group = script.pick(*KINDS), script.unique('full')
    members = [Member(kind, group, f'member{number}', [Scoped('nobody')]) for number in range(5)]
    for member in members + members[:1]:
        allowed((yield from script.heartbeat(member)))
    yield from script.heartbeat(members[0], member_epoch=LEAVE)
    yield from script.heartbeat(members[-1])
    yield from script.describe(members[-1])


def regular_expression(script):
    """It matches whole names, of topics that the member may describe."""
    pattern, matched = script.pick(('(alpha|gamma)', ['alpha', 'gamma']), ('[a-f]+(lpha|our)|gam', ['alpha', 'four']), (r'\w{4}a', ['alpha', 'gamma']))
    response = yield from script.send('Metadata', {'topics': [{'name': Scoped(name)} for name in matched], 'allow_auto_topic_creation': False}, 12)
    if all(topic['error_code'] for topic in response['topics']):
        return  # a match of nothing cannot be waited for
    ann = Member(CONSUMER, script.unique('pattern'), 'ann', None, subscribed_topic_regex=Scoped(pattern))
    allowed((yield from script.heartbeat(ann, version=1, waits=[partial(group_waits.resolved, ann)])))
    yield from script.heartbeat(ann)
    yield from script.describe(ann)
    yield from script.send('OffsetDelete', {'group_id': ann.group, 'topics': [{'name': Scoped('alpha'), 'partitions': [{'partition_index': 0}]}]})
    yield from script.heartbeat(ann, version=1, subscribed_topic_regex='', subscribed_topic_names=[FOUR])
    yield from script.heartbeat(ann)
    yield from script.describe(ann)


def internal_topics(script):
    """The coordinator creates the repartition and changelog topics of a topology, if the member may."""
    if script.cluster:
        return  # their leaders would be up to chance
    repartition, changelog = script.unique('repartition'), script.unique('changelog')
    wanted = topology([FOUR], repartition_sink_topics=[repartition])
    wanted['subtopologies'].append({'subtopology_id': '1', 'repartition_source_topics': [{'name': repartition, 'partitions': script.pick(0, 2)}],
                                    'state_changelog_topics': [{'name': changelog, 'topic_configs': [{'key': 'cleanup.policy', 'value': 'compact'}]}]})
    trial = yield from script.send('CreateTopics', {'topics': [{'name': changelog, 'num_partitions': 1, 'replication_factor': 1}], 'validate_only': True,
                                                    'timeout_ms': 10000}, 5)
    created = [] if trial['topics'][0]['error_code'] else [repartition, changelog]
    ann = Member(STREAMS, script.unique('app'), 'ann', None, topology=wanted, user_endpoint={'host': 'ann', 'port': 7070} if created else None)
    allowed((yield from script.heartbeat(ann, waits=[partial(group_waits.topics, created)])))
    yield from script.heartbeat(ann)
    yield from script.heartbeat(ann)
    yield from script.describe(ann)
    yield from script.send('DescribeConfigs', {'resources': [{'resource_type': 2, 'resource_name': changelog, 'configuration_keys': ['cleanup.policy']}]})


class Embedded(Scoped):
    """The bytes of a classic consumer's subscription to this topic, or with `partitions` of its assignment."""

    def __init__(self, topic, partitions=None):
        super().__init__(topic.name)
        self.partitions = partitions

    def resolve(self, side):
        name = super().resolve(side).encode()
        partitions = b'' if self.partitions is None else struct.pack(f'>{len(self.partitions) + 1}i', len(self.partitions), *self.partitions)
        return struct.pack('>hih', 0, 1, len(name)) + name + partitions + struct.pack('>i', -1)


def migration(script):
    """A member of the consumer protocol joins a classic group, and leaves it again. Instance ids give range its order."""
    ben = Member(CONSUMER, script.unique('moving'), 'ben', [FOUR], instance_id='second')
    classic = {'group_id': ben.group, 'group_instance_id': 'first', 'member_id': '', 'protocol_type': 'consumer'}

    def rejoin():
        joined = allowed((yield from script.send('JoinGroup', {**classic, 'session_timeout_ms': LONG_MS, 'rebalance_timeout_ms': LONG_MS, 'protocols': [
            {'name': 'range', 'metadata': Embedded(FOUR)}]}, script.pick(5, 9), hasty=True)))
        classic.update(member_id=From(script.number, ['member_id'], 'gone'), generation_id=joined.get('generation_id', 0))
        assignments = [{'member_id': classic['member_id'], 'assignment': Embedded(FOUR, [0, 1, 2, 3])}] if joined.get('leader') else []
        yield from script.send('SyncGroup', {**classic, 'protocol_name': 'range', 'assignments': assignments}, hasty=True, version=script.pick(3, 5))

    yield from rejoin()
    allowed((yield from script.heartbeat(ben)))
    yield from script.describe(ben)
    yield from script.send('Heartbeat', dict(classic), 4)
    yield from rejoin()
    yield from script.heartbeat(ben)
    yield from script.send('OffsetCommit', {**classic, 'generation_id_or_member_epoch': classic['generation_id'] + script.pick(0, 0, -1, 1), 'topics': [
        {'name': FOUR, 'partitions': [{'partition_index': 0, 'committed_offset': 1}]}]}, 8)
    yield from script.describe(ben)
    yield from script.heartbeat(ben, member_epoch=LEAVE)
    yield from script.send('Heartbeat', dict(classic), 4)
    yield from rejoin()
    yield from script.send('DescribeGroups', {'groups': [ben.group]})


WEIGHTS = {session_timeout: 3, rebalance_timeout: 2, static_member: 1, static_streams_member: 1, too_many_members: 2, regular_expression: 1.5,
           internal_topics: 1.5, migration: 1.5}
