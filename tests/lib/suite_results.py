""".ci/checks.tsv and compat/results.tsv: what suites there are, and what came of their last runs."""
import collections
import os
import sys

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
sys.path.append(os.path.join(ROOT, '.ci', 'checks'))
import check_table  # noqa: E402

RESULTS = os.path.join(ROOT, 'compat', 'results.tsv')
HEADER = '# What came of the suites of .ci/checks.tsv; written by ./dev check --doc.\n# command\tbroker\tpassed\tfailed\tseconds\tversion\n'

Result = collections.namedtuple('Result', 'passed failed seconds version')


def rows(path: str) -> list[list[str]]:
    if not os.path.exists(path):
        return []
    with open(path, encoding='utf-8') as file:
        return [line.rstrip('\n').split('\t') for line in file if line.strip() and not line.startswith('#')]


def suites():
    return [check for check in check_table.read_checks() if check.apache]


def results(path=RESULTS):
    """(command, broker) -> Result"""
    return {(command, broker): Result(*map(int, numbers), version) for command, broker, *numbers, version in rows(path)}


def keep(command, broker, result, path=RESULTS):
    every = results(path)
    every[command, broker] = result
    with open(path, 'w', encoding='utf-8') as file:
        file.write(HEADER)
        for key, kept in sorted(every.items()):
            file.write('\t'.join(map(str, (*key, *kept))) + '\n')


def recorded_by_apache(suite):
    """What the suite's file of `test, result, seconds` says that Apache passes, of how many."""
    results = [row[1] for row in rows(os.path.join(ROOT, os.path.dirname(suite.command), suite.apache))]
    ran = [result for result in results if result != 'SKIP']
    return sum(result == 'PASS' for result in ran), len(ran)
