"""Sequences of ShareFetch and ShareAcknowledge. Each has a group and a topic of one partition to itself.

A fetch that may acquire records always finds some, and may wait long for them: what a short wait returns depends on the speed of the broker.
"""
from group_members import LEAVE, SHARE, Member, allowed
from records import TRANSACTIONAL
from side import ADMIN
from steps import Scoped, TopicId

SESSIONS_MAX = 4
WAIT_MS, LOCK_MS = 15000, 1000
GAP, ACCEPT, RELEASE, REJECT, RENEW = range(5)
OPEN, CLOSE = 0, -1
SESSION_ERRORS = (122, 123)  # SHARE_SESSION_NOT_FOUND, INVALID_SHARE_SESSION_EPOCH


def batch(first, last, *types):
    return {'first_offset': first, 'last_offset': last, 'acknowledge_types': list(types)}


class Session:
    """A member's share session, on a connection of its own. `held` has the first and last offsets of what it has acquired."""

    def __init__(self, script, group, topic, name):
        self.script, self.group, self.topic, self.name = script, group, topic, name
        self.epoch, self.held = OPEN, []

    def send(self, api, batches, version=None, **changes):
        value = {'group_id': self.group, 'member_id': self.name, 'share_session_epoch': self.epoch, 'max_wait_ms': WAIT_MS, 'min_bytes': 1, 'max_records': 500,
                 'batch_size': 500, 'topics': [{'topic_id': TopicId(self.topic), 'partitions': [{'partition_index': 0, 'acknowledgement_batches': batches}]}],
                 **changes}
        response = allowed((yield from self.script.send(api, value, version, link=self.name)))
        if value['share_session_epoch'] == self.epoch and response.get('error_code') in (0, *SESSION_ERRORS):
            self.epoch = OPEN if response['error_code'] else self.epoch + 1
        self.held += [(each['first_offset'], each['last_offset']) for topic in response.get('responses', ()) for partition in topic['partitions']
                      for each in partition.get('acquired_records', ())]

    def fetch(self, batches=(), **changes):
        yield from self.send('ShareFetch', list(batches), **changes)

    def acknowledge(self, batches, **changes):
        yield from self.send('ShareAcknowledge', batches, **changes)

    def close(self):
        yield from self.send(self.script.pick('ShareFetch', 'ShareAcknowledge'), [], share_session_epoch=CLOSE, topics=[])
        self.epoch, self.held = OPEN, []

    def take(self, *types):
        """Acknowledgements of some of what it holds: of whole ranges, of their beginnings, or record by record."""
        script, batches, kept = self.script, [], []
        for first, last in sorted(self.held):
            end = script.pick(last, last, last, first, first - 1)
            if end >= first:
                batches.append(batch(first, end, *(script.pick(*types) for _ in range(script.pick(1, end - first + 1)))))
            if end < last:
                kept.append((end + 1, last))
        self.held = kept
        return batches


def begin(script, names=('ann', 'ben'), **configs):
    """Returns the member that has the share partition initialized, and the sessions. Names of configs have _ for their dots."""
    group, topic = script.unique('queue'), script.unique('jobs')
    yield from script.create_topics({topic: 1})
    yield from script.configure(group, {'share.auto.offset.reset': 'earliest', **{'share.' + name.replace('_', '.'): value for name, value in configs.items()}})
    member = Member(SHARE, group, names[0], [topic])
    allowed((yield from script.heartbeat(member)))
    yield from script.heartbeat(member)
    return member, [Session(script, group, topic, name) for name in names]


def describe_offsets(script, session):
    yield from script.send('DescribeShareGroupOffsets', {'groups': [{'group_id': session.group, 'topics': None}]})


def odd_request(script, session):
    first, last = session.held[0] if session.held else (0, 0)
    unknown = session.topic if script.has_acls else Scoped('nobody')  # Apache Kafka's authorizer fails on a topic without a name
    yield from script.pick(
        lambda: session.acknowledge([script.pick(batch(10000, 10001, ACCEPT), batch(first, last, 9), batch(first, last), batch(first + 1, first, ACCEPT),
                                                 batch(first, first + 2, ACCEPT, ACCEPT), batch(0, 0, ACCEPT))]),
        lambda: session.acknowledge([batch(first, last + 1, ACCEPT), batch(first, last, ACCEPT)]),
        lambda: session.acknowledge([batch(first, last, RENEW)], version=script.pick(1, 2)),
        lambda: session.acknowledge([], share_session_epoch=script.pick(OPEN, session.epoch + 5)),
        lambda: session.acknowledge([], topics=[{'topic_id': TopicId(script.pick(unknown, session.topic)), 'partitions': [
            {'partition_index': 7, 'acknowledgement_batches': [batch(0, 0, ACCEPT)]}]}]),
        lambda: session.fetch([batch(first, last, ACCEPT)], share_session_epoch=OPEN) if session.epoch else session.acknowledge([]),
        lambda: session.fetch(share_session_epoch=session.epoch + 5),
        lambda: session.fetch(member_id='stranger', share_session_epoch=script.pick(1, CLOSE)),
        lambda: session.fetch(**script.pick({'group_id': None}, {'member_id': ''}, {'member_id': 'x' * 37})),
        lambda: session.fetch(version=2, is_renew_ack=True))()


def work(script):
    """Two members acquire, accept, release, reject and renew. Then the group is emptied, reset and deleted."""
    member, sessions = yield from begin(script, delivery_count_limit=script.pick(2, 3, 5), renew_acknowledge_enable=script.pick('true', 'true', 'false'))
    for _ in range(25):
        session = script.pick(*sessions)
        if not session.held or script.chance(0.25):
            for _ in range(script.pick(1, 1, 2)):
                yield from script.produce(session.topic, script.pick(1, 2, 5))
            # Whether a fetch acquires what it releases itself is a race on Apache Kafka.
            yield from session.fetch(session.take(ACCEPT, REJECT) if session.epoch and script.chance(0.4) else [], max_records=script.pick(1, 3, 500, 500),
                                     batch_size=script.pick(2, 500), share_acquire_mode=script.pick(0, 0, 1))
        elif script.chance(0.25):
            yield from odd_request(script, session)
        elif script.chance(0.15):
            yield from session.send(script.pick('ShareFetch', 'ShareAcknowledge'), [batch(*min(session.held), RENEW)], version=2, is_renew_ack=True,
                                    max_wait_ms=0, min_bytes=0, max_bytes=0, max_records=0)
        else:
            yield from session.acknowledge(session.take(ACCEPT, ACCEPT, RELEASE, RELEASE, REJECT, GAP))
        if script.chance(0.2):
            yield from describe_offsets(script, session)
    # A broker releases the records of a closed session after its response, so none may be left.
    for session in sessions:
        for first, last in session.held:
            yield from session.acknowledge([batch(first, last, ACCEPT)])
    for session in sessions:
        yield from session.close()
    yield from script.heartbeat(member, member_epoch=LEAVE)
    yield from script.send('AlterShareGroupOffsets', {'group_id': member.group, 'topics': [
        {'topic_name': member.topics[0], 'partitions': [{'partition_index': 0, 'start_offset': 1}]}]})
    yield from describe_offsets(script, sessions[0])
    yield from script.send('DeleteGroups', {'groups_names': [member.group]})
    yield from describe_offsets(script, sessions[0])


def finish(script, sessions):
    for session in sessions:
        if session.held:
            yield from session.acknowledge([batch(*session.held[-1], ACCEPT)])
    yield from describe_offsets(script, sessions[0])
    for session in sessions:
        yield from session.close()


def lost_records(script):
    """The lock of a member expires, or it closes its session. The other one waits for its records."""
    expires = script.chance(0.5)
    _, (ann, ben) = yield from begin(script, **{'record_lock_duration_ms': LOCK_MS} if expires else {})
    yield from script.produce(ann.topic, 3)
    yield from ann.fetch()
    yield from script.configure(ann.group, {'share.record.lock.duration.ms': None})
    if not expires:
        yield from ann.close()
    yield from ben.fetch()
    yield from finish(script, [ann, ben])


def transactions(script):
    """With read_committed a member does not acquire aborted records."""
    _, (ann, _) = yield from begin(script, isolation_level=script.pick('read_committed', 'read_committed', 'read_uncommitted'))
    for is_committed in (False, True, False):
        producer = yield from script.new_producer(Scoped('second'))
        yield from script.produce(ann.topic, 2, producer['transactional_id'], attributes=TRANSACTIONAL, producer_id=producer['producer_id'],
                                  epoch=producer['producer_epoch'], sequence=0)
        yield from script.send('EndTxn', {**producer, 'committed': is_committed}, 5, link=ADMIN)
    yield from script.produce(ann.topic, 1)
    yield from ann.fetch()
    for first, last in ann.held:
        yield from ann.acknowledge([batch(first, last, ACCEPT)])
    yield from ann.close()


def too_many_sessions(script):
    _, sessions = yield from begin(script, [f'member{number}' for number in range(SESSIONS_MAX + 1)])
    for session in sessions:
        yield from session.fetch(max_wait_ms=0, topics=[])
    yield from sessions[0].close()
    yield from sessions[-1].fetch(max_wait_ms=0, topics=[])
    for session in sessions:
        yield from session.close()


WEIGHTS = {work: 4, lost_records: 1.5, transactions: 1, too_many_sessions: 0.7}
