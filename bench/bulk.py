#!/usr/bin/env python3
"""Writes at full speed: the rate and the processor time of Odradek, beside Apache Kafka without syncs. bench/README.md has the method.

$ODRADEK and $ODRADEK_LOAD name the programs, and $ORACLE_VERSION the release of Apache Kafka.
"""
import argparse
import contextlib
import itertools
import os
import subprocess
import sys
import time
from collections.abc import Iterator, Sequence

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import bulk_runs
import durable_page
import load
import machine
import page
import report
import rivals
from bulk_runs import LOADS, Load
from durable_results import Figures, Key, Result, Results, read_results, write_results
from durable_runs import HOME, Contestant
from slow_disk import SlowDisk

import harness  # rivals has added tests/lib to the path

BEGIN, END = '<!-- figures: written by ./dev bench bulk --write-doc -->', '<!-- end of bulk figures -->'
CONTESTANTS = ('odradek', 'apache', 'other')
# The title and the decimal places of each figure.
FIGURES = {
    'records_per_s': ('records a second', 0), 'consumed_per_s': ("the consumer's records a second", 0),
    'cpu_s_per_gib': ('processor time (s for each GiB)', 2), 'thread_s_per_gib': ('the busiest thread (s for each GiB)', 2),
}


def parse() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument('--only', nargs='+', choices=LOADS, default=list(LOADS), metavar='ROW', help='of ' + ', '.join(LOADS))
    parser.add_argument('--contestants', nargs='+', choices=CONTESTANTS[:2], default=CONTESTANTS[:2])
    parser.add_argument('--other', metavar='PROGRAM', help='one more contestant: another Odradek program')
    parser.add_argument('--seconds', type=float, default=page.SECONDS_MIN, help=f'of each run ({page.SECONDS_MIN})')
    parser.add_argument('--rounds', type=int, default=5, help='of alternating runs (5)')
    parser.add_argument('--other-rounds', type=int, metavar='ROUNDS', help='in which --other takes part (all)')
    parser.add_argument('--jit-seconds', type=float, default=20, help="of Apache Kafka's warm-up, for each node (20)")
    parser.add_argument('--json', metavar='FILE', default=os.path.join(rivals.HOME, 'bulk.json'), help='the results (build/bench/bulk.json)')
    parser.add_argument('--show', action='store_true', help='measures nothing, and prints the saved results')
    parser.add_argument('--write-doc', action='store_true', help=f'measures nothing, and writes the saved results to {page.PATH}')
    options = parser.parse_args()
    options.contestants = [name for name in CONTESTANTS if name in options.contestants or (name == 'other' and options.other)]
    if options.other_rounds is None:
        options.other_rounds = options.rounds
    if min(options.seconds, options.rounds, options.other_rounds, options.jit_seconds) <= 0:
        parser.error('--seconds, --rounds, --other-rounds and --jit-seconds take numbers above 0')
    return options


def turns(names: Sequence[str], rounds: int, other_rounds: int) -> list[str]:
    """A B C, C B A, and so on."""
    return [name for number in range(rounds) for name in (names[::-1] if number % 2 else names) if name != 'other' or number < other_rounds]


def runs_of(rows: Sequence[str], options: argparse.Namespace, disk: SlowDisk) -> Iterator[tuple[Key, str, Figures]]:
    """The rows share one start of Apache Kafka, because its warm-up takes long. Yields the key, the program and the figures of each run."""
    programs = {'odradek': harness.Odradek.program, 'apache': '', 'other': options.other}
    started: dict[str, Contestant] = {}

    def start(name: str, load: Load, stack: contextlib.ExitStack) -> None:
        started[name] = Contestant(name, load.nodes, os.path.abspath(programs[name]), disk, load.properties(is_apache=name == 'apache'))
        stack.callback(lambda: started.pop(name).discard())
        started[name].cluster.start()

    with contextlib.ExitStack() as for_all_rows:
        for row in rows:
            load = LOADS[row]
            names = [name for name in options.contestants if name != 'apache' or load.shards == 1]
            if 'apache' in names:
                print(f'{row}: Apache Kafka warms up', file=sys.stderr, flush=True)
                if 'apache' not in started:
                    start('apache', load, for_all_rows)
                    started['apache'].warm_up_jit(['librdkafka', 'java'], options.jit_seconds * load.nodes)
                started['apache'].delete_topics()
                bulk_runs.run(load, started['apache'], options.jit_seconds / 5)
            with contextlib.ExitStack() as for_the_row:
                for name in names:
                    if name != 'apache':
                        start(name, load, for_the_row)
                for name in turns(names, options.rounds, options.other_rounds):
                    yield Key(load.case, row, name), started[name].program, bulk_runs.run(load, started[name], options.seconds, started)


def measure_all(options: argparse.Namespace, began: str) -> list[str]:
    """Saves after each run. Returns the failures; one ends only the rows that share its start of Apache Kafka."""
    for program in filter(None, (harness.Odradek.program, options.other, load.PROGRAM)):
        if not os.access(program, os.X_OK):
            raise harness.BrokerError(f'no program {program}')
    harness.claim(HOME)
    os.makedirs(HOME, exist_ok=True)
    disk, described, start = SlowDisk(HOME), report.machine_line(machine.describe(rivals.ROOT)), time.monotonic()
    print(described, flush=True)
    results, failures = read_results(options.json), []
    for _, group in itertools.groupby(options.only, lambda row: (LOADS[row].nodes, LOADS[row].client == 'single')):
        rows = list(group)
        try:
            for key, program, figures in runs_of(rows, options, disk):
                earlier = results[key].runs if key in results and results[key].began == began else []
                results[key] = Result([*earlier, figures], program, described, began, options.seconds)
                write_results(options.json, results)
                print(f'{time.monotonic() - start:4.0f} s', key.measure, key.contestant + ':',
                      *(f'{name}={value:.{2 if value < 100 else 0}f}' for name, value in figures.items()), file=sys.stderr, flush=True)
        except (load.LoadError, harness.BrokerError, subprocess.SubprocessError) as error:
            failures.append(f'FAILED among {" ".join(rows)}: {error}')
            print(failures[-1], file=sys.stderr, flush=True)
    return failures


def lines_of(results: Results, row: str, rivals_shown: Sequence[str]) -> Iterator[list[str]]:
    """Each figure of the row: its title, Odradek's median, and for each rival its median and Odradek's divided by it."""
    load = LOADS[row]
    for figure in load.figures:
        title, places = FIGURES[figure]
        ours, *theirs = (result.median(figure) if (result := results.get(Key(load.case, row, name))) else None for name in ('odradek', *rivals_shown))
        if ours is not None:
            yield [title, f'{ours:,.{places}f}', *(cell for value in theirs for cell in ((f'{value:,.{places}f}', f'{ours / value:.2f}') if value else ('', '')))]


def doc_table(results: Results) -> str:
    shown = [result for key, result in results.items() if key.contestant != 'other']
    if any(result.seconds < page.SECONDS_MIN for result in shown):
        sys.exit(f'some saved runs are too short for the manual. Measure again with --seconds {page.SECONDS_MIN} or more')
    programs = ' and '.join(sorted({result.program for result in shown}, reverse=True))
    runs = '; '.join(sorted({f'on {result.began[:10]}, median of {len(result.runs)} runs: {result.machine}' for result in shown}))
    lines = [['' if number else load.title, *line] for row, load in LOADS.items() for number, line in enumerate(lines_of(results, row, ['apache']))]
    return f'{programs}, {runs}.\n\n' + page.table(['load', 'figure', 'Odradek', 'Apache Kafka', 'Odradek / Apache Kafka'], '|---|---|--:|--:|--:|', lines)


def main() -> int:
    options = parse()
    harness.end_all_on_signals()
    failures = [] if options.show or options.write_doc else measure_all(options, time.strftime('%Y-%m-%d %H:%M:%S', time.gmtime()))
    results = read_results(options.json)
    if not results:
        sys.exit(f'no results in {options.json}')
    if options.write_doc:
        page.replace_between(os.path.join(rivals.ROOT, page.PATH), BEGIN, END, doc_table(results))
    print('\n' + durable_page.markdown(['row', 'figure', 'odradek', 'apache', 'odradek / apache', 'other', 'odradek / other'],
                                       [[row, *line] for row in options.only for line in lines_of(results, row, CONTESTANTS[1:])]), *failures, sep='\n')
    return 1 if failures else 0


if __name__ == '__main__':
    harness.run(main)
