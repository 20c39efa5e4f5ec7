#!/usr/bin/env python3
"""Every configured limit: what users reach is served, and one more is refused as Apache Kafka refuses it.

  limits.py [CONFIG...]

BROKER=odradek (default) or apache, by which the table was made.  Closing line: `N passed, N failed`, a limit each.
"""
import collections
import functools
import os
import sys
import time
from collections.abc import Callable

ROOT = os.path.abspath(os.path.join(os.path.dirname(__file__), '..', '..', '..'))
sys.path[:0] = [os.path.join(ROOT, 'tests', 'lib'), os.path.join(ROOT, 'compat', 'apache', 'oracle')]
import harness  # noqa: E402
import schema  # noqa: E402
from client import Client, CLOSED, fetch, framed, one_record, produce_zeros, SILENCE  # noqa: E402

HOME = os.path.join(ROOT, 'build', 'compat', 'limits')
CONNECTIONS, MEMBERS, PARTITIONS, MB = 100, 50, 50, 1_000_000
EMPTY = 'wide-%d' % PARTITIONS  # a topic without records
ONE_ADDRESS = '127.0.0.9'
PROPERTIES: dict[str, object] = {'group.max.size': MEMBERS, 'group.initial.rebalance.delay.ms': 500, 'fetch.max.bytes': 5 * MB, 'max.request.partition.size.limit': PARTITIONS,
              'max.connections.per.ip.overrides': '%s:%d' % (ONE_ADDRESS, CONNECTIONS), 'offsets.topic.num.partitions': 3, 'transaction.state.log.num.partitions': 3,
              'log.retention.ms': -1, 'odradek.durability': 'relaxed'}
# A broker of its own has the limit that all other connections would count for.
FEW_CONNECTIONS: dict[str, object] = {'max.connections': CONNECTIONS}


def name_of(code: int) -> str:
    return schema.ERRORS[code]


# ---- what is tried: (port, amount) -> what came of it

def batch_for(topic: str) -> Callable[[int, int], object]:
    return lambda port, size: Client(port).produce_size(topic, size)


def request_of(port: int, size: int) -> object:
    """A request of so many bytes, whose batch is too large for its topic: it was read when that is answered."""
    client = Client(port)
    overhead = len(framed('Produce', {'topic_data': [{'name': 'plain', 'partition_data': [{'index': 0, 'records': b''}]}], 'transactional_id': None})) - 4
    start, _ = produce_zeros('plain', size - overhead)
    if int.from_bytes(start[:4], 'big') != size:
        raise ValueError('the request has another size')
    return client.outcome(lambda: client.produce_size('plain', size - overhead))


def ahead_by(port: int, milliseconds: int) -> str:
    return Client(port).produce('plain', one_record(timestamp=int(time.time() * 1000) + milliseconds))


def fetched_batches(port: int, count: int) -> int:
    """Of the last `count` batches of 1 MB."""
    return len(Client(port).fetch('large', BATCHES - count)) // MB


BATCHES = 6


def metadata_of(port: int, size: int) -> str:
    client = Client(port)

    def commit() -> int:
        return client.call('OffsetCommit', {'group_id': 'notes', 'generation_id_or_member_epoch': -1, 'member_id': '', 'topics': [
            {'name': 'plain', 'partitions': [{'partition_index': 0, 'committed_offset': 1, 'committed_leader_epoch': -1, 'committed_metadata': 'x' * size}]}]
        })['topics'][0]['partitions'][0]['error_code']
    client.until_ready(commit)
    return name_of(commit())


def join(group: str, session_timeout: int = 30000) -> dict[str, object]:
    return {'group_id': group, 'session_timeout_ms': session_timeout, 'rebalance_timeout_ms': 5000, 'member_id': '', 'protocol_type': 'consumer',
            'protocols': [{'name': 'range', 'metadata': b''}]}


def members_of(port: int, count: int) -> dict[str, int]:
    """Of one group, joining at once."""
    clients = [Client(port) for _ in range(count)]
    for client in clients:
        client.send('JoinGroup', join('members-%d' % count))
    return dict(collections.Counter(name_of(client.receive('JoinGroup')['error_code']) for client in clients))


def session_of(port: int, milliseconds: int) -> str:
    return name_of(Client(port).call('JoinGroup', join('session-%d' % milliseconds, milliseconds))['error_code'])


def transaction_of(port: int, milliseconds: int) -> str:
    client = Client(port)

    def begin() -> int:
        return client.call('InitProducerId', {'transactional_id': 'long', 'transaction_timeout_ms': milliseconds, 'producer_id': -1, 'producer_epoch': -1})['error_code']
    client.until_ready(begin)
    return name_of(begin())


def fetch_sessions(port: int, count: int) -> str:
    """Sessions are for speed: whoever gets none is served all the same."""
    client, without = Client(port), 0
    for _ in range(count):
        response = client.call('Fetch', fetch(EMPTY, 0, min_bytes=0, max_wait_ms=0, session_epoch=0))
        if response['error_code'] or response['responses'][0]['partitions'][0]['error_code']:
            return 'refused'
        without += response['session_id'] == 0
    return 'some without' if without else 'a session each'


def waiting_requests(port: int, count: int) -> dict[str, int]:
    clients = [Client(port) for _ in range(count)]
    for client in clients:
        client.send('Fetch', fetch(EMPTY, 0, min_bytes=MB, max_wait_ms=300))
    return dict(collections.Counter(name_of(client.receive('Fetch')['error_code']) for client in clients))


def described_partitions(port: int, count: int) -> tuple[int, str]:
    response = Client(port).call('DescribeTopicPartitions', {'topics': [{'name': 'wide-%d' % count}], 'response_partition_limit': 2000, 'cursor': None})
    return len(response['topics'][0]['partitions']), 'more to come' if response['next_cursor'] else 'all'


def connections(source: str) -> Callable[[int, int], object]:
    def connect(port: int, count: int) -> dict[str, int]:
        clients = [Client(port, 1, source) for _ in range(count)]
        found = [client.outcome(lambda client=client: client.call('ApiVersions', {}) and 'served') for client in clients]
        if found[-1] == SILENCE:
            clients[0].socket.close()
            found[-1] = 'served when another had left' if clients[-1].outcome(lambda: clients[-1].receive('ApiVersions')) != CLOSED else CLOSED
        for client in clients:
            client.socket.close()
        time.sleep(0.2)  # until the broker has noticed
        return dict(collections.Counter(found))
    return connect


def one_more(refused: str) -> dict[str, int]:
    return {'served': CONNECTIONS, refused: 1}


Limit = collections.namedtuple('Limit', 'config probe reached beyond broker', defaults=(PROPERTIES,))
# config, what is tried, (amount that users reach, what comes of it), (just beyond, what comes of it)
LIMITS = [
    Limit('message.max.bytes', batch_for('plain'), (1048588, 'NONE'), (1048589, 'MESSAGE_TOO_LARGE')),
    Limit('max.message.bytes', batch_for('forty'), (40 * MB, 'NONE'), (40 * MB + 1, 'MESSAGE_TOO_LARGE')),
    Limit('segment.bytes', batch_for('segmented'), (1 << 20, 'NONE'), ((1 << 20) + 1, 'RECORD_LIST_TOO_LARGE')),
    Limit('socket.request.max.bytes', request_of, (104857600, 'MESSAGE_TOO_LARGE'), (104857601, CLOSED)),
    Limit('message.timestamp.after.max.ms', ahead_by, (3570000, 'NONE'), (3630000, 'INVALID_TIMESTAMP')),
    Limit('fetch.max.bytes', fetched_batches, (5, 5), (6, 5)),
    Limit('max.incremental.fetch.session.cache.slots', fetch_sessions, (500, 'a session each'), (1100, 'some without')),
    Limit('queued.max.requests', waiting_requests, (500, {'NONE': 500}), (600, {'NONE': 600})),
    Limit('max.request.partition.size.limit', described_partitions, (PARTITIONS, (PARTITIONS, 'all')), (PARTITIONS + 1, (PARTITIONS, 'more to come'))),
    Limit('offset.metadata.max.bytes', metadata_of, (4096, 'NONE'), (4097, 'OFFSET_METADATA_TOO_LARGE')),
    Limit('group.max.size', members_of, (MEMBERS, {'NONE': MEMBERS}), (MEMBERS + 1, {'NONE': MEMBERS, 'GROUP_MAX_SIZE_REACHED': 1})),
    Limit('group.min.session.timeout.ms', session_of, (6000, 'NONE'), (5999, 'INVALID_SESSION_TIMEOUT')),
    Limit('group.max.session.timeout.ms', session_of, (1800000, 'NONE'), (1800001, 'INVALID_SESSION_TIMEOUT')),
    Limit('transaction.max.timeout.ms', transaction_of, (900000, 'NONE'), (900001, 'INVALID_TRANSACTION_TIMEOUT')),
    Limit('max.connections.per.ip', connections(ONE_ADDRESS), (CONNECTIONS, {'served': CONNECTIONS}), (CONNECTIONS + 1, one_more(CLOSED))),
    Limit('max.connections', connections('127.0.0.1'), (CONNECTIONS, {'served': CONNECTIONS}),
          (CONNECTIONS + 1, one_more('served when another had left')), FEW_CONNECTIONS),
]


def prepare(port: int) -> None:
    client = Client(port)
    client.create_topic('plain')
    client.create_topic('forty', max_message_bytes=40 * MB)
    client.create_topic('segmented', max_message_bytes=2 * MB, segment_bytes=1 << 20)
    client.create_topic('large')
    for count in (PARTITIONS, PARTITIONS + 1):
        client.create_topic('wide-%d' % count, count)
    for _ in range(BATCHES):
        client.produce_size('large', MB)
    for kind in (0, 1):  # of groups and of transactions
        client.until_ready(lambda kind=kind: client.call('FindCoordinator', {'key': 'notes', 'key_type': kind})['error_code'])


def try_limit(limit: Limit, port: int) -> None:
    for amount, expected in (limit.reached, limit.beyond):
        harness.expect_equal(format(amount, ','), limit.probe(port, amount), expected)


def main() -> int:
    kind = harness.prepare_kind()
    usual, few = kind(os.path.join(HOME, kind.name), PROPERTIES), kind(os.path.join(HOME, kind.name + '-few'), FEW_CONNECTIONS)
    with usual.started(), few.started():
        prepare(usual.port)
        return harness.run_cases({limit.config: functools.partial(try_limit, limit, usual.port if limit.broker is PROPERTIES else few.port) for limit in LIMITS})


if __name__ == '__main__':
    harness.run(main)
