"""The modes of suite.py in which a broker has an authorizer, and the tests connect by TLS or log in."""
import os
import shutil
import subprocess

import harness

STORES = os.path.join(harness.ROOT, 'tests', 'unit', 'cmd', 'platform', 'tls', 'stores')
LISTENERS = {'acls': 'PLAINTEXT', 'tls': 'SSL', 'sasl': 'SASL_SSL'}
PASSWORD = 'testpass'
REAUTHENTICATE_MS = 5000
# In TLS 1.3 a client learns after the handshake that its certificate is refused, which 0097 does not expect.
LOGINS = {
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_SSL:SASL_SSL,CONTROLLER:PLAINTEXT',
    'ssl.keystore.location': os.path.join(STORES, 'broker.jks'), 'ssl.keystore.password': 'secret1', 'ssl.key.password': 'secret2',
    'ssl.truststore.location': os.path.join(STORES, 'trust.jks'), 'ssl.truststore.password': 'secret1', 'ssl.enabled.protocols': 'TLSv1.2',
    'ssl.client.auth': 'required', 'sasl.enabled.mechanisms': 'PLAIN', 'connections.max.reauth.ms': REAUTHENTICATE_MS,
    'listener.name.sasl_ssl.plain.sasl.jaas.config': 'org.apache.kafka.common.security.plain.PlainLoginModule required user_testuser="%s";' % PASSWORD,
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer', 'allow.everyone.if.no.acl.found': 'true',
}


class Three(harness.Replicated):
    """Three nodes, each with a listener for logins, too."""

    def __init__(self, kind: type[harness.Node], home: str, more: dict[str, object]):
        self.login_addresses: list[str] = []
        super().__init__(kind, home, {**more, **LOGINS, 'super.users': 'User:ANONYMOUS'})
        self.test_address = ','.join(self.login_addresses)

    def of_node(self, number: int, properties: dict[str, object]) -> dict[str, object]:
        self.login_addresses += ['127.0.0.1:%d' % port for port in harness.free_ports(1)]
        names = 'listeners', 'advertised.listeners'
        return super().of_node(number, properties | {name: '%s,SASL_SSL://%s' % (properties[name], self.login_addresses[-1]) for name in names})


def new_broker(make_broker: type[harness.Node], home: str, mode: str, more: dict[str, object]) -> harness.Node:
    """A broker with all three listeners; the one without TLS is for the tools that tests call."""
    *ports, controller = harness.free_ports(len(LISTENERS) + 1)
    addresses = {listener: '127.0.0.1:%d' % port for listener, port in zip(LISTENERS.values(), ports, strict=True)}
    if mode != 'acls':  # where the tests deny the user of the listener without TLS something
        more = {**more, 'super.users': 'User:ANONYMOUS'}
    broker = make_broker(home, {
        **more,
        'listeners': ','.join('%s://%s' % listener for listener in [*addresses.items(), ('CONTROLLER', '127.0.0.1:%d' % controller)]),
        'advertised.listeners': ','.join('%s://%s' % listener for listener in addresses.items()),
        'controller.quorum.voters': '1@127.0.0.1:%d' % controller,
        **LOGINS,
    })
    broker.test_address = addresses[LISTENERS[mode]]  # type: ignore[attr-defined]  # as Three has it
    return broker


def client_files(home: str) -> dict[str, str]:
    """The client's key and certificates in each form that the tests want: what the variable SSL_<name> is for them."""
    folder = os.path.join(home, 'certificates')
    shutil.rmtree(folder, ignore_errors=True)
    shutil.copytree(STORES, folder)

    def openssl(*words: str) -> None:
        subprocess.run(['openssl', *words], check=True, cwd=folder, timeout=20, stderr=subprocess.DEVNULL)
    key = ['-passout', 'pass:' + PASSWORD]
    openssl('x509', '-in', 'client.pem', '-out', 'pub.pem')
    openssl('x509', '-in', 'client.pem', '-outform', 'DER', '-out', 'pub.der')
    openssl('x509', '-in', 'ca.pem', '-outform', 'DER', '-out', 'ca.der')
    openssl('pkcs8', '-topk8', '-in', 'client.pem', '-out', 'priv.pem', *key)
    openssl('rsa', '-in', 'client.pem', '-outform', 'DER', '-out', 'priv.der')
    openssl('pkcs12', '-export', '-in', 'client.pem', '-certfile', 'ca.pem', '-out', 'client.pkcs', *key)
    names = {'pkcs': 'client.pkcs', 'pub_pem': 'pub.pem', 'pub_der': 'pub.der', 'priv_pem': 'priv.pem', 'priv_der': 'priv.der',
             'ca_pem': 'ca.pem', 'ca_der': 'ca.der', 'all_cas_pem': 'ca.pem'}
    return {name: os.path.join(folder, file) for name, file in names.items()}


def configure(home: str, mode: str) -> tuple[str, dict[str, str]]:
    """The lines of the tests' configuration, and their environment."""
    if mode == 'acls':
        return '', {}
    files = client_files(home)
    lines = ['security.protocol=' + LISTENERS[mode], 'ssl.ca.location=' + files['ca_pem'], 'ssl.certificate.location=' + files['pub_pem'],
             'ssl.key.location=' + files['priv_pem'], 'ssl.key.password=' + PASSWORD]
    if mode == 'sasl':
        lines += ['sasl.mechanisms=PLAIN', 'sasl.username=testuser', 'sasl.password=' + PASSWORD]
    environment = {'SSL_' + name: path for name, path in files.items()}
    return ''.join(line + '\n' for line in lines), {**environment, 'SSL_password': PASSWORD, 'SSL_client_auth': 'required'}
