"""The report of what clients did."""
import re

from console_setup import Tab
from kafka import KafkaProducer
from playwright.sync_api import expect

MARKUP = '<img src=x onerror=alert()>'


def client_report(tab: Tab) -> None:
    tab.broker.command('topic', 'create', 'orders')
    tab.open()
    tab.follow('Report')
    tab.sees('Recording is off')
    tab.press('Start recording')
    expect(tab.button('Stop recording')).to_be_visible()
    tab.broker.command('fault', 'add', 'produce', '--error', 'NOT_ENOUGH_REPLICAS', '--times', '1')
    old = KafkaProducer(bootstrap_servers=tab.broker.bootstrap, client_id='billing', api_version=(0, 10, 2), retries=3, enable_idempotence=False)
    old.send('orders', b'1').get(20)
    tab.broker.command('fault', 'add', 'produce', '--after-append', '--times', '1')
    old.send('orders', b'twice').get(20)
    old.close()
    new = tab.broker.producer(client_id=MARKUP)
    new.produce('orders', b'2')
    new.flush(20)
    expect(tab.rows('Clients')).to_have_text([re.compile('billing.*refused', re.S), re.compile(re.escape(MARKUP) + '.*confluent-kafka-python.*ok', re.S)])
    tab.sees('would refuse 1 of 2 clients')
    expect(tab.rows('Findings')).to_have_text([re.compile('hint.*billing.*wrote 1 record twice.*enable.idempotence', re.S)])
    tab.screenshot('report')
    tab.follow('billing')
    tab.sees('Produce v2: Kafka 4 needs v3')
    expect(tab.rows('Errors')).to_contain_text(['NOT_ENOUGH_REPLICAS'])
    tab.screenshot('report-client')
    tab.follow('Client report')
    tab.press('Stop recording')
    tab.sees('Recording is off')
    expect(tab.rows('Clients')).to_have_count(2)
    tab.page.set_viewport_size({'width': 375, 'height': 700})
    tab.screenshot('report-phone')
    tab.press('Clear')
    tab.confirm('Clear report')
    tab.sees('No client was recorded')


STORIES = [client_report]
