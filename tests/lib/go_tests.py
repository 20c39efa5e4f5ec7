"""The tests of a Go client, held against what Apache Kafka gets.

A suite's folder has apache-three.tsv: the tests, and what Apache Kafka gets.  BROKER=apache and --record renew it, or the lines of the tests that are
named.  In the file `skip` are those that need not pass, and why.
"""
import argparse
import os
import re
import subprocess
from collections.abc import Mapping

import harness
import suite_results

SECONDS = 1500
RESULT = re.compile(r'^--- (PASS|FAIL|SKIP): (Test\w+) \(([\d.]+)s\)', re.M)
Results = dict[str, tuple[str, str]]  # what came of a test, and its seconds


def arguments(description: str) -> tuple[str, argparse.Namespace]:
    """The program of the tests, and what to do with it."""
    parser = argparse.ArgumentParser(description=description, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument('program')
    parser.add_argument('--record', action='store_true')
    parser.add_argument('tests', nargs='*', metavar='TEST')
    options = parser.parse_intermixed_args()
    if options.record and os.environ.get('BROKER') != 'apache':
        parser.error('only Apache is recorded: BROKER=apache')
    return options.program, options


class GoTests:
    def __init__(self, program: str, folder: str, home: str, environment: Mapping[str, str]):
        """program: what `go test -c` has made.  folder: of the suite.  home: for the logs; the tests run there."""
        self.program, self.folder, self.home, self.environment = program, folder, home, {**os.environ, **environment}

    def run(self, tests: list[str]) -> Results:
        log = os.path.join(self.home, '%s.log' % (tests[0] if len(tests) == 1 else 'tests'))
        command = [self.program, '-test.v', '-test.timeout=%ds' % SECONDS, '-test.run=^(%s)$' % '|'.join(tests)]
        with open(log, 'wb') as file:
            process = subprocess.Popen(command, cwd=self.home, env=self.environment, stdout=file, stderr=file, stdin=subprocess.DEVNULL, start_new_session=True)
            harness.STARTED.append(process)
            process.wait()
        with open(log, errors='replace') as file:
            results = {test: (result, seconds) for result, test, seconds in RESULT.findall(file.read())}
        return {test: results.get(test, ('FAIL', '0')) for test in tests}

    def run_twice(self, tests: list[str]) -> Results:
        """Those that fail among the others get a second run, alone."""
        results = self.run(tests)
        for test in tests:
            if results[test][0] == 'FAIL' and len(tests) > 1:
                results.update(self.run([test]))
                print('%s: FAIL, alone %s; see %s' % (test, results[test][0], os.path.join(self.home, test + '.log')), flush=True)
        return results

    def recorded(self) -> Results:
        return {test: (result, seconds) for test, result, seconds in suite_results.rows(os.path.join(self.folder, 'apache-three.tsv'))}

    def record(self, tests: list[str], title: str) -> tuple[int, list[str]]:
        results = self.recorded()
        tests = tests or list(results)
        results.update(self.run_twice(tests))
        with open(os.path.join(self.folder, 'apache-three.tsv'), 'w') as file:
            file.write('# %s\n# test\tresult\tseconds\n' % title)
            file.writelines('\t'.join((test, *result)) + '\n' for test, result in sorted(results.items()))
        return len(tests), []

    def compare(self, tests: list[str]) -> tuple[int, list[str]]:
        """How many pass, and which do not.  Without names: of those that pass on Apache Kafka."""
        skipped = {row[0] for row in suite_results.rows(os.path.join(self.folder, 'skip'))}
        tests = tests or [test for test, (result, _) in self.recorded().items() if result == 'PASS' and test not in skipped]
        failed = [test for test, (result, _) in self.run_twice(tests).items() if result != 'PASS']
        return len(tests) - len(failed), failed


def report(tests: GoTests, cluster: harness.Cluster, options: argparse.Namespace, title: str) -> int:
    """Runs them and ends the cluster; the exit code."""
    passed, failed = tests.record(options.tests, title) if options.record else tests.compare(options.tests)
    cluster.check_alive()
    if not cluster.stop():
        failed.append('a clean stop of the cluster')
    for name in failed:
        print('failed: %s' % name)
    print('%d passed, %d failed' % (passed, len(failed)))
    return 1 if failed or not passed else 0
