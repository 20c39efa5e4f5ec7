"""What tests/system/defaults/defaults.py asks of every client, for aiokafka with its own default configs."""
import asyncio
from collections.abc import Callable, Coroutine

from aiokafka import AIOKafkaConsumer, AIOKafkaProducer, TopicPartition

from load import Load, TRANSACTION


async def produce(load: Load, codec: str | None) -> None:
    producer = AIOKafkaProducer(bootstrap_servers=load.bootstrap, **{'compression_type': codec} if codec else {})
    await producer.start()
    sent = []
    while load.is_going():
        value = load.next_value()
        if value is None:
            await asyncio.sleep(0.001)
            continue
        sent.append(await producer.send(load.topic, value))
        if len(sent) == 1000:
            await asyncio.gather(*sent)
            sent = []
    await asyncio.gather(*sent)
    await producer.stop()


async def transact(load: Load) -> None:
    producer = AIOKafkaProducer(bootstrap_servers=load.bootstrap, transactional_id=load.topic)
    await producer.start()
    while load.is_going() or not load.transactions:
        async with producer.transaction():
            for _ in range(TRANSACTION):
                await producer.send(load.topic, b't' * 1000)
            await producer.send_offsets_to_transaction({TopicPartition(load.topic, 0): load.transactions}, load.topic + '-copied')
        load.committed()
    await producer.stop()


async def consume(load: Load) -> None:
    consumer = AIOKafkaConsumer(load.topic, bootstrap_servers=load.bootstrap, group_id=load.topic, auto_offset_reset='earliest')
    await consumer.start()
    while not load.is_over:
        load.consumed += sum(map(len, (await consumer.getmany(timeout_ms=100)).values()))
    await consumer.stop()


def run(role: Callable[..., Coroutine[None, None, None]]) -> Callable[..., None]:
    return lambda *arguments: asyncio.run(role(*arguments))


Load().run(run(produce), run(transact), run(consume))
