"""/readyz and /readyz/in-sync of real nodes, and `odradek healthcheck`, which asks them."""
import os
import signal
import subprocess
import time

import harness

CONTROLLER, LEADER, FOLLOWER = 1, 2, 3
THROTTLE = 'follower.replication.throttled.rate'


class Cluster(harness.Cluster):
    """A controller and two brokers."""

    def __init__(self, home: str) -> None:
        self.http = harness.free_ports(3)
        properties = {'broker.session.timeout.ms': 2000, 'broker.heartbeat.interval.ms': 200, 'replica.fetch.max.bytes': 1024}
        super().__init__(harness.Odradek, os.path.join(home, 'probes'), properties, {CONTROLLER: 'controller', LEADER: 'broker', FOLLOWER: 'broker'})

    def of_node(self, number: int, properties: dict[str, object]) -> dict[str, object]:
        return {**properties, 'odradek.http.listener': f'127.0.0.1:{self.http[number - 1]}'}

    def run(self, *arguments: str, text: str = '') -> None:
        done = subprocess.run([harness.Odradek.program, *arguments, '--bootstrap-server', self.nodes[LEADER].bootstrap],
                              input=text, capture_output=True, text=True, timeout=60)
        if done.returncode:
            raise harness.BrokerError(f'{" ".join(arguments)}: {done.stderr}')

    def wait_for(self, number: int, flag: str, reason: str = '') -> None:
        """Until the health check fails with this reason, or passes."""
        deadline = time.monotonic() + 20
        while True:
            done = subprocess.run([harness.Odradek.program, 'healthcheck', '-c', self.nodes[number].config, flag], capture_output=True, text=True, timeout=30)
            if (done.returncode != 0 and reason in done.stderr) if reason else done.returncode == 0:
                return
            if time.monotonic() > deadline:
                raise harness.BrokerError(f'healthcheck {flag} of node {number} says "{done.stderr.strip()}", not "{reason}"')
            time.sleep(0.05)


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
