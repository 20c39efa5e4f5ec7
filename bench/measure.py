"""Alternating runs of one workload on both brokers: A B, B A, A B ..., and what they say together."""
import math
import statistics

import load
import rivals
from workloads import AT_LEAST, FIGURES, FIXED, Goal


class Row:
    """A line of the table.  ours and theirs: figure -> value, medians of the runs; only ours is always there."""

    def __init__(self, name, figure, ours, theirs, ratios=(), **rest):
        self.name, self.figure, self.ours, self.theirs, self.ratios = name, figure, ours, theirs, list(ratios)
        self.references = rest.pop('references', {})  # name -> figure -> value: what else goals compare with
        self.durability = rest.pop('durability', 'relaxed')
        self.bound = rest.pop('bound', '')
        self.others = rest.pop('others', 0.0)
        self.goals = [Goal(*goal) for goal in rest.pop('goals', ())]
        self.ratio_to_reach = rest.pop('ratio_to_reach', 0.0)
        self.runs = rest.pop('runs', [])
        self.note = rest.pop('note', '')
        if rest:
            raise TypeError('unknown %s' % sorted(rest))

    @property
    def ratio(self):
        if self.ratios:
            return statistics.median(self.ratios)
        ours, theirs = self.ours.get(self.figure), self.theirs.get(self.figure)
        return quotient(self.figure, ours, theirs) if ours and theirs else 0.0

    def reached(self, goal: Goal) -> float | None:
        """Odradek's figure over that of the goal's reference. None if that did not run."""
        reference = 1 if goal.of == FIXED else {**self.references, 'apache': self.theirs}.get(goal.of, {}).get(goal.figure)
        if reference is None:
            return None
        ours = self.ours.get(goal.figure, math.nan)
        return ours / reference if reference else math.inf * ours

    def missed(self) -> list[str]:
        """The figures whose goals are not reached."""
        def is_missed(goal: Goal) -> bool:
            ratio = self.reached(goal)
            return ratio is not None and not (ratio >= goal.factor if goal.figure in AT_LEAST else ratio <= goal.factor)
        return [goal.figure for goal in self.goals if is_missed(goal)] + (['ratio'] if self.ratio < self.ratio_to_reach else [])

    def as_json(self):
        return {'name': self.name, 'figure': self.figure, 'odradek': self.ours, 'apache': self.theirs, 'references': self.references, 'ratio': self.ratio,
                'ratios': self.ratios, 'durability': self.durability, 'bound': self.bound, 'others': self.others,
                'goals': self.goals, 'ratio_to_reach': self.ratio_to_reach, 'missed': self.missed(), 'note': self.note,
                'runs': self.runs}

    @classmethod
    def from_json(cls, row):
        rest = {key: row[key] for key in ('references', 'durability', 'bound', 'others', 'goals', 'ratio_to_reach', 'runs', 'note')}
        return cls(row['name'], row['figure'], row['odradek'], row['apache'], row['ratios'], **rest)


def quotient(figure, ours, theirs):
    """How much better ours is."""
    return ours / theirs if figure in AT_LEAST else theirs / ours


def figures_of(run):
    return {figure: run[key] for figure, (key, _, _) in FIGURES.items() if key in run and (run[key] or not figure.startswith('cpu/'))}


def medians(runs):
    rows = [figures_of(run) for run in runs]
    return {figure: statistics.median(row[figure] for row in rows) for figure in rows[0]}


def bottleneck(runs):
    """Whose core was the limit.  Throughput of a row that the broker does not bound is only what the client asked for."""
    client = statistics.median(run['client_cpu_share'] for run in runs)
    broker = statistics.median(run['broker_cpu_share'] for run in runs)
    if client >= 0.9:
        return 'client'
    return 'broker' if broker >= 0.9 else 'waiting'


def compare(workload, pair, pairs, seconds, warm_up):
    """pair: name -> broker; `odradek`, and perhaps `apache` and `ideal`.  warm_up: seconds before the first run of each."""
    runs = {name: [] for name in pair}
    ratios = []
    for number in range(pairs):
        order = list(pair) if number % 2 == 0 else list(pair)[::-1]
        for name in order:
            first = warm_up if name == 'apache' else warm_up / 2  # has no code to compile
            arguments = '%s --seconds %g --warm-up %g' % (workload.load, seconds, first if number == 0 else 0.5)
            with rivals.only(name, pair):
                runs[name].append(load.run(pair[name], arguments, workload.name, workload.topic_of(name)))
        if 'apache' in pair:
            ours, theirs = (figures_of(runs[name][-1]).get(workload.figure) for name in ('odradek', 'apache'))
            if ours and theirs:
                ratios.append(quotient(workload.figure, ours, theirs))
    for broker in pair.values():
        if 'produce' in workload.load:  # fast is not wrong
            partitions = workload.load.split('--partitions ')[1].split()[0] if '--partitions' in workload.load else '1'
            load.run(broker, 'check --fetch-bytes 1048576 --partitions ' + partitions, workload.name)
    found = {name: medians(runs[name]) for name in pair}
    return Row(workload.name, workload.figure, found['odradek'], found.get('apache', {}), ratios, references={'ideal': found.get('ideal', {})},
               durability=workload.durability, bound=bottleneck(runs['odradek']), goals=workload.goals,
               others=statistics.mean(run['others'] for run in runs['odradek']),
               ratio_to_reach=workload.ratio if 'apache' in pair else 0.0, runs=[{'broker': name, **run} for name in pair for run in runs[name]])
