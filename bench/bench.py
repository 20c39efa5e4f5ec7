#!/usr/bin/env python3
"""The same load against Odradek and Apache Kafka, in alternating runs: what it costs, how fast it is, who is better by how much.

  bench.py [--only NAME]... [--quick] [--pairs N] [--seconds S] [--against HOST:PORT:PID | --alone]
           [--other PROGRAM] [--minutes N] [--floor SHARE] [--resume] [--json FILE] [--plot FILE.png] [--write-doc]

--quick is the small set; --floor 0.5 fails where a ratio is not half of what is to be reached;
--against takes a broker that runs already in Apache's place; --alone measures ours only.
bench/workloads.py, bench/sustained.py, bench/lifecycle.py and bench/clients.py have the names.
"""
import argparse
import contextlib
import functools
import json
import os
import subprocess
import sys
import time

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import clients  # noqa: E402
import lifecycle  # noqa: E402
import load  # noqa: E402
import machine  # noqa: E402
import measure  # noqa: E402
import page  # noqa: E402
import report  # noqa: E402
import rivals  # noqa: E402
import sustained  # noqa: E402
from rivals import ROOT, harness  # noqa: E402
from workloads import ON_THREE, WORKLOADS, Goal  # noqa: E402

FAILURES = (load.LoadError, harness.BrokerError, subprocess.SubprocessError)
# After 8 seconds Apache's code is a third as fast as after 25.
JIT_WARM_UP = 'produce --batch-bytes 16000 --connections 4 --seconds 25 --warm-up 0'


def names():
    return [*sustained.ROLLING, *(workload.name for workload in WORKLOADS), *clients.MEASUREMENTS, *sustained.KEYED, *lifecycle.MEASUREMENTS]


def chosen(options):
    if options.only:
        return options.only
    if options.quick:
        return [workload.name for workload in WORKLOADS if workload.quick] + list(lifecycle.QUICK)
    return names()


class Pair:
    """The brokers that stand beside each other for workloads and clients; started when they are first wanted."""

    def __init__(self, options):
        self.options, self.started = options, {}

    def broker(self, key, make):
        if key not in self.started:
            broker = self.started[key] = make()
            if not isinstance(broker, rivals.Guest):
                broker.prepare()
                broker.start()
            if broker.name == 'apache' and not isinstance(broker, rivals.Guest):
                load.run(broker, JIT_WARM_UP + (ON_THREE if isinstance(broker, rivals.Three) else ''), 'warm-up', measure_topic())
        broker = self.started[key]
        if not isinstance(broker, rivals.Guest) and not broker.is_running:
            broker.start()
        return broker

    def make_room(self, for_clusters):
        """Clusters and lone brokers do not stand beside each other."""
        if any(isinstance(broker, rivals.Three) != for_clusters for broker in self.started.values()):
            self.close()

    def of_clusters(self):
        self.make_room(for_clusters=True)
        kinds = ['odradek'] if self.options.alone or self.options.against else ['odradek', 'apache']
        return {kind: self.broker('three-' + kind, functools.partial(rivals.Three, kind, 'three-' + kind, rivals.STANDING)) for kind in kinds}

    def of(self, durability, ideal=False):
        self.make_room(for_clusters=False)
        pair = {'odradek': self.broker(durability, lambda: rivals.with_tls(rivals.Odradek('odradek-' + durability, durability, rivals.STANDING)))}
        if self.options.against:
            pair['apache'] = self.broker('against', lambda: rivals.Guest(self.options.against))
        elif not self.options.alone:
            pair['apache'] = self.broker('apache', lambda: rivals.with_tls(rivals.Apache(properties=rivals.STANDING)))
        if ideal:
            pair['ideal'] = self.broker('ideal', rivals.Ideal)
        return pair

    def close(self):
        for broker in self.started.values():
            broker.stop()
        self.started.clear()


def measure_topic():
    return WORKLOADS[0].topic


def rows_of(name, options, pair):
    kinds = ['odradek'] if options.alone or options.against else ['odradek', 'apache']
    if name in lifecycle.MEASUREMENTS:
        pair.close()  # these have brokers of their own, and nothing beside them
        return list(lifecycle.MEASUREMENTS[name](kinds, options.quick))
    if name in sustained.KEYED:
        pair.close()
        return [sustained.keyed(name, options)]
    if name in sustained.ROLLING:
        return [sustained.rolling(name, pair.of(sustained.ROLLING[name].durability), options.pairs)]
    if name in clients.MEASUREMENTS:
        return list(clients.MEASUREMENTS[name](pair.of('relaxed')))
    workload = next(workload for workload in WORKLOADS if workload.name == name)
    warm_up = 1 if options.quick else 3
    if workload.on_three:
        return [measure.compare(workload, pair.of_clusters(), options.pairs, options.seconds, warm_up)]
    return [measure.compare(workload, pair.of(workload.durability, workload.needs_ideal and not options.quick), options.pairs, options.seconds, warm_up)]


def judge_equal_costs(rows):
    """Compressed batches cost what uncompressed ones of their size do, and a follower what a leader does."""
    by_name = {row.name: row for row in rows}
    for workload in WORKLOADS:
        if workload.costs_as and workload.name in by_name and workload.costs_as in by_name:
            row = by_name[workload.name]
            row.references[workload.costs_as] = by_name[workload.costs_as].ours
            row.goals = [Goal('cpu/GiB', workload.costs_as, 1.05)]


def rows_or_again(name, options, pair):
    """A rival that fell under the load is started again, once; and what is below the floor may have had a bad moment."""
    try:
        rows = rows_of(name, options, pair)
        if not fallen(rows, options.floor):
            return rows
        why = 'its ratio is below the floor'
    except FAILURES as error:
        why = error
    print('%s: %s; once more' % (name, why), file=sys.stderr, flush=True)
    return rows_of(name, options, pair)


def kept(options, described):
    """What an earlier run of the same program has measured already."""
    if not options.resume or not os.path.exists(result_file(options)):
        return []
    with open(result_file(options)) as file:
        earlier = json.load(file)
    return [measure.Row.from_json(row) for row in earlier['rows']] if earlier['machine'] == described else []


def result_file(options):
    """A run of some rows does not take the place of a whole one, which --resume goes on with."""
    some = options.only or options.quick or options.alone or options.against
    return os.path.abspath(options.json or os.path.join(rivals.HOME, 'some.json' if some and not options.resume else 'results.json'))


def keep(options, described, rows, failures):
    path = result_file(options)
    os.makedirs(os.path.dirname(path), exist_ok=True)
    with open(path, 'w') as file:
        json.dump({'machine': described, 'rows': [row.as_json() for row in rows], 'failures': failures}, file, indent=1)


def run(options, described):
    """The rows, and what could not be measured, with its reason."""
    rows, failures = kept(options, described), {}
    done = {row.name for row in rows}
    wanted = [name for name in chosen(options) if name not in done]
    if any(name.startswith('rdkafka_performance') for name in wanted):
        clients.build_librdkafka()  # minutes once, which the rows of a fresh clone's first run would lack
    began = time.monotonic()
    with contextlib.closing(Pair(options)) as pair:
        for number, name in enumerate(wanted, 1):
            seconds = time.monotonic() - began
            if seconds > options.minutes * 60:
                failures[name] = 'no time left'
                continue
            print('%2d:%02d  %d of %d: %s' % (*divmod(seconds, 60), number, len(wanted), name), file=sys.stderr, flush=True)
            try:
                found = rows_or_again(name, options, pair)
            except FAILURES as error:
                failures[name] = str(error)
                continue
            rows += found
            for row in found:
                print('| %s |' % ' | '.join(report.cells(row)), flush=True)
            keep(options, described, rows, failures)
    rows.sort(key=lambda row: names().index(row.name))
    judge_equal_costs(rows)
    keep(options, described, rows, failures)
    return rows, failures


def fallen(rows, floor):
    """Whose ratio is far from what is to be reached: for machines that others use, too."""
    return [row.name for row in rows if row.ratio_to_reach and row.ratio < floor * row.ratio_to_reach]


def matplotlib_python():
    """In an environment of its own, so that nothing else needs matplotlib."""
    home = os.path.join(ROOT, 'build', 'bench', 'venv')
    python = os.path.join(home, 'bin', 'python')
    if not os.path.exists(os.path.join(home, 'complete')):
        subprocess.run([sys.executable, '-m', 'venv', '--clear', home], check=True)
        subprocess.run([python, '-m', 'pip', 'install', '--quiet', 'matplotlib==3.11.2'], check=True)
        open(os.path.join(home, 'complete'), 'w').close()
    return python


def draw(script, *arguments, given=''):
    subprocess.run([matplotlib_python(), os.path.join(ROOT, 'bench', script), *arguments], input=given, text=True, check=True)


def parse(arguments=None):
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument('--only', action='append', metavar='NAME', choices=names(), help='one row, or several')
    parser.add_argument('--quick', action='store_true')
    parser.add_argument('--pairs', type=int, default=2, help='alternating pairs of runs (2: with more, a full run takes longer than --minutes)')
    parser.add_argument('--seconds', type=float, help='of each run (2.5; quick 1.5); the rows of bench/sustained.py have their own')
    parser.add_argument('--minutes', type=float, default=60, help='begins no row after so long (60)')
    parser.add_argument('--floor', type=float, default=0, metavar='SHARE', help='of a ratio to be reached: below it is a failure')
    parser.add_argument('--against', metavar='HOST:PORT:PID')
    parser.add_argument('--other', metavar='PROGRAM', help='the last release of odradek, for light-load-three-nodes')
    parser.add_argument('--alone', action='store_true')
    parser.add_argument('--json', metavar='FILE', help='what was found, kept row by row (build/bench/results.json; of a part some.json)')
    parser.add_argument('--resume', action='store_true', help='leaves out what that file has, if this commit on this machine found it')
    parser.add_argument('--plot', metavar='FILE.png')
    parser.add_argument('--write-doc', action='store_true', help='measures the workloads of %s, and writes it, its chart and the README' % page.PATH)
    options = parser.parse_args(arguments)
    if options.write_doc:
        options.seconds = options.seconds or page.SECONDS_MIN
        if options.only or options.quick or options.alone or options.against or options.seconds < page.SECONDS_MIN:
            parser.error('--write-doc chooses its workloads and brokers itself, and needs runs of %d s or more' % page.SECONDS_MIN)
        if not options.other:
            parser.error('--write-doc needs --other with the program of the last release')
        options.only = [name for name in names() if name in page.WORKLOADS]
    options.seconds = options.seconds or (1.5 if options.quick else 2.5)
    return options


def main():
    options = parse()
    harness.end_all_on_signals()
    described = machine.describe(ROOT)
    print(report.machine_line(described), flush=True)
    rows, failures = run(options, described)
    print('\n' + report.table(rows))
    if options.plot:
        draw('plot.py', result_file(options), os.path.abspath(options.plot))
    if options.write_doc and not failures:
        page.write(ROOT, rows, ['Odradek ' + harness.Odradek.version(), 'Apache Kafka ' + harness.Apache.release],
                   'on %s: %s' % (time.strftime('%Y-%m-%d', time.gmtime()), report.machine_line(described)), harness.Odradek.version(options.other))
        draw('chart.py', os.path.join(ROOT, page.CHART), given=json.dumps(page.bars(rows)))
    missed = [row.name for row in rows if row.missed()]
    print('\n%d rows, %d reached, %d not%s' % (len(rows), [report.verdict(row) for row in rows].count('reached'), len(missed), ': ' + ', '.join(missed) if missed else ''))
    failed = list(failures) + fallen(rows, options.floor)
    for name in failed:
        print('FAILED %s: %s' % (name, failures.get(name, 'its ratio is below %g of what is to be reached' % options.floor)))
    print('%d passed, %d failed' % (len(rows) + len(failures) - len(failed), len(failed)))
    sys.exit(1 if failed else 0)


if __name__ == '__main__':
    main()
