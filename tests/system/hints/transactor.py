"""transactor.py LIBRARY BOOTSTRAP: see test_transactions_after_reset.py."""
import asyncio
import sys


def with_librdkafka(bootstrap: str) -> None:
    import confluent_kafka
    producer = confluent_kafka.Producer({'bootstrap.servers': bootstrap, 'transactional.id': 'checkout'})
    producer.init_transactions()
    for _ in sys.stdin:
        producer.begin_transaction()
        producer.produce('audit', 'pizza')
        producer.produce('orders', 'pizza')
        producer.commit_transaction()
        print('committed', flush=True)


def with_kafka_python(bootstrap: str) -> None:
    import kafka
    producer = kafka.KafkaProducer(bootstrap_servers=bootstrap, transactional_id='checkout')
    producer.init_transactions()
    for _ in sys.stdin:
        producer.begin_transaction()
        producer.send('audit', b'pizza')
        producer.send('orders', b'pizza')
        producer.commit_transaction()
        print('committed', flush=True)


async def with_aiokafka(bootstrap: str) -> None:
    import aiokafka
    async with aiokafka.AIOKafkaProducer(bootstrap_servers=bootstrap, transactional_id='checkout') as producer:
        while await asyncio.to_thread(sys.stdin.readline):
            async with producer.transaction():
                await producer.send('audit', b'pizza')
                await producer.send('orders', b'pizza')
            print('committed', flush=True)


if sys.argv[1] == 'aiokafka':
    asyncio.run(with_aiokafka(sys.argv[2]))
else:
    {'librdkafka': with_librdkafka, 'kafka-python': with_kafka_python}[sys.argv[1]](sys.argv[2])
