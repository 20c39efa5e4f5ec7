"""`odradek report` with unchanged clients. Closing line: `N passed, N failed`, a story each."""
import argparse
import contextlib
import json
import os
import re
import subprocess
import time
import urllib.error
import urllib.request
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Any

import finding_stories
import harness
import raw_client
from story import expect

HOME = os.path.join(harness.ROOT, 'build', 'compat', 'report')
SECONDS = 90
PYTHONS: dict[str, str] = {}  # by the version of kafka-python
PROBING_ONCE: dict[str, str] = {}  # the versions that send ApiVersions only on their first connection
# With the default client id, and a record for each broker.
PRODUCER = '''
import os, sys, kafka
producer = kafka.KafkaProducer(bootstrap_servers=os.environ['ODRADEK_BOOTSTRAP'], api_version=tuple(map(int, sys.argv[1:])) or None)
for partition in range(3):
    producer.send('orders', b'tea', partition=partition).get(30)
'''
# 1.4.7 and 2.0.2 log in with SaslHandshake v0 and bare tokens. Admin clients came with Kafka 0.10.1.
SERVICES = ['login-default', 'producer-0.9', 'consumer-0.9',
            *(f'{role}-{pin}' for role in ('producer', 'consumer', 'admin') for pin in ('default', '0.10.2', '0.11.0', '2.0.0'))]
# These raise an error before they send a request, on any broker.
BROKEN = {'admin-0.10.2-1.4.7', 'admin-0.11.0-1.4.7', 'admin-2.0.0-1.4.7'}
Json = dict[str, Any]


def odradek(*arguments: str, text: str = '') -> str:
    done = subprocess.run([harness.Odradek.program, *arguments], input=text, capture_output=True, text=True, timeout=SECONDS, cwd=HOME)
    expect(done.returncode == 0, 'odradek %s: %s', ' '.join(arguments), done.stderr)
    return done.stdout


def report_of(bootstrap: str) -> Json:
    return dict(json.loads(odradek('report', '-b', bootstrap, '-o', 'json')))


def verdicts_of(report: Json) -> dict[str, str]:
    return {name: client['verdict'] for client in report['clients'] for name in client['client_ids']}


def run_services(bootstrap: str, services: Sequence[str], sasl_bootstrap: str = '') -> set[str]:
    """With each version of kafka-python. Returns the client ids of those that have worked."""
    odradek('topic', 'create', 'orders', '-b', bootstrap)
    odradek('produce', 'orders', '-b', bootstrap, text='first\n')
    programs = {}
    for version, python in PYTHONS.items():
        log = os.path.join(HOME, f'services-{len(harness.STARTED)}-{version}.log')
        command = [python, os.path.join(os.path.dirname(__file__), 'services.py'), bootstrap, *(f'{name}-{version}' for name in services)]
        programs[log] = harness.start_program(command, log, HOME, {'SASL_BOOTSTRAP': sasl_bootstrap})
    expect(all(program.wait(SECONDS) == 0 for program in programs.values()), 'services.py failed; see %s', HOME)
    return {name for log in programs for name in re.findall(r'worked (\S+)', Path(log).read_text())}


@contextlib.contextmanager
def started(*arguments: str) -> Iterator[tuple[list[str], str]]:
    """Yields the addresses of the brokers, and an HTTP port."""
    log = os.path.join(HOME, f'broker-{len(harness.STARTED)}.log')
    process = harness.start_program([harness.Odradek.program, *arguments, '--port', '0'], log, HOME)
    try:
        printed = harness.wait_for_log(process, log, 'Server started' if arguments[0] == 'dev' else r'(?s)(?=.*Cluster started)(?=.*HTTP: )', SECONDS)
        yield re.findall(r'(?:PLAINTEXT on |SASL_SSL on |bootstrap.servers=)([\d.:,]+\d)', printed)[0].split(','), re.findall(r'http://127\.0\.0\.1:\d+', printed)[0]
    finally:
        process.terminate()
        process.wait(SECONDS)


def start_with_sasl(node: harness.Node) -> str:
    """Returns the address of a second listener, with SASL."""
    address = f'127.0.0.1:{harness.free_ports(1)[0]}'
    node.configure({
        'listeners': f'{node.properties["listeners"]},SASL_PLAINTEXT://{address}',
        'advertised.listeners': f'PLAINTEXT://{node.bootstrap},SASL_PLAINTEXT://{address}',
        'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT',
        'sasl.enabled.mechanisms': 'PLAIN', 'group.initial.rebalance.delay.ms': 500, 'offsets.topic.num.partitions': 1,
        'listener.name.sasl_plaintext.plain.sasl.jaas.config': 'org.apache.kafka.common.security.plain.PlainLoginModule required user_anna="secret";'})
    node.start()
    return address


def verdicts() -> None:
    """A service works on Apache Kafka 4 if and only if the report says ok."""
    expect(harness.Apache.release.startswith('4.'), '$ORACLE_VERSION must name a release of Kafka 4')
    harness.Apache.prepare()
    worked = {}
    for node in (harness.Odradek(os.path.join(HOME, 'odradek'), {'odradek.test.report.dir': HOME}), harness.Apache(os.path.join(HOME, 'apache'))):
        sasl_bootstrap = start_with_sasl(node)
        worked[node.name] = run_services(node.bootstrap, SERVICES, sasl_bootstrap)
        node.stop()
    said = verdicts_of(json.loads(Path(HOME, 'broker-1.json').read_text()))
    names = {f'{service}-{version}' for service in SERVICES for version in PYTHONS} - BROKEN
    for name in sorted(names):
        print(f'  {name:26} {said.get(name, "-"):8} {"works" if name in worked["apache"] else "fails"} on Apache Kafka {harness.Apache.release}')
    expect(worked['odradek'] == names, 'these fail on Odradek: %s', sorted(names - worked['odradek']))
    wrong = sorted(name for name in names if said.get(name) != ('ok' if name in worked['apache'] else 'refused'))
    expect(not wrong, 'the verdict is wrong for %s', wrong)


def old_release() -> None:
    """Clients that use old versions only because the broker offers no others are not refused."""
    with started('dev', '--memory', '--test', '--as-version', '0.10.2') as ((bootstrap,), _):
        odradek('report', 'start', '-b', bootstrap)
        worked = run_services(bootstrap, ['producer-default', 'consumer-default'])
        odradek('reset', '-b', bootstrap)
        report = report_of(bootstrap)
        expect(len(worked) == len(report['clients']) == 6 and verdicts_of(report) == dict.fromkeys(worked, 'unknown'), 'after a reset: %s', report)
        expect('`kafka-python 3.0.13`' in odradek('report', '-b', bootstrap, '-o', 'markdown'), 'the refused ApiVersions names the software')
        odradek('report', 'clear', '-b', bootstrap)
        expect('No client was recorded' in odradek('report', '-b', bootstrap), 'the report is not cleared')


def rows_after(producers: Sequence[str], *options: str) -> list[tuple[str | None, str]]:
    """The software's version and the verdict of each row. A producer is a version of kafka-python, and perhaps the parts of its api_version."""
    Path(HOME, 'producer.py').write_text(PRODUCER)
    pythons = PYTHONS | PROBING_ONCE
    script = '\n'.join(f'{pythons[version]} producer.py {pin}' for version, _, pin in (producer.partition(' ') for producer in producers))
    report = json.loads(odradek('run', '--report=json', '--set', 'odradek.create.topics=orders:3', *options, '--', 'sh', '-ec', script))
    return [(client['software_version'], client['verdict']) for client in report['clients']]


def one_row_for_each_client() -> None:
    """All these producers have the same client id."""
    rows = rows_after([*PROBING_ONCE, '2.0.2', '3.0.13'], '--as-version', '4.4')
    expect(rows == [(version, 'ok') for version in (None, *PROBING_ONCE, '3.0.13')], 'on one broker the rows are %s', rows)
    for version in (*PROBING_ONCE, '3.0.13'):
        for release in '1.1', '4.4':
            rows = rows_after([version], '--brokers', '3', '--as-version', release)
            expect(rows == [(version, 'ok')], 'on a cluster as %s the rows are %s', release, rows)
        rows = rows_after(['2.0.2 0 10 1', version, '2.0.2 0 10 1'])
        expect(rows == [(None, 'refused'), (version, 'ok')], 'beside an old producer the rows are %s', rows)


def ask_for_metadata(address: str, *versions: int) -> None:
    connection = raw_client.RawClient(int(address.rpartition(':')[2]))
    with connection.socket, contextlib.suppress(EOFError, ConnectionError):
        for version in versions:
            connection.call(raw_client.frame(3, version, 1, bytes(4)))


def status_of(url: str, method: str, body: bytes | None = None) -> int:
    try:
        with urllib.request.urlopen(urllib.request.Request(url, body, {'Content-Type': 'application/json'}, method=method), timeout=SECONDS):
            return 200
    except urllib.error.HTTPError as error:
        return error.code


def closed_connection() -> None:
    """The broker refuses an unknown version before any interceptor sees it, here on another shard."""
    with started('dev', '--memory', '--set', 'odradek.shards=2') as ((bootstrap,), _):
        odradek('report', 'start', '-b', bootstrap)
        ask_for_metadata(bootstrap, 1, 99)
        text = odradek('report', '-b', bootstrap)
        expect(re.search(r'(?s)raw +- +1 +1 +unknown.*CONNECTION_CLOSED: it asked for Metadata version 99', text), text)


def guards() -> None:
    with started('dev', '--memory') as (_, url):
        requests = [('', 'POST', b'{}'), ('', 'POST', b'{"recording": 1}'), ('?client=a', 'DELETE', None), ('/a', 'DELETE', None), ('', 'GET', None),
                    ('/evidence', 'GET', None), ('/evidence', 'DELETE', None)]
        statuses = [status_of(f'{url}/api/v1/report{path}', method, body) for path, method, body in requests]
        expect(statuses == [400, 400, 400, 404, 200, 200, 405], 'the statuses are %s', statuses)
    for options, status in ((['--set', 'odradek.test.faults=false'], 403), (['--secure'], 401)):
        with started('dev', '--data', f'data-{status}', *options) as (_, url):
            for path in '/api/v1/report', '/api/v1/report/evidence':
                expect(status_of(url + path, 'GET') == status, 'with %s the status of %s is not %d', options, path, status)


def killed_node() -> None:
    saved = Path(HOME, 'saved')
    saved.mkdir()
    with started('up', '3', '--data', 'cluster', '--set', f'odradek.test.report.dir={saved}') as (brokers, _):
        for address in brokers:
            ask_for_metadata(address, 1)
        deadline = time.monotonic() + SECONDS
        while 'Metadata' not in (saved / 'broker-2.json').read_text():
            expect(time.monotonic() < deadline, 'broker 2 does not save its report')
            time.sleep(0.01)
        for verb in ('kill', 'start'):
            odradek('up', verb, '2', '--port', brokers[0].rpartition(':')[2])
        ask_for_metadata(brokers[1], 1)
        report = report_of(brokers[1])
        expect([client['request_count'] for client in report['clients']] == [4], 'the merged report is %s', report)
        expect([broker['unclean_stops'] for broker in report['brokers']] == [0, 1, 0], 'the brokers are %s', report['brokers'])


def main() -> int:
    stories = {story.__name__: story for story in (old_release, one_row_for_each_client, closed_connection, guards, killed_node, *finding_stories.STORIES, verdicts)}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('--python', action='append', required=True, metavar='VERSION=PYTHON')
    parser.add_argument('--python-that-probes-once', action='append', required=True, metavar='VERSION=PYTHON')
    parser.add_argument('names', nargs='*', metavar='STORY', default=list(stories))
    options = parser.parse_args()
    if unknown := set(options.names) - set(stories):
        parser.error(f'no story {", ".join(unknown)}; there are {", ".join(stories)}')
    PYTHONS.update(each.split('=', 1) for each in options.python)
    PROBING_ONCE.update(each.split('=', 1) for each in options.python_that_probes_once)
    harness.Odradek.prepare()
    harness.end_all_on_signals()
    harness.claim_empty(HOME)
    tally = harness.Tally()
    for name in options.names:
        tally.run(stories[name])
    return tally.close()


harness.run(main)
