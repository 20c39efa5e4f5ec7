#!/usr/bin/env python3
"""Checks that two builds of cluster_sim, or of raft_sim, make the same run of each seed.

It prints the first event that differs. Other options, such as --scenario=FILE, go to both programs.
"""
from __future__ import annotations

import argparse
import collections
import contextlib
import itertools
import os
import re
import subprocess
import sys
from collections.abc import Iterator

CONTEXT_LINES = 15


@contextlib.contextmanager
def output_of(command: list[str]) -> Iterator[Iterator[str]]:
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True, errors='replace') as run:
        assert run.stdout is not None
        try:
            yield (line.rstrip('\n') for line in run.stdout)
        finally:
            run.terminate()


def digests(lines: Iterator[str]) -> Iterator[str | None]:
    """The digest of each seed in order; None for a seed that fails, and after the program has ended."""
    for line in lines:
        if digest := re.fullmatch(r'digest of seed \d+: (\w+)', line):
            yield digest[1]
        elif re.match(r'seed \d+: ', line):
            print(line)
            yield None
    yield from itertools.repeat(None)


def print_first_difference(programs: list[str], seed: int, options: list[str]) -> None:
    commands = [[program, f'--seed={seed}', '--events', *options] for program in programs]
    before: collections.deque[str] = collections.deque(maxlen=CONTEXT_LINES)
    with output_of(commands[0]) as left, output_of(commands[1]) as right:
        for one, other in itertools.zip_longest(left, right, fillvalue='(the trace ends)'):
            if one != other:
                print(*before, f'< {one}', f'> {other}', sep='\n')
                return
            if one.startswith('digest of seed'):
                break
            before.append(f'  {one}')
    print(f'the traces of seed {seed} alone are equal: the run depends on addresses, on tracing or on earlier seeds')


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, allow_abbrev=False)
    parser.add_argument('programs', nargs=2, metavar='PROGRAM')
    parser.add_argument('--seeds', type=int, default=50, help='how many seeds (default: 50)')
    parser.add_argument('--seed', type=int, default=1, help='the first seed')
    arguments, options = parser.parse_known_args()
    if arguments.seeds < 1:
        parser.error('--seeds must be at least 1')
    for program in arguments.programs:
        if not os.access(program, os.X_OK):
            parser.error(f'cannot run {program}; build it first')
    series = [f'--seeds={arguments.seeds}', f'--seed={arguments.seed}', '--digests', '--keep-going', *options]
    passed = 0
    differing = []
    with output_of([arguments.programs[0], *series]) as left, output_of([arguments.programs[1], *series]) as right:
        ones, others = digests(left), digests(right)
        for seed in range(arguments.seed, arguments.seed + arguments.seeds):
            one, other = next(ones), next(others)
            if one and one == other:
                passed += 1
                print(f'ok   seed {seed}: {one}', flush=True)
                continue
            print(f'FAIL seed {seed}: {one or "no digest"} and {other or "no digest"}', flush=True)
            if one != other:
                differing.append(seed)
    if differing:
        print_first_difference(arguments.programs, differing[0], options)
    print(f'{passed} passed, {arguments.seeds - passed} failed')
    return 0 if passed == arguments.seeds else 1


if __name__ == '__main__':
    sys.exit(main())
