"""Every example of every `--help`, pasted into bash on a machine of its own (machines.py).

  check_help.py [TEXT...]     all examples, or those that contain one of these texts

An example must exit with 0. One that keeps running must serve clients, or print records. EFFECTS has what else must be true afterwards.
Of `docker run`, the command behind the image is run. `odradek image` must refuse this program, which is not static;
tests/system/image-start runs its examples with that of a package.
"""
import functools
import os
import re
import sys
from collections.abc import Iterator

import harness
from help_page import commands_in
import machines
from machines import Failed, Machine

SETTINGS = '--set offsets.topic.num.partitions=1 --set transaction.state.log.num.partitions=1'
ACLS = '--set authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer --set super.users=User:ANONYMOUS'
SERVERS = {'broker': f'odradek dev --test --schema-registry {SETTINGS} {ACLS}', 'cluster': f'odradek up 4 {SETTINGS}'}
READY = {'broker': 'Kafka Server started', 'cluster': 'Cluster started'}
CONTENTS = {
    'broker': '''odradek topic create tweets -p 3; odradek topic create state payments bench
                 for partition in 0 1 2; do seq 2000 | odradek produce tweets -p $partition; done
                 for group in analytics reports; do odradek consume tweets -g $group -o start -e; done
                 odradek user create anna --password secret
                 odradek acl add User:anna read --topic tweets
                 odradek quota set --client-id loader producer_byte_rate=1''',
    'cluster': 'odradek topic create tweets -p 3 -r 2; seq 100 | odradek produce tweets',
}
COMPOSE = '''services:
  zookeeper:
    image: confluentinc/cp-zookeeper:7.5.0
  kafka:
    image: confluentinc/cp-kafka:7.5.0
    environment:
      KAFKA_ZOOKEEPER_CONNECT: zookeeper:2181
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka:9092
'''
PROPERTIES = '''process.roles=broker,controller
node.id=1
listeners=PLAINTEXT://:9092,CONTROLLER://localhost:9093
controller.listener.names=CONTROLLER
controller.quorum.bootstrap.servers=localhost:9093
log.dirs=/var/lib/odradek
'''
FILES = {'orders.json': '[\n{"id": 7}\n]',
         'server.properties': PROPERTIES, 'defaults.properties': PROPERTIES, 'client.properties': 'client.id=example\n',
         'docker-compose.yml': COMPOSE, 'old/docker-compose.yml': COMPOSE, 'tweets.jsonl': '{"value": "hello"}\n', 'order.avsc': '"string"',
         'anna.txt': 'secret\n'}

STARTS_SERVER = r'odradek (dev|serve|up \d)'
WILDCARD = r'\[::\]|0\.0\.0\.0'
FOLLOWS = r'^odradek consume (?!.* -[en]\b)'
# An example that matches, and what runs before it.
PREPARATIONS = {
    r'odradek run ':
        'echo "odradek topic create tweets && echo a | odradek produce tweets -X client.id=test" >test.sh; chmod +x test.sh',  # 9092 has that topic
    r'topic create (tweets|state)(?!.*--if-not-exists)': 'odradek topic delete tweets state',
    r'odradek schema ': 'odradek schema register orders-value order.avsc',
    r'import backup': 'odradek export backup',
    r'fault clear 2': 'for api in fetch produce; do odradek fault add $api --delay 1s; done',
    r'damage orders-0': '''odradek kafka-topics --bootstrap-server :9092 --create --topic orders --replica-assignment 4:2 --config min.insync.replicas=1
                           odradek up stop 2; echo lost | odradek produce orders; odradek up stop 4; odradek up start 2
                           until odradek cluster damage orders-0 | grep '^2 *whole'; do sleep 0.05; done''',
    r'up start 2': 'odradek up kill 2',
    r'up start all': 'odradek up kill all',
    r'storage info': 'odradek storage format -c server.properties -t MkU3OEVBNTcwNTJENDM2Qg --standalone',
    r'^/opt/kafka/': 'odradek shims /opt/kafka',
    r'^docker run': r'''printf '#!/bin/sh -e\nuntil [ "$1" = odradek ]; do shift; done; shift; exec "$@"' >/machine/bin/docker; chmod +x /machine/bin/docker''',
    r'remove-member': '''odradek consume tweets -g analytics -X client.id=worker-1 >/dev/null 2>&1 &
                         until odradek group members analytics | grep tweets; do sleep 0.05; done; kill -9 $!''',
    r'perf consume': 'odradek perf produce bench -n 1000000 -s 1',
    r'reset-offsets .*group:reports': 'odradek group reset-offsets reports --to 7',
}
# An example that matches, a command that runs after it, and a pattern in the output of both.
EFFECTS = [
    (r'produce copies', 'odradek consume copies -o start -e | wc -l', r'^6000$'),
    (r'import .*tweets-copy', 'odradek consume tweets-copy -o start -e | wc -l', r'^6000$'),
    (r'export sample', 'wc -l <sample/records/tweets.jsonl', r'^300$'),
    (r'produce greetings', 'odradek consume greetings -o start -e', r'^hello$'),
    (r'damage orders-0', '', r'^broker 2 leads orders-0. Lost: what only broker 4 has$'),
    (r'produce scores', "odradek consume scores -o start -e -f '%k=%s\\n'", r'^bert=2$'),
    (r'^odradek consume .* -[en]\b[^|>]*$', '', r'\d'),
    (r'topic trim .*before 1000', 'odradek consume tweets -o start -e | wc -l', r'^3000$'),
    (r'reset-offsets .*group:reports', 'odradek group describe analytics', r'^tweets +0 +7 '),
    (r'compose .*> *docker-compose', 'cat docker-compose*.yml', r'image: odradek'),
    (r'config print .*> *server.properties', 'cat server.properties', r'^node.id=1$'),
    (r'^source .*completion', 'complete -p odradek', r'odradek$'),
    (r'txn abort', 'echo later | odradek produce payments; odradek consume payments -o 4711 -e --isolation-level read_committed', r'^later$'),
]


def examples(verbs: tuple[str, ...] = ()) -> Iterator[str]:
    text = harness.odradek(*verbs, '--help').stdout
    for block in re.findall(r'(?m)^Examples?:\n((?:  .*\n)+)', text):
        yield from (line.strip() for line in block.replace('\\\n', '').splitlines())
    for verb in commands_in(text):
        yield from examples((*verbs, verb))


def start(machine: Machine, kind: str) -> machines.Terminal:
    terminal = machine.start(f'echo $$ >/run/server; exec {SERVERS[kind]}')
    terminal.wait_for(READY[kind])
    return terminal


def data_of(kind: str) -> bytes:
    """An archive of odradek-data, with what the examples refer to."""
    with Machine() as machine:
        server = start(machine, kind)
        machine.run(CONTENTS[kind] + '\nkill $(cat /run/server)')
        server.finish()
        machine.run('tar -cf data.tar odradek-data')
        return machine.read('data.tar')


def check_server(machine: Machine, example: str) -> None:
    terminal = machine.start(example)
    terminal.wait_for(READY['cluster' if ' up ' in example else 'broker'])
    login = ''
    if '--secure' in example:
        terminal.wait_for('export ODRADEK_USER')
        login = re.findall('export ODRADEK_USER.*', terminal.output())[0]
    address = re.findall(r'(?:Listener (?:PLAINTEXT|SASL_SSL) on |bootstrap\.servers=)([^\s,]+)', terminal.output())[0]
    machine.run(f'{login}\necho hello | odradek produce greetings -b {re.sub(WILDCARD, "localhost", address)}')


def check_follower(machine: Machine, example: str) -> None:
    terminal = machine.start(example)

    def prints_news() -> bool:
        machine.run('for partition in 0 1 2; do echo news | odradek produce tweets -p $partition; done')
        return 'news' in terminal.output() or terminal.process.poll() is not None
    machines.wait_until(prints_news, terminal.report)
    terminal.wait_for('news')


def check_tap(machine: Machine, example: str) -> None:
    terminal = machine.start(example)
    terminal.wait_for('tapping')
    machine.write('billing.properties', 'client.id=billing\n')
    machine.run('odradek consume tweets -g billing -o start -n 1 --command-config billing.properties')
    terminal.wait_for('billing')


def check_refusal_of_image(machine: Machine, example: str) -> None:
    output = machine.run(f'if {example}; then exit 1; fi')
    if 'needs shared libraries' not in output:
        raise Failed(f'{example}\n--- was refused for another reason:\n{output[-2500:]}')


def open_transaction(machine: Machine) -> None:
    """payments-1, from offset 4711 of payments-0."""
    machine.run('seq 4711 | odradek produce payments')
    program = os.path.join(os.path.dirname(__file__), 'open_transaction.py')
    harness.run_program('nsenter', '--target', machine.pid, '--net', sys.executable, program, 9092, 'payments-1', 'payments')


def check(example: str, data: dict[str, bytes]) -> None:
    with Machine() as machine:
        for name, content in FILES.items():
            machine.write(name, content)
        if re.search(STARTS_SERVER, example):
            return check_server(machine, example)
        if example.startswith('odradek image '):
            return check_refusal_of_image(machine, example)
        kind = 'cluster' if re.search(r'odradek (up|cluster) ', example) else 'broker'
        machine.write('/tmp/data.tar', data[kind])
        machine.run('tar -xf /tmp/data.tar')
        start(machine, kind)
        if kind == 'cluster':
            machine.run('until odradek cluster health; do sleep 0.05; done')
        if ' txn ' in example:
            open_transaction(machine)
        for pattern, script in PREPARATIONS.items():
            if re.search(pattern, example):
                machine.run(script)
        if re.search(FOLLOWS, example):
            return check_follower(machine, example)
        if example.startswith('odradek tap'):
            return check_tap(machine, example)
        after, wanted = next(((after, wanted) for pattern, after, wanted in EFFECTS if re.search(pattern, example)), ('', ''))
        output = machine.run(f'{example}\n{after}')
        if not re.search(wanted, output, re.MULTILINE):
            raise Failed(f'{after}\n--- printed no {wanted}:\n{output[-2500:]}')


def main() -> int:
    harness.Odradek.prepare()
    if not machines.are_possible():
        return 0
    chosen = [example for example in dict.fromkeys(examples()) if not sys.argv[1:] or any(text in example for text in sys.argv[1:])]
    data = {kind: data_of(kind) for kind in SERVERS}
    return harness.run_cases({example: functools.partial(check, example, data) for example in chosen}, names=(), at_once=3)


if __name__ == '__main__':
    harness.run(main)
