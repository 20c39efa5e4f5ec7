"""A transactional producer goes on after a reset has deleted its automatically created topic.

For each empty line of input, a transactor writes to `audit` and `orders` in a transaction, and prints `committed`. A reset brings back only `audit`.
"""
import select
import subprocess
import sys
from pathlib import Path

import pytest
from odradek.testing import Broker

HERE = Path(__file__).parent
SECONDS = 60


def transactor(library: str) -> list[str | Path]:
    if library == 'kafkajs':
        return ['node', HERE / 'transactor.js']
    if library != 'java':
        return [sys.executable, HERE / 'transactor.py', library]
    libs = subprocess.check_output([HERE / '../../lib/jars.sh', 'clients-alone', 'org.slf4j:slf4j-nop:1.7.36',
                                    'org.apache.kafka:kafka-clients:' + (HERE / '../../lib/apache_release').read_text().strip()], text=True).strip()
    return ['java', '-XX:TieredStopAtLevel=1', '-cp', f'{libs}/*', HERE / 'Transactor.java']


@pytest.mark.parametrize('release', ['3.9', None])  # before and with KIP-890
@pytest.mark.parametrize('library', ['librdkafka', 'kafka-python', 'aiokafka', 'kafkajs', 'java'])
def test_the_next_transaction_commits(library: str, release: str | None) -> None:
    with Broker(topics='audit', as_version=release) as broker, subprocess.Popen(
            [*transactor(library), str(broker.bootstrap_servers)], stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=0) as process:
        assert process.stdin and process.stdout
        try:
            for _ in range(3):
                process.stdin.write(b'\n')
                assert select.select([process.stdout], [], [], SECONDS)[0], 'it hangs'
                assert process.stdout.readline() == b'committed\n'
                assert [record.value for record in broker.await_records('orders')] == [b'pizza']
                broker.reset()
        finally:
            process.kill()
