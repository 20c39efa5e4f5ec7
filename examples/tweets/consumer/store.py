"""store.py NAME: stores each tweet exactly once in SQLite. It runs with kafka-python 1.4.7, 2.0.2 and 3.

The rows and the next offset of their partition are one SQLite transaction, so a crash cannot separate them. A consumer that is assigned a
partition goes on from the offset in the database. The offsets that it commits to Kafka only show the group's lag.
"""
import json
import os
import signal
import sqlite3
import sys
import threading
import time
from typing import Any, Callable

from kafka import ConsumerRebalanceListener, KafkaConsumer, __version__
from kafka.coordinator.assignors.range import RangePartitionAssignor
from kafka.errors import KafkaError

DATABASE = '/data/tweets.sqlite'
RETRY_SECONDS = 120
SCHEMA = '''
CREATE TABLE IF NOT EXISTS tweets (id TEXT PRIMARY KEY, user TEXT, text TEXT, stored_by TEXT, partition INTEGER, offset INTEGER);
CREATE TABLE IF NOT EXISTS offsets (partition INTEGER PRIMARY KEY, next INTEGER);
-- The records whose tweet was stored already, because a producer has sent it again.
CREATE TABLE IF NOT EXISTS copies (id TEXT, partition INTEGER, offset INTEGER);
'''


class Store:
    def __init__(self, name: str) -> None:
        self.name = name
        self.lock = threading.RLock()  # kafka-python 3 calls the rebalance listener on a thread of its own.
        self.database = sqlite3.connect(DATABASE, timeout=30, check_same_thread=False)
        self.database.executescript(SCHEMA)

    def next_offset(self, partition: int) -> int:
        with self.lock:
            row = self.database.execute('SELECT next FROM offsets WHERE partition = ?', (partition,)).fetchone()
        return row[0] if row else 0

    def add(self, partition: int, records: list[Any]) -> None:
        with self.lock, self.database:
            self.database.execute('BEGIN IMMEDIATE')
            # Around a rebalance, two consumers can hold the same records. The one that comes second skips them.
            first = self.next_offset(partition)
            for record in records:
                if record.offset >= first:
                    self.insert(record)
            self.database.execute('REPLACE INTO offsets VALUES (?, ?)', (partition, max(first, records[-1].offset + 1)))

    def insert(self, record: Any) -> None:
        tweet = json.loads(record.value)
        added = self.database.execute('INSERT OR IGNORE INTO tweets VALUES (?, ?, ?, ?, ?, ?)',
                                      (tweet['id'], tweet['user'], tweet['text'], self.name, record.partition, record.offset))
        if not added.rowcount:
            self.database.execute('INSERT INTO copies VALUES (?, ?, ?)', (tweet['id'], record.partition, record.offset))


class SeekToStoredOffsets(ConsumerRebalanceListener):  # type: ignore[misc]
    def __init__(self, consumer: KafkaConsumer, store: Store) -> None:
        self.consumer, self.store = consumer, store

    def on_partitions_revoked(self, revoked: set[Any]) -> None:
        """Nothing is left to save: each batch was stored with its offset."""

    def on_partitions_assigned(self, assigned: set[Any]) -> None:
        for partition in assigned:
            self.consumer.seek(partition, self.store.next_offset(partition.partition))
        print('reads the partitions', sorted(partition.partition for partition in assigned))


def with_retries(call: Callable[..., Any], **arguments: Any) -> Any:
    """While no broker runs, kafka-python raises retriable errors: from the constructor, and in release 3 also from poll()."""
    deadline = time.monotonic() + RETRY_SECONDS
    while True:
        try:
            return call(**arguments)
        except KafkaError as error:
            if not error.retriable or time.monotonic() > deadline:
                raise
            print(f'{error}: trying again')
            time.sleep(0.5)


def prevent_deadlock(consumer: KafkaConsumer) -> None:
    """kafka-python 1.4.7 hangs for good if a connection closes while a heartbeat waits for its response, whatever the broker is.

    poll() and the heartbeat thread then take the same two locks in opposite order. This makes the two one lock. Release 2.0.2 has no need of it.
    """
    consumer._coordinator._lock = threading.Condition(consumer._client._lock)


def main(name: str) -> None:
    stopped = threading.Event()
    signal.signal(signal.SIGTERM, lambda *_: stopped.set())
    store = Store(name)
    consumer = with_retries(KafkaConsumer, bootstrap_servers=os.environ['BOOTSTRAP_SERVERS'], group_id='stores', client_id=f'store-{name}',
                            enable_auto_commit=False, auto_offset_reset='earliest', session_timeout_ms=6000, heartbeat_interval_ms=1000,
                            partition_assignment_strategy=[RangePartitionAssignor])
    if __version__ == '1.4.7':
        prevent_deadlock(consumer)
    consumer.subscribe(['tweets'], listener=SeekToStoredOffsets(consumer, store))
    while not stopped.is_set():
        batches = with_retries(consumer.poll, timeout_ms=500)
        for partition, records in batches.items():
            store.add(partition.partition, records)
        if batches:
            consumer.commit_async()
    consumer.close(autocommit=False)


if __name__ == '__main__':
    main(sys.argv[1])
