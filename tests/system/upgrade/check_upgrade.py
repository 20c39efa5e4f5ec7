"""Data of an earlier format version opens whole: records on two disks, committed offsets, and committed, aborted and open transactions.
The features of groups stay off, until a start with odradek.raise.group.features.

Each archive beside this file has the directories of a broker that was stopped or killed, or that has lost power with records only in its journal.
`--write` makes them, with the program that ODRADEK names. Those of formats 4 and 5 are also opened with the marks that they have for damage.
One of format 3 is also opened with RocksDB's write-ahead log, which this build does not write.
"""
import argparse
import functools
import glob
import os
import re
import subprocess
import tarfile
import time
from collections.abc import Callable
from pathlib import Path

import harness
from confluent_kafka import Consumer, KafkaError, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic
from dev_data import start_dev
from harness import expect_equal

HERE = os.path.dirname(os.path.abspath(__file__))
HOME = os.path.join(harness.ROOT, 'build', 'compat', 'upgrade')
DISKS = ('data', 'data2')
PARTITIONS = range(4)
RECORDS = 50
DELETED = 7  # inside the first batch
COMMITTED = 20
JOURNALED = 10
SECONDS = 30
# Empty files, by partition.
MARKS_OF_FORMAT_4 = {'tweets-0': ['incomplete'], 'tweets-1': [f'{0:020}.untrusted'], 'tweets-2': ['incomplete', f'{COMMITTED:020}.untrusted'],
                     'table-0': [f'{2:020}.untrusted'], '__consumer_offsets-*': ['incomplete'], '__transaction_state-*': [f'{0:020}.untrusted']}
MARKS = {'4': MARKS_OF_FORMAT_4,
         '5': {'tweets-0': [f'{DELETED}-{RECORDS}-0.lost-segment.suspect'], 'tweets-1': [f'{COMMITTED}-{RECORDS}-0.damaged-batch.suspect']}}


def new_broker(name: str) -> harness.Odradek:
    home = os.path.join(HOME, name)
    return harness.Odradek(home, {
        'log.dirs': ','.join(os.path.join(home, disk) for disk in DISKS), 'offsets.topic.num.partitions': 2,
        'transaction.state.log.num.partitions': 2, 'log.index.size.max.bytes': 1024, 'log.retention.ms': -1, 'offsets.retention.minutes': 2**31 - 1})


def consumer(broker: harness.Node) -> Consumer:
    return Consumer({'bootstrap.servers': broker.bootstrap, 'group.id': 'readers', 'enable.auto.commit': False, 'enable.partition.eof': True,
                     'fetch.wait.max.ms': 10})


def new_consumer(bootstrap: str) -> Consumer:
    return Consumer({'bootstrap.servers': bootstrap, 'group.id': 'new', 'group.protocol': 'consumer', 'auto.offset.reset': 'earliest', 'log_level': 0})


def transactional(broker: harness.Node) -> Producer:
    producer = Producer({'bootstrap.servers': broker.bootstrap, 'transactional.id': 'writer', 'log_level': 0})
    producer.init_transactions(SECONDS)
    return producer


def begin(producer: Producer, value: str) -> None:
    producer.begin_transaction()
    producer.produce('table', key=value, value=value, partition=0)
    producer.flush(SECONDS)


def produce(broker: harness.Node, numbers: range) -> None:
    plain = Producer({'bootstrap.servers': broker.bootstrap, 'enable.idempotence': True, 'linger.ms': 500, 'log_level': 0})
    for partition in PARTITIONS:
        for number in numbers:
            plain.produce('tweets', value=str(number), partition=partition)
    plain.flush(SECONDS)


def write(broker: harness.Node, records: int) -> Producer:
    """Returns the producer of the open transaction."""
    admin = AdminClient({'bootstrap.servers': broker.bootstrap, 'log_level': 0})
    for done in admin.create_topics([NewTopic('tweets', len(PARTITIONS), 1), NewTopic('table', 1, 1, config={'cleanup.policy': 'compact'})]).values():
        done.result()
    produce(broker, range(records))
    for done in admin.delete_records([TopicPartition('tweets', partition, DELETED) for partition in PARTITIONS]).values():
        done.result()
    reader = consumer(broker)
    reader.commit(offsets=[TopicPartition('tweets', partition, COMMITTED) for partition in PARTITIONS], asynchronous=False)
    reader.close()
    producer = transactional(broker)
    begin(producer, 'committed')
    producer.commit_transaction(SECONDS)
    begin(producer, 'aborted')
    producer.abort_transaction(SECONDS)
    begin(producer, 'open')
    time.sleep(3)  # for the checkpoints and RocksDB
    return producer


def cut_power(broker: harness.Odradek) -> None:
    """Writes the last records, and takes them out of the segments: only the journal was synced."""
    sizes = {path: os.path.getsize(path) for path in glob.glob(os.path.join(broker.home, '*', 'tweets-*', '*.log'))}
    produce(broker, range(RECORDS - JOURNALED, RECORDS))
    broker.kill()
    for path, size in sizes.items():
        os.truncate(path, size)


def write_archives(version: str) -> None:
    has_journal = int(version.split('-')[0]) >= 3
    for end in ('stopped', 'killed', 'power-cut') if has_journal else ('stopped', 'killed'):
        broker = new_broker(end)
        broker.start()
        producer = write(broker, RECORDS - JOURNALED if end == 'power-cut' else RECORDS)
        if end == 'power-cut':
            cut_power(broker)
        else:
            broker.stop() if end == 'stopped' else broker.kill()
        del producer
        with tarfile.open(os.path.join(HERE, 'format-%s-%s.tar.xz' % (version, end)), 'w:xz') as archive:
            for disk in DISKS:  # RocksDB's own log has the paths of this machine
                archive.add(os.path.join(broker.home, disk), disk, filter=lambda entry: None if '/LOG' in entry.name else entry)


def new_home(name: str) -> str:
    home = os.path.join(HOME, name)
    harness.claim_empty(home)
    return home


def unpack(name: str, home: str) -> str:
    with tarfile.open(os.path.join(HERE, name)) as archive:
        archive.extractall(home)
    return home


def read(broker: harness.Node, topic: str, partition: int) -> list[str]:
    reader = consumer(broker)
    reader.assign([TopicPartition(topic, partition, -2)])
    values: list[str] = []
    while (message := reader.poll(SECONDS)) is not None and message.error() is None:
        values.append(message.value().decode())
    reader.close()
    if message is None or message.error().code() != KafkaError._PARTITION_EOF:
        raise harness.BrokerError('%s-%d was not read to its end' % (topic, partition))
    return values


def committed_offsets(broker: harness.Node) -> list[int]:
    reader = consumer(broker)
    offsets = reader.committed([TopicPartition('tweets', partition) for partition in PARTITIONS], SECONDS)
    reader.close()
    return [each.offset for each in offsets]


def group_features(program: str, bootstrap: str) -> list[int]:
    """The finalized levels of group.version, share.version and streams.version."""
    text = subprocess.run([program, 'kafka-features', '--bootstrap-server', bootstrap, 'describe'],
                          check=True, stdout=subprocess.PIPE, text=True, timeout=SECONDS).stdout
    levels = dict(re.findall(r'Feature: (\S+).*FinalizedVersionLevel: (\S+)', text))
    return [int(levels.get(name + '.version', 0)) for name in ('group', 'share', 'streams')]


def format_of(archive: str) -> str:
    return os.path.basename(archive).split('-')[1]


def add_marks(home: Path, version: str) -> None:
    for partition, names in MARKS[version].items():
        folders = list(home.glob(f'*/{partition}'))
        expect_equal(f'the archive has {partition}', bool(folders), True)
        for folder in folders:
            for name in names:
                (folder / name).touch()


def check_hint(broker: harness.Node) -> None:
    """However many clients need a feature that is off, the log has the command once."""
    for _ in range(2):
        refused = new_consumer(broker.bootstrap)
        refused.subscribe(['tweets'])
        message = refused.poll(SECONDS)
        expect_equal('a consumer group is refused', message is not None and message.error() is not None, True)
        refused.close()
    expect_equal('log lines with the command', Path(broker.log).read_text().count('upgrade --feature group.version=1'), 1)


def check(path: str, is_marked: bool) -> None:
    broker = new_broker(os.path.basename(path).split('.')[0] + ('-marked' if is_marked else ''))
    unpack(path, broker.home)
    if is_marked:
        add_marks(Path(broker.home), format_of(path))
    had_features = not os.path.basename(path).startswith('format-1-')
    table = ['committed']
    for start in ('first start', 'second start'):
        raises = start == 'second start'
        broker.configure({'odradek.raise.group.features': str(raises).lower()})
        broker.start()
        expect_equal('the features of groups are on', [level > 0 for level in group_features(broker.program, broker.bootstrap)], [raises or had_features] * 3)
        if not (raises or had_features):
            check_hint(broker)
        for partition in PARTITIONS:
            expect_equal('records', read(broker, 'tweets', partition), [str(number) for number in range(DELETED, RECORDS)])
        expect_equal('committed offsets', committed_offsets(broker), [COMMITTED] * len(PARTITIONS))
        producer = transactional(broker)  # aborts the open transaction
        begin(producer, start)
        producer.commit_transaction(SECONDS)
        table.append(start)
        deadline = time.monotonic() + SECONDS
        while (seen := read(broker, 'table', 0)) != table and time.monotonic() < deadline:
            time.sleep(0.05)  # the marker follows the response
        expect_equal('transactions', seen, table)
        expect_equal('a clean stop', broker.stop(), True)
        # The only replica has nothing to copy from, so it accepts its damage.
        expect_equal('marks', [mark for name in ('incomplete', '*.untrusted', '*.suspect') for mark in Path(broker.home).glob(f'*/*/{name}')], [])


def check_dev_raises_features() -> None:
    home = unpack('format-1-stopped.tar.xz', new_home('dev-features'))
    process, bootstrap = start_dev(harness.Odradek.program, home, 'current', 'log.dirs=' + ','.join(os.path.join(home, disk) for disk in DISKS))
    expect_equal('the features of groups are on', all(group_features(harness.Odradek.program, bootstrap)), True)
    harness.end_program(process)


def check_write_ahead_log() -> None:
    broker = new_broker('write-ahead-log')
    unpack('format-3-killed.tar.xz', broker.home)
    state = Path(broker.home, 'data/__cluster_metadata-0/coordinators')
    expect_equal("the group is in RocksDB's log", any(b'readers' in path.read_bytes() for path in state.glob('*.log')), True)
    # After a kill, a broker trusts the database only in the same folder, and if the machine has not restarted.
    (state / 'BOOT').write_text(Path('/proc/sys/kernel/random/boot_id').read_text() + f'{state.stat().st_ino}\n')
    for _ in range(2):
        broker.start()
        expect_equal('committed offsets', committed_offsets(broker), [COMMITTED] * len(PARTITIONS))
        expect_equal('the database or its rows are rebuilt', 'rebuilt' in Path(broker.log).read_text(), False)
        broker.kill()


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('--write', metavar='VERSION', help='write the archives of this format version, such as 2, or 1-5edd035 for another release of it')
    options = parser.parse_args()
    harness.end_all_on_signals()
    harness.Odradek.prepare()
    if options.write:
        write_archives(options.write)
        return 0
    archives = sorted(path.name for path in Path(HERE).glob('format-*.tar.xz'))
    cases: dict[str, Callable[[], None]] = {'dev raises the features': check_dev_raises_features, 'a write-ahead log': check_write_ahead_log}
    cases |= {name: functools.partial(check, name, False) for name in archives}
    cases |= {name + ' with marks': functools.partial(check, name, True) for name in archives if format_of(name) in MARKS}
    harness.expect(archives, f'no archives are in {HERE}')
    tally = harness.Tally(os.path.relpath(HOME, harness.ROOT))
    for name, case in cases.items():
        tally.run(case, name=name)
    return tally.close()


if __name__ == '__main__':
    harness.run(main)
