"""The results of `./dev bench durable`, and the order of its runs."""
import json
import os
import statistics
from collections.abc import Iterator, Mapping, Sequence
from typing import NamedTuple

DELAYS_MS = {'plain': 0, 'slow': 2}
MEASURES = ('latency', 'reader', 'speed')
CONTESTANTS = ('fsync', 'other', 'relaxed', 'apache')
SYNCING = ('fsync', 'other')  # The rest do not wait for syncs, so they run on the plain disk only.
RECORD_BYTES = 1000
RATE = 2000
FIGURES_OF = {'latency': ('p50_ms', 'p99_ms', 'broker_cores', 'machine_cores'), 'reader': ('p99_alone_ms', 'p99_ms'), 'speed': ('records_per_s',)}

Figures = dict[str, float]


class Case(NamedTuple):
    client: str
    nodes: int
    partitions: int
    disk: str


class Key(NamedTuple):
    case: Case
    measure: str
    contestant: str


class Result(NamedTuple):
    """`program` names what was measured, and `began` the start of the invocation that did it."""
    runs: list[Figures]
    program: str
    machine: str
    began: str
    seconds: float = 0  # of each run

    def median(self, figure: str) -> float:
        return statistics.median(run[figure] for run in self.runs)


Results = dict[Key, Result]


class Row(NamedTuple):
    """One figure of one case."""
    case: Case
    measure: str
    figure: str
    values: Mapping[str, float]  # by contestant


def key_of(case: Case, measure: str, contestant: str) -> Key:
    return Key(case if contestant in SYNCING else case._replace(disk='plain'), measure, contestant)


def schedule(cases: Sequence[Case], measure: str, contestants: Sequence[str], rounds: int) -> list[Key]:
    """Alternating runs: A B C, C B A, and so on. Only brokers that sync run beside a reader."""
    keys = list(dict.fromkeys(key_of(case, measure, name) for case in cases for name in contestants if measure != 'reader' or name in SYNCING))
    return [key for number in range(rounds) for key in (keys[::-1] if number % 2 else keys)]


def rows_of(results: Results, case: Case, measure: str) -> Iterator[Row]:
    found = {name: results[key] for name in CONTESTANTS if (key := key_of(case, measure, name)) in results}
    for figure in FIGURES_OF[measure] if found else ():
        yield Row(case, measure, figure, {name: result.median(figure) for name, result in found.items()})


def read_results(path: str) -> Results:
    if not os.path.exists(path):
        return {}
    with open(path) as file:
        return {Key(Case(**entry['case']), entry['measure'], entry['contestant']): Result(**entry['result']) for entry in json.load(file)}


def write_results(path: str, results: Results) -> None:
    entries = [{**key._asdict(), 'case': key.case._asdict(), 'result': result._asdict()} for key, result in sorted(results.items())]
    with open(path + '.new', 'w') as file:
        json.dump(entries, file, indent=1)
    os.replace(path + '.new', path)
