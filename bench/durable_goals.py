"""The results of `./dev bench durable`, and the goals that Odradek has with odradek.durability=fsync."""
import json
import os
import statistics
from collections.abc import Iterator, Mapping, Sequence
from typing import NamedTuple, Optional

DELAYS_MS = {'plain': 0, 'slow': 2}
MEASURES = ('latency', 'reader', 'speed')
CONTESTANTS = ('fsync', 'other', 'relaxed', 'apache')
SYNCING = ('fsync', 'other')  # The rest do not wait for syncs, so they run on the plain disk only.
RECORD_BYTES = 1000
RATE = 2000
DISK_BOUND_SHARE = 0.8  # From this share of the measured bandwidth on, the disk counts as the limit.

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

    def median(self, figure: str) -> float:
        return statistics.median(run[figure] for run in self.runs)


Results = dict[Key, Result]


class Row(NamedTuple):
    """One figure of one case. `limit` is None if a figure that the goal needs was not measured."""
    case: Case
    measure: str
    figure: str
    values: Mapping[str, float]  # by contestant
    goal: str
    limit: Optional[float]
    slowed_by: float = 0  # of a p99: what bare syncs on the same disk add to that of `relaxed`, which waits for none

    def holds(self, contestant: str = 'fsync') -> Optional[bool]:
        if self.limit is None or contestant not in self.values:
            return None
        return self.values[contestant] >= self.limit if self.measure == 'speed' else self.values[contestant] <= self.limit

    def verdict(self) -> str:
        holds = self.holds()
        if holds and self.measure == 'speed' and self.values['fsync'] < self.values['apache']:
            return 'limited by the disk'
        if holds is False and self.limit is not None and self.slowed_by > 0 and self.values['fsync'] <= self.limit + self.slowed_by:
            return f'limited by the machine: bare syncs add {self.slowed_by:.1f} ms to relaxed'
        return {True: 'holds', False: 'MISSED', None: 'unknown'}[holds]


def key_of(case: Case, measure: str, contestant: str) -> Key:
    return Key(case if contestant in SYNCING else case._replace(disk='plain'), measure, contestant)


def schedule(cases: Sequence[Case], measure: str, contestants: Sequence[str], rounds: int) -> list[Key]:
    """Alternating runs: A B C, C B A, and so on. Only brokers that sync have a goal beside a reader."""
    keys = list(dict.fromkeys(key_of(case, measure, name) for case in cases for name in contestants if measure != 'reader' or name in SYNCING))
    return [key for number in range(rounds) for key in (keys[::-1] if number % 2 else keys)]


def rows_of(results: Results, case: Case, measure: str) -> Iterator[Row]:
    found = {name: results[key] for name in CONTESTANTS if (key := key_of(case, measure, name)) in results}
    if not found:
        return
    ours = next((found[name] for name in SYNCING if name in found), None)

    def values(figure: str) -> Figures:
        return {name: result.median(figure) for name, result in found.items()}

    def slowed_by_ms() -> float:
        relaxed = found.get('relaxed')
        if case.disk != 'plain' or not relaxed or 'p99_beside_syncs_ms' not in relaxed.runs[0]:
            return 0
        return relaxed.median('p99_beside_syncs_ms') - relaxed.median('p99_ms')

    if measure == 'latency':
        for figure, syncs in (('p50_ms', 2 if case.nodes == 1 else 3), ('p99_ms', 6)):
            goal = f'relaxed + {syncs} syncs' + (f' of {ours.median("sync_ms"):.2f} ms' if ours else '')
            limit = found['relaxed'].median(figure) + syncs * ours.median('sync_ms') if ours and 'relaxed' in found else None
            yield Row(case, measure, figure, values(figure), goal, limit, slowed_by_ms() if figure == 'p99_ms' else 0)
        for figure in ('broker_cores', 'machine_cores'):
            yield Row(case, measure, figure, values(figure), 'Apache', values(figure).get('apache'))
    elif measure == 'reader' and ours:
        alone = ours.median('p99_alone_ms')
        yield Row(case, measure, 'p99_beside_reader_ms', values('p99_ms'), f'twice the {alone:.1f} ms without', 2 * alone)
    elif measure == 'speed':
        goal, limit = 'Apache', values('records_per_s').get('apache')
        if ours:
            # All replicas are on the one disk.
            by_disk = ours.median('disk_mib_per_s') * (1 << 20) / RECORD_BYTES / case.nodes
            goal = f'Apache, or {DISK_BOUND_SHARE:.0%} of the disk\'s {by_disk:,.0f}'
            limit = None if limit is None else min(limit, DISK_BOUND_SHARE * by_disk)
        yield Row(case, measure, 'records_per_s', values('records_per_s'), goal, limit)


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
