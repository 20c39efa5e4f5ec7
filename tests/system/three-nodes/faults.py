#!/usr/bin/env python3
"""Three controllers and three brokers, each in a network of its own, and one fault after the other while clients are at work.

  faults.py [FAULT...]

A producer of confluent-kafka sends 2,000 records a second with acks=all to 6 partitions with three replicas, a group reads them, and a copier copies
them in transactions.  Each fault prints what was acknowledged, lost and doubled, and the longest time without service: of the median partition, and of
the worst.  Closing line: `N passed, N failed`.
"""
import argparse
import contextlib
import os
import shutil
import signal
import subprocess
import time

import networks
from cluster import Cluster, harness
from traffic import Traffic

CONTROLLERS, BROKERS = (1, 2, 3), (4, 5, 6)
RATE = 2000
# Beyond the session of a silent broker (9 s), with room for the client's own pauses.
SILENT_SECONDS = 15
SMALL_DISK, SMALL_DISK_BYTES = 6, 400 << 20
SYNC_DELAY_US = 300_000


def elsewhere(node, nodes):
    return [other for other in nodes if other != node]


def killed(cluster):
    """A broker is killed with -9, and comes back."""
    cluster.nodes[4].kill()
    time.sleep(3)
    cluster.launch(4)


def controller_killed(cluster):
    """The active controller is killed with -9, and comes back."""
    number = cluster.leader()
    cluster.nodes[number].kill()
    time.sleep(3)
    cluster.launch(number)


def restarted(cluster):
    """Each node in turn is stopped and started."""
    for number in cluster.nodes:
        cluster.stop_cleanly(number)
        cluster.launch(number)
        cluster.until_healthy()


def paused(cluster):
    """A broker hangs, and goes on."""
    pause(cluster, 5)


def controller_paused(cluster):
    """The active controller hangs, and goes on."""
    pause(cluster, cluster.leader())


def pause(cluster, number):
    group = cluster.nodes[number].process.pid
    os.killpg(group, signal.SIGSTOP)
    try:
        time.sleep(SILENT_SECONDS)
    finally:
        os.killpg(group, signal.SIGCONT)


def cut_from_brokers(_):
    """A leader loses its followers; controllers and clients reach it."""
    cut(4, elsewhere(4, BROKERS))


def cut_from_controllers(_):
    """A broker loses the controllers; brokers and clients reach it."""
    cut(5, CONTROLLERS)


def leader_cut_off(_):
    """A leader loses all other nodes; clients reach it."""
    cut(4, elsewhere(4, CONTROLLERS + BROKERS))


def controller_cut_off(cluster):
    """The active controller loses everybody."""
    number = cluster.leader()
    cut(number, elsewhere(number, CONTROLLERS + BROKERS))


def cut(node, others):
    networks.cut(node, others)
    time.sleep(SILENT_SECONDS)
    networks.heal(node, others)


def cut_from_clients(_):
    """Clients lose a broker; the other nodes reach it, so it goes on to lead."""
    networks.leave_clients(4)
    time.sleep(5)
    networks.find_clients(4)


def full_disk(cluster):
    """The disk of a broker fills up; with more room the broker is started again."""
    node = cluster.nodes[SMALL_DISK]
    filler = os.path.join(node.data, 'filler')
    with open(filler, 'wb') as file, contextlib.suppress(OSError):
        while True:
            file.write(bytes(1 << 16))
    cluster.until('broker %d has ended, as it has no disk' % SMALL_DISK, lambda: node.process.poll() is not None)
    os.remove(filler)
    cluster.launch(SMALL_DISK)


def slow_disk(cluster):
    """Each sync of a broker's disk takes 0.3 s longer."""
    calls = 'fsync,fdatasync'
    tracer = harness.start_program(
        ['strace', '-f', '-qq', '-o', '/dev/null', '-e', 'trace=' + calls, '-e', 'inject=%s:delay_enter=%d' % (calls, SYNC_DELAY_US),
         '-p', str(cluster.nodes[5].process.pid)], cluster.nodes[5].log, cluster.nodes[5].home)
    time.sleep(SILENT_SECONDS)
    if tracer.poll() is not None:
        raise harness.BrokerError('strace has ended; see %s' % cluster.nodes[5].log)
    tracer.terminate()
    tracer.wait()


def disk_replaced(cluster):
    """A broker comes back with an empty disk."""
    node = cluster.nodes[5]
    node.kill()
    shutil.rmtree(node.data)
    cluster.launch(5)


def reassigned(cluster):
    """All partitions get other leaders, while they are written to."""
    topics = [name for name in cluster.nodes[4].run('topic', 'list', '-b', cluster.bootstrap).split() if not name.startswith('__')]
    if cluster.nodes[4].run('cluster', 'move', *topics, '--to', '6,5,4', '-b', cluster.bootstrap) is None:
        raise harness.BrokerError('the partitions cannot be moved')


def controller_replaced(cluster):
    """A controller leaves the quorum, and one with an empty disk joins it."""
    number = elsewhere(cluster.leader(), CONTROLLERS)[0]
    node = cluster.nodes[number]
    with open(os.path.join(node.data, 'meta.properties')) as file:
        directory = dict(line.strip().split('=', 1) for line in file if '=' in line)['directory.id']
    removal = ('remove-controller', '--controller-id', str(number), '--controller-directory-id', directory)
    cluster.until('controller %d has left the quorum' % number, lambda: change_quorum(cluster, node, *removal))
    node.kill()
    shutil.rmtree(node.data)
    node.format_options = ['--no-initial-controllers']
    cluster.launch(number)
    cluster.until('controller %d has joined it' % number, lambda: change_quorum(cluster, node, 'add-controller'))
    cluster.until('all three vote', lambda: voters(cluster) == list(CONTROLLERS))


def voters(cluster):
    quorum = cluster.nodes[4].ask('quorum')
    return quorum and sorted(node['node'] for node in quorum['nodes'] if node['role'] != 'observer')


def change_quorum(cluster, node, *change):
    """Whether it was done: a controller that does not answer yet, or lags, cannot join."""
    return node.run('kafka-metadata-quorum', '--command-config', node.config, '--bootstrap-server', cluster.bootstrap, *change) is not None


FAULTS = {fault.__name__: fault for fault in (
    killed, controller_killed, restarted, paused, controller_paused, cut_from_brokers, cut_from_controllers, leader_cut_off, controller_cut_off,
    cut_from_clients, full_disk, slow_disk, disk_replaced, reassigned, controller_replaced)}


def start_cluster():
    cluster = Cluster('faults', ('controller',) * 3 + ('broker',) * 3, quorum='initial', addresses=networks.make(6))
    small = cluster.nodes[SMALL_DISK].data
    os.makedirs(small)
    subprocess.run(['mount', '-t', 'tmpfs', '-o', 'size=%d' % SMALL_DISK_BYTES, 'tmpfs', small], check=True)  # of this story's namespace
    cluster.launch()
    cluster.until('the brokers see each other', lambda: all(cluster.nodes[node].brokers() == list(BROKERS) for node in BROKERS))
    return cluster


def suffer(cluster, client, fault):
    """Whether nothing was lost or doubled."""
    cluster.elect_preferred_leaders()
    time.sleep(1)
    client.pauses.forget()
    before = client.acknowledged
    fault(cluster)
    cluster.until_healthy()
    median, longest = client.pause()
    client.catch_up()
    lost, doubled = client.lost(), client.doubled()
    print('  %-22s acknowledged %6d, lost %d, doubled %d, without service %.2f s (one partition %.2f s)' % (
        fault.__name__, client.acknowledged - before, lost, doubled, median, longest), flush=True)
    return not lost and not doubled and not client.failures


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument('faults', nargs='*', metavar='FAULT', help=', '.join(FAULTS))
    options = parser.parse_args()
    for name in options.faults:
        if name not in FAULTS:
            parser.error('no fault %s' % name)
    if not networks.enter(__file__, *options.faults):
        return 0
    harness.end_all_on_signals()
    harness.Odradek.prepare()
    cluster = start_cluster()
    client = Traffic(cluster, 'confluent-kafka', RATE)
    cluster.until('the client is at work', client.is_at_work)
    cluster.until_healthy()
    failed = 0
    for name in options.faults or FAULTS:
        if not suffer(cluster, client, FAULTS[name]):
            failed += 1
            break  # what follows would count it, too
    problems = client.finish()
    for problem in problems[:5]:
        print('  ' + problem)
    cluster.stop_cleanly()
    failed += bool(problems) and not failed
    print('%d passed, %d failed' % (len(options.faults or FAULTS) - failed, failed))
    return 1 if failed else 0


if __name__ == '__main__':
    harness.run(main)
