"""The workloads by name: what the load generator is told, and what is to be reached."""
import dataclasses
import os
from typing import NamedTuple

from rivals import STORES

MIB = 1 << 20
# Of the page cache what was written is written over: fresh memory of a guest would be what is measured.
RECYCLED = {'segment.bytes': 64 * MIB, 'retention.bytes': 128 * MIB, 'segment.index.bytes': 65536, 'file.delete.delay.ms': 50}
RECYCLED_SMALL = {'segment.bytes': MIB, 'retention.bytes': MIB, 'segment.index.bytes': 65536, 'file.delete.delay.ms': 50}
# Apache writes back a segment after it has rolled, and goes offline if retention has closed that by then.
LEFT_TO_FLUSH = {'file.delete.delay.ms': 1000}
KEPT = {'segment.bytes': 64 * MIB, 'retention.bytes': -1, 'segment.index.bytes': 65536}

# Three nodes: the first leads, the others have copies.
ON_THREE = ' --acks -1 --replicas 1,2,3'
OVER_TLS = ' --tls-authority ' + os.path.join(STORES, 'ca.pem')

ONE_BY_ONE = 'produce --batch-bytes 1024 --record-bytes 1024 --connections 1 --depth 1'
ACKS_ALL_100KB = 'produce --acks -1 --batch-bytes 100000 --connections 1 --depth 5'
FETCH_1MIB = 'fetch --batch-bytes 100000 --fetch-bytes 1048576 --connections 1 --depth 1'
SHARE = 'share --batch-bytes 16000 --partitions 2 --connections 4'

# figure -> (what the load generator calls it, unit, digits)
FIGURES = {
    'cpu/GiB': ('broker_cpu_s_per_gib', 's/GiB', 2),
    'cpu/request': ('broker_cpu_us_per_request', 'us', 2),
    'cpu': ('broker_cpu_share', 'of a core', 3),
    'rate': ('requests_per_s', '/s', 0),
    'records/s': ('records_per_s', '/s', 0),
    'MiB/s': ('mib_per_s', '', 0),
    'p50': ('p50_us', 'us', 0),
    'p99': ('p99_us', 'us', 0),
    'p99.9': ('p999_us', 'us', 0),
    'RSS': ('rss_mib', 'MiB', 1),
    'RSS/connection': ('rss_kib_per_idle_connection', 'KiB', 1),
}
AT_LEAST = ('rate', 'records/s', 'MiB/s')  # of these figures more is better
FIXED = ''  # a goal without a reference, for a figure that is the same on every machine


class Goal(NamedTuple):
    """Odradek's figure is at most `factor` times that of `of` in the same run; a rate is at least that."""
    figure: str
    of: str  # `apache`, `ideal`, FIXED, or one of the row's own references
    factor: float


@dataclasses.dataclass(frozen=True)
class Workload:
    name: str
    load: str                  # the load generator's arguments
    figure: str                # that the ratio is of
    goals: tuple[Goal, ...] = ()
    ratio: float = 0.0         # Apache / ours, at least
    durability: str = 'relaxed'
    topic: dict = dataclasses.field(default_factory=lambda: RECYCLED)
    topic_apache: dict = dataclasses.field(default_factory=dict)  # beside these
    quick: bool = False        # belongs to the quick set
    costs_as: str = ''         # costs as much as this workload, +-5 %

    @property
    def needs_ideal(self) -> bool:
        return any(goal.of == 'ideal' for goal in self.goals)

    @property
    def on_three(self):
        return ON_THREE in self.load

    def topic_of(self, broker):
        return {**self.topic, **(self.topic_apache if broker == 'apache' else {})}


def of_ideal(figure: str, factor: float) -> tuple[Goal, ...]:
    return (Goal(figure, 'ideal', factor),)


WORKLOADS = [
    Workload('produce-900KB', 'produce --batch-bytes 900000 --connections 1 --depth 5', 'cpu/GiB', of_ideal('cpu/GiB', 1.36), 2.5,
             topic_apache=LEFT_TO_FLUSH),
    Workload('produce-100KB', 'produce --batch-bytes 100000 --connections 1 --depth 5', 'cpu/GiB', of_ideal('cpu/GiB', 1.2), 3.8,
             topic_apache=LEFT_TO_FLUSH, quick=True),
    # Beside the one that they are to cost as much as: a machine is not the same five minutes later.
    Workload('produce-lz4', 'produce --batch-bytes 100000 --connections 1 --depth 5 --compression lz4', 'cpu/GiB',
             costs_as='produce-100KB'),
    Workload('produce-zstd', 'produce --batch-bytes 100000 --connections 1 --depth 5 --compression zstd', 'cpu/GiB',
             costs_as='produce-100KB'),
    Workload('produce-16KB', 'produce --batch-bytes 16000 --connections 4 --depth 5', 'cpu/GiB', of_ideal('cpu/GiB', 1.15), 4.3),
    Workload('produce-1KiB', 'produce --batch-bytes 1024 --record-bytes 1024 --connections 10 --depth 16', 'cpu/request',
             of_ideal('cpu/request', 2.1), 8.5),
    Workload('produce-100B', 'produce --batch-bytes 100 --record-bytes 100 --connections 10 --depth 16', 'cpu/request',
             of_ideal('cpu/request', 2), 13, quick=True),
    Workload('produce-one-by-one', ONE_BY_ONE, 'p50',
             of_ideal('p50', 1.12) + of_ideal('p99', 1.18), 1.43),
    Workload('acks-all', 'produce --acks -1 --batch-bytes 100 --record-bytes 100 --connections 1 --depth 64', 'cpu/request',
             of_ideal('cpu/request', 2.6), 20),
    Workload('acks-all-fsync', 'produce --acks -1 --batch-bytes 100 --record-bytes 100 --connections 1 --depth 64', 'cpu/request',
             (Goal('rate', 'apache', 42), Goal('p99', 'apache', 1 / 27)), 0, 'fsync', topic_apache={'flush.messages': 1}),
    Workload('acks-all-100KB', ACKS_ALL_100KB, 'cpu/GiB', topic_apache=LEFT_TO_FLUSH),
    Workload('acks-all-100KB-fsync', ACKS_ALL_100KB, 'cpu/GiB', durability='fsync', topic_apache={**LEFT_TO_FLUSH, 'flush.messages': 1}),
    Workload('partitions-1000', 'produce --batch-bytes 1024 --record-bytes 1024 --connections 10 --depth 16 --partitions 1000',
             'cpu/request', of_ideal('cpu/request', 1.36), 6, topic=RECYCLED_SMALL),
    Workload('connections-1000', 'produce --batch-bytes 1024 --record-bytes 1024 --connections 1000 --depth 1', 'cpu/request',
             of_ideal('cpu/request', 1.39), 2),
    Workload('fetch-1MiB', FETCH_1MIB, 'cpu/GiB',
             of_ideal('cpu/GiB', 1.2), 1, topic=KEPT),
    Workload('fetch-64KiB', 'fetch --batch-bytes 16000 --fetch-bytes 65536 --connections 4 --depth 1', 'cpu/GiB',
             of_ideal('cpu/GiB', 1.8), 2.29, topic=KEPT, quick=True),
    Workload('produce-100KB-tls', 'produce --batch-bytes 100000 --connections 1 --depth 5' + OVER_TLS, 'cpu/GiB', ratio=2,
             topic_apache=LEFT_TO_FLUSH),
    Workload('fetch-1MiB-tls', FETCH_1MIB + OVER_TLS, 'cpu/GiB', ratio=2,
             topic=KEPT),
    Workload('commits', 'commit --connections 100 --depth 1 --groups 100', 'cpu/request', of_ideal('cpu/request', 1.58), 3.11,
             quick=True),
    Workload('api-versions', 'api-versions --connections 100 --depth 1', 'cpu/request', of_ideal('cpu/request', 1.4), 4),
    Workload('metadata', 'metadata --connections 10 --depth 4', 'cpu/request', of_ideal('cpu/request', 1.9), 9.6),
    Workload('end-to-end', 'end-to-end --record-bytes 1024 --rate 1000', 'p50', (Goal('p99', 'apache', 1 / 17), Goal('cpu', 'apache', 1 / 10)), 1.5,
             quick=True),
    Workload('end-to-end-fsync', 'end-to-end --record-bytes 1024 --rate 1000', 'p50', durability='fsync', topic_apache={'flush.messages': 1}),
    Workload('idle-connections', 'produce --batch-bytes 1024 --record-bytes 1024 --connections 1 --depth 1 --idle-connections 10000', 'p50',
             (Goal('RSS/connection', FIXED, 5),)),
    Workload('share-consume-1KB', SHARE + ' --record-bytes 1000', 'cpu/GiB', ratio=4, topic=KEPT),
    Workload('share-consume-100B', SHARE + ' --record-bytes 100', 'cpu/GiB', ratio=4, topic=KEPT),
    # The last on these brokers, because the sessions of its members expire later.
    Workload('group-heartbeats', 'heartbeat --groups 1000 --members 10 --partitions 20 --connections 100 --depth 1', 'cpu/request', ratio=4,
             topic=RECYCLED_SMALL),
    Workload('three-nodes-produce', 'produce --batch-bytes 100000 --connections 1 --depth 5' + ON_THREE, 'cpu/GiB', ratio=4, topic_apache=LEFT_TO_FLUSH),
    Workload('three-nodes-p50', ONE_BY_ONE + ON_THREE, 'p50', ratio=2),
    Workload('three-nodes-p99', ONE_BY_ONE + ON_THREE, 'p99', ratio=2),
    Workload('three-nodes-fetch', FETCH_1MIB + ON_THREE, 'cpu/GiB', ratio=1, topic=KEPT),
    Workload('three-nodes-fetch-from-follower', FETCH_1MIB + ON_THREE + ' --load-port {broker.follower_port}', 'cpu/GiB', ratio=1, topic=KEPT,
             costs_as='three-nodes-fetch'),
]
BY_NAME = {workload.name: workload for workload in WORKLOADS}
