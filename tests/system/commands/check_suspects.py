"""`odradek cluster damage`, `cluster health` and the console, on brokers whose files are damaged.

  check_suspects.py [STORY...]
"""
import json
import shutil
import urllib.request
from pathlib import Path
from typing import Any

import harness
from check_operators import ACLS, PATIENCE_SECONDS, WAIT, Operated, until
from harness import expect

VALUES = [f'record-{number}' for number in range(6)]


class Durable(Operated):
    """The first broker has a console. The controller is a node of its own, so that it outlives all brokers."""

    def __init__(self, name: str, brokers: int, properties: harness.Properties = ()) -> None:
        super().__init__(name, 1, brokers, {'odradek.durability': 'fsync', **dict(properties)})
        self.http = f'127.0.0.1:{harness.free_ports(1)[0]}'
        self.nodes[1].configure({'odradek.http.listener': self.http, 'odradek.http.console': 'true'})

    def console(self, path: str) -> Any:
        with urllib.request.urlopen(f'http://{self.http}/api/v1/{path}', timeout=PATIENCE_SECONDS) as response:
            return json.load(response)

    def fill(self, topic: str, assignment: str, min_in_sync: int = 2) -> None:
        """A batch of the same size for each of VALUES."""
        self.create(topic, assignment, '--config', f'min.insync.replicas={min_in_sync}')
        for value in VALUES:
            self.run('produce', topic, text=value)

    def segment(self, broker: int, topic: str) -> Path:
        return min(Path(self.nodes[broker].data, f'{topic}-0').glob('*.log'))

    def values(self, topic: str) -> list[str]:
        return self.run('consume', topic, '-o', 'start', '-e').split()

    def damage(self, topic: str) -> Any:
        return self.ask('cluster', 'damage', f'{topic}-0', *WAIT)['partitions'][0]

    def states(self, topic: str) -> list[str]:
        return [replica['state'] for replica in self.damage(topic)['replicas']]

    def expect_problem(self, topic: str, text: str) -> None:
        self.fails('cluster', 'health', saying=text)
        for path in 'cluster', f'topic?name={topic}':
            problems = self.console(path)['problems']
            expect(any(text in problem for problem in problems), problems)


def all_replicas_are_suspect() -> None:
    with Durable('suspects', 3) as cluster:
        cluster.fill('orders', '1:2:3')
        expect('no damage is known' in cluster.run('cluster', 'damage'), 'a new cluster has damage')
        cluster.stop(1, 2, 3)
        for broker, batches in (1, 2), (2, 4), (3, 3):
            segment = cluster.segment(broker, 'orders')
            whole = segment.read_bytes()
            segment.write_bytes(whole[:len(whole) // len(VALUES) * batches])
        cluster.launch(1, 2, 3)
        cluster.until_running(1, 2, 3)
        until('all replicas are suspect', lambda: cluster.states('orders') == ['suspect'] * 3)

        shown = cluster.run('cluster', 'damage')
        expect('orders-0 is stopped' in shown and 'cluster damage orders-0 --accept 2' in shown, shown)
        best = cluster.damage('orders')['replicas'][1]
        expect((best['has'], best['lacks']) == ([{'first': 0, 'last': 3}], [{'first': 4, 'last': 5}]), best)
        cluster.expect_problem('orders', 'orders-0 on broker 2 is suspect')
        expect(cluster.console('topic?name=orders')['partitions'][0]['suspect'] == [1, 2, 3], 'the console misses a suspect replica')

        accept = ('cluster', 'damage', 'orders-0', '--accept')
        cluster.fails('cluster', 'elect', '--unclean', saying='odradek cluster damage orders-0')
        cluster.fails('cluster', 'damage', 'orders', saying='TOPIC-PARTITION', code=2)
        cluster.fails('cluster', 'damage', '--accept', '2', saying='partition', code=2)
        cluster.fails('cluster', 'damage', 'orders-1', saying='no partition orders-1', code=4)
        cluster.fails(*accept, '7', saying='has no replica', code=2)
        expect('offsets 2-5' in cluster.run(*accept, '1', '--dry-run'), 'a dry run does not name the loss')
        expect(cluster.states('orders') == ['suspect'] * 3, 'a replica was accepted by accident')

        expect('offsets 4-5' in cluster.run(*accept, '2'), 'the loss is not named')
        cluster.run('cluster', 'health', *WAIT)
        cluster.until_led('orders', 2, [1, 2, 3])
        expect(cluster.replicas('orders') == [[1, 2, 3]], 'the assignment has changed')
        cluster.run('produce', 'orders', text='later')
        expect(cluster.values('orders') == [*VALUES[:4], 'later'], cluster.values('orders'))
        expect(cluster.ask('cluster', 'damage')['partitions'] == [], 'damage is left')
        expect(not cluster.ask(*accept, '2')['changed'], 'a whole leader was changed')
        cluster.fails(*accept, '1', saying='broker 2 is the leader')


def an_empty_replica_is_not_elected_before_a_suspect_one() -> None:
    with Durable('emptied', 3) as cluster:
        cluster.fill('orders', '1:2:3')
        for broker in 2, 3, 1:
            cluster.stop(broker)
        segment = cluster.segment(1, 'orders')
        segment.write_bytes(segment.read_bytes()[:-1])
        shutil.rmtree(cluster.segment(2, 'orders').parent)
        cluster.launch(1, 2)
        cluster.until_running(1, 2)
        until('both have reported', lambda: cluster.states('orders') == ['suspect', 'whole', 'down'])
        cluster.fails('cluster', 'elect', '--unclean', saying='has records that broker 2 lacks')
        cluster.fails('kafka-leader-election', '--election-type', 'unclean', '--all-topic-partitions', saying='has records that broker 2 lacks')
        cluster.run('cluster', 'damage', 'orders-0', '--accept', '1')
        cluster.until_led('orders', 1, [1, 2])
        expect(cluster.values('orders') == VALUES[:-1], cluster.values('orders'))


def a_leader_waits_after_a_crash() -> None:
    with Durable('waiting', 3, ACLS) as cluster:
        topics = 'accepted', 'elected', 'forbidden'
        for topic in topics:
            cluster.fill(topic, '1:2:3')
        for broker in 3, 2:
            cluster.nodes[broker].kill()
            cluster.until_running(*range(1, broker))
        cluster.nodes[1].kill()
        cluster.launch(1)
        until('broker 1 waits', lambda: all(cluster.damage(topic)['replicas'][0].get('waits_for') for topic in topics))
        expect(cluster.states('elected') == ['whole', 'down', 'down'], cluster.damage('elected'))
        cluster.expect_problem('elected', 'elected-0 on broker 1 is elected after a crash')

        cluster.run('cluster', 'damage', 'accepted-0', '--accept', '1')
        expect('1 partitions' in cluster.run('cluster', 'elect', 'elected', '--unclean'), 'the wait goes on')
        cluster.run('acl', 'add', 'User:*', 'cluster-action', 'describe', '--cluster')
        until('Alter is denied', lambda: cluster.attempt('quota', 'list').returncode == 1)
        cluster.fails('cluster', 'damage', 'forbidden-0', '--accept', '1', saying='needs Alter on the cluster')
        until('only one is stopped', lambda: [cluster.damage(topic)['stopped'] for topic in topics] == [False, False, True])

        cluster.launch(2)
        for topic in topics:
            cluster.until_led(topic, 1, [1, 2])
            expect(cluster.values(topic) == VALUES, topic)


def the_last_in_sync_replica_gets_its_records_back() -> None:
    with Durable('last', 2) as cluster:
        cluster.fill('orders', '1:2', min_in_sync=1)
        for broker in 2, 1:
            cluster.stop(broker)
        cluster.segment(1, 'orders').unlink()
        cluster.launch(1)
        until('broker 1 waits', lambda: cluster.damage('orders')['replicas'][0].get('waits_for'))
        cluster.expect_problem('orders', 'is elected, and waits for broker 2')
        cluster.launch(2)
        cluster.run('cluster', 'health', *WAIT)
        expect(cluster.values('orders') == VALUES, cluster.values('orders'))


def the_only_replica_of_the_schemas_is_damaged() -> None:
    """The registry finds it without the scrub."""
    cluster = Durable('schemas', 1)
    registry = f'127.0.0.1:{harness.free_ports(1)[0]}'
    cluster.nodes[1].configure({'odradek.schema.registry.listener': registry, 'odradek.scrub.bytes.per.second': 0})
    with cluster:
        for subject in 'first', 'second', 'third':
            request = urllib.request.Request(f'http://{registry}/subjects/{subject}/versions', json.dumps({'schema': '"string"'}).encode(),
                                             {'Content-Type': 'application/json'})
            urllib.request.urlopen(request, timeout=PATIENCE_SECONDS).close()
        cluster.stop(1)
        segment = cluster.segment(1, '_schemas')
        segment.write_bytes(segment.read_bytes().replace(b'second', b'sec0nd'))
        cluster.launch(1)
        until('the damage is listed', lambda: 'has a damaged batch' in cluster.run('cluster', 'damage', *WAIT))
        cluster.expect_problem('_schemas', '_schemas-0 on broker 1 has a damaged batch')
        cluster.fails('cluster', 'damage', '_schemas-0', '--accept', '1', saying='Restore a backup')


if __name__ == '__main__':
    harness.run(lambda: harness.run_cases([all_replicas_are_suspect, an_empty_replica_is_not_elected_before_a_suspect_one, a_leader_waits_after_a_crash,
                                           the_last_in_sync_replica_gets_its_records_back, the_only_replica_of_the_schemas_is_damaged]))
