"""Sends, reads and asks for more than the quotas allow, and compares every answer with Apache Kafka 4.3.1's.

What Apache answered is in apache-4.3.1.txt; with BROKER=apache and the argument --rewrite it is written anew.  Times are to half a
second: a busy machine answers later.  Closing line: `N passed, N failed`, an answer each.
"""
import os
import struct
import time

import harness
import transcript
from raw_client import TAGS, RawClient, array, compact, compact_array, int16, int32, int64, record_batch, string

HERE = os.path.dirname(os.path.abspath(__file__))
EXPECTED = os.path.join(HERE, 'apache-4.3.1.txt')
HOME = os.path.join(harness.ROOT, 'build', 'compat', 'quotas')
# Two windows of a second: a second's worth may be had at once, and everything is forgotten after two.
PROPERTIES = {'quota.window.num': 2, 'controller.quota.window.num': 2, 'num.partitions': 1}
FORGOTTEN_SECONDS = 2.2
CREATE_TOPICS, DELETE_TOPICS, CREATE_PARTITIONS = 19, 20, 37


def half_seconds(seconds):
    return '%.1f s' % (round(seconds * 2) / 2)


class QuotaClient(RawClient):
    def __init__(self, port, client_id):
        super().__init__(port)
        self.client_id = client_id

    def wait(self):
        """How long the broker does not hear this connection, by an ApiVersions."""
        start = time.monotonic()
        self.request(18, 0, b'', skip_throttle=False)
        return half_seconds(time.monotonic() - start)

    def produce(self, size, acks=-1, topic='t', waits=True):
        """The error, the wait that the answer tells, and how long the next request then takes."""
        records = record_batch(b'x' * size)
        self.send_request(0, 3, string(None) + int16(acks) + int32(30000) +
                  array([string(topic) + array([int32(0) + int32(len(records)) + records])]))
        if acks == 0:
            time.sleep(0.1)  # what comes right behind may still be heard
            return self.wait()
        answer = self.response()
        partition = lambda: (answer.int32(), answer.int16(), answer.int64(), answer.int64())[1]
        error = answer.array(lambda: (answer.string(), answer.array(partition)))[0][1][0]
        return error, half_seconds(answer.int32() / 1000), self.wait() if waits else None

    def fetch_from_start(self, max_bytes):
        """How long the client is told to wait, whether it got records, and how long the next request then takes."""
        self.send_request(1, 4, int32(-1) + int32(0) + int32(1) + int32(max_bytes) + b'\0' +
                  array([string('read') + array([int32(0) + int64(0) + int32(max_bytes)])]))
        answer = self.response()
        wait = half_seconds(answer.int32() / 1000)
        aborted = lambda: (answer.int64(), answer.int64())
        partition = lambda: (answer.int32(), answer.int16(), answer.int64(), answer.int64(), answer.array(aborted), answer.data())[-1]
        topics = answer.array(lambda: (answer.string(), answer.array(partition)))
        return wait, any(records for _, partitions in topics for records in partitions), self.wait()

    def change_topics(self, key, version, items, more=b''):
        """Of CreateTopics v6, DeleteTopics v5 or CreatePartitions v3: the wait that is told, and each error."""
        answer = self.flexible(key, version, compact_array(items) + int32(10000) + more)
        config = (answer.string, answer.string, lambda: answer.answer.take('3s'))
        created = (answer.int32, answer.int16, lambda: answer.array(*config)) if key == CREATE_TOPICS else ()
        results = answer.array(answer.string, answer.int16, answer.string, *created)
        return half_seconds(answer.throttle_ms / 1000), [result[:2] for result in results], self.wait()

    def create_topics(self, *topics):
        return self.change_topics(CREATE_TOPICS, 6, [
            compact(name) + int32(partitions) + int16(1) + compact_array([]) * 2 + TAGS for name, partitions in topics], b'\0')

    def delete_topics(self, *names):
        return self.change_topics(DELETE_TOPICS, 5, [compact(name) for name in names])

    def create_partitions(self, name, count):
        return self.change_topics(CREATE_PARTITIONS, 3, [compact(name) + int32(count) + b'\0\0'], b'\0')

    def alter_quota(self, entity, key, value, settles=True):
        """In force everywhere when this returns.  value: None takes it away."""
        self.request(49, 0, array([array([string(kind) + string(name) for kind, name in entity.items()]) + array(
            [string(key) + struct.pack('>d?', value or 0, value is None)])]) + b'\0')
        time.sleep(0.5 * settles)


def bytes_produced(note, admin, port):
    admin.alter_quota({'client-id': 'c'}, 'producer_byte_rate', 10000)
    one, two, other = QuotaClient(port, 'c'), QuotaClient(port, 'c'), QuotaClient(port, 'other')
    note('within', one.produce(5000))
    time.sleep(FORGOTTEN_SECONDS)
    note('beyond', one.produce(30000))
    note('another client id', other.produce(30000))
    time.sleep(FORGOTTEN_SECONDS)
    note('without an answer', one.produce(30000, acks=0))
    time.sleep(FORGOTTEN_SECONDS)
    note('half of it', one.produce(8000))
    note('the other half on another connection', two.produce(8000))
    admin.alter_quota({'client-id': 'c'}, 'producer_byte_rate', 1000000)
    note('with a higher quota', one.produce(30000))
    admin.alter_quota({'client-id': 'c'}, 'producer_byte_rate', None)
    note('without a quota', one.produce(30000))


def precedence(note, admin, port):
    """Each entry goes before those behind it.  They tell themselves apart by the wait of a produce; each client id is new, so that
    what was counted for one entry does not count for another."""
    user = 'ANONYMOUS'
    entries = [('one', {'user': user, 'client-id': 'one'}), ('two', {'user': user, 'client-id': None}), ('three', {'user': user}),
               ('four', {'user': None, 'client-id': 'four'}), ('five', {'user': None, 'client-id': None}), ('six', {'user': None}),
               ('seven', {'client-id': 'seven'}), ('eight', {'client-id': None})]
    for number, (_, entity) in enumerate(entries):
        admin.alter_quota(entity, 'producer_byte_rate', 30000 // (number % 2 * 2 + 2), settles=number == len(entries) - 1)
    for client, entity in entries:
        if client == 'six':
            time.sleep(1)  # counted by the user alone, as three was
        note('by %s' % entity, QuotaClient(port, client).produce(30000, waits=False))
        admin.alter_quota(entity, 'producer_byte_rate', None)


def bytes_fetched(note, admin, port):
    admin.create_topic('read', retention_ms='-1')
    for _ in range(20):
        admin.produce(1000, topic='read')
    admin.alter_quota({'user': None}, 'consumer_byte_rate', 10000)
    one = QuotaClient(port, 'c')
    # No more is read than may be had at once; with Apache the answer's other fields can then be too much.
    while not (answer := one.fetch_from_start(1000000))[1]:
        pass
    note('all there is', answer)
    note('again', one.fetch_from_start(1000000))
    time.sleep(FORGOTTEN_SECONDS)
    note('within', one.fetch_from_start(6000))
    note('beyond', one.fetch_from_start(10000))
    note('after the wait', one.fetch_from_start(3000))
    admin.alter_quota({'user': None}, 'consumer_byte_rate', None)


def time_asked_for(note, admin, port):
    admin.alter_quota({'client-id': 'c'}, 'request_percentage', 0.0001)
    one = QuotaClient(port, 'c')
    start = time.monotonic()
    one.send_request(3, 4, array([string('t')]) + b'\0')
    note('Metadata says', half_seconds(one.response().int32() / 1000))
    note('and is heard again after', one.wait())
    one.send_request(18, 1, b'')
    answer = one.response()
    answer.int16()
    answer.array(lambda: (answer.int16(), answer.int16(), answer.int16()))
    note('ApiVersions says', half_seconds(answer.int32() / 1000))
    note('all of it takes', half_seconds(time.monotonic() - start))
    admin.alter_quota({'client-id': 'c'}, 'request_percentage', None)


def topics_changed(note, admin, port):
    admin.alter_quota({'user': 'ANONYMOUS'}, 'controller_mutation_rate', 2)
    one = QuotaClient(port, 'c')
    note('a burst, and what comes behind it', one.create_topics(('a', 3), ('b', 4), ('c', 1)))
    note('while it is paid off', one.create_topics(('c', 1)))
    time.sleep(2.5)
    note('then', one.create_topics(('c', 1)))
    note('more partitions than are left', one.create_partitions('a', 9))
    note('and again', one.create_partitions('a', 10))
    note('a deletion', one.delete_topics('b'))
    time.sleep(3)
    note('later', one.delete_topics('b'))
    note('another burst', one.create_topics(('d', 7)))
    one.create_topic('old')  # by a version whose answers know no such error
    note('an old client has its topic, and waits', one.wait())
    admin.alter_quota({'user': 'ANONYMOUS'}, 'controller_mutation_rate', None)


def connections_made(note, admin, port):
    admin.alter_quota({'ip': '127.0.0.1'}, 'connection_creation_rate', 2)
    for number in range(1, 5):
        start = time.monotonic()
        try:
            welcome = QuotaClient(port, 'c').wait() == '0.0 s'
        except (EOFError, ConnectionResetError):
            welcome = False
        note('number %d' % number, (welcome, half_seconds(time.monotonic() - start)))
    admin.alter_quota({'ip': '127.0.0.1'}, 'connection_creation_rate', None)


def walk(note, broker):
    admin = QuotaClient(broker.port, 'admin')
    admin.create_topic('t')
    for steps in (bytes_produced, precedence, bytes_fetched, time_asked_for, topics_changed, connections_made):
        note.part(steps, admin, broker.port)


transcript.check(EXPECTED, '4.3.1', HOME, PROPERTIES, walk)
