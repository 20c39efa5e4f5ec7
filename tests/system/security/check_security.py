"""Clients log in to one broker by TLS and by SASL, each by every mechanism that it has, and write and read one record.

  check_security.py [--record] [CLIENT@VERSION...]            BROKER=odradek (default) or apache

The topic belongs to the user anna, by Kafka's ACLs: who is taken for somebody else gets no record.  With a wrong password, an unknown
authority, without the certificate that a listener wants, or as a user without rights, each client must end in an error of errors.tsv.
GSSAPI has a KDC of its own (kdc.py).
--record, with BROKER=apache: adds to that file what Apache Kafka causes.  Closing line: `N passed, N failed`, a login each.
"""
import concurrent.futures
import hashlib
import os
import re
import shutil
import socket
import ssl
import subprocess
import sys
import time

import client as oracle
import harness
import kdc
import logins

HERE = os.path.dirname(os.path.abspath(__file__))
HOME = os.path.join(harness.ROOT, 'build', 'compat', 'security')
STORES = os.path.join(harness.ROOT, 'tests', 'unit', 'cmd', 'platform', 'tls', 'stores')
ERRORS = os.path.join(HERE, 'errors.tsv')
REFUSED = re.compile('wrong|without|unknown')
HEADER = """# How clients end on Apache Kafka where they may not log in: client, login, error.  check_security.py --record adds to it.
"""
CLIENT_SECONDS = 100
AT_ONCE = 4
oracle.VERSIONS.update({'CreateAcls': 1, 'AlterUserScramCredentials': 0})

SCRAM = {'SCRAM-SHA-256': 'sha256', 'SCRAM-SHA-512': 'sha512'}
EVERY = ('PLAIN', *SCRAM, 'OAUTHBEARER')
KERBEROS = 'GSSAPI'
CLIENTS = {
    'kcat@1.7.1': ('PLAIN', 'OAUTHBEARER', KERBEROS),  # its librdkafka is older than 2.6.1, whose SCRAM Apache Kafka refuses since 4.0
    'franz-go@1.22.2': EVERY, 'sarama@1.61.1': EVERY, 'kafkajs@2.2.4': EVERY,
    'java@0.10.2.2': ('PLAIN', *SCRAM, KERBEROS), 'java@2.8.2': EVERY, 'java@4.4.0': (*EVERY, KERBEROS),
    'kafka-python@1.4.7': ('PLAIN', 'OAUTHBEARER'), 'kafka-python@2.0.2': EVERY, 'kafka-python@3.0.13': (*EVERY, KERBEROS),
    'confluent-kafka@2.16.2': EVERY, 'aiokafka@0.15.0': EVERY,
    'java-tokens@4.4.0': tuple(SCRAM),
}
TOKENS = 'java-tokens@4.4.0'  # whose cases are the lives of delegation tokens
ONLY_BEFORE_4 = ('java@0.10.2.2',)  # Apache Kafka 4 does not serve them

LISTENERS = {'PLAINTEXT': 'PLAINTEXT', 'SSL': 'SSL', 'CERTIFICATES': 'SSL', 'SASL_PLAINTEXT': 'SASL_PLAINTEXT', 'SASL_SSL': 'SASL_SSL'}
PASSWORDS = {'PLAIN': 'plain-secret', 'SCRAM-SHA-256': 'secret-256', 'SCRAM-SHA-512': 'secret-512', 'OAUTHBEARER': 'records'}
MODULES = 'org.apache.kafka.common.security.'
LOGINS = {
    'plain': 'plain.PlainLoginModule required user_anna="%s" user_bert="bert-secret";' % PASSWORDS['PLAIN'],
    'scram-sha-256': 'scram.ScramLoginModule required;', 'scram-sha-512': 'scram.ScramLoginModule required;',
    'oauthbearer': 'oauthbearer.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub="broker" unsecuredValidatorRequiredScope="%s";' %
                   PASSWORDS['OAUTHBEARER'],
}
SERVICE = 'kafka/localhost'
PRINCIPALS = {'GSSAPI': 'anna', 'GSSAPI, user without rights': 'bert', 'GSSAPI, principal without a rule': 'anna/cellar'}
SALT, ITERATIONS = b'salt of the suite', 4096
OWNERS = ('User:anna', 'User:CN=anna,OU=ops,O=Example,C=DE')
TOPIC, GROUP, ALLOW, ALL, LITERAL = 2, 3, 3, 2, 3  # in CreateAcls
OWNED = ((TOPIC, logins.TOPIC), (GROUP, '*'))


def properties(ports: dict[str, int], controller: int) -> dict[str, object]:
    every: dict[str, object] = {
        'listeners': ','.join('%s://127.0.0.1:%d' % listener for listener in [*ports.items(), ('CONTROLLER', controller)]),
        'advertised.listeners': ','.join('%s://localhost:%d' % listener for listener in ports.items()),
        'listener.security.protocol.map': ','.join('%s:%s' % names for names in [*LISTENERS.items(), ('CONTROLLER', 'PLAINTEXT')]),
        'controller.quorum.voters': '1@127.0.0.1:%d' % controller,
        'ssl.keystore.location': os.path.join(STORES, 'broker.jks'), 'ssl.keystore.password': 'secret1', 'ssl.key.password': 'secret2',
        'ssl.truststore.location': os.path.join(STORES, 'trust.jks'), 'ssl.truststore.password': 'secret1',
        'listener.name.certificates.ssl.client.auth': 'required',
        'sasl.enabled.mechanisms': ','.join((*EVERY, KERBEROS)),
        'sasl.kerberos.service.name': 'kafka', 'sasl.kerberos.principal.to.local.rules': 'RULE:[1:$1]',
        'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer', 'super.users': 'User:ANONYMOUS',
        'offsets.topic.num.partitions': 1, 'delegation.token.secret.key': 'key of the suite',
    }
    for listener in ('sasl_plaintext', 'sasl_ssl'):
        for mechanism, login in LOGINS.items():
            every['listener.name.%s.%s.sasl.jaas.config' % (listener, mechanism)] = MODULES + login
        every['listener.name.%s.gssapi.sasl.jaas.config' % listener] = kdc.login(SERVICE)
    return every


def call(admin: oracle.Client, name: str, value: dict[str, object]) -> None:
    wrong = [result for result in admin.call(name, value)['results'] if result['error_code']]
    if wrong:
        raise harness.BrokerError('%s: %s' % (name, wrong))


def make_ready(ports: dict[str, int], stores: str) -> None:
    """The topic, its owners and their SCRAM passwords."""
    # Its first TLS connections take Apache Kafka longer than clients wait.
    context = ssl.create_default_context(cafile=os.path.join(stores, 'ca.pem'))
    context.load_cert_chain(os.path.join(stores, 'client.pem'))
    for listener in ('SSL', 'CERTIFICATES', 'SASL_SSL'):
        context.wrap_socket(socket.create_connection(('127.0.0.1', ports[listener]), 30), server_hostname='localhost').close()
    admin = oracle.Client(ports['PLAINTEXT'])
    admin.create_topic(logins.TOPIC)
    call(admin, 'CreateAcls', {'creations': [
        {'resource_type': kind, 'resource_name': name, 'resource_pattern_type': LITERAL, 'principal': owner, 'host': '*',
         'operation': ALL, 'permission_type': ALLOW} for owner in OWNERS for kind, name in OWNED]})
    # A user is changed once a request.
    for number, (mechanism, algorithm) in enumerate(SCRAM.items(), 1):
        salted = hashlib.pbkdf2_hmac(algorithm, PASSWORDS[mechanism].encode(), SALT, ITERATIONS)
        call(admin, 'AlterUserScramCredentials', {'deletions': [], 'upsertions': [
            {'name': 'anna', 'mechanism': number, 'iterations': ITERATIONS, 'salt': SALT, 'salted_password': salted}]})


def cases(ports: dict[str, int], stores: str, client: str) -> list[logins.Case]:
    authority, certificate = os.path.join(stores, 'ca.pem'), os.path.join(stores, 'client.pem')

    def case(name: str, listener: str, mechanism: str = '', user: str = '', password: str = '',
             authority: str = authority, certificate: str = '') -> logins.Case:
        protocol = LISTENERS[listener]
        return logins.Case(name, 'localhost:%d' % ports[listener], protocol, mechanism, user, password,
                           authority if protocol.endswith('SSL') else '', certificate)

    if client == TOKENS:
        return [case('token by ' + mechanism, 'SASL_PLAINTEXT', mechanism, 'anna', PASSWORDS[mechanism]) for mechanism in CLIENTS[client]]
    every = [
        case('PLAINTEXT', 'PLAINTEXT'), case('TLS', 'SSL'), case('TLS, unknown authority', 'SSL', authority=''),
        case('TLS with a certificate', 'CERTIFICATES', certificate=certificate), case('TLS without the certificate', 'CERTIFICATES'),
        case('PLAIN, user without rights', 'SASL_PLAINTEXT', 'PLAIN', 'bert', 'bert-secret'),
    ]
    for mechanism in CLIENTS[client]:
        if mechanism == KERBEROS:
            every += [case(name, 'SASL_PLAINTEXT', KERBEROS, user, kdc.keytab(user)) for name, user in PRINCIPALS.items()]
            continue
        for listener in ('SASL_PLAINTEXT', 'SASL_SSL'):
            name = mechanism + (' over TLS' if listener == 'SASL_SSL' else '')
            every.append(case(name, listener, mechanism, 'anna', PASSWORDS[mechanism]))
            every.append(case(name + (', wrong scope' if mechanism == 'OAUTHBEARER' else ', wrong password'), listener, mechanism, 'anna', 'wrong'))
    return every


def make_stores(home: str) -> str:
    """Those of the tests, and the client's key as old Java clients want it."""
    stores = os.path.join(home, 'stores')
    shutil.copytree(STORES, stores)
    subprocess.run(['openssl', 'pkcs12', '-export', '-in', 'client.pem', '-out', 'client.p12', '-passout', 'pass:secret3'],
                   check=True, cwd=stores, timeout=20)
    return stores


def setup(client: str) -> None:
    subprocess.run([os.path.join(HERE, 'client.sh'), *client.split('@'), 'setup'], check=True, timeout=600)


def expected_errors() -> dict[tuple[str, str], set[str]]:
    """(client, case) -> the errors it may end in: some clients see that a connection was closed, or why, whichever comes first."""
    errors: dict[tuple[str, str], set[str]] = {}
    with open(ERRORS) as file:
        for line in file:
            if not line.startswith('#'):
                client, case, error = line.rstrip('\n').split('\t')
                errors.setdefault((client, case), set()).add(error)
    return errors


def record(found: dict[tuple[str, str], str]) -> None:
    errors = expected_errors()
    for case, error in found.items():
        errors.setdefault(case, set()).add(error)
    with open(ERRORS, 'w') as file:
        file.write(HEADER)
        file.writelines('%s\t%s\t%s\n' % (*case, error) for case in sorted(errors) for error in sorted(errors[case]))


def run(client: str, home: str, ports: dict[str, int], stores: str) -> tuple[dict[str, str], float]:
    """What came of each case."""
    begun = time.monotonic()
    path = os.path.join(home, client)
    with open(path + '.cases', 'w') as file:
        file.writelines('\t'.join(case) + '\n' for case in cases(ports, stores, client))
    command = ['bash', '-c', 'exec "${@:2}" >"$1"', 'client', path + '.outcomes', os.path.join(HERE, 'client.sh'), *client.split('@'), path + '.cases']
    process = harness.start_program(command, path + '.log', harness.ROOT)
    try:
        process.wait(CLIENT_SECONDS)
    except subprocess.TimeoutExpired:
        harness.end_program(process)
    with open(path + '.outcomes') as file:
        return dict(line.rstrip('\n').split('\t') for line in file), time.monotonic() - begun


def mistakes(client: str, outcomes: dict[str, str], names: list[str], errors: dict[tuple[str, str], set[str]]) -> list[str]:
    """What is wrong, a line each."""
    wrong = []
    for name in names:
        outcome, expected = outcomes.get(name, 'no outcome'), errors.get((client, name), {'ok'})
        if outcome not in expected:
            wrong.append('%s: %s, not %s' % (name, outcome, ' or '.join(sorted(expected))))
    return wrong


def main(clients: list[str]) -> int:
    records = clients[:1] == ['--record']
    clients = clients[records:] or list(CLIENTS)
    if set(clients) - set(CLIENTS):
        sys.exit('the clients are: ' + ' '.join(CLIENTS))
    kind = harness.prepare_kind()
    if kind is harness.Apache:
        clients = [client for client in clients if (client in ONLY_BEFORE_4) == kind.release.startswith('3.')]
    for client in clients:
        setup(client)
    numbers = harness.free_ports(len(LISTENERS) + 1)
    ports = dict(zip(LISTENERS, numbers, strict=False))
    home = os.path.join(HOME, kind.name)
    kdc.start(home + '-kdc', (SERVICE, *PRINCIPALS.values()))
    broker = kind(home, properties(ports, numbers[-1]))
    stores = make_stores(home)
    broker.start()
    make_ready(ports, stores)
    errors, found, passed, failed = expected_errors(), {}, 0, 0
    with concurrent.futures.ThreadPoolExecutor(AT_ONCE) as pool:
        for client, (outcomes, seconds) in zip(clients, pool.map(lambda client: run(client, home, ports, stores), clients), strict=True):
            names = [case.name for case in cases(ports, stores, client)]
            wrong = mistakes(client, outcomes, names, errors)
            passed, failed = passed + len(names) - len(wrong), failed + len(wrong)
            found.update({(client, name): outcome for name, outcome in outcomes.items() if REFUSED.search(name)})
            print('%-24s %s  %4.1f s' % (client, 'FAILED' if wrong else 'passed', seconds), flush=True)
            for line in wrong:
                print('    ' + line)
            if wrong:
                print('    see ' + os.path.relpath(os.path.join(home, client + '.log'), harness.ROOT))
    if not broker.stop():
        print('the broker did not stop cleanly; see ' + broker.log)
        failed += 1
    if records:
        record(found)
    print('%d passed, %d failed' % (passed, failed))
    return 1 if failed else 0


if __name__ == '__main__':
    harness.run(lambda: main(sys.argv[1:]))
