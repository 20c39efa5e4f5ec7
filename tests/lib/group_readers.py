"""Members of classic, consumer, share and streams groups as programs, for stories with the files of tweets.py."""
import collections
import fcntl
import functools
import json
import os
import subprocess
from collections.abc import Iterable, Mapping

import apache_tools
import harness
import story

JAVA, CONFLUENT, FRANZ_GO = 'java', 'confluent-kafka', 'franz-go'
VERSIONS = {CONFLUENT: '2.16.2', FRANZ_GO: '1.22.2'}
# Broker properties that make members react within a second, and free the records of a lost share session soon.
QUICK_GROUPS = {
    **{f'group.{protocol}.{name}': 500 for protocol in ('consumer', 'share', 'streams') for name in ('heartbeat.interval.ms', 'min.heartbeat.interval.ms')},
    'group.share.record.lock.duration.ms': 5000, 'group.share.min.record.lock.duration.ms': 5000, 'group.streams.initial.rebalance.delay.ms': 0}


def client_command(client: str) -> list[str]:
    return [os.path.join(harness.ROOT, 'compat', 'clients', client, 'run.sh'), VERSIONS[client]]


@functools.cache
def java_class_path() -> str:
    jars = apache_tools.jars('streams-client-' + harness.RELEASE, 'org.apache.kafka:kafka-streams:' + harness.RELEASE, 'org.slf4j:slf4j-simple:1.7.36') + '/*'
    source, classes = os.path.join(os.path.dirname(__file__), 'GroupReader.java'), os.path.join(harness.ROOT, 'build', 'compat', 'group-reader')
    stamp = os.path.join(classes, 'complete')
    os.makedirs(classes, exist_ok=True)
    with open(classes + '.lock', 'w') as lock:  # several tests may start at once
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not os.path.exists(stamp) or os.path.getmtime(stamp) < os.path.getmtime(source):
            subprocess.run(['javac', '-nowarn', '-cp', jars, '-d', classes, source], check=True, timeout=300)
            open(stamp, 'w').close()
    return f'{jars}:{classes}'


def prepare() -> None:
    java_class_path()
    for client in VERSIONS:
        subprocess.run([*client_command(client), 'setup'], check=True, timeout=900)


def java_login(configs: Mapping[str, str]) -> dict[str, str]:
    """Java's names for a login by SCRAM over TLS."""
    if not configs:
        return {}
    user, password = configs['sasl.username'], configs['sasl.password']
    return {'security.protocol': 'SASL_SSL', 'ssl.truststore.type': 'PEM', 'ssl.truststore.location': configs['ssl.ca.location'],
            'sasl.mechanism': configs['sasl.mechanism'],
            'sasl.jaas.config': f'org.apache.kafka.common.security.scram.ScramLoginModule required username="{user}" password="{password}";'}


class Reader(story.Consumer):
    """`protocol` is the type of its group. `login` has librdkafka's configs."""

    def __init__(self, home: str, name: str, client: str, protocol: str, group: str, bootstrap: str, login: Mapping[str, str]) -> None:
        self.client = client
        files = os.path.join(home, name)
        arguments = [story.TOPIC, group, files + '.record', files + '.stop']
        if client == JAVA:
            properties = apache_tools.write_properties(files + '.properties', {'bootstrap.servers': bootstrap, **java_login(login)})
            command = [*apache_tools.JVM, '-cp', java_class_path(), 'GroupReader', protocol, properties, *arguments]
        else:
            command = [*client_command(client), 'consume', bootstrap, *arguments]
        environment = {'TWEETS_CLIENT_CONFIGS': json.dumps({**login, 'group.protocol': protocol})}
        self.follow(name, home, harness.start_program(command, files + '.log', harness.ROOT, environment))

    def accepted(self) -> list[tuple[str, str]]:
        """The partitions and offsets of the records whose acknowledgement the broker has confirmed."""
        confirmed: list[tuple[str, str]] = []
        pending: list[tuple[str, str]] = []
        with open(self.path, encoding='utf-8') as file:
            for kind, *columns in (line.rstrip('\n').split('\t') for line in file):
                if kind == 'record':
                    pending.append((columns[0], columns[1]))
                else:
                    confirmed += pending if kind == 'committed' else []
                    pending = []
        return confirmed


def check_accepted_once(readers: Iterable[Reader]) -> int:
    """No record of a share group is accepted twice. Returns how many were accepted."""
    counts = collections.Counter(place for reader in readers for place in reader.accepted())
    twice = [place for place, count in counts.items() if count > 1]
    story.expect(not twice, '%d records were delivered again after they were accepted, first %s', len(twice), twice[:5])
    return len(counts)
