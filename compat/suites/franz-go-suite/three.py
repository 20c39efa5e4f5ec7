#!/usr/bin/env python3
"""franz-go's tests that need a broker, against three nodes, held against what Apache Kafka gets; see run.sh.

  three.py PROGRAM [--record] [TEST...]        BROKER=odradek (default) or apache

--record, with BROKER=apache, writes apache-three.tsv.  Closing line: `N passed, N failed`.
"""
import os

import go_tests
import harness

FOLDER = os.path.dirname(os.path.abspath(__file__))
HOME = os.path.join(harness.ROOT, 'build', 'compat', 'franz-go-suite')


def main() -> int:
    program, options = go_tests.arguments(str(__doc__))
    kind = harness.prepare_kind()
    home = os.path.join(HOME, 'three-' + kind.name)
    cluster = harness.Replicated(kind, home)
    cluster.start()
    tests = go_tests.GoTests(program, FOLDER, home, {
        'KGO_SEEDS': cluster.bootstrap, 'KGO_TEST_RF': '3', 'KGO_TEST_RECORDS': '20000', 'KGO_TEST_STABLE_FETCH': 'true', 'KGO_LOG_LEVEL': 'none'})
    return go_tests.report(tests, cluster, options, 'What the tests of franz-go 1.22.2 get from three nodes of Apache Kafka %s.' % harness.Apache.release)


if __name__ == '__main__':
    harness.run(main)
