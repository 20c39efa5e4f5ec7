#!/usr/bin/env python3
"""Three nodes on real ext4 and XFS whose disks lose power, stall and fail writes, while a client writes, reads and copies in transactions.

No acknowledged record may be lost or doubled, and two nodes must serve all partitions. Needs root. Closing line: `N passed, N failed`.
"""
import argparse
import os
import signal
import subprocess
import sys
import time
from collections.abc import Callable

from cluster import Cluster, harness
from loop_disk import LoopDisk
from traffic import PARTITIONS, Traffic

KINDS = ('ext4', 'xfs')
RECORDS_PER_SECOND = 500
LAG_MS = 4000
PATIENCE_SECONDS = 90


class Setup:
    def __init__(self, name: str, kind: str) -> None:
        self.cluster = Cluster(name, properties={'replica.lag.time.max.ms': LAG_MS})
        self.disks: dict[int, LoopDisk] = {}
        for number, node in self.cluster.nodes.items():
            path = os.path.join(node.home, 'disk')
            self.disks[number] = LoopDisk(path, kind)
            node.data = os.path.join(path, 'data')
            node.configure({'log.dirs': node.data})

    def until_served(self, traffic: Traffic) -> None:
        """Every partition acknowledges records that are sent from now on."""
        for _ in range(2):  # the first acknowledgements may have been on their way
            since = time.monotonic()

            def is_served(since: float = since) -> bool:
                return all(traffic.pauses.last.get(partition, 0) > since for partition in range(PARTITIONS))

            self.cluster.until('all partitions take records', is_served, PATIENCE_SECONDS)

    def close(self) -> None:
        for disk in self.disks.values():
            disk.resume()
        harness.end_all()
        for disk in self.disks.values():
            disk.remove()


def power_cut(setup: Setup, traffic: Traffic) -> None:
    """All lose power, and each node in turn is the last to come back."""
    for last in setup.disks:
        # The disks lose power one after the other.  Nodes that ran meanwhile would fence the first, and could commit without it.
        for pid in setup.cluster.pids:
            os.kill(pid, signal.SIGSTOP)
        for disk in setup.disks.values():
            disk.cut_power()
        for number, disk in setup.disks.items():
            setup.cluster.nodes[number].kill()
            disk.remount()
        setup.cluster.launch(*(number for number in setup.disks if number != last))
        setup.until_served(traffic)
        setup.cluster.launch(last)
        setup.cluster.until_all_see([1, 2, 3])
        setup.cluster.until_healthy()


def stall(setup: Setup, traffic: Traffic) -> None:
    """The node goes on answering, and gives its partitions to the others."""
    number = next(number for number in setup.disks if number != setup.cluster.leader())
    setup.disks[number].stall()
    time.sleep(LAG_MS / 1000)
    setup.until_served(traffic)
    if setup.cluster.nodes[number].run('topic', 'list', '-b', setup.cluster.nodes[number].bootstrap) is None:
        raise harness.BrokerError(f'node {number} does not answer')
    setup.disks[number].resume()


def write_errors(setup: Setup, traffic: Traffic) -> None:
    """The node ends, and copies what it has lost when its disk is repaired."""
    node, disk = setup.cluster.nodes[2], setup.disks[2]
    disk.fail_writes()
    setup.cluster.until('the node ends', lambda: not node.is_running, PATIENCE_SECONDS)
    setup.until_served(traffic)
    disk.repair()
    disk.remount()
    setup.cluster.launch(2)


FAULTS: dict[str, Callable[[Setup, Traffic], None]] = {'power-cut': power_cut, 'stall': stall, 'write-errors': write_errors}


def run(fault: str, kind: str) -> list[str]:
    """What has gone wrong."""
    setup = Setup(f'{fault}-{kind}', kind)
    try:
        setup.cluster.launch()
        setup.cluster.until_all_see([1, 2, 3])
        traffic = Traffic(setup.cluster, 'confluent-kafka', RECORDS_PER_SECOND)
        setup.cluster.until('the client is at work', traffic.is_at_work)
        FAULTS[fault](setup, traffic)
        setup.cluster.until_all_see([1, 2, 3])
        setup.cluster.until_healthy()
        return list(traffic.finish())
    except harness.BrokerError as error:
        return [str(error)]
    finally:
        setup.close()


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('faults', nargs='*', metavar='FAULT', help=', '.join(FAULTS))
    parser.add_argument('--file-system', choices=KINDS, help='only this one')
    parser.add_argument('--in-namespace', action='store_true', help=argparse.SUPPRESS)
    options = parser.parse_args()
    if unknown := set(options.faults) - set(FAULTS):
        parser.error(f'no such fault: {", ".join(sorted(unknown))}. There are {", ".join(FAULTS)}')
    if not options.in_namespace:
        if subprocess.run(['unshare', '--mount', 'true'], check=False).returncode != 0:
            sys.exit('This mounts loop devices: run it as root, and not in a container without privileges.')
        os.execvp('unshare', ['unshare', '--mount', sys.executable, *sys.argv, '--in-namespace'])
    harness.end_all_on_signals()
    harness.Odradek.prepare()
    results = []
    for fault in options.faults or FAULTS:
        for kind in [options.file_system] if options.file_system else KINDS:
            print(f'{fault} on {kind}', flush=True)
            failures = run(fault, kind)
            for failure in failures[:10]:
                print(f'  FAILED: {failure}', flush=True)
            results.append(not failures)
    print(f'{sum(results)} passed, {len(results) - sum(results)} failed')
    return 0 if all(results) else 1


if __name__ == '__main__':
    harness.run(main)
