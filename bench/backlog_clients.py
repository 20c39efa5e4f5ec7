"""The clients of `./dev bench backlog`: they fill a topic, read it at full speed or slowly, and move its replicas."""
import contextlib
import functools
import os
import socket
import struct
import threading
import time
from collections.abc import Iterator, Mapping, Sequence

from scale_requests import TIMEOUT_MS, array, compact, connect, request, string

import harness  # rivals has added tests/lib to the path
import raw_client

PARTITIONS, BATCHES = 32, 1024
RECORDS_OF_BATCH, VALUE_BYTES = 16, 1000  # as Java's producer and kafka-python batch them
FETCH_BYTES, PARTITION_FETCH_BYTES = 50 << 20, 1 << 20  # the defaults of consumers
BATCH_START = struct.Struct('>qi11xi')
SLOW_BYTES_PER_SECOND, SLOW_PIECE_BYTES = 1e6, 64 << 10


def keyed_batch(keys: range, value_bytes: int) -> bytes:
    varint, now_ms = raw_client.varint, int(time.time() * 1000)
    records = [b'\0\0' + varint(index) + varint(4) + struct.pack('>i', key) + varint(value_bytes) + os.urandom(value_bytes) + b'\0' for index, key in enumerate(keys)]
    checked = struct.pack('>hiqqqhii', 0, len(records) - 1, now_ms, now_ms, -1, -1, -1, len(records)) + b''.join(varint(len(each)) + each for each in records)
    return struct.pack('>qiibI', 0, 9 + len(checked), -1, 2, raw_client.crc32c(checked)) + checked


def expect_success(what: str, response: bytes | memoryview, position: int) -> None:
    if code := struct.unpack_from('>h', response, position)[0]:
        raise harness.BrokerError(f'{what} has failed with error {code}')


def create(port: int, topic: str, replicas: Sequence[int], configs: Mapping[str, object]) -> None:
    assignments = array(struct.pack('>i', index) + array(struct.pack('>i', each) for each in replicas) for index in range(PARTITIONS))
    body = string(topic) + struct.pack('>ih', -1, -1) + assignments + array(string(name) + string(str(value)) for name, value in configs.items())
    expect_success('CreateTopics', connect(port).call(request(19, 2, array([body]) + struct.pack('>ib', TIMEOUT_MS, 0))), 10 + len(topic))


@functools.cache
def backlog_batches() -> list[bytes]:
    """Every eighth batch is followed by a small one with a repeated key, which compaction turns into a gap."""
    batches = []
    for number in range(BATCHES):
        batches.append(keyed_batch(range(number * RECORDS_OF_BATCH, (number + 1) * RECORDS_OF_BATCH), VALUE_BYTES))
        if number % 8 == 0:
            batches.append(keyed_batch(range(-1, 0), 1))
    return batches


def fill(port: int, topic: str) -> None:
    """All replicas have the backlog afterwards."""
    client, batches = connect(port), backlog_batches()
    for number, batch in enumerate(batches, 1):
        acks = -1 if (len(batches) - number) % 32 == 0 else 1
        partitions = array(struct.pack('>ii', index, len(batch)) + batch for index in range(PARTITIONS))
        response = client.call(request(0, 3, struct.pack('>hhi', -1, acks, TIMEOUT_MS) + array([string(topic) + partitions])))
        for index in range(PARTITIONS):
            expect_success('Produce', response, 14 + len(topic) + 22 * index)


def reassign(port: int, topic: str, replicas: Sequence[int]) -> None:
    ids = bytes([len(replicas) + 1]) + struct.pack(f'>{len(replicas)}i', *replicas)
    partitions = bytes([PARTITIONS + 1]) + b''.join(struct.pack('>i', index) + ids + b'\0' for index in range(PARTITIONS))
    body = b'\0' + struct.pack('>i', TIMEOUT_MS) + b'\2' + compact(topic.encode()) + partitions + b'\0\0'
    expect_success('AlterPartitionReassignments', connect(port).call(request(45, 0, body)), 5)


def fetch_request(topic: str, offsets: Mapping[int, int]) -> bytes:
    partitions = array(struct.pack('>iqi', index, offset, PARTITION_FETCH_BYTES) for index, offset in offsets.items())
    return request(1, 4, struct.pack('>iiiib', -1, 500, 1, FETCH_BYTES, 0) + array([string(topic) + partitions]))


def receive_into(connection: socket.socket, buffer: memoryview) -> memoryview:
    rest = buffer
    while rest:
        if not (size := connection.recv_into(rest)):
            raise EOFError('the broker has closed the connection')
        rest = rest[size:]
    return buffer


def offset_after(records: memoryview, offset: int) -> int:
    """Apache Kafka may send the start of one more batch."""
    while len(records) >= BATCH_START.size:
        base_offset, length, last_offset_delta = BATCH_START.unpack_from(records)
        if 12 + length > len(records):
            break
        records, offset = records[12 + length:], base_offset + last_offset_delta + 1
    return offset


def consume(port: int, topic: str) -> None:
    """Reads all partitions from their start to their end."""
    connection, buffer = connect(port).socket, memoryview(bytearray(FETCH_BYTES))
    offsets = dict.fromkeys(range(PARTITIONS), 0)
    while offsets:
        connection.sendall(fetch_request(topic, offsets))
        response = receive_into(connection, buffer[:int.from_bytes(receive_into(connection, buffer[:4]), 'big')])
        at = 18 + len(topic)
        while at < len(response):
            expect_success('Fetch', response, at + 4)
            index, _, high_watermark, _, _, size = struct.unpack_from('>ihqqii', response, at)
            at += 30 + size
            offsets[index] = offset_after(response[at - size:at], offsets[index])
            if offsets[index] == high_watermark:
                del offsets[index]


@contextlib.contextmanager
def slow_consumers(port: int, topic: str, count: int, end_offset: int) -> Iterator[list[Exception]]:
    """Each reads 1 MB a second, at an offset of its own. Yields a list that gets the error of each that is disconnected."""
    errors: list[Exception] = []
    stop = threading.Event()

    def read(offset: int) -> None:
        buffer, left = memoryview(bytearray(SLOW_PIECE_BYTES)), 0
        with connect(port).socket as connection:
            connection.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 2 * SLOW_PIECE_BYTES)
            try:
                while not stop.is_set():
                    if left == 0:
                        connection.sendall(fetch_request(topic, dict.fromkeys(range(PARTITIONS), offset)))
                        left = int.from_bytes(receive_into(connection, buffer[:4]), 'big')
                    size = len(receive_into(connection, buffer[:left]))
                    left -= size
                    stop.wait(size / SLOW_BYTES_PER_SECOND)
            except (OSError, EOFError) as error:
                errors.append(error)

    threads = [threading.Thread(target=read, args=(end_offset * number // count,)) for number in range(count)]
    for thread in threads:
        thread.start()
    try:
        yield errors
    finally:
        stop.set()
        for thread in threads:
            thread.join()
