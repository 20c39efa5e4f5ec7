"""Stock producers share a partition with an application that makes a producer for each record."""
import concurrent.futures
import contextlib
import functools
import itertools
import select
import socket
import socketserver
import struct
import threading
import time
from collections.abc import Callable, Iterable, Iterator
from pathlib import Path

import confluent_kafka
import harness
import kafka
from harness import expect, expect_equal, wait_until
from raw_client import RawClient, array, compact, compact_array, crc32c, frame, int32, int64, produce_request, record_batch, string

HOME = Path(harness.ROOT, 'build/compat/producer-ids')
TOPIC = 'audit'
MIB = 1 << 20
PRODUCERS_IN_ONE_MIB = 256 + MIB // 64
POLICY_VIOLATION = 44
LOSE_THE_RESPONSE = b'lose the response'

# It takes a value and its timestamp. The result is the offset, or the client's text of the error.
type Send = Callable[[bytes, int], int | str]


@contextlib.contextmanager
def kafka_python(bootstrap: str) -> Iterator[Send]:
    producer = kafka.KafkaProducer(bootstrap_servers=bootstrap, reconnect_backoff_max_ms=200)

    def send(value: bytes, timestamp: int) -> int | str:
        try:
            return int(producer.send(TOPIC, value, timestamp_ms=timestamp).get(90).offset)
        except kafka.errors.KafkaError as error:
            return str(error)
    try:
        yield send
    finally:
        producer.close(5)


@contextlib.contextmanager
def librdkafka(bootstrap: str) -> Iterator[Send]:
    producer = confluent_kafka.Producer({'bootstrap.servers': bootstrap, 'enable.idempotence': True, 'reconnect.backoff.max.ms': 200, 'log_level': 2})

    def send(value: bytes, timestamp: int) -> int | str:
        results: list[int | str] = []
        producer.produce(TOPIC, value, timestamp=timestamp, on_delivery=lambda error, record: results.append(str(error) if error else record.offset()))
        producer.flush(90)
        return results[0]
    yield send


type Client = Callable[[str], contextlib.AbstractContextManager[Send]]


class Relay(socketserver.ThreadingTCPServer):
    """It is the broker's advertised address. After the first request with LOSE_THE_RESPONSE, it cuts all connections until it is mended."""
    daemon_threads = True

    def __init__(self, broker_port: int) -> None:
        super().__init__(('127.0.0.1', 0), socketserver.BaseRequestHandler)
        self.broker_port = broker_port
        self.is_cut = self.is_mended = False
        self.address = f'127.0.0.1:{self.server_address[1]}'
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def finish_request(self, request: socket.socket, _: object) -> None:  # type: ignore[override]
        # Clients and the broker may close their connections at any time.
        with contextlib.suppress(ConnectionError), socket.create_connection(('127.0.0.1', self.broker_port)) as broker:
            while True:
                source = select.select([request, broker], [], [])[0][0]
                data = source.recv(MIB)
                if not data or (self.is_cut and not self.is_mended):
                    return
                self.is_cut |= LOSE_THE_RESPONSE in data
                (broker if source is request else request).sendall(data)


def minutes_ago(minutes: int) -> int:
    return int((time.time() - 60 * minutes) * 1000)


def new_producer_id(client: RawClient) -> int:
    def ask() -> tuple[int, int]:
        response = client.request(22, 0, string(None) + int32(1_000))
        return response.int16(), response.int64()
    return wait_until('a producer id', ask, fits=lambda response: response[0] == 0)[1]


def new_producer_ids(broker: harness.Node, count: int) -> Iterator[int]:
    client = RawClient(broker.port)
    yield new_producer_id(client)
    for batch in itertools.batched(range(count - 1), 1_000, strict=False):
        client.socket.sendall(frame(22, 0, 1, string(None) + int32(1_000)) * len(batch))
        for _ in batch:
            _throttle_ms, code, number = struct.unpack_from('>ihq', client.receive())
            expect_equal('the error of InitProducerId', code, 0)
            yield number


def write_one_record_each(leader: harness.Node, producer_ids: Iterable[int], timestamp: int) -> set[int]:
    """Returns the error codes."""
    client, model = RawClient(leader.port), record_batch(b'v', 0, 0)
    codes: set[int] = set()
    for ids in itertools.batched(producer_ids, 1_000, strict=False):
        bodies = (struct.pack('>hiqqq', 0, 0, timestamp, timestamp, number) + model[51:] for number in ids)
        client.socket.sendall(b''.join(produce_request(TOPIC, model[:17] + crc32c(body).to_bytes(4) + body) for body in bodies))
        codes.update(struct.unpack_from('>h', client.receive(), 14 + len(TOPIC))[0] for _ in ids)
    return codes


def add_producers(broker: harness.Node, count: int, timestamp: int) -> None:
    write_one_record_each(broker, new_producer_ids(broker, count), timestamp)


def end_offset(broker: harness.Node) -> int:
    response = RawClient(broker.port).request(2, 1, int32(-1) + array([string(TOPIC) + array([int32(0) + int64(-1)])]), skip_throttle=False)
    return int.from_bytes(response.body[-8:])


def producer_count(broker: harness.Node) -> int:
    describe_producers, bytes_each = 61, 37
    response = RawClient(broker.port).flexible(describe_producers, 0, compact_array([compact(TOPIC) + compact_array([int32(0)]) + b'\0']))
    return len(response.answer.body) // bytes_each


def expect_policy_violation(result: int | str) -> None:
    expect('policyviolation' in str(result).lower().replace('_', ''), f'the client got {result}')


def check_full_share(client: Client) -> None:
    broker = harness.Odradek(str(HOME), {'odradek.producer.ids.max.bytes': MIB})
    with broker.started():
        RawClient(broker.port).create_topic(TOPIC)
        with client(broker.bootstrap) as known, client(broker.bootstrap) as new:
            expect_equal('the first offset', known(b'first', minutes_ago(0)), 0)
            add_producers(broker, PRODUCERS_IN_ONE_MIB, minutes_ago(0))
            expect_policy_violation(new(b'refused', minutes_ago(0)))
            expect_equal('the next offset of the known producer', known(b'second', minutes_ago(0)), PRODUCERS_IN_ONE_MIB)


def check_late_retry(client: Client) -> None:
    """Old timestamps stand for the wait. A start with a small share makes the broker forget at once."""
    broker, count, long_ago = harness.Odradek(str(HOME), {'odradek.producer.ids.max.bytes': 16 * MIB}), 2 * PRODUCERS_IN_ONE_MIB, minutes_ago(20)
    with Relay(broker.port) as relay, concurrent.futures.ThreadPoolExecutor() as pool:
        broker.configure({'advertised.listeners': f'PLAINTEXT://{relay.address}'})
        broker.start()
        RawClient(broker.port).create_topic(TOPIC)
        # A partition never forgets its very first producers, and of the others it forgets the lowest ids first.
        add_producers(broker, 100, long_ago)
        with client(relay.address) as send:
            expect_equal('the first offset', send(b'first', long_ago), 100)
            add_producers(broker, count - 101, long_ago)
            retried = pool.submit(send, LOSE_THE_RESPONSE, long_ago)
            wait_until('the original', lambda: end_offset(broker) == count + 1)
            expect(broker.stop(), 'no clean stop')
            broker.configure({'odradek.producer.ids.max.bytes': MIB})
            with broker.started():
                wait_until('the broker to forget', lambda: producer_count(broker) < PRODUCERS_IN_ONE_MIB)
                relay.is_mended = True
                expect_policy_violation(retried.result())
                with client(relay.address) as new:
                    expect_equal('the offset of the next record', new(b'next', long_ago), count + 1)
        relay.shutdown()


def check_backfills_in_a_cluster() -> None:
    """Each broker counts in its own block of ids. The crowd has its ids from two of them, and the third keeps a block of long ago."""
    cluster, long_ago = harness.Cluster(harness.Odradek, str(HOME), {'odradek.producer.ids.max.bytes': 16 * MIB}), minutes_ago(20)
    cluster.start()
    quiet, busy, leader = cluster.nodes.values()
    admin = kafka.KafkaAdminClient(bootstrap_servers=cluster.bootstrap)
    admin.create_topics({TOPIC: {'assignments': {0: [cluster.brokers[-1]]}}})
    admin.close()
    wait_until('the leader', lambda: write_one_record_each(leader, new_producer_ids(quiet, 1), long_ago) == {0})
    crowd = [*itertools.islice(new_producer_ids(busy, 300_500), 0, None, 20), *new_producer_ids(leader, 20_000)]
    expect_equal('the errors of the crowd', write_one_record_each(leader, crowd, long_ago), {0})
    expect(leader.stop(), 'no clean stop')
    leader.configure({'odradek.producer.ids.max.bytes': MIB})
    leader.start()
    wait_until('the leader to forget', lambda: 0 < producer_count(leader) < PRODUCERS_IN_ONE_MIB)
    expect_equal('the errors of late retries', write_one_record_each(leader, crowd[100:18_000:7], long_ago), {POLICY_VIOLATION})
    for name, broker in ('quiet', quiet), ('busy', busy):
        expect_equal(f'the errors of a producer from the {name} broker', write_one_record_each(leader, new_producer_ids(broker, 1), long_ago), {0})
    for offset, client in enumerate(4 * (kafka_python, librdkafka), end_offset(leader)):
        with client(cluster.bootstrap) as send:
            expect_equal(f'the offset of a backfill with {client.__name__}', send(b'old', long_ago), offset)
    expect(cluster.stop(), 'no clean stop')


def main() -> int:
    harness.end_all_on_signals()
    tally = harness.Tally()
    for check, client in itertools.product((check_full_share, check_late_retry), (kafka_python, librdkafka)):
        tally.run(functools.partial(check, client), name=f'{check.__name__} with {client.__name__}')
    tally.run(check_backfills_in_a_cluster)
    return tally.close()


if __name__ == '__main__':
    harness.run(main)
