"""Clients at work on a cluster (clients/work.py), and what they have to say of it."""
import functools
import os
import statistics
import subprocess
import sys
import threading
import time

from cluster import HOME, ROOT, harness
from waiting import poll

CLIENTS = os.path.join(os.path.dirname(os.path.abspath(__file__)), 'clients')
PARTITIONS = 6
PATIENCE_SECONDS = 60


def in_shell(script):
    """What a command of tests/lib prints."""
    done = subprocess.run(['bash', '-ec', script], cwd=ROOT, check=True, stdout=subprocess.PIPE, text=True, timeout=900)
    return done.stdout.strip()


@functools.lru_cache(maxsize=None)
def confluent():
    return [sys.executable, os.path.join(CLIENTS, 'confluent.py')]  # ./dev cluster runs this with its library


@functools.lru_cache(maxsize=None)
def kafka_python():
    python = in_shell('source tests/lib/venv.sh; venv kafka-python-3.0.13 kafka-python==3.0.13; echo "$python"')
    return [python, os.path.join(CLIENTS, 'kafka_python.py')]


@functools.lru_cache(maxsize=None)
def java():
    libs = in_shell(f'tests/lib/jars.sh kafka-clients-{harness.RELEASE} org.apache.kafka:kafka-clients:{harness.RELEASE} org.slf4j:slf4j-simple:1.7.36')
    classes, source = os.path.join(HOME, 'classes'), os.path.join(CLIENTS, 'JavaClient.java')
    subprocess.run(['javac', '-nowarn', '-cp', libs + '/*', '-d', classes, source], check=True, timeout=120)
    return [*harness.QUICK_JVM, '-Xmx256m', '-Dorg.slf4j.simpleLogger.defaultLogLevel=error', '-cp', '%s/*:%s' % (libs, classes), 'JavaClient']


LIBRARIES = {'confluent-kafka': confluent, 'kafka-python': kafka_python, 'kafka-clients': java}
COPIERS = ('confluent-kafka', 'kafka-clients')


class Log:
    """A topic as a consumer group gets it.  A record's number is the next of its partition: none is missing, doubled or out of order."""

    def __init__(self):
        self.next, self.last_offset = {}, {}
        self.lost = self.doubled = 0

    def fault(self, partition, offset, number):
        if offset <= self.last_offset.get(partition, -1):
            return None  # read again, after a rebalance
        expected = self.next.get(partition, 0)
        self.lost += max(0, number - expected)
        self.doubled += number < expected
        self.next[partition], self.last_offset[partition] = max(expected, number + 1), offset
        return None if number == expected else 'partition %d has %d at offset %d, where %d is next' % (partition, number, offset, expected)

    def count(self):
        return sum(self.next.values())


class Pauses:
    """The longest time between two events of a kind."""

    def __init__(self):
        self.last, self.longest = {}, {}

    def note(self, kind):
        now = time.monotonic()
        self.longest[kind] = max(self.longest.get(kind, 0), now - self.last.get(kind, now))
        self.last[kind] = now

    def forget(self):
        now = time.monotonic()
        self.longest = {}
        self.last = dict.fromkeys(self.last, now)

    def of(self, kind):
        """That which has not ended counts, too."""
        return max(self.longest.get(kind, 0), time.monotonic() - self.last[kind]) if kind in self.last else 0


class Traffic:
    """The client of one library, in a process of its own."""

    def __init__(self, cluster, library, rate):
        self.library, self.topic = library, 'numbers-' + library
        self.logs = {self.topic: Log()}
        if library in COPIERS:
            self.logs[self.topic + '-copies'] = Log()
        self.pauses, self.failures, self.sent, self.acknowledged = Pauses(), [], None, 0
        for topic in self.logs:
            cluster.create_topic(topic, PARTITIONS)
        command = [*LIBRARIES[library](), cluster.bootstrap, self.topic, str(PARTITIONS), str(rate)]
        with open(os.path.join(HOME, library + '.log'), 'wb') as log:
            self.process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=log, text=True, start_new_session=True)
        harness.STARTED.append(self.process)
        self.reader = threading.Thread(target=self.listen)
        self.reader.start()

    def listen(self):
        for line in self.process.stdout:
            kind, _, rest = line.rstrip('\n').partition(' ')
            if kind == 'acked':
                self.acknowledged += 1
                self.pauses.note(int(rest))
            elif kind == 'read':
                topic, *place = rest.split(' ')
                self.pauses.note(topic)
                fault = self.logs[topic].fault(*map(int, place))
                if fault:
                    self.failures.append('%s: %s' % (topic, fault))
            elif kind == 'sent':
                self.sent = int(rest)
            else:
                self.failures.append('%s: %s' % (self.library, rest))

    def is_at_work(self):
        return all(log.count() > 0 for log in self.logs.values())

    def pause(self):
        """Of acknowledgements: the median of the partitions, and the longest."""
        all_of_them = [self.pauses.of(partition) for partition in range(PARTITIONS)]
        return statistics.median(all_of_them), max(all_of_them)

    def copying_pause(self):
        return self.pauses.of(self.topic + '-copies')

    def catch_up(self):
        """Waits until all that is acknowledged by now has been read and copied."""
        acknowledged = self.acknowledged
        self.wait_for(lambda: all(log.count() >= acknowledged for log in self.logs.values()))
        for topic, log in self.logs.items():
            if log.count() < acknowledged:
                self.failures.append('%s: %d acknowledged, %d read' % (topic, acknowledged, log.count()))

    def lost(self):
        return sum(log.lost for log in self.logs.values())

    def doubled(self):
        return sum(log.doubled for log in self.logs.values())

    def finish(self):
        """What is wrong, when everything that was sent has been read and copied."""
        self.tell('\n')
        self.wait_for(lambda: self.sent is not None)
        self.wait_for(lambda: all(log.count() == self.sent for log in self.logs.values()))
        self.process.stdin.close()
        try:
            self.process.wait(PATIENCE_SECONDS)
        except subprocess.TimeoutExpired:
            self.failures.append('%s does not end' % self.library)
            harness.end_program(self.process)
        self.reader.join()
        counts = {topic: log.count() for topic, log in self.logs.items()}
        if self.sent is None or set(counts.values()) != {self.sent}:
            self.failures.append('%s: %s acknowledged, read: %s' % (self.library, self.sent, counts))
        return self.failures

    def tell(self, text):
        try:
            self.process.stdin.write(text)
            self.process.stdin.flush()
        except BrokenPipeError:
            self.failures.append('%s has ended; see %s.log' % (self.library, self.library))

    def wait_for(self, condition):
        poll(lambda: condition() or self.process.poll() is not None, PATIENCE_SECONDS, 0.02)
