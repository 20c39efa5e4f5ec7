"""The part `tls` of `./dev bench scale`: three nodes with TLS and three replicas, and what each of their threads costs."""
import json
import os
import shutil
import subprocess
from collections.abc import Sequence
from typing import NamedTuple

import load
import rivals
from scale_watch import PATIENCE_SECONDS, threads_ms

import harness  # rivals has added tests/lib to the path

BATCH_BYTES = 500_000
BATCHES = 700  # to each node: a GiB in all
GIB = 3 * BATCHES * BATCH_BYTES / (1 << 30)
PROPERTIES = {
    **rivals.STANDING, 'odradek.durability': 'relaxed', 'log.segment.delete.delay.ms': 0,
    'listener.security.protocol.map': 'PLAINTEXT:SSL,CONTROLLER:PLAINTEXT',
    'ssl.keystore.location': os.path.join(rivals.STORES, 'broker.jks'), 'ssl.keystore.password': 'secret1', 'ssl.key.password': 'secret2',
    'ssl.truststore.location': os.path.join(rivals.STORES, 'trust.jks'), 'ssl.truststore.password': 'secret1',
}


class Cost(NamedTuple):
    """Seconds of the processor for a GiB that is produced, replicated and consumed."""
    busiest_thread: float
    all_threads: float


def load_each_node(cluster: harness.Cluster, topic: str, *arguments: object) -> None:
    """Side by side, with a partition that the node leads."""
    generators = []
    for number, node in cluster.nodes.items():
        replicas = [number, *(other for other in cluster.nodes if other != number)]
        command = [load.PROGRAM, *arguments, '--port', node.port, '--topic', f'{topic}-{number}', '--warm-up', 0, '--seconds', PATIENCE_SECONDS,
                   '--tls-authority', os.path.join(rivals.STORES, 'ca.pem'), '--batch-bytes', BATCH_BYTES, '--replicas', *replicas]
        generators.append(subprocess.Popen(list(map(str, command)), stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True))
    for generator in generators:
        out, error = generator.communicate(timeout=PATIENCE_SECONDS)
        if generator.returncode != 0 or json.loads(out)['requests'] == 0:
            raise load.LoadError(f'{cluster.name}: {error.strip()}; see {cluster.home}')


def one_round(cluster: harness.Cluster, topic: str) -> Cost:
    before = threads_ms(cluster.pids)
    load_each_node(cluster, topic, 'produce', '--acks', -1, '--depth', 5, '--requests', BATCHES)
    load_each_node(cluster, topic, 'fetch', '--depth', 1, '--fetch-bytes', BATCH_BYTES * 3 // 2, '--fill-bytes', 1, '--passes', 1)
    used: Sequence[float] = [(time_ms - before.get(task, 0)) / 1000 / GIB for task, time_ms in threads_ms(cluster.pids).items()]
    return Cost(max(used), sum(used))


def measure(home: str, program: str | None, shards: int) -> Cost:
    """Of Apache Kafka without a program. The first round warms up."""
    cluster = harness.Cluster(rivals.Apache if program is None else harness.Odradek, home, {**PROPERTIES, 'odradek.shards': shards})
    for node in cluster.nodes.values():
        if program is not None and isinstance(node, harness.Odradek):
            node.program = program
    try:
        cluster.start()
        one_round(cluster, 'first')
        return one_round(cluster, 'second')
    finally:
        for node in cluster.nodes.values():
            node.kill()
            shutil.rmtree(node.data, ignore_errors=True)
