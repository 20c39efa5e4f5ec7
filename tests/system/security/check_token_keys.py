"""The keys that sign OAuth tokens come from an https address, whose authority the login module names.  BROKER=odradek (default) or apache.

A server on the loopback interface has them; it gets a new key, and then ends.
"""
import base64
import http.server
import json
import os
import ssl
import subprocess
import threading
import time

import client as oracle
import harness
from harness import expect

HOME = os.path.join(harness.ROOT, 'build', 'compat', 'token-keys')
oracle.VERSIONS.update({'SaslHandshake': 1, 'SaslAuthenticate': 1})
REFRESH_SECONDS = 20  # for a key that is there


def openssl(*arguments: str, given: bytes = b'') -> bytes:
    return subprocess.run(['openssl', *arguments], check=True, capture_output=True, timeout=60, input=given).stdout


def base64url(data: bytes) -> str:
    return base64.urlsafe_b64encode(data).rstrip(b'=').decode()


class Key:
    def __init__(self, name: str) -> None:
        self.name, self.path = name, os.path.join(HOME, name + '.pem')
        openssl('genrsa', '-out', self.path, '2048')

    def public(self) -> dict[str, str]:
        modulus = openssl('rsa', '-in', self.path, '-noout', '-modulus').decode().strip().split('=')[1]
        return {'kty': 'RSA', 'use': 'sig', 'alg': 'RS256', 'kid': self.name, 'n': base64url(bytes.fromhex(modulus)), 'e': 'AQAB'}

    def token(self) -> str:
        now = int(time.time())
        claims = {'sub': 'anna', 'scope': 'records', 'iat': now, 'exp': now + 600}
        text = '.'.join(base64url(json.dumps(part).encode()) for part in ({'alg': 'RS256', 'kid': self.name}, claims))
        return text + '.' + base64url(openssl('dgst', '-sha256', '-sign', self.path, given=text.encode()))


class KeyServer:
    """Speaks HTTP/1.1 in chunks, as most providers do."""

    def __init__(self, authority: str) -> None:
        documents = self.documents = [b'']

        class Handler(http.server.BaseHTTPRequestHandler):
            protocol_version = 'HTTP/1.1'

            def do_GET(self) -> None:
                self.send_response(200)
                self.send_header('Transfer-Encoding', 'chunked')
                self.end_headers()
                for at in range(0, len(documents[0]), 100):
                    piece = documents[0][at:at + 100]
                    self.wfile.write(b'%x\r\n%s\r\n' % (len(piece), piece))
                self.wfile.write(b'0\r\n\r\n')

            def log_message(self, *_: object) -> None:
                pass

        self.server = http.server.ThreadingHTTPServer(('127.0.0.1', 0), Handler)
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(authority, authority + '.key')
        self.server.socket = context.wrap_socket(self.server.socket, server_side=True)
        self.url = 'https://localhost:%d/keys' % self.server.server_port
        threading.Thread(target=self.server.serve_forever, daemon=True).start()

    def publish(self, *keys: Key) -> None:
        self.documents[0] = json.dumps({'keys': [key.public() for key in keys]}).encode()

    def close(self) -> None:
        self.server.shutdown()
        self.server.server_close()


def log_in(port: int, token: str) -> bool:
    client = oracle.Client(port)
    client.call('SaslHandshake', {'mechanism': 'OAUTHBEARER'})
    answer = client.call('SaslAuthenticate', {'auth_bytes': b'n,,\x01auth=Bearer %s\x01\x01' % token.encode()})
    client.socket.close()
    return not answer['error_code'] and not answer['auth_bytes']


def new_broker(url: str, authority: str) -> harness.Node:
    kind = harness.prepare_kind()
    port, controller = harness.free_ports(2)
    listener = 'listener.name.sasl_plaintext.oauthbearer.sasl.'
    module = 'org.apache.kafka.common.security.oauthbearer.OAuthBearer'
    broker = kind(os.path.join(HOME, kind.name), {
        'listeners': 'SASL_PLAINTEXT://127.0.0.1:%d,CONTROLLER://127.0.0.1:%d' % (port, controller),
        'advertised.listeners': 'SASL_PLAINTEXT://127.0.0.1:%d' % port,
        'listener.security.protocol.map': 'SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
        'controller.quorum.voters': '1@127.0.0.1:%d' % controller, 'inter.broker.listener.name': 'SASL_PLAINTEXT',
        'sasl.enabled.mechanisms': 'OAUTHBEARER', 'sasl.mechanism.inter.broker.protocol': 'OAUTHBEARER',
        'sasl.oauthbearer.jwks.endpoint.url': url,
        listener + 'server.callback.handler.class': module + 'ValidatorCallbackHandler',
        listener + 'jaas.config': module + 'LoginModule required unsecuredLoginStringClaim_sub="broker" '
                                           'ssl.truststore.type="PEM" ssl.truststore.location="%s";' % authority,
    })
    broker.environment = {'JAVA_TOOL_OPTIONS': '-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=' + url}
    return broker


def main() -> None:
    os.makedirs(HOME, exist_ok=True)
    authority = os.path.join(HOME, 'authority.pem')
    openssl('req', '-x509', '-newkey', 'rsa:2048', '-nodes', '-keyout', authority + '.key', '-out', authority, '-days', '2',
            '-subj', '/CN=localhost', '-addext', 'subjectAltName=DNS:localhost')
    first, second, stranger = Key('first'), Key('second'), Key('stranger')
    server = KeyServer(authority)
    server.publish(first)
    broker = new_broker(server.url, authority)
    with broker.started():
        expect(log_in(broker.port, first.token()), 'a token by the first key is refused')
        server.publish(second)
        harness.wait_until('a key that was published later is fetched when somebody uses it', lambda: log_in(broker.port, second.token()), REFRESH_SECONDS)
        expect(not log_in(broker.port, first.token()), 'a key that is no longer published is taken')
        server.close()
        expect(log_in(broker.port, second.token()), 'the keys are lost when their address is away')
        expect(not log_in(broker.port, stranger.token()), 'a token by an unknown key is taken')
    print('keys over https: passed')


if __name__ == '__main__':
    harness.run(main)
