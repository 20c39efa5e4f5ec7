"""The loads of `./dev bench bulk`, and one run of each."""
import contextlib
import dataclasses
import json
import os
import re
import shutil
import subprocess
import time
from collections.abc import Iterator, Mapping

import clients
import machine
import rivals
from durable_results import RECORD_BYTES, Case, Figures
from durable_runs import HOME, PATIENCE_SECONDS, TOPIC, Contestant
from load import LoadError
from workloads import BY_NAME, RECYCLED, RECYCLED_SMALL

GIB = 1 << 30
FREE_BYTES_MIN = 4 * GIB
PERF_TEST_WARM_UP_REPORTS = 3
RATE_AND_CPU = ('records_per_s', 'cpu_s_per_gib')
WITH_CONSUMER = ('records_per_s', 'consumed_per_s', 'cpu_s_per_gib')


@dataclasses.dataclass(frozen=True)
class Load:
    title: str
    client: str  # librdkafka or java: a keyed producer with that batching; perf-test: Apache's tool; single: a record in each request
    partitions: int = 100
    nodes: int = 1
    shards: int = 1
    lag_records: int | None = None  # of a consumer in each partition; None: there is no consumer
    figures: tuple[str, ...] = RATE_AND_CPU

    @property
    def case(self) -> Case:
        return Case(self.client, self.nodes, self.partitions, 'plain')

    def properties(self, is_apache: bool) -> dict[str, object]:
        is_single = self.client == 'single'
        own = {'odradek.durability': 'relaxed' if is_single else 'fsync', 'odradek.shards': self.shards}
        return {**(rivals.PROPERTIES if is_single else {}), **({} if is_apache else own)}


LOADS = {
    '100': Load('100 partitions', 'librdkafka'),
    'java': Load("the same with Java's batching", 'java'),
    '6': Load('6 partitions', 'librdkafka', 6),
    'follows': Load('100 partitions, and a consumer that follows', 'librdkafka', lag_records=0, figures=WITH_CONSUMER),
    'lags': Load('the same, and a consumer that stays 500 MB behind', 'librdkafka', lag_records=5000, figures=WITH_CONSUMER),
    'perf-test': Load('`kafka-producer-perf-test`, 100 partitions', 'perf-test'),
    'shards': Load("Java's batching, 100 partitions, `odradek.shards=3`", 'java', shards=3, figures=(*RATE_AND_CPU, 'thread_s_per_gib')),
    '1000': Load('1,000 partitions', 'librdkafka', 1000),
    'three-nodes': Load('100 partitions with three replicas, on three nodes', 'librdkafka', nodes=3),
    'single-4': Load('`relaxed`: single records to 4 partitions', 'single', 4),
    'single-1000': Load('`relaxed`: single records to 1,000 partitions', 'single', 1000),
}


class ProcessorTime:
    """What the brokers and the kernel's threads use from now on."""

    def __init__(self, pids: list[int]) -> None:
        self.pids, self.others = pids, machine.Others(*pids)
        self.before = self._read()

    def _read(self) -> tuple[dict[int, float], ...]:
        threads = {thread: seconds for pid in self.pids for thread, seconds in machine.seconds_by_thread(pid).items()}
        return {pid: machine.process_seconds(pid) for pid in self.pids}, machine.seconds_by_kernel_thread(), threads

    def for_each_gib(self, records: float) -> Figures:
        brokers, kernel, threads = ([seconds - before.get(key, 0) for key, seconds in now.items()] for before, now in zip(self.before, self._read(), strict=True))
        gib = records * RECORD_BYTES / GIB
        return {'cpu_s_per_gib': (sum(brokers) + sum(kernel)) / gib, 'kernel_s_per_gib': sum(kernel) / gib, 'thread_s_per_gib': max(threads) / gib}


@contextlib.contextmanager
def running(command: list[str]) -> Iterator[subprocess.Popen[str]]:
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as process:
        try:
            yield process
        finally:
            process.kill()


def check_free_space() -> None:
    if shutil.disk_usage(HOME).free < FREE_BYTES_MIN:
        raise LoadError(f'less than {FREE_BYTES_MIN // GIB} GiB are free in {HOME}: make room, or give fewer --seconds')


def result_of(process: subprocess.Popen[str], seconds: float) -> Figures:
    deadline = time.monotonic() + seconds + PATIENCE_SECONDS
    while time.monotonic() < deadline:
        check_free_space()
        with contextlib.suppress(subprocess.TimeoutExpired):
            output, _ = process.communicate(timeout=0.5)
            if process.returncode != 0:
                raise LoadError(output.strip())
            return json.loads(output)
    raise LoadError(f'the load has not ended {PATIENCE_SECONDS} s after its time')


def generated(load: Load, contestant: Contestant, topic: list[object], seconds: float) -> Figures:
    """A run of bench/load. The processor time includes the requests that are in flight at the end, and so does its count of records."""
    producer = BY_NAME['produce-1KiB'].load.split() if load.client == 'single' else ['keyed', '--client', load.client, '--record-bytes', str(RECORD_BYTES)]
    common = [*topic, '--seconds', seconds, '--warm-up', 0]
    used = ProcessorTime(contestant.pids)
    with contextlib.ExitStack() as stack:
        producing = stack.enter_context(running(contestant.command(*producer, *common)))
        consuming = None if load.lag_records is None else stack.enter_context(running(contestant.command('consume', '--lag', load.lag_records, *common)))
        produced = result_of(producing, seconds)
        consumed = {'consumed_per_s': result_of(consuming, seconds)['records_per_s']} if consuming else {}
    rate, records = ('requests_per_s', 'requests') if load.client == 'single' else ('records_per_s', 'records_in_all')
    return {'records_per_s': produced[rate], **consumed, **used.for_each_gib(produced[records]), 'client_cores': produced['client_cpu_share'],
            'kernel_and_other_cores': used.others.share()}


def perf_test(contestant: Contestant, topic: str, seconds: float) -> Figures:
    """The tool cannot end after a time. So its reports are counted, from when its JVM is warm."""
    def reported_records(process: subprocess.Popen[str]) -> int:
        assert process.stdout
        check_free_space()
        line = process.stdout.readline()
        if not (match := re.match(r'(\d+) records sent', line)):
            raise LoadError(f'kafka-producer-perf-test printed {line!r}')
        return int(match[1])

    command = clients.java(None, 'ProducerPerformance', '--topic', topic, '--num-records', str(10**10), '--record-size', str(RECORD_BYTES),
                           '--throughput', '-1', '--reporting-interval', '1000', '--bootstrap-server', contestant.cluster.bootstrap)
    with running(command) as process:
        for _ in range(PERF_TEST_WARM_UP_REPORTS):
            reported_records(process)
        used, began, records = ProcessorTime(contestant.pids), time.monotonic(), 0
        while time.monotonic() - began < seconds:
            records += reported_records(process)
        return {'records_per_s': records / (time.monotonic() - began), **used.for_each_gib(records)}


def run(load: Load, contestant: Contestant, seconds: float, started: Mapping[str, Contestant] | None = None) -> Figures:
    """The others of `started` are paused meanwhile. The records are deleted afterwards, unless retention bounds them."""
    name = f'{TOPIC}-{load.partitions}'
    retention = {} if load.client != 'single' else RECYCLED if load.partitions < 100 else RECYCLED_SMALL
    topic = ['--topic', name, '--partitions', load.partitions, '--replication-factor', load.nodes,
             *(f'--topic-config={key}={value}' for key, value in retention.items())]
    contestant.cluster.start()
    with rivals.only(contestant.name, started or {}):
        # This creates the topic, and writes the first record of each partition.
        contestant.topics.add(name)
        with running(contestant.command('keyed', *topic, '--seconds', 0, '--warm-up', 0)) as creating:
            result_of(creating, 0)
        os.sync()
        figures = perf_test(contestant, name, seconds) if load.client == 'perf-test' else generated(load, contestant, topic, seconds)
    if not retention:
        # Odradek frees a deleted topic in small steps, and starts again in less time than that takes.
        contestant.delete_topics() if contestant.name == 'apache' else contestant.discard()
    return figures
