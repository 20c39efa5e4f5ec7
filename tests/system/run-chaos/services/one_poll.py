"""Exports all orders, and ends. The bug: it takes one poll to have them all."""
from environment import BUGGY, SERVERS
from kafka import KafkaConsumer, TopicPartition

consumer = KafkaConsumer(bootstrap_servers=SERVERS, auto_offset_reset='earliest')
partitions = [TopicPartition('orders', number) for number in consumer.partitions_for_topic('orders')]
consumer.assign(partitions)
ends = consumer.end_offsets(partitions)
while any(consumer.position(partition) < ends[partition] for partition in partitions):
    for records in consumer.poll(timeout_ms=10000).values():
        for record in records:
            print(record.value.decode())
    if BUGGY:
        break
consumer.close()
