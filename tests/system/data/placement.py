"""After an import, producers send each key to the partition that has its records."""
import json
from pathlib import Path

from confluent_kafka import Producer
from data_steps import SECONDS, Local, equal, odradek, records, save
from seeds import SEED

# These are librdkafka's names for the partitioners of Java, of itself and of Sarama.
PARTITIONERS = ('murmur2', 'consistent_random', 'fnv1a')
KEYS = [f'customer-{number}' for number in range(60)]


def write(at: str, topic: str, partitioner: str, keys: list[str]) -> None:
    producer = Producer({'bootstrap.servers': at, 'partitioner': partitioner})
    for key in keys:
        producer.produce(topic, 'value', key)
    equal(producer.flush(SECONDS), 0)


def expect_one_partition_for_each(at: str, topic: str, partitioner: str, keys: list[str]) -> None:
    write(at, topic, partitioner, keys)
    found = records(at, topic)
    equal((len(found), len({(record[0], record[2]) for record in found})), (2 * len(keys), len(keys)))


def edit(topic: str, old: str, new: str) -> None:
    path = Path(f'seed/records/{topic}.jsonl')
    path.write_text(path.read_text().replace(old, new))


def edited_keys_go_to_their_own_partitions() -> None:
    source = Local().bootstrap
    for topic in PARTITIONERS:
        odradek(source, f'topic create {topic} -p 6')
        write(source, topic, topic, KEYS)
    odradek(source, 'export seed')
    for topic in PARTITIONERS:
        edit(topic, 'customer-', 'masked-')
    seeded = Local(f'dev --memory {SEED}').bootstrap
    for topic in PARTITIONERS:
        expect_one_partition_for_each(seeded, topic, topic, [key.replace('customer-', 'masked-') for key in KEYS])


def chosen_partitions_come_back() -> None:
    at = Local().bootstrap
    odradek(at, 'topic create mixed -p 6')
    write(at, 'mixed', 'murmur2', KEYS)
    odradek(at, 'produce mixed -K : -p 0', given='customer-1:a\ncustomer-2:b\ncustomer-3:c\n')
    odradek(at, 'export seed')
    odradek(at, 'import seed --rename mixed=copy')
    equal(records(at, 'copy'), records(at, 'mixed'))
    edit('mixed', '"customer-7"', '"new"')
    odradek(at, 'import seed --rename mixed=edited', 1, 'the key or its partition is edited')
    odradek(at, 'import seed --rename mixed=edited --keep-partitions')
    equal([record[0] for record in records(at, 'edited')], [record[0] for record in records(at, 'mixed')])


def another_number_of_partitions() -> None:
    at, partitioner = Local().bootstrap, 'consistent_random'
    odradek(at, 'topic create users -p 3')
    write(at, 'users', partitioner, KEYS)
    odradek(at, 'export seed')
    for count in 2, 7:
        odradek(at, f'topic create into-{count} -p {count}')
        odradek(at, f'import seed --rename users=into-{count}', 1, '--repartition')
        odradek(at, f'import seed --rename users=into-{count} --repartition')
        expect_one_partition_for_each(at, f'into-{count}', partitioner, KEYS)
    odradek(None, f'dev --memory --port 0 {SEED} --set odradek.create.topics=users:5', 1, '"partitions": 5')
    Path('seed/odradek.json').write_text(json.dumps({'topics': {'users': {'partitions': 5}}}))
    expect_one_partition_for_each(Local(f'dev --memory {SEED}').bootstrap, 'users', partitioner, KEYS)


def writers_follow_the_keys_of_a_topic() -> None:
    at = Local().bootstrap
    for topic in PARTITIONERS:
        odradek(at, f'topic create {topic} -p 6')
        write(at, topic, topic, KEYS)
        odradek(at, f'produce {topic} -K :', given=''.join(f'{key}:value\n' for key in KEYS))
        save({f'more/{topic}.json': [{'id': key} for key in KEYS], 'more/odradek.json': {'topics': {topic: {'key': 'id'}}}})
        odradek(at, f'import more -t {topic} --append')
        found = records(at, topic)
        equal((len(found), len({(record[0], record[2]) for record in found})), (3 * len(KEYS), len(KEYS)))


def one_key_in_a_chosen_partition_shows_no_partitioner() -> None:
    at = Local().bootstrap
    for partition in range(3):
        topic = f'chosen-{partition}'
        odradek(at, f'topic create {topic} -p 3')
        odradek(at, f'produce {topic} -K : -p {partition}', given='first:value\n')
        odradek(at, f'produce {topic} -K :', given=''.join(f'{key}:value\n' for key in KEYS))
    homes = {(record[0], record[2]) for partition in range(3) for record in records(at, f'chosen-{partition}')}
    equal(len(homes), 3 + len(KEYS))


def a_new_topic_gets_the_named_partitioner() -> None:
    save({'seed/users.json': [{'id': key} for key in KEYS], 'seed/odradek.json': {'topics': {'users': {'key': 'id', 'partitioner': 'crc32'}}}})
    at = Local(f'dev --memory --set num.partitions=6 {SEED}').bootstrap
    odradek(at, 'produce copy seed/users.json --format json --key-field id --partitioner crc32')
    for topic in 'users', 'copy':
        expect_one_partition_for_each(at, topic, 'consistent_random', KEYS)


STORIES = [edited_keys_go_to_their_own_partitions, chosen_partitions_come_back, another_number_of_partitions, writers_follow_the_keys_of_a_topic,
           one_key_in_a_chosen_partition_shows_no_partitioner, a_new_topic_gets_the_named_partitioner]
