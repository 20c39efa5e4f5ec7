"""The text of cluster/config/release_config_table.cc: the configs that releases of Apache Kafka have added and removed."""
import itertools
import json
import sys
from collections.abc import Callable, Iterator

from facts import Facts, minor_of

Key = tuple[str, str]  # scope and name
TEMPLATE = '''// Written by `./dev releases --write` from the jars of Apache Kafka on Maven Central.  Do not edit.
#include "cluster/config/release_configs.h"

namespace cluster::config {{
namespace {{

// clang-format off
constexpr AddedConfig kAddedConfigs[] = {{
{added}}};

constexpr RemovedConfig kRemovedConfigs[] = {{
{removed}}};
// clang-format on

}}  // namespace

std::span<const AddedConfig> added_configs() {{
  return kAddedConfigs;
}}

std::span<const RemovedConfig> removed_configs() {{
  return kRemovedConfigs;
}}

}}  // namespace cluster::config
'''


def row(scope: str, *cells: str) -> str:
    return f'    {{Scope::k{scope.title()}, {", ".join(cells)}}},\n'


def since(releases: dict[str, Facts], holds: Callable[[Facts], bool]) -> str:
    """The release from which on it holds without a break; empty if it does not hold in the newest one."""
    latest = list(itertools.takewhile(lambda version: holds(releases[version]), reversed(releases)))
    return minor_of(latest[-1]) if latest else ''


def added_row(releases: dict[str, Facts], key: Key) -> str:
    """Empty if the oldest release has the config as the newest one does."""
    scope, name = key
    known = since(releases, lambda facts: key in facts.validators)
    if known != next(minor_of(version) for version, facts in releases.items() if key in facts.validators):
        sys.exit(f'the {scope} config {name} was removed and added again: teach that to {__file__}')
    described = since(releases, lambda facts: key in facts.validators and key not in facts.internal)
    dynamic = since(releases, lambda facts: scope == 'broker' and name in facts.dynamic)
    if described == minor_of(next(iter(releases))) and not dynamic:
        return ''
    return row(scope, *map(json.dumps, (name, known, described, dynamic)))


def removed_rows(releases: dict[str, Facts], key: Key) -> Iterator[str]:
    """One for each run of releases that describe the config alike."""
    scope, name = key
    broker_name = name if scope == 'broker' else 'log.' + name

    def cells(version: str) -> tuple[str, str, str] | None:
        facts = releases[version]
        if key not in facts.validators or key in facts.internal:
            return None
        default = facts.defaults.get(broker_name)
        is_dynamic = scope == 'topic' or name in facts.dynamic
        return f'Type::k{facts.validators[key][0].title()}', 'kNull' if default is None else json.dumps(default), json.dumps(is_dynamic)

    for described, versions in itertools.groupby(releases, cells):
        run = [json.dumps(minor_of(version)) for version in versions]
        if described:
            yield row(scope, json.dumps(name), run[0], run[-1], *described)


def config_table(releases: dict[str, Facts]) -> str:
    current = set(list(releases.values())[-1].validators)
    removed = {key for facts in releases.values() for key in facts.validators} - current
    return TEMPLATE.format(added=''.join(added_row(releases, key) for key in sorted(current)),
                           removed=''.join(text for key in sorted(removed) for text in removed_rows(releases, key)))
