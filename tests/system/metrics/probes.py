"""/readyz and /readyz/in-sync of real nodes, and `odradek healthcheck`, which asks them."""
import os
import signal

import harness
from monitored import Monitored

CONTROLLER, LEADER, FOLLOWER = 1, 2, 3
THROTTLE = 'follower.replication.throttled.rate'


class Cluster(Monitored):
    """A controller and two brokers."""

    def __init__(self, home: str) -> None:
        properties = {'broker.session.timeout.ms': 2000, 'broker.heartbeat.interval.ms': 200, 'replica.fetch.max.bytes': 1024}
        super().__init__(harness.Odradek, os.path.join(home, 'probes'), properties, {CONTROLLER: 'controller', LEADER: 'broker', FOLLOWER: 'broker'})

    def run(self, *arguments: str, text: str = '') -> None:
        harness.odradek(*arguments, '--bootstrap-server', self.nodes[LEADER].bootstrap, text=text)

    def wait_for(self, number: int, flag: str, reason: str = '') -> None:
        """Until the health check fails with this reason, or passes."""
        harness.wait_until(f'node {number} says "{reason}"', lambda: harness.odradek('healthcheck', '-c', self.nodes[number].config, flag, code=None), 20,
                           lambda done: (done.returncode != 0 and reason in done.stderr) if reason else done.returncode == 0)


def check_catching_up(cluster: Cluster) -> None:
    """A throttle keeps the restarted follower behind."""
    brokers = ('kafka-configs', '--alter', '--entity-type', 'brokers', '--entity-name', str(FOLLOWER))
    cluster.run('kafka-topics', '--create', '--topic', 'copied', '--replica-assignment', f'{LEADER}:{FOLLOWER}', '--config', 'follower.replication.throttled.replicas=*')
    cluster.run(*brokers, '--add-config', f'{THROTTLE}=1')
    cluster.nodes[FOLLOWER].stop()
    for _ in range(5):
        cluster.run('kafka-console-producer', '--topic', 'copied', text='x' * 2000 + '\n')
    cluster.nodes[FOLLOWER].start()
    cluster.wait_for(FOLLOWER, '--ready')
    cluster.wait_for(FOLLOWER, '--in-sync', '1 replica is not in sync: copied-0')
    cluster.wait_for(LEADER, '--in-sync')
    cluster.run(*brokers, '--delete-config', THROTTLE)
    cluster.wait_for(FOLLOWER, '--in-sync')


def check_cut_off(cluster: Cluster) -> None:
    """A controller that hangs closes no connection, and tells nobody of a fencing."""
    os.kill(cluster.nodes[CONTROLLER].pids[0], signal.SIGSTOP)
    cluster.wait_for(LEADER, '--ready', 'cut off')
    cluster.wait_for(FOLLOWER, '--in-sync', 'cut off')
    os.kill(cluster.nodes[CONTROLLER].pids[0], signal.SIGCONT)
    for number in cluster.nodes:
        cluster.wait_for(number, '--in-sync')


def check_probes(home: str) -> None:
    cluster = Cluster(home)
    cluster.launch(LEADER)
    cluster.wait_for(LEADER, '--ready', 'no active controller')
    cluster.start()
    for number in cluster.nodes:
        cluster.wait_for(number, '--in-sync')
    check_catching_up(cluster)
    check_cut_off(cluster)
