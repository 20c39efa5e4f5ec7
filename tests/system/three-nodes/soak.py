#!/usr/bin/env python3
"""Three nodes with short timeouts, for an hour: does their memory stay level, and is no node taken for dead?

  soak.py [--minutes N] [--shards N]

One client produces, consumes and copies in transactions all the time. Others come and go with groups, transactional ids and topics of their own.
In the end each node in turn is paused, and must be replaced within 2 s. Closing line: `N passed, N failed`.
"""
import argparse
import contextlib
import os
import signal
import statistics
import time
from collections.abc import Sequence

from cluster import Cluster, harness
from confluent_kafka import Consumer, Producer
from confluent_kafka.admin import AdminClient, NewTopic
from traffic import Traffic

# docs/reference/replication.md names these.
SHORT_TIMEOUTS = {
    'broker.session.timeout.ms': 1500, 'broker.heartbeat.interval.ms': 250, 'controller.quorum.fetch.timeout.ms': 1000,
    'controller.quorum.election.timeout.ms': 250, 'controller.quorum.election.backoff.max.ms': 250,
}
# So that what the visitors leave behind expires within the first half.
SHORT_LIVES = {'offsets.retention.minutes': 5, 'offsets.retention.check.interval.ms': 60_000, 'transactional.id.expiration.ms': 300_000,
               'transaction.remove.expired.transaction.cleanup.interval.ms': 60_000, 'producer.id.expiration.ms': 300_000,
               'producer.id.expiration.check.interval.ms': 60_000, 'log.segment.bytes': 4 << 20}
ALARMS = ('is fenced', 'is no longer active', 'cut off')
REPLACED_SECONDS_MAX = 2
GROWTH_MAX = 1.05
RATE = 500
VISIT_RECORDS, VISIT_PAUSE_SECONDS = 200, 1.5
PATIENCE_SECONDS = 60


def own_memory_mib(pid: int) -> float:
    with open(f'/proc/{pid}/status') as file:
        return next(int(line.split()[1]) for line in file if line.startswith('RssAnon')) / 1024


def visit(bootstrap: str, number: int) -> None:
    """Clients create a topic, write it in a transaction, read it in a group, delete it, and leave."""
    name = f'visitor-{number}'
    common: dict[str, str | int | bool] = {'bootstrap.servers': bootstrap, 'client.id': name, 'log_level': 0}
    admin = AdminClient(dict(common))
    admin.create_topics([NewTopic(name, 3, 3)])[name].result(PATIENCE_SECONDS)
    producer = Producer({**common, 'transactional.id': name})
    producer.init_transactions(PATIENCE_SECONDS)
    producer.begin_transaction()
    for index in range(VISIT_RECORDS):
        producer.produce(name, bytes(5000), str(index))
    producer.commit_transaction(PATIENCE_SECONDS)
    consumer = Consumer({**common, 'group.id': name, 'auto.offset.reset': 'earliest', 'group.protocol': ('classic', 'consumer')[number % 2]})
    with contextlib.closing(consumer):
        consumer.subscribe([name])
        read, deadline = 0, time.monotonic() + PATIENCE_SECONDS
        while read < VISIT_RECORDS and time.monotonic() < deadline:
            read += sum(message.error() is None for message in consumer.consume(VISIT_RECORDS - read, 0.5))
    if read != VISIT_RECORDS:
        raise harness.BrokerError(f'{name} has read {read} of {VISIT_RECORDS} records')
    admin.delete_topics([name])[name].result(PATIENCE_SECONDS)


def is_level(node: int, samples: Sequence[float]) -> bool:
    """The last quarter of the run against the third."""
    quarter = len(samples) // 4
    quarters = [statistics.median(samples[index * quarter:(index + 1) * quarter]) for index in range(4)]
    print(f'  node {node}: own memory by quarters {", ".join(f"{each:.1f}" for each in quarters)} MiB', flush=True)
    return quarters[3] <= quarters[2] * GROWTH_MAX


def alarms(cluster: Cluster) -> list[str]:
    found = []
    for node in cluster.nodes.values():
        with open(node.log) as log:
            found += [line.rstrip() for line in log if any(alarm in line for alarm in ALARMS)]
    return found


def is_replaced_in_time(cluster: Cluster, number: int) -> bool:
    others = [other for other in cluster.nodes if other != number]
    role = 'the active controller' if cluster.leader() == number else 'a broker'
    pid = cluster.nodes[number].launched.pid
    os.kill(pid, signal.SIGSTOP)
    try:
        seconds = cluster.until(f'node {number}, {role}, is replaced', lambda: cluster.nodes[others[0]].brokers() == others)
    finally:
        os.kill(pid, signal.SIGCONT)
    cluster.until_healthy()
    return bool(seconds <= REPLACED_SECONDS_MAX)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument('--minutes', type=float, default=60)
    parser.add_argument('--shards', type=int, default=4)
    options = parser.parse_args()
    harness.end_all_on_signals()
    harness.Odradek.prepare()
    cluster = Cluster('soak', properties={**SHORT_TIMEOUTS, **SHORT_LIVES, 'odradek.shards': options.shards})
    cluster.launch()
    cluster.until_all_see([1, 2, 3])
    client = Traffic(cluster, 'confluent-kafka', RATE)
    cluster.until('the client is at work', client.is_at_work)
    at_start = alarms(cluster)
    memory: dict[int, list[float]] = {number: [] for number in cluster.nodes}
    end, visits = time.monotonic() + options.minutes * 60, 0
    while time.monotonic() < end:
        visit(cluster.bootstrap, visits)
        visits += 1
        time.sleep(VISIT_PAUSE_SECONDS)
        for number, node in cluster.nodes.items():
            memory[number].append(own_memory_mib(node.launched.pid))
        if visits % 100 == 0:
            print(f'  {visits} visits, {(end - time.monotonic()) / 60:.0f} minutes left', flush=True)
    false_alarms = [line for line in alarms(cluster) if line not in at_start]
    print(f'  {visits} visits, {client.acknowledged} records acknowledged, {len(false_alarms)} false alarms', *false_alarms[:5], sep='\n  ')
    checks = [not false_alarms, *(is_level(number, samples) for number, samples in memory.items())]
    checks += [is_replaced_in_time(cluster, number) for number in cluster.nodes]
    problems = client.finish()
    for problem in problems[:5]:
        print('  ' + problem)
    checks.append(not problems)
    cluster.stop_cleanly()
    print(f'{checks.count(True)} passed, {checks.count(False)} failed')
    return 0 if all(checks) else 1


if __name__ == '__main__':
    harness.run(main)
