"""Runs small tasks with real clients on three brokers of Odradek with --as-version, and compares each outcome with that on the real release.

A cell is one task with one client on one release. Its outcome is "ok" with what was observed, or the client's name of the error.
apache.tsv has the outcomes of Apache Kafka. The check fails for a difference that known_differences.tsv does not name, for a known difference
that does not occur, and for a cell without an outcome: a timeout, or a fault of the check itself.
"""
import argparse
import collections
import fnmatch
from collections.abc import Collection
from typing import Optional

import harness
import tables
from client_process import CLIENTS, install
from runs import RELEASES, run_release
from tables import Cell, Outcomes
from task import TASKS

NO_OUTCOME = 'no outcome'


def parse_arguments() -> argparse.Namespace:
    choices: dict[str, Collection[str]] = {'releases': RELEASES, 'clients': CLIENTS, 'tasks': TASKS}
    parser = argparse.ArgumentParser(prog='run.sh', description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter,
                                     epilog="example: run.sh --releases 1.1,2.8 --clients 'aiokafka*' --tasks 'codec*,headers'")
    for option, names in choices.items():
        parser.add_argument('--' + option, default='*', metavar='PATTERNS', help='only these of: ' + ', '.join(names))
    parser.add_argument('--rounds', type=int, metavar='N', help='run each cell N times; the outcomes must agree (default: 1, with --record 3)')
    action = parser.add_mutually_exclusive_group()
    action.add_argument('--record', action='store_true', help='run on Apache Kafka, and write the outcomes to apache.tsv')
    action.add_argument('--write-doc', action='store_true', help='only write the numbers of the two tables to docs/reference/compatibility.md')
    options = parser.parse_args()
    for option, names in choices.items():
        patterns = getattr(options, option).split(',')
        if unknown := [pattern for pattern in patterns if not fnmatch.filter(names, pattern)]:
            parser.error(f'--{option}: {unknown[0]} matches none of {", ".join(names)}')
        setattr(options, option, [name for name in names if any(fnmatch.fnmatch(name, pattern) for pattern in patterns)])
    if options.rounds is None:
        options.rounds = 3 if options.record else 1
    if options.rounds < 1:
        parser.error(f'--rounds is {options.rounds}, and must be at least 1')
    return options


def observe(release: str, options: argparse.Namespace) -> tuple[Outcomes, Outcomes]:
    """The outcomes on which all rounds agree, and for the other cells why they have none."""
    runs = run_release(release, options.record, options.clients, options.tasks, options.rounds)
    outcomes, failures = {}, {cell: reason for run in runs for cell, reason in run.failures.items()}
    for cell in {cell for run in runs for cell in run.outcomes} - set(failures):
        seen = sorted({run.outcomes.get(cell, 'no API') for run in runs})
        if len(seen) == 1:
            outcomes[cell] = seen[0]
        else:
            failures[cell] = 'the rounds disagree: ' + ' / '.join(seen)
    return outcomes, failures


def chosen(table: Outcomes, release: str, options: argparse.Namespace) -> set[Cell]:
    return {cell for cell in table if cell.release == release and cell.client in options.clients and cell.task in options.tasks}


def report(findings: dict[Cell, tuple[str, str]]) -> None:
    """One line for all clients with the same finding in a task."""
    clients = collections.defaultdict(list)
    for cell, (kind, text) in sorted(findings.items()):
        clients[cell.release, cell.task, kind, text].append(cell.client)
    for (release, task, kind, text), names in sorted(clients.items()):
        print(f'{kind}: {release} {task} with {" ".join(names)}\n    {text}', flush=True)


def record(options: argparse.Namespace) -> tuple[int, int]:
    passed = failed = 0
    for release in options.releases:
        outcomes, failures = observe(release, options)
        before = tables.read_recorded()
        findings = {cell: ('changed', f'from "{before[cell]}" to "{text}"') for cell, text in outcomes.items() if before.get(cell, text) != text}
        report({**findings, **{cell: (NO_OUTCOME, reason) for cell, reason in failures.items()}})
        replaced = chosen(before, release, options)
        kept = {cell: text for cell, text in before.items() if cell not in replaced and cell.client in CLIENTS and cell.task in TASKS}
        tables.write_recorded({**kept, **outcomes})
        passed, failed = passed + len(outcomes), failed + len(failures)
    return passed, failed


def judge(apache: Optional[str], ours: Optional[str], known: Optional[str]) -> Optional[tuple[str, str]]:
    """The kind and the text of a finding."""
    if apache is None:
        return 'not recorded', f'Odradek "{ours}"; run with --record'
    if ours is None:
        return NO_OUTCOME, f'Apache "{apache}", but the task or the API of the client is gone; run with --record'
    if apache == ours:
        return None if known is None else ('no longer a difference', f'both "{ours}"; remove it from known_differences.tsv')
    return ('known ' if ours == known else '') + tables.kind_of_difference(apache, ours), f'Apache "{apache}", Odradek "{ours}"'


def compare(options: argparse.Namespace) -> tuple[int, int]:
    recorded = tables.read_recorded()
    known = tables.read_known(recorded)
    kinds: collections.Counter[str] = collections.Counter()
    cells = 0
    for release in options.releases:
        outcomes, failures = observe(release, options)
        findings = {cell: (NO_OUTCOME, f'Apache "{recorded.get(cell)}"; {reason}') for cell, reason in failures.items()}
        compared = {*chosen(recorded, release, options), *outcomes} - set(failures)
        findings.update({cell: finding for cell in compared if (finding := judge(recorded.get(cell), outcomes.get(cell), known.get(cell)))})
        report(findings)
        kinds.update(kind for kind, _ in findings.values())
        cells += len(compared) + len(failures)
    if not cells:
        raise harness.BrokerError('the chosen clients have no API for the chosen tasks')
    print(f'{cells} cells' + ''.join(f'; {kind}: {count}' for kind, count in sorted(kinds.items())))
    failed = sum(count for kind, count in kinds.items() if not kind.startswith('known '))
    is_stale = tables.manual_table(recorded, known) not in tables.read_manual()
    if is_stale:
        print('docs/reference/compatibility.md has other numbers than the tables of this check; run with --write-doc')
    return cells - failed, failed + is_stale


def main() -> int:
    options = parse_arguments()
    if options.write_doc:
        recorded = tables.read_recorded()
        tables.write_manual(tables.manual_table(recorded, tables.read_known(recorded)))
        return 0
    harness.end_all_on_signals()
    if not options.record:
        harness.Odradek.prepare()
    for client in options.clients:
        install(client)
    passed, failed = record(options) if options.record else compare(options)
    print(f'{passed} passed, {failed} failed')
    return 1 if failed else 0


if __name__ == '__main__':
    harness.run(main)
