"""suite.py SOURCES [--long]: see run.sh."""
import os
import re
import shutil
import subprocess
import sys

import harness
from trivup.clusters.KafkaCluster import KafkaCluster

HOME = os.path.join(harness.ROOT, 'build', 'compat', 'trivup-suite')
SHORT_TESTS = ['producer']
# Not schema_registry: trivup starts Confluent's with Docker.
LONG_TESTS = ['producer', 'consumer', 'serialization']
SUITE_SECONDS = 900


def run(sources: str, version: str, has_kraft: bool, tests: list[str]) -> tuple[int, int]:
    """(passed, failed)"""
    # trivup downloads no release that it finds here.
    folder = os.path.join(HOME, 'KafkaCluster', 'KafkaBrokerApp', 'kafka', version)
    subprocess.run([harness.Odradek.program, 'shims', folder, '--as-version', version], check=True)
    cluster = KafkaCluster(version=version, kraft=has_kraft)
    try:
        cluster.wait_operational()
        command = [sys.executable, '-B', '-m', 'pytest', '-q', '--timeout=120', '-p', 'no:cacheprovider', *(f'tests/integration/{name}' for name in tests)]
        done = subprocess.run(command, cwd=sources, env=dict(os.environ, BROKERS=cluster.bootstrap_servers), stdout=subprocess.PIPE, text=True,
                              timeout=SUITE_SECONDS, check=False)
    finally:
        cluster.stop()
    summary = done.stdout.strip().rpartition('\n')[2]
    print(f'{version} with {"KRaft" if has_kraft else "ZooKeeper"}: {done.stdout[-15000:] if done.returncode else summary}', flush=True)
    passed, failed = (sum(map(int, re.findall(rf'(\d+) (?:{words})', summary))) for words in ('passed', 'failed|error'))
    return passed, failed or int(done.returncode != 0)


def main() -> int:
    harness.Odradek.prepare()
    harness.claim(HOME)
    shutil.rmtree(HOME, ignore_errors=True)
    os.environ['TRIVUP_ROOT'] = HOME
    is_long = sys.argv[2:] == ['--long']
    clusters = [('2.8.0', False), ('3.9.0', False), ('3.9.0', True)] if is_long else [('2.8.0', False)]
    results = [run(sys.argv[1], version, has_kraft, LONG_TESTS if is_long else SHORT_TESTS) for version, has_kraft in clusters]
    passed, failed = (sum(column) for column in zip(*results, strict=True))
    print(f'{passed} passed, {failed} failed')
    return 1 if failed or not passed else 0


if __name__ == '__main__':
    harness.run(main)
