#!/usr/bin/env python3
"""Sarama's functional tests against three nodes, held against what Apache Kafka gets; see run.sh.

  suite.py PROGRAM [--record] [TEST...]        BROKER=odradek (default) or apache

The tests connect through Toxiproxy, on fixed ports: so all this is in a network of its own.  They stop and start nodes by `docker compose`, for which the
file `docker` stands, and know five addresses: the last two lead to nodes 1 and 2.
--record, with BROKER=apache, writes apache-three.tsv.  Closing line: `N passed, N failed`.
"""
import contextlib
import json
import os
import socket
import socketserver
import subprocess
import sys
import threading

import go_tests
import harness
import networks

FOLDER = os.path.dirname(os.path.abspath(__file__))
HOME = os.path.join(harness.ROOT, 'build', 'compat', 'sarama-suite')
VERSION = '4.3.1'
PROXIES = {number: 29090 + number for number in range(1, 6)}  # where the tests connect
BEHIND = {number: 19090 + number for number in range(1, 4)}  # the nodes' own ports for them
TOXIPROXY_PORT = 8474
# As in Sarama's docker-compose.yml, and Apache Kafka's own server.properties.
PROPERTIES: dict[str, object] = {
    'default.replication.factor': 2, 'offsets.topic.replication.factor': 2, 'transaction.state.log.replication.factor': 2,
    'transaction.state.log.min.isr': 1, 'num.partitions': 1, 'auto.create.topics.enable': 'false',
    'replica.selector.class': 'org.apache.kafka.common.replica.RackAwareReplicaSelector',
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,PROXIED:PLAINTEXT,CONTROLLER:PLAINTEXT',
}


class Proxied(harness.Cluster):
    """Each node has a second listener, whose clients come through Toxiproxy."""

    def of_node(self, number: int, properties: dict[str, object]) -> dict[str, object]:
        return {**properties, 'broker.rack': number,
                'listeners': '%s,PROXIED://127.0.0.1:%d' % (properties['listeners'], BEHIND[number]),
                'advertised.listeners': '%s,PROXIED://localhost:%d' % (properties['advertised.listeners'], PROXIES[number])}

    def start_proxies(self, program: str) -> None:
        config = os.path.join(self.home, 'toxiproxy.json')
        with open(config, 'w') as file:
            json.dump([{'name': 'kafka%d' % number, 'listen': '127.0.0.1:%d' % port, 'enabled': True,
                        'upstream': '127.0.0.1:%d' % BEHIND[(number - 1) % len(BEHIND) + 1]} for number, port in PROXIES.items()], file)
        harness.start_program([program, '-host', '127.0.0.1', '-port', str(TOXIPROXY_PORT), '-config', config],
                              os.path.join(self.home, 'toxiproxy.log'), self.home, {'LOG_LEVEL': 'warn'})

    def change(self, verb: str, number: int) -> str:
        """What `docker compose` does with a node, and says."""
        node = self.nodes[number]
        if verb == 'logs':
            with open(node.log, errors='replace') as file:
                return file.read()
        if verb == 'stop':
            node.stop()
        elif node.launched.poll() is not None:
            node.start()
        return ''


def serve(cluster: Proxied) -> int:
    """The port of those who change nodes."""
    class Handler(socketserver.StreamRequestHandler):
        def handle(self) -> None:
            verb, service = self.rfile.readline().decode().split()
            self.wfile.write(cluster.change(verb, int(service.removeprefix('kafka-'))).encode())
    server = socketserver.ThreadingTCPServer(('127.0.0.1', 0), Handler)
    server.daemon_threads = True
    threading.Thread(target=server.serve_forever, daemon=True).start()
    return server.server_address[1]


def main() -> int:
    if not networks.enter(*sys.argv):
        return 0
    subprocess.run(['ip', 'link', 'set', 'lo', 'up'], check=True)
    program, options = go_tests.arguments(str(__doc__))
    kind = harness.prepare_kind()
    home = os.path.join(HOME, kind.name)
    with contextlib.ExitStack() as reserved:
        for port in (*PROXIES.values(), *BEHIND.values()):
            reserved.enter_context(socket.create_server(('127.0.0.1', port)))
        cluster = Proxied(kind, home, PROPERTIES)
    cluster.start_proxies(os.path.join(os.path.dirname(program), 'toxiproxy'))
    cluster.start()
    tests = go_tests.GoTests(program, FOLDER, home, {
        'KAFKA_VERSION': VERSION, 'TOXIPROXY_ADDR': 'http://127.0.0.1:%d' % TOXIPROXY_PORT, 'NODES_PORT': str(serve(cluster)),
        'PATH': FOLDER + os.pathsep + os.environ['PATH']})
    return go_tests.report(tests, cluster, options, "What Sarama 1.61.1's functional tests get from three nodes of Apache Kafka %s." % harness.Apache.release)


if __name__ == '__main__':
    harness.run(main)
