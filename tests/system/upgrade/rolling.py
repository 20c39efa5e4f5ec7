"""Nodes of the last release become this build, by the steps of docs/operate/upgrade.md.

rolling: three nodes in fsync mode, one by one. An idempotent producer, a transactional copier and a classic group work all the while, and get each
record once and in order (tests/system/three-nodes/traffic.py). Then a consumer group and a share group read all records.
back: three nodes of this build become the release, one by one and under the same load.
killed: this build opens what the release's `odradek dev` leaves after kill -9, and the release opens it again. Records and committed offsets stay.
unchanged: topics keep their replicas and min.insync.replicas, and only new ones get today's defaults.
export: this build imports what the release exports.
"""
import os
import signal
import subprocess
import time
from collections import Counter
from collections.abc import Callable, Iterable

import harness
from check_upgrade import new_consumer, new_home
from cluster import Cluster, Node
from confluent_kafka import Message, ShareConsumer
from dev_data import start_dev, take_turn
from harness import expect_equal
from stories import run_stories
from traffic import Traffic
from unset import MINIMUM, ONE_CONTROLLER, Unset

RELEASED = os.path.abspath(os.environ['ODRADEK_RELEASED'])
CURRENT = harness.Odradek.program
RATE = 200
SECONDS = 60
PROPERTIES = {'odradek.durability': 'fsync', 'offsets.topic.num.partitions': 6, 'transaction.state.log.num.partitions': 6,
              'share.coordinator.state.topic.num.partitions': 6}


def wait_for_records(cluster: Cluster, traffic: Traffic) -> None:
    counts = {topic: log.count() for topic, log in traffic.logs.items()}
    cluster.until('consumers get new records', lambda: all(log.count() > counts[topic] + RATE for topic, log in traffic.logs.items()))


def replace_program(cluster: Cluster, number: int, program: str) -> None:
    node: Node = cluster.nodes[number]
    cluster.stop_cleanly(number)
    node.program = program
    node.start()
    cluster.until(f'node {number} has the other version', lambda: node.brokers() == cluster.brokers)
    cluster.until_healthy()
    expect_equal('preferred leaders are elected', node.run('cluster', 'elect', '-b', cluster.bootstrap) is not None, True)


def read_once(who: str, poll: Callable[[], Iterable[Message]], count: int) -> None:
    seen: Counter[tuple[int | None, int | None]] = Counter()
    deadline = time.monotonic() + SECONDS
    while len(seen) < count and time.monotonic() < deadline:
        for message in poll():
            expect_equal(f'an error of {who}', message.error(), None)
            seen[message.partition(), message.offset()] += 1
    expect_equal(f'records of {who}, distinct and all', (len(seen), seen.total()), (count, count))
    print(f'  {who} reads {count} records', flush=True)


def read_in_new_groups(bootstrap: str, topic: str, count: int) -> None:
    consumer = new_consumer(bootstrap)
    consumer.subscribe([topic])
    read_once('a consumer group', lambda: consumer.consume(1000, 0.1), count)
    consumer.close()
    subprocess.run([CURRENT, 'config', 'set', 'group', 'queue', 'share.auto.offset.reset=earliest', '-b', bootstrap],
                   check=True, stdout=subprocess.DEVNULL, timeout=SECONDS)
    with ShareConsumer({'bootstrap.servers': bootstrap, 'group.id': 'queue'}) as worker:
        worker.subscribe([topic])
        read_once('a share group', lambda: worker.poll(0.1), count)


def rolling() -> None:
    cluster = Cluster('upgrade', properties=PROPERTIES)
    for node in cluster.nodes.values():
        node.program = RELEASED
    cluster.start()
    cluster.until_all_see(cluster.brokers)
    traffic = Traffic(cluster, 'confluent-kafka', RATE)
    wait_for_records(cluster, traffic)
    # The active controller goes first, so that the release leads the quorum while this build follows it.
    leader = cluster.leader()
    for number in sorted(cluster.nodes, key=lambda number: number != leader):
        replace_program(cluster, number, CURRENT)
        wait_for_records(cluster, traffic)
    expect_equal('what the clients have found', traffic.finish()[:3], [])
    read_in_new_groups(cluster.bootstrap, traffic.topic, traffic.sent or 0)
    cluster.stop_cleanly()


def back() -> None:
    cluster = Cluster('upgrade-back', properties=PROPERTIES)
    cluster.start()
    cluster.until_all_see(cluster.brokers)
    traffic = Traffic(cluster, 'confluent-kafka', RATE)
    wait_for_records(cluster, traffic)
    for number in cluster.nodes:
        replace_program(cluster, number, RELEASED)
        wait_for_records(cluster, traffic)
    expect_equal('what the clients have found', traffic.finish()[:3], [])
    cluster.stop_cleanly()


def unchanged() -> None:
    cluster = Unset('upgrade-unchanged', ONE_CONTROLLER)

    def start_as(program: str) -> None:
        for node in cluster.nodes.values():
            node.program = program
        cluster.launch()
        cluster.until_all_see(cluster.brokers)

    def describe(*topics: str) -> list[tuple[int, tuple[int, bool]]]:
        return [(len(cluster.replicas(topic)), cluster.minimum(topic)) for topic in topics]

    start_as(RELEASED)
    cluster.command('topic', 'create', 'single')
    cluster.command('topic', 'create', 'triple', '-r', '3')
    cluster.command('topic', 'create', 'own', '-r', '3', '-c', f'{MINIMUM}=3')
    cluster.stop_cleanly()
    start_as(CURRENT)
    cluster.command('topic', 'create', 'new')
    cluster.until('the new topic has the defaults', lambda: describe('new') == [(3, (2, False))])
    expect_equal('the old topics', describe('single', 'triple', 'own'), [(1, (1, False)), (3, (1, False)), (3, (3, True))])
    cluster.restart_with({MINIMUM: 2}, 2)
    cluster.until('an edit takes effect', lambda: describe('triple') == [(3, (2, False))])
    cluster.stop_cleanly()


def killed() -> None:
    home = new_home('upgrade-killed')
    take_turn(RELEASED, home, 'killed', signal.SIGKILL)
    take_turn(CURRENT, home, 'current', signal.SIGTERM)
    take_turn(RELEASED, home, 'back', signal.SIGTERM)


def export() -> None:
    def output_of(program: str, bootstrap: str, *arguments: str, given: str = '') -> str:
        return subprocess.run([program, *arguments, '-b', bootstrap], input=given, stdout=subprocess.PIPE, text=True, check=True, timeout=SECONDS).stdout

    home, records = new_home('upgrade-export'), 'anna:hello\nboris:{"text": "hi"}\n'
    folder = os.path.join(home, 'export')
    _, old = start_dev(RELEASED, home, 'released')
    output_of(RELEASED, old, 'produce', 'tweets', '-K', ':', given=records)
    output_of(RELEASED, old, 'export', folder)
    _, new = start_dev(CURRENT, new_home('upgrade-import'), 'current')
    output_of(CURRENT, new, 'import', folder)
    expect_equal('the records of the export', output_of(CURRENT, new, 'consume', 'tweets', '-f', '%k:%s\n', '-o', 'start', '-e'), records)


STORIES = {story.__name__: story for story in [rolling, back, killed, unchanged, export]}

if __name__ == '__main__':
    harness.run(lambda: run_stories(__doc__, STORIES, {}, harness.Odradek.prepare))
