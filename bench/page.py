"""The figures of docs/performance.md: one run on one machine, in one table for each kind of workload."""
import os
from collections.abc import Iterator, Mapping, Sequence

import report
from measure import Row

BEGIN, END = '<!-- figures: written by ./dev bench --write-doc -->', '<!-- end of figures -->'
FSYNC = '-fsync'  # X-fsync is the load of X in the default durability mode

LOADS = {
    'produce-900KB': 'batches of 900 KB, one connection',
    'produce-100KB': 'batches of 100 KB, one connection',
    'produce-lz4': 'the same, compressed with lz4',
    'produce-zstd': 'the same, compressed with zstd',
    'produce-16KB': 'batches of 16 KB, 4 connections',
    'produce-1KiB': 'one record of 1 KiB, 10 connections',
    'produce-100B': 'one record of 100 bytes, 10 connections',
    'produce-one-by-one': 'produce 1 KiB, one request in flight',
    'acks-all': '`acks=all`, 100 bytes, 64 requests in flight',
    'acks-all-100KB': '`acks=all`, batches of 100 KB, 5 in flight',
    'partitions-1000': 'one record of 1 KiB, over 1,000 partitions',
    'connections-1000': 'one record of 1 KiB, 1,000 connections',
    'fetch-1MiB': 'fetches of 1 MiB from the page cache',
    'fetch-64KiB': 'fetches of 64 KiB, 4 connections',
    'produce-100KB-tls': 'batches of 100 KB over TLS',
    'fetch-1MiB-tls': 'fetches of 1 MiB over TLS',
    'commits': 'offset commits of 100 groups',
    'share-consume-1KB': '4 share consumers accept records of 1 KB, 500 in a fetch',
    'share-consume-100B': 'the same, records of 100 bytes',
    'group-heartbeats': 'heartbeats of 10,000 members in 1,000 consumer groups',
    'api-versions': 'ApiVersions, 100 connections',
    'metadata': 'Metadata, 10 connections',
    'end-to-end': 'producer to consumer, 1,000 records a second',
    'idle-connections': 'produce 1 KiB beside 10,000 idle connections',
    'three-nodes-produce': 'batches of 100 KB, `acks=all`, 3 replicas',
    'three-nodes-p50': 'produce 1 KiB, `acks=all`, 3 replicas',
    'three-nodes-p99': 'the same, measured again',
    'three-nodes-fetch': 'fetches of 1 MiB from the leader',
    'three-nodes-fetch-from-follower': 'fetches of 1 MiB from a follower',
    'rdkafka_performance-P': 'librdkafka produces 1,000,000 records of 1 KB',
    'rdkafka_performance-C': 'librdkafka consumes 1,000,000 records of 1 KB',
    'ProducerPerformance': 'Java produces 500,000 records of 1 KB',
    'ConsumerPerformance': 'Java consumes 1,000,000 records of 1 KB',
    'EndToEndLatency': 'Java, producer to consumer, 5,000 records',
    'start': 'empty directory, until the first acknowledged record',
    'idle': 'no topics, no clients',
    'partitions-10000': 'create 10,000 partitions, then stay idle',
    'kill-9': 'start after `kill -9`, 3.5 GiB in 1,000 partitions',
    'kill-9-10GiB-10': 'the same, 10 GiB in 10 partitions',
    'kill-9-10GiB-1000': 'the same, 10 GiB in 1,000 partitions',
    'catch-up': 'a consumer reads 2 GiB from the disk, beside a producer',
    'retention': 'produce 500 MiB/s while retention deletes segments',
    'three-nodes-idle': '1,000 idle partitions, sum of 3 nodes',
    'three-nodes-killed': '`kill -9` of the leader of 10,000 partitions',
}
HEADERS = {
    'cpu/GiB': 'CPU (s/GiB)', 'cpu/request': 'CPU (µs/request)', 'rate': 'requests/s', 'MiB/s': 'MiB/s',
    'p50': 'p50 (µs)', 'p99': 'p99 (µs)', 'p99.9': 'p99.9 (µs)', 'average': 'average latency (µs)',
    'client+broker CPU': 'CPU of client and broker (s)', 'start': 'time (ms)', 'restart': 'time (ms)', 'create': 'time (s)', 'new leaders': 'time to new leaders (s)',
    'RSS': 'resident memory (MiB)', 'idle CPU': 'idle CPU (% of a core)',
}
# The title of a table, the main figures of its workloads, and its columns.
TABLES = (
    ('Throughput', ('cpu/GiB',), ('MiB/s', 'cpu/GiB', 'p99')),
    ('Small requests', ('cpu/request',), ('rate', 'cpu/request', 'p99')),
    ('Latency', ('p50', 'p99'), ('p50', 'p99', 'p99.9')),
)
DURABILITY_COLUMNS = ('rate', 'MiB/s', 'p50', 'p99')


def number(figures: Mapping[str, float], figure: str) -> str:
    return f'{figures[figure]:,.{report.UNITS[figure][1]}f}' if figure in figures else 'not run'


def table(title: str, header: Sequence[str], lines: Sequence[Sequence[str]], text_columns: int) -> list[str]:
    if not lines:
        return []
    alignment = '|' + '---|' * text_columns + '--:|' * (len(header) - text_columns)
    return [f'### {title}', '', '| ' + ' | '.join(header) + ' |', alignment, *('| ' + ' | '.join(line) + ' |' for line in lines), '']


def durability_lines(rows: Sequence[Row]) -> Iterator[list[str]]:
    by_name = {row.name: row for row in rows}
    for synced in rows:
        if not synced.name.endswith(FSYNC):
            continue
        name = synced.name.removesuffix(FSYNC)
        ours, theirs = (by_name[name].ours, by_name[name].theirs) if name in by_name else ({}, {})
        sides = (('Odradek, `fsync` (default)', synced.ours), ('Odradek, `relaxed`', ours),
                 ('Apache Kafka, `flush.messages=1`', synced.theirs), ('Apache Kafka (default)', theirs))
        for index, (broker, figures) in enumerate(sides):
            yield [*(['', ''] if index else [name, LOADS[name]]), broker, *(number(figures, figure) for figure in DURABILITY_COLUMNS)]


def single_figure_lines(rows: Sequence[Row]) -> Iterator[list[str]]:
    for row in rows:
        figures = [row.figure, *(figure for figure in ('RSS', 'idle CPU') if figure != row.figure and figure in row.ours)]
        for index, figure in enumerate(figures):
            yield [*(['', ''] if index else [row.name, LOADS[row.name]]), HEADERS[figure], number(row.ours, figure), number(row.theirs, figure)]


def tables(rows: Sequence[Row]) -> str:
    text = table('Durability', ['workload', 'load', 'broker', *(HEADERS[figure] for figure in DURABILITY_COLUMNS)], list(durability_lines(rows)), 3)
    rest = [row for row in rows if not row.name.endswith(FSYNC)]
    for title, main_figures, columns in TABLES:
        header = [f'{HEADERS[figure]}, {broker}' for figure in columns for broker in ('Odradek', 'Apache')]
        lines = [[row.name, LOADS[row.name], *(number(side, figure) for figure in columns for side in (row.ours, row.theirs))]
                 for row in rest if row.figure in main_figures]
        text += table(title, ['workload', 'load', *header], lines, 2)
        rest = [row for row in rest if row.figure not in main_figures]
    header = ['workload', 'load', 'figure', 'Odradek', 'Apache']
    of_clients = [row for row in rest if row.figure in ('client+broker CPU', 'average')]
    text += table('Stock clients', header, list(single_figure_lines(of_clients)), 3)
    text += table('Start, memory and background work', header, list(single_figure_lines([row for row in rest if row not in of_clients])), 3)
    return '\n'.join(text)


def write(root: str, rows: Sequence[Row], machine: str, date: str) -> None:
    """Replaces the figures. The rest of the page stays."""
    path = os.path.join(root, 'docs', 'performance.md')
    with open(path, encoding='utf-8') as file:
        before, _, rest = file.read().partition(BEGIN)
    with open(path, 'w', encoding='utf-8') as file:
        file.write(f'{before}{BEGIN}\nOne run, on {date}: {machine}.\n\n{tables(rows)}\n{END}{rest.partition(END)[2]}')
