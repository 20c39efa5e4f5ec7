"""Records: browsing, searching, following, producing and deleting."""
import json
import re
import time

from console_setup import Broker, Tab, read
from playwright.sync_api import Locator, Route, expect

FIRST_TIME = 1_700_000_000_000  # 2023-11-15 03:43:20 in the tab's time zone
MARKUP = '<img src=x onerror="document.title=1"><b>bold</b>'


def offsets(tab: Tab, *expected: int) -> None:
    expect(tab.records.locator('.position')).to_have_text([f'0:{offset}' for offset in expected])


def open_record(tab: Tab, index: int) -> Locator:
    tab.records.nth(index).get_by_role('button').first.click()
    return tab.records.nth(index).get_by_role('region', name='Value')


def browse_search_and_follow(tab: Tab) -> None:
    tab.broker.command('topic', 'create', 'events', '--config', 'retention.ms=-1')
    producer = tab.broker.producer()
    for number in range(120):
        producer.produce('events', f'event {number}' + ' Needle' * (number % 50 == 7), f'user-{number % 40}', timestamp=FIRST_TIME + number * 1000)
    producer.flush(20)
    tab.open('topic', name='events')
    offsets(tab, *range(119, 69, -1))
    tab.press('Load older')
    offsets(tab, *range(119, 19, -1))
    tab.input('Start').select_option(label='From an offset')
    tab.input('Offset').fill('117')
    tab.page.keyboard.press('Enter')
    offsets(tab, 117, 118, 119)
    tab.input('Start').select_option(label='From a time')
    tab.input('Time').fill('2023-11-15T03:45:18')
    offsets(tab, 118, 119)
    tab.page.reload()
    offsets(tab, 118, 119)
    expect(tab.input('Time')).to_have_value('2023-11-15T03:45:18')
    tab.input('Start').select_option(label='Newest first')
    offsets(tab, *range(119, 69, -1))
    held: list[Route] = []
    tab.page.route('**/api/v1/records', lambda route: held.append(route), times=1)  # a step that takes long
    tab.input('Search records').fill('needle')
    tab.page.keyboard.press('Enter')
    tab.sees('Searching…')
    tab.press('Stop')
    held[0].abort()
    tab.press('Search further')
    offsets(tab, 107, 57, 7)
    tab.sees('Searched to the end: 3 found')
    tab.input('Search records').fill('user-1')
    tab.input('Search by').select_option(label='Key is')
    offsets(tab, 81, 41, 1)
    tab.press('Live')
    offsets(tab, 81, 41, 1)
    open_record(tab, 0)
    tab.broker.command('produce', 'events', '-K', ':', lines='user-2:other\nuser-1:fresh\n')
    offsets(tab, 121, 81, 41, 1)
    expect(tab.records.nth(1).get_by_role('button').first).to_be_focused()
    tab.screenshot('records-live')
    tab.press('Copy link')
    tab.page.goto(tab.page.evaluate('navigator.clipboard.readText()'))
    expect(tab.records.first.get_by_role('region', name='Value')).to_contain_text('event 81')
    tab.press('Delete up to here')
    expect(tab.dialog).to_contain_text('This deletes 82 records')
    tab.confirm('Delete records')
    expect(tab.records.first).to_contain_text('event 82')
    assert len(tab.broker.records('events')) == 40
    tab.press('Live')
    expect(tab.records.first).to_contain_text('fresh')
    tab.broker.command('produce', 'events', lines='flood\n' * 20_000 + 'the last one\n')
    expect(tab.records.first).to_contain_text('the last one')
    tab.sees('it has left some out')


def search_counts_each_record_once(tab: Tab) -> None:
    tab.broker.fill('events', ['needle' if number % 100 == 99 else 'hay' for number in range(20_002)])
    for start, searched in ({}, '5,002'), ({'from': 'start'}, '5,099'):  # up to the next match
        tab.open('topic', name='events', text='needle', **start)
        tab.sees(f'Searched {searched} of 20,002 records: 50 found')
    for found in 100, 150, 200:
        tab.press('Search further')
        tab.sees(re.compile(f'(of 20,002 records|to the end): {found} found'))


def produce_and_delete(tab: Tab) -> None:
    tab.open('topics')
    tab.sees('No topics yet')
    tab.press('Create topic')
    tab.input('Name').fill('no spaces')
    tab.press('Create')
    expect(tab.dialog.get_by_role('alert')).to_contain_text('no spaces')
    tab.input('Name').fill('notes')
    tab.input('Partitions').fill('2')
    tab.confirm('Create')
    tab.sees('No records')
    tab.press('Produce record')
    tab.input('Key').fill('anna')
    tab.input('Value').fill('{"text":\n"grüß dich"}')
    tab.input('Partition').select_option(label='Partition 1')
    tab.input('Headers').fill('source=console\ntrace=a=b')
    tab.screenshot('produce')
    tab.confirm('Produce')
    expect(tab.records).to_contain_text(['grüß dich'])
    [record] = tab.broker.records('notes')
    assert (record['partition'], record['key'], record['value']) == (1, 'anna', '{"text":\n"grüß dich"}'), record
    assert record['headers'] == [{'key': 'source', 'value': 'console'}, {'key': 'trace', 'value': 'a=b'}], record
    tab.press('Produce record')
    tab.input('Format').select_option(label='Bytes, in hex')
    tab.input('Value').fill('00 f')
    tab.press('Produce')
    expect(tab.dialog.get_by_role('alert')).to_contain_text('not hex')
    tab.input('Value').fill('00 ff 41')
    tab.confirm('Produce')
    expect(tab.records).to_have_count(2)
    expect(open_record(tab, 0)).to_contain_text(re.compile(r'00000000  00 ff 41 +\.\.A'))
    tab.press('Produce record')
    tab.input('Format').select_option(label='Null (a tombstone)')
    tab.confirm('Produce')
    expect(tab.records.first).to_contain_text('null (tombstone)')
    tab.press('Delete records')
    tab.confirm('Cancel')
    assert len(tab.broker.records('notes')) == 3
    tab.press('Delete records')
    tab.confirm('Delete records')
    tab.sees('No records')
    tab.press('Delete topic')
    expect(tab.button('Delete topic')).to_be_disabled()
    tab.input('Type the name of the topic').fill('notes')
    tab.confirm('Delete topic')
    tab.sees('No topics yet')


def topic_is_created_again(tab: Tab) -> None:
    """What was confirmed for the old topic does not strike the new one."""
    tab.broker.fill('notes', ['old'])
    tab.open('topic', name='notes')
    for number, action in enumerate(('Delete records', 'Delete topic')):
        tab.press(action)
        tab.broker.command('topic', 'delete', 'notes')
        tab.broker.fill('notes', [f'new {number}'])
        if action == 'Delete topic':
            tab.input('Type the name of the topic').fill('notes')
        tab.press(action)
        expect(tab.dialog.get_by_role('alert')).to_contain_text('created again')
        tab.confirm('Cancel')
        expect(tab.records).to_have_text([re.compile(f'new {number}')])
    assert len(tab.broker.records('notes')) == 1


def what_users_wrote_stays_text(tab: Tab) -> None:
    name = f'{MARKUP}/?#&%+ \u202egnp.exe'
    shown = name.replace('\u202e', '\\u202e')
    tab.broker.command('topic', 'create', 'odd', '--config', f'message.timestamp.after.max.ms={2**63 - 1}')
    producer = tab.broker.producer()
    producer.produce('odd', MARKUP + '\x1b[31m\u202eabc\0', name, headers=[(name, MARKUP.encode()), ('none', None)], timestamp=2**62)
    producer.produce('odd', '{"id": 12345678901234567890123, "2": 1.10, "1": [1e400, {}], "id": "a,\\"}\\u202e", "__proto__": ' + json.dumps(MARKUP) + '}')
    producer.produce('odd', '[' * 50_000 + ']' * 50_000)
    producer.flush(20)
    with tab.broker.consumer('odd', name, name) as consumer:
        assert len(read(consumer, 3)) == 3
        tab.open()
        expect(tab.rows('Clients').filter(has_text='bold').get_by_role('cell').first).to_have_text(shown)
        tab.follow(shown)
        expect(tab.page.get_by_role('heading', level=1)).to_contain_text(shown)
        expect(tab.page).to_have_title(f'{shown} · Odradek')
        expect(tab.rows('Members')).to_contain_text(shown)
        expect(tab.main.locator('img, b')).to_have_count(0)
    tab.open('topic', name='odd', **{'from': 'start'})
    expect(open_record(tab, 0)).to_contain_text(MARKUP + '\\u001b[31m\\u202eabc\\u0000')
    expect(tab.page.get_by_role('region', name='Headers')).to_contain_text(shown)
    expect(open_record(tab, 1).locator('.json-leaf')).to_have_text(
        ['id: 12345678901234567890123', '2: 1.10', '0: 1e400', 'id: "a,"}\\u202e"', f'__proto__: "{MARKUP}"'])
    expect(open_record(tab, 2)).to_contain_text('[1 item]')
    expect(tab.main.locator('img, b')).to_have_count(0)
    assert '\u202e' not in tab.main.inner_text()
    tab.screenshot('records-odd')
    tab.open('topic', name=MARKUP)
    expect(tab.main.get_by_role('alert')).to_be_visible()
    expect(tab.main.locator('img, b')).to_have_count(0)


def record_of_ten_megabytes(tab: Tab) -> None:
    value = json.dumps([{'number': number, 'text': 'x' * 72} for number in range(100_000)]).encode()
    producer = tab.broker.producer(message_max_bytes=12_000_000)
    producer.produce('large', value)
    producer.flush(20)
    tab.open('topic', name='large')
    viewer = open_record(tab, 0)
    expect(viewer).to_contain_text('These are the first 1.0 KiB')
    viewer.get_by_role('button', name='Load all').click()
    expect(viewer).to_contain_text('Show more (99,900 left)')
    for form in ('Hex', 'Text'):
        tab.press(form)
        expect(viewer.locator('pre')).to_be_visible()
        assert len(viewer.inner_text()) < 20_000
    with tab.page.expect_download() as download:
        tab.press('Download')
    assert download.value.path().read_bytes() == value


def ten_million_records(tab: Tab) -> None:
    tab.broker.fill('numbers', range(10_000_000))
    for parameters, first in (({}, '0:9999999'), ({'from': 5_000_000}, '0:5000000')):
        started = time.monotonic()
        tab.open('topic', name='numbers', **parameters)
        expect(tab.records.first).to_contain_text(first)
        print(f'  the records from {first} on: {time.monotonic() - started:.2f} s')
    tab.open('topic', name='numbers', text='not there')
    tab.sees(re.compile(r'Searched [\d,]+ of 10,000,000 records: 0 found'))
    expect(tab.button('Search further')).to_be_visible()  # it stops by itself
    tab.screenshot('records-search')
    tab.press('Search further')
    tab.sees(re.compile(r'Searched [2-9],\d+,\d+ of'))


def compact_configure_and_export(tab: Tab) -> None:
    tab.open('topic', name='state')
    tab.press('Create this topic')
    tab.input('Cleanup policy').select_option('compact')
    tab.confirm('Create')
    producer = tab.broker.producer(transactional_id='marks')
    producer.init_transactions(30)
    for value, end in ('kept', producer.commit_transaction), ('dropped', producer.abort_transaction), ('pending', producer.flush):
        producer.begin_transaction()
        producer.produce('state', value, 'key')
        producer.flush(30)
        end(30)
    tab.page.reload()
    expect(tab.records.locator('.value')).to_have_text([re.compile(rf'^\s*{text}\s*$') for text in (r'open transaction\s+pending', r'aborted\s+dropped', 'kept')])
    with tab.page.expect_download() as download:
        tab.press('Export')
    assert [json.loads(line)['value'] for line in download.value.path().read_text().splitlines()] == ['kept', 'dropped', 'pending']
    producer.abort_transaction(30)
    tab.open('topic', name='state', tab='configs')
    tab.press('Change segment.ms')
    tab.dialog.get_by_role('textbox').fill('123456')
    tab.confirm('Save')
    expect(tab.rows('Configs').filter(has_text='123456')).to_be_in_viewport()
    configs = tab.broker.command('kafka-configs', '--describe', '--topic', 'state', '--bootstrap-server', tab.broker.bootstrap)
    assert 'cleanup.policy=compact' in configs and 'segment.ms=123456' in configs, configs
    tab.press('Delete records')
    expect(tab.dialog).to_contain_text('Its cleanup.policy is compact')
    tab.press('Change cleanup.policy…')
    tab.dialog.get_by_role('textbox').fill('compact,delete')
    tab.confirm('Save')
    expect(tab.rows('Configs').first).to_contain_text('compact,delete')
    tab.press('Delete records')
    expect(tab.dialog).to_contain_text('This deletes up to 6 records')
    tab.confirm('Delete records')
    expect(tab.figure('Records')).to_have_text('0')


def read_and_write_by_schemas(tab: Tab) -> None:
    broker = tab.broker = Broker('with-schemas', '--schema-registry', '0')
    fields = [{'name': 'item', 'type': 'string'}, {'name': 'count', 'type': 'int', 'default': 1, 'doc': MARKUP}]
    for count in 1, 2:
        schema = json.dumps({'type': 'record', 'name': 'Order', 'fields': fields[:count]})
        broker.register('orders-value', 'avro', schema)
    broker.command('produce', 'orders', '--encode', '--schema-registry', broker.registry_url, lines='{"item": "pizza", "count": 4711}\n')
    broker.command('produce', 'orders', lines='\0\0\0\0\x09unknown\n')
    tab.open('topic', name='orders')
    open_record(tab, 0)
    tab.sees('schema 9: ')
    tab.press('Produce record')
    expect(tab.dialog).to_be_visible()  # it opens when the registry has responded
    expect(tab.input('Format')).to_have_value('schema')
    tab.input('Value').fill('{"item": "soup"}')
    tab.confirm('Produce')
    expect(tab.records.first).to_contain_text('{"item":"soup","count":1}')
    tab.input('Search records').fill('4711')
    tab.page.keyboard.press('Enter')
    offsets(tab, 0)
    expect(open_record(tab, 0)).to_contain_text('pizza')
    tab.screenshot('records-decoded')
    tab.follow('Schemas', 'orders-value')
    expect(tab.main.locator('.added', has_text='<b>bold</b>')).to_have_count(1)
    tab.screenshot('schema')


STORIES = [browse_search_and_follow, read_and_write_by_schemas, produce_and_delete, topic_is_created_again, what_users_wrote_stays_text, record_of_ten_megabytes,
           compact_configure_and_export, search_counts_each_record_once]
LONG_STORIES = [ten_million_records]
