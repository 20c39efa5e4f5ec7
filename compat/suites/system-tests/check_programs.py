"""The programs that Apache Kafka's own system tests are made of, at work while the broker, or they themselves, are killed.

- ClientCompatibilityTest: what each API of the clients is to do;
- VerifiableProducer and VerifiableConsumer, the broker killed in between: each acknowledged value is read, in the order of its partition;
- TransactionalMessageCopier, one a partition, with random aborts, killed and started again like the broker: every message is copied
  exactly once.

The closing line is `N passed, N failed`.
"""
import json
import os
import random
import time

import apache_tools
import harness
from harness import expect

HOME = os.path.join(harness.ROOT, 'build', 'compat', 'system-tests')
TOOLS = 'org.apache.kafka.tools.'
MESSAGES = 20000
COPIED, COPY_PARTITIONS = 6000, 2
KILLS = 4


def lines_of(path):
    """The JSON lines of a program; one that was cut off by a kill is none."""
    with open(path, errors='replace') as file:
        for line in file:
            try:
                yield json.loads(line)
            except ValueError:
                continue


def acknowledgements(path):
    return [event for event in lines_of(path) if event.get('name') == 'producer_send_success']


class Programs:
    def __init__(self, kind):
        self.libs = harness.apache_jars()
        self.broker = kind(os.path.join(HOME, kind.name))
        self.chance = random.Random(4)

    def create(self, topic, partitions):
        apache_tools.create_topic(self.libs, self.broker.bootstrap, topic, partitions)

    def start(self, log, name, *arguments):
        """Starts a program whose output goes to a file of its own; answers it and the file's path."""
        path = os.path.join(self.broker.home, log)
        command = [*apache_tools.JVM, '-cp', self.libs + '/*', TOOLS + name, *map(str, arguments)]
        return harness.start_program(command, path, self.broker.home), path

    def kill_broker(self):
        self.broker.kill()
        time.sleep(self.chance.uniform(0, 0.5))
        self.broker.start()

    def wait(self, process, path):
        harness.expect_equal('the exit code of ' + path, process.wait(180), 0)


def client_compatibility(programs):
    answer = apache_tools.tool(
        programs.libs, TOOLS + 'ClientCompatibilityTest', '--bootstrap-server', programs.broker.bootstrap, '--topic', 'compatibility',
        '--num-cluster-nodes', 1, '--offsets-for-times-supported', 'true', '--cluster-id-supported', 'true',
        '--expect-record-too-large-exception', 'false', '--create-topics-supported', 'true', '--describe-acls-supported', 'true',
        '--describe-configs-supported', 'true', '--idempotent-producer-supported', 'true')
    expect('SUCCESS' in answer, 'it said %s', answer[-2000:])


def verifiable_clients(programs):
    programs.create('verified', 3)
    bootstrap = ('--bootstrap-server', programs.broker.bootstrap, '--topic', 'verified')
    consumer, read = programs.start('verifiable-consumer.log', 'VerifiableConsumer', *bootstrap, '--group-id', 'verified', '--verbose',
                                    '--reset-policy', 'earliest', '--max-messages', MESSAGES)
    # Of itself it does not retry, and what is under way when the broker dies would fail.
    retrying = apache_tools.write_properties(os.path.join(programs.broker.home, 'retrying.properties'), {'retries': 0x7fffffff})
    producer, sent = programs.start('verifiable-producer.log', 'VerifiableProducer', *bootstrap, '--max-messages', MESSAGES,
                                    '--throughput', MESSAGES // 8, '--acks', '-1', '--repeating-keys', 50, '--command-config', retrying)
    for count in (MESSAGES // 8, MESSAGES // 2):
        harness.wait_until(f'{count} acknowledgements', lambda count=count: len(acknowledgements(sent)) >= count)
        programs.kill_broker()
    programs.wait(producer, sent)
    programs.wait(consumer, read)
    acked = {(e['partition'], e['offset']): e['value'] for e in acknowledgements(sent)}
    records = [e for e in lines_of(read) if e.get('name') == 'record_data']
    got = {(e['partition'], e['offset']): e['value'] for e in records}
    expect(len(acked) == MESSAGES, '%d of %d messages were acknowledged', len(acked), MESSAGES)
    lost = {place: value for place, value in acked.items() if got.get(place) != value}
    expect(not lost, '%d acknowledged values are not where they were said to be: %s', len(lost), sorted(lost.items())[:3])
    for partition in range(3):
        values = [int(value) for (at, _), value in sorted(got.items()) if at == partition]
        expect(values == sorted(values), 'partition %d is out of order', partition)


def transactional_copier(programs):
    for topic in ('original', 'copy'):
        programs.create(topic, COPY_PARTITIONS)
    bootstrap = programs.broker.bootstrap
    producer, sent = programs.start('seed.log', 'VerifiableProducer', '--bootstrap-server', bootstrap, '--topic', 'original',
                                    '--max-messages', COPIED, '--throughput', -1, '--acks', '-1')
    programs.wait(producer, sent)
    originals = {(e['partition'], e['value']) for e in acknowledgements(sent)}
    left = {partition: sum(at == partition for at, _ in originals) for partition in range(COPY_PARTITIONS)}

    def start(partition):
        return programs.start('copier-%d.log' % partition, 'TransactionalMessageCopier', '--broker-list', bootstrap, '--input-topic',
                              'original', '--input-partition', partition, '--output-topic', 'copy', '--max-messages', left[partition],
                              '--consumer-group', 'copiers', '--transaction-size', 50, '--transactional-id', 'copier-%d' % partition,
                              '--transaction-timeout', 15000, '--enable-random-aborts', '--use-group-metadata')

    copiers = {partition: start(partition) for partition in left}
    for number in range(KILLS):
        time.sleep(programs.chance.uniform(2, 4))
        victim = programs.chance.choice(list(left))
        if number % 2:
            programs.kill_broker()
        elif copiers[victim][0].poll() is None:
            harness.end_program(copiers[victim][0])
            copiers[victim] = start(victim)
    for copier in copiers.values():
        programs.wait(*copier)
    out = apache_tools.tool(programs.libs, TOOLS + 'consumer.ConsoleConsumer', '--bootstrap-server', bootstrap, '--topic', 'copy',
                            '--from-beginning', '--isolation-level', 'read_committed', '--timeout-ms', 8000, '--formatter-property',
                            'print.partition=true')
    copies = [tuple(line.split('\t')) for line in out.splitlines() if line.startswith('Partition:')]
    copies = [(int(partition[len('Partition:'):]), value) for partition, value in copies]
    expect(len(copies) == len(set(copies)), '%d copies are double', len(copies) - len(set(copies)))
    expect(set(copies) == originals, '%d messages are not copied, %d copies have no original', len(originals - set(copies)),
         len(set(copies) - originals))


def main():
    programs = Programs(harness.prepare_kind())
    with programs.broker.started():
        return harness.run_cases((client_compatibility, verifiable_clients, transactional_copier), programs)


if __name__ == '__main__':
    harness.run(main)
