"""Controllers that start from their own metadata log.

One returns with a dynamic login that was deleted while it was down: it must rejoin, and end the sessions of that login.  One is restarted in an idle
cluster: it must serve ordinary users again, although no new record comes.
"""
import os
import socket
import struct
import subprocess
import sys
import time
from typing import Callable

import harness
from waiting import poll

HOME = os.path.join(harness.ROOT, 'build', 'compat', 'stale-log')
JAAS = 'listener.name.controller.plain.sasl.jaas.config'
MODULE = 'org.apache.kafka.common.security.plain.PlainLoginModule required '
CURRENT = MODULE + 'username="node" password="secret" user_node="secret";'
# The other controllers do not know eve.
STALE = MODULE + 'username="eve" password="secret" user_node="secret" user_eve="secret";'
SASL_HANDSHAKE, SASL_AUTHENTICATE = 17, 36
SECONDS = 30


def succeeds(connection: socket.socket, api: int, body: bytes) -> bool:
    request = struct.pack('>hhih', api, 1, 0, -1) + body
    connection.sendall(struct.pack('>i', len(request)) + request)
    size, = struct.unpack('>i', connection.recv(4, socket.MSG_WAITALL))
    return connection.recv(size, socket.MSG_WAITALL)[4:6] == b'\0\0'


def session_of_eve(port: int) -> socket.socket | None:
    connection = socket.create_connection(('127.0.0.1', port))
    connection.setsockopt(socket.SOL_SOCKET, socket.SO_RCVTIMEO, struct.pack('ll', SECONDS, 0))
    login = b'\0eve\0secret'
    if succeeds(connection, SASL_HANDSHAKE, b'\0\5PLAIN') and succeeds(connection, SASL_AUTHENTICATE, struct.pack('>i', len(login)) + login):
        return connection
    connection.close()
    return None


def wait_for(what: str, holds: Callable[[], object]) -> None:
    if not poll(holds, SECONDS):
        raise harness.BrokerError('waited %d s for %s' % (SECONDS, what))


def controllers(name: str, count: int, more: dict[str, str]) -> list[harness.Node]:
    properties = {'inter.broker.listener.name': None, 'listener.security.protocol.map': 'CONTROLLER:SASL_PLAINTEXT',
                  'sasl.enabled.mechanisms': 'PLAIN', 'sasl.mechanism.controller.protocol': 'PLAIN', JAAS: CURRENT, **more}
    cluster = harness.Cluster(harness.Odradek, os.path.join(HOME, name), properties, dict.fromkeys(range(1, count + 1), 'controller'))
    return list(cluster.nodes.values())


def alter(through: harness.Node, node: int, *change: str) -> bool:
    settings = os.path.join(HOME, 'admin.properties')
    with open(settings, 'w') as file:
        file.write('security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config=%s\n' % CURRENT)
    command = [harness.Odradek.program, 'kafka-configs', '--bootstrap-controller', '127.0.0.1:%d' % through.port, '--command-config', settings,
               '--alter', '--entity-type', 'brokers', '--entity-name', str(node), *change]
    return subprocess.run(command, stdout=subprocess.DEVNULL, timeout=4 * SECONDS, check=False).returncode == 0


def check(first: harness.Node, second: harness.Node, third: harness.Node) -> None:
    for node in (first, second, third):
        node.start()
    wait_for('the new config', lambda: alter(first, 3, '--add-config', '%s=[%s]' % (JAAS, STALE)))
    wait_for('the login of eve', lambda: session_of_eve(third.port))
    third.stop()
    wait_for('the deletion', lambda: alter(first, 3, '--delete-config', JAAS))
    first.kill()
    second.kill()
    third.start()
    session = session_of_eve(third.port)
    if session is None:
        raise harness.BrokerError('the controller did not start with the configs of its own log')
    first.start()
    second.start()
    try:
        session.recv(1)
    except BlockingIOError:
        raise harness.BrokerError('the session of eve is still open after %d s' % SECONDS) from None
    if session_of_eve(third.port):
        raise harness.BrokerError('eve can still log in')


def check_idle(node: harness.Node) -> None:
    for _ in range(2):
        node.start()
        wait_for('a user who is no super user to be served', lambda: alter(node, 1, '--add-config', 'max.connections=1000'))
        node.stop()


def main() -> int:
    harness.end_all_on_signals()
    harness.Odradek.prepare()
    begun = time.monotonic()
    nodes = controllers('stale', 3, {})
    idle, = controllers('idle', 1, {'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
                                   'allow.everyone.if.no.acl.found': 'true'})
    try:
        check(*nodes)
        check_idle(idle)
    except harness.BrokerError as error:
        print('    %s; see %s' % (error, os.path.relpath(HOME, harness.ROOT)), file=sys.stderr)
        return 1
    finally:
        for node in [*nodes, idle]:
            node.stop()
    print('%-24s passed  %4.1f s' % ('a stale metadata log', time.monotonic() - begun))
    return 0


if __name__ == '__main__':
    harness.run(main)
