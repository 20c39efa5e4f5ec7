"""Each node in a network of its own, joined by a router that can lose the packets between two of them without a word.

          clients: 10.77.N.1, the router
             |            |            |
         10.77.1.2    10.77.2.2    10.77.3.2

enter() runs a story in namespaces of its own, which the kernel removes with their last process, however that ends.
"""
import os
import subprocess
import sys

from cluster import harness

UNSHARE = ['unshare', '--net', '--mount', '--pid', '--mount-proc', '--fork', '--kill-child']
INSIDE = 'ODRADEK_CLUSTER_NETWORKS'


def enter(script, *arguments):
    """Runs the script again, inside, unless this is there already; whether this process is to go on."""
    if os.environ.get(INSIDE):
        return True
    command = UNSHARE if os.geteuid() == 0 else [UNSHARE[0], '--map-root-user', *UNSHARE[1:]]
    if subprocess.run([*command, 'true'], stderr=subprocess.DEVNULL, check=False).returncode:
        raise harness.BrokerError('this user may make no network namespaces: run it as root, in a container with --privileged')
    done = subprocess.run([*command, sys.executable, script, *arguments], env=dict(os.environ, **{INSIDE: 'yes'}), check=False)
    if done.returncode:
        raise harness.BrokerError('see above')
    return False


def ip(text):
    subprocess.run(['ip', *text.split()], check=True)


def make(count):
    """The addresses of a Cluster."""
    subprocess.run(['mount', '-t', 'tmpfs', 'tmpfs', '/run'], check=True)  # where `ip netns` keeps names
    ip('link set lo up')
    with open('/proc/sys/net/ipv4/ip_forward', 'w') as forwarding:
        forwarding.write('1')
    addresses = []
    for node in range(1, count + 1):
        name = 'node%d' % node
        ip('netns add %s' % name)
        ip('link add %s type veth peer name eth0 netns %s' % (name, name))
        ip('addr add 10.77.%d.1/24 dev %s' % (node, name))
        ip('link set %s up' % name)
        for text in ('link set lo up', 'addr add 10.77.%d.2/24 dev eth0' % node, 'link set eth0 up', 'route add default via 10.77.%d.1' % node):
            ip('-n %s %s' % (name, text))
        addresses.append(harness.Address('10.77.%d.2:9092' % node, '10.77.%d.2:9093' % node, ('nsenter', '--net=/run/netns/' + name)))
    return addresses


def change(verb, node, others):
    for other in others:
        for source, target in ((node, other), (other, node)):
            ip('rule %s from 10.77.%d.2 to 10.77.%d.2 blackhole' % (verb, source, target))


def cut(node, others):
    """They hear nothing of each other any more.  Clients reach all of them."""
    change('add', node, others)


def heal(node, others):
    change('del', node, others)


def leave_clients(node):
    """Its answers do not reach clients any more; it still reaches the other nodes."""
    ip('-n node%d route add blackhole 10.77.%d.1/32' % (node, node))


def find_clients(node):
    ip('-n node%d route del blackhole 10.77.%d.1/32' % (node, node))
