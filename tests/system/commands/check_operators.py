"""The commands for operators, on clusters with separate controllers, racks, dead brokers and ACLs.

  check_operators.py [STORY...]
"""
import contextlib
import itertools
import json
import os
import socket
import subprocess
import threading
import time
from collections.abc import Callable
from typing import Any, Self

import harness
from harness import expect

HOME = os.path.join(harness.ROOT, 'build', 'commands', 'operators')
PATIENCE_SECONDS = 90
LIST_OFFSETS = 2  # its API key
WAIT = ('--wait', f'{PATIENCE_SECONDS}s')
ACLS = {'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer', 'allow.everyone.if.no.acl.found': 'true'}
Done = subprocess.CompletedProcess[str]


def until(what: str, condition: Callable[[], object]) -> None:
    harness.wait_until(what, condition, PATIENCE_SECONDS)


class Operated(harness.Cluster):  # checked without tests/lib
    """Brokers with odd and with even ids are in two racks. Commands go to the first broker, which every story keeps running."""

    def __init__(self, name: str, controllers: int, brokers: int, properties: harness.Properties = ()) -> None:
        roles = {**dict.fromkeys(range(1, brokers + 1), 'broker'), **dict.fromkeys(range(11, 11 + controllers), 'controller')}
        super().__init__(harness.Odradek, os.path.join(HOME, name), {'odradek.durability': 'relaxed', **dict(properties)}, roles)
        self.address = self.nodes[1].bootstrap

    def of_node(self, number: int, properties: dict[str, object]) -> dict[str, object]:
        return {**properties, 'broker.rack': f'rack{number % 2}'}

    def command(self, *words: str) -> list[str]:
        return [harness.Odradek.program, *words, '--brokers' if words[0] == 'rpk' else '--bootstrap-server', self.address]

    def attempt(self, *words: str, text: str = '', code: int | None = None) -> Done:
        return harness.run_program(*self.command(*words), text=text, code=code, seconds=2 * PATIENCE_SECONDS)

    def run(self, *words: str, text: str = '') -> str:
        return self.attempt(*words, text=text, code=0).stdout

    def fails(self, *words: str, saying: str, code: int = 1) -> None:
        done = self.attempt(*words)
        expect(done.returncode == code and saying in done.stdout + done.stderr, done)

    def begin(self, *words: str) -> subprocess.Popen[str]:
        return subprocess.Popen(self.command(*words), stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)

    def ask(self, *words: str) -> Any:
        return json.loads(self.run(*words, '-o', 'json'))

    def partitions(self, topic: str) -> Any:
        return self.ask('topic', 'describe', topic, *WAIT)[0]['partitions']

    def replicas(self, topic: str) -> list[list[int]]:
        return [partition['replicas'] for partition in self.partitions(topic)]

    def create(self, topic: str, assignment: str, *more: str) -> None:
        self.run('kafka-topics', '--create', '--topic', topic, '--replica-assignment', assignment, *more)
        self.partitions(topic)

    def until_running(self, *numbers: int) -> None:
        def running() -> tuple[int, ...]:
            return tuple(broker['id'] for broker in self.ask('cluster', 'info', *WAIT)['brokers'] if not broker['fenced'])
        until(f'exactly the brokers {numbers} are unfenced', lambda: running() == numbers)

    def until_led(self, topic: str, leader: int, in_sync: list[int] | None = None) -> None:
        def is_led() -> bool:
            partition = self.partitions(topic)[0]
            return partition['leader'] == leader and in_sync in (None, sorted(partition['isr']))
        until(f'{topic} has the leader {leader} and the in-sync replicas {in_sync}', is_led)

    def __enter__(self) -> Self:
        self.launch()
        self.until_running(*self.brokers)
        return self

    def __exit__(self, *_: object) -> None:
        for node in self.nodes.values():
            node.kill()


def read_until(process: subprocess.Popen[str], text: str) -> None:
    """A command that does not print it ends after its --wait, or with its cluster."""
    assert process.stdout
    expect(any(text in line for line in process.stdout), f'{process.args!r} does not say "{text}"')


def expect_end(process: subprocess.Popen[str], text: str) -> None:
    read_until(process, text)
    said = process.communicate(timeout=PATIENCE_SECONDS)[0]
    expect(process.returncode == 0, said)


def quorum() -> None:
    """info and health see the controllers, and health waits."""
    with Operated('quorum', controllers=3, brokers=1) as cluster:
        cluster.run('cluster', 'health', *WAIT)
        leader = 0

        def all_name_the_leader() -> bool:
            nonlocal leader
            leader = cluster.ask('cluster', 'quorum')['leader']
            overview = json.loads(cluster.attempt('rpk', 'cluster', 'health', '--format', 'json').stdout or '{}')
            return cluster.ask('cluster', 'info')['controller'] == overview.get('controller_id') == leader
        until('all commands name the leader of the quorum', all_name_the_leader)
        expect('*' not in cluster.run('rpk', 'cluster', 'info', '-b'), 'rpk marks a broker as the controller')

        follower = next(number for number in cluster.controllers if number != leader)
        cluster.nodes[follower].kill()
        waiting = cluster.begin('cluster', 'health', *WAIT)
        read_until(waiting, 'not healthy: ')
        cluster.launch(follower)
        expect_end(waiting, 'healthy')

        for number in cluster.controllers:
            cluster.nodes[number].kill()
        quick = ('-X', 'request.timeout.ms=1000')
        until('health misses the controller', lambda: 'not healthy:\n  there is no active' in cluster.attempt('cluster', 'health', *quick).stdout)


def moves() -> None:
    """move and drain see racks, other topics, moves under way and dead brokers."""
    with Operated('moves', controllers=1, brokers=4) as cluster:
        cluster.create('racked', '1,3,2,4')
        expect(len(cluster.ask('cluster', 'move', 'racked', '--replicas', '2')['moved']) == 4, 'not all partitions have moved')
        expect(all(first % 2 != second % 2 for first, second in cluster.replicas('racked')), cluster.replicas('racked'))
        expect(cluster.run('cluster', 'move', 'racked') == 'nothing has to move\n', 'the second move is not the first')
        for name in 'abcd':
            cluster.create(name, '1')
            cluster.run('cluster', 'move', name)
        held = [broker['replicas'] for broker in cluster.ask('cluster', 'info')['brokers']]
        expect(held == [3, 3, 3, 3], held)
        cluster.run('topic', 'delete', 'racked', *'abcd')

        cluster.create('slow', '2:1', '--config', 'leader.replication.throttled.replicas=*')
        cluster.run('produce', 'slow', text=('x' * 10000 + '\n') * 2000)
        for number in '12':
            cluster.run('config', 'set', 'broker', number, 'leader.replication.throttled.rate=100')
        for _ in range(2):
            cluster.run('cluster', 'drain', '2', '--no-wait')
        until('the move shows', lambda: cluster.partitions('slow')[0].get('moving_to') == [4, 1])
        expect('1 partitions are moving' in cluster.run('cluster', 'health', *WAIT), 'health does not see the move')
        cluster.nodes[2].kill()
        cluster.until_running(1, 3, 4)
        cluster.fails('cluster', 'health', saying='broker 2 is fenced')
        cluster.fails('rpk', 'cluster', 'health', saying='Nodes down:                       [2]', code=10)
        cluster.fails('cluster', 'move', 'slow', '--to', '1,2', saying='broker 2 is fenced')
        draining = cluster.begin('cluster', 'drain', '2', *WAIT)
        read_until(draining, 'broker 4')
        cluster.nodes[1].stop()
        cluster.launch(1)
        cluster.run('config', 'set', 'broker', '1', 'leader.replication.throttled.rate=1000000000', *WAIT)
        expect_end(draining, '1 partitions have moved\n')
        expect(cluster.replicas('slow') == [[4, 1]], cluster.replicas('slow'))
        cluster.run('kafka-cluster', 'unregister', '--id', '2')

        cluster.create('lone', '3')
        cluster.nodes[3].kill()
        cluster.until_running(1, 4)
        cluster.fails('cluster', 'drain', '3', saying='no leader to copy from')
        cluster.run('cluster', 'move', 'lone', '--to', '4', '--no-wait')
        until('the move shows', lambda: cluster.replicas('lone') == [[4, 3]])
        cluster.run('cluster', 'elect', 'lone', '--unclean')
        until('the move ends', lambda: cluster.replicas('lone') == [[4]])
        cluster.run('kafka-cluster', 'unregister', '--id', '3')
        cluster.run('rpk', 'cluster', 'health', '--exit-when-healthy')


def throttles() -> None:
    """Moves away from a dead broker are throttled, by drain and by Kafka's tool."""
    with Operated('throttles', controllers=1, brokers=3) as cluster:
        def is_throttled(kind: str, name: str) -> bool:
            return 'throttled' in cluster.run('kafka-configs', '--describe', '--entity-type', kind, '--entity-name', name)

        def until_unthrottled(topic: str) -> None:
            until('the throttle is gone', lambda: not any(is_throttled(*each) for each in (('topics', topic), ('brokers', '1'), ('brokers', '3'))))

        for topic in ('small', 'large'):
            cluster.create(topic, '1:2')
        cluster.run('produce', 'large', text=('x' * 10000 + '\n') * 2000)
        cluster.nodes[2].kill()
        cluster.until_running(1, 3)

        plan = os.path.join(HOME, 'throttles', 'plan.json')
        with open(plan, 'w', encoding='utf-8') as file:
            json.dump({'version': 1, 'partitions': [{'topic': 'small', 'partition': 0, 'replicas': [1, 3]}]}, file)
        cluster.run('kafka-reassign-partitions', '--execute', '--reassignment-json-file', plan, '--throttle', '1000000')
        until('the move ends', lambda: cluster.replicas('small') == [[1, 3]] and is_throttled('brokers', '3'))
        cluster.run('cluster', 'move', '--unthrottle')
        until_unthrottled('small')

        begun = cluster.attempt('cluster', 'drain', '2', '--throttle', '100', '--no-wait')
        expect(begun.returncode == 0 and '--unthrottle' in begun.stderr, begun)
        draining = cluster.begin('cluster', 'drain', '2', '--throttle', '100')
        read_until(draining, 'broker 3 to copy')
        cluster.run('cluster', 'drain', '2', '--throttle', '1000000000')
        expect_end(draining, '1 partitions have moved\n')
        until_unthrottled('large')


def unclean_elections() -> None:
    """Broker 2 has the longer log, and broker 3 the later epoch."""
    topics = ('ours', 'kafkas')
    with Operated('unclean', controllers=1, brokers=4) as cluster:
        def write(count: int, leader: int, in_sync: list[int]) -> None:
            for topic in topics:
                cluster.until_led(topic, leader, in_sync)
                cluster.run('produce', topic, text=f'of {leader}\n' * count)

        def replace(stopped: int, *started: int) -> None:
            cluster.nodes[stopped].stop()
            cluster.until_running(1)
            cluster.launch(*started)
            cluster.until_running(1, *started)

        for topic in topics:
            cluster.create(topic, '2:3:4', '--config', 'min.insync.replicas=1')
        cluster.stop(3, 4)
        write(50, 2, [2])
        replace(2, 3, 4)
        cluster.run('cluster', 'elect', '--unclean')
        write(5, 3, [3, 4])
        cluster.stop(3)
        write(1, 4, [4])
        replace(4, 2, 3)
        cluster.run('cluster', 'elect', 'ours', '--unclean')
        cluster.run('kafka-leader-election', '--election-type', 'unclean', '--topic', 'kafkas', '--partition', '0')
        for topic in topics:
            cluster.until_led(topic, 3)
            until('the assignment is as before', lambda: cluster.replicas(topic) == [[2, 3, 4]])  # noqa: B023


def acls() -> None:
    """The commands say what ACLs hide. Nodes and commands are all anonymous here, so the ACLs deny single operations."""
    with Operated('acls', controllers=1, brokers=3, properties=ACLS) as cluster:
        for topic in 'open', 'secret':
            cluster.create(topic, '2:1')
        cluster.run('kafka-acls', '--add', '--deny-principal', 'User:*', '--operation', 'Describe', '--topic', 'secret')
        until('the topic is hidden', lambda: 'secret' not in cluster.run('topic', 'list'))
        cluster.fails('cluster', 'drain', '2', saying='keeps replicas of topics that ACLs hide: secret')
        expect(cluster.replicas('open') == [[3, 1]], cluster.replicas('open'))
        expect('not checked: secret' in cluster.run('cluster', 'health', *WAIT), 'health is silent on the hidden topic')
        cluster.fails('cluster', 'elect', '--unclean', saying='no election: secret')

        cluster.run('kafka-acls', '--add', '--allow-principal', 'User:*', '--operation', 'ClusterAction', '--cluster')
        until('the quorum is hidden', lambda: cluster.attempt('cluster', 'log-dirs').returncode == 1)
        cluster.fails('cluster', 'damage', saying='needs Describe on the cluster')
        expect(cluster.ask('cluster', 'info')['controller'] == -1, 'info names a controller that it cannot know')
        expect('ACLs hide the metadata quorum' in cluster.run('cluster', 'health', *WAIT), 'health is silent on the hidden quorum')
        cluster.run('kafka-topics', '--describe', '--topic', 'open')
        cluster.nodes[11].kill()
        cluster.fails('cluster', 'health', '-X', 'request.timeout.ms=1000', saying='not healthy')


def rights_on_the_cluster() -> None:
    with Operated('rights', controllers=1, brokers=1, properties=ACLS) as cluster:
        for principal, *more in ['User:', '--topic', 't'], ['User:a', '--topic', 't', '--host', ''], ['User:a', '--topic', '', '--group', 'g']:
            cluster.fails('acl', 'add', principal, 'read', '--deny', *more, saying='is empty', code=2)
        cluster.create('secret', '1')
        cluster.run('acl', 'add', 'User:*', 'all', '--deny', '--topic', 'secret')
        until('the topic is hidden', lambda: 'secret' not in cluster.run('topic', 'list'))
        cluster.run('acl', 'add', 'User:*', 'cluster-action', 'alter', '--cluster')
        until('only these are allowed', lambda: cluster.attempt('quota', 'list').returncode == 1)
        cluster.fails('topic', 'delete', 'secret', saying='TOPIC_AUTHORIZATION_FAILED')
        cluster.run('acl', 'add', 'User:*', 'delete', 'describe', '--cluster')
        until('Delete on the cluster counts', lambda: cluster.attempt('topic', 'delete', 'secret').returncode == 0)

        def ask_controller() -> Done:
            return harness.odradek('kafka-cluster', 'cluster-id', '--bootstrap-controller', cluster.nodes[11].bootstrap, code=None, seconds=PATIENCE_SECONDS)
        expect(ask_controller().returncode == 0, 'the controller refuses an administrator')
        cluster.run('acl', 'remove', 'User:*', 'alter', '--cluster')
        until('the controller asks for Alter', lambda: 'needs the operation Alter' in ask_controller().stderr)


def a_partition_without_a_leader() -> None:
    """It holds up only the commands that need its offsets."""
    with Operated('leaderless', controllers=1, brokers=2, properties={'offsets.topic.replication.factor': 2}) as cluster:
        cluster.create('half', '1,2')
        cluster.run('produce', 'half', '-p', '0', text='a\nb\n')
        for group in 'own', 'rpk', 'kafka':
            cluster.run('group', 'reset-offsets', group, '--to', 'end', '-t', 'half')
        cluster.stop(2)
        until('half-1 has no leader', lambda: cluster.partitions('half')[1]['leader'] == -1)
        cluster.fails('group', 'reset-offsets', 'own', '--to', 'start', saying='half-1: LEADER_NOT_AVAILABLE')
        expect('TOTAL-LAG    0\n' in cluster.run('rpk', 'group', 'describe', 'rpk'), 'half-1 has a lag')
        cluster.run('group', 'reset-offsets', 'own', '--to', 'start', '-t', 'half:0')
        expect('half-1' in cluster.run('group', 'delete-offsets', 'own', '-t', 'half'), 'an offset stays')
        cluster.run('rpk', 'group', 'offset-delete', 'rpk', '-t', 'half')
        cluster.run('kafka-consumer-groups', '--delete-offsets', '--group', 'kafka', '--topic', 'half')
        cluster.run('kafka-transactions', 'describe-producers', '--topic', 'half', '--partition', '0')
        cluster.run('rpk', 'topic', 'trim-prefix', 'half', '-p', '0', '-o', '1', '--no-confirm')
        expect(cluster.run('consume', 'half', '-p', '0', '-o', 'start', '-e') == 'b\n', 'half-0 is not trimmed')
        cluster.fails('rpk', 'topic', 'trim-prefix', 'half', '-p', '7', '-o', '1', saying='half-7')


def trimming_during_writes() -> None:
    """A record arrives before each ListOffsets but the first.  All are later than the time, so all stay."""
    with Operated('trimming', controllers=1, brokers=1) as cluster, socket.create_server(('127.0.0.1', 0)) as relay:
        node = cluster.nodes[1]
        node.stop()
        node.configure({'advertised.listeners': f'PLAINTEXT://127.0.0.1:{relay.getsockname()[1]}'})
        lookups = itertools.count()

        def forward(client: socket.socket) -> None:
            with contextlib.suppress(OSError), client, socket.create_connection((node.host, node.port)) as broker:
                while size := client.recv(4, socket.MSG_WAITALL):
                    request = client.recv(int.from_bytes(size, 'big'), socket.MSG_WAITALL)
                    if int.from_bytes(request[:2], 'big') == LIST_OFFSETS and next(lookups) > 0:
                        cluster.run('produce', 'log', text='new\n')
                    broker.sendall(size + request)
                    size = broker.recv(4, socket.MSG_WAITALL)
                    client.sendall(size + broker.recv(int.from_bytes(size, 'big'), socket.MSG_WAITALL))

        def accept() -> None:
            with contextlib.suppress(OSError):
                while True:
                    threading.Thread(target=forward, args=(relay.accept()[0],), daemon=True).start()

        threading.Thread(target=accept, daemon=True).start()
        node.start()
        cluster.until_running(1)
        cluster.create('log', '1')
        cluster.run('produce', 'log', text='old\n')
        time_ms = int(time.time() * 1000) + 1
        until('the time has passed', lambda: time.time() * 1000 > time_ms)
        trimmed = cluster.ask('topic', 'trim', 'log', '--before', f'@{time_ms}')
        expect(trimmed[0]['begin'] == 1, trimmed)


def topics() -> None:
    """The verbs that change topics take their options."""
    with Operated('topics', controllers=1, brokers=1) as cluster:
        created = cluster.ask('topic', 'create', '-c', 'retention.ms=60000', 'segment.ms=60000', 'one', 'two', '-p', '1')
        expect(sorted(each['name'] for each in created if each['changed']) == ['one', 'two'], created)
        expect(cluster.ask('topic', 'describe', 'two', *WAIT)[0]['configs']['segment.ms'] == '60000', 'a config is missing')
        for topic in 'one', 'two':
            cluster.run('produce', topic, text='x\n')
        trimmed = cluster.ask('topic', 'trim', 'one', 'two', '--before', 'end')
        expect([each['begin'] for each in trimmed] == [1, 1], trimmed)
        cluster.fails('topic', 'alter', 'one', saying='say what to alter', code=2)


STORIES = (quorum, moves, throttles, unclean_elections, acls, rights_on_the_cluster, a_partition_without_a_leader, trimming_during_writes, topics)

if __name__ == '__main__':
    harness.run(lambda: harness.run_cases(STORIES))
