"""Starts brokers as a suite with fixtures of its own does, and runs a command with them in place of those of the run.

  own_brokers.py fixture|shims COUNT TOPIC:PARTITIONS,... COMMAND...
"""
import contextlib
import os
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path

import harness
from odradek.testing import Broker, Cluster


@contextlib.contextmanager
def fixture(count: int, topics: list[str]) -> Iterator[str]:
    with Cluster(count, topics=topics) if count > 1 else Broker(topics=topics) as brokers:
        yield str(brokers.bootstrap_servers)


@contextlib.contextmanager
def server(home: str, script: str, name: str, ready: str, properties: dict[str, object]) -> Iterator[None]:
    config, log = Path(home, f'{name}.properties'), Path(home, f'{name}.log')
    config.write_text(''.join(f'{key}={value}\n' for key, value in properties.items()))
    with log.open('w') as output, subprocess.Popen([f'{home}/bin/{script}', config], stdout=output, stderr=output) as process:
        try:
            harness.wait_for_log(process, str(log), ready, seconds=60)
            yield
        finally:
            process.terminate()


@contextlib.contextmanager
def shims(count: int, topics: list[str]) -> Iterator[str]:
    zookeeper, *ports = harness.free_ports(count + 1)
    servers = ','.join(f'127.0.0.1:{port}' for port in ports)
    with tempfile.TemporaryDirectory() as home, contextlib.ExitStack() as stack:
        harness.odradek('shims', home, '--as-version', '3.9')
        stack.enter_context(server(home, 'zookeeper-server-start.sh', 'zookeeper', 'binding to port',
                                   {'clientPort': zookeeper, 'clientPortAddress': '127.0.0.1'}))
        for number, port in enumerate(ports):
            stack.enter_context(server(home, 'kafka-server-start.sh', str(number), 'Kafka Server started in', {
                'broker.id': number, 'listeners': f'PLAINTEXT://127.0.0.1:{port}', 'log.dirs': f'{home}/data-{number}',
                'zookeeper.connect': f'127.0.0.1:{zookeeper}', 'group.initial.rebalance.delay.ms': 0, 'offsets.topic.replication.factor': count,
                'transaction.state.log.replication.factor': count, 'transaction.state.log.min.isr': 1}))
        for name, partitions in (topic.split(':') for topic in topics):
            harness.run_program(f'{home}/bin/kafka-topics.sh', '--bootstrap-server', servers, '--create', '--topic', name, '--partitions', partitions,
                                '--replication-factor', count)
        yield servers


def main() -> int:
    starter, count, topics, *command = sys.argv[1:]
    with {'fixture': fixture, 'shims': shims}[starter](int(count), topics.split(',')) as servers:
        return subprocess.call(command, env={**os.environ, 'KAFKA_BOOTSTRAP_SERVERS': servers})


if __name__ == '__main__':
    harness.run(main)
