"""A broker with the REST proxy and the schema registry, and the processor time that it takes."""
import http.client
import json
import shutil
import sys
import time
from collections.abc import Iterator
from contextlib import closing, contextmanager
from pathlib import Path
from typing import Any

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / 'tests' / 'lib'))
import harness

__all__ = ['HOME', 'SECONDS_MAX', 'TOPIC', 'Broker', 'Port', 'harness', 'media_type', 'new_broker']

HOME = Path(harness.ROOT, 'build', 'bench', 'rest')
TOPIC = 'orders'
SECONDS_MAX = 600


def media_type(form: str) -> str:
    return f'application/vnd.kafka.{form}.v2+json'


class Port:
    """One connection to an HTTP port."""

    def __init__(self, number: int) -> None:
        self.connection = http.client.HTTPConnection('127.0.0.1', number, timeout=SECONDS_MAX)

    def text(self, method: str, path: str, body: object = None, content_type: str = 'application/json') -> bytes:
        """Sends a body of bytes as it is. Ends the program if the request fails."""
        data = body if body is None or isinstance(body, bytes) else json.dumps(body).encode()
        self.connection.request(method, path, data, {'Content-Type': content_type})
        response = self.connection.getresponse()
        text = response.read()
        if response.status >= 300:
            sys.exit(f'{method} {path}: {text[:500]!r}')
        return text

    def call(self, method: str, path: str, body: object = None, content_type: str = 'application/json') -> Any:
        return json.loads(self.text(method, path, body, content_type) or 'null')

    def close(self) -> None:
        self.connection.close()


class Broker:
    def __init__(self) -> None:
        self.proxy_port, self.registry_port = harness.free_ports(2)
        self.node = harness.Odradek(str(HOME / 'node'), {
            'odradek.durability': 'relaxed', 'odradek.create.topics': TOPIC + ':3', 'group.initial.rebalance.delay.ms': '0',
            'odradek.rest.proxy.listener': f'127.0.0.1:{self.proxy_port}', 'odradek.schema.registry.listener': f'127.0.0.1:{self.registry_port}'})

    def proxy(self) -> closing[Port]:
        return closing(Port(self.proxy_port))

    def registry(self) -> closing[Port]:
        return closing(Port(self.registry_port))

    def processor_seconds(self) -> float:
        # This is Linux's id for the clock of another process, as clock_getcpuclockid() returns it.
        return time.clock_gettime(~self.node.launched.pid << 3 | 2)

    def own_mib(self) -> float:
        """Without the files that it has mapped."""
        status = Path(f'/proc/{self.node.launched.pid}/status').read_text()
        return int(status.partition('RssAnon:')[2].split()[0]) / 1024


@contextmanager
def new_broker() -> Iterator[Broker]:
    broker = Broker()
    broker.node.start()
    yield broker
    broker.node.stop()
    shutil.rmtree(HOME / 'node')
