#!/usr/bin/env python3
"""How soon a new coordinator answers: one partition of __consumer_offsets with a million committed offsets, and its leader is killed.

  takeover.py [--offsets N] [--kills N]

It counts from the last "not coordinator" of the broker that is elected to its first committed offset.  Closing line: `N passed, N failed`.
"""
import argparse
import signal
import struct
import time

from cluster import HOME, PATIENCE_SECONDS, Cluster, harness  # first: it says where the next one is
from raw_client import RawClient, frame, string

PARTITIONS_OF_A_GROUP = 100
ANSWER_MS_MAX = 100
LOADING, UNAVAILABLE, NOT_COORDINATOR = 14, 15, 16


def coordinator(client):
    """The id of the node; None while there is none."""
    answer = client.call(frame(10, 2, 1, string('group-0') + b'\0'))
    code, message = struct.unpack_from('>hh', answer, 4)
    return struct.unpack_from('>i', answer, 8 + max(message, 0))[0] if code == 0 else None


def committed(client, group, partition):
    """Error code and offset."""
    answer = client.call(frame(9, 5, 1, string(group) + struct.pack('>i', 1) + string('tweets') + struct.pack('>ii', 1, partition)))
    code = struct.unpack_from('>h', answer, len(answer) - 2)[0]
    return code, None if code else struct.unpack_from('>q', answer, 4 + 4 + 2 + len('tweets') + 4 + 4)[0]


def commit(cluster, groups):
    """Returns the coordinator."""
    client = RawClient(cluster.nodes[1].port)
    client.create_topic('tweets', PARTITIONS_OF_A_GROUP)
    cluster.until('there is a coordinator', lambda: coordinator(client) is not None)
    leader = coordinator(client)
    client = RawClient(cluster.nodes[leader].port)
    cluster.until('it answers', lambda: committed(client, 'group-0', 0)[0] == 0)
    begun = time.monotonic()
    for group in range(groups):
        client.commit_offsets('group-%d' % group, 'tweets', {partition: group * 1000 + partition for partition in range(PARTITIONS_OF_A_GROUP)})
    print('  %d offsets committed in %.1f s' % (groups * PARTITIONS_OF_A_GROUP, time.monotonic() - begun), flush=True)
    return leader


def take_over(cluster, killed, groups):
    """Kills the coordinator; the new one, and the seconds from its election to its first answer."""
    others = {number: RawClient(node.port) for number, node in cluster.nodes.items() if number != killed}
    begun = time.monotonic()
    cluster.nodes[killed].process.send_signal(signal.SIGKILL)  # and not until it has given all its memory back
    refused = dict.fromkeys(others, begun)
    while time.monotonic() - begun < PATIENCE_SECONDS:
        for number, client in others.items():
            code, offset = committed(client, 'group-%d' % (groups - 1), 7)
            now = time.monotonic()
            if code == NOT_COORDINATOR:
                refused[number] = now
            elif code == 0:
                if offset != (groups - 1) * 1000 + 7:
                    raise harness.BrokerError('node %d says %d' % (number, offset))
                print('  node %d was killed; %d answers %.0f ms later' % (killed, number, (now - begun) * 1000), flush=True)
                return number, now - refused[number]
            elif code not in (LOADING, UNAVAILABLE):
                raise harness.BrokerError('OffsetFetch answers %d' % code)
    raise harness.BrokerError('no coordinator; logs are in ' + HOME)


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument('--offsets', type=int, default=1000000)
    parser.add_argument('--kills', type=int, default=3)
    options = parser.parse_args()
    groups = options.offsets // PARTITIONS_OF_A_GROUP
    harness.end_all_on_signals()
    harness.Odradek.prepare()
    cluster = Cluster('takeover', properties={'offsets.topic.num.partitions': 1, 'offsets.topic.replication.factor': 3,
                                                  'odradek.durability': 'relaxed'})
    cluster.bring_up()
    leader, passed = commit(cluster, groups), 0
    for _ in range(options.kills):
        killed = leader
        leader, seconds = take_over(cluster, killed, groups)
        passed += seconds * 1000 <= ANSWER_MS_MAX
        print('  %-60s %6.1f ms, at most %d' % ('from the election to the first answer', seconds * 1000, ANSWER_MS_MAX), flush=True)
        cluster.nodes[killed].kill()
        cluster.launch(killed)
        cluster.until_all_see([1, 2, 3])
        time.sleep(2)  # until the one that was killed is in sync again
    cluster.stop_cleanly()
    print('%d passed, %d failed' % (passed, options.kills - passed))
    return 0 if passed == options.kills else 1


if __name__ == '__main__':
    harness.run(main)
