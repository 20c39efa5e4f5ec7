"""What is measured once: starts, an idle broker, many partitions, what a kill -9 costs, readers and retention beside a producer."""
import contextlib
import os
import shutil
import statistics
import time

import load
import machine
import rivals
from measure import Row
from workloads import FIXED, KEPT, LEFT_TO_FLUSH, MIB, ON_THREE, RECYCLED, Goal

GIB = 1 << 30
A_TENTH = 'a tenth of the size'
# Retention is looked for as often as it is by default: an idle broker is measured, not the workloads' setting.
SELDOM = {'log.retention.check.interval.ms': 300000}


@contextlib.contextmanager
def fresh(kind, name, started=True, properties=()):
    """A broker on an empty directory; both are gone behind it."""
    broker = rivals.Apache(name, properties) if kind == 'apache' else rivals.Odradek(name, 'relaxed', properties)
    broker.prepare()
    broker.format()
    try:
        if started:
            broker.start()
        yield broker
    finally:
        discard(broker)


@contextlib.contextmanager
def fresh_three(kind, name, properties):
    cluster = rivals.Three(kind, name, properties)
    cluster.prepare()
    try:
        cluster.start()
        yield cluster
    finally:
        for node in cluster.nodes.values():
            discard(node)


def discard(broker):
    broker.kill()
    shutil.rmtree(broker.data, ignore_errors=True)


def per_broker(kinds, measure):
    """figures of each, as measure(kind) says."""
    found = {kind: measure(kind) for kind in kinds}
    return found['odradek'], found.get('apache', {})


def below_apache(divisors: dict[str, float]) -> list[Goal]:
    return [Goal(figure, 'apache', 1 / divisor) for figure, divisor in divisors.items()]


def start(kinds, quick):
    """From exec to the first acknowledged produce on an empty directory, the topic's creation included."""
    def measure(kind):
        times = []
        for _ in range(2 if kind == 'apache' or quick else 5):
            with fresh(kind, 'start-' + kind, started=False) as broker:
                times.append(rivals.seconds_to_produce(broker, 'first', create=True) * 1000)
        return {'start': statistics.median(times)}
    yield Row('start', 'start', *per_broker(kinds, measure), goals=below_apache({'start': 45}), note='ms from exec to the first acknowledged produce')


def processor_seconds(broker):
    return sum(machine.thread_seconds(pid) for pid in broker.pids)


def rest(kinds, name, prepare, settle_seconds, seconds, make=fresh):
    """What brokers cost that are left alone, side by side: each one's share of a core, memory, and what prepare(broker) found."""
    with contextlib.ExitStack() as stack:
        brokers = {kind: stack.enter_context(make(kind, '%s-%s' % (name, kind), properties=SELDOM)) for kind in kinds}
        found = {kind: prepare(broker) for kind, broker in brokers.items()}
        time.sleep(settle_seconds)
        before, began = {kind: processor_seconds(broker) for kind, broker in brokers.items()}, time.monotonic()
        time.sleep(seconds)
        for kind, broker in brokers.items():
            used = processor_seconds(broker) - before[kind]
            found[kind].update({'idle CPU': used / (time.monotonic() - began) * 100, 'RSS': sum(map(machine.resident_mib, broker.pids))})
    return found['odradek'], found.get('apache', {})


def idle(kinds, quick):
    ours, theirs = rest(kinds, 'idle', lambda broker: {}, 2 if quick else 8, 4 if quick else 10)
    yield Row('idle', 'RSS', ours, theirs, goals=below_apache({'RSS': 10, 'idle CPU': 35}), note='empty; CPU in % of a core')


def partitions(kinds, quick):
    """10,000 partitions: created and led, then left alone."""
    def create(broker):
        # Kafka takes less than 10,000 in one request.
        return {'create': sum(load.run(broker, 'create --partitions 1000', 'many-%d' % number)['seconds'] for number in range(10))}
    ours, theirs = rest(kinds, 'partitions', create, 40, 10)  # until the first checkpoints are written
    yield Row('partitions-10000', 'create', ours, theirs, goals=below_apache({'create': 8, 'RSS': 5, 'idle CPU': 13}), note='s until all are led')


def three_idle(kinds, quick):
    """Three nodes with 1,000 partitions, each of which has a copy on every node, left alone."""
    ours, theirs = rest(kinds, 'three-nodes-idle', lambda cluster: {'create': load.run(cluster, 'create --partitions 1000' + ON_THREE, 'many')['seconds']},
                        20, 10, fresh_three)
    yield Row('three-nodes-idle', 'RSS', ours, theirs, goals=below_apache({'RSS': 6, 'idle CPU': 34}), note='of all nodes; CPU in % of a core')


def leader_killed(kinds, quick):
    """kill -9 of the leader of 10,000 partitions: until the next leader answers for each."""
    def measure(kind):
        with fresh_three(kind, 'three-nodes-killed-' + kind, SELDOM) as cluster:
            # Not the active controller, or the next controller's election would be measured by chance.
            leader, next_leader, controller = rivals.with_controller_last(cluster)
            replicas = ' --replicas ' + ','.join(str(node.properties['node.id']) for node in (leader, next_leader, controller))
            for number in range(10):
                load.run(leader, 'create --partitions 1000' + replicas, 'many-%d' % number)
            time.sleep(10)
            began = time.monotonic()
            leader.kill()
            for number in range(10):
                load.run(next_leader, 'create --partitions 1000', 'many-%d' % number)  # the topic is there: waits for its leaders
            return {'new leaders': time.monotonic() - began}
    yield Row('three-nodes-killed', 'new leaders', *per_broker(kinds, measure), ratio_to_reach=3 if 'apache' in kinds else 0,
              note='s until each of 10,000 partitions has its next leader')


def killed(name, gib, count, goal):
    """kill -9 with so much in so many partitions, and again the first produce."""
    def measurement(kinds, quick):
        def measure(kind, gib=gib):
            with fresh(kind, name + '-' + kind) as broker:
                written = load.run(broker, 'produce --batch-bytes 100000 --connections 4 --depth 5 --partitions %d --requests %d --seconds 300 --warm-up 0' % (
                    count, int(gib * GIB / 100000)), 'killed', {'segment.bytes': GIB})
                broker.kill()
                seconds = rivals.seconds_to_produce(broker, 'killed', create=False)
                checked = load.run(broker, 'check --fetch-bytes 1048576 --partitions %d' % count, 'killed')
                if checked['mib'] < written['mib_per_s'] * written['seconds'] * 0.9999:
                    raise load.LoadError('%s has %g MiB left of %g' % (kind, checked['mib'], written['mib_per_s'] * written['seconds']))
                return {'restart': seconds * 1000}
        references = {A_TENTH: measure('odradek', gib / 10)} if goal.of == A_TENTH else {}
        yield Row(name, 'restart', *per_broker(['odradek'] if references else kinds, measure), goals=[goal], references=references,
                  note='ms from exec to the first acknowledged produce, %g GiB in %d partitions' % (gib, count))
    return measurement


def catch_up(kinds, quick):
    """A reader of what left the page cache long ago, and a producer at 20 MiB/s whose latency must not show it."""
    def measure(kind):
        with fresh(kind, 'catch-up-' + kind) as broker:
            fetch = 'fetch --batch-bytes 100000 --fetch-bytes 1048576 --fill-bytes %d --depth 1 --warm-up 0 --seconds 60 --passes 1' % (2 * GIB)
            load.run(broker, fetch, 'old', KEPT)  # fills it
            os.sync()  # or the disk would write that beside what is measured
            produce = 'produce --batch-bytes 20000 --rate 1000 --seconds %d --warm-up 1'
            alone = load.run(broker, produce % 3, 'new', RECYCLED)
            # The generator reads the log once to learn what to ask for; only then the cache is emptied.
            rates = []
            for _ in range(2):
                reader = load.background(broker, fetch + ' --wait', 'old', KEPT)
                if reader.stdout.readline().strip() != 'ready':
                    raise load.LoadError(reader.stderr.read())
                rivals.drop_from_cache(broker.data)
                beside = load.background(broker, produce % 2, 'new', RECYCLED)
                time.sleep(1.2)
                rates.append(load.finish(reader)['mib_per_s'])
                beside = load.finish(beside)
            return {'MiB/s': statistics.median(rates), 'p99': beside['p99_us'], 'p99 alone': alone['p99_us']}
    yield Row('catch-up', 'MiB/s', *per_broker(kinds, measure), goals=[Goal('MiB/s', 'apache', 1.8), Goal('p99', 'apache', 1 / 1.9)],
              note="cold; p99 is the producer's")


def share_slower(some, others):
    """Of all pairs of a run among `some` and one among `others`: how many have the slower one in `some`.  Half is chance."""
    return sum(one > other for one in some for other in others) / (len(some) * len(others)) * 100


def retention(kinds, quick):
    """64 MiB segments deleted under 500 MiB/s of produce: the producer's p99.9 with and without.

    That is one or two moments of a run, so single runs say little. Each has a broker of its own: a topic that nothing is deleted from leaves
    gigabytes to the disk, and of its memory that the next one must be given first. The very first one is not counted for the same reason."""
    def measure(kind):
        def p999(kept):
            with fresh(kind, 'retention-' + kind) as broker:
                produce = 'produce --batch-bytes 100000 --connections 2 --rate 5243 --seconds 3 --warm-up 1'
                configs = {**RECYCLED, **(LEFT_TO_FLUSH if kind == 'apache' else {}), 'retention.bytes': kept}
                row = load.run(broker, produce, 'tweets', configs)
            os.sync()
            return row['p999_us']
        if kind == 'odradek':
            p999(-1)
        runs = {128 * MIB: [], -1: []}
        for number in range(2 if kind == 'apache' else 5):
            for kept in list(runs) if number % 2 == 0 else list(runs)[::-1]:
                runs[kept].append(p999(kept))
        deleting, keeping = runs.values()
        return {'p99.9': statistics.median(deleting), 'p99.9 without': statistics.median(keeping), 'slower': share_slower(deleting, keeping)}
    # Of five and five equal runs, one time in twenty more than 80 % of the pairs say "slower".
    yield Row('retention', 'p99.9', *per_broker(kinds, measure), goals=[Goal('slower', FIXED, 80)],
              note='us; slower: of pairs of a run with retention and one without; half is chance')


MEASUREMENTS = {
    'start': start, 'idle': idle, 'partitions-10000': partitions,
    'kill-9': killed('kill-9', 3.5, 1000, Goal('restart', 'apache', 1 / 26)),
    'kill-9-10GiB-10': killed('kill-9-10GiB-10', 10, 10, Goal('restart', A_TENTH, 10)),
    'kill-9-10GiB-1000': killed('kill-9-10GiB-1000', 10, 1000, Goal('restart', A_TENTH, 10)),
    'catch-up': catch_up, 'retention': retention, 'three-nodes-idle': three_idle, 'three-nodes-killed': leader_killed,
}
QUICK = ('start', 'idle')
