#!/usr/bin/env python3
"""Runs suites of .ci/checks.tsv, each with all its variants. Without arguments it lists them with their recorded results.

With BROKER=apache they run on Apache Kafka.
"""
import argparse
import os
import sys

ROOT = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
sys.path.insert(0, os.path.join(ROOT, 'tests', 'lib'))
import suite_results  # noqa: E402


def listing(checks, results):
    for check in checks:
        ours, theirs = (results.get((check.command, broker)) for broker in ('odradek', 'apache'))
        yield '%-5s %-20s %-58s %s' % ('gate' if check.in_gate else 'long', check.suite, check.command, ', '.join(
            '%s %d of %d in %d s' % (who, one.passed, one.passed + one.failed, one.seconds) for who, one in (('Odradek', ours), ('Apache', theirs)) if one))


def main():
    parser = argparse.ArgumentParser(prog='./dev suites', description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument('--ci', action='store_true', help='those of the gate')
    parser.add_argument('--long', action='store_true', help='the others')
    parser.add_argument('--all', action='store_true', help='both')
    parser.add_argument('--doc', action='store_true', help='write the results to compat/results.tsv and docs/reference/compatibility.md')
    parser.add_argument('suites', nargs='*', metavar='SUITE')
    options = parser.parse_args()
    broker = os.environ.get('BROKER', 'odradek')
    every = suite_results.suites()
    if unknown := set(options.suites) - {check.suite for check in every}:
        parser.error('there is no suite %s; ./dev suites lists them' % ', '.join(unknown))
    if not (options.ci or options.long or options.all or options.suites):
        print('\n'.join(listing(every, suite_results.results())))
        return
    chosen = [check.name for check in every if (options.all or options.ci == options.long or check.in_gate == options.ci) and
              (not options.suites or check.suite in options.suites) and (broker == 'odradek' or check.apache == 'yes')]
    if not chosen:
        parser.error('with these options no suite runs on %s; ./dev suites lists them' % broker)
    os.execv(os.path.join(ROOT, 'dev'), ['./dev', 'check', *(['--doc'] if options.doc else []), *chosen])


if __name__ == '__main__':
    main()
