"""compat/suites.tsv and compat/results.tsv: what suites there are, and what came of their last runs."""
import collections
import os
import re

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
SUITES = os.path.join(ROOT, 'compat', 'suites.tsv')
RESULTS = os.path.join(ROOT, 'compat', 'results.tsv')
HEADER = '# What came of the suites of suites.tsv; written by ./dev suites --doc.\n# command\tbroker\tpassed\tfailed\tseconds\tversion\n'

Suite = collections.namedtuple('Suite', 'name when apache command')
Result = collections.namedtuple('Result', 'passed failed seconds version')


def rows(path: str) -> list[list[str]]:
    if not os.path.exists(path):
        return []
    with open(path, encoding='utf-8') as file:
        return [line.rstrip('\n').split('\t') for line in file if line.strip() and not line.startswith('#')]


def counts_in(output: str) -> tuple[int, int]:
    """The passed and the failed tests by the last closing line, which may be pytest's."""
    lines = re.findall(r'^\d+ passed, \d+ failed|^\d+ \w+(?:, \d+ \w+)* in [\d.]+s', output, re.MULTILINE)
    counts = {word: int(count) for count, word in re.findall(r'(\d+) (passed|failed|error)', lines[-1])} if lines else {}
    return counts.get('passed', 0), counts.get('failed', 0) + counts.get('error', 0)


def suites():
    return [Suite(*row) for row in rows(SUITES)]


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


def recorded_by_apache(path):
    """What a file of `test, result, seconds` says that Apache passes, of how many."""
    results = [row[1] for row in rows(os.path.join(ROOT, path))]
    ran = [result for result in results if result != 'SKIP']
    return sum(result == 'PASS' for result in ran), len(ran)
