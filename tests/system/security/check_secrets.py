"""Passwords, tokens and private keys are planted everywhere people write them, each with a word of its own.  No output and no file has one.

Most commands are given a mistake beside the secret: that is when a program repeats what it was told.
"""
import base64
import json
import os
import secrets
import signal
import subprocess
import sys
import time
import urllib.request

import client as oracle
import harness

HOME = os.path.join(harness.ROOT, 'build', 'compat', 'secrets')
STORES = os.path.join(harness.ROOT, 'tests', 'unit', 'cmd', 'platform', 'tls', 'stores')
MODULES = 'org.apache.kafka.common.security.'
LISTENERS = {'PLAINTEXT': 'PLAINTEXT', 'SASL_PLAINTEXT': 'SASL_PLAINTEXT', 'SASL_SSL': 'SASL_SSL', 'PEM': 'SSL'}
oracle.VERSIONS.update({'SaslHandshake': 1, 'SaslAuthenticate': 1, 'DescribeConfigs': 4, 'IncrementalAlterConfigs': 1})
BROKER = 4  # a resource of configs


class Secrets:
    """word -> where it was planted"""

    def __init__(self) -> None:
        self.places: dict[bytes, str] = {}

    def __getitem__(self, place: str) -> str:
        word = 'zq' + secrets.token_hex(8)
        self.places[word.encode()] = place
        return word

    def found_in(self, data: bytes) -> list[str]:
        return [place for word, place in self.places.items() if word in data]


class Outputs:
    """What each command has written."""

    def __init__(self) -> None:
        self.texts: dict[str, bytes] = {}

    def run(self, name: str, *arguments: str, **environment: str) -> None:
        home = os.path.join(HOME, 'commands')
        os.makedirs(home, exist_ok=True)
        done = subprocess.run([harness.Odradek.program, *arguments], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, stdin=subprocess.DEVNULL,
                              timeout=60, cwd=home, env=dict(os.environ, **environment))
        self.texts[name] = done.stdout
        if not done.stdout:
            sys.exit('%s: no output, which proves nothing' % name)

    def get(self, port: int, path: str) -> None:
        with urllib.request.urlopen('http://127.0.0.1:%d%s' % (port, path), timeout=20) as response:
            self.texts['GET ' + path] = response.read()


def properties(planted: Secrets, ports: dict[str, int], numbers: list[int]) -> dict[str, object]:
    with open(os.path.join(STORES, 'client.pem')) as file:
        pem = file.read()
    key, certificate = pem.split('-----BEGIN CERTIFICATE-----')
    planted.places[key.split('\n')[3].encode()] = 'ssl.keystore.key'
    store, password = os.path.join(HOME, 'broker.p12'), planted['the password of a key store']
    subprocess.run(['openssl', 'pkcs12', '-export', '-in', os.path.join(STORES, 'client.pem'), '-out', store, '-passout', 'pass:' + password],
                   check=True, timeout=20)
    plain = 'plain.PlainLoginModule required username="broker" password="%s" user_broker="%s" user_anna="%s";'
    return {
        'listeners': ','.join('%s://127.0.0.1:%d' % listener for listener in [*ports.items(), ('CONTROLLER', numbers[-1])]),
        'advertised.listeners': ','.join('%s://127.0.0.1:%d' % listener for listener in ports.items()),
        'listener.security.protocol.map': ','.join('%s:%s' % names for names in [*LISTENERS.items(), ('CONTROLLER', 'PLAINTEXT')]),
        'controller.quorum.voters': '1@127.0.0.1:%d' % numbers[-1], 'odradek.http.listener': '127.0.0.1:%d' % numbers[-2],
        'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256,OAUTHBEARER',
        'listener.name.sasl_plaintext.plain.sasl.jaas.config': MODULES + plain % (planted['JAAS password'], planted['JAAS user'], planted['JAAS user']),
        'listener.name.sasl_ssl.plain.sasl.jaas.config': MODULES + plain % (planted['JAAS password'], planted['JAAS user'], planted['JAAS user']),
        **{'listener.name.%s.oauthbearer.sasl.jaas.config' % listener: MODULES + 'oauthbearer.OAuthBearerLoginModule required;'
           for listener in ('sasl_plaintext', 'sasl_ssl')},
        'ssl.keystore.location': store, 'ssl.key.password': password,
        'listener.name.pem.ssl.keystore.key': key.replace('\n', '\\n'),
        'listener.name.pem.ssl.keystore.certificate.chain': ('-----BEGIN CERTIFICATE-----' + certificate).replace('\n', '\\n'),
        'listener.name.pem.sasl.oauthbearer.token.endpoint.url':
            'https://anna:%s@localhost/token?key=%s' % (planted['a login in the token URL'], planted['a query in the token URL']),
        'odradek.scram.users': 'SCRAM-SHA-256=[name=sam,password=%s]' % planted['odradek.scram.users'],
        'ssl.keystore.pasword': planted['a misspelt property'], 'acme.agent.key': planted['a property of a plug-in'],
    }


def attempt(port: int, mechanism: str, message: str) -> None:
    client = oracle.Client(port)
    client.call('SaslHandshake', {'mechanism': mechanism})
    client.outcome(lambda: client.call('SaslAuthenticate', {'auth_bytes': message.encode()}))
    client.socket.close()


def log_in_wrongly(port: int, planted: Secrets) -> None:
    token = '.'.join(base64.urlsafe_b64encode(json.dumps(part).encode()).rstrip(b'=').decode()
                     for part in ({'alg': 'none'}, {'sub': 'anna', 'exp': 1, 'jti': planted['a claim']})) + '.'
    planted.places[token.split('.')[1].encode()] = 'a token'
    for mechanism, message in (('PLAIN', '\0anna\0' + planted['a wrong password']), ('PLAIN', '\0anna' + planted['a malformed message']),
                               ('OAUTHBEARER', 'n,,\x01auth=Bearer %s\x01\x01' % token), ('OAUTHBEARER', 'auth=Bearer ' + planted['a malformed token']),
                               ('SCRAM-SHA-256', 'n,,n=sam,r=' + planted['a nonce'])):
        attempt(port, mechanism, message)


def ask_for_configs(port: int, planted: Secrets) -> bytes:
    client = oracle.Client(port)
    altered = client.call('IncrementalAlterConfigs', {'validate_only': True, 'resources': [{'resource_type': BROKER, 'resource_name': '1', 'configs': [
        {'name': 'listener.name.sasl_ssl.ssl.keystore.password', 'config_operation': 0, 'value': planted['an altered password']}]}]})
    described = client.call('DescribeConfigs', {'include_synonyms': True, 'include_documentation': True, 'resources': [
        {'resource_type': BROKER, 'resource_name': name, 'configuration_keys': None} for name in ('1', '')]})
    return repr((altered, described)).encode()


def command_line(outputs: Outputs, planted: Secrets, ports: dict[str, int], config: str) -> None:
    """Each beside a mistake, or where the answer is about the secret itself."""
    run = outputs.run
    clear, sasl, tls = ('127.0.0.1:%d' % ports[name] for name in ('PLAINTEXT', 'SASL_PLAINTEXT', 'SASL_SSL'))
    client = os.path.join(HOME, 'client.properties')
    with open(client, 'w') as file:
        file.write('security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config=%splain.PlainLoginModule required username="anna" '
                   'password="%s";\nssl.truststore.pasword=%s\n' % (MODULES, planted['--command-config'], planted['a misspelt client config']))
    broken = os.path.join(HOME, 'broken.properties')
    with open(broken, 'w') as file:
        file.write('security.protocol=SASL_PLAINTEXT\nsasl.jaas.config=PlainLoginModule required username="anna" password="%s\n' %
                   planted['an open quote in --command-config'])
    run('topic create', 'topic', 'create', 'records', '-b', clear)
    run('topic list, wrong password', 'topic', 'list', '-b', sasl, '--command-config', client)
    run('topic list, broken login', 'topic', 'list', '-b', sasl, '--command-config', broken)
    run('topic list -X', 'topic', 'list', '-b', sasl, '-X', 'sasl.username=anna', '-X', 'sasl.password=' + planted['-X sasl.password'])
    run('topic list -X, misspelt', 'topic', 'list', '-b', clear, '-X', 'sasl.pasword=' + planted['-X sasl.pasword'])
    run('topic list -X, no equals sign', 'topic', 'list', '-b', clear, '-X', 'sasl.password:' + planted['-X without ='])
    run('topic list, variables', 'topic', 'list', '-b', sasl, ODRADEK_USER='anna', ODRADEK_PASSWORD=planted['ODRADEK_PASSWORD'])
    run('doctor', 'doctor', '-b', sasl, '--command-config', client)
    run('doctor over TLS', 'doctor', '-b', tls, '-X', 'sasl.username=anna', '-X', 'sasl.password=' + planted['doctor -X'], '-X', 'security.protocol=SASL_SSL')
    run('doctor, key store', 'doctor', '-b', tls, '-X', 'security.protocol=SSL', '-X', 'ssl.keystore.location=' + os.path.join(STORES, 'broker.jks'),
        '-X', 'ssl.keystore.password=' + planted['doctor -X ssl.keystore.password'])
    run('user create', 'user', 'create', 'eve', '--password', planted['user create'], '-b', clear)
    run('user list', 'user', 'list', '-b', clear)
    run('kafka-configs, SCRAM', 'kafka-configs', '--bootstrap-server', clear, '--alter', '--entity-type', 'users', '--entity-name', 'eve',
        '--add-config', 'SCRAM-SHA-512=[password=%s]' % planted['kafka-configs'])
    run('kafka-configs, misspelt', 'kafka-configs', '--bootstrap-server', clear, '--alter', '--entity-type', 'users', '--entity-name', 'eve',
        '--add-config', 'SCRAM-SHA-513=[password=%s]' % planted['kafka-configs, misspelt'])
    run('kafka-configs, iterations', 'kafka-configs', '--bootstrap-server', clear, '--alter', '--entity-type', 'users', '--entity-name', 'eve',
        '--add-config', 'SCRAM-SHA-512=[iterations=1,password=%s]' % planted['kafka-configs, iterations'])
    for entity in ('users', 'brokers'):
        run('kafka-configs --describe ' + entity, 'kafka-configs', '--bootstrap-server', clear, '--describe', '--entity-type', entity,
            *(('--entity-name', '1', '--all') if entity == 'brokers' else ()))
    run('config get', 'config', 'get', 'broker', '1', '-b', clear)
    run('config explain', 'config', 'explain', '--all', '-c', config)
    for name in ('ssl.keystore.password', 'listener.name.pem.ssl.keystore.key', 'acme.agent.key'):
        run('config explain ' + name, 'config', 'explain', name, '-c', config)
    url = 'https://anna:%s@localhost/token' % planted['a login in the token URL']
    for verb in 'explain', 'env':
        run(f'config {verb}, a token URL', 'config', verb, KAFKA_SASL_OAUTHBEARER_TOKEN_ENDPOINT_URL=url)
    run('config env', 'config', 'env', KAFKA_SSL_KEY_PASSWORD=planted['KAFKA_SSL_KEY_PASSWORD'], KAFKA_SSL_KEY_PASWORD=planted['a misspelt variable'],
        KAFKA_LISTENER_NAME_SASL__SSL_PLAIN_SASL_JAAS_CONFIG=planted['a variable for JAAS'])


def refused_starts(outputs: Outputs, planted: Secrets, config: str, environment: dict[str, str]) -> None:
    """Brokers that do not start: the message is about the very property, or one beside it."""
    jaas = 'listener.name.sasl_ssl.plain.sasl.jaas.config'
    module = MODULES + 'plain.PlainLoginModule required '
    for name, setting in {
        'an open quote': jaas + '=%suser_anna="%s' % (module, planted['an open quote']),
        'no equals sign': jaas + '=%suser_anna:"%s";' % (module, planted['no equals sign']),
        'no semicolon': jaas + '=%suser_anna="%s" x' % (module, planted['no semicolon']),
        'no quotes': jaas + '=%suser_anna=%s, user_b=x;' % (module, planted['no quotes']),
        'a blank': jaas + '=%suser_anna=a %s;' % (module, planted['a password with a blank']),
        'no module': jaas + '=' + planted['no module'],
        'wrong key store password': 'ssl.keystore.password=' + planted['wrong key store password'],
        'wrong key password': 'listener.name.pem.ssl.keystore.key=-----BEGIN PRIVATE KEY-----\\n%s' % planted['a cut private key'],
        'a malformed SCRAM user': 'odradek.scram.users=SCRAM-SHA-256=[name=sam,pasword=%s]' % planted['a malformed SCRAM user'],
        'an unknown mechanism': 'odradek.scram.users=SCRAM-SHA-1=[name=sam,password=%s]' % planted['an unknown mechanism'],
        'a user in a URL': 'listener.name.sasl_ssl.sasl.oauthbearer.jwks.endpoint.url=https://anna:%s@localhost/keys' % planted['a user in a URL'],
        'a number beside it': 'num.partitions=x',
        'no property': 'ssl.key.password:' + planted['no property'],
    }.items():
        outputs.run('serve, ' + name, 'serve', '--log-level', 'trace', '-c', config, '--set', 'log.dirs=' + os.path.join(HOME, 'refused'), '--set', setting,
                    **environment)
    escaped = 'ssl.key.password=\\u00zz' + planted['a bad escape']
    bad = os.path.join(HOME, 'bad-escape.properties')
    with open(bad, 'w') as file:
        file.write(escaped + '\n')
    lines = os.path.join(HOME, 'lines.properties')
    with open(os.path.join(STORES, 'client.pem')) as file, open(lines, 'w') as copy:
        copy.write('listener.name.pem.ssl.keystore.key=' + file.read())
    outputs.run('serve, a private key in lines', 'serve', '-c', config, '-c', lines, **environment)
    outputs.run('serve, a bad escape', 'serve', '-c', config, '-c', bad)
    outputs.run('serve, a bad escape in a variable', 'serve', '-c', config, KAFKA_SSL_KEY_PASSWORD=escaped)
    users = {'KAFKA_CLIENT_USERS': 'anna,bert', 'KAFKA_CLIENT_PASSWORDS': planted['KAFKA_CLIENT_PASSWORDS']}
    outputs.run('serve, one password too few', 'serve', '-c', config, '--log-level', 'trace', **users)
    outputs.run('storage format', 'storage', 'format', '-c', config, '-t', harness.CLUSTER_ID, '--add-scram',
                'SCRAM-SHA-256=[name=sam,pasword=%s]' % planted['--add-scram'])


def files_with_secrets(planted: Secrets) -> list[str]:
    """Other than those that this program wrote."""
    found = []
    for folder, _, names in os.walk(HOME):
        for name in names:
            path = os.path.join(folder, name)
            if not name.endswith('.properties'):
                with open(path, 'rb') as file:
                    found += ['%s has %s' % (os.path.relpath(path, harness.ROOT), place) for place in planted.found_in(file.read())]
    return found


def main() -> int:
    begun = time.monotonic()
    harness.end_all_on_signals()
    harness.Odradek.prepare()
    numbers = harness.free_ports(len(LISTENERS) + 2)
    ports, planted, outputs = dict(zip(LISTENERS, numbers, strict=False)), Secrets(), Outputs()
    os.makedirs(HOME, exist_ok=True)
    settings = properties(planted, ports, numbers)
    broker = harness.Odradek(os.path.join(HOME, 'broker'), settings)
    # The variables of a container, which stay in its environment.
    broker.environment = {'KAFKA_SSL_KEYSTORE_PASSWORD': str(settings['ssl.key.password']), 'KAFKA_SSL_KEY_PASWORD': planted['a misspelt variable']}
    command = [*broker.command(), '--log-level', 'trace']  # which has all that the other levels have
    broker.command = lambda: command  # type: ignore[method-assign]
    broker.start()
    log_in_wrongly(ports['SASL_PLAINTEXT'], planted)
    outputs.texts['DescribeConfigs'] = ask_for_configs(broker.port, planted)
    command_line(outputs, planted, ports, broker.config)
    for path in ('/', '/metrics', '/healthz', '/readyz'):
        outputs.get(numbers[-2], path)
    broker.launched.send_signal(signal.SIGABRT)
    broker.launched.wait(30)
    refused_starts(outputs, planted, broker.config, broker.environment)
    wrong = ['%s prints %s' % (name, place) for name, text in outputs.texts.items() for place in planted.found_in(text)]
    wrong += files_with_secrets(planted)
    for line in wrong:
        print('    ' + line)
    print('%-24s %s  %4.1f s' % ('%d secrets' % len(planted.places), 'FAILED' if wrong else 'passed', time.monotonic() - begun))
    if os.environ.get('SHOW'):
        for name, text in outputs.texts.items():
            print('--- %s\n%s' % (name, text.decode(errors='replace')[:600]))
    return 1 if wrong else 0


if __name__ == '__main__':
    harness.run(main)
