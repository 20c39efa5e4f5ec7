"""The record that the page writes is the one that the topic's producers would write."""
import json

from console_setup import SECONDS, Broker, Tab
from edit_stories import stored
from playwright.sync_api import expect


def open_produce(tab: Tab) -> None:
    tab.press('Produce record')
    expect(tab.dialog).to_be_visible()  # It opens when the registry has responded.


def tombstones_follow_their_keys(tab: Tab) -> None:
    keys = ['anna', 'bert', 'carl', 'dora']
    tab.broker.command('topic', 'create', 'users', '-p', '6')
    producer = tab.broker.producer()
    for key in keys:
        producer.produce('users', 'here', key)
    producer.flush(SECONDS)
    tab.open('topic', name='users')
    for key in keys:
        open_produce(tab)
        tab.input('Key').fill(key)
        tab.input('Format').select_option(label='Null (a tombstone)')
        tab.confirm('Produce')
        tab.sees('hashed as in librdkafka')
    records = stored(tab, 'users', 8)
    homes = {(key, partition) for partition, key, value, _ in records if value}
    assert {(key, partition) for partition, key, value, _ in records if value is None} == homes, records
    # An empty topic has no keys that would show its partitioner.
    tab.broker.command('topic', 'create', 'new', '-p', '6')
    tab.open('topic', name='new')
    tab.sees('No records')
    open_produce(tab)
    tab.input('Key').fill('anna')
    tab.input('Partition').select_option(label='By the key, like librdkafka')
    tab.input('Headers').fill(' a = b c ')
    tab.confirm('Produce')
    [(partition, key, _, headers)] = stored(tab, 'new', 1)
    assert (key, partition) in homes and headers == [('a', b'b c')], (partition, headers)


def second_message_and_plain_key(tab: Tab) -> None:
    broker = tab.broker = Broker('protobuf', '--schema-registry', '0')
    broker.register('orders-key', 'avro', json.dumps('string'))
    broker.register('orders-value', 'protobuf', 'syntax = "proto3"; package shop; message Address { string city = 1; } '
                                                'message Order { int32 count = 1; enum State { NEW = 0; } message Line {} }')
    broker.fill('orders', [])
    tab.open('topic', name='orders')
    open_produce(tab)
    expect(tab.input('Message of the value').get_by_role('option')).to_have_text(['Address', 'Order', 'Order.Line'])
    tab.input('Message of the value').select_option('Order')
    tab.input('Key').fill('k3')
    tab.input('Value').fill('{"count": 5}')
    tab.screenshot('produce-protobuf')
    tab.confirm('Produce')
    open_produce(tab)
    tab.input('Key').fill('42')
    tab.input('Format').select_option(label='Null (a tombstone)')
    tab.confirm('Produce')
    assert [record[1:3] for record in stored(tab, 'orders', 2)] == [(b'\0\0\0\0\1\x04k3', b'\0\0\0\0\2\x02\x02\x08\x05'), (b'\0\0\0\0\1\x0442', None)]
    tab.open('topic', name='_schemas')
    tab.press('Delete topic')
    expect(tab.dialog.get_by_role('alert')).to_contain_text('loses all subjects')


STORIES = [tombstones_follow_their_keys, second_message_and_plain_key]
