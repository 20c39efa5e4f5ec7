"""Transactions: aborting them, and what the pages say when they end."""
import re
import subprocess
import sys

import raw_client
from confluent_kafka import KafkaException, Producer
from console_setup import SECONDS, Tab, read
from playwright.sync_api import expect

OPEN_AND_WAIT = """
import sys
from confluent_kafka import Producer
producer = Producer({'bootstrap.servers': sys.argv[1], 'transactional.id': 'crashed', 'transaction.timeout.ms': 900_000})
producer.init_transactions(20)
producer.begin_transaction()
for partition in 0, 1:
    producer.produce('payments', 'half done', partition=partition)
producer.flush(20)
print('open', flush=True)
sys.stdin.read()
"""


def transactional_producer(tab: Tab) -> Producer:
    producer = tab.broker.producer(transactional_id='checkout')
    producer.init_transactions(SECONDS)
    return producer


def begin(producer: Producer, value: str) -> None:
    producer.begin_transaction()
    producer.produce('payments', value)
    producer.flush(SECONDS)


def hanging_transaction(tab: Tab) -> None:
    tab.broker.fill('payments', ['paid'])
    tab.open('transactions')
    tab.sees('No transaction is open')
    # No coordinator knows of this producer.
    raw_client.RawClient(tab.broker.port).call(raw_client.produce_request('payments', raw_client.record_batch(b'stuck', 4711, 0), transactional_id='lost'))
    producer = transactional_producer(tab)
    begin(producer, 'pending')
    expect(tab.rows('Transactions')).to_have_text([re.compile('producer 4711.*hanging.*payments-0', re.S), re.compile('checkout.*Ongoing', re.S)])
    tab.screenshot('transactions')
    producer.commit_transaction(SECONDS)
    tab.open('topic', name='payments')
    expect(tab.records).to_have_count(3)
    tab.input('Committed only').check()
    expect(tab.records).to_have_text([re.compile('paid')])
    tab.follow('Transactions')
    tab.press('Abort')
    tab.confirm('Abort transaction')
    tab.sees('No transaction is open')
    assert tab.broker.command('consume', 'payments', '-o', 'start', '-e', '--isolation-level', 'read_committed').split() == ['paid', 'pending']


def transaction_of_a_killed_producer(tab: Tab) -> None:
    tab.broker.command('topic', 'create', 'payments', '-p', '2')
    with subprocess.Popen([sys.executable, '-c', OPEN_AND_WAIT, tab.broker.bootstrap], stdin=subprocess.PIPE, stdout=subprocess.PIPE) as crashed:
        assert crashed.stdout and crashed.stdout.readline() == b'open\n'
        crashed.kill()
    tab.broker.command('produce', 'payments', lines='later\n')
    tab.open('topic', name='payments', isolation='read_committed')
    tab.sees('No committed records')
    tab.follow('open transaction')
    expect(tab.rows('Transactions')).to_have_text([re.compile('crashed.*Ongoing.*payments-0, payments-1.*15 min', re.S)])
    tab.press('Abort')
    tab.screenshot('transaction-abort')
    tab.confirm('Abort transaction')
    tab.sees('No transaction is open')
    with tab.broker.consumer('payments', 'audit', 'audit') as consumer:
        assert read(consumer, 1) == ['later']


def abort_strikes_only_the_shown_transaction(tab: Tab) -> None:
    tab.broker.fill('payments', [])
    producer = transactional_producer(tab)
    begin(producer, 'first')
    tab.open('transactions')
    tab.press('Abort')
    producer.commit_transaction(SECONDS)
    begin(producer, 'second')
    tab.press('Abort transaction')
    expect(tab.dialog.get_by_role('alert')).to_contain_text('has ended')
    producer.commit_transaction(SECONDS)
    begin(producer, 'third')
    tab.page.reload()
    tab.press('Abort')
    expect(tab.dialog).to_contain_text('fenced')
    tab.confirm('Abort transaction')
    try:
        producer.commit_transaction(SECONDS)
    except KafkaException as error:
        assert error.args[0].fatal(), error
    else:
        raise AssertionError('an aborted transaction was committed')
    assert tab.broker.command('consume', 'payments', '-o', 'start', '-e', '--isolation-level', 'read_committed').split() == ['first', 'second']


def listed_records_follow_their_transactions(tab: Tab) -> None:
    tab.broker.fill('payments', [], partitions=3)
    producer = transactional_producer(tab)
    tab.open('topic', name='payments')
    tab.press('Live')
    tab.sees('Waiting for records')
    newest = tab.records.first.locator('.value')
    for value, end, outcome in ('one', producer.commit_transaction, ''), ('two', producer.abort_transaction, 'aborted'), ('three', producer.commit_transaction, ''):
        begin(producer, value)
        if value == 'three':  # The list need not be live.
            tab.open('topic', name='payments')
        expect(newest).to_have_text(f'open transaction {value}')
        end(SECONDS)
        expect(newest).to_have_text(f'{outcome} {value}')
    expect(tab.figure('Records')).to_have_text('up to 6')


STORIES = [hanging_transaction, transaction_of_a_killed_producer, abort_strikes_only_the_shown_transaction, listed_records_follow_their_transactions]
