"""A cluster of the harness, and what the tests ask of it through the command line of `odradek`."""
import json
import os
import subprocess
import sys
import time
from collections.abc import Mapping

ROOT = os.path.abspath(os.path.join(os.path.dirname(__file__), '..', '..', '..'))
sys.path.insert(0, os.path.join(ROOT, 'tests', 'lib'))
import harness  # noqa: E402
from waiting import poll  # noqa: E402

HOME = os.path.join(ROOT, 'build', 'cluster_of_three')
BOTH = harness.BOTH
PATIENCE_SECONDS = 30


class Node(harness.Odradek):
    def run(self, *arguments):
        """The program as a tool; None if it fails."""
        done = subprocess.run([self.program, *arguments], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=60)
        return None if done.returncode else done.stdout

    def ask(self, *question):
        answer = self.run('cluster', *question, '-b', self.bootstrap, '-o', 'json')
        return answer and json.loads(answer)

    def brokers(self):
        """The ids of those that clients of this one are told of."""
        info = self.ask('info')
        return info and sorted(broker['id'] for broker in info['brokers'] if not broker['fenced'])


class Cluster(harness.Cluster):
    """Nodes 1, 2 and so on, each with its roles."""
    node_type = Node
    nodes: Mapping[int, Node]

    def __init__(self, name, roles=(BOTH, BOTH, BOTH), quorum='static', addresses=(), properties=()):
        replicas = min(3, sum('broker' in role for role in roles))
        common = {'offsets.topic.replication.factor': replicas, 'transaction.state.log.replication.factor': replicas,
                  'transaction.state.log.min.isr': min(2, replicas),
                  'group.initial.rebalance.delay.ms': 100,  # not 0: compat/clients/kafka-python/FINDINGS.md
                  **dict(properties)}
        super().__init__(self.node_type, os.path.join(HOME, name), common, dict(enumerate(roles, 1)), quorum, addresses)

    def stop_cleanly(self, *nodes):
        """The seconds until these nodes, or all, have ended with 0. A node that had failed before counts, too."""
        begun = time.monotonic()
        self.stop(*nodes)
        for number in nodes or self.nodes:
            node = self.nodes[number]
            if node.process.returncode != 0:
                raise harness.BrokerError('node %d ended with %d; see %s' % (number, node.process.returncode, node.log))
        return time.monotonic() - begun

    def until(self, what, condition, patience=PATIENCE_SECONDS):
        """The seconds until the condition holds."""
        begun = time.monotonic()
        if not poll(condition, patience, 0.02):
            raise harness.BrokerError('not within %d s: %s; logs are in %s' % (patience, what, HOME))
        seconds = time.monotonic() - begun
        report(what, seconds)
        return seconds

    def until_all_see(self, alive):
        self.until('brokers %s see each other' % alive, lambda: all(self.nodes[node].brokers() == alive for node in alive))

    def bring_up(self):
        """Starts all nodes, and waits until the brokers see each other."""
        self.launch()
        self.until_all_see(self.brokers)

    def command(self, *words, text=''):
        """What a command prints that is sent to the running brokers. It must succeed."""
        return harness.odradek(*words, '--bootstrap-server', self.running(), text=text).stdout

    def running(self):
        return ','.join(self.nodes[number].bootstrap for number in self.brokers if self.nodes[number].is_running)

    def until_healthy(self):
        """All replicas are in sync."""
        self.until('all replicas are in sync', lambda: self.nodes[1].run('cluster', 'health', '-b', self.bootstrap) is not None)

    def elect_preferred_leaders(self):
        """So that each node leads as many partitions as the others."""
        subprocess.run(['kafka-leader-election.sh', '--bootstrap-server', self.bootstrap, '--election-type', 'preferred', '--all-topic-partitions'],
                       executable=harness.Odradek.program, stdout=subprocess.DEVNULL, check=True, timeout=60)

    def create_topic(self, name, partitions):
        if self.nodes[1].run('topic', 'create', name, '-p', str(partitions), '-r', '3', '-c', 'min.insync.replicas=2', '-b', self.bootstrap) is None:
            raise harness.BrokerError('topic %s cannot be created' % name)

    def voters(self):
        leader = self.leader()
        quorum = leader and self.nodes[leader].ask('quorum')
        return quorum and sorted(node['node'] for node in quorum['nodes'] if node['role'] != 'observer')

    def leader(self, alive=None):
        """The active controller, which alone describes the quorum; None while there is none."""
        for node in alive or self.nodes:
            quorum = node in self.brokers and self.nodes[node].ask('quorum')
            if quorum and quorum['leader'] in (alive or self.nodes):
                return quorum['leader']
        return None


def report(what, seconds):
    print('  %-60s %5.2f s' % (what, seconds), flush=True)
