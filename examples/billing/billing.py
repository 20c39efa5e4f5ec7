from collections.abc import Callable

from kafka import KafkaConsumer
from kafka.errors import CommitFailedError, RebalanceInProgressError
from ledger import Ledger


def run(servers: str, ledger: Ledger, until: Callable[[], bool]) -> None:
    consumer = KafkaConsumer('orders', bootstrap_servers=servers, client_id='billing', group_id='billing',
                             auto_offset_reset='earliest', enable_auto_commit=False)
    while not until():
        for records in consumer.poll(timeout_ms=1000).values():
            for record in records:
                ledger.charge(order=int(record.key), cents=int(record.value))
        try:
            consumer.commit()
        except (CommitFailedError, RebalanceInProgressError):
            pass  # The next poll joins the group again.
    consumer.close()
