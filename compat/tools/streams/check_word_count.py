"""Apache's WordCountDemo counts words of a text that is written in three parts: before it starts, after the broker was stopped
and started again, and after the demo was.  Each word's last count must be exact: everything was closed cleanly.

With `--protocol streams` it is a streams group (KIP-1071) and runs exactly once, the broker is killed instead of stopped, and Apache's
kafka-streams-groups lists, describes, resets and deletes the group.

The closing line is `N passed, N failed`: one for each word, and for each check of the tool.
"""
import argparse
import collections
import os
import random
import signal

import apache_tools
import harness
from streams_groups_tool import check_idle_group, check_running_group
from waiting import poll

HOME = os.path.join(harness.ROOT, 'build', 'compat', 'streams')
INPUT, OUTPUT = 'streams-plaintext-input', 'streams-wordcount-output'
WORDS = 'thread spool star flat broken knotted laughter leaves staircase lobby house father children outlive'.split()
LINES = 300
APPLICATION = 'word-count'
# Nothing listens at the endpoint: members only tell each other of it.
STREAMS_GROUP = {'group.protocol': 'streams', 'processing.guarantee': 'exactly_once_v2', 'application.server': 'localhost:7070'}
DEMO = 'org.apache.kafka.streams.examples.wordcount.WordCountDemo'


def text(part):
    chosen = random.Random(part)
    return [' '.join(chosen.choices(WORDS, k=6)) for _ in range(LINES)]


class WordCount:
    def __init__(self, broker, libs, properties):
        self.broker, self.libs = broker, libs
        self.expected = collections.Counter()
        self.patience_ms = 3000  # of the reader, for the next record
        self.config = apache_tools.write_properties(os.path.join(broker.home, 'streams.properties'), {
            'bootstrap.servers': broker.bootstrap, 'application.id': APPLICATION, 'state.dir': os.path.join(broker.home, 'state'),
            'commit.interval.ms': 500, 'num.stream.threads': 2,
            'default.key.serde': 'org.apache.kafka.common.serialization.Serdes$StringSerde',
            'default.value.serde': 'org.apache.kafka.common.serialization.Serdes$StringSerde', 'auto.offset.reset': 'earliest',
            **properties})

    def write(self, part):
        lines = text(part)
        for line in lines:
            self.expected.update(line.split())
        # Keys spread the lines. kafka-streams-groups resets a topic only if each partition has an offset.
        apache_tools.tool(self.libs, 'org.apache.kafka.tools.ConsoleProducer', '--bootstrap-server', self.broker.bootstrap,
                          '--topic', INPUT, '--reader-property', 'parse.key=true',
                          stdin=''.join('%d\t%s\n' % numbered for numbered in enumerate(lines)))

    def start(self):
        self.demo = apache_tools.program(self.libs, self.broker.home, DEMO, self.config)

    def stop(self):
        self.demo.send_signal(signal.SIGTERM)
        self.demo.wait(60)

    def counts(self):
        """The last count of each word: what a compacted topic keeps."""
        out = apache_tools.tool(self.libs, 'org.apache.kafka.tools.consumer.ConsoleConsumer', '--bootstrap-server',
                                self.broker.bootstrap, '--topic', OUTPUT, '--from-beginning', '--timeout-ms', self.patience_ms,
                                '--isolation-level', 'read_committed', '--formatter-property', 'print.key=true', '--formatter-property',
                                'value.deserializer=org.apache.kafka.common.serialization.LongDeserializer')
        counts = {word: int(count) for word, count in (line.split('\t') for line in out.splitlines() if '\t' in line)}
        if not counts:  # nothing yet, or on a busy machine the reader gives up before it has begun
            self.patience_ms = min(2 * self.patience_ms, 30000)
        harness.expect_equal('the exit code of the demo', self.demo.poll(), None)
        return counts

    def wait(self):
        return poll(self.counts, 240, fits=lambda counts: counts == dict(self.expected))


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('--protocol', choices=('classic', 'streams'), default='classic', help='group.protocol (classic)')
    is_streams_group = parser.parse_args().protocol == 'streams'
    kind = harness.prepare_kind()
    libs = apache_tools.streams_jars()
    home = os.path.join(HOME + ('-group' if is_streams_group else ''), kind.name)
    broker = kind(home)
    story = WordCount(broker, libs, STREAMS_GROUP if is_streams_group else {})
    checks = {}
    with broker.started():
        apache_tools.create_topic(libs, broker.bootstrap, INPUT, 3)
        apache_tools.create_topic(libs, broker.bootstrap, OUTPUT, 3, 'cleanup.policy=compact')
        story.write(1)
        story.start()
        story.wait()
        if is_streams_group:
            broker.kill()
        else:
            broker.stop()
        broker.start()
        story.write(2)
        story.wait()
        if is_streams_group:
            checks.update(check_running_group(libs, broker.bootstrap, APPLICATION, INPUT))
        story.stop()
        story.write(3)
        story.start()
        counts = story.wait()
        story.stop()
        if is_streams_group:
            checks.update(check_idle_group(libs, broker.bootstrap, APPLICATION, INPUT))
    wrong = {word: (counts.get(word), count) for word, count in story.expected.items() if counts.get(word) != count}
    for word, (got, count) in wrong.items():
        print('%s: %s, and it was written %d times' % (word, got, count))
    untrue = [what for what, holds in checks.items() if not holds]
    for what in untrue:
        print('not true: kafka-streams-groups %s' % what)
    failed = len(wrong) + len(untrue)
    print('%d passed, %d failed' % (len(story.expected) + len(checks) - failed, failed))
    return 1 if failed else 0


harness.run(main)
