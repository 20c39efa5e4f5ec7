"""Records: the filter by a field, numbers, and sending an edited record again."""
import json
import re
import struct
from typing import Any

import harness
from console_setup import SECONDS, Broker, Tab
from playwright.sync_api import expect
from record_stories import offsets, open_record


def stored(tab: Tab, topic: str, count: int) -> list[tuple[Any, ...]]:
    """The partition, key, value and headers of each record, as a client reads them."""
    with tab.broker.consumer(topic, 'check', 'check', enable_auto_commit=False) as consumer:
        return [(record.partition(), record.key(), record.value(), record.headers()) for record in consumer.consume(count, SECONDS)]


def edit_newest(tab: Tab, count: int) -> None:
    expect(tab.records).to_have_count(count)
    open_record(tab, 0)
    tab.records.first.get_by_role('button', name='Edit and send again').click()
    expect(tab.dialog).to_be_visible()


def filter_by_a_field(tab: Tab) -> None:
    tab.broker.fill('orders', [json.dumps({'to': {'city': 'Köln' if number % 100 == 7 else 'Bonn'}, 'from': 'Köln', 'items': [{'price': number + 0.5}]})
                               for number in range(300)])
    tab.open('topic', name='orders')
    tab.input('Search by').select_option(label='Field is')
    tab.input('Search records').fill('to.city = Köln')
    tab.page.keyboard.press('Enter')
    offsets(tab, 207, 107, 7)
    tab.page.reload()
    tab.sees('Searched to the end: 3 found')
    expect(tab.input('Search by')).to_have_value('field')
    expect(tab.input('Search records')).to_have_value('to.city = Köln')
    tab.screenshot('records-field')
    for search, offset in ('items[0].price=99.5', 99), ('$.items[*].price == 5.5', 5):
        tab.input('Search records').fill(search)
        tab.page.keyboard.press('Enter')
        offsets(tab, offset)
    tab.input('Search records').fill('items.price > 5')
    tab.page.keyboard.press('Enter')
    tab.sees('There are no other operators')
    tab.open()
    tab.sees('bootstrap.servers')
    expect(tab.page.get_by_role('region', name='Schema registry')).to_have_count(0)


def numbers_of_four_and_eight_bytes(tab: Tab) -> None:
    shown = {struct.pack('>q', 2**63 - 1): '9223372036854775807 int64', struct.pack('>i', -2): '-2 int32', struct.pack('>i', 65): '65 int32',
             b'anna': 'anna', b'12345678': '12345678', 'Köl'.encode(): 'Köl', b'\0\0\1': 'hex 00 00 01'}
    producer = tab.broker.producer()
    for data in shown:
        producer.produce('counts', data, data)
    producer.flush(20)
    tab.open('topic', name='counts', **{'from': 'start'})
    for column in '.key', '.value':
        expect(tab.records.locator(column)).to_have_text(list(shown.values()))
    expect(open_record(tab, 0).locator('pre')).to_have_text('9223372036854775807')
    text = open_record(tab, 3)
    expect(text.locator('pre')).to_have_text('anna')
    text.get_by_role('button', name='Number').click()
    expect(text.locator('pre')).to_have_text('1634627169')
    tab.screenshot('records-numbers')


def edit_and_send_again(tab: Tab) -> None:
    tab.broker.command('topic', 'create', 'files', '-p', '3')
    key, binary = struct.pack('>q', 2**53 + 1), bytes(range(256)) * 20
    headers: list[tuple[str, Any]] = [('trace', b'\xff\x00' * 200), ('none', None), ('lines', b'a\r\nb'), ('trace', b'')]
    producer = tab.broker.producer()
    producer.produce('files', binary, key, partition=2, headers=headers)
    producer.flush(20)
    tab.open('topic', name='files')
    edit_newest(tab, 1)
    expect(tab.input('Key')).to_have_value(str(2**53 + 1))
    tab.screenshot('resend')
    tab.confirm('Produce')
    edit_newest(tab, 2)
    tab.input('Key').fill(str(2**63))
    tab.press('Produce')
    expect(tab.dialog.get_by_role('alert')).to_contain_text('The key is not an int64')
    tab.input('Key').fill(str(-2**63))
    tab.input('Value: format').select_option(label='Text or JSON')
    tab.input('Value').fill('grüß dich')
    tab.input('Header 3').fill('a\nc')
    tab.press('Remove header 2')
    tab.press('Add header')
    tab.input('Header 4: name').fill('retry')
    tab.input('Header 4').fill('1')
    tab.input('Partition').select_option(label='Partition 2')
    tab.confirm('Produce')
    edited = (2, struct.pack('>q', -2**63), 'grüß dich'.encode(), [headers[0], ('lines', b'a\r\nc'), headers[3], ('retry', b'1')])
    assert stored(tab, 'files', 3) == [(2, key, binary, headers), (2, key, binary, headers), edited]


def edit_by_the_schema_of_the_record(tab: Tab) -> None:
    port, = harness.free_ports(1)
    broker = tab.broker = Broker('edited-schemas', '--schema-registry', str(port))
    tab.open()
    expect(tab.page.get_by_role('region', name='Schema registry')).to_contain_text(broker.registry_url)
    tab.page.get_by_role('region', name='Schema registry').scroll_into_view_if_needed()
    tab.screenshot('connect-registry')
    fields = [{'name': 'id', 'type': 'long'}, {'name': 'item', 'type': 'string'}, {'name': 'count', 'type': 'int', 'default': 1}]
    for subject, schema in (('orders-value', {'type': 'record', 'name': 'Order', 'fields': fields[:2]}), ('orders-key', 'string'),
                            ('orders-value', {'type': 'record', 'name': 'Order', 'fields': fields})):
        broker.register(subject, 'avro', json.dumps(schema))
    first_version = b'\0\0\0\0\1\xfe' + b'\xff' * 8 + b'\1'  # with the id 2**63 - 1
    producer = broker.producer()
    producer.produce('orders', first_version + b'\x06tea', b'\0\0\0\0\2\x08anna')
    producer.flush(20)
    tab.open('topic', name='orders')
    edit_newest(tab, 1)
    expect(tab.input('Value')).to_have_value(f'{{"id":{2**63 - 1},"item":"tea"}}')
    tab.input('Value').fill('{"id": 1}')
    tab.press('Produce')
    expect(tab.dialog.get_by_role('alert')).to_contain_text(re.compile('schema 1.*item'))
    tab.input('Value').fill(f'{{"id": {2**63 - 1}, "item": "soup"}}')
    tab.input('Key').fill('"bert"')
    tab.confirm('Produce')
    assert stored(tab, 'orders', 2)[1][1:3] == (b'\0\0\0\0\2\x08bert', first_version + b'\x08soup')
    tab.input('Search by').select_option(label='Field is')
    tab.input('Search records').fill('item=tea')
    tab.page.keyboard.press('Enter')
    offsets(tab, 0)


STORIES = [filter_by_a_field, numbers_of_four_and_eight_bytes, edit_and_send_again, edit_by_the_schema_of_the_record]
