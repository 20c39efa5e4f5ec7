"""Stories of damaged replicas: one heals from a whole replica, and without a whole one the partition stops and keeps its files."""
import os
import shutil
import subprocess
import sys
from pathlib import Path

import networks
from orders import BROKERS, TOPIC, Orders
from harness import expect_equal

SMALL_DISK_BYTES = 200 << 20
LEFT_BYTES = 10 << 20  # less than the tenth that a copy leaves free


def expect_stopped(orders: Orders) -> None:
    node = orders.nodes[1]
    expect_equal('the cluster is healthy', node.run('cluster', 'health', '-b', node.bootstrap) is not None, False)
    expect_equal('cluster damage names the partition', f'{TOPIC}-0' in orders.command('cluster', 'damage'), True)


def lost_segment() -> None:
    """The leader loses a segment. It copies the records again, and deletes the segments that it has kept meanwhile."""
    orders = Orders('lost-segment')
    orders.fill()
    orders.stop_cleanly(1)
    orders.segment(1, 1).unlink()
    orders.launch(1)
    orders.until_logged(1, 'is whole again')
    orders.until_whole()
    expect_equal('files that stay', orders.files(1, '*.damaged'), [])
    orders.stop_cleanly()


def all_damaged() -> None:
    """Each replica loses another segment. The partition stops until the operator accepts one of them."""
    orders = Orders('all-damaged')
    orders.fill()
    given_up = orders.segment(2, 1).read_bytes()
    for broker in reversed(BROKERS):
        orders.stop_cleanly(broker)
        orders.segment(broker, broker - 1).unlink()
    left = [orders.batches(broker) for broker in BROKERS]
    orders.launch(*BROKERS)
    orders.until_all_see(orders.brokers)
    for broker in BROKERS:
        orders.until_logged(broker, 'is stopped')
    expect_stopped(orders)
    expect_equal('leaders', orders.state('Leader'), [])
    expect_equal('all segments are kept', [orders.batches(broker) for broker in BROKERS] == left, True)

    orders.command('cluster', 'damage', f'{TOPIC}-0', '--accept', '2')
    orders.until_healthy()
    orders.written.remove(1)
    orders.produce()
    expect_equal('records', orders.consume(), orders.written)
    expect_equal('broker 1 keeps the segment that was given up', any(path.read_bytes() == given_up for path in orders.folder(1).glob('*.damaged')), True)
    orders.stop_cleanly()


def first_back() -> None:
    """All brokers are killed. The first to come back waits for a second one, and two serve all records."""
    orders = Orders('first-back')
    orders.fill()
    orders.stop_cleanly(3)
    orders.produce()
    orders.nodes[2].kill()
    orders.until('broker 2 is eligible', lambda: orders.state('Elr') == [2])
    orders.nodes[1].kill()
    orders.launch(1)
    orders.until_logged(1, 'the brokers [2] may have records')
    expect_stopped(orders)
    orders.launch(2)
    orders.produce()
    expect_equal('records', orders.consume(), orders.written)
    orders.launch(3)
    orders.until_whole()
    orders.stop_cleanly()


def no_room() -> None:
    """The disk of a suspect replica has no room for a second copy. Both ways out that the error names work."""
    if not networks.enter(sys.argv[0], 'no_room'):
        return
    networks.ip('link set lo up')
    orders = Orders('no-room')
    disk = Path(orders.nodes[2].data)
    disk.mkdir()
    subprocess.run(['mount', '-t', 'tmpfs', '-o', f'size={SMALL_DISK_BYTES}', 'tmpfs', disk], check=True)  # in this story's namespace
    orders.fill()

    def delete_replica() -> None:
        orders.stop_cleanly(2)
        shutil.rmtree(orders.folder(2))
        orders.launch(2)

    for way_out in ((disk / 'ballast').unlink, delete_replica):
        with (disk / 'ballast').open('wb') as ballast:
            os.posix_fallocate(ballast.fileno(), 0, shutil.disk_usage(disk).free - LEFT_BYTES)
        orders.stop_cleanly(2)
        orders.segment(2, 1).unlink()
        left = orders.batches(2)
        os.truncate(orders.nodes[2].log, 0)
        orders.launch(2)
        orders.until_logged(2, 'has no room for its new copy')
        orders.produce()
        expect_equal('in-sync replicas', orders.state('Isr'), [1, 3])
        expect_equal('its segments are kept', orders.batches(2) == left, True)
        way_out()
        orders.until_whole()
    orders.stop_cleanly()
