"""Apache's own programs, against a broker of a story: tools that do one thing, and programs that stay."""
import os
from collections.abc import Mapping

import harness

JVM = [*harness.QUICK_JVM, '-Xmx384m', '-Dorg.slf4j.simpleLogger.defaultLogLevel=warn']


def jars(name: str, *coordinates: str) -> str:
    """The folder of these jars and what they need, fetched once."""
    return harness.run_program(os.path.join(harness.ROOT, 'tests', 'lib', 'jars.sh'), name, *coordinates, seconds=900).stdout.strip()


def streams_jars() -> str:
    """Kafka Streams, its examples and the tools. The last examples on Maven Central are those of 4.3.1."""
    return jars(f'streams-{harness.RELEASE}', f'org.apache.kafka:kafka-streams:{harness.RELEASE}', f'org.apache.kafka:kafka-tools:{harness.RELEASE}',
                'org.apache.kafka:kafka-streams-examples:4.3.1', 'org.slf4j:slf4j-simple:1.7.36')


def tool(libs, name, *arguments, stdin=''):
    """Runs a class to its end; answers what it printed."""
    return harness.run_program(*JVM, '-cp', libs + '/*', name, *arguments, text=stdin, seconds=120).stdout


def program(libs, home, name, *arguments):
    """Starts a class that stays; its output goes to a log in `home`."""
    log = os.path.join(home, name.rsplit('.', 1)[1] + '.log')
    return harness.start_program([*JVM, '-cp', libs + '/*', name, *map(str, arguments)], log, home)


def create_topic(libs, bootstrap, topic, partitions, *configs):
    pairs = [part for config in configs for part in ('--config', config)]
    tool(libs, 'org.apache.kafka.tools.TopicCommand', '--bootstrap-server', bootstrap, '--create', '--topic', topic,
         '--partitions', partitions, '--replication-factor', 1, *pairs)


def write_properties(path: str, properties: Mapping[str, object]) -> str:
    with open(path, 'w') as file:
        file.writelines('%s=%s\n' % pair for pair in properties.items())
    return path
