#!/usr/bin/env python3
"""For how long after its response has a request not taken effect on one real broker? cmd/broker/api/races/window_table.h is written from this."""
import argparse
import os
import statistics
import time
from collections.abc import Callable, Iterator
from typing import Any

import facts
import harness
import records
from compare import advertised, PROPERTIES
from real_release import RealRelease
from side import Side

SECONDS = 30
WARM_UP_ROUNDS = 5
TOPIC_ALREADY_EXISTS = 36


def lag_ms(has_happened: Callable[[], bool]) -> float:
    """When the first question was sent that has found it; 0 if that was the very first."""
    begun = asked = time.monotonic()
    while not has_happened():
        time.sleep(0.001)
        asked = time.monotonic()
        if asked - begun > SECONDS:
            raise SystemExit(f'a request has not taken effect after {SECONDS} s')
    return (asked - begun) * 1000


class Races:
    def __init__(self, side: Side) -> None:
        self.side = side
        self.transaction: dict[str, Any] = {'transactional_id': 'races', 'transaction_timeout_ms': 60_000}
        self.create('records')
        lag_ms(lambda: side.ask('FindCoordinator', 1, {'key': 'races', 'key_type': 1})['error_code'] == 0)

    def create(self, name: str, validate_only: bool = False) -> int:
        topic = {'name': name, 'num_partitions': 1, 'replication_factor': 1}
        return int(self.side.ask('CreateTopics', 4, {'topics': [topic], 'timeout_ms': SECONDS * 1000, 'validate_only': validate_only})['topics'][0]['error_code'])

    def is_listed(self, name: str, creates: bool = False) -> bool:
        return bool(self.side.ask('Metadata', 9, {'topics': [{'name': name}], 'allow_auto_topic_creation': creates})['topics'][0]['error_code'] == 0)

    def delete(self, name: str) -> None:
        self.side.ask('DeleteTopics', 4, {'topic_names': [name], 'timeout_ms': SECONDS * 1000})

    def stable_end(self) -> int:
        topics = [{'name': 'records', 'partitions': [{'partition_index': 0, 'timestamp': -1}]}]
        return int(self.side.ask('ListOffsets', 2, {'replica_id': -1, 'isolation_level': 1, 'topics': topics})['topics'][0]['partitions'][0]['offset'])

    def commit(self) -> int:
        """Returns the offset of its record."""
        lag_ms(lambda: self.side.ask('InitProducerId', 0, self.transaction)['error_code'] == 0)
        granted = self.side.ask('InitProducerId', 0, self.transaction)
        producer = {'transactional_id': 'races', 'producer_id': granted['producer_id'], 'producer_epoch': granted['producer_epoch']}
        added = {**producer, 'topics': [{'name': 'records', 'partitions': [0]}]}
        self.side.ask('AddPartitionsToTxn', 0, {'v3_and_below_' + name: value for name, value in added.items()})
        batch = records.batch({'records': [(None, b'v')], 'attributes': records.TRANSACTIONAL, 'producer_id': producer['producer_id'],
                               'epoch': producer['producer_epoch'], 'sequence': 0})
        data = [{'name': 'records', 'partition_data': [{'index': 0, 'records': batch}]}]
        response = self.side.ask('Produce', 3, {'transactional_id': 'races', 'acks': -1, 'timeout_ms': SECONDS * 1000, 'topic_data': data})
        produced = response['responses'][0]['partition_responses'][0]
        if error := produced['error_code'] or self.side.ask('EndTxn', 0, {**producer, 'committed': True})['error_code']:
            raise SystemExit(f'a transaction has failed with error {error}')
        return int(produced['base_offset'])

    def measure(self, number: int) -> Iterator[tuple[str, float]]:
        explicit, automatic = f'explicit-{number}', f'automatic-{number}'
        self.create(explicit)
        yield 'a topic of CreateTopics is unknown', lag_ms(lambda: self.is_listed(explicit))
        self.is_listed(automatic, creates=True)
        yield 'a topic of Metadata is unknown', lag_ms(lambda: self.is_listed(automatic))
        self.delete(explicit)
        yield 'a deleted topic is listed', lag_ms(lambda: not self.is_listed(explicit))
        lag_ms(lambda: self.create(explicit, validate_only=True) != TOPIC_ALREADY_EXISTS)
        self.delete(automatic)
        yield 'a deleted name is taken', lag_ms(lambda: self.create(automatic, validate_only=True) != TOPIC_ALREADY_EXISTS)
        offset = self.commit()
        yield 'a commit has no marker', lag_ms(lambda: self.stable_end() > offset)


def report(node: harness.Node, rounds: int) -> None:
    races = Races(Side(node, advertised(node)))
    measured = [dict(races.measure(number)) for number in range(WARM_UP_ROUNDS + rounds)][WARM_UP_ROUNDS:]
    for race in measured[0]:
        lags = [each[race] for each in measured if each[race] > 0]
        lengths = f', median {statistics.median(lags):.0f} ms, at most {max(lags):.0f} ms' if lags else ''
        print(f'  {race}: in {len(lags)} of {rounds} rounds{lengths}', flush=True)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('releases', nargs='*', default=['1.1', '2.8', '3.9', '4.4'], help='minor releases from 0.11.0 on')
    parser.add_argument('--rounds', type=int, default=40)
    options = parser.parse_args()
    for release in options.releases:
        version = facts.BY_MINOR[release]
        node = RealRelease(version, os.path.join(facts.HOME, 'races-' + version), PROPERTIES)
        try:
            node.start()
            print(version)
            report(node, options.rounds)
        finally:
            node.stop()
    return 0


if __name__ == '__main__':
    harness.run(main)
