#!/usr/bin/env python3
"""Durable writes to many partitions: Odradek with fsync, beside Odradek with relaxed and Apache Kafka with its defaults.

Each flag of a dimension takes one value or several. The results are merged into a file, so a run of some rows is shown
beside the figures that earlier runs have left for the other contestants; these have a star. bench/README.md has the method.

$ODRADEK and $ODRADEK_LOAD name the programs, and $ORACLE_VERSION the release of Apache Kafka.
"""
import argparse
import contextlib
import itertools
import os
import subprocess
import sys
import time
from collections.abc import Iterator

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import durable_page
import load
import machine
import report
import rivals
from durable_results import CONTESTANTS, DELAYS_MS, MEASURES, RATE, Case, Figures, Key, Result, read_results, rows_of, schedule, write_results
from durable_runs import HOME, REQUESTS_IN_FLIGHT, Contestant
from slow_disk import SlowDisk

import harness  # rivals has added tests/lib to the path


def parse() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument('--partitions', nargs='+', type=int, default=[6, 100, 1000], metavar='N', help='(6 100 1000)')
    parser.add_argument('--nodes', nargs='+', type=int, choices=(1, 3), default=[1, 3])
    parser.add_argument('--disk', nargs='+', choices=DELAYS_MS, default=list(DELAYS_MS), help='slow: each sync takes 2 ms longer')
    parser.add_argument('--measure', nargs='+', choices=MEASURES, default=MEASURES, help='latency includes the CPU time')
    parser.add_argument('--contestants', nargs='+', choices=('fsync', 'relaxed', 'apache'), default=['fsync', 'relaxed', 'apache'])
    parser.add_argument('--other', metavar='PROGRAM', help='one more contestant: another Odradek program, with fsync')
    parser.add_argument('--client', nargs='+', choices=('librdkafka', 'java'), default=['librdkafka'], help='whose batching the load has (librdkafka)')
    parser.add_argument('--seconds', type=float, default=1.5, help='of each run (1.5)')
    parser.add_argument('--rounds', type=int, help='of alternating runs (3; 1 with one contestant)')
    parser.add_argument('--jit-seconds', type=float, default=20, help="of Apache Kafka's warm-up, for each node (20)")
    parser.add_argument('--json', metavar='FILE', default=os.path.join(rivals.HOME, 'durable.json'), help='the results (build/bench/durable.json)')
    parser.add_argument('--bare', action='store_true', help='starts no broker, and prints what bare writers get from the disk')
    parser.add_argument('--show', action='store_true', help='measures nothing, and prints the saved results')
    options = parser.parse_args()
    given = {name for name, value in vars(options).items() if value != parser.get_default(name)}
    if options.bare and given - {'bare', 'nodes', 'disk', 'seconds', 'rounds'}:
        parser.error('--bare starts no broker and saves no results. It takes only --nodes, --disk, --seconds and --rounds')
    options.contestants = [name for name in CONTESTANTS if name in options.contestants or (name == 'other' and options.other)]
    if options.rounds is None:
        options.rounds = 3 if len(options.contestants) > 1 else 1
    if min(options.seconds, options.rounds, options.jit_seconds, *options.partitions) <= 0:
        parser.error('--seconds, --rounds, --jit-seconds and --partitions take numbers above 0')
    return options


def runs_on(nodes: int, options: argparse.Namespace, disk: SlowDisk) -> Iterator[tuple[Key, str, Figures]]:
    """Starts each contestant once. Yields the key, the program and the figures of each run."""
    with contextlib.ExitStack() as stack:
        started: dict[str, Contestant] = {}
        for name in options.contestants:
            if not any(schedule([Case('', nodes, 1, 'plain')], measure, [name], 1) for measure in options.measure):
                continue
            started[name] = Contestant(name, nodes, os.path.abspath(options.other if name == 'other' else harness.Odradek.program), disk)
            stack.callback(started[name].discard)
            started[name].cluster.start()
        if 'apache' in started:
            print(f'Apache Kafka warms up for {options.jit_seconds * nodes:g} s', file=sys.stderr, flush=True)
            started['apache'].warm_up_jit(options.client, options.jit_seconds * nodes)
        for index, partitions in enumerate(options.partitions):
            cases = [Case(client, nodes, partitions, kind) for client in options.client for kind in options.disk]
            for name, contestant in started.items() if index > 0 else ():
                with rivals.only(name, started):
                    contestant.delete_topics()
            disk.wait_until_calm()
            for key in (key for measure in MEASURES if measure in options.measure for key in schedule(cases, measure, list(started), options.rounds)):
                contestant = started[key.contestant]
                with rivals.only(key.contestant, started):
                    os.sync()
                    disk.delay_syncs(DELAYS_MS[key.case.disk])
                    figures = getattr(contestant, key.measure)(key.case, options.seconds)
                    disk.delay_syncs(0)
                yield key, contestant.program, figures


def measure_all(options: argparse.Namespace, began: str) -> None:
    """Saves after each run, so that an interrupted invocation keeps what it has measured."""
    for program in filter(None, (harness.Odradek.program, options.other, load.PROGRAM)):
        if not os.access(program, os.X_OK):
            raise harness.BrokerError(f'no program {program}')
    harness.claim(HOME)
    os.makedirs(HOME, exist_ok=True)
    disk, described, start = SlowDisk(HOME), report.machine_line(machine.describe(rivals.ROOT)), time.monotonic()
    print(described, flush=True)
    results = read_results(options.json)
    for nodes in options.nodes:
        for key, program, figures in runs_on(nodes, options, disk):
            earlier = results[key].runs if key in results and results[key].began == began else []
            results[key] = Result([*earlier, figures], program, described, began, options.seconds)
            write_results(options.json, results)
            print(f'{time.monotonic() - start:4.0f} s', *key.case, key.measure, key.contestant + ':',
                  *(f'{name}={value:.{2 if value < 100 else 0}f}' for name, value in figures.items()), file=sys.stderr, flush=True)


def measure_bare(options: argparse.Namespace) -> None:
    """What the disk and the machine allow writers that have no network, no protocol and no logs."""
    harness.claim(HOME)
    os.makedirs(HOME, exist_ok=True)
    disk = SlowDisk(HOME)
    print(report.machine_line(machine.describe(rivals.ROOT)), flush=True)
    for _, kind in itertools.product(range(options.rounds), options.disk):
        disk.delay_syncs(DELAYS_MS[kind])
        for nodes in options.nodes:
            waits = sorted(disk.waits_ms(nodes, RATE, options.seconds))
            print(f'{kind} disk, writers: {nodes}, {RATE:,} records a second: median {waits[len(waits) // 2]:.2f} ms, '
                  f'p99 {waits[len(waits) * 99 // 100]:.2f} ms', flush=True)
        rate = disk.syncs_per_s(REQUESTS_IN_FLIGHT, options.seconds)
        print(f'{kind} disk, writers: {REQUESTS_IN_FLIGHT}, full speed: {rate:,.0f} syncs a second', flush=True)


def main() -> int:
    options = parse()
    harness.end_all_on_signals()
    if options.bare:
        measure_bare(options)
        return 0
    began = time.strftime('%Y-%m-%d %H:%M:%S', time.gmtime())
    if not options.show:
        try:
            measure_all(options, began)
        except (load.LoadError, subprocess.SubprocessError) as error:
            sys.exit(str(error))
    results = read_results(options.json)
    if not results:
        sys.exit(f'no results in {options.json}')
    cases = itertools.starmap(Case, itertools.product(options.client, options.nodes, options.partitions, options.disk))
    rows = [row for case in cases for measure in MEASURES if measure in options.measure for row in rows_of(results, case, measure)]
    print('\n' + durable_page.terminal_table(results, rows, began))
    print('\n* is from an earlier run.')
    print('CPU of the brokers leaves out kernel threads. CPU of the machine includes them, and all other programs except the load.')
    return 0


if __name__ == '__main__':
    harness.run(main)
