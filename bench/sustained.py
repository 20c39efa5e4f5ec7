"""Rows of `./dev bench` that need long runs: the light load with each broker's defaults, and stalls while segments roll and expire."""
import argparse
import contextlib
import dataclasses
import os
import statistics
from collections.abc import Mapping
from typing import Any

import load
import measure
import rivals
from durable_results import Case, Figures
from durable_runs import HOME, Contestant
from measure import Row
from slow_disk import SlowDisk
from workloads import LEFT_TO_FLUSH, Goal, Workload

import harness  # rivals has added tests/lib to the path

SECONDS = 20  # shorter runs meet too few stalls
JIT_SECONDS = 20
WITH_A_SYNC = 'apache and one sync'


@dataclasses.dataclass(frozen=True)
class Keyed:
    """Keyed records from an idempotent producer, as in `./dev bench durable`. Odradek has fsync."""
    nodes: int
    partitions: int
    figure: str
    seconds: float
    goals: tuple[Goal, ...]

    def run(self, contestant: Contestant) -> Figures:
        case = Case('librdkafka', self.nodes, self.partitions, 'plain')
        if self.figure == 'records/s':
            return {'records/s': contestant.speed(case, self.seconds)['records_per_s']}
        run = contestant.latency(case, self.seconds)
        return {'cpu': run['broker_cores'], 'p50': run['p50_ms'] * 1000, 'p99': run['p99_ms'] * 1000}


KEYED = {
    'light-load': Keyed(1, 100, 'cpu', 60, (Goal('cpu', 'apache', 1 / 2.5), Goal('p50', 'apache', 1.2), Goal('p99', 'apache', 1))),
    'light-load-1000': Keyed(1, 1000, 'p99', 60, (Goal('p99', 'apache', 1),)),
    'light-load-three-nodes': Keyed(3, 100, 'cpu', SECONDS, (Goal('cpu', 'other', 1 / 2),)),
    'keyed-1000-fsync': Keyed(1, 1000, 'records/s', SECONDS, (Goal('records/s', 'apache', 1),)),
}
BATCHES = 'produce --batch-bytes 100000 --connections 1 --depth 5'
ROLLING = {
    'rolling': Workload('rolling', BATCHES, 'p99.9', (Goal('p99.9', 'apache', 1),), topic_apache=LEFT_TO_FLUSH),
    'rolling-fsync': Workload('rolling-fsync', BATCHES + ' --acks -1', 'p99.9', (Goal('p99.9', WITH_A_SYNC, 1),), durability='fsync',
                              topic_apache=LEFT_TO_FLUSH),
}


def plain_disk() -> SlowDisk:
    os.makedirs(HOME, exist_ok=True)
    return SlowDisk(HOME)


def keyed(name: str, options: argparse.Namespace) -> Row:
    workload, disk = KEYED[name], plain_disk()
    rivals_wanted = {'apache': not (options.alone or options.against), 'other': bool(options.other)}
    kinds = ['fsync', *(kind for kind, is_wanted in rivals_wanted.items() if is_wanted and any(goal.of == kind for goal in workload.goals))]
    runs: dict[str, list[Figures]] = {kind: [] for kind in kinds}
    with contextlib.ExitStack() as stack:
        started: dict[str, Contestant] = {}
        for kind in kinds:
            started[kind] = Contestant(kind, workload.nodes, os.path.abspath(options.other if kind == 'other' else harness.Odradek.program), disk)
            stack.callback(started[kind].discard)
            started[kind].cluster.start()
        if 'apache' in started:
            started['apache'].warm_up_jit(['librdkafka'], JIT_SECONDS)
        disk.wait_until_calm()
        for number in range(options.pairs):
            for kind in kinds if number % 2 == 0 else kinds[::-1]:
                with rivals.only(kind, started):
                    os.sync()
                    runs[kind].append(workload.run(started[kind]))
    found = {kind: {figure: statistics.median(run[figure] for run in each) for figure in each[0]} for kind, each in runs.items()}
    ratios = [measure.quotient(workload.figure, runs['fsync'][number][workload.figure], theirs[workload.figure])
              for number, theirs in enumerate(runs.get('apache', []))]
    return Row(name, workload.figure, found['fsync'], found.get('apache', {}), ratios, durability='fsync', goals=workload.goals,
               references={'other': found.get('other', {})}, runs=[{'broker': kind, **run} for kind in kinds for run in runs[kind]])


def rolling(name: str, pair: Mapping[str, Any], pairs: int) -> Row:
    """Both brokers get half of Apache Kafka's highest rate; without Apache Kafka, Odradek gets half of its own."""
    workload, pacer = ROLLING[name], 'apache' if 'apache' in pair else 'odradek'
    with rivals.only(pacer, pair):
        highest = load.run(pair[pacer], f'{workload.load} --seconds 10 --warm-up 3', name, workload.topic_of(pacer))
    row: Row = measure.compare(dataclasses.replace(workload, load=f'{workload.load} --rate {highest["requests_per_s"] / 2:.0f}'), pair, pairs, SECONDS, 3)
    if row.theirs and workload.durability == 'fsync':
        os.sync()
        row.references[WITH_A_SYNC] = {'p99.9': row.theirs['p99.9'] + plain_disk().sync_ms(1) * 1000}
    return row
