"""What the tests of this folder do to a REST proxy, and to the broker behind it."""
from __future__ import annotations

import base64
import dataclasses
import http.client
import json
import os
import ssl
import subprocess
import urllib.parse
from collections.abc import Iterable
from typing import Any

import odradek
from confluent_kafka import Consumer, Message, TopicPartition
from odradek.testing import Broker, Cluster
from waiting import poll

SECONDS = 20
V2 = 'application/vnd.kafka.v2+json'


def media_type(form: str) -> str:
    return f'application/vnd.kafka.{form}.v2+json'


def in_base64(data: bytes) -> str:
    return base64.b64encode(data).decode()


@dataclasses.dataclass
class Response:
    status: int
    headers: http.client.HTTPMessage
    text: str

    @property
    def json(self) -> Any:
        """Of a success; None if it has no body."""
        assert self.status < 300, self.text
        return json.loads(self.text) if self.text else None

    @property
    def error(self) -> int:
        """The error code, whose first three digits must be the status."""
        assert self.status >= 400, self.text
        body = json.loads(self.text)
        assert str(body['error_code']).startswith(str(self.status)) and body['message'], self.text
        return int(body['error_code'])


@dataclasses.dataclass(frozen=True)
class Http:
    """A client of the routes below a URL."""

    url: str
    login: str = ''  # USER:PASSWORD
    authority: str | None = None
    content_type: str = V2

    @staticmethod
    def of(running: Broker | Cluster) -> Http:
        if not running.login:
            return Http(str(running.rest_proxy_url))
        return Http(str(running.rest_proxy_url), f'{running.login.user}:{running.login.password}', running.login.authority)

    def at(self, url: object) -> Http:
        return dataclasses.replace(self, url=str(url))

    def as_user(self, login: str) -> Http:
        return dataclasses.replace(self, login=login)

    def send(self, method: str, path: str, body: object = None, headers: dict[str, str] | None = None) -> http.client.HTTPConnection:
        """Does not wait for the response.  A body of bytes is sent as it is."""
        url = urllib.parse.urlsplit(self.url + path)
        if url.scheme == 'https':
            context = ssl.create_default_context(cafile=self.authority)
            connection: http.client.HTTPConnection = http.client.HTTPSConnection(url.netloc, timeout=SECONDS, context=context)
        else:
            connection = http.client.HTTPConnection(url.netloc, timeout=SECONDS)
        defaults = {} if body is None else {'Content-Type': self.content_type}
        if self.login:
            defaults['Authorization'] = 'Basic ' + in_base64(self.login.encode())
        data = body if body is None or isinstance(body, bytes) else json.dumps(body).encode()
        connection.request(method, url.path + ('?' + url.query if url.query else ''), data, {**defaults, **(headers or {})})
        return connection

    def call(self, method: str, path: str, body: object = None, headers: dict[str, str] | None = None) -> Response:
        connection = self.send(method, path, body, headers)
        try:
            response = connection.getresponse()
            return Response(response.status, response.headers, response.read().decode())
        finally:
            connection.close()

    def get(self, path: str = '', body: object = None) -> Any:
        return self.call('GET', path, body).json

    def post(self, path: str, body: object = None) -> Any:
        return self.call('POST', path, body).json

    def produce(self, topic: str, records: object, form: str = 'json', **schemas: object) -> Response:
        return self.call('POST', f'/topics/{topic}', {'records': records, **schemas}, {'Content-Type': media_type(form)})

    def fill(self, topic: str, values: Iterable[object], partition: int = 0) -> None:
        offsets = self.produce(topic, [{'value': value, 'partition': partition} for value in values]).json['offsets']
        assert all(offset['error_code'] is None for offset in offsets), offsets

    def v3(self) -> Http:
        """The routes of the cluster."""
        return dataclasses.replace(self, url=self.get('/v3/clusters')['data'][0]['metadata']['self'], content_type='application/json')


class Instance:
    """A consumer instance.  By default it starts at the earliest offset, and commits only when it is told to."""

    def __init__(self, proxy: Http, form: str = 'json', options: dict[str, object] | None = None, group: str = 'billing') -> None:
        created = proxy.post(f'/consumers/{group}', {'format': form, 'auto.offset.reset': 'earliest', 'auto.commit.enable': 'false', **(options or {})})
        self.http = proxy.at(created['base_uri'])
        self.accept = {'Accept': media_type(form)}

    def subscribe(self, *topics: str) -> Instance:
        self.http.post('/subscription', {'topics': topics})
        return self

    def assign(self, topic: str, *indexes: int) -> Instance:
        self.http.post('/assignments', partitions(topic, *indexes))
        return self

    def assignment(self) -> list[int]:
        return [each['partition'] for each in self.http.get('/assignments')['partitions']]

    def read(self, query: str = 'timeout=100') -> Response:
        return self.http.call('GET', '/records?' + query, headers=self.accept)

    def records(self, count: int, query: str = 'timeout=100') -> list[Any]:
        """Reads until it has at least so many."""
        found: list[Any] = []

        def has_enough() -> bool:
            found.extend(self.read(query).json)
            return len(found) >= count
        assert poll(has_enough, SECONDS, 0), found
        return found

    def values(self, count: int, query: str = 'timeout=100') -> list[Any]:
        return [record['value'] for record in self.records(count, query)]

    def close(self) -> None:
        assert self.http.call('DELETE', '').status == 204


def partitions(topic: str, *indexes: int) -> dict[str, object]:
    return {'partitions': [{'topic': topic, 'partition': index} for index in indexes]}


def offsets(topic: str, offset: int, **more: object) -> dict[str, object]:
    return {'offsets': [{'topic': topic, 'partition': 0, 'offset': offset, **more}]}


def consumed(running: Broker | Cluster, topic: str, count: int) -> list[Message]:
    """The first records of partition 0, as librdkafka reads them."""
    consumer = Consumer({**running.librdkafka, 'group.id': 'judge', 'enable.auto.commit': False, 'fetch.wait.max.ms': 10})
    try:
        consumer.assign([TopicPartition(topic, 0, 0)])
        messages: list[Message] = consumer.consume(count, SECONDS)
        assert [message.error() for message in messages] == [None] * count
        return messages
    finally:
        consumer.close()


def committed(running: Broker | Cluster, topic: str, group: str = 'billing') -> int | None:
    """Of partition 0, as librdkafka sees it."""
    consumer = Consumer({**running.librdkafka, 'group.id': group})
    try:
        offset: int = consumer.committed([TopicPartition(topic, 0)], SECONDS)[0].offset
        return offset if offset >= 0 else None
    finally:
        consumer.close()


def command(running: Broker, *words: str) -> None:
    login = dict(zip(('ODRADEK_USER', 'ODRADEK_PASSWORD', 'ODRADEK_CA'), running.login or (), strict=False))
    subprocess.run([odradek.PROGRAM, *words], env={**os.environ, **login, 'ODRADEK_BOOTSTRAP': str(running.bootstrap_servers)}, check=True, timeout=SECONDS)
