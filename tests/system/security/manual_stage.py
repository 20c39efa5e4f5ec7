"""What the cases of check_manual.py are made of, and the nodes that they are played on.

In their texts, <name> stands for a file of manual_world.py or for a port: <a> to <f> are the node's own, <controller> is that of node 1.
Clients begin at the last node, which forwards to the controller.
"""
import contextlib
import os
import re
import subprocess
import time
from collections.abc import Callable, Mapping, Sequence
from typing import NamedTuple

from confluent_kafka import KafkaError, KafkaException, Producer

import client as oracle
import harness
from waiting import poll

SECONDS = 20
ANONYMOUS = 'ANONYMOUS'
TOPIC, GROUP, ALL, DESCRIBE, ALLOW, LITERAL = 2, 3, 2, 8, 3, 3  # in CreateAcls
oracle.VERSIONS.update({'CreateAcls': 1})
STOCK_REFUSALS = 'authenticat|handshake|alert'
EVERY_NODE = """
    authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
    super.users=User:ANONYMOUS;User:admin;User:kafka;User:CN=localhost,OU=ops,O=Example,C=DE
    offsets.topic.num.partitions=1
"""


class Refused(NamedTuple):
    """The message must fit, or a mistake in the case would pass for a closed door."""
    message: str


class Login(NamedTuple):
    name: str
    outcome: str | Refused  # the user that the broker takes the client for
    properties: str  # for Odradek's kafka-topics
    stock: str = ''  # the same for confluent-kafka, unless empty
    port: str = 'a'
    jaas: str = ''  # the client's file


class Command(NamedTuple):
    line: str  # words without blanks; the address and the properties are added
    properties: str
    prints: str = ''  # a pattern; its named groups become <name>
    port: str = 'a'
    given: str = ''


class Copied(NamedTuple):
    """A new record is readable only after the other broker has logged in and fetched it."""
    properties: str
    port: str = 'a'


class Stage(NamedTuple):
    """Each but the first of a case is reached by restarting one node after the other."""
    properties: str
    steps: Sequence[Login | Command | Copied] = ()
    jaas: str = ''
    stops: str = ''  # a pattern for the reason, if the node must not start
    controllers: str = 'CONTROLLER://localhost:<controller>'  # further listeners of node 1


class Case(NamedTuple):
    name: str
    stages: Sequence[Stage]
    nodes: int = 1  # the first is the controller, too
    scram: str = ''  # for --add-scram
    admin: str = ''  # properties for port <a>, if the controller listener wants a login


def soon(attempt: Callable[[], str]) -> str:
    """What is still wrong after a while: users and ACLs reach a broker a moment after the controller has answered."""
    return poll(attempt, 3, fits=lambda wrong: not wrong)


class Play:
    def __init__(self, case: Case, home: str, names: Mapping[str, str], ports: list[int]) -> None:
        self.case, self.home, self.files = case, home, 0
        self.ports = [dict(zip('abcdef', ports[1 + 6 * node:], strict=False)) for node in range(case.nodes)]
        self.names = {**names, 'controller': str(ports[0])}
        self.nodes = [harness.Odradek(os.path.join(home, str(number)), {
            'node.id': number, 'process.roles': 'broker' if number > 1 else 'broker,controller', 'controller.quorum.voters': '1@localhost:%d' % ports[0],
            'listeners': None, 'advertised.listeners': None, 'inter.broker.listener.name': None, 'num.partitions': 1}) for number in range(1, case.nodes + 1)]
        with_users = [step for stage in case.stages for step in stage.steps if isinstance(step, Login)]
        self.users = sorted({step.outcome for step in with_users if isinstance(step.outcome, str)} - {ANONYMOUS})
        self.records = 0

    def filled(self, text: str, node: int = -1) -> str:
        names = {**self.names, **self.ports[node]}
        return re.sub(r'<([a-z][\w.-]*)>', lambda found: str(names[found[1]]), text)

    def file(self, text: str, node: int = -1) -> str:
        self.files += 1
        path = os.path.join(self.home, '%d.conf' % self.files)
        with open(path, 'w') as file:
            file.write(self.filled(text, node) + '\n')
        return path

    def environment(self, jaas: str) -> dict[str, str]:
        return {'KAFKA_OPTS': self.filled('-Djava.security.krb5.conf=<krb5.conf> -Djavax.net.ssl.trustStore=<trust.jks>') +
                (' -Djava.security.auth.login.config=' + self.file(jaas) if jaas else '')}

    def start(self, number: int, stage: Stage) -> None:
        node = self.nodes[number]
        text = EVERY_NODE + stage.properties
        if number == 0:
            text = re.sub(r'(?m)^\s*listeners=.*', r'\g<0>,' + stage.controllers, text)
        if 'protocol.map' not in text and not self.case.admin:
            text += '\nlistener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL'
        with open(node.config) as file:
            before = file.read().split('# stage\n')[0]
        if 'controller.quorum.bootstrap.servers' in text:
            before = re.sub('controller.quorum.voters=.*\n', '', before)
        with open(node.config, 'w') as file:
            file.write(before + '# stage\n' + self.filled(text, number) + '\n')
        node.environment = self.environment(stage.jaas)
        node.port = self.ports[number][re.findall(r'listeners=[^<]*<(\w)>', stage.properties)[-1]]
        if not os.path.exists(node.data):
            options = ['--add-scram', self.case.scram] if self.case.scram else []
            options += ['--standalone'] if number == 0 and 'voters' not in before else []
            node.storage_verb, node.format_options = 'kafka-storage', options
            with contextlib.suppress(harness.BrokerError):  # a case with a bad configuration checks the server's own message
                node.format()
            node.format_options = None
        node.start()

    def tool(self, line: str, properties: str, port: str, jaas: str = '', given: str = '') -> tuple[int, str]:
        name, *words = self.filled(line).split()
        address = ['--bootstrap-controller' if port == 'controller' else '--bootstrap-server', self.filled('localhost:<%s>' % port)]
        done = subprocess.run([harness.Odradek.program, name, *address, '--command-config', self.file(properties), *words], input=given, text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=SECONDS, check=False, env={**os.environ, **self.environment(jaas)})
        return done.returncode, done.stdout

    def prepare(self) -> None:
        """Each user sees one topic, which tells who the broker takes a client for.  ANONYMOUS, a super user, sees all."""
        topics = {'user-%d' % number: user for number, user in enumerate([*self.users, 'nobody'])}
        if self.case.admin:
            for topic, user in topics.items():
                self.tool('kafka-topics --create --topic ' + topic, self.case.admin, 'a')
                self.tool('kafka-acls --add --operation Describe --allow-principal User:%s --topic %s' % (user, topic), self.case.admin, 'a')
            return
        controller = oracle.Client(int(self.names['controller']))

        def create() -> str:
            wanted = [{'name': name, 'num_partitions': 1, 'replication_factor': len(self.nodes)} for name in [*topics, 'copied']]
            results = controller.call('CreateTopics', {'topics': wanted, 'timeout_ms': 1000 * SECONDS})['topics']
            return ' '.join(str(result) for result in results if result['error_code'] not in (0, 36))  # or it exists
        if wrong := soon(create):
            raise harness.BrokerError(wrong)
        rights = [(TOPIC, topic, user, DESCRIBE) for topic, user in topics.items()] + [(TOPIC, 'copied', '*', ALL), (GROUP, 'copied', '*', ALL)]
        controller.call('CreateAcls', {'creations': [
            {'resource_type': kind, 'resource_name': name, 'resource_pattern_type': LITERAL, 'principal': 'User:' + user, 'host': '*',
             'operation': operation, 'permission_type': ALLOW} for kind, name, user, operation in rights]})
        controller.socket.close()

    def user_of(self, topics: str) -> str:
        seen = [int(number) for number in re.findall(r'\buser-(\d+)', topics)]
        return ANONYMOUS if len(self.users) in seen else self.users[seen[0]] if len(seen) == 1 else 'somebody else'

    def by_tool(self, login: Login) -> str | Refused:
        patience = 'default.api.timeout.ms=500\n' if isinstance(login.outcome, Refused) else ''  # a closed connection is tried again
        code, output = self.tool('kafka-topics --list', patience + login.properties, login.port, login.jaas)
        return Refused(output) if code else self.user_of(output)

    def by_stock_client(self, login: Login) -> str | Refused:
        errors: list[KafkaError] = []
        settings = dict(word.split('=', 1) for word in self.filled(login.stock + ' bootstrap.servers=localhost:<%s>' % login.port).split())
        producer = Producer({**settings, 'error_cb': errors.append, 'log_level': 0})
        end = time.monotonic() + SECONDS
        while not errors and time.monotonic() < end:
            try:
                return self.user_of(' '.join(producer.list_topics(timeout=0.2).topics))
            except KafkaException:
                producer.poll(0)
        return Refused(errors[0].str()) if errors else 'no answer'

    def log_in(self, login: Login) -> str:
        for client in [self.by_tool, self.by_stock_client] if login.stock else [self.by_tool]:
            seen, expected = client(login), login.outcome
            if isinstance(seen, Refused) and isinstance(expected, Refused):
                if re.search(expected.message if client == self.by_tool else STOCK_REFUSALS, seen.message, re.IGNORECASE):
                    continue
            if seen != expected:
                return '%s, %s: %r, not %r' % (login.name, client.__name__.replace('_', ' '), seen, expected)
        return ''

    def command(self, command: Command) -> str:
        code, output = self.tool(command.line, command.properties, command.port, given=command.given)
        found = re.search(command.prints, output, re.DOTALL)
        if not found or (code and not command.prints):
            return '%s: ended with %d and printed %r' % (command.line, code, output)
        self.names.update(found.groupdict())
        return ''

    def copy(self, step: Copied) -> str:
        self.records += 1
        record = 'record %d' % self.records
        return (self.command(Command('kafka-console-producer --topic copied', step.properties, '', step.port, record + '\n')) or
                self.command(Command('kafka-console-consumer --topic copied --group copied --from-beginning --max-messages 1', step.properties, record, step.port)))

    def step(self, step: Login | Command | Copied) -> str:
        if isinstance(step, Copied):
            return self.copy(step)
        return soon(lambda: self.log_in(step) if isinstance(step, Login) else self.command(step))

    def refused_start(self, stage: Stage) -> str:
        try:
            for number in range(len(self.nodes)):
                self.start(number, stage)
        except harness.BrokerError:
            with open(self.nodes[number].log) as file:
                reason = file.readlines()[-1]
            return '' if re.search(stage.stops, reason) else 'the start stops for another reason: ' + reason
        return 'it starts'

    def mistakes(self) -> list[str]:
        wrong, prepared = [], False
        try:
            for stage in self.case.stages:
                if stage.stops:
                    wrong.append(self.refused_start(stage))
                    continue
                for number, node in enumerate(self.nodes):
                    if not node.stop():
                        wrong.append('node %d did not stop cleanly' % (number + 1))
                    self.start(number, stage)
                if not prepared:
                    self.prepare()
                    prepared = True
                wrong += map(self.step, stage.steps)
        except (harness.BrokerError, subprocess.TimeoutExpired, KeyError) as error:  # KeyError: an earlier command did not print a name
            wrong.append(repr(error))
        finally:
            for node in self.nodes:
                node.kill()
        return [line for line in wrong if line]
