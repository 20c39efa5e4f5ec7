"""Damages files under running brokers, and watches their metrics and files. No consumer reads before the repair."""
import json
import os
from pathlib import Path

import harness
from harness import expect, run_program, wait_until
from monitored import Monitored

HOME = Path(harness.ROOT, 'build/compat/scrub')
RECORDS = ''.join(f'{number % 50}:{number:01000}\n' for number in range(2500))
FAST = 32 << 20
SECONDS = 90


def flip(path: Path, *positions: int) -> None:
    with path.open('r+b') as file:
        for position in positions:
            os.pwrite(file.fileno(), bytes([os.pread(file.fileno(), 1, position)[0] ^ 1]), position)


class Brokers(Monitored):
    def __init__(self) -> None:
        super().__init__(harness.Odradek, str(HOME), {
            **harness.REPLICATED, 'odradek.scrub.interval.ms': 300, 'log.segment.bytes': 1 << 20, 'log.cleaner.backoff.ms': 100,
            'log.retention.check.interval.ms': 100, 'log.segment.delete.delay.ms': 0})

    def of_node(self, number: int, properties: dict[str, object]) -> dict[str, object]:
        return {**super().of_node(number, properties), 'log.dirs': f'{HOME}/{number}/data,{HOME}/{number}/more'}

    def tool(self, name: str, *arguments: str) -> None:
        harness.odradek(name, *arguments, '--bootstrap-server', self.bootstrap, seconds=SECONDS)

    def create(self, topic: str, replicas: str = '1:2:3', config: str = 'cleanup.policy=delete') -> None:
        self.tool('kafka-topics', '--create', '--topic', topic, '--replica-assignment', replicas, '--config', config)
        self.produce(topic)

    def produce(self, topic: str) -> None:
        run_program('kcat', '-P', '-b', self.bootstrap, '-t', topic, '-K:', '-X', 'batch.num.messages=20', '-X', 'enable.idempotence=true', text=RECORDS)

    def set_rate(self, rate: int) -> None:
        self.tool('kafka-configs', '--alter', '--entity-type', 'brokers', '--entity-default', '--add-config', f'odradek.scrub.bytes.per.second={rate}')

    def samples(self, number: int, name: str, **labels: str) -> list[float]:
        values = self.values('odradek_' + name, number, **labels)
        expect(values, f'the metric odradek_{name} is missing')
        return values

    def metric(self, number: int, name: str, **labels: str) -> float:
        return sum(self.samples(number, name, **labels))

    def await_whole_pass(self) -> None:
        def passes() -> list[float]:
            return [count for number in self.nodes for count in self.samples(number, 'scrub_passes_total')]
        before = passes()
        wait_until('a pass over each log directory', lambda: all(now >= then + 2 for now, then in zip(passes(), before, strict=True)), SECONDS)

    def await_repair(self, number: int, topic: str) -> None:
        def content(node: int) -> bytes:
            return b''.join(path.read_bytes() for path in segments(node, topic))
        wait_until(f'{topic} on broker {number} is repaired', lambda: content(number) == content(3), SECONDS)
        self.tool('cluster', 'health', '--wait', '60s')
        expect(run_program('kcat', '-C', '-b', self.bootstrap, '-t', topic, '-K:', '-e', '-X', 'check.crcs=true').stdout == RECORDS, f'{topic} lacks records')


def segments(number: int, topic: str) -> list[Path]:
    return sorted(HOME.glob(f'{number}/*/{topic}-0/*.log'))


def check_no_false_alarm(brokers: Brokers) -> None:
    brokers.await_whole_pass()  # at the default rate
    brokers.set_rate(FAST)
    topics = {'compacted': 'cleanup.policy=compact', 'expiring': 'retention.bytes=1000000'}
    for topic, config in topics.items():
        brokers.create(topic, config=config)
    for directory in ('data', 'more', 'data'):
        move = {'topic': 'expiring', 'partition': 0, 'replicas': [1, 2, 3], 'log_dirs': [f'{HOME}/{number}/{directory}' for number in (1, 2, 3)]}
        (HOME / 'move.json').write_text(json.dumps({'version': 1, 'partitions': [move]}))
        brokers.tool('kafka-reassign-partitions', '--execute', '--additional', '--reassignment-json-file', str(HOME / 'move.json'))
        for topic in topics:
            brokers.produce(topic)
    wait_until('a compaction', lambda: brokers.metric(1, 'cleaner_compactions_total'), SECONDS)
    brokers.await_whole_pass()
    brokers.tool('kafka-topics', '--delete', '--topic', '|'.join(topics))
    brokers.await_whole_pass()
    expect(not any(brokers.metric(number, 'scrub_findings_total') for number in brokers.nodes), 'a false alarm')


def check_damaged_follower(brokers: Brokers) -> None:
    brokers.create('flipped')
    first, *_, active = segments(2, 'flipped')
    flip(first, 500, 25_000, 700_000)
    flip(active, active.stat().st_size - 10)
    brokers.await_repair(2, 'flipped')
    expect(brokers.metric(2, 'damaged_batches_total') >= 3 and brokers.metric(2, 'repairs_total', kind='overwrite') >= 3, 'too few overwrites')
    expect(brokers.metric(2, 'suspect_marks_total') == 0, 'the follower was marked as suspect')


def check_lost_segments(brokers: Brokers) -> None:
    brokers.create('vanished')
    brokers.create('shrunk')
    segments(1, 'vanished')[-1].unlink()
    os.truncate(segments(2, 'shrunk')[1], 100_000)
    wait_until('two copies', lambda: all(brokers.metric(number, 'repairs_total', kind='copy') == 1 for number in (1, 2)), SECONDS)
    for number, topic in ((1, 'vanished'), (2, 'shrunk')):
        brokers.await_repair(number, topic)
        expect(brokers.metric(number, 'suspect_marks_total') == 1 and brokers.metric(number, 'suspect_replicas') == 0, 'other marks than one that is gone')


def check_only_replica(brokers: Brokers) -> None:
    brokers.create('alone', '3', 'min.insync.replicas=1')
    first, second, *_ = segments(3, 'alone')
    second.unlink()
    wait_until('a damaged replica', lambda: brokers.metric(3, 'damaged_replicas') == 1, SECONDS)
    harness.wait_for_log(brokers.nodes[3].launched, brokers.nodes[3].log, 'has vanished.*There is no other replica', 90)
    # The lost segment must not hide later findings.
    flip(first, 500_000)
    harness.wait_for_log(brokers.nodes[3].launched, brokers.nodes[3].log, r'alone-0 has a damaged batch at offset \d{3}, and no other', SECONDS)
    brokers.produce('alone')
    # librdkafka checks no checksums by default.
    done = run_program('kcat', '-C', '-b', brokers.bootstrap, '-t', 'alone', '-K:', '-e', code=None)
    expect(done.returncode != 0 and RECORDS.startswith(done.stdout) and 0 < len(done.stdout) < 500_000, f'other records than those before the damage: {done.stderr}')


def check_stop(brokers: Brokers) -> None:
    brokers.set_rate(1)
    expect(brokers.stop(), 'no clean stop within a pass')


def main() -> int:
    harness.end_all_on_signals()
    brokers = Brokers()
    brokers.start()
    brokers.tool('cluster', 'health', '--wait', '60s')
    return harness.run_cases((check_no_false_alarm, check_damaged_follower, check_lost_segments, check_only_replica, check_stop), brokers)


if __name__ == '__main__':
    harness.run(main)
