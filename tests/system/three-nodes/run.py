#!/usr/bin/env python3
"""Three `odradek serve` on this machine are one cluster, whatever happens to one of them.

  run.py [--long] [STORY...]

Alone it runs the quick stories, which take seconds each; --long runs the others. Most of those measure how long clients have to wait
(docs/reference/performance.md).  Closing line: `N passed, N failed`.
"""
import sys
import time

import networks
from cluster import Cluster, harness, report
from controller_listeners import second_listener_dynamic, second_listener_static
from damage import all_damaged, first_back, lost_segment, no_room
from log_start import follower_retention
from securing import secured
from stories import run_stories
from traffic import LIBRARIES, Traffic
from unset import edited_minimum, frozen_target, grown_cluster, kafkas_defaults, three_copies
from up import development_cluster, lost_broker, moves

# Of the producer, the median of the partitions: on a busy machine; 0.2 on a quiet one.
PAUSE_SECONDS_MAX = 1.5
# Shorter than transaction.timeout.ms, which would end a transaction that nobody else does.
COPYING_PAUSE_SECONDS_MAX = 40
RATE = 300
MEASURED_RATE = 2000


def failover(cluster):
    """kill -9 of the active controller leads to another; the node that was killed comes back."""
    cluster.bring_up()
    killed = cluster.leader()
    cluster.nodes[killed].kill()
    left = [node for node in cluster.nodes if node != killed]
    cluster.until('node %d was killed, another controller leads' % killed, lambda: cluster.leader(left) is not None)
    cluster.launch(killed)
    cluster.until_all_see([1, 2, 3])
    report('all three stop at once', cluster.stop_cleanly())


def static_quorum():
    """controller.quorum.voters."""
    failover(Cluster('static'))


def dynamic_quorum():
    """controller.quorum.bootstrap.servers (KIP-853)."""
    failover(Cluster('dynamic', quorum='initial'))


def growing_quorum():
    """A cluster of one gets two more controllers, which ask to vote (KIP-1186)."""
    cluster = Cluster('growing', quorum='joining')
    cluster.launch(1)
    cluster.until_all_see([1])
    cluster.launch(2, 3)
    cluster.until_all_see([1, 2, 3])
    cluster.until('all three vote', lambda: cluster.voters() == [1, 2, 3])
    cluster.nodes[1].kill()
    cluster.until('node 1 was killed, another controller leads', lambda: cluster.leader([2, 3]) is not None)
    cluster.launch(1)
    cluster.until_all_see([1, 2, 3])
    cluster.stop_cleanly()


def all_killed():
    """All at once, and started again on their data."""
    cluster = Cluster('killed')
    cluster.bring_up()
    for node in cluster.nodes.values():
        node.kill()
    cluster.bring_up()
    cluster.stop_cleanly()


def separate_roles():
    """A controller and two brokers, which are there before it.  That one of them was killed the controller knows at once."""
    cluster = Cluster('roles', ('controller', 'broker', 'broker'))
    cluster.launch(2, 3)
    cluster.launch(1)
    cluster.until_all_see([2, 3])
    time.sleep(0.5)  # of one that ends sooner the controller knows only that its heartbeats are missing
    cluster.nodes[2].kill()
    cluster.until('broker 2 was killed, and is fenced', lambda: cluster.nodes[3].brokers() == [3], patience=5)
    cluster.launch(2)
    cluster.until_all_see([2, 3])
    cluster.stop_cleanly()


# ---- clients at work

def working(name, libraries, rate, addresses=()):
    """A cluster, and a Traffic for each library."""
    cluster = Cluster(name, addresses=addresses)
    cluster.bring_up()
    clients = [Traffic(cluster, library, rate) for library in libraries]
    cluster.until('the clients are at work', lambda: all(client.is_at_work() for client in clients))
    cluster.until_healthy()
    return cluster, clients


def finish(cluster, clients):
    problems = [problem for client in clients for problem in client.finish()]
    if problems:
        raise harness.BrokerError('; '.join(problems[:3]))
    cluster.stop_cleanly()


def forget_pauses(clients):
    for client in clients:
        client.pauses.forget()


def tell_pauses(what, clients):
    """The longest of them, of the producers' medians."""
    for client in clients:
        median, longest = client.pause()
        copies = ', copies %.2f s' % client.copying_pause() if client.copying_pause() else ''
        print('  %-60s %5.2f s, at most %.2f s%s' % ('%s, %s had to wait' % (what, client.library), median, longest, copies), flush=True)
        if client.copying_pause() > COPYING_PAUSE_SECONDS_MAX:
            client.failures.append('the copies of %s stood still' % client.library)
    return max(client.pause()[0] for client in clients)


def each_killed():
    """Each node in turn is killed and comes back, while clients of three libraries produce, consume in groups, and copy in transactions."""
    cluster, clients = working('traffic', LIBRARIES, RATE)
    for number, node in cluster.nodes.items():
        forget_pauses(clients)
        node.kill()
        time.sleep(2)
        if tell_pauses('node %d was killed' % number, clients) > PAUSE_SECONDS_MAX:
            clients[0].failures.append('the producers had to wait')
        cluster.launch(number)
        cluster.until_healthy()
    finish(cluster, clients)


# ---- measured

def measured(name, disturb, addresses=()):
    """disturb(cluster, number) does something to that node, and returns when the clients are over it.  Each node has its turn."""
    cluster, clients = working(name, ['confluent-kafka'], MEASURED_RATE, addresses)
    for number in cluster.nodes:
        cluster.elect_preferred_leaders()
        time.sleep(2)
        role = ', the controller' if cluster.leader() == number else ''
        forget_pauses(clients)
        disturb(cluster, number)
        tell_pauses('%s %d%s' % (name, number, role), clients)
        cluster.until_healthy()
    finish(cluster, clients)


def killed():
    """kill -9; the node comes back after five seconds."""
    def disturb(cluster, number):
        cluster.nodes[number].kill()
        time.sleep(5)
        cluster.launch(number)
        cluster.until_healthy()
    measured('killed', disturb)


def restarted():
    """A clean restart."""
    def disturb(cluster, number):
        report('node %d stops' % number, cluster.stop_cleanly(number))
        cluster.launch(number)
        cluster.until_healthy()
    measured('restarted', disturb)


def all_restarted():
    """All three killed at once, and started again."""
    def disturb(cluster, _):
        for node in cluster.nodes.values():
            node.kill()
        cluster.launch()
        cluster.until_healthy()
    measured('all_restarted', disturb)


def isolated():
    """A node and the others hear nothing of each other for twenty seconds; clients reach all of them."""
    if not networks.enter(__file__, 'isolated'):
        return

    def disturb(cluster, number):
        others = [other for other in cluster.nodes if other != number]
        networks.cut(number, others)
        time.sleep(20)
        networks.heal(number, others)
        cluster.until_healthy()
    measured('isolated', disturb, networks.make(3))


QUICK = {story.__name__: story for story in (static_quorum, dynamic_quorum, growing_quorum, all_killed, separate_roles, second_listener_static,
                                                 second_listener_dynamic, development_cluster, lost_broker, moves, follower_retention, each_killed,
                                                 lost_segment, all_damaged, first_back, three_copies, kafkas_defaults, edited_minimum, grown_cluster,
                                                 frozen_target)}
LONG = {story.__name__: story for story in (killed, restarted, all_restarted, isolated, secured, no_room)}


if __name__ == '__main__':
    sys.exit(run_stories(__doc__.splitlines()[0], QUICK, LONG, harness.Odradek.prepare))
