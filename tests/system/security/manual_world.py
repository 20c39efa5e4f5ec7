"""What the cases of check_manual.py find around their nodes: certificates, a KDC and an identity provider."""
import base64
import http.server
import json
import os
import ssl
import subprocess
import threading
import time
import urllib.parse
from typing import Any

import check_token_keys
import harness
import kdc
from check_security import STORES
from check_token_keys import base64url, openssl

UNKNOWN = '/C=DE/ST=Unknown/L=Unknown/O=Unknown'
NAMES = 'subjectAltName=DNS:localhost'
# name: subject, issuer, extension
CERTIFICATES = {
    'root': ('/CN=root', '', 'basicConstraints=critical,CA:true'),
    'middle': ('/CN=middle', 'root', 'basicConstraints=critical,CA:true'),
    'stranger': ('/C=DE/O=Example/OU=ops/CN=anna', '', NAMES),
    'node': ('/C=DE/O=Example/OU=ops/CN=localhost', 'middle', NAMES),
    'web': ('/C=DE/O=Example/OU=ops/CN=localhost', 'root', 'extendedKeyUsage=serverAuth'),
    'elsewhere': ('/C=DE/O=Example/OU=ops/CN=localhost', 'root', 'subjectAltName=DNS:elsewhere.test'),
    'service': (UNKNOWN + '/OU=ServiceUsers/CN=serviceuser', 'root', NAMES),
    'operator': (UNKNOWN + '/OU=Admin/CN=adminUser', 'root', NAMES),
    'short': ('/O=Example/CN=Short.Name', 'root', NAMES),
    'nameless': ('/O=Example/OU=ops', 'root', NAMES),
}
PRINCIPALS = ('kafka/localhost', 'kafka-client-1', 'Carl', 'Carl/batch', 'Dora/a-b-c', 'Emil/a-b-c/d')
TEMPLATE = {'header': {'kid': 'my-key-id'}, 'payload': {'iss': 'my-kafka-client', 'sub': 'templated', 'aud': 'https://provider.test'}}


def decoded(part: str) -> bytes:
    return base64.urlsafe_b64decode(part + '==')


def der_signature(raw: bytes) -> bytes:
    """JWTs have the two numbers of ECDSA side by side, OpenSSL wants ASN.1."""
    numbers = [int.from_bytes(half, 'big') for half in (raw[:32], raw[32:])]
    parts = [number.to_bytes(number.bit_length() // 8 + 1, 'big') for number in numbers]
    body = b''.join(bytes([2, len(part)]) + part for part in parts)
    return bytes([0x30, len(body)]) + body


class World:
    def __init__(self, home: str) -> None:
        self.home = home
        self.names = {name: os.path.join(STORES, name) for name in os.listdir(STORES)}
        self.make_certificates()
        self.start_kdc()
        self.start_provider()

    def path(self, name: str) -> str:
        return self.names.setdefault(name, os.path.join(self.home, name))

    def write(self, name: str, text: str) -> None:
        with open(self.path(name), 'w') as file:
            file.write(text)

    def read(self, name: str) -> str:
        with open(self.path(name)) as file:
            return file.read()

    def make_certificates(self) -> None:
        for name, (subject, issuer, extension) in CERTIFICATES.items():
            signer = ['-CA', self.path(issuer + '.crt'), '-CAkey', self.path(issuer + '.key')] if issuer else []
            openssl('req', '-x509', '-config', os.devnull, '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-days', '2', '-subj', subject,
                    '-addext', extension, '-keyout', self.path(name + '.key'), '-out', self.path(name + '.crt'), *signer)
            self.write(name + '.chain', self.read(name + '.crt') + (self.read('middle.crt') if issuer == 'middle' else ''))
            self.write(name + '.pem', self.read(name + '.key') + self.read(name + '.chain'))
        # PKCS12 under the name of JKS, which is what keytool writes today.
        openssl('pkcs12', '-export', '-in', self.path('client.pem'), '-out', self.path('client.keystore.jks'), '-passout', 'pass:test1234')
        openssl('pkcs8', '-topk8', '-v1', 'PBE-SHA1-3DES', '-in', self.path('node.key'), '-out', self.path('locked.key'), '-passout', 'pass:test1234')
        self.write('locked.pem', self.read('locked.key') + self.read('node.chain'))
        for name in ('root.crt', 'node.key', 'node.crt', 'node.chain', 'locked.key', 'service.key', 'service.chain'):
            self.names['text-of-' + name] = ' \\\n    '.join(self.read(name).splitlines())

    def start_kdc(self) -> None:
        kdc.start(os.path.join(self.home, 'kdc'), PRINCIPALS)
        self.names.update({'keytab-' + principal.replace('/', '-'): kdc.keytab(principal) for principal in PRINCIPALS})
        os.environ['KRB5CCNAME'] = self.path('tickets')
        end = time.monotonic() + 30
        while (done := subprocess.run(['kinit', '-k', '-t', kdc.keytab('Carl'), 'Carl'], check=False, capture_output=True, text=True, timeout=60)).returncode:
            if time.monotonic() > end:
                raise harness.BrokerError(done.stderr)
            time.sleep(0.1)  # the KDC does not listen yet
        # Nodes and tools are to learn of the KDC from KAFKA_OPTS alone.
        self.names['krb5.conf'] = os.environ.pop('KRB5_CONFIG')
        del os.environ['JAVA_TOOL_OPTIONS']

    def signed(self, key: check_token_keys.Key, **claims: object) -> str:
        now = int(time.time())
        parts = ({'alg': 'RS256', 'kid': 'manual'}, {'iat': now, 'exp': now + 600, **claims})
        text = '.'.join(base64url(json.dumps(part).encode()) for part in parts)
        return text + '.' + base64url(openssl('dgst', '-sha256', '-sign', key.path, given=text.encode()))

    def asserted(self, assertion: str) -> str:
        """Its subject, and what else the client has put in: so the user's name tells whether the properties took effect."""
        head, body, signature = assertion.split('.')
        header, claims = json.loads(decoded(head)), json.loads(decoded(body))
        elliptic = header['alg'] == 'ES256'
        path = os.path.join(self.home, 'signature-%d' % threading.get_ident())
        with open(path, 'wb') as file:
            file.write(der_signature(decoded(signature)) if elliptic else decoded(signature))
        openssl('dgst', '-sha256', '-prverify', self.path('node.key' if elliptic else 'assertion.key'), '-signature', path, given=(head + '.' + body).encode())
        if (claims['iss'], claims['aud']) != ('my-kafka-client', 'https://provider.test'):
            raise ValueError(claims)
        return '-'.join([claims['sub'], str(claims['exp'] - claims['iat']), *['jti'] * ('jti' in claims), *['kid'] * (header.get('kid') == 'my-key-id')])

    def subject(self, form: dict[str, str], authorization: str) -> str:
        if form['scope'] != 'my-application-scope':
            raise ValueError(form)
        if form['grant_type'] == 'urn:ietf:params:oauth:grant-type:jwt-bearer':
            return 'bearer-' + self.asserted(form['assertion'])
        if form['grant_type'] != 'client_credentials':
            raise ValueError(form)
        if form.get('client_assertion_type') == 'urn:ietf:params:oauth:client-assertion-type:jwt-bearer':
            return self.asserted(form['client_assertion'])
        secrets = {b'jdoe:$3cr3+': 'jdoe', b'jdoe:%243cr3%2B': 'jdoe-encoded', b'admin:admin-secret': 'admin'}
        return secrets[base64.b64decode(authorization.split()[-1])]

    def start_provider(self) -> None:
        os.makedirs(check_token_keys.HOME, exist_ok=True)
        key, other = check_token_keys.Key('manual'), check_token_keys.Key('manual-client')
        self.names['assertion.key'] = other.path
        self.write('template.json', json.dumps(TEMPLATE))
        self.write('assertion.jwt', self.signed(other, iss='my-kafka-client', sub='filed', aud='https://provider.test') + '\n')
        now, good = int(time.time()), {'sub': 'jdoe', 'uid': 'john', 'aud': 'kafka', 'iss': 'https://provider.test'}
        tokens: dict[str, dict[str, Any]] = {
            'plain': {'sub': 'jdoe'}, 'good': good, 'expired': {**good, 'iat': now - 9000, 'exp': now - 4000},
            'audience': {**good, 'aud': 'billing'}, 'issuer': {**good, 'iss': 'https://other.test'}, 'nameless': {**good, 'uid': None}}
        for name, claims in tokens.items():
            self.write(name + '.jwt', self.signed(key, **claims))
        self.write('forged.jwt', self.signed(other, sub='jdoe'))
        world, keys = self, {'keys': [key.public()]}

        class Handler(http.server.BaseHTTPRequestHandler):
            def answer(self, status: int, document: object) -> None:
                body = json.dumps(document).encode()
                self.send_response(status)
                self.send_header('Content-Length', str(len(body)))
                self.end_headers()
                self.wfile.write(body)

            def do_GET(self) -> None:
                self.answer(200, keys)

            def do_POST(self) -> None:
                form = dict(urllib.parse.parse_qsl(self.rfile.read(int(self.headers['Content-Length'])).decode()))
                try:
                    self.answer(200, {'access_token': world.signed(key, sub=world.subject(form, self.headers.get('Authorization', '')))})
                except (LookupError, ValueError, subprocess.CalledProcessError):
                    self.answer(401, {'error': 'invalid_client'})

            def log_message(self, *_: object) -> None:
                pass

        openssl('pkcs12', '-in', self.path('broker.p12'), '-passin', 'pass:secret3', '-nodes', '-out', self.path('provider.pem'))
        for name, certificate in (('provider', 'provider.pem'), ('impostor', 'stranger.pem')):
            server = http.server.ThreadingHTTPServer(('127.0.0.1', 0), Handler)
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(self.path(certificate))
            server.socket = context.wrap_socket(server.socket, server_side=True)
            self.names[name] = 'https://localhost:%d/oauth2/v1' % server.server_port
            threading.Thread(target=server.serve_forever, daemon=True).start()
