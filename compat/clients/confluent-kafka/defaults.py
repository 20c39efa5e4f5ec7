"""What tests/system/defaults/defaults.py asks of every client, for confluent-kafka with its own default configs."""
from confluent_kafka import Consumer, KafkaError, Message, Producer, TopicPartition

from load import Load, TRANSACTION


def send(load: Load, producer: Producer, value: bytes) -> None:
    def delivered(error: KafkaError | None, _: Message) -> None:
        if error:
            load.fail(error)
    while True:
        try:
            producer.produce(load.topic, value, on_delivery=delivered)
            return
        except BufferError:
            producer.poll(0.1)


def produce(load: Load, codec: str | None) -> None:
    producer = Producer({'bootstrap.servers': load.bootstrap, **({'compression.type': codec} if codec else {})})
    for value in load.values():
        send(load, producer, value)
        producer.poll(0)
    producer.flush()


def transact(load: Load) -> None:
    producer = Producer({'bootstrap.servers': load.bootstrap, 'transactional.id': load.topic})
    member = Consumer({'bootstrap.servers': load.bootstrap, 'group.id': load.topic + '-copied'})
    producer.init_transactions()
    while load.is_going() or not load.transactions:
        producer.begin_transaction()
        for _ in range(TRANSACTION):
            send(load, producer, b't' * 1000)
        producer.send_offsets_to_transaction([TopicPartition(load.topic, 0, load.transactions)], member.consumer_group_metadata())
        producer.commit_transaction()
        load.committed()
    member.close()


def consume(load: Load) -> None:
    consumer = Consumer({'bootstrap.servers': load.bootstrap, 'group.id': load.topic, 'auto.offset.reset': 'earliest'})
    consumer.subscribe([load.topic])
    while not load.is_over:
        for message in consumer.consume(1000, 0.1):
            if message.error():
                load.fail(message.error())
            load.consumed += 1
    consumer.close()


Load().run(produce, transact, consume)
