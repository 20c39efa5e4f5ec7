"""Brokers die. The pages say so, and go on showing what is left."""
import json
import re

from confluent_kafka import TopicPartition
from confluent_kafka.admin import AdminClient
from console_setup import SECONDS, Broker, Tab, read
from group_stories import finding
from playwright.sync_api import Locator, expect


def problems(tab: Tab) -> Locator:
    return tab.page.get_by_role('list', name='Problems').get_by_role('listitem')


def start_three_with_one_replica(tab: Tab, name: str) -> dict[int, int]:
    """Each partition of `orders` has one record, of which the group `billing` has read none. Returns the partition of each broker."""
    broker = tab.broker = Broker(name, '--set', 'odradek.create.topics=orders:3:1', verb=('up', '3'))
    producer = broker.producer()
    for partition in range(3):
        producer.produce('orders', f'order {partition}', partition=partition)
    assert producer.flush(SECONDS) == 0
    with broker.consumer('orders', 'billing', 'billing', enable_auto_commit=False) as consumer:
        assert len(read(consumer, 3)) == 3
        consumer.commit(offsets=[TopicPartition('orders', partition, 0) for partition in range(3)], asynchronous=False)
    admin = AdminClient({'bootstrap.servers': broker.bootstrap})
    return {partition.leader: index for index, partition in admin.list_topics('orders', SECONDS).topics['orders'].partitions.items()}


def lost_quorum(tab: Tab) -> None:
    partition_of = start_three_with_one_replica(tab, 'quorum')
    tab.open('cluster')
    tab.sees('all replicas are in sync')
    tab.broker.node('kill', 2)
    expect(problems(tab).first).to_contain_text('broker 2 is fenced')
    expect(problems(tab).first.locator('code')).to_have_text('odradek kafka-cluster unregister --id 2')
    tab.broker.node('kill', 3)
    tab.page.reload()
    expect(problems(tab).first).to_contain_text('majority of the controllers')
    expect(tab.main).not_to_contain_text('odradek dev')
    expect(tab.rows('Brokers')).to_contain_text(['running', 'fenced', 'not responding'])
    expect(problems(tab)).to_contain_text(['majority', 'broker 2', 'broker 3', 'orders-', 'orders-'])
    expect(tab.rows('Unhealthy partitions').filter(has_text='orders')).to_have_count(2)
    expect(tab.rows('Unhealthy partitions').filter(has_text='orders').filter(has_text='3: down')).to_have_count(1)
    tab.screenshot('cluster-without-quorum')
    tab.main.get_by_text(re.compile(r'^\d+ more$')).click()
    expect(problems(tab).last).to_be_visible()
    tab.open('topics')
    expect(tab.rows('Topics')).to_contain_text('2 offline')
    tab.open('groups')
    tab.sees('Broker 3 is down')
    tab.open('topic', name='orders')
    tab.sees(f'orders-{partition_of[3]} is offline: its leader, broker 3, is down')
    expect(tab.records).to_have_text([re.compile(f'order {partition_of[1]}')])


def offline_partition(tab: Tab) -> None:
    lost = start_three_with_one_replica(tab, 'offline')[2]
    left = sorted({0, 1, 2} - {lost})
    tab.broker.node('stop', 2)
    tab.open('topic', name='orders')
    expect(problems(tab)).to_have_text([f'orders-{lost} is offline: broker 2 is down.'])
    expect(tab.records).to_have_count(2)
    tab.sees(f'The records of the offline partition {lost} are missing')
    tab.screenshot('topic-offline')
    tab.press('Live')
    tab.press('Produce record')
    tab.input('Value').fill('more')
    tab.input('Partition').select_option(label=f'Partition {lost} (offline)')
    tab.press('Produce')
    expect(tab.dialog.get_by_role('alert')).to_contain_text('broker 2 is down')
    tab.input('Partition').select_option(label=f'Partition {left[0]}')
    tab.confirm('Produce')
    expect(tab.records).to_have_count(3)
    tab.press('Delete records')
    tab.press('Delete records')
    expect(tab.dialog.get_by_role('alert')).to_contain_text('broker 2 is down')
    tab.open('group', id='billing')
    expect(finding(tab, '').first).to_contain_text('broker 2 is down')
    expect(tab.figure('Lag')).to_have_text('–')
    tab.press('Reset offsets')
    tab.input('Reset to').select_option(label='The end')
    tab.press('Dry run')
    expect(tab.rows('Dry run')).to_contain_text([f'orders-{partition}' for partition in left])
    expect(tab.dialog).to_contain_text(f'leaves out 1 partition. orders-{lost} is offline')
    tab.confirm('Reset offsets')
    tab.open('topic', name='orders', partition=lost)
    tab.sees('No records can be read')
    tab.open('topic', name='orders')
    tab.sees('are missing here')
    tab.broker.node('start', 2)
    expect(tab.main).not_to_contain_text('are missing here')
    expect(problems(tab)).to_have_count(0)


def transactions_beside_a_dead_broker(tab: Tab) -> None:
    """The broker is not fenced, so the cluster names it as a coordinator and a leader until it is unregistered."""
    settings = ('odradek.fast.fencing.enable=false', 'broker.session.timeout.ms=600000', 'odradek.create.topics=orders:3:1',
                'transaction.state.log.num.partitions=3')
    broker = tab.broker = Broker('silent', *(word for setting in settings for word in ('--set', setting)), verb=('up', '3'))
    # These ids hash to the three partitions of __transaction_state, so each broker coordinates one of them.
    producers = [broker.producer(transactional_id=f'till-{number}', transaction_timeout_ms=600_000) for number in range(3)]
    for producer in producers:
        producer.init_transactions(SECONDS)
        producer.begin_transaction()
        for partition in range(3):
            producer.produce('orders', 'pending', partition=partition)
        assert producer.flush(SECONDS) == 0
    coordinators = {row['id']: row['coordinator'] for row in json.loads(broker.command('txn', 'list', '-o', 'json'))}
    left = sorted(name for name, coordinator in coordinators.items() if coordinator != 2)
    assert 0 < len(left) < 3, coordinators
    broker.node('kill', 2)
    tab.open('transactions')
    tab.sees('Broker 2 does not respond')
    # The transaction of the dead coordinator still holds records back, but it does not hang.
    expect(tab.rows('Transactions')).to_have_text([re.compile(f'{name}.*Ongoing', re.S) for name in left])
    tab.screenshot('transactions-without-a-broker')
    broker.command('kafka-cluster', 'unregister', '--bootstrap-server', broker.bootstrap, '--id', '2')
    expect(tab.main).not_to_contain_text('does not respond')


STORIES = [lost_quorum, offline_partition, transactions_beside_a_dead_broker]
