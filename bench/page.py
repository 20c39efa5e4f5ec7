"""The figures of docs/reference/performance.md and of the README: a few workloads of one run."""
import os
from collections.abc import Mapping, Sequence
from pathlib import Path

import report
from measure import Row

PATH = 'docs/reference/performance.md'
BEGIN, END = '<!-- figures: written by ./dev bench --write-doc -->', '<!-- end of figures -->'
SECONDS_MIN = 20  # shorter runs meet too few stalls

# The load of each workload, and the figures that the page shows of it.
SHOWN = {
    'produce-100KB': ('batches of 100 KB, one connection', ('MiB/s', 'cpu/GiB')),
    'fetch-1MiB': ('fetches of 1 MiB from the page cache', ('MiB/s', 'cpu/GiB')),
    'produce-1KiB': ('one record of 1 KiB, 10 connections', ('rate',)),
    'partitions-1000': ('one record of 1 KiB, over 1,000 partitions', ('rate',)),
    'acks-all': ('`acks=all`, 100 bytes, 64 requests in flight', ('rate',)),
    'commits': ('offset commits of 100 groups', ('rate',)),
    'end-to-end': ('producer to consumer, 1,000 records a second', ('p50', 'p99')),
    'start': ('empty directory, until the first acknowledged record', ('start',)),
    'kill-9': ('start after `kill -9`, 3.5 GiB in 1,000 partitions', ('restart',)),
    'idle': ('no topics, no clients', ('RSS',)),
    'partitions-10000': ('create 10,000 partitions, then stay idle', ('create', 'RSS')),
}
HEADERS = {
    'cpu/GiB': 'CPU (s/GiB)', 'rate': 'requests/s', 'MiB/s': 'MiB/s', 'p50': 'p50 (µs)', 'p99': 'p99 (µs)', 'start': 'time (ms)', 'restart': 'time (ms)',
    'create': 'time (s)', 'RSS': 'resident memory (MiB)',
}
# The title, the workload, the figure and its unit.
README_ROWS = (
    ('start until the first record is acknowledged', 'start', 'start', 'ms'),
    ('memory when idle', 'idle', 'RSS', 'MiB'),
    ('produce requests of 1 KiB, `acks=1`', 'produce-1KiB', 'rate', 'a second'),
    ('CPU time to produce 1 GiB', 'produce-100KB', 'cpu/GiB', 's'),
    ('end-to-end latency, median', 'end-to-end', 'p50', 'µs'),
)


def number(figures: Mapping[str, float], figure: str) -> str:
    return f'{figures[figure]:,.{report.UNITS[figure][1]}f}' if figure in figures else 'not run'


def table(rows: Mapping[str, Row]) -> str:
    lines = ['| load | figure | Odradek | Apache |', '|---|---|--:|--:|']
    for name, (load, figures) in SHOWN.items():
        for index, figure in enumerate(figures):
            lines.append(f'| {"" if index else load + " "}| {HEADERS[figure]} | {number(rows[name].ours, figure)} | {number(rows[name].theirs, figure)} |')
    return '\n'.join(lines)


def readme_table(rows: Mapping[str, Row], programs: Sequence[str]) -> str:
    lines = [f'| | {" | ".join(programs)} |', '|---|--:|--:|']
    for title, name, figure, unit in README_ROWS:
        lines.append(f'| {title} | {number(rows[name].ours, figure)} {unit} | {number(rows[name].theirs, figure)} {unit} |')
    return '\n'.join(lines)


def replace_between(path: str, begin: str, end: str, text: str) -> None:
    old = Path(path).read_text(encoding='utf-8')
    start = old.index(begin) + len(begin)
    Path(path).write_text(f'{old[:start]}\n{text}\n{old[old.index(end, start):]}', encoding='utf-8')


def write(root: str, rows: Sequence[Row], programs: Sequence[str], run: str) -> None:
    """`programs` are the names and versions of Odradek and of Apache Kafka; `run` says when and where they ran."""
    by_name = {row.name: row for row in rows}
    replace_between(os.path.join(root, PATH), BEGIN, END, f'{" and ".join(programs)}, {run}.\n\n{table(by_name)}')
    replace_between(os.path.join(root, 'README.md'), BEGIN, END, readme_table(by_name, programs))
