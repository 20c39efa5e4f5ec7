"""Archives orders 30 at a time, or when no more come. The bug: a revocation drops the buffer, whose offsets the consumer has committed by itself."""
import collections
import time
from typing import Any

from environment import BUGGY, SERVERS
from kafka import ConsumerRebalanceListener, KafkaConsumer

ORDERS_A_FILE = 30
IDLE_SECONDS = 6

buffer: collections.deque[str] = collections.deque()


def archive() -> None:
    while buffer:
        print(buffer.popleft())


class HandOver(ConsumerRebalanceListener):  # type: ignore[misc]
    def on_partitions_revoked(self, revoked: set[Any]) -> None:
        if BUGGY:
            buffer.clear()
        else:
            archive()

    def on_partitions_assigned(self, assigned: set[Any]) -> None:
        """The buffer is empty."""


consumer = KafkaConsumer(bootstrap_servers=SERVERS, group_id='archive', auto_offset_reset='earliest', enable_auto_commit=BUGGY)
consumer.subscribe(['orders'], listener=HandOver())
while True:
    due = time.monotonic() + IDLE_SECONDS
    while len(buffer) < ORDERS_A_FILE and time.monotonic() < due:
        for records in consumer.poll(timeout_ms=1000).values():
            buffer.extend(record.value.decode() for record in records)
            due = time.monotonic() + IDLE_SECONDS
    archive()
    consumer.commit_async()
