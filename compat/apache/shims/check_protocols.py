"""The tools on live consumer, share and streams groups: kafka-consumer-groups against Apache's, and what our other tools show and refuse."""
import os
import re
import struct
import subprocess
import time
import urllib.request
from collections.abc import Sequence

import check_shims
import harness
import raw_client

CONSUMER, SHARE, STREAMS = 68, 76, 88  # the keys of the heartbeats
MEMBERS = (('readers', CONSUMER), ('workers', SHARE), ('app', STREAMS))
NULL = b'\0'  # also: no tagged fields

# The members are silent while the tools run.
PROPERTIES = {'group.streams.initial.rebalance.delay.ms': 0, 'share.coordinator.state.topic.num.partitions': 1, 'offsets.topic.num.partitions': 1,
              **{f'group.{kind}.{name}': value for kind in ('consumer', 'share', 'streams')
                 for name, value in (('session.timeout.ms', 600000), ('max.session.timeout.ms', 600000), ('assignment.interval.ms', 0))}}

LIKE_APACHE = '''
--list --type --state
--list --type consumer
--describe --group readers
--describe --group readers --verbose
--describe --group readers --members
--describe --group readers --members --verbose
--describe --group readers --state --verbose
--describe --all-groups
--describe --group workers
--describe --group app
--reset-offsets --group readers --topic jobs --to-latest --execute
--reset-offsets --group workers --topic jobs --to-latest --execute
--reset-offsets --group app --topic jobs --to-latest --execute
--delete-offsets --group readers --topic jobs
--delete-offsets --group workers --topic jobs
--delete-offsets --group app --topic jobs
--delete --group readers --group workers --group app
'''

# A command, whether it succeeds, and a regular expression for its output.  Each group is at offset 1 of 3.
Step = tuple[str, bool, str]
WHILE_LIVE: list[Step] = [
    ('doctor --read-only', True, 'group protocols: classic, consumer, share, streams\n'),
    ('group list', True, r'app +Stable +streams +streams\nreaders +Stable +consumer +consumer\nworkers +Stable +share +share'),
    ('kafka-streams-application-reset --application-id app --force', False, "streams group 'app' is still active"),
    ('kafka-streams-application-reset --application-id readers', False, "'readers' is still active"),
    ('topic list', True, 'app-counts-changelog'),
    ('group delete-offsets workers -t jobs', False, 'is a share group'),
    ('group describe nope', False, 'not found'),
    *(step for group, _ in MEMBERS for step in (
        (f'group reset-offsets {group} --to end', False, 'only when it has no members'),
        (f'rpk group seek {group} --to end', False, ''),
        (f'group delete {group}', False, 'NON_EMPTY_GROUP'),
        (f'group members {group}', True, f'member-of-{group} .* jobs-0'),
        (f'rpk group describe {group}', True, f'jobs +0 +1 +0 +3 +2 +member-of-{group}'),
        (f'group describe {group}', True, f'jobs +0 +1 +3 +2 +member-of-{group}'))),
]
WHEN_EMPTY: list[Step] = [step for group, _ in MEMBERS for step in (
    (f'group reset-offsets {group} --shift-by 1', True, 'jobs +0 +2'),
    (f'group describe {group}', True, 'jobs +0 +2 +3 +1 +-'),
    (f'rpk group seek {group} --to start', True, 'jobs +0 +2 +0'),
    (f'group describe {group}', True, 'jobs +0 +0 +3 +3 +-'),
    (f'group delete {group}', True, 'deleted'),
    (f'group describe {group}', False, 'not found'))]


def text(value: str) -> bytes:
    return bytes([len(value) + 1]) + value.encode()


def array(*items: bytes) -> bytes:
    return bytes([len(items) + 1]) + b''.join(items)


def call(broker: harness.Odradek, key: int, version: int, body: bytes) -> bytes:
    """A flexible request, again while its coordinator is not ready.  Returns what follows the error code."""
    client = raw_client.RawClient(broker.port)
    give_up = time.monotonic() + 30
    with client.socket:
        while True:
            client.find_coordinator('any')
            response = client.call(raw_client.frame(key, version, 1, NULL + body + NULL))
            code = struct.unpack_from('>h', response, 5)[0]
            if code == 0:
                return bytes(response[7:])
            if code not in (14, 15, 16) or time.monotonic() > give_up:
                raise harness.BrokerError(f'API {key} fails with {code}: {response!r}')
            time.sleep(0.05)


def heartbeat(broker: harness.Odradek, group: str, key: int, epoch: int) -> int:
    """Returns the member's next epoch."""
    member = text(f'member-of-{group}')
    body, topics, timeout = text(group) + member + struct.pack('>i', epoch), array(text('jobs')), struct.pack('>i', 600000)
    if key == CONSUMER:
        body += NULL * 2 + timeout + topics + NULL * 2 + (NULL if epoch else array())
    elif key == SHARE:
        body += NULL + topics
    else:
        topology = b'\1' + struct.pack('>i', 0) + array(text('0') + topics + array() * 5 + NULL) + NULL
        body += struct.pack('>i', 0) + NULL * 2 + timeout + (b'\xff' + NULL * 3 if epoch else topology + array() * 3)
        body += text('process') + b'\xff' + NULL * 3 + b'\0'
    response = call(broker, key, 0 if key == STREAMS else 1, body)
    return int(struct.unpack_from('>i', response, 1 + max(response[1], 1))[0])  # behind a null message and the member id


def run(broker: harness.Odradek, line: str, stdin: str = '') -> 'subprocess.CompletedProcess[str]':
    return check_shims.run_line([broker.program], line.split(), stdin, {'ODRADEK_BOOTSTRAP': broker.bootstrap})


def start_groups(broker: harness.Odradek) -> None:
    for line in ('topic create jobs -p 1', 'topic create app-counts-changelog -p 1', 'produce jobs',
                 'group reset-offsets readers -t jobs --to 1', 'group reset-offsets app -t jobs --to 1'):
        run(broker, line, 'a\nb\nc\n').check_returncode()
    call(broker, 91, 0, text('workers') + array(text('jobs') + array(struct.pack('>iq', 0, 1) + NULL) + NULL))  # AlterShareGroupOffsets
    for group, key in MEMBERS:
        epoch, give_up = heartbeat(broker, group, key, 0), time.monotonic() + 30
        while 'jobs-0' not in run(broker, f'group members {group}').stdout:
            if time.monotonic() > give_up:
                raise harness.BrokerError(f'the member of {group} gets no partition')
            epoch = heartbeat(broker, group, key, epoch)


def take_steps(broker: harness.Odradek, steps: Sequence[Step]) -> list[tuple[str, str]]:
    results = []
    for line, succeeds, pattern in steps:
        done = run(broker, line)
        is_right = (done.returncode == 0) == succeeds and re.search(pattern, done.stdout + done.stderr)
        results.append((line, '' if is_right else f'exit code {done.returncode}: {done.stdout}{done.stderr}'))
    return results


def check_metrics(port: int) -> list[tuple[str, str]]:
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(f'http://127.0.0.1:{port}/metrics', timeout=20) as response:
        page = response.read().decode().split('\n')
    samples = [f'kafka_consumergroup_lag{{consumergroup="{group}",topic="jobs",partition="0"}} 2' for group, _ in MEMBERS]
    samples += [f'odradek_groups{{type="{kind}",state="Stable"}} 1' for kind in ('consumer', 'share', 'streams')]
    return [(sample, '' if sample in page else 'is not in /metrics') for sample in samples]


def compare_cases() -> tuple[int, int]:
    [http] = harness.free_ports(1)
    ours = check_shims.new_broker('protocols-for-ours', {**PROPERTIES, 'odradek.http.listener': f'127.0.0.1:{http}'})
    pair = [check_shims.new_broker('protocols-for-apache', PROPERTIES), ours]
    folders = [os.path.join(broker.home, 'cases') for broker in pair]
    cases = [check_shims.Case(number, 'kafka-consumer-groups --bootstrap-server {b} ' + line)
             for number, line in enumerate(LIKE_APACHE.strip().split('\n'))]
    try:
        for broker, folder in zip(pair, folders, strict=True):
            broker.start()
            os.makedirs(folder)
            start_groups(broker)
        passed, failed = check_shims.compare(cases, pair, folders)
        results = take_steps(ours, WHILE_LIVE) + check_metrics(http)
        for group, key in MEMBERS:
            heartbeat(ours, group, key, -1)
        own = check_shims.count(results + take_steps(ours, WHEN_EMPTY))
    finally:
        for broker in pair:
            broker.stop()
    return passed + own[0], failed + own[1]
