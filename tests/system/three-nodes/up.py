"""`odradek up`: a cluster for development, as its user types it."""
import os
import re
import signal
import subprocess
import time

from cluster import HOME, PATIENCE_SECONDS, harness, report
from harness import expect_equal, wait_until

TOPIC = 'greetings'


class LocalCluster:
    def __init__(self, name, nodes):
        self.home, self.nodes, self.runs = os.path.join(HOME, name), nodes, 0
        harness.claim_empty(self.home)

    def start(self):
        self.runs += 1
        log = os.path.join(self.home, '%d.log' % self.runs)
        self.process, self.bootstrap = harness.start_development_cluster([str(self.nodes)], log, self.home)

    def run(self, *arguments, text='', code=0):
        done = harness.odradek(*arguments, text=text, code=code, seconds=PATIENCE_SECONDS)
        return done.stdout + done.stderr

    def command(self, verb, node, code=0):
        return self.run('up', verb, node, '--port', self.bootstrap.split(',', maxsplit=1)[0].rpartition(':')[2], code=code)

    def send(self, text):
        self.run('produce', TOPIC, '-b', self.bootstrap, text=text + '\n')

    def records(self):
        return self.run('consume', TOPIC, '-b', self.bootstrap, '-o', 'start', '-e').splitlines()

    def end(self, signal_number):
        """The seconds until it and its nodes have ended."""
        begun = time.monotonic()
        group = self.run_ids()
        self.process.send_signal(signal_number)
        code = self.process.wait(PATIENCE_SECONDS)
        if code not in (0, -signal.SIGKILL):
            raise harness.BrokerError('`odradek up` ended with %d' % code)
        wait_until('the nodes end with `odradek up`', lambda: not any(os.path.exists('/proc/%d' % node) for node in group), PATIENCE_SECONDS)
        return time.monotonic() - begun

    def run_ids(self):
        with open('/proc/%d/task/%d/children' % (self.process.pid, self.process.pid), encoding='ascii') as children:
            return [int(word) for word in children.read().split()]


def development_cluster():
    """`odradek up 3`: soon there, nodes fail by command, the data are kept, and no node outlives it."""
    cluster = LocalCluster('up', 3)
    begun = time.monotonic()
    cluster.start()
    cluster.run('topic', 'create', TOPIC, '-r', '3', '-c', 'min.insync.replicas=2', '-b', cluster.bootstrap)
    cluster.send('one')
    report('the first record with three copies', time.monotonic() - begun)
    for verb in ('kill', 'start', 'pause', 'start', 'stop'):
        print('  ' + cluster.command(verb, 2).strip(), flush=True)
    cluster.command('start', 1, code=1)  # it runs
    cluster.command('kill', 9, code=1)  # it is not there
    cluster.send('two')
    cluster.command('start', 2)
    report('Ctrl-C stops all', cluster.end(signal.SIGINT))
    cluster.start()
    expect_equal('the records', cluster.records(), ['one', 'two'])
    report('kill -9 of `up` ends its nodes', cluster.end(signal.SIGKILL))


def moves():
    """Replicas and leaders go where `odradek cluster` sends them, and what is missing is told."""
    cluster = LocalCluster('moves', 4)
    cluster.start()
    where = ('-b', cluster.bootstrap)
    cluster.run('topic', 'create', TOPIC, '-p', '4', '-r', '1', *where)
    cluster.send('one')
    cluster.run('cluster', 'move', TOPIC, '--to', '1,2,3', '--replicas', '3', *where)
    expect(cluster, '0          1       1,2,3 ')
    cluster.run('cluster', 'drain', '2', *where)
    expect(cluster, '0          1       1,4,3 ')
    cluster.run('cluster', 'elect', TOPIC, *where)
    refusal = cluster.run('cluster', 'move', TOPIC, '--replicas', '5', *where, code=1)
    harness.expect('5 replicas need as many brokers, not 4' in refusal, refusal)
    cluster.command('kill', 4)
    expect(cluster, 'under-replicated')
    cluster.command('start', 4)
    expect_equal('the records', cluster.records(), ['one'])
    cluster.end(signal.SIGINT)


def lost_broker():
    """Commands that were told of one broker only go on when it dies, which leads their partition and coordinates their group, too."""
    cluster = LocalCluster('lost', 3)
    cluster.start()
    cluster.run('topic', 'create', 'other', '-b', cluster.bootstrap)
    cluster.run('consume', 'other', '-g', 'readers', '-e', '-b', cluster.bootstrap)
    coordinator = int(re.search(r'coordinator (\d)', cluster.run('group', 'describe', 'readers', '-b', cluster.bootstrap)).group(1))
    replicas = ':'.join(str((coordinator + step - 1) % 3 + 1) for step in range(3))
    cluster.run('kafka-topics', '--bootstrap-server', cluster.bootstrap, '--create', '--topic', TOPIC, '--replica-assignment', replicas)
    cluster.send('one')
    where = ('--bootstrap-server', cluster.bootstrap.split(',')[coordinator - 1])

    def run(*arguments):
        return subprocess.Popen([harness.Odradek.program, *arguments, *where], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)

    producer = run('produce', TOPIC)
    consumers = [run('consume', TOPIC, '-o', 'start', '-n', '3'), run('consume', TOPIC, '-g', 'readers', '-o', 'start', '-n', '3'),
                 run('kafka-console-consumer', '--topic', TOPIC, '--from-beginning', '--max-messages', '3')]

    def pass_on(text):
        producer.stdin.write(text + '\n')
        producer.stdin.flush()
        for consumer in consumers:
            while (line := consumer.stdout.readline().strip()) != text:
                if not line:
                    raise harness.BrokerError('"%s" does not arrive: %s' % (text, ' '.join(consumer.args)))

    pass_on('two')
    cluster.command('kill', coordinator)
    begun = time.monotonic()
    pass_on('three')
    report('the next record arrives', time.monotonic() - begun)
    for process in (producer, *consumers):
        process.stdin.close()
        if process.wait(PATIENCE_SECONDS) != 0:
            raise harness.BrokerError('%s ended with %d' % (' '.join(process.args), process.returncode))
    # Whichever controller is named, the active one is asked.
    quorum = cluster.run('kafka-metadata-quorum', '--bootstrap-server', cluster.bootstrap, 'describe', '--status')
    for number, address in enumerate(re.findall(r'CONTROLLER://([^"]+)', quorum)):
        if number != coordinator - 1:
            cluster.run('kafka-configs', '--bootstrap-controller', address, '--alter', '--topic', TOPIC, '--add-config', 'retention.ms=1000000')
    cluster.end(signal.SIGINT)


def expect(cluster, text):
    """In the description of the topic, soon."""
    wait_until(text, lambda: cluster.run('topic', 'describe', TOPIC, '-b', cluster.bootstrap), PATIENCE_SECONDS, lambda told: text in told)
