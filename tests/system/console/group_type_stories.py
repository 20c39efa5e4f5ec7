"""The pages of share groups and streams groups."""
import re

from confluent_kafka import ShareConsumer
from console_setup import Broker, Tab, until
from group_stories import ORDERS, finding
from playwright.sync_api import expect
from streams_member import StreamsMember


def share_group(tab: Tab) -> None:
    tab.broker = Broker('share', '--set', 'group.share.min.heartbeat.interval.ms=100', '--set', 'group.share.heartbeat.interval.ms=100')
    tab.broker.fill('orders', ORDERS)
    settings = {'bootstrap.servers': tab.broker.bootstrap, 'group.id': 'queue', 'client.id': 'worker', 'fetch.wait.max.ms': 100, 'log_level': 0}
    with ShareConsumer(settings) as worker, ShareConsumer({**settings, 'client.id': 'worker-2'}) as other:
        worker.subscribe(['orders'])
        other.subscribe(['orders'])
        tab.open('group', id='queue')
        until(lambda: not worker.poll(0.05) and not other.poll(0.05) and finding(tab, 'The group is at the end').count()
              and tab.rows('Members').filter(has_text='[0]').count() == 2)
        expect(finding(tab, 'The group is at the end')).to_contain_text('share.auto.offset.reset')
        expect(tab.rows('Offsets')).to_contain_text(re.compile('worker.*worker', re.S))
        expect(tab.main.get_by_role('columnheader', name='Share start offset')).to_be_visible()
        tab.screenshot('share-group')
        tab.press('Read again…')
        tab.press('Dry run')
        expect(tab.rows('Dry run').get_by_role('cell')).to_have_text(['orders-0', '5', '0', '5'])
        expect(tab.button('Reset offsets')).to_be_disabled()
        tab.screenshot('share-group-reset')
    tab.confirm('Reset offsets')
    tab.follow('Groups')
    expect(tab.rows('Groups').get_by_role('cell')).to_have_text(['queue', 'Empty', 'share', 'orders', '0', '5'])
    tab.follow('queue')
    tab.press('Delete group')
    expect(tab.dialog).to_contain_text('share.auto.offset.reset')
    tab.confirm('Delete group')
    tab.sees('No groups yet')


def streams_group(tab: Tab) -> None:
    tab.broker = Broker('streams', '--set', 'group.streams.initial.rebalance.delay.ms=0', '--set', 'group.streams.assignment.interval.ms=0')
    member = StreamsMember(tab.broker.port, 'counts', 'orders')
    until(lambda: member.heartbeat() == 0)
    tab.open('groups')
    expect(tab.rows('Groups')).to_contain_text(re.compile('counts.*NotReady.*streams', re.S))
    tab.follow('counts')
    expect(finding(tab, 'The topology is not ready')).to_contain_text('source topic')
    expect(finding(tab, 'The topic does not exist')).to_contain_text('orders')
    tab.screenshot('streams-group-not-ready')
    tab.broker.fill('orders', ORDERS)
    until(lambda: member.heartbeat() == 0 and tab.rows('Members').filter(has_text='[0]').count())
    expect(finding(tab, 'The group has no committed offset')).to_contain_text('earliest')
    expect(tab.figure('Lag')).to_have_text('5')
    tab.screenshot('streams-group')
    tab.press('Set the offsets…')
    member.leave()
    tab.input('Reset to').select_option(label='The end')
    tab.press('Dry run')
    expect(tab.rows('Dry run')).to_contain_text('orders-0')
    tab.confirm('Reset offsets')
    expect(finding(tab, 'The group is at the end')).to_be_visible()
    tab.page.set_viewport_size({'width': 360, 'height': 740})
    tab.screenshot('phone-streams-group')
    tab.press('Delete group')
    tab.confirm('Delete group')
    tab.sees('No groups yet')


STORIES = [share_group, streams_group]
