"""The lines of docs/develop/hints.md, with unchanged clients."""
import json
import os
import re
import select
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import closing, contextmanager, suppress
from pathlib import Path

import kafka
import pytest
from confluent_kafka import Producer
from odradek.testing import Broker, Cluster
from streams_member import StreamsMember

SECONDS = 30  # less than a session
QUICK = {'group.consumer.heartbeat.interval.ms': 500, 'group.consumer.min.heartbeat.interval.ms': 500}


def warning(broker: Broker | Cluster, pattern: str) -> str:
    deadline = time.monotonic() + SECONDS
    while not (lines := re.findall(f'warning .*{pattern}.*', broker.log())):
        assert time.monotonic() < deadline, f'no {pattern} in {broker.log()}'
        time.sleep(0.1)
    assert len(lines) == 1
    print(lines[0])
    return str(lines[0])


def command(broker: Broker | Cluster, words: str, exit_code: int = 0) -> str:
    done = subprocess.run([os.environ['ODRADEK'], *words.split()], env={**os.environ, 'ODRADEK_BOOTSTRAP': str(broker.bootstrap_servers)},
                          capture_output=True, text=True, timeout=SECONDS)
    assert done.returncode == exit_code, done.stderr
    return done.stdout + done.stderr


@contextmanager
def reader(broker: Broker, kind: str, client_id: str) -> Iterator[None]:
    """At the end it must read a record, and is killed."""
    with subprocess.Popen([sys.executable, Path(__file__).with_name('reader.py'), str(broker.bootstrap_servers), kind, client_id],
                          stdout=subprocess.PIPE) as process:
        try:
            yield
            assert process.stdout and select.select([process.stdout], [], [], SECONDS)[0], f'{client_id} reads nothing'
            assert process.stdout.readline() == b'pizza\n'
        finally:
            process.kill()


@pytest.mark.parametrize(('kind', 'restarts'), [('kafka-python', False), ('classic', True), ('consumer', False)])
def test_the_printed_command_ends_the_wait(kind: str, restarts: bool) -> None:
    with Broker(QUICK, 'orders') as broker:
        with reader(broker, kind, 'first-run'):
            broker.send('orders', 'pizza')
        if restarts:
            broker.restart()
        with reader(broker, kind, 'second-run'):
            line = warning(broker, r'group billing waits up to \d+ s .*"first-run".*--remove-disconnected-members')
            assert re.search(r'waits up to \d+ s .*"first-run"', command(broker, 'group describe billing'))
            command(broker, line.split('`')[1].removeprefix('odradek '))
        assert 'has no member' in command(broker, 'group remove-member billing first-run', 4)


@pytest.mark.parametrize('kind', ['kafka-python', 'consumer'])
def test_the_broker_ends_the_wait_by_itself(kind: str) -> None:
    with Broker({**QUICK, 'odradek.group.remove.disconnected.members': True}, 'orders') as broker:
        with reader(broker, kind, 'app'):
            broker.send('orders', 'pizza')
        with reader(broker, kind, 'app'):
            warning(broker, 'group billing: removed member')


def test_a_member_of_a_streams_group_is_removed() -> None:
    with Broker(topics='orders') as broker:
        member = StreamsMember(int(str(broker.bootstrap_servers).rpartition(':')[2]), 'app', 'orders')
        member.heartbeat()
        del member  # closes its connection
        assert [wait['member'] for wait in json.loads(command(broker, 'group describe app -o json'))['waits_for']] == ['instance-1']
        command(broker, 'group remove-member app instance-1')
        assert json.loads(command(broker, 'group members app -o json')) == []


@pytest.mark.parametrize('acks', [0, -1])
@pytest.mark.parametrize('library', ['kafka-python', 'librdkafka'])
def test_refused_records(library: str, acks: int) -> None:
    settings = {'message.max.bytes': 1000, 'socket.request.max.bytes': 100_000, 'auto.create.topics.enable': False}
    now_ms = int(time.time() * 1000)
    with Broker(settings, 'orders,profiles:1::compact') as broker:
        for topic, size, timestamp, pattern in [('profiles', 1, now_ms, 'profiles-0 .*without key'), ('orders', 2000, now_ms, 'orders-0 .*max.message.bytes'),
                                                ('orders', 1, now_ms + 7_200_000, 'orders-0 .*INVALID_TIMESTAMP'),
                                                ('ordres', 1, now_ms, 'ordres, which does not exist'), ('orders', 200_000, now_ms, 'socket.request.max.bytes')]:
            if library == 'librdkafka':
                producer = Producer({**broker.librdkafka, 'acks': acks, 'log_level': 0})
                producer.produce(topic, b'x' * size, timestamp=timestamp)
                warning(broker, pattern)
                continue
            with closing(kafka.KafkaProducer(**broker.kafka_python, acks=acks, enable_idempotence=False, retries=0, max_block_ms=2000)) as sender:
                with suppress(kafka.errors.KafkaTimeoutError):
                    sender.send(topic, b'x' * size, timestamp_ms=timestamp)
                warning(broker, pattern)


def test_too_few_replicas() -> None:
    with Cluster(3, {'min.insync.replicas': 3}, 'orders:1:3') as cluster:
        cluster.stop(3)
        producer = Producer({**cluster.librdkafka, 'log_level': 0})
        producer.produce('orders', 'pizza')
        warning(cluster, 'orders-0 with NOT_ENOUGH_REPLICAS')


def test_retention() -> None:
    with Broker(topics='orders') as broker:
        broker.send('orders', 'pizza')
        broker.clock.advance(days=8)
        warning(broker, 'retention has deleted records of the topic orders')


def test_kafka_clients_on_http_ports() -> None:
    with Broker(schema_registry=True) as broker:
        console, registry = (str(url).rpartition(':')[2] for url in (broker.http_urls[0], broker.schema_registry_url))
        producer = Producer({'bootstrap.servers': f'127.0.0.1:{console}', 'log_level': 0})
        producer.produce('orders', 'pizza')
        with pytest.raises(kafka.errors.KafkaError):
            kafka.KafkaProducer(bootstrap_servers=f'127.0.0.1:{registry}', bootstrap_timeout_ms=1000)
        for port in console, registry:
            warning(broker, f'a Kafka client .* port {port}, which speaks HTTP')
