#!/usr/bin/env python3
"""Runs each script of scenarios/ with several seeds. All invariants must hold."""
from __future__ import annotations

import argparse
import subprocess
import sys
from pathlib import Path

SCENARIOS = Path(__file__).resolve().parent / 'scenarios'


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('program', metavar='PROGRAM', help='a build of cluster_sim')
    parser.add_argument('--seeds', type=int, default=5, help='seeds for each scenario (default: 5)')
    parser.add_argument('--jobs', type=int, default=1, help='seeds that run at once')
    arguments = parser.parse_args()
    scenarios = sorted(SCENARIOS.glob('*.txt'))
    failed = 0
    for scenario in scenarios:
        options = [f'--scenario={scenario}', f'--seeds={arguments.seeds}', f'--jobs={arguments.jobs}', '--keep-going']
        run = subprocess.run([arguments.program, *options], stdout=subprocess.PIPE, text=True, errors='replace', check=False)
        failed += run.returncode != 0
        failures = [line for line in run.stdout.splitlines() if line.startswith('seed ')]
        print(f'{"FAIL" if run.returncode else "ok  "} {scenario.stem}', *failures, sep='\n  ', flush=True)
    print(f'{len(scenarios) - failed} passed, {failed} failed')
    return 1 if failed else 0


if __name__ == '__main__':
    sys.exit(main())
