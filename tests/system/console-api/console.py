"""A client of the console's JSON API, and the brokers that it is tried on."""
import base64
import http.client
import json
import os
import re
import urllib.parse
from collections.abc import Iterator
from typing import Any

import harness


def odradek(bootstrap: str, *arguments: str, environment: dict[str, str] | None = None) -> None:
    harness.run_program(harness.Odradek.program, *arguments, '-b', bootstrap, environment=environment)


class Api:
    def __init__(self, port: int, login: str | None = None, source: str = '127.0.0.1') -> None:
        self.port, self.source = port, source
        self.headers = {'Authorization': 'Basic ' + base64.b64encode(login.encode()).decode()} if login else {}

    def send(self, method: str, target: str, body: bytes | None = None, **headers: str) -> tuple[http.client.HTTPResponse, bytes]:
        connection = http.client.HTTPConnection('127.0.0.1', self.port, timeout=60, source_address=(self.source, 0))
        try:
            connection.request(method, target, body, {**self.headers, **{name.replace('_', '-'): value for name, value in headers.items()}})
            response = connection.getresponse()
            return response, response.read()
        finally:
            connection.close()

    def call(self, method: str, path: str, status: int, parameters: dict[str, Any]) -> Any:
        if method == 'POST':
            response, body = self.send(method, f'/api/v1/{path}', json.dumps(parameters).encode(), Content_Type='application/json')
        else:
            response, body = self.send(method, f'/api/v1/{path}?{urllib.parse.urlencode(parameters)}')
        assert response.status == status, f'{method} {path} {str(parameters)[:200]}: {response.status} {body[:300]!r}'
        return json.loads(body.decode()) if response.getheader('Content-Type') == 'application/json' else body

    def get(self, path: str, status: int = 200, /, **parameters: Any) -> Any:
        return self.call('GET', path, status, parameters)

    def post(self, path: str, status: int = 200, /, **parameters: Any) -> Any:
        return self.call('POST', path, status, parameters)

    def delete(self, path: str, status: int = 200, /, **parameters: Any) -> Any:
        return self.call('DELETE', path, status, parameters)

    def steps(self, direction: str, **parameters: Any) -> Iterator[Any]:
        """All steps through a topic: 'after' from its start, 'before' from its end."""
        cursor = {'from': 'start'} if direction == 'after' else {}
        while True:
            step = self.post('records', **parameters, **cursor)
            yield step
            if step['remaining'] == 0:
                return
            cursor = {direction: step[direction]}


class Broker:
    """`odradek dev` or `odradek up` on free ports, found by what it prints."""

    def __init__(self, home: str, *arguments: str) -> None:
        harness.claim_empty(home)
        log = os.path.join(home, 'broker.log')
        self.port, = harness.free_ports(1)
        is_cluster = arguments[0] == 'up'
        self.process = harness.start_program([harness.Odradek.program, *arguments, '--port', '0' if is_cluster else str(self.port)], log, home)
        self.printed = harness.wait_for_log(self.process, log, 'Cluster started in' if is_cluster else 'Kafka Server started', 60)
        self.bootstrap = self.printed.partition('bootstrap.servers=')[2].split()[0] if is_cluster else f'127.0.0.1:{self.port}'
        self.home = home
        self.api = Api(int(re.findall(r'Console on http://127\.0\.0\.1:(\d+)/', self.printed)[0]))

    def __enter__(self) -> 'Broker':
        return self

    def __exit__(self, *_: object) -> None:
        self.process.terminate()
        assert self.process.wait(30) == 0, f'the broker did not stop cleanly; see {self.home}'
