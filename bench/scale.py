#!/usr/bin/env python3
"""A large broker against one of a tenth of its size, and TLS on several shards. All times are those of the processor.

  partitions  20,000 with three replicas, on three nodes
  groups      100,000 with 5 million offsets; also the memory of Apache Kafka
  acls        20,000, and as many users and quotas
  console     its pages with 5,000 topics and 10 million records
  tls         three nodes with TLS and three replicas: with 1 and 4 shards, --other with 1, and Apache Kafka

All parts take about 15 minutes, and 8 GiB in build/bench/scale. docs/reference/performance.md has the figures and the method.
"""
import argparse
import os
import statistics
import sys
from collections.abc import Iterable, Iterator

import scale_console
import scale_parts
import scale_tls
from scale_parts import Figure

import harness  # rivals has added tests/lib to the path

SIZES = {'partitions': (scale_parts.partitions, 20_000), 'groups': (scale_parts.groups, 100_000), 'acls': (scale_parts.acls, 20_000),
         'console': (scale_console.console, 5_000)}
PARTS = [*SIZES, 'tls']
LABELS = {'one': 'one {} (ms)', 'all': '{} (ms)', 'turn': 'longest turn: {} (ms)', 'memory': 'own memory of {} (MiB)'}


def with_progress(figures: Iterable[Figure]) -> Iterator[Figure]:
    for figure in figures:
        print(f'  {LABELS[figure.kind].format(figure.name)}: {figure.value:.4g}', file=sys.stderr, flush=True)
        yield figure


def compare_sizes(part: str, options: argparse.Namespace) -> None:
    measure, large = SIZES[part]
    runs = []
    for count in (large // 10, large):
        print(f'{count:,} {part}', file=sys.stderr, flush=True)
        runs.append(list(with_progress(measure(count))))
    print(f'\n| {part} | {large // 10:,} | {large:,} | ratio |\n|---|--:|--:|--:|')
    for small_figure, figure in zip(*runs, strict=True):
        ratio = f'{figure.value / small_figure.value:.1f}' if figure.kind != 'turn' else ''
        print(f'| {LABELS[figure.kind].format(figure.name)} | {small_figure.value:.3g} | {figure.value:.4g} | {ratio} |', flush=True)
    if part == 'groups' and not options.alone:
        apache = scale_parts.memory_of_apache(large)
        print(f'| {LABELS[apache.kind].format(apache.name)} | | {apache.value:.4g} | |', flush=True)


def compare_shards(options: argparse.Namespace) -> None:
    contestants: dict[str, tuple[str | None, int]] = {'1 shard': (harness.Odradek.program, 1), '4 shards': (harness.Odradek.program, 4)}
    if options.other:
        contestants['other program, 1 shard'] = (os.path.abspath(options.other), 1)
    if not options.alone:
        contestants[f'Apache Kafka {harness.Apache.release}'] = (None, 1)
    costs: dict[str, list[scale_tls.Cost]] = {name: [] for name in contestants}
    for _ in range(options.rounds):
        for name, (program, shards) in contestants.items():
            costs[name].append(scale_tls.measure(os.path.join(scale_parts.HOME, 'tls'), program, shards))
            print(f'  {name}: {costs[name][-1]}', file=sys.stderr, flush=True)
    print('\n| TLS, three replicas | busiest thread (s/GiB) | all threads (s/GiB) |\n|---|--:|--:|')
    for name, rounds in costs.items():
        print(f'| {name} | {" | ".join(f"{statistics.median(column):.2f}" for column in zip(*rounds, strict=True))} |', flush=True)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument('parts', nargs='*', metavar='PART', help='all unless named')
    parser.add_argument('--alone', action='store_true', help='without Apache Kafka')
    parser.add_argument('--other', metavar='PROGRAM', help='another build of odradek, for the part tls')
    parser.add_argument('--rounds', type=int, default=3, help='of the part tls, with the programs in turn')
    options = parser.parse_args()
    if unknown := [part for part in options.parts if part not in PARTS]:
        parser.error(f'{unknown[0]} is no part. The parts are: {", ".join(PARTS)}')
    harness.end_all_on_signals()
    harness.Odradek.prepare()
    for part in options.parts or PARTS:
        compare_shards(options) if part == 'tls' else compare_sizes(part, options)
    return 0


if __name__ == '__main__':
    harness.run(main)
