"""Apache Kafka's command-line tools do their work on the broker: each check runs some and looks at what they print.

Checks run in their order, since later ones use the topic `t` of the first.  Closing line: `N passed, N failed`.
"""
import os
import re

import administration
import harness
import inspection
import tool_jvm
from harness import expect

TOOLS = 'org.apache.kafka.tools.'
HOME = os.path.join(harness.ROOT, 'build', 'compat', 'apache-tools')


# These keep what they have done in static variables, or print from threads of their own: a JVM each.
ALONE = ('ConsoleProducer', 'consumer.ConsoleConsumer', 'ProducerPerformance', 'ConsumerPerformance', 'EndToEndLatency',
         'ReplicaVerificationTool', 'StreamsResetter')


class Tools:
    def __init__(self, broker):
        self.broker, self.jvm = broker, tool_jvm.ToolJvm(os.path.join(HOME, 'jvm'))

    def words(self, tool, *arguments, server='--bootstrap-server', at_end=False):
        """The class, and its arguments."""
        server = (server, self.broker.bootstrap)
        return [TOOLS + tool, *(() if at_end else server), *map(str, arguments),
                *(server if at_end else ())]

    def run(self, tool, *arguments, stdin='', code=0, **where):
        """What it printed; a failure unless it ended with `code` (None: however it ended)."""
        words = self.words(tool, *arguments, **where)
        if tool in ALONE:
            done = harness.run_program(*harness.apache_java(*words), text=stdin, code=None, seconds=90)
            ended, out, err = done.returncode, done.stdout, done.stderr
        else:
            ended, out, err = self.jvm.run(*words, stdin=stdin)
        print('$', *words, '\n' + (out + err)[-2000:], flush=True)
        expect(code in (None, ended), 'ended with %d', ended)
        return out + err

    def run_until(self, text, tool, *arguments, **where):
        """For a tool that does not end by itself, and must print the text."""
        path = os.path.join(self.broker.home, tool + '.out')
        process = harness.start_program(harness.apache_java(*self.words(tool, *arguments, **where)), path, HOME)
        harness.wait_for_log(process, path, text, 30)
        harness.end_program(process)


def api_versions(tools):
    out = tools.run('BrokerApiVersionsCommand')
    versions = {name: (int(low), int(high)) for name, low, high in re.findall(r'(\w+)\(\d+\): (\d+)(?: to (\d+))? ', out)
                if high} or {}
    expect('id: 1' in out, 'does not name broker 1')
    for name, needed in (('Produce', 9), ('Fetch', 12), ('Metadata', 12), ('OffsetCommit', 8), ('JoinGroup', 7), ('CreateTopics', 7)):
        expect(name in versions and versions[name][1] >= needed, '%s is not served up to %d: %s' % (name, needed, versions.get(name)))
    expect('UNSUPPORTED' not in re.sub(r'\w+\(\d+\): UNSUPPORTED', '', out), 'says UNSUPPORTED')


def topics(tools):
    topic = 'TopicCommand'
    tools.run(topic, '--create', '--topic', 't', '--partitions', 3, '--replication-factor', 1, '--config', 'retention.ms=86400000')
    tools.run(topic, '--create', '--topic', 't', '--if-not-exists')
    out = tools.run(topic, '--create', '--topic', 't', code=1)
    expect("Topic 't' already exists" in out, 'does not refuse a second topic of the name')
    expect(tools.run(topic, '--list').split() == ['t'], 'does not list it')
    out = tools.run(topic, '--describe', '--topic', 't')
    expect('PartitionCount: 3' in out and 'ReplicationFactor: 1' in out and 'retention.ms=86400000' in out, 'does not describe it')
    expect(len(re.findall(r'Partition: \d\s+Leader: 1\s+Replicas: 1\s+Isr: 1', out)) == 3, 'does not describe its partitions')


def more_partitions_and_delete(tools):
    topic = 'TopicCommand'
    tools.run(topic, '--create', '--topic', 'short-lived', '--partitions', 2)
    tools.run(topic, '--alter', '--topic', 'short-lived', '--partitions', 5)
    expect('PartitionCount: 5' in tools.run(topic, '--describe', '--topic', 'short-lived'), 'has not 5 partitions')
    expect('not be an increase' in tools.run(topic, '--alter', '--topic', 'short-lived', '--partitions', 3, code=1), 'shrank')
    tools.run(topic, '--delete', '--topic', 'short-lived')
    harness.wait_until('the topic is gone', lambda: 'short-lived' not in tools.run(topic, '--list').split(), 20)


LINES = ['key-%d:value %d \u2b50' % (n % 50, n) for n in range(1000)]


def console_producer(tools):
    tools.run('ConsoleProducer', '--topic', 't', '--reader-property', 'parse.key=true', '--reader-property', 'key.separator=:',
              '--compression-codec', 'zstd', stdin='\n'.join(LINES) + '\n')
    out = tools.run('GetOffsetShell', '--topic', 't', '--time', -1)
    expect(sum(int(line.split(':')[2]) for line in out.split()) == 1000, 'the end offsets are not 1000 in all')


def console_consumer(tools):
    out = tools.run('consumer.ConsoleConsumer', '--topic', 't', '--group', 'g', '--from-beginning', '--max-messages', 1000,
                    '--timeout-ms', 30000, '--formatter-property', 'print.key=true', '--formatter-property', 'key.separator=:')
    got = [line for line in out.split('\n') if line.startswith('key-')]
    expect(sorted(got) == sorted(LINES), 'read %d lines, not the 1000 that were written' % len(got))
    for key in range(50):
        prefix = 'key-%d:' % key
        expect([l for l in got if l.startswith(prefix)] == [l for l in LINES if l.startswith(prefix)], 'key %d out of order' % key)


def consumer_groups(tools):
    command = 'consumer.group.ConsumerGroupCommand'
    expect('g' in tools.run(command, '--list').split(), 'does not list g')
    out = tools.run(command, '--describe', '--group', 'g')
    rows = [line.split() for line in out.split('\n') if re.match(r'g\s+t\s', line)]
    expect(len(rows) == 3 and sum(int(row[3]) for row in rows) == 1000 and all(row[5] == '0' for row in rows), 'the lag is not 0')
    expect(re.search(r'\bg\b.*Empty', tools.run(command, '--describe', '--group', 'g', '--state')), 'is not Empty')
    out = tools.run(command, '--reset-offsets', '--group', 'g', '--topic', 't', '--to-earliest', '--execute')
    expect(len(re.findall(r'^g\s+t\s+\d\s+0', out, re.M)) == 3, 'was not reset to 0')
    out = tools.run(command, '--describe', '--group', 'g')
    expect(sum(int(line.split()[5]) for line in out.split('\n') if re.match(r'g\s+t\s', line)) == 1000, 'the lag is not 1000')
    tools.run(command, '--delete-offsets', '--group', 'g', '--topic', 't:0')
    expect(len(re.findall(r'^g\s+t\s', tools.run(command, '--describe', '--group', 'g'), re.M)) == 2, 'offsets of t:0 are still there')
    expect('successful' in tools.run(command, '--delete', '--group', 'g'), 'was not deleted')
    expect('g' not in tools.run(command, '--list').split(), 'is still listed')


def configs(tools):
    command = 'ConfigCommand'
    out = tools.run(command, '--describe', '--entity-type', 'brokers', '--entity-name', 1, '--all')
    expect('log.retention.hours=168' in out and 'num.partitions=3' in out, 'does not describe broker 1')
    expect(re.search(r'num.partitions=3 .*STATIC_BROKER_CONFIG:num.partitions=3', out), 'does not tell where num.partitions is from')
    topic = ('--entity-type', 'topics', '--entity-name', 't')
    tools.run(command, '--alter', *topic, '--add-config', 'retention.ms=3600000,max.message.bytes=2000000')
    out = tools.run(command, '--describe', *topic)
    expect('retention.ms=3600000' in out and 'max.message.bytes=2000000' in out, 'does not show what was set')
    tools.run(command, '--alter', *topic, '--delete-config', 'max.message.bytes')
    expect('max.message.bytes' not in tools.run(command, '--describe', *topic), 'still shows what was deleted')
    out = tools.run(command, '--alter', *topic, '--add-config', 'retention.ms=soon', code=None)
    expect('retention.ms' in out and ('Invalid' in out or 'Not a number' in out), 'does not refuse a bad value')
    out = tools.run(command, '--alter', '--entity-type', 'brokers', '--entity-name', 1, '--add-config', 'log.cleaner.threads=2')
    expect('log.cleaner.threads=2' in tools.run(command, '--describe', '--entity-type', 'brokers', '--entity-name', 1),
         'does not show the dynamic broker config')


def delete_records(tools):
    path = administration.write_json(tools, 'delete.json', {'partitions': [{'topic': 't', 'partition': 0, 'offset': 5}], 'version': 1})
    expect('low_watermark: 5' in tools.run('DeleteRecordsCommand', '--offset-json-file', path), 'the low watermark is not 5')
    expect('t:0:5' in tools.run('GetOffsetShell', '--topic', 't', '--time', -2), 'the log does not start at 5')


def cluster(tools):
    expect(re.search(r'Cluster ID: \S{22}', tools.run('ClusterTool', 'cluster-id', at_end=True)), 'does not tell the cluster id')
    expect(re.search(r'LeaderId:\s+1\b', tools.run('MetadataQuorumCommand', 'describe', '--status')), 'does not name the leader')
    expect('NodeId' in tools.run('MetadataQuorumCommand', 'describe', '--replication'), 'does not describe the replication')
    expect('"partition":"t-0"' in tools.run('LogDirsCommand', '--describe', '--topic-list', 't'), 'does not describe the log directories')


CHECKS = (api_versions, topics, more_partitions_and_delete, console_producer, console_consumer, consumer_groups, configs, delete_records, cluster,
          *administration.CHECKS, *inspection.CHECKS)


def main():
    kind = harness.prepare_kind()
    broker = kind(os.path.join(HOME, kind.name))
    with broker.started():
        return harness.run_cases(CHECKS, Tools(broker))


if __name__ == '__main__':
    harness.run(main)
