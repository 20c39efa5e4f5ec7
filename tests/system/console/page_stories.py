"""Topics, the cluster, the login, the keyboard, themes, a phone, and a broker that goes away."""
import json
import re
import time

from confluent_kafka.admin import AdminClient, NewTopic
from console_setup import Broker, Tab, read
from playwright.sync_api import Route, expect


def open_shop(broker: Broker) -> None:
    broker.command('topic', 'create', 'orders', '-p', '3', '--config', 'retention.ms=86400000')
    broker.fill('payments', range(1234))
    producer = broker.producer()
    for number in range(60):
        order = {'id': 1000 + number, 'status': ('paid', 'shipped', 'new')[number % 3], 'total': 12.5 + number, 'items': ['spool', 'thread'][:1 + number % 2]}
        producer.produce('orders', json.dumps(order), f'customer-{number % 7}', headers={'source': 'checkout'})
    producer.flush(20)
    with broker.consumer('orders', 'billing', 'billing-1') as consumer:
        read(consumer, 25)


def create_topics(broker: Broker, count: int) -> None:
    admin = AdminClient({'bootstrap.servers': broker.bootstrap})
    for first in range(0, count, 500):
        for created in admin.create_topics([NewTopic(f'topic-{number:04}', 1) for number in range(first, min(first + 500, count))]).values():
            created.result(60)


def topics_by_keyboard(tab: Tab) -> None:
    open_shop(tab.broker)
    create_topics(tab.broker, 110)
    keyboard = tab.page.keyboard
    tab.open()
    tab.sees('bootstrap.servers')
    keyboard.press('2')
    expect(tab.rows('Topics')).to_have_count(100)
    expect(tab.rows('Topics').nth(1)).to_contain_text('1,234')
    tab.screenshot('topics')
    tab.press('Next')
    expect(tab.rows('Topics')).to_have_count(12)
    keyboard.type('/ord')
    expect(tab.rows('Topics')).to_have_count(1)
    for key in ('Escape', 'j', 'Enter'):
        keyboard.press(key)
    expect(tab.records).to_have_count(50)
    for key in ('j', 'j', 'k', 'Enter'):
        keyboard.press(key)
    expect(tab.records.first.get_by_role('region', name='Value')).to_contain_text('{4 fields}')
    tab.screenshot('records')
    keyboard.press('?')
    expect(tab.dialog).to_contain_text('Keyboard shortcuts')
    keyboard.press('Escape')
    expect(tab.records.first.get_by_role('button').first).to_be_focused()
    tab.page.go_back()
    expect(tab.input('Filter topics')).to_have_value('ord')
    tab.follow('orders', 'Partitions')
    expect(tab.rows('Partitions')).to_have_count(3)
    tab.follow('Configs')
    expect(tab.rows('Configs').first).to_contain_text(re.compile(r'retention\.ms\w.{20,}86400000\s*Change\s*1 d', re.S))
    tab.screenshot('configs')
    tab.open('topic', name='ordrs')
    expect(tab.main.get_by_role('alert')).to_contain_text(re.compile('Did you mean.*orders'))
    tab.open('nowhere')
    tab.sees('There is no such page')


def phone_and_themes(tab: Tab) -> None:
    open_shop(tab.broker)
    tab.page.emulate_media(color_scheme='dark')
    tab.open('topic', name='orders')
    tab.records.nth(1).get_by_role('button').click()
    body = tab.page.locator('body')
    expect(body).to_have_css('background-color', 'rgb(17, 20, 23)')
    tab.screenshot('records-dark')
    tab.page.set_viewport_size({'width': 360, 'height': 740})
    tab.page.evaluate('scrollTo(0, 0)')
    tab.screenshot('phone-records')
    for link in tab.page.get_by_role('navigation', name='Sections').get_by_role('link').all():
        expect(link).to_be_in_viewport(ratio=1)
    for links, text in ((['Partitions'], 'End offset'), (['Configs'], 'retention.ms'), (['Topics'], 'payments'), (['Groups'], 'billing'),
                        (['billing'], 'Committed'), (['Transactions'], 'No transaction'), (['Cluster'], 'leader'), (['Connect'], 'KafkaProducer')):
        tab.follow(*links)
        tab.sees(text)
        tab.screenshot('phone-' + links[0].lower())
    tab.press('Switch between dark and light')
    tab.page.reload()
    expect(body).to_have_css('background-color', 'rgb(246, 247, 248)')
    tab.sees('KafkaProducer')
    tab.broker.stop()
    expect(tab.main.get_by_role('alert').first).to_contain_text('The broker does not respond')
    tab.sees('KafkaProducer')


def three_brokers(tab: Tab) -> None:
    tab.broker = Broker('cluster', verb=('up', '3'))
    tab.broker.command('topic', 'create', 'orders', '-p', '3', '-r', '3')
    tab.open('cluster')
    tab.sees('all replicas are in sync')
    expect(tab.rows('Brokers').filter(has_text='running')).to_have_count(3)
    expect(tab.rows('Quorum').filter(has_text='follower')).to_have_count(2)
    tab.broker.node('stop', 3)
    expect(tab.rows('Unhealthy partitions').filter(has_text='3: down')).to_have_count(3)
    tab.screenshot('cluster')
    tab.follow('Topics')
    expect(tab.rows('Topics')).to_contain_text('3 under-replicated')

    def add_damage(route: Route) -> None:  # these brokers have no files to damage
        topic = route.fetch().json()
        topic.update(problems=['orders-0 on broker 3 is suspect'], problem_count=1)
        topic['partitions'][0]['suspect'] = [3]
        route.fulfill(json=topic)
    tab.page.route(re.compile(r'/api/v1/topic\?'), add_damage)
    tab.open('topic', name='orders', tab='partitions')
    tab.sees('orders-0 on broker 3 is suspect')
    expect(tab.rows('Partitions').filter(has_text='3: suspect')).to_have_count(1)
    tab.page.unroute_all(behavior='wait')


def log_in(tab: Tab, user: str, password: str) -> None:
    tab.input('User').fill(user)
    tab.input('Password').fill(password)
    tab.press('Log in')


def login(tab: Tab) -> None:
    tab.broker = Broker('secure', '--secure', '--set', 'super.users=User:dev',
                        '--set', 'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer')
    tab.broker.fill('orders', ['for anna'])
    tab.broker.fill('salaries', ['secret'])
    tab.broker.command('user', 'create', 'anna', '--password', 'pässword:1')
    tab.broker.command('acl', 'add', 'User:anna', 'read', '--topic', 'orders')
    tab.open('topic', name='salaries')
    log_in(tab, 'dev', 'wrong')
    expect(tab.main.get_by_role('alert')).to_have_text('The user or the password is wrong.')
    tab.screenshot('login')
    log_in(tab, 'dev', tab.broker.login['ODRADEK_PASSWORD'])
    expect(tab.records).to_contain_text(['secret'])
    assert tab.page.evaluate('localStorage.length + sessionStorage.length + document.cookie.length') == 0
    tab.press('Log out')
    log_in(tab, 'anna', 'pässword:1')
    expect(tab.main.get_by_role('alert')).to_be_visible()
    expect(tab.records).to_have_count(0)
    tab.follow('Topics')
    expect(tab.rows('Topics')).to_have_text([re.compile('orders')])
    tab.follow('orders')
    expect(tab.records).to_contain_text(['for anna'])
    tab.press('Produce record')
    tab.press('Produce')
    expect(tab.dialog.get_by_role('alert')).to_contain_text(re.compile('authoriz|allow', re.I))
    assert len(tab.broker.records('orders')) == 1


def five_thousand_topics(tab: Tab) -> None:
    create_topics(tab.broker, 5000)
    started = time.monotonic()
    tab.open('topics')
    tab.sees('1–100 of 5,000')
    listed = time.monotonic()
    tab.input('Filter topics').fill('4999')
    expect(tab.rows('Topics')).to_have_count(1)
    print(f'  the list: {listed - started:.2f} s; a filter: {time.monotonic() - listed:.2f} s')
    tab.follow('Transactions')
    tab.sees('No transaction is open')
    tab.follow('Cluster')
    tab.sees('5,000')


STORIES = [topics_by_keyboard, phone_and_themes, three_brokers, login]
LONG_STORIES = [five_thousand_topics]
