"""Runs the checks that CI has no time for. All of them take many hours.

A step that has passed is not run again until the product or its own tests change, so an interrupted check goes on where it stopped.
The results are written to .ci/release-check.tsv, compat/results.tsv and the manual. Commit these, and another machine can go on.
The output of each step is in build/release-check.
"""
import argparse
import fcntl
import hashlib
import re
import subprocess
import sys
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
PROGRESS_SECONDS = 60
PASSED = 'passed'
RESULTS = '.ci/release-check.tsv'
HEADER = '# Written by ./dev release-check.\n# step\tdigest of the product and the tests of the step\tresult\n'
# What ships, and what builds it.
PRODUCT = ('wire', 'storage', 'cluster', 'cmd', 'cmake', 'CMakeLists.txt', 'CMakePresets.json', 'packaging', 'docker', 'environment.yml')
# The checks and the benchmarks write these.
WRITTEN = (':!*.md', ':!compat/results.tsv', f':!{RESULTS}')
UNIT_TESTS = tuple(f'tests/{name}' for name in ('wire', 'storage', 'cluster', 'cmd', 'node', 'malformed', 'golden', 'CMakeLists.txt', 'run_tests.py'))


@dataclass(frozen=True)
class Step:
    name: str  # PART, or PART:NAME
    command: Sequence[str]
    tests: Sequence[str] = ()  # the paths of its own tests

    def belongs_to(self, wanted: str) -> bool:
        return wanted in (self.name, self.name.partition(':')[0])


def suite_steps() -> list[Step]:
    rows = [line.split('\t') for line in (ROOT / 'compat/suites.tsv').read_text().splitlines() if not line.startswith('#')]
    behind_dev = {'chaos': ('tests/chaos',), 'matrix': ('compat/matrix.py', 'compat/clients', 'compat/clients.tsv')}
    return [Step(f'suites:{name}', ['./dev', 'suites', '--doc', name], behind_dev.get(name) or (str(Path(command.split()[0]).parent),))
            for name, command in {row[0]: row[-1] for row in rows}.items()]


def all_steps() -> list[Step]:
    platforms = sorted(path.stem for path in (ROOT / 'tests/platforms').glob('*.check'))
    return [
        Step('tsan', ['./dev', 'test', '--tsan'], UNIT_TESTS),
        Step('debug', ['./dev', 'test', '--debug'], UNIT_TESTS),
        Step('sim', ['./dev', 'sim', '--clusters', '10000', '1', '--keep-going'], ('tests/sim',)),
        Step('prove', ['./dev', 'sim', '--prove'], ('tests/sim',)),
        Step('disks', ['./dev', 'cluster', 'disks'], ('tests/cluster_of_three',)),
        *(Step(f'platforms:{name}', ['./dev', 'platforms', name], ('tests/platforms', '.ci/packages')) for name in platforms),
        *suite_steps(),
        Step('recorded', [sys.executable, '.ci/recorded.py'], ('.',)),
    ]


def code_of(step: Step) -> str:
    """A digest of the product and the step's tests, as they are committed."""
    return hashlib.sha256(git('ls-files', '--stage', '--', *PRODUCT, *step.tests, *WRITTEN).encode()).hexdigest()[:16]


class Results:
    """The output and the last result of each step. A result counts only for the code that it was made with."""

    def __init__(self, table: Path, logs: Path, code_of: Callable[[Step], str]) -> None:
        self.table = table
        self.logs = logs
        self.code_of = code_of

    @contextmanager
    def locked(self) -> Iterator[None]:
        """Several checks may run side by side, each with other steps."""
        with self.table.open('a') as table:
            fcntl.flock(table, fcntl.LOCK_EX)
            yield

    def rows(self) -> dict[str, tuple[str, str]]:
        lines = self.table.read_text().splitlines()
        return {name: (code, result) for name, code, result in (line.split('\t', 2) for line in lines if not line.startswith('#'))}

    def write(self, rows: dict[str, tuple[str, str]]) -> None:
        self.table.write_text(HEADER + ''.join(f'{name}\t{code}\t{result}\n' for name, (code, result) in sorted(rows.items())))

    def of(self, step: Step) -> str:
        with self.locked():
            row = self.rows().get(step.name)
        if row is None:
            return 'not run'
        code, result = row
        return result if code == self.code_of(step) else f'not run; for other code: {result}'

    def forget(self, step: Step) -> None:
        with self.locked():
            self.write({name: row for name, row in self.rows().items() if name != step.name})

    def run(self, step: Step) -> None:
        self.logs.mkdir(parents=True, exist_ok=True)
        self.forget(step)
        log, tested = self.logs / f'{step.name.replace(":", "-")}.log', self.code_of(step)
        print(f'{step.name}: {" ".join(step.command)} > {log}', flush=True)
        with log.open('w') as output, subprocess.Popen(step.command, cwd=ROOT, stdin=subprocess.DEVNULL, stdout=output, stderr=output) as process:
            code = wait_with_progress(process, log)
        result = judge(code, log.read_text(errors='replace'))
        with self.locked():
            self.write({**self.rows(), step.name: (tested, result)})
        print(f'{step.name}: {result}', flush=True)


def wait_with_progress(process: subprocess.Popen[bytes], log: Path) -> int:
    started = time.monotonic()
    while True:
        try:
            return process.wait(PROGRESS_SECONDS)
        except subprocess.TimeoutExpired:
            last_line = log.read_text(errors='replace').rstrip().rpartition('\n')[2]
            print(f'  {(time.monotonic() - started) / 60:.0f} min: {last_line[:120]}', flush=True)


def judge(code: int, output: str) -> str:
    """A step that left a part out has not passed, whatever its exit code."""
    if code != 0:
        return f'FAILED ({code})'
    left_out = re.search(r'NOT RUN: .*', output)
    return left_out[0] if left_out else PASSED


def summarize(steps: Sequence[Step], results: Results) -> bool:
    for step in steps:
        print(f'{step.name:<28} {results.of(step)}')
    passed = sum(results.of(step) == PASSED for step in steps)
    print(f'{passed} of {len(steps)} steps have passed')
    return passed == len(steps)


def check(steps: Sequence[Step], results: Results) -> bool:
    for step in steps:
        if results.of(step) != PASSED:
            results.run(step)
    return summarize(steps, results)


def git(*arguments: str) -> str:
    return subprocess.check_output(['git', *arguments], cwd=ROOT, text=True).strip()


def main() -> int:
    steps = all_steps()
    parts = ', '.join(dict.fromkeys(step.name.partition(':')[0] for step in steps))
    parser = argparse.ArgumentParser(prog='./dev release-check', description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument('parts', nargs='*', metavar='PART', help=f'{parts}, or one step of --list; default: all')
    mode = parser.add_mutually_exclusive_group()
    mode.add_argument('--list', action='store_true', help='show the steps and their results, and run none')
    mode.add_argument('--again', action='store_true', help='also run the steps that have passed')
    arguments = parser.parse_args()
    for wanted in arguments.parts:
        if not any(step.belongs_to(wanted) for step in steps):
            parser.error(f'there is no part {wanted}; choose from {parts}, or a step of --list')
    if arguments.parts:
        steps = [step for step in steps if any(step.belongs_to(wanted) for wanted in arguments.parts)]

    results = Results(ROOT / RESULTS, ROOT / 'build/release-check', code_of)
    if arguments.list:
        summarize(steps, results)
        return 0
    if changes := git('status', '--short', '--', '.', *WRITTEN):
        parser.error(f'the results belong to a commit, and these changes are in none. Commit or stash them:\n{changes}')
    if arguments.again:
        for step in steps:
            results.forget(step)
    return 0 if check(steps, results) else 1


if __name__ == '__main__':
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        sys.exit('interrupted; the same command goes on with this step')
