"""The console as an operator sets it up: with TLS, behind a proxy, and with the schema registry of another broker."""
import http.client
import json
import re
import ssl
import threading
import urllib.request
from collections.abc import Iterator
from contextlib import closing, contextmanager, suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import harness
from console_setup import SECONDS, Broker, Tab
from page_stories import log_in
from playwright.sync_api import expect
from produce_stories import open_produce

PREFIX = '/tools/kafka'


class Proxy(BaseHTTPRequestHandler):
    """Serves the console below a path. Like nginx with `proxy_set_header Host $host`, it drops the port from Host."""
    upstream = ''

    def forward(self) -> None:
        if not self.path.startswith(PREFIX + '/'):
            return self.send_error(404)
        body = self.rfile.read(int(self.headers.get('Content-Length', 0)))
        headers = {**self.headers, 'Host': self.headers['Host'].partition(':')[0], 'Connection': 'close'}
        # The browser leaves requests behind when it changes the page.
        with suppress(OSError), closing(http.client.HTTPConnection(self.upstream, timeout=SECONDS)) as connection:
            connection.request(self.command, self.path.removeprefix(PREFIX), body or None, headers)
            response = connection.getresponse()
            self.send_response_only(response.status)
            for name, value in response.getheaders():
                self.send_header(name, value)
            self.end_headers()
            self.wfile.write(response.read())

    do_GET = do_POST = do_DELETE = forward


@contextmanager
def tls_proxy(broker: Broker) -> Iterator[str]:
    """Yields the console's URL."""
    keys = Path(broker.home, 'proxy.pem')
    harness.run_program('openssl', 'req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-subj', '/CN=proxy',
                        '-keyout', keys, '-out', keys)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(keys)
    handler = type('ProxyOfBroker', (Proxy,), {'upstream': broker.url.removeprefix('http://')})
    with ThreadingHTTPServer(('127.0.0.1', 0), handler) as server:
        server.socket = context.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield f'https://127.0.0.1:{server.server_port}{PREFIX}'
        finally:
            server.shutdown()


def work_with_records(tab: Tab) -> None:
    """It logs in, and sends requests of each method."""
    tab.broker.fill('orders', ['first'])
    tab.open('topic', name='orders')
    log_in(tab, 'dev', tab.broker.login['ODRADEK_PASSWORD'])
    expect(tab.records).to_have_count(1)
    tab.press('Live')
    tab.broker.command('produce', 'orders', lines='second\n')
    expect(tab.records.first).to_contain_text('second')
    open_produce(tab)
    tab.input('Value').fill('third')
    tab.confirm('Produce')
    expect(tab.records).to_have_count(3)
    tab.records.first.get_by_role('button').click()
    tab.press('Copy link')
    assert tab.page.evaluate('navigator.clipboard.readText()').startswith(tab.broker.url + '/#/topic?name=orders')
    tab.press('Delete topic')
    tab.input('Type the name of the topic').fill('orders')
    tab.confirm('Delete topic')
    tab.sees('No topics yet')
    tab.follow('Cluster')
    tab.sees('all replicas are in sync')


def own_tls(tab: Tab) -> None:
    broker = tab.broker = Broker('tls', '--secure', '--set', 'odradek.http.tls.listener=SASL_SSL')
    assert broker.url.startswith('https://'), broker.url
    # The browser is told to trust any certificate.
    with urllib.request.urlopen(broker.url, timeout=SECONDS, context=ssl.create_default_context(cafile=broker.login['ODRADEK_CA'])) as page:
        assert b'Odradek' in page.read()
    work_with_records(tab)


def proxy_in_front(tab: Tab) -> None:
    broker = tab.broker = Broker('proxied', '--secure')
    with tls_proxy(broker) as broker.url:
        work_with_records(tab)
        tab.follow('Connect')
        tab.sees(f':{broker.port}')


def outside_registry(tab: Tab) -> None:
    outside = Broker('registry', '--schema-registry', '0')
    outside.register('orders-value', 'avro', json.dumps({'type': 'record', 'name': 'Order', 'fields': [{'name': 'item', 'type': 'string'}]}))
    broker = tab.broker = Broker('without-registry', '--set', f'odradek.http.console.schema.registry.url={outside.registry_url}')
    broker.command('produce', 'orders', '--encode', '--schema-registry', outside.registry_url, lines='{"item": "pizza"}\n')
    tab.open('schemas')
    tab.follow('orders-value')
    expect(tab.page.get_by_role('region', name='Schema')).to_contain_text('"item"')
    tab.open('topic', name='orders')
    open_produce(tab)
    tab.input('Value').fill('{"item": "soup"}')
    tab.confirm('Produce')
    expect(tab.records).to_contain_text(['{"item":"soup"}', '{"item":"pizza"}'])
    outside.stop()
    tab.page.reload()
    expect(tab.records).to_contain_text(['hex', 'hex'])
    tab.records.first.get_by_role('button').click()
    tab.sees('It does not decode by schema 1')
    open_produce(tab)
    expect(tab.dialog).to_contain_text('has not told whether this topic has a schema')
    tab.open('schemas')
    expect(tab.main.get_by_role('alert')).to_contain_text(re.compile(outside.registry_url.rpartition(':')[2]))


STORIES = [own_tls, proxy_in_front, outside_registry]
