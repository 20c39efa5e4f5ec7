#!/usr/bin/env python3
"""What operators and slow clients meet, each case on a broker of its own: disks that fail, directories that are not a broker's, configs
that act after a while, many clients on slow links.

  operators.py [CASE...]

BROKER=odradek (default) or apache, where every case passes.  Closing line: `N passed, N failed`, a case each.
"""
import concurrent.futures
import contextlib
import functools
import glob
import os
import shutil
import struct
import subprocess
import sys
import threading
import time
import unittest
from collections.abc import Callable
from pathlib import Path

ROOT = os.path.abspath(os.path.join(os.path.dirname(__file__), '..', '..', '..'))
sys.path[:0] = [os.path.join(ROOT, 'tests', 'lib'), os.path.join(ROOT, 'compat', 'apache', 'oracle')]
import harness  # noqa: E402
import records  # noqa: E402
from client import Client, fetch, one_record, produce  # noqa: E402
from harness import expect, wait_until  # noqa: E402

HOME = os.path.join(ROOT, 'build', 'compat', 'operators')
KIND = harness.KINDS[os.environ.get('BROKER', 'odradek')]
AT_ONCE = 5 if KIND is harness.Odradek else 2
END_SECONDS = 20 if KIND is harness.Odradek else 60  # to end after a failure, or to refuse to start
RESULT_SECONDS = 15  # until a config that acts after a while has done so
MB = 1 << 20
Case = Callable[[harness.Node], None]
CASES: dict[str, tuple[Case, dict[str, object]]] = {}


def case(**properties: object) -> Callable[[Case], Case]:
    """Names of configs have _ for their dots."""
    def register(function: Case) -> Case:
        CASES[function.__name__] = function, {name.replace('_', '.'): value for name, value in properties.items()}
        return function
    return register


def at_once(count: int, work: Callable[[int], object]) -> list[object]:
    """What work(number) returned in each of so many threads, or raised."""
    def one(number: int) -> object:
        try:
            return work(number)
        except (OSError, EOFError) as error:
            return repr(error)
    with concurrent.futures.ThreadPoolExecutor(count) as pool:
        return list(pool.map(one, range(count)))


# ---- many clients on slow links

@case()
def slow_producers(broker: harness.Node) -> None:
    """Forty-five batches of 1 MB on their way at once, and a client between them that is quick."""
    Client(broker.port).create_topic('pictures')
    done, slowest = threading.Event(), [0.0]

    def quick() -> None:
        client = Client(broker.port)
        while not done.is_set():
            begun = time.monotonic()
            client.produce('pictures', one_record())
            slowest[0] = max(slowest[0], time.monotonic() - begun)
            time.sleep(0.1)
    beside = threading.Thread(target=quick, daemon=True)
    beside.start()
    found = at_once(45, lambda _: Client(broker.port, 20).produce_size('pictures', 1000000, seconds=3))
    done.set()
    beside.join(5)
    expect(set(found) == {'NONE'}, '%s', sorted(set(map(str, found))))
    expect(slowest[0] < 5, 'a quick client waited for %.0f s', slowest[0])


@case()
def slow_readers(broker: harness.Node) -> None:
    """Twelve read a batch of 5 MB each, with the default of max.partition.fetch.bytes, on links of 1 MB a second."""
    client = Client(broker.port)
    client.create_topic('films', max_message_bytes=6 * MB)
    client.produce_size('films', 5 * MB)
    found = at_once(12, lambda _: len(Client(broker.port, receive_buffer=65536).fetch('films', 0, rate=MB, max_bytes=MB)))
    expect(set(found) == {5 * MB}, '%s', sorted(set(map(str, found))))


@case()
def reset_clients(broker: harness.Node) -> None:
    """Data, then a reset: the sockets must not stay."""
    Client(broker.port).create_topic('lines')
    folder = '/proc/%d/fd' % broker.launched.pid
    before = len(os.listdir(folder))
    clients = [Client(broker.port) for _ in range(200)]
    for client in clients:
        client.call('ApiVersions', {})
    for number, client in enumerate(clients):
        client.send(*[('Produce', produce('lines', one_record(), acks=0)), ('Produce', produce('lines', one_record())), ('Fetch', fetch('lines', 0))][number % 3])
        client.reset()
    wait_until('at most 10 file descriptors more than before', lambda: len(os.listdir(folder)) - before, 8, lambda more: more <= 10)


# ---- configs that act after a while

def produce_old_records(client: Client, topic: str, count: int = 10) -> None:
    """Ten seconds lie between two of them."""
    now = int(time.time() * 1000)
    for number in range(count):
        error = client.produce(topic, one_record(b'%d' % number, now - 20000 * count + 10000 * number))
        expect(error == 'NONE', 'produce: %s', error)


@case(log_cleaner_backoff_ms=500)
def max_compaction_lag(broker: harness.Node) -> None:
    client = Client(broker.port)
    client.create_topic('prices', cleanup_policy='compact', max_compaction_lag_ms=5000)
    produce_old_records(client, 'prices')

    def count() -> int:
        """Of the values that a reader from the beginning gets."""
        at = found = 0
        while at < 10:
            for batch in records.parse(client.fetch('prices', at, max_bytes=MB)):
                at, found = batch['base_offset'] + batch['last_offset_delta'] + 1, found + batch['count']
        return found
    wait_until('at most 2 values of the key', count, RESULT_SECONDS, lambda left: left <= 2)


@case(producer_id_expiration_ms=4000, producer_id_expiration_check_interval_ms=500)
def producer_id_expiration(broker: harness.Node) -> None:
    client = Client(broker.port)
    client.create_topic('lines')
    client.produce('lines', one_record(producer_id=4000, epoch=0, sequence=0))

    def producers() -> list[object]:
        return client.call('DescribeProducers', {'topics': [{'name': 'lines', 'partition_indexes': [0]}]})['topics'][0]['partitions'][0]['active_producers']
    wait_until('the producer is forgotten', lambda: not producers(), RESULT_SECONDS)


@case()
def preallocated_segments(broker: harness.Node) -> None:
    """Only the segment that grows has room that it does not use."""
    client = Client(broker.port)
    client.create_topic('drops', preallocate='true', segment_bytes=MB, segment_ms=1000)
    produce_old_records(client, 'drops')

    def closed() -> list[str]:
        return sorted(glob.glob(os.path.join(broker.data, 'drops-0', '*.log')))[:-1]
    wait_until('5 closed segments', lambda: len(closed()) >= 5, RESULT_SECONDS)
    wait_until('they take less than 1 MiB', lambda: sum(os.stat(path).st_blocks * 512 for path in closed()), 5, lambda room: room < MB)


@case()
def min_bytes_at_segment_ends(broker: harness.Node) -> None:
    """Only at the end of the log is there something to wait for."""
    client = Client(broker.port)
    client.create_topic('drops', segment_ms=1000)
    produce_old_records(client, 'drops', 5)
    begun, at = time.monotonic(), 0
    while at < 4:
        for batch in records.parse(client.fetch('drops', at, min_bytes=10000, max_wait_ms=2000)):
            at = batch['base_offset'] + 1
    seconds = time.monotonic() - begun
    expect(seconds < 4, 'four small segments took %.1f s', seconds)


# ---- disks and directories

def expect_end(broker: harness.Node) -> None:
    try:
        broker.launched.wait(END_SECONDS)
    except subprocess.TimeoutExpired:
        state = 'responds' if listens(broker) else 'does not respond'
        raise AssertionError('after %d s the process is there, and %s' % (END_SECONDS, state)) from None


def create_many_topics(broker: harness.Node) -> None:
    """Until the broker does not take them."""
    for number in range(40):
        try:
            Client(broker.port, 5).create_topic('after-%d' % number, 20)
        except (OSError, EOFError, ValueError):
            return


@case()
def lost_directory(broker: harness.Node) -> None:
    """Somebody cleans /tmp."""
    client = Client(broker.port, 5)
    client.create_topic('before')
    shutil.rmtree(broker.data)
    create_many_topics(broker)
    expect_end(broker)
    expect(not os.path.exists(os.path.join(broker.data, 'meta.properties')), 'it has made a new, empty cluster')


@case(log_index_size_max_bytes=65536)
def full_disk(broker: harness.Node) -> None:
    """Something else fills it; the metadata log cannot grow."""
    Client(broker.port).create_topic('before')
    with open(os.path.join(broker.data, 'other'), 'wb', buffering=0) as other:
        try:
            while other.write(bytes(4096)):
                pass
        except OSError:
            pass
    create_many_topics(broker)
    os.unlink(other.name)
    expect_end(broker)


def mount_small_disk(folder: str) -> bool:
    os.makedirs(folder)
    size = 24 if KIND is harness.Odradek else 200
    return subprocess.run(['mount', '-t', 'tmpfs', '-o', 'size=%dm' % size, 'tmpfs', folder], stderr=subprocess.DEVNULL).returncode == 0


def forget_directory(folder: str) -> None:
    """Otherwise the broker of the next run would refuse the new disk in this place."""
    state = Path(os.environ.get('XDG_STATE_HOME') or Path.home() / '.local/state', 'odradek')
    for mark in (*state.glob('used-directory-*'), *Path(f'/var/tmp/odradek-state-{os.getuid()}').glob('used-directory-*')):
        with contextlib.suppress(FileNotFoundError):  # Other brokers remove old marks.
            if f'directory={folder}\n' in mark.read_text():
                mark.unlink()


def without(*names: str) -> Callable[[str], None]:
    def damage(data: str) -> None:
        for path in glob.glob(os.path.join(data, '*')) + glob.glob(os.path.join(data, '.*')):
            if os.path.isfile(path) and (not names or os.path.basename(path) in names):
                os.unlink(path)
    return damage


def only_topics(data: str) -> None:
    without()(data)
    shutil.rmtree(os.path.join(data, '__cluster_metadata-0'))


def replaced(old: str, new: str) -> Callable[[str], None]:
    def damage(data: str) -> None:
        path = Path(data, 'meta.properties')
        text = path.read_text()
        expect(old in text, 'no %s in %s', old, text)
        path.write_text(text.replace(old, new))
    return damage


def later_metadata_version(data: str) -> None:
    """metadata.version 99 in the first batch of the metadata log."""
    path = min(Path(data, '__cluster_metadata-0').glob('*.log'))
    log = bytearray(path.read_bytes())
    at = 0
    while at + 61 < len(log):
        end = at + 12 + struct.unpack_from('>i', log, at + 8)[0]
        name = log.find(b'\x11metadata.version', at, end)
        if name > 0:
            struct.pack_into('>h', log, name + 17, 99)
            struct.pack_into('>I', log, at + 17, records.crc32c(log[at + 21:end]))
            path.write_bytes(log)
            return
        at = end
    raise AssertionError('no metadata.version in the metadata log')


# What was done to the data directory of a broker before another is started on it.
DIRECTORIES = {
    'without meta.properties': without('meta.properties'),
    'without the files beside the topics': without(),
    'with nothing but topics': only_topics,
    'of another version': replaced('version=1', 'version=99'),
    'of another node': replaced('node.id=1', 'node.id=7'),
    'of a later metadata.version': later_metadata_version,
}


@case()
def unknown_directories(broker: harness.Node) -> None:
    """A broker must not begin anew where there are records: it says what is wrong and ends."""
    client = Client(broker.port)
    client.create_topic('letters')
    client.produce('letters', one_record())
    broker.stop()

    def start(name: str) -> str | None:
        other = KIND(os.path.join(broker.home, name.replace(' ', '-')))
        shutil.copytree(broker.data, other.data)
        DIRECTORIES.get(name, lambda data: None)(other.data)
        other.launch()
        try:
            if name == 'unchanged':
                wait_until('a copy without damage starts', lambda: listens(other), END_SECONDS)
                return None
            code = other.launched.wait(END_SECONDS)
        except subprocess.TimeoutExpired:
            return '%s: %s' % (name, 'it starts' if listens(other) else 'it neither serves nor ends')
        finally:
            other.kill()
        if not os.path.isdir(os.path.join(other.data, 'letters-0')):
            return '%s: the topic has lost its directory' % name
        return '%s: it ends with 0' % name if code == 0 else None
    with concurrent.futures.ThreadPoolExecutor(AT_ONCE) as pool:
        found = list(filter(None, pool.map(start, ['unchanged', *DIRECTORIES])))
    expect(not found, '%s', '; '.join(found))


def listens(broker: harness.Node) -> bool:
    try:
        return Client(broker.port, 2).call('ApiVersions', {}) is not None
    except (OSError, EOFError):
        return False


def run(name: str) -> None:
    function, properties = CASES[name]
    broker = KIND(os.path.join(HOME, KIND.name, name), dict({'offsets.topic.num.partitions': 1, 'transaction.state.log.num.partitions': 1}, **properties))
    if function is full_disk and not mount_small_disk(broker.data):
        raise unittest.SkipTest('no right to mount a small disk')
    try:
        broker.start()
        function(broker)
    finally:
        broker.kill()
        if function is full_disk:
            subprocess.run(['umount', '-l', broker.data], stderr=subprocess.DEVNULL)
            forget_directory(broker.data)


def main() -> int:
    KIND.prepare()
    return harness.run_cases({name: functools.partial(run, name) for name in CASES}, at_once=AT_ONCE)


if __name__ == '__main__':
    harness.run(main)
