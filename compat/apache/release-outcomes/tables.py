"""The recorded outcomes of Apache Kafka, the known differences, and their numbers in the manual."""
import collections
import os
import re
from typing import NamedTuple

import harness
import suite_results

HERE = os.path.dirname(os.path.abspath(__file__))
RECORDED = os.path.join(HERE, 'apache.tsv')
KNOWN = os.path.join(HERE, 'known_differences.tsv')
MANUAL = os.path.join(harness.ROOT, 'docs', 'reference', 'compatibility.md')
HEADER = '# The outcomes on Apache Kafka; written by run.sh --record.\n# release\tclient\ttask\toutcome\n'
FALSE_PASS, FALSE_FAILURE, OTHER = 'false pass', 'false failure', 'other outcome'
MANUAL_TABLE = re.compile(r'^\| release \| cells \|.*\n(\|.*\n)*', re.MULTILINE)


class Cell(NamedTuple):
    release: str
    client: str
    task: str


Outcomes = dict[Cell, str]


def is_ok(outcome: str) -> bool:
    return outcome.partition(':')[0] == 'ok'


def kind_of_difference(apache: str, ours: str) -> str:
    return OTHER if is_ok(apache) == is_ok(ours) else FALSE_PASS if is_ok(ours) else FALSE_FAILURE


def read_recorded() -> Outcomes:
    return {Cell(release, client, task): outcome for release, client, task, outcome in suite_results.rows(RECORDED)}


def write_recorded(outcomes: Outcomes) -> None:
    with open(RECORDED, 'w', encoding='utf-8') as file:
        file.write(HEADER)
        file.writelines('\t'.join((*cell, outcomes[cell])) + '\n' for cell in sorted(outcomes, key=lambda cell: (cell.release, cell.task, cell.client)))


def read_known(recorded: Outcomes) -> Outcomes:
    """Odradek's outcome in each cell that is known to differ."""
    known = {}
    for releases, clients, task, ours, reason in suite_results.rows(KNOWN):
        for cell in (Cell(release, client, task) for release in releases.split() for client in clients.split()):
            if not reason or recorded.get(cell, ours) == ours:
                raise harness.BrokerError(f'{KNOWN}: {" ".join(cell)} needs a reason, and a recorded outcome other than "{ours}"')
            known[cell] = ours
    return known


def manual_table(recorded: Outcomes, known: Outcomes) -> str:
    lines = ['| release | cells | errors on Apache Kafka | false passes | false failures | other outcomes |', '|---|---|---|---|---|---|']
    for release in [*sorted({cell.release for cell in recorded}), 'all releases']:
        cells = [cell for cell in recorded if release in (cell.release, 'all releases')]
        kinds = collections.Counter(kind_of_difference(recorded[cell], known[cell]) for cell in cells if cell in known)
        counts = len(cells), sum(not is_ok(recorded[cell]) for cell in cells), kinds[FALSE_PASS], kinds[FALSE_FAILURE], kinds[OTHER]
        lines.append(f'| {release} | ' + ' | '.join(f'{count:,}' for count in counts) + ' |')
    return '\n'.join(lines) + '\n'


def read_manual() -> str:
    with open(MANUAL, encoding='utf-8') as file:
        return file.read()


def write_manual(table: str) -> None:
    page, count = MANUAL_TABLE.subn(table, read_manual())
    if count != 1:
        raise harness.BrokerError(f'{MANUAL} must have one table that begins with "| release | cells |", and has {count}')
    with open(MANUAL, 'w', encoding='utf-8') as file:
        file.write(page)
