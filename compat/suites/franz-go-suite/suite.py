#!/usr/bin/env python3
"""franz-go's own tests by TLS, and those of its SCRAM logins, against the broker of tests/system/security; see run.sh.

  suite.py PROGRAM        BROKER=odradek (default) or apache
"""
import os
import re
import shutil
import subprocess
import sys

import check_security
import harness
import kdc

HOME = os.path.join(harness.ROOT, 'build', 'compat', 'franz-go-suite')
TESTS = ('TestSCRAMAuth', 'TestSCRAMAuthBadCredentials', 'TestPing', 'TestProcessHooks', 'TestConsumeRegex', 'TestAddRemovePartitions',
         'TestGroupSimple', 'TestGroupETL', 'TestTxnEtl')
SECONDS = 300


def environment(ports: dict[str, int], stores: str) -> dict[str, str]:
    return {
        **os.environ, 'KGO_SEEDS': 'localhost:%d' % ports['SSL'], 'KGO_TEST_TLS': 'ca:' + os.path.join(stores, 'ca.pem'),
        'KGO_TEST_SCRAM': 'anna:' + check_security.PASSWORDS['SCRAM-SHA-256'], 'KGO_TEST_SCRAM_SEEDS': 'localhost:%d' % ports['SASL_PLAINTEXT'],
        'KGO_TEST_RF': '1', 'KGO_TEST_RECORDS': '5000', 'KGO_TEST_MAX_TOPIC_PARTS': '3', 'KGO_LOG_LEVEL': 'none',
    }


def main(program: str) -> int:
    kind = harness.prepare_kind()
    home = os.path.join(HOME, kind.name)
    shutil.rmtree(home, ignore_errors=True)
    numbers = harness.free_ports(len(check_security.LISTENERS) + 1)
    ports = dict(zip(check_security.LISTENERS, numbers, strict=False))
    kdc.start(home + '-kdc', (check_security.SERVICE,))
    broker = kind(home, check_security.properties(ports, numbers[-1]))
    broker.start()
    stores = check_security.make_stores(home)
    check_security.make_ready(ports, stores)
    command = [program, '-test.v', '-test.timeout=%ds' % SECONDS, '-test.run=^(%s)$' % '|'.join(TESTS)]
    done = subprocess.run(command, cwd=home, env=environment(ports, stores), stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                          errors='replace')
    results = dict(reversed(result) for result in re.findall(r'^--- (PASS|FAIL|SKIP): (\w+)', done.stdout, re.M))
    wrong = [test for test in TESTS if results.get(test) != 'PASS']
    if wrong or done.returncode != 0:
        print(done.stdout[-8000:])
    for test in wrong:
        print('%s: %s' % (test, results.get(test, 'no result')))
    failed = len(wrong) + (not broker.stop())
    print('%d passed, %d failed' % (len(TESTS) - len(wrong), failed))
    return 1 if failed else 0


if __name__ == '__main__':
    harness.run(lambda: main(*sys.argv[1:]))
