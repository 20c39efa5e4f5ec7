"""Runs the checks that CI has no time for. All of them take many hours.

A step that has passed for this code is not run again, so an interrupted check goes on where it stopped.
The suites record their results in compat/results.tsv and in the manual: commit these afterwards.
The output of each step is in build/release-check/COMMIT.
"""
import argparse
import re
import subprocess
import sys
import time
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
PROGRESS_SECONDS = 60
PASSED = 'passed'
# What the checks and the benchmarks write. A change of it leaves their results valid.
CODE = ('--', '.', ':!docs', ':!README.md', ':!compat/results.tsv')


@dataclass(frozen=True)
class Step:
    name: str  # PART, or PART:NAME
    command: Sequence[str]

    def belongs_to(self, wanted: str) -> bool:
        return wanted in (self.name, self.name.partition(':')[0])


def all_steps() -> list[Step]:
    platforms = sorted(path.stem for path in (ROOT / 'tests/platforms').glob('*.check'))
    rows = [line.split('\t') for line in (ROOT / 'compat/suites.tsv').read_text().splitlines() if not line.startswith('#')]
    suites = dict.fromkeys(row[0] for row in rows)
    return [
        Step('tsan', ['./dev', 'test', '--tsan']),
        Step('debug', ['./dev', 'test', '--debug']),
        Step('prove', ['./dev', 'sim', '--prove']),
        Step('disks', ['./dev', 'cluster', 'disks']),
        *(Step(f'platforms:{name}', ['./dev', 'platforms', name]) for name in platforms),
        *(Step(f'suites:{name}', ['./dev', 'suites', '--doc', name]) for name in suites),
        Step('recorded', [sys.executable, '.ci/recorded.py']),
    ]


class Results:
    """The output and the result of each step, for one commit."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder

    def path(self, step: Step, suffix: str) -> Path:
        return self.folder / (step.name.replace(':', '-') + suffix)

    def of(self, step: Step) -> str:
        path = self.path(step, '.result')
        return path.read_text() if path.exists() else 'not run'

    def forget(self, step: Step) -> None:
        self.path(step, '.result').unlink(missing_ok=True)

    def run(self, step: Step) -> None:
        self.folder.mkdir(parents=True, exist_ok=True)
        self.forget(step)
        log = self.path(step, '.log')
        print(f'{step.name}: {" ".join(step.command)} > {log}', flush=True)
        with log.open('w') as output, subprocess.Popen(step.command, cwd=ROOT, stdin=subprocess.DEVNULL, stdout=output, stderr=output) as process:
            code = wait_with_progress(process, log)
        result = judge(code, log.read_text(errors='replace'))
        self.path(step, '.result').write_text(result)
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
    print(f'{passed} of {len(steps)} steps have passed for {results.folder.name}')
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

    results = Results(ROOT / 'build/release-check' / git('log', '-1', '--abbrev=8', '--format=%h', *CODE))
    if arguments.list:
        summarize(steps, results)
        return 0
    if changes := git('status', '--short', *CODE):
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
