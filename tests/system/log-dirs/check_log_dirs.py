"""Several log directories on one broker (JBOD): replicas are moved between them under load and over a kill -9, and a directory
whose disk is full leaves the others at work.

The second directory is a small file system in memory, which is how it can be filled; that needs root, and without it the check
of the failing disk says so.  Closing line: `N passed, N failed`.
"""
import os
import struct
import subprocess
import threading
import time
import unittest

import harness
import raw_client
from harness import expect, wait_until
from raw_client import array, int32, string

HOME = os.path.join(harness.ROOT, 'build', 'compat', 'log-dirs')
TOPIC, PARTITIONS = 'tweets', 4
SMALL_DISK = '96m'  # four copies of over_a_kill's partition: deleted ones stay for a while
UNKNOWN_TOPIC_OR_PARTITION, STORAGE_ERROR, LOG_DIR_NOT_FOUND = 3, 56, 57


class World:
    """The broker, with its two directories."""

    def __init__(self, make_broker):
        home = os.path.join(HOME, make_broker.name)
        self.unmount(os.path.join(home, 'second'))
        self.first, self.second = os.path.join(home, 'data'), os.path.join(home, 'second')
        self.broker = make_broker(home, [('log.dirs', self.first + ',' + self.second), ('log.segment.bytes', 1 << 20),
                                         ('file.delete.delay.ms', 1000), ('log.segment.delete.delay.ms', 1000)])
        os.makedirs(self.second)
        self.is_small = subprocess.run(['mount', '-t', 'tmpfs', '-o', 'size=' + SMALL_DISK, 'tmpfs', self.second],
                                       stderr=subprocess.DEVNULL).returncode == 0

    @staticmethod
    def unmount(path):
        subprocess.run(['umount', path], stderr=subprocess.DEVNULL)

    def client(self):
        return raw_client.RawClient(self.broker.port)

    def restart(self):
        self.broker.kill()
        self.broker.start()


def describe(client):
    """(directory's error, {partition: (is future, lag)}) by directory.  DescribeLogDirs v1."""
    answer = client.request(35, 1, array(None))
    directories = {}
    for _ in range(answer.int32()):
        error, path, partitions = answer.int16(), answer.string(), {}
        for _ in range(answer.int32()):
            topic = answer.string()
            for _ in range(answer.int32()):
                index, _, lag, future = answer.int32(), answer.int64(), answer.int64(), answer.take('>b')
                if topic == TOPIC:
                    partitions[index, bool(future)] = lag
        directories[path] = (error, partitions)
    return directories


def places(client):
    """Where each partition is: {partition: directory}, and whether any is on its way."""
    found, moving = {}, False
    for path, (_, partitions) in describe(client).items():
        for index, future in partitions:
            if future:
                moving = True
            else:
                found[index] = path
    return found, moving


def move(client, path, partitions, topic=TOPIC):
    """The error code of each.  AlterReplicaLogDirs v1."""
    answer = client.request(34, 1, array([string(path) + array([string(topic) + array([int32(index) for index in partitions])])]))
    (_, codes), = answer.array(lambda: (answer.string(), answer.array(lambda: (answer.int32(), answer.int16()))))
    return dict(codes)


def wait_until_in(world, path, partitions=range(PARTITIONS)):
    client = world.client()
    wait_until(f'{list(partitions)} are in {path}', lambda: places(client), fits=lambda found: not found[1] and all(found[0].get(p) == path for p in partitions))


def read_back(world, acknowledged):
    client = world.client()
    for (partition, offset), value in acknowledged.items():
        got = fetch(client, partition, offset)
        expect(got is not None and value in got, 'offset %d of partition %d is not what was acknowledged' % (offset, partition))


def fetch(client, partition, offset):
    """The bytes at and behind the offset; None with an error.  Fetch v4."""
    body = struct.pack('>iiiibi', -1, 0, 1, 1 << 20, 0, 1) + string(TOPIC) + struct.pack('>iiqi', 1, partition, offset, 1 << 12)
    answer = client.call(raw_client.frame(1, 4, 1, body))
    at = 4 + 4 + 2 + len(TOPIC) + 4 + 4
    code, _, _, _, size = struct.unpack_from('>hqqii', answer, at)
    return answer[at + 26:at + 26 + size] if code == 0 else None


class Load(threading.Thread):
    """Produces to every partition until told to end; keeps what was acknowledged."""

    def __init__(self, world, size):
        super().__init__(daemon=True)
        self.world, self.size, self.acknowledged, self.error, self.over = world, size, {}, None, threading.Event()

    def run(self):
        try:
            client, number = self.world.client(), 0
            while not self.over.is_set():
                for partition in range(PARTITIONS):
                    number += 1
                    value = (b'value %d ' % number).ljust(self.size, b'.')
                    self.acknowledged[partition, client.produce(TOPIC, value, partition)] = value
        except (OSError, EOFError, ValueError) as error:
            self.error = error

    def end(self):
        self.over.set()
        self.join(30)
        return self.error


def errors(world):
    client = world.client()
    client.create_topic(TOPIC, PARTITIONS)
    expect(move(client, '/no/such/directory', [0]) == {0: LOG_DIR_NOT_FOUND}, 'another directory is not refused')
    expect(move(client, world.second, [0], 'unknown') == {0: UNKNOWN_TOPIC_OR_PARTITION}, 'an unknown topic is not refused')
    expect(move(client, world.second, [0, 99])[99] == UNKNOWN_TOPIC_OR_PARTITION, 'an unknown partition is not refused')
    wait_until_in(world, world.second, [0])
    expect(move(client, world.second, [0]) == {0: 0}, 'a replica that is there already is refused')


def under_load(world):
    world.client().create_topic(TOPIC, PARTITIONS)
    load = Load(world, 200)
    load.start()
    time.sleep(0.5)
    for path in (world.second, world.first, world.second):
        expect(set(move(world.client(), path, range(PARTITIONS)).values()) == {0}, 'a move was refused')
        wait_until_in(world, path)
    error = load.end()
    expect(error is None, 'a producer was told %r' % error)
    expect(len(load.acknowledged) > 100, 'only %d records were produced' % len(load.acknowledged))
    read_back(world, load.acknowledged)
    world.restart()
    wait_until_in(world, world.second)
    read_back(world, load.acknowledged)


def over_a_kill(world):
    """A move of some size is cut short by kill -9, and goes on."""
    client = world.client()
    client.create_topic(TOPIC, PARTITIONS)
    move(client, world.first, range(PARTITIONS))
    wait_until_in(world, world.first)
    acknowledged = {}
    for number in range(300):
        value = (b'large %d ' % number).ljust(60000, b'-')
        acknowledged[0, client.produce(TOPIC, value, 0)] = value[:100]
    for pause in (0.0, 0.01, 0.03):
        target = world.second if places(client)[0][0] == world.first else world.first
        move(client, target, [0])
        time.sleep(pause)
        world.restart()
        client = world.client()
        wait_until('the move ends', lambda client=client: not places(client)[1], 30)
        read_back(world, acknowledged)
        expect(client.produce(TOPIC, b'goes on', 0) > 0, 'no record can be added')


def a_full_disk(world):
    if not world.is_small:
        raise unittest.SkipTest('no right to mount a small disk')
    client = world.client()
    client.create_topic(TOPIC, PARTITIONS)
    move(client, world.first, [1, 2, 3])
    move(client, world.second, [0])
    wait_until_in(world, world.first, [1, 2, 3])
    wait_until_in(world, world.second, [0])
    code = None
    try:
        for number in range(200):
            client.produce(TOPIC, (b'filler %d ' % number).ljust(900000, b'x'), 0)
    except raw_client.RefusedError as error:
        code = error.code
    expect(code == STORAGE_ERROR, 'a full disk was answered with %s' % code)
    time.sleep(0.5)
    for partition in (1, 2, 3):
        expect(client.produce(TOPIC, b'still here', partition) >= 0, 'partition %d stopped with it' % partition)
    expect(describe(client)[world.second][0] == STORAGE_ERROR, 'the failed directory is not described as failed')
    expect(describe(client)[world.first][0] == 0, 'the other directory is described as failed')
    world.broker.check_alive()


def main():
    world = World(harness.prepare_kind())
    try:
        with world.broker.started():
            return harness.run_cases((errors, under_load, over_a_kill, a_full_disk), world)
    finally:
        world.unmount(world.second)


if __name__ == '__main__':
    harness.run(main)
