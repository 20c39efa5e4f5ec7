"""Controllers that start from their own metadata log.

One returns with a dynamic login that was deleted while it was down: it must rejoin, and end the sessions of that login.  One is restarted in an idle
cluster: it must serve ordinary users again, although no new record comes.
"""
import os
import socket
import struct

import harness
from harness import expect, wait_until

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


def controllers(name: str, count: int, more: dict[str, str]) -> list[harness.Node]:
    properties = {'inter.broker.listener.name': None, 'listener.security.protocol.map': 'CONTROLLER:SASL_PLAINTEXT',
                  'sasl.enabled.mechanisms': 'PLAIN', 'sasl.mechanism.controller.protocol': 'PLAIN', JAAS: CURRENT, **more}
    cluster = harness.Cluster(harness.Odradek, os.path.join(HOME, name), properties, dict.fromkeys(range(1, count + 1), 'controller'))
    return list(cluster.nodes.values())


def alter(through: harness.Node, node: int, *change: str) -> bool:
    settings = os.path.join(HOME, 'admin.properties')
    with open(settings, 'w') as file:
        file.write('security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config=%s\n' % CURRENT)
    return harness.odradek('kafka-configs', '--bootstrap-controller', '127.0.0.1:%d' % through.port, '--command-config', settings,
                           '--alter', '--entity-type', 'brokers', '--entity-name', node, *change, code=None, seconds=4 * SECONDS).returncode == 0


def check_stale_login() -> None:
    first, second, third = controllers('stale', 3, {})
    for node in (first, second, third):
        node.start()
    wait_until('the new config', lambda: alter(first, 3, '--add-config', '%s=[%s]' % (JAAS, STALE)), SECONDS)
    wait_until('the login of eve', lambda: session_of_eve(third.port), SECONDS)
    third.stop()
    wait_until('the deletion', lambda: alter(first, 3, '--delete-config', JAAS), SECONDS)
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
    expect(not session_of_eve(third.port), 'eve can still log in')


def check_idle_cluster() -> None:
    node, = controllers('idle', 1, {'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer', 'allow.everyone.if.no.acl.found': 'true'})
    for _ in range(2):
        node.start()
        wait_until('a user who is no super user to be served', lambda: alter(node, 1, '--add-config', 'max.connections=1000'), SECONDS)
        node.stop()


if __name__ == '__main__':
    harness.run(lambda: harness.run_cases((check_stale_login, check_idle_cluster)))
