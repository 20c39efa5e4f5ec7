"""A new cluster with everything on: three controllers, three brokers, TLS and a login on every listener, and ACLs that deny by default.

Everybody logs in by SCRAM, with credentials from `storage format`.  Apache Kafka's controllers cannot do that, and take PLAIN.
"""
import os
import re
import subprocess
import time

import harness

STORES = os.path.join(harness.ROOT, 'tests', 'unit', 'cmd', 'platform', 'tls', 'stores')
AUTHORITY = os.path.join(STORES, 'ca.pem')
BROKERS, CONTROLLERS = (1, 2, 3), (101, 102, 103)
MECHANISM = 'SCRAM-SHA-512'
SUPER_USERS = ('node', 'admin')
SCRAM_LOGIN = 'org.apache.kafka.common.security.scram.ScramLoginModule required username="{0}" password="{1}";'
PLAIN_LOGIN = 'org.apache.kafka.common.security.plain.PlainLoginModule required username="{0}" password="{1}" user_{0}="{1}";'
SECONDS = 60


def password(user: str) -> str:
    return user + '-secret'


class SecureCluster(harness.Cluster):
    """For story.Story it is one broker, whose kill() ends two nodes."""

    def __init__(self, kind: str, home: str, users: list[str], topic: str) -> None:
        self.topic = topic
        self.controller_mechanism = 'PLAIN' if kind == 'apache' else MECHANISM
        self.listeners: dict[int, dict[str, str]] = {}
        super().__init__(harness.KINDS[kind], home, roles={**dict.fromkeys(BROKERS, 'broker'), **dict.fromkeys(CONTROLLERS, 'controller')})
        for number in CONTROLLERS:
            self.nodes[number].format_options = ['--add-scram=%s=[name=%s,password=%s]' % (MECHANISM, user, password(user)) for user in (*SUPER_USERS, *users)]
        self.admin_configs = os.path.join(home, 'admin.properties')
        with open(self.admin_configs, 'w') as file:
            file.write('security.protocol=SASL_SSL\nssl.truststore.type=PEM\nssl.truststore.location=%s\nsasl.mechanism=%s\nsasl.jaas.config=%s\n' %
                       (AUTHORITY, MECHANISM, SCRAM_LOGIN.format('admin', password('admin'))))

    def address(self, number: int) -> str:
        return self.nodes[number].bootstrap

    def of_node(self, number: int, properties: dict[str, object]) -> dict[str, object]:
        is_broker, address = number in BROKERS, self.addresses[number]
        self.listeners[number] = {'CLIENTS': address.broker, 'BROKERS': '127.0.0.1:%d' % harness.free_ports(1)[0]} if is_broker else {'CONTROLLER': address.controller}
        listeners = ','.join('%s://%s' % listener for listener in self.listeners[number].items())
        mechanism = self.controller_mechanism
        login = (PLAIN_LOGIN if mechanism == 'PLAIN' else SCRAM_LOGIN).format('node', password('node'))
        every: dict[str, object] = {
            **properties,
            'listeners': listeners, 'advertised.listeners': listeners, 'inter.broker.listener.name': 'BROKERS' if is_broker else None,
            'listener.security.protocol.map': 'CLIENTS:SASL_SSL,BROKERS:SASL_SSL,CONTROLLER:SASL_SSL',
            'ssl.keystore.location': os.path.join(STORES, 'broker.jks'), 'ssl.keystore.password': 'secret1', 'ssl.key.password': 'secret2',
            'ssl.truststore.location': os.path.join(STORES, 'trust.jks'), 'ssl.truststore.password': 'secret1',
            'sasl.mechanism.controller.protocol': mechanism, 'listener.name.controller.sasl.enabled.mechanisms': mechanism,
            'listener.name.controller.%s.sasl.jaas.config' % mechanism.lower(): login,
            'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
            'super.users': ';'.join('User:' + user for user in SUPER_USERS),
            'min.insync.replicas': 2, 'num.partitions': None,
        }
        if is_broker:
            # Only the brokers know the defaults of new topics.
            every.update({
                **harness.REPLICATED, 'replica.selector.class': None, 'num.partitions': 3, 'group.initial.rebalance.delay.ms': 500,
                'offsets.topic.num.partitions': 3, 'transaction.state.log.num.partitions': 3,
                'sasl.enabled.mechanisms': MECHANISM, 'sasl.mechanism.inter.broker.protocol': MECHANISM,
                'listener.name.brokers.scram-sha-512.sasl.jaas.config': SCRAM_LOGIN.format('node', password('node')),
                'listener.name.clients.scram-sha-512.sasl.jaas.config': 'org.apache.kafka.common.security.scram.ScramLoginModule required;',
            })
        return every

    def admin(self, tool: str, *arguments: str, through: int | None = None) -> str:
        """What a tool of Kafka's prints, as the super user admin."""
        running = through or next(number for number in BROKERS if self.nodes[number].is_running)
        command = [harness.Odradek.program, tool, '--bootstrap-server', self.address(running), '--command-config', self.admin_configs, *arguments]
        done = subprocess.run(command, capture_output=True, text=True, timeout=SECONDS, check=False)
        if done.returncode:
            raise harness.BrokerError('%s %s: %s%s' % (tool, ' '.join(arguments), done.stdout, done.stderr))
        return done.stdout

    def partitions(self, topic: str) -> list[tuple[str, list[str]]]:
        """The leader and the in-sync replicas of each."""
        described = self.admin('kafka-topics', '--describe', '--topic', topic)
        return [(leader, in_sync.split(',')) for leader, in_sync in re.findall(r'Leader: (\w+).*?Isr: ([\d,]*)', described)]

    def kill(self) -> None:
        """kill -9 of a broker that leads a partition of the topic, and of the active controller.  Returns when others have taken over."""
        leader = self.partitions(self.topic)[0][0]
        controller, = re.findall(r'LeaderId:\s+(\d+)', self.admin('kafka-metadata-quorum', 'describe', '--status'))
        for number in (leader, controller):
            self.nodes[int(number)].kill()
        deadline = time.monotonic() + SECONDS
        while self.partitions(self.topic)[0][0] in (leader, 'none'):
            if time.monotonic() > deadline:
                raise harness.BrokerError('%s has no new leader %d s after broker %s and controller %s were killed' % (self.topic, SECONDS, leader, controller))
            time.sleep(0.2)
