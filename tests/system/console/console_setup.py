"""A broker with a console, its clients, and a person's browser tab."""
import json
import os
import re
import subprocess
import urllib.parse
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from typing import Any

import harness
from confluent_kafka import Consumer, Producer
from playwright.sync_api import Locator, Page, expect
from waiting import poll

HOME = os.path.join(harness.ROOT, 'build', 'compat', 'console')
SECONDS = 20


class Broker:
    """`odradek dev --memory`, or `odradek up`, on free ports."""

    def __init__(self, name: str, *arguments: str, verb: Sequence[str] = ('dev',)) -> None:
        self.home = os.path.join(HOME, name)
        os.makedirs(self.home)
        log = os.path.join(self.home, 'broker.log')
        self.process = harness.start_program([harness.Odradek.program, *verb, '--memory', '--port', '0', *arguments], log, self.home)
        is_secure = '--secure' in arguments
        text = harness.wait_for_log(self.process, log, 'ODRADEK_CA=.*\n' if is_secure else 'Server started' if verb[0] == 'dev' else r'(?s)(?=.*Cluster started)(?=.*HTTP: )', 30)
        self.url = re.findall(r'https?://127\.0\.0\.1:\d+', text.rpartition('HTTP: ')[2])[0]
        self.bootstrap = re.findall(r'(?:bootstrap\.servers=|Listener (?:PLAINTEXT|SASL_SSL) on )([\d.:,]+\d)', text)[0]
        self.port = int(self.bootstrap.split(',')[0].rpartition(':')[2])
        self.registry_url = ''.join(re.findall(r'Schema registry on (\S+)', text))
        self.login = dict(re.findall(r"(ODRADEK_\w+)='?([^\s']+)", text))

    def command(self, *arguments: str, lines: str = '') -> str:
        done = subprocess.run([harness.Odradek.program, *arguments], input=lines, capture_output=True, text=True, timeout=120,
                              cwd=self.home, env={**os.environ, **self.login, 'ODRADEK_BOOTSTRAP': self.bootstrap})
        assert done.returncode == 0, done.stderr
        return done.stdout

    def node(self, verb: str, node_id: int) -> None:
        """Kills, stops or starts one node of `up`."""
        self.command('up', verb, str(node_id), '--port', str(self.port))

    def register(self, subject: str, kind: str, schema: str) -> None:
        self.command('schema', 'register', subject, '-', '--type', kind, '--schema-registry', self.registry_url, lines=schema)

    def fill(self, topic: str, values: Sequence[object], partitions: int = 1) -> None:
        self.command('topic', 'create', topic, '-p', str(partitions))
        self.command('produce', topic, lines=''.join(f'{value}\n' for value in values))

    def records(self, topic: str) -> list[dict[str, Any]]:
        return [json.loads(line) for line in self.command('consume', topic, '-o', 'start', '-e', '-f', 'json').splitlines()]

    def producer(self, **config: object) -> Producer:
        return Producer({'bootstrap.servers': self.bootstrap, 'log_level': 0, **dotted(config)})

    @contextmanager
    def consumer(self, topic: str, group: str, client_id: str, **config: object) -> Iterator[Consumer]:
        consumer = Consumer({'bootstrap.servers': self.bootstrap, 'group.id': group, 'client.id': client_id, 'auto.offset.reset': 'earliest',
                             'heartbeat.interval.ms': 100, 'fetch.wait.max.ms': 100, 'log_level': 0, **dotted(config)})
        consumer.subscribe([topic])
        try:
            yield consumer
        finally:
            consumer.close()

    def stop(self) -> None:
        self.process.terminate()
        assert self.process.wait(30) == 0, f'the broker in {self.home} did not stop cleanly'


def dotted(config: dict[str, object]) -> dict[str, object]:
    return {name.replace('_', '.'): value for name, value in config.items()}


def until(condition: Callable[[], object], *consumers: Consumer) -> None:
    """Polls the consumers meanwhile; none of them may get a record."""
    def look() -> object:
        for consumer in consumers:
            record = consumer.poll(0)
            assert record is None or record.error(), 'a consumer read a record'
        return condition()
    assert poll(look, SECONDS, 0.05), 'waited in vain'


def read(consumer: Consumer, count: int) -> list[str]:
    values: list[str] = []
    # An error, such as that of an earlier subscription, takes the place of a record.
    while len(values) < count and (records := consumer.consume(count - len(values), SECONDS)):
        values += [(record.value() or b'').decode() for record in records if not record.error()]
    return values


class Tab:
    """Finds things as a person does: by role and label."""

    def __init__(self, page: Page, broker: Broker) -> None:
        self.page, self.broker = page, broker
        self.main, self.dialog = page.get_by_role('main'), page.get_by_role('dialog')
        self.records = page.get_by_role('list', name='Records').get_by_role('listitem')

    def open(self, path: str = '', **parameters: object) -> None:
        self.page.goto(f'{self.broker.url}/#/{path}?{urllib.parse.urlencode(parameters)}')

    def _front(self) -> Locator:
        return self.dialog if self.dialog.count() else self.page.locator('body')

    def button(self, name: str) -> Locator:
        return self._front().get_by_role('button', name=name, exact=True).first

    def press(self, name: str) -> None:
        self.button(name).click()

    def follow(self, *names: str) -> None:
        for name in names:
            self.page.get_by_role('link', name=name, exact=True).first.click()

    def input(self, label: str) -> Locator:
        front = self._front()
        return front.get_by_label(label, exact=True).or_(front.get_by_role('combobox', name=label, exact=True)).first

    def rows(self, table: str) -> Locator:
        return self.page.get_by_role('table', name=table, exact=True).locator('tbody tr')

    def figure(self, name: str) -> Locator:
        return self.main.get_by_role('term').filter(has_text=re.compile(f'^{name}$')).locator('+ dd')

    def sees(self, text: str | re.Pattern[str]) -> None:
        expect(self.page.locator('body')).to_contain_text(text)

    def confirm(self, name: str) -> None:
        self.press(name)
        expect(self.dialog).to_have_count(0)

    def screenshot(self, name: str) -> None:
        assert self.page.evaluate('document.documentElement.scrollWidth <= innerWidth'), f'{name} is wider than the window'
        self.page.screenshot(path=os.path.join(HOME, 'screenshots', name + '.png'))
