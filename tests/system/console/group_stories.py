"""Somebody's consumer reads nothing. They find out why in the console, and mend it."""
import re
import subprocess
from contextlib import closing

import confluent_kafka
import harness
from confluent_kafka import TopicPartition
from console_setup import Tab, read, until
from kafka import KafkaConsumer
from playwright.sync_api import Locator, expect

ORDERS = [f'order {number}' for number in range(5)]


def finding(tab: Tab, title: str) -> Locator:
    return tab.page.get_by_role('list', name='Why a consumer may read nothing').get_by_role('listitem').filter(has_text=title)


def wrong_group_offset(tab: Tab) -> None:
    tab.broker.fill('orders', ORDERS)
    with tab.broker.consumer('orders', 'billing', 'yesterday') as earlier:
        assert read(earlier, 5) == ORDERS
    with tab.broker.consumer('orders', 'billing', 'my-app') as mine:
        until(mine.assignment, mine)
        tab.open()
        library = re.escape(f'confluent-kafka-python {confluent_kafka.__version__}')
        expect(tab.rows('Clients').filter(has_text='my-app')).to_contain_text(re.compile(f'{library}.*billing', re.S))
        tab.follow('billing')
        expect(finding(tab, 'The group is at the end')).to_contain_text('orders')
        tab.screenshot('group-at-end')
        tab.press('Read again…')
        tab.press('Dry run')
        expect(tab.rows('Dry run').get_by_role('cell')).to_have_text(['orders-0', '5', '0', '5'])
        expect(tab.dialog).to_contain_text("Stop the group's consumers first: my-app")
        expect(tab.button('Reset offsets')).to_be_disabled()
        tab.screenshot('group-reset')
        assert mine.poll(0) is None
    expect(tab.button('Reset offsets')).to_be_enabled()
    tab.input('Reset to').select_option(label='Some records before the end')
    tab.input('Records').fill('3')
    tab.button('Dry run').dblclick(delay=100)  # an edit asks for a new one, and the second click confirms nothing
    expect(tab.rows('Dry run').get_by_role('cell')).to_have_text(['orders-0', '5', '2', '3'])
    expect(tab.rows('Offsets').get_by_role('cell').nth(4)).to_have_text('5')
    tab.confirm('Reset offsets')
    expect(tab.rows('Offsets').get_by_role('cell').nth(4)).to_have_text('2')
    with tab.broker.consumer('orders', 'billing', 'my-app') as mine:
        assert read(mine, 3) == ORDERS[2:]
    tab.follow('Groups')
    expect(tab.rows('Groups')).to_contain_text(re.compile('billing.*Empty.*orders', re.S))
    tab.follow('billing')
    tab.press('Delete group')
    expect(tab.dialog).to_contain_text('cannot be undone')
    tab.confirm('Delete group')
    tab.sees('No groups yet')


def wrong_topic_name(tab: Tab) -> None:
    tab.broker.fill('orders', ORDERS)
    with tab.broker.consumer('ordres', 'billing', 'my-app') as mine:
        tab.open()
        until(lambda: tab.main.get_by_text('Did you mean').count(), mine)
        tab.sees(re.compile(r'Client my-app .* asked for the topic ordres .*There is no such topic\.\s+Did you mean orders\?', re.S))
        tab.screenshot('connect-missing-topic')
        mine.subscribe(['orders'])
        assert read(mine, 5) == ORDERS
    # This library has the broker create the topic, as Java's does.
    with closing(KafkaConsumer('order', bootstrap_servers=tab.broker.bootstrap, group_id='shipping', auto_offset_reset='earliest')) as other:
        until(lambda: not other.poll(200) and other.assignment())
        tab.sees('It did not exist, so the broker created it')
        tab.follow('Groups', 'shipping')
        expect(finding(tab, 'The topic has no records')).to_contain_text('Did you mean "orders"?')
        tab.screenshot('group-empty-topic')
        tab.follow('Open orders')
        expect(tab.records).to_have_count(5)
        other.subscribe(['orders'])
        until(lambda: other.poll(200))


def another_member_has_the_partition(tab: Tab) -> None:
    tab.broker.fill('orders', [])
    with tab.broker.consumer('orders', 'billing', 'my-app') as mine:
        with tab.broker.consumer('orders', 'billing', 'forgotten-app') as forgotten:  # the range assignor sorts by client id
            until(forgotten.assignment, forgotten, mine)
            tab.open('groups')
            tab.follow('billing')
            until(lambda: finding(tab, 'A member has no partition').count(), forgotten, mine)
            expect(finding(tab, 'A member has no partition')).to_contain_text(re.compile('my-app.*forgotten-app', re.S))
            expect(tab.rows('Members').filter(has_text='my-app')).to_contain_text('no partition')
            expect(tab.rows('Offsets')).to_contain_text('forgotten-app')
            tab.screenshot('group-idle-member')
        until(mine.assignment, mine)
        tab.broker.command('produce', 'orders', lines='for me\n')
        assert read(mine, 1) == ['for me']
        mine.commit(asynchronous=False)
        tab.broker.command('produce', 'orders', lines='later\n' * 7)
        expect(finding(tab, 'A member has no partition')).to_have_count(0)
        expect(tab.page.get_by_role('img', name=re.compile('Lag: .* 7 now'))).to_be_visible()
        tab.screenshot('group-lag')


def ended_member(tab: Tab) -> None:
    tab.broker.fill('orders', ORDERS)
    with subprocess.Popen([harness.Odradek.program, 'consume', 'orders', '-b', tab.broker.bootstrap, '-g', 'billing', '-o', 'start', '-X', 'client.id=<b>first-run',
                           '-X', 'enable.auto.commit=false', '-X', 'session.timeout.ms=200000'], stdout=subprocess.PIPE) as first:
        assert first.stdout and first.stdout.readline()
        first.kill()
    with tab.broker.consumer('orders', 'billing', 'second-run') as second:
        tab.open('group', id='billing')
        until(lambda: tab.rows('Members').count() == 2, second)
        expect(finding(tab, 'The group waits for a member')).to_contain_text(re.compile(r'up to \d+ s .*<b>first-run.*connection was closed'))
        tab.screenshot('group-awaited-member')
        tab.press('Remove member…')
        tab.confirm('Remove member')
        assert read(second, 5) == ORDERS
        expect(finding(tab, 'The group waits for a member')).to_have_count(0)


def deleted_records(tab: Tab) -> None:
    tab.broker.fill('orders', ORDERS)
    tab.broker.command('topic', 'trim', 'orders', '--before', '5')
    with tab.broker.consumer('orders', 'billing', 'my-app') as mine:
        until(mine.assignment, mine)
        tab.open('group', id='billing')
        expect(finding(tab, 'The records have been deleted')).to_contain_text('retention.ms')


def lag_counts_unread_records(tab: Tab) -> None:
    tab.broker.command('topic', 'create', 'orders', '-p', '2')
    producer = tab.broker.producer()
    for partition, count in (0, 20), (1, 100):
        for number in range(count):
            producer.produce('orders', str(number), partition=partition)
    producer.flush(20)
    with tab.broker.consumer('orders', 'billing', 'my-app', enable_auto_commit=False) as mine:
        read(mine, 1)
        mine.commit(offsets=[TopicPartition('orders', 0, 15)], asynchronous=False)
    tab.open('groups')
    expect(tab.rows('Groups').get_by_role('cell').last).to_have_text('105')
    tab.follow('billing')
    expect(tab.figure('Lag')).to_have_text('105')
    expect(tab.page.get_by_role('img', name=re.compile('Lag: .* 105 now'))).to_be_visible()
    tab.broker.command('topic', 'trim', 'orders', '--before', '20')
    expect(tab.figure('Lag')).to_have_text('80')


def group_without_offsets(tab: Tab) -> None:
    tab.broker.fill('orders', ORDERS)
    tab.broker.fill('returns', ['broken'])
    with tab.broker.consumer('orders', 'billing', 'my-app', auto_offset_reset='latest') as mine:
        tab.open('group', id='billing')
        until(lambda: finding(tab, 'The group has skipped records').count(), mine)
        expect(finding(tab, 'The group has skipped records')).to_contain_text('skipped 5 records')
    tab.follow('Groups')
    expect(tab.rows('Groups')).to_contain_text(re.compile('billing.*Empty.*orders', re.S))
    tab.follow('billing')
    for topic, cells in ('All topics of the group', ['orders-0', '–', '0', '5']), ('returns', ['returns-0', '–', '0', '1']):
        tab.press('Reset offsets')
        tab.input('Topic').select_option(label=topic)
        tab.press('Dry run')
        expect(tab.rows('Dry run').get_by_role('cell')).to_have_text(cells)
        tab.confirm('Reset offsets')
    for topic, values in ('orders', ORDERS), ('returns', ['broken']):
        with tab.broker.consumer(topic, 'billing', 'my-app', auto_offset_reset='latest') as mine:
            assert read(mine, len(values)) == values


STORIES = [wrong_group_offset, wrong_topic_name, another_member_has_the_partition, ended_member, deleted_records, lag_counts_unread_records,
           group_without_offsets]
