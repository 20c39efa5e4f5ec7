#!/usr/bin/env python3
"""Checks that the tables of releases in cluster/config say what the jars of Apache Kafka on Maven Central say; --write makes it so."""
import argparse
import difflib
import math
import os
import re
import sys
import textwrap

from config_table import config_table
from facts import Facts, minor_of, read_facts, ROOT
import schema

FOLDER = os.path.join(ROOT, 'cluster', 'config')
# Defaults that have changed and that clients notice.
NOTICED = ('delete.topic.enable', 'group.consumer.migration.policy', 'group.coordinator.rebalance.protocols', 'group.initial.rebalance.delay.ms',
           'group.max.session.timeout.ms', 'group.share.partition.max.record.locks', 'log.message.timestamp.after.max.ms', 'message.max.bytes', 'offsets.retention.minutes',
           'replica.lag.time.max.ms', 'transaction.abort.timed.out.transaction.cleanup.interval.ms',
           'transaction.partition.verification.enable', 'unclean.leader.election.enable')
# How releases behaved before they had the property, where its first default changed that.
BEFORE_IT_EXISTED = {'transaction.partition.verification.enable': 'false', 'group.initial.rebalance.delay.ms': '0'}  # KIP-890, KIP-134
# The beginnings of all others that have changed. One that is in neither list fails the run.
IGNORED = (
    'inter.broker.protocol.version', 'log.message.format.version',  # the versions of the APIs imply them
    'group.consumer.assignors', 'listener.security.protocol.map',  # other words for the same
    'ssl.enabled.protocols', 'ssl.protocol',  # they depend on the JVM
    'group.coordinator.append.linger.ms', 'group.coordinator.new.enable', 'group.coordinator.threads', 'metadata.max.retention.bytes', 'metric.reporters',
    'num.recovery.threads.per.data.dir', 'remote.log.', 'share.coordinator.append.linger.ms', 'socket.connection.setup.', 'zookeeper.')  # inside the cluster
HEAD = '''// Written by `./dev releases --write` from the jars of Apache Kafka on Maven Central.  Do not edit.
//
// The APIs are those of a broker's listener: with ZooKeeper up to 3.2, with KRaft from 3.3 on.
#include "cluster/config/releases.h"

namespace cluster::config {
namespace {

// clang-format off
constexpr Release kReleases[] = {
'''
TAIL = '''};
// clang-format on

}  // namespace

std::span<const Release> releases() {
  return kReleases;
}

}  // namespace cluster::config
'''
Column = dict[str, str]


def first_defaults(releases: dict[str, Facts]) -> Column:
    """A release that lacks a property behaves as the first one that has it, but for BEFORE_IT_EXISTED."""
    first: Column = {}
    for version, facts in releases.items():
        for name, value in facts.defaults.items():
            if first.setdefault(name, value) != value and name not in NOTICED and not name.startswith(IGNORED):
                sys.exit(f'{version} changes the default of {name} to {value}: add it to NOTICED or IGNORED in {__file__}')
    return {name: BEFORE_IT_EXISTED.get(name, first[name]) for name in NOTICED}


def range_of(validator: str) -> tuple[float, float]:
    if validator.startswith('The default value of -1 means'):  # of thread pools in 3.9
        return -1, math.inf
    if not validator:
        return -math.inf, math.inf
    found = re.fullmatch(r'\[(-?[\d.]+),\.\.\.(?:,(-?[\d.]+))?\]', validator)
    if not found:
        sys.exit(f'the validator {validator} is no range: teach it to range_of in {__file__}')
    return float(found[1]), float(found[2] or math.inf)


def wider_limits(facts: Facts, newest: Facts) -> Column:
    """The ranges of numbers in which the release accepts more than the newest one. A node.id of -1 only meant that it is not set."""
    limits: Column = {}
    for (scope, name), (kind, today) in sorted(newest.validators.items()):
        then = facts.validators.get((scope, name), (kind, today))[1]
        if then == today or kind not in ('SHORT', 'INT', 'LONG', 'DOUBLE') or name == 'node.id':
            continue
        (low, high), (low_today, high_today) = range_of(then), range_of(today)
        if low < low_today or high > high_today:
            limits[name] = '..'.join('' if math.isinf(limit) else f'{limit:.15g}' for limit in (low, high))
    return limits


def columns(facts: Facts, defaults_before: Column) -> list[Column]:
    apis = {schema.BY_KEY[key].name: f'{low}-{high}' for key, (low, high) in sorted(facts.apis.items())
            if key in schema.BY_KEY and 'broker' in schema.BY_KEY[key].listeners}
    features = {name: '-'.join(map(str, levels)) for name, levels in sorted(facts.features.items())}
    return [apis, features, {name: facts.defaults.get(name, before) for name, before in defaults_before.items()}]


def literal(before: Column, now: Column) -> str:
    words = [f'{name}={now.get(name, "")}' for name in {**now, **before} if now.get(name) != before.get(name)]
    return '"' + ' "\n     "'.join(textwrap.wrap(' '.join(words), 90, break_on_hyphens=False, break_long_words=False)) + '"'


def table(releases: dict[str, Facts]) -> str:
    rows = []
    defaults = first_defaults(releases)
    before: list[Column] = [{}, {}, {}, {}]
    newest = list(releases.values())[-1]
    for version, facts in releases.items():
        now = [*columns(facts, defaults), wider_limits(facts, newest)]
        cells = ',\n     '.join(map(literal, before, now, strict=True)).replace('"",\n     ""', '"", ""')
        rows.append(f'    {{"{minor_of(version)}",  // {version}\n     {cells}}},\n')
        before, defaults = now, now[2]
    return HEAD + ''.join(rows) + TAIL


def main() -> None:
    parser = argparse.ArgumentParser(prog='./dev releases', description=__doc__)
    parser.add_argument('--write', action='store_true')
    options = parser.parse_args()
    releases = read_facts()
    for name, derived in ('release_table.cc', table(releases)), ('release_config_table.cc', config_table(releases)):
        path = os.path.join(FOLDER, name)
        if options.write:
            with open(path, 'w') as file:
                file.write(derived)
        with open(path) as file:
            written = file.read()
        if written != derived:
            sys.stdout.writelines(difflib.unified_diff(written.splitlines(True), derived.splitlines(True), path, 'the jars'))
            sys.exit(f'{name} differs from the jars: ./dev releases --write')
    print(f'the tables agree with the jars of {len(releases)} releases')


if __name__ == '__main__':
    main()
