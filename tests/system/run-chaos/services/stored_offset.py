"""Stores each order together with its offset. The bug: it resumes at the last stored offset, and not behind it."""
from typing import Any

from environment import BUGGY, SERVERS
from kafka import ConsumerRebalanceListener, KafkaConsumer

stored: dict[int, int] = {}


class Resume(ConsumerRebalanceListener):  # type: ignore[misc]
    def on_partitions_revoked(self, revoked: set[Any]) -> None:
        """Each order was stored with its offset."""

    def on_partitions_assigned(self, assigned: set[Any]) -> None:
        for partition in assigned:
            if (offset := stored.get(partition.partition)) is not None:
                consumer.seek(partition, offset if BUGGY else offset + 1)


consumer = KafkaConsumer(bootstrap_servers=SERVERS, group_id='warehouse', auto_offset_reset='earliest', enable_auto_commit=False)
consumer.subscribe(['orders'], listener=Resume())
while True:
    for records in consumer.poll(timeout_ms=1000).values():
        for record in records:
            print(record.value.decode())
            stored[record.partition] = record.offset
        consumer.commit_async()  # This only shows the group's lag.
