#!/usr/bin/env python3
"""Runs everything that `./dev test` stands for and counts it.

  run_tests.py BUILD_DIR [FILTER]

These run side by side: the unit test programs BUILD_DIR/*_tests (one line a test suite; the output of a failed test in full),
the rules of tests/tidy, the tests of our own Python programs, and clang-format.  FILTER is a part of a test's name, or a GoogleTest
pattern where it has a `*` or `:`; with it only unit tests run.  The last line is `N passed, N failed`.
"""
from __future__ import annotations

import concurrent.futures
import dataclasses
import functools
import hashlib
import os
import re
import shutil
import subprocess
import sys
import threading
import time
from pathlib import Path
from typing import Callable

ROOT = Path(__file__).resolve().parents[1]
# For one unit test or one file of Python tests.  It only ends a hang: a busy machine with a sanitizer stays below it.
TEST_TIMEOUT_SECONDS = 1500
CLANG_FORMAT = 'clang-format-14'  # other versions lay out some lines differently
CPP_FOLDERS = ['bench', 'cluster', 'cmd', 'storage', 'tests', 'wire']
PYTHON_TESTS = ['tests/tidy', 'tests/unit/ci', 'tests/system/chaos', 'compat/apache/oracle', 'tests/system/platforms', 'tests/system/images', 'tests/lib', 'bench']

SUITE_END = re.compile(r'^\[-{10}\] (\d+) tests? from (\S+?)(?:, where .*)? \((\d+) ms total\)')
RUN, OK, FAILED, SKIPPED = '[ RUN      ] ', '[       OK ] ', '[  FAILED  ] ', '[  SKIPPED ] '

printing = threading.Lock()


def say(*lines: str) -> None:
    with printing:
        for line in lines:
            print(line, flush=True)


def say_suite(program: str, suite: str, count: int, milliseconds: float) -> None:
    say(f'{program:14} {suite:44} {count:4} tests {milliseconds:7.0f} ms')


@dataclasses.dataclass
class Tally:
    passed: int = 0
    skipped: int = 0
    failures: list[str] = dataclasses.field(default_factory=list)

    def fail(self, name: str, lines: list[str]) -> None:
        self.failures.append(name)
        say('', 'FAILED ' + name, *lines, '')


class Program:
    """One GoogleTest program: follows its output, keeps what a failed test printed, counts."""

    def __init__(self, path: Path, pattern: str) -> None:
        self.path, self.pattern, self.tally = path, pattern, Tally()
        self.running, self.began = '', 0.0
        self.kept: list[str] = []

    def run(self) -> Tally:
        command = [str(self.path), '--gtest_color=no'] + (['--gtest_filter=' + self.pattern] if self.pattern else [])
        self.began = time.monotonic()
        with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, cwd=ROOT, errors='replace', stdin=subprocess.DEVNULL) as process:
            threading.Thread(target=self.kill_if_hanging, args=[process], daemon=True).start()
            for line in process.stdout:
                self.line(line.rstrip('\n'))
        if self.running or (process.returncode and not self.tally.failures):
            self.fail(f'ended with code {process.returncode}')
        return self.tally

    def kill_if_hanging(self, process: subprocess.Popen[str]) -> None:
        while (left := self.began + TEST_TIMEOUT_SECONDS - time.monotonic()) > 0:
            time.sleep(left)
        if process.poll() is None:
            self.kept.append(f'killed after {TEST_TIMEOUT_SECONDS} s')
            process.kill()

    def line(self, line: str) -> None:
        if line.startswith(RUN):
            self.running, self.began, self.kept = line[len(RUN):], time.monotonic(), []
        elif self.running and line.startswith(OK):
            self.tally.passed, self.running = self.tally.passed + 1, ''
        elif self.running and line.startswith(SKIPPED):
            self.tally.skipped, self.running = self.tally.skipped + 1, ''
        elif self.running and line.startswith(FAILED):
            self.fail(line)
        elif suite := SUITE_END.match(line):
            say_suite(self.path.name, suite[2], int(suite[1]), int(suite[3]))
        elif self.running or not line.startswith('['):
            self.kept.append(line)

    def fail(self, last: str) -> None:
        self.tally.fail(f'{self.path.name}: {self.running or "outside its tests"}', [*self.kept[-200:], last])
        self.running, self.kept = '', []


def output_of(command: list[str]) -> tuple[int, str]:
    """The exit status, and all that the command printed."""
    try:
        done = subprocess.run(command, cwd=ROOT, errors='replace', stdout=subprocess.PIPE, stderr=subprocess.STDOUT, stdin=subprocess.DEVNULL,
                              timeout=TEST_TIMEOUT_SECONDS, check=False)
    except subprocess.TimeoutExpired as timeout:
        return 1, str(timeout)
    return done.returncode, done.stdout


def python_tests(path: Path) -> Tally:
    tally, name, began = Tally(), str(path.relative_to(ROOT)), time.monotonic()
    status, output = output_of([sys.executable, '-m', 'unittest', 'discover', '-s', str(path.parent), '-p', path.name])
    summary = re.search(r'^Ran (\d+) tests? in .*\n\n(?:OK|FAILED)(?:.*skipped=(\d+))?', output, re.M)
    count, tally.skipped = map(int, summary.groups('0')) if summary else (0, 0)
    broken = set(re.findall(r'^(?:FAIL|ERROR): (\S+ \(\S+\))', output, re.M))
    tally.passed = max(count - tally.skipped - len(broken), 0)
    if status or not count:
        say('', 'FAILED ' + name, *output.splitlines()[-200:], '')
        tally.failures = [f'{name}: {test}' for test in sorted(broken)] or [name]
    say_suite('python', name, count, 1000 * (time.monotonic() - began))
    return tally


def tidy_rules() -> Tally:
    sys.path.insert(0, str(ROOT / 'tests/tidy'))
    import tidy
    tally, began = Tally(), time.monotonic()
    for rule, problems in tidy.check_tree(str(ROOT)).items():
        if problems:
            tally.fail('tidy: ' + rule, problems[:50])
        else:
            tally.passed += 1
    say_suite('tidy', 'rules', tally.passed + len(tally.failures), 1000 * (time.monotonic() - began))
    return tally


def source_format(build: Path) -> Tally:
    """Checks the sources that have not yet passed with this text, this style and this clang-format."""
    tally, began = Tally(), time.monotonic()
    if not shutil.which(CLANG_FORMAT):
        say(f'{"tidy":14} format not checked: {CLANG_FORMAT} is not installed')
        return tally
    files = sorted(path for folder in CPP_FOLDERS for path in (ROOT / folder).rglob('*') if path.is_file())
    styles = [ROOT / '.clang-format', *(path for path in files if path.name == '.clang-format')]
    settings = subprocess.check_output([CLANG_FORMAT, '--version']) + b''.join(bytes(path) + path.read_bytes() for path in styles)
    sources = {hashlib.sha256(settings + bytes(path) + path.read_bytes()).hexdigest(): path for path in files if path.suffix in ('.cc', '.h')}
    record = build / 'formatted_sources'
    passed = set(record.read_text().split()) if record.exists() else set()
    changed = [str(path.relative_to(ROOT)) for digest, path in sources.items() if digest not in passed]
    status, output = output_of([CLANG_FORMAT, '--dry-run', '--Werror', *changed]) if changed else (0, '')
    if status:
        lines = output.splitlines()
        tally.fail('tidy: clang-format', ([line for line in lines if 'error:' in line] or lines)[:50])
    else:
        tally.passed = 1
        record.write_text('\n'.join(sources))
    say_suite('tidy', f'format of {len(changed)} changed sources', 1, 1000 * (time.monotonic() - began))
    return tally


def jobs_of(build: Path, text: str) -> list[Callable[[], Tally]]:
    """Long jobs come first, so that short ones fill the end.  The size of a program stands for its time."""
    pattern = text and (text if re.search('[*:]', text) else f'*{text}*')
    programs = sorted(build.glob('*_tests'), key=lambda path: -path.stat().st_size)
    if not programs:
        sys.exit(f'no test programs in {build}')
    jobs = [Program(path, pattern).run for path in programs]
    if text:
        return jobs
    files = [path for folder in PYTHON_TESTS for path in sorted((ROOT / folder).glob('*_test.py'))]
    return [*jobs, functools.partial(source_format, build), tidy_rules, *(functools.partial(python_tests, path) for path in files)]


def processors() -> int:
    return len(os.sched_getaffinity(0)) if hasattr(os, 'sched_getaffinity') else os.cpu_count() or 1


def main() -> None:
    start = time.monotonic()
    os.environ['PYTHONPATH'] = str(ROOT / 'tests/lib')
    jobs = jobs_of(Path(sys.argv[1]).resolve(), sys.argv[2] if len(sys.argv) > 2 else '')
    # One more than there are processors, because tests with a whole broker wait for the disk.
    with concurrent.futures.ThreadPoolExecutor(processors() + 1) as pool:
        tallies = list(pool.map(lambda job: job(), jobs))
    passed, skipped = sum(tally.passed for tally in tallies), sum(tally.skipped for tally in tallies)
    failures = [failure for tally in tallies for failure in tally.failures]
    if failures:
        say('', 'failed:', *['  ' + failure for failure in failures])
    say(f'{time.monotonic() - start:.1f} s')
    say(f'{passed} passed, {len(failures)} failed' + (f', {skipped} skipped' if skipped else ''))
    sys.exit(1 if failures or not passed else 0)


if __name__ == '__main__':
    main()
