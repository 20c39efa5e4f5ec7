#!/usr/bin/env python3
"""Processor time of the REST proxy against that of `odradek produce`, and the proxy's memory under ten times the load.

Both write the same JSON records of 200 bytes to a new broker with odradek.durability=relaxed, in alternating runs. The proxy gets 100 records a
request. Its time is that of the broker's process, without the HTTP client; that of `odradek produce` includes the broker's.
It fails if a record is missing, if the peak memory grows by more than 4 MiB with the number of requests,
or by more than 2 MiB for each client that sends at the same time.
"""
import argparse
import http.client
import json
import os
import resource
import shutil
import statistics
import subprocess
import sys
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / 'tests' / 'lib'))
import harness

HOME = Path(harness.ROOT, 'build', 'bench', 'rest')
TOPIC = 'orders'
BATCH_RECORDS = 100
VALUE_BYTES = 200
PAIRS = 3
TIME_RATIO_GOAL = 3
# A further thread takes about 1 MiB, and the indexes of the log grow with the data.
GROWTH_MIB_MAX = 4
CLIENTS = 10
CLIENT_MIB_MAX = 2
SECONDS_MAX = 600


def value_of(number: int) -> str:
    start = f'{{"id":{number},"user":"user-{number % 5000}","item":"pizza","note":"'
    return start + (f'order {number} ' * VALUE_BYTES)[:VALUE_BYTES - len(start) - 2] + '"}'


VALUES = [value_of(number) for number in range(BATCH_RECORDS)]
BODY = ('{"records":[' + ','.join(f'{{"value":{value}}}' for value in VALUES) + ']}').encode()


class Broker:
    def __init__(self) -> None:
        self.proxy_port = harness.free_ports(1)[0]
        self.node = harness.Odradek(str(HOME / 'node'), {'odradek.durability': 'relaxed', 'odradek.create.topics': TOPIC + ':3',
                                                         'odradek.rest.proxy.listener': f'127.0.0.1:{self.proxy_port}'})

    def processor_seconds(self) -> float:
        fields = Path(f'/proc/{self.node.launched.pid}/stat').read_text().rpartition(')')[2].split()
        return (int(fields[11]) + int(fields[12])) / os.sysconf('SC_CLK_TCK')

    def own_mib(self) -> float:
        """Without the files that it has mapped."""
        status = Path(f'/proc/{self.node.launched.pid}/status').read_text()
        return int(status.partition('RssAnon:')[2].split()[0]) / 1024

    def post(self, batches: int) -> float:
        """Returns the highest memory that it has seen meanwhile."""
        peak = 0.0
        with closing(http.client.HTTPConnection('127.0.0.1', self.proxy_port, timeout=SECONDS_MAX)) as connection:
            for batch in range(batches):
                connection.request('POST', '/topics/' + TOPIC, BODY, {'Content-Type': 'application/vnd.kafka.json.v2+json'})
                response = json.load(connection.getresponse())
                if sum(entry['error_code'] is None for entry in response.get('offsets', [])) != BATCH_RECORDS:
                    sys.exit(f'the proxy has not stored a batch: {response}')
                if batch % 50 == 0:
                    peak = max(peak, self.own_mib())
        return peak

    def expect_records(self, count: int) -> None:
        lines = subprocess.check_output([harness.Odradek.program, 'consume', TOPIC, '-o', 'start', '-e', '-f', r'\n', '-b', self.node.bootstrap], timeout=SECONDS_MAX)
        if len(lines) != count:
            sys.exit(f'the topic has {len(lines)} records, not {count}')


@contextmanager
def new_broker() -> Iterator[Broker]:
    broker = Broker()
    broker.node.start()
    yield broker
    broker.node.stop()
    shutil.rmtree(HOME / 'node')


def children_seconds() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def time_of_produce(batches: int) -> float:
    with new_broker() as broker:
        before = broker.processor_seconds() + children_seconds()
        subprocess.run([harness.Odradek.program, 'produce', TOPIC, str(HOME / 'values.jsonl'), '-b', broker.node.bootstrap],
                       capture_output=True, check=True, timeout=SECONDS_MAX)
        seconds = broker.processor_seconds() + children_seconds() - before
        broker.expect_records(batches * BATCH_RECORDS)
    return seconds


def time_of_proxy(batches: int) -> float:
    with new_broker() as broker:
        before = broker.processor_seconds()
        broker.post(batches)
        seconds = broker.processor_seconds() - before
        broker.expect_records(batches * BATCH_RECORDS)
    return seconds


def memory_with(clients: int, batches: int) -> float:
    with new_broker() as broker, ThreadPoolExecutor(clients) as threads:
        return max(threads.map(broker.post, [batches] * clients))


def main() -> int:
    parser = argparse.ArgumentParser(prog='./dev bench rest', description=__doc__)
    parser.add_argument('--batches', type=int, default=10_000, help='of 100 records each, in a run (default: %(default)s)')
    batches = parser.parse_args().batches
    if batches < 1000:
        parser.error('--batches takes 1000 or more: the kernel counts processor time in steps of 10 ms')
    harness.Odradek.prepare()
    harness.end_all_on_signals()
    HOME.mkdir(parents=True, exist_ok=True)
    (HOME / 'values.jsonl').write_text(''.join(value + '\n' for value in VALUES) * batches)
    print('| odradek produce and broker | REST proxy and broker | ratio |\n|---|---|---|', flush=True)
    ratios = []
    for _ in range(PAIRS):
        produce, proxy = time_of_produce(batches), time_of_proxy(batches)
        ratios.append(proxy / produce)
        print(f'| {produce:.2f} s | {proxy:.2f} s | {ratios[-1]:.2f} |', flush=True)
    time_ratio = statistics.median(ratios)
    verdict = 'meets' if time_ratio <= TIME_RATIO_GOAL else 'misses'
    light, heavy, crowded = memory_with(1, batches // 5), memory_with(1, batches * 2), memory_with(CLIENTS, batches // 5)
    print(f'\nThe proxy takes {time_ratio:.1f} times the processor time, which {verdict} the goal of {TIME_RATIO_GOAL}.')
    print(f'The broker has {light:.1f} MiB; with ten times the requests {heavy:.1f} MiB '
          f'from one client, and {crowded:.1f} MiB from ten at once.')
    shutil.rmtree(HOME)
    failures = [text for has_failed, text in (
        (heavy > light + GROWTH_MIB_MAX, f'ten times the requests take more than {GROWTH_MIB_MAX} MiB more'),
        (crowded > light + CLIENTS * CLIENT_MIB_MAX, f'a client takes more than {CLIENT_MIB_MAX} MiB')) if has_failed]
    for text in failures:
        print('FAIL', text)
    return 1 if failures else 0


if __name__ == '__main__':
    harness.run(main)
