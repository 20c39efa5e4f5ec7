"""An HTTP relay in front of a schema registry. It counts requests and connections, and can refuse requests."""
import http.client
import http.server
import json
import threading
from collections.abc import Callable
from contextlib import closing
from typing import Self


class RegistryRelay(http.server.ThreadingHTTPServer):
    def __init__(self, registry_url: str) -> None:
        super().__init__(('127.0.0.1', 0), Handler)
        self.url = f'http://127.0.0.1:{self.server_port}'
        self.registry = registry_url.removeprefix('http://')
        self.requests: list[str] = []
        self.connections = 0
        # It returns the status with which a path is refused, or None.
        self.refusal: Callable[[str], int | None] = lambda _: None
        self.closes_silently = False  # after each response

    def __enter__(self) -> Self:
        threading.Thread(target=self.serve_forever, args=(0.01,), daemon=True).start()
        return self

    def __exit__(self, *_: object) -> None:
        self.shutdown()
        self.server_close()


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = 'HTTP/1.1'
    server: RegistryRelay

    def setup(self) -> None:
        super().setup()
        self.server.connections += 1

    def relay(self) -> None:
        self.server.requests.append(self.path)
        body = self.rfile.read(int(self.headers.get('Content-Length', 0)))
        if status := self.server.refusal(self.path):
            text = json.dumps({'error_code': status, 'message': 'refused by the relay'}).encode()
        else:
            with closing(http.client.HTTPConnection(self.server.registry, timeout=30)) as registry:
                registry.request(self.command, self.path, body or None, {'Content-Type': 'application/json'})
                response = registry.getresponse()
                status, text = response.status, response.read()
        self.send_response(status)
        self.send_header('Content-Length', str(len(text)))
        self.end_headers()
        self.wfile.write(text)
        self.close_connection |= self.server.closes_silently

    def do_GET(self) -> None:
        self.relay()

    def do_POST(self) -> None:
        self.relay()

    def log_message(self, *_: object, **__: object) -> None:
        """Keeps the output of tests clean."""
