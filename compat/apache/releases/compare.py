#!/usr/bin/env python3
"""Starts a real release of Apache Kafka, and Odradek with odradek.as.version. Do they respond alike to the requests of responses.py?

Releases before 3.3 get a ZooKeeper. Closing line: `N passed, N failed`, a response each.
"""
import argparse
import collections
import os
import re
import time
from collections.abc import Iterator
from typing import Any

import facts
import harness
import records
import schema
from real_release import RealRelease
from responses import Responses

PROPERTIES = {'num.partitions': 1, 'offsets.topic.num.partitions': 1, 'transaction.state.log.num.partitions': 1}
# Each broker chooses these itself. Only whether they are set is compared.
CHOSEN = ('port', 'cluster_id', 'topic_id', 'member_id', 'leader', 'producer_id', 'finalized_features_epoch')
UNSET = (None, '', -1, '0' * 32)
# What is not emulated, as docs/reference/releases.md says: a pattern of "REQUEST FIELD: APACHE'S VALUE / OURS", and the release from which on it must be equal.
NOT_EMULATED = {
    'offsets in ZooKeeper': (r'Offset(Commit|Fetch) v0: ', '3.3'),
    'generation of a refused member': (r'JoinGroup .*generation_id: 0 / -1', '3.3'),
    'last stable offset of read_uncommitted': (r'Fetch .*last_stable_offset: -1 / ', '3.3'),
    'padding of converted records': (r'Fetch v[0-3]: .*part: \d+ / absent', '4.0'),
}


def advertised(node: harness.Node) -> dict[str, tuple[int, int]]:
    """The APIs for clients, with the versions that are served."""
    listed = Responses(node.port, {'ApiVersions': (0, 0)}, 0).exchange('ApiVersions', 0, {})['api_keys']
    versions = {schema.BY_KEY[api['api_key']].name: (api['min_version'], api['max_version']) for api in listed if is_for_clients(api['api_key'])}
    if versions['Fetch'][0] > 0:  # Kafka 4 advertises Produce from 0, and serves it from 3
        versions['Produce'] = 3, versions['Produce'][1]
    return versions


def is_for_clients(key: int) -> bool:
    """A broker with ZooKeeper also advertises what its controller sends to it."""
    return key in schema.BY_KEY and 'broker' in schema.BY_KEY[key].listeners


def fields(value: Any, path: str = '') -> Iterator[tuple[str, object]]:
    """The leaves of a response. Entries that have a name or a key are found by it, in any order."""
    name = path.rpartition('.')[2]
    if name == 'records':
        value = records.parse(value or b'')
    if isinstance(value, dict):
        for key, item in value.items():
            if not key.endswith('error_message'):
                yield from fields(item, f'{path}.{key}')
    elif isinstance(value, list) and value:
        for index, item in enumerate(value):
            if name != 'api_keys' or is_for_clients(item['api_key']):
                yield from fields(item, f'{path}[{item.get("name", item.get("api_key", index)) if isinstance(item, dict) else index}]')
    else:
        yield path, 'set' if name in CHOSEN and value not in UNSET else value


def excuse_for(difference: str, version: str) -> str | None:
    return next((name for name, (pattern, until) in NOT_EMULATED.items()
                 if facts.numbers(version) < facts.numbers(until) and re.match(pattern, difference)), None)


def compare(version: str, tally: collections.Counter[str]) -> None:
    ours = harness.Odradek(os.path.join(facts.HOME, 'odradek-' + version),
                           {**PROPERTIES, 'odradek.as.version': facts.minor_of(version), 'odradek.durability': 'relaxed'})
    apache = RealRelease(version, os.path.join(facts.HOME, 'apache-' + version), PROPERTIES)
    try:
        apache.start()
        ours.start()
        versions, now_ms = advertised(apache), int(time.time() * 1000)
        expected, found = (Responses(node.port, versions, now_ms).collect() for node in (apache, ours))
    finally:
        apache.kill()
        ours.stop()
    for request, response in expected.items():
        left, right = dict(fields(response)), dict(fields(found.get(request, 'not asked')))
        outcome = 'passed'
        for path in sorted({*left, *right}):
            theirs, own = left.get(path, 'absent'), right.get(path, 'absent')
            if theirs == own:
                continue
            difference = f'{request} {path}: {theirs} / {own}'
            if excuse := excuse_for(difference, version):
                tally[excuse] += 1
            else:
                outcome = 'failed'
                print(f'Apache Kafka {version} / Odradek: {difference}')
        tally[outcome] += 1


def main() -> int:
    known = facts.BY_MINOR
    parser = argparse.ArgumentParser(prog='./dev releases compare', description=__doc__)
    parser.add_argument('releases', nargs='*', default=['1.1', '3.9'], metavar='RELEASE', help=', '.join(known))
    options = parser.parse_args()
    if unknown := set(options.releases) - set(known):
        parser.error(f'no release {unknown.pop()}; there are {", ".join(known)}')
    harness.Odradek.prepare()
    tally: collections.Counter[str] = collections.Counter()
    for release in options.releases:
        compare(known[release], tally)
    passed, failed = tally.pop('passed', 0), tally.pop('failed', 0)
    print('not emulated: ' + (', '.join(f'{name} {count}' for name, count in sorted(tally.items())) or 'nothing'))
    print(f'{passed} passed, {failed} failed')
    return 1 if failed else 0


if __name__ == '__main__':
    harness.run(main)
