#!/usr/bin/env python3
"""Every client with its own default configs, all at once, at full speed: does it fail or warn where it does not with Apache Kafka?

  defaults.py [--seconds N] [--long] [--record] [CLIENT@VERSION...]

Each client's program (`compat/clients/<client>/run.sh VERSION defaults BOOTSTRAP TOPIC SECONDS`) sets nothing but names.  For so many seconds it
writes plain and compressed records, some of 900,000 bytes, and transactions, at least one; its consumer group reads them all back.  It ends
with 0 if every record came once.  What it logs is compared with apache-4.3.1.txt, the warnings that Apache Kafka causes, too.

--long: all clients, a minute on Apache Kafka and a minute on Odradek.  --record: on Apache Kafka, whose warnings are added to the file.
Closing line: `N passed, N failed`, a client each.
"""
import argparse
import json
import os
import re
import subprocess
import sys

ROOT = os.path.abspath(os.path.join(os.path.dirname(__file__), '..', '..', '..'))
sys.path[:0] = [os.path.join(ROOT, 'tests', 'lib'), os.path.join(ROOT, 'compat', 'apache', 'oracle')]
import harness  # noqa: E402
from client import Client  # noqa: E402

CLIENTS = ('java@4.4.0', 'java@2.8.2', 'scala@4.4.0', 'kafka-python@3.0.13', 'confluent-kafka@2.16.2', 'aiokafka@0.15.0', 'kafkajs@2.2.4',
           'franz-go@1.22.2', 'sarama@1.61.1', 'kafka-go@0.4.51')
QUICK = ('java@4.4.0', 'kafka-python@3.0.13', 'kafkajs@2.2.4', 'franz-go@1.22.2')
WITHOUT_TRANSACTIONS = ('kafka-go@0.4.51',)
QUICK_SECONDS, LONG_SECONDS = 10, 60
BROKER = {'offsets.topic.num.partitions': 3, 'transaction.state.log.num.partitions': 3,  # of which it makes fifty, one after the other
          'group.initial.rebalance.delay.ms': None}  # the default: see compat/clients/kafka-python/FINDINGS.md
END_SECONDS = 150  # beyond those of the load: a JVM starts, the consumer reads what is left
HOME = os.path.join(ROOT, 'build', 'compat', 'defaults')
KNOWN = os.path.join(ROOT, 'tests', 'system', 'defaults', 'apache-4.3.1.txt')
SUMMARY = re.compile(r'^produced \d+ consumed \d+ transactions \d+$')
CHANGING = re.compile(r'\b(?=\w*\d)[\w.-]*')  # numbers, times, ids, addresses


def warning(line: str) -> str | None:
    """A line of a client's log without what is another each time; None for one that belongs to the line before it."""
    if line.startswith('{'):  # kafkajs
        entry = json.loads(line)
        line = '%s %s: %s' % (entry['level'], entry.get('logger', ''), entry['message'])
    if not line.strip() or line[0].isspace() or SUMMARY.match(line):
        return None
    return CHANGING.sub('#', line)


def known_warnings() -> set[str]:
    """`CLIENT: warning`, a line each."""
    with open(KNOWN, encoding='utf-8') as file:
        return {line.rstrip('\n') for line in file if not line.startswith('#')}


class Result:
    def __init__(self, client: str, code: int | None, log: str) -> None:
        """code: None if the program had to be ended."""
        with open(log, encoding='utf-8', errors='replace') as file:
            lines = file.read().splitlines()
        self.client, self.code, self.log = client, code, log
        self.summary = next((line for line in reversed(lines) if SUMMARY.match(line)), 'no result')
        self.warnings = {'%s: %s' % (client, text) for text in map(warning, lines) if text}


def make_ready(admin: Client, topic: str) -> None:
    """So that no client has to wait for its topic or a coordinator, about which it would warn."""
    admin.create_topic(topic, 3)
    for name, kind in ((topic, 0), (topic + '-copied', 0), (topic + '-checked', 0), (topic, 1)):
        admin.until_ready(lambda name=name, kind=kind: admin.call('FindCoordinator', {'key': name, 'key_type': kind})['error_code'])
        if kind == 0:
            admin.until_ready(lambda name=name: admin.call('OffsetFetch', {'group_id': name, 'topics': []})['error_code'])
    admin.until_ready(lambda: admin.call('InitProducerId', {
        'transactional_id': topic, 'transaction_timeout_ms': 60000, 'producer_id': -1, 'producer_epoch': -1})['error_code'])


def run(kind: type[harness.Node], clients: list[str], seconds: int) -> list[Result]:
    """All clients at once on a new broker with default configs."""
    home = os.path.join(HOME, kind.name)
    broker = kind(os.path.join(home, 'broker'), BROKER)
    broker.start()
    admin = Client(broker.port)
    running = []
    for client in clients:
        make_ready(admin, client.replace('@', '-'))
    for client in clients:
        name, version = client.split('@')
        topic = client.replace('@', '-')
        log = os.path.join(home, topic + '.log')
        if os.path.exists(log):
            os.unlink(log)
        command = [os.path.join(ROOT, 'compat', 'clients', name, 'run.sh'), version, 'defaults', broker.bootstrap, topic, str(seconds)]
        running.append((client, log, harness.start_program(command, log, ROOT)))
    results = []
    for client, log, process in running:
        try:
            code = process.wait(seconds + END_SECONDS)
        except subprocess.TimeoutExpired:
            code = None
            harness.end_program(process)
        results.append(Result(client, code, log))
    if not broker.stop():
        print('the broker did not stop cleanly; see ' + broker.log)
    return results


def record(results: list[Result]) -> None:
    found = known_warnings().union(*(result.warnings for result in results if result.code == 0))
    with open(KNOWN, 'w', encoding='utf-8') as file:
        file.write('# Warnings that Apache Kafka 4.3.1 causes, too: defaults.py --record\n')
        file.writelines(line + '\n' for line in sorted(found))


def is_right(result: Result, known: set[str]) -> bool:
    """Prints what became of a client."""
    new = sorted(result.warnings - known)
    did_nothing = 'transactions 0' in result.summary and result.client not in WITHOUT_TRANSACTIONS
    passed = result.code == 0 and not new and not did_nothing
    ended = '' if result.code == 0 else ', had to be ended' if result.code is None else ', ended with %d' % result.code
    print('%-24s %s  %s%s' % (result.client, 'passed' if passed else 'FAILED', result.summary, ended), flush=True)
    for text in new[:5]:
        print('    ' + text[:300])
    if not passed:
        print('    see ' + os.path.relpath(result.log, ROOT))
    return passed


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument('clients', nargs='*')
    parser.add_argument('--seconds', type=int)
    parser.add_argument('--long', action='store_true')
    parser.add_argument('--record', action='store_true')
    options = parser.parse_args()
    clients = options.clients or list(CLIENTS if options.long or options.record else QUICK)
    seconds = options.seconds or (LONG_SECONDS if options.long else QUICK_SECONDS)
    if set(clients) - set(CLIENTS):
        sys.exit('the clients are: ' + ' '.join(CLIENTS))
    harness.end_all_on_signals()
    kinds: list[type[harness.Node]] = [harness.Apache] if options.record else [harness.Apache, harness.Odradek] if options.long else \
        [harness.KINDS[os.environ.get('BROKER', 'odradek')]]
    for kind in kinds:
        kind.prepare()
    for client in clients:
        name, version = client.split('@')
        subprocess.run([os.path.join(ROOT, 'compat', 'clients', name, 'run.sh'), version, 'setup'], check=True)
    known, passed, failed = known_warnings(), 0, 0
    for kind in kinds:
        print('%s, %d s' % (kind.name, seconds), flush=True)
        results = run(kind, clients, seconds)
        if kind is harness.Apache:
            if options.record:
                record(results)
            known = known.union(*(result.warnings for result in results))
        right = sum(is_right(result, known) for result in results)
        passed, failed = passed + right, failed + len(results) - right
    print('%d passed, %d failed' % (passed, failed))
    return 1 if failed else 0


if __name__ == '__main__':
    harness.run(main)
