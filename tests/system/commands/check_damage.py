"""The commands that read records, on the damaged log of a single node."""
import subprocess
from pathlib import Path

import harness
from harness import odradek

PROGRAM = harness.Odradek.program
SECONDS = 60


def start(home: Path, log_name: str) -> tuple[subprocess.Popen[bytes], str]:
    port, log = harness.free_ports(1)[0], str(home / log_name)
    broker = harness.start_program([PROGRAM, 'dev', '--port', str(port), '--data', str(home / 'data')], log, str(home))
    harness.wait_for_log(broker, log, 'Kafka Server started', SECONDS)
    return broker, f'127.0.0.1:{port}'


def readers_stop_at_a_wrong_checksum(home: Path) -> None:
    broker, address = start(home, 'first.log')
    odradek('topic', 'create', 'orders', '-p', '1', '-b', address)
    for value in ('first', 'second', 'third'):
        odradek('produce', 'orders', '-b', address, text=value)
    broker.terminate()
    assert broker.wait(SECONDS) == 0
    (segment,) = home.glob('**/orders-0/*.log')
    segment.write_bytes(segment.read_bytes().replace(b'second', b'sec0nd'))

    _, address = start(home, 'second.log')
    for reader in (['consume', 'orders', '-o', 'start', '-e', '-b'],
                   ['kafka-console-consumer', '--topic', 'orders', '--from-beginning', '--max-messages', '3', '--bootstrap-server']):
        done = odradek(*reader, address, code=1)
        assert done.stdout == 'first\n', done
        assert 'orders-0 is damaged at the offsets 1 to 1' in done.stderr, done
    assert odradek('consume', 'orders', '-o', '2', '-e', '-b', address).stdout == 'third\n'


def main() -> int:
    home = Path(harness.ROOT, 'build', 'compat', 'commands', 'damage')
    harness.claim_empty(str(home))
    return harness.run_cases([readers_stop_at_a_wrong_checksum], home)


if __name__ == '__main__':
    harness.run(main)
