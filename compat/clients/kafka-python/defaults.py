"""What tests/system/defaults/defaults.py asks of every client, for kafka-python with its own default configs."""
import kafka
from kafka.structs import OffsetAndMetadata, TopicPartition

from load import Load, TRANSACTION


def produce(load: Load, codec: str | None) -> None:
    producer = kafka.KafkaProducer(bootstrap_servers=load.bootstrap, **{'compression_type': codec} if codec else {})
    for value in load.values():
        producer.send(load.topic, value).add_errback(load.fail)
    producer.flush()
    producer.close()


def transact(load: Load) -> None:
    producer = kafka.KafkaProducer(bootstrap_servers=load.bootstrap, transactional_id=load.topic)
    producer.init_transactions()
    while load.is_going() or not load.transactions:
        producer.begin_transaction()
        for _ in range(TRANSACTION):
            producer.send(load.topic, b't' * 1000).add_errback(load.fail)
        producer.send_offsets_to_transaction({TopicPartition(load.topic, 0): OffsetAndMetadata(load.transactions, '', -1)}, load.topic + '-copied')
        producer.commit_transaction()
        load.committed()
    producer.close()


def consume(load: Load) -> None:
    """Looks up, too, what it has just committed."""
    consumer = kafka.KafkaConsumer(load.topic, bootstrap_servers=load.bootstrap, group_id=load.topic, auto_offset_reset='earliest')
    checker = kafka.KafkaConsumer(bootstrap_servers=load.bootstrap, group_id=load.topic + '-checked', enable_auto_commit=False)
    partition, offset = TopicPartition(load.topic, 0), 0
    checker.assign([partition])
    while not load.is_over:
        load.consumed += sum(map(len, consumer.poll(timeout_ms=100).values()))
        offset += 1
        checker.commit_async({partition: OffsetAndMetadata(offset, '', -1)})
        found = checker.committed(partition)
        if found != offset:
            load.fail('committed() is %s after commit_async() of %d' % (found, offset))
    checker.close()
    consumer.close()


Load().run(produce, transact, consume)
