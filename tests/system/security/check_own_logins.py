"""Odradek's own tools log in at a real broker: with Kerberos tickets that expire and a KDC that goes away, and as a new SCRAM user."""
import os
import subprocess
import time

import harness
import kdc
from harness import expect, odradek

HOME = os.path.join(harness.ROOT, 'build', 'compat', 'own-logins')
SERVICE = 'kafka/localhost'
TICKET_SECONDS = 12
SESSION_SECONDS = 1.5


def service_tickets() -> int:
    with open(os.path.join(HOME, 'kdc', 'kdc.log')) as file:
        return sum('TGS_REQ' in line and 'ISSUE' in line for line in file)


def check_kerberos(address: str, plaintext: str, kdc_process: 'subprocess.Popen[bytes]') -> None:
    """A producer renews its ticket in time, and logs in again and again while the KDC is down."""
    jaas = os.path.join(HOME, 'kdc', 'client_jaas.conf')
    with open(jaas, 'w') as file:
        file.write('KafkaClient { %s };\n' % kdc.login('anna'))
    command = [harness.Odradek.program, 'kafka-console-producer', '--bootstrap-server', address, '--topic', 'notes',
               '--command-property', 'security.protocol=SASL_PLAINTEXT']
    lines = 0
    with subprocess.Popen(command, stdin=subprocess.PIPE, bufsize=0,
                          env=dict(os.environ, KAFKA_OPTS='-Djava.security.auth.login.config=' + jaas)) as producer:
        assert producer.stdin is not None
        end = time.monotonic() + 3 * TICKET_SECONDS
        while time.monotonic() < end:
            producer.stdin.write(b'line\n')
            lines += 1
            time.sleep(0.25)
            if kdc_process.poll() is None and service_tickets() == 2:
                harness.end_program(kdc_process)
                end = time.monotonic() + 2 * SESSION_SECONDS
    arrived = len(odradek('kcat', '-b', plaintext, '-C', '-t', 'notes', '-e', '-q').stdout.splitlines())
    harness.expect_equal("the producer's exit code, its lines that arrived, and the KDC's tickets", (producer.returncode, arrived, service_tickets()), (0, lines, 2))


def check_users(address: str, plaintext: str) -> None:
    """Only PLAIN has to be named, because the listener has no TLS."""
    odradek('user', 'create', 'bert', '--password', 'bert-secret', '-b', plaintext)
    odradek('user', 'create', 'cleo', '--password', 'cleo-secret', '--mechanism', 'SCRAM-SHA-512', '-b', plaintext)

    def listing(user: str) -> list[str]:
        return ['topic', 'list', '-b', address, '-X', 'sasl.username=' + user, '-X', f'sasl.password={user}-secret']

    for command in listing('bert'), listing('cleo'), [*listing('dora'), '-X', 'sasl.mechanism=PLAIN']:
        expect('notes' in odradek(*command).stdout, f'{command} does not show the topic')
    unnamed = odradek(*listing('dora'), code=None)
    expect(unnamed.returncode and 'set sasl.mechanism=PLAIN' in unnamed.stderr, f'it fell back to PLAIN without TLS, or does not say how to choose it: {unnamed}')


def main() -> int:
    harness.end_all_on_signals()
    harness.Odradek.prepare()
    kdc_process = kdc.start(os.path.join(HOME, 'kdc'), (SERVICE, 'anna'), TICKET_SECONDS)
    clear, sasl, controller = harness.free_ports(3)
    broker = harness.Odradek(os.path.join(HOME, 'broker'), {
        'listeners': 'PLAINTEXT://127.0.0.1:%d,SASL_PLAINTEXT://127.0.0.1:%d,CONTROLLER://127.0.0.1:%d' % (clear, sasl, controller),
        'advertised.listeners': 'PLAINTEXT://127.0.0.1:%d,SASL_PLAINTEXT://localhost:%d' % (clear, sasl),
        'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
        'controller.quorum.voters': '1@127.0.0.1:%d' % controller, 'connections.max.reauth.ms': int(SESSION_SECONDS * 1000),
        'sasl.enabled.mechanisms': 'GSSAPI,PLAIN,SCRAM-SHA-256,SCRAM-SHA-512', 'sasl.kerberos.service.name': 'kafka',
        'listener.name.sasl_plaintext.gssapi.sasl.jaas.config': kdc.login(SERVICE),
        'listener.name.sasl_plaintext.plain.sasl.jaas.config':
            'org.apache.kafka.common.security.plain.PlainLoginModule required user_dora="dora-secret";',
    })
    address, plaintext = 'localhost:%d' % sasl, '127.0.0.1:%d' % clear
    with broker.started():
        odradek('topic', 'create', 'notes', '-b', plaintext, '--wait', '30s')
        check_users(address, plaintext)
        check_kerberos(address, plaintext, kdc_process)
    print("the logins of odradek's tools: passed")
    return 0


if __name__ == '__main__':
    harness.run(main)
