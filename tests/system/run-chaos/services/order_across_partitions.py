"""Books orders by their number. The bug: it sorts each poll, though a later poll can have an earlier order of another partition."""
from environment import BUGGY, SERVERS
from kafka import KafkaConsumer

consumer = KafkaConsumer('orders', bootstrap_servers=SERVERS, group_id='books', auto_offset_reset='earliest', enable_auto_commit=False)
waiting: set[int] = set()
booked: set[int] = set()
while True:
    waiting |= {int(record.value) for records in consumer.poll(timeout_ms=1000).values() for record in records} - booked
    for order in sorted(waiting):
        if BUGGY or order == len(booked):
            print(order)
            booked.add(order)
    waiting -= booked
    if not waiting:
        consumer.commit_async()
