"""A standalone Connect worker with a file source and a file sink, while the broker is killed with -9 and started again.

Every line of the source file must come to the sink's file, in order of first appearance; doubles are allowed, since the sink
promises at least once.  The closing line is `N passed, N failed`, a line each.
"""
import os

import apache_tools
import harness

HOME = os.path.join(harness.ROOT, 'build', 'compat', 'connect')
CONNECT_RELEASE = '4.3.1'  # of the worker and the file connectors alike: those of one release do not load in the next
LINES = 3000
STRING = 'org.apache.kafka.connect.storage.StringConverter'


def append(path, numbers):
    with open(path, 'a') as file:
        file.writelines('line %d of a file\n' % number for number in numbers)


def lines_of(path):
    try:
        with open(path) as file:
            return file.read().splitlines()
    except FileNotFoundError:
        return []


def wait_for(path, count, worker):
    harness.wait_until(f'{count} lines in {path}', lambda: len(set(lines_of(path))) >= count or worker.poll() is not None, 120)
    harness.expect_equal('the exit code of the worker', worker.poll(), None)


def start_worker(broker, libs, source, sink):
    home = broker.home
    port, = harness.free_ports(1)
    configs = [
        apache_tools.write_properties(os.path.join(home, 'worker.properties'), {
            'bootstrap.servers': broker.bootstrap, 'key.converter': STRING, 'value.converter': STRING,
            'plugin.discovery': 'service_load', 'offset.storage.file.filename': os.path.join(home, 'offsets'),
            'offset.flush.interval.ms': 1000, 'listeners': 'http://127.0.0.1:%d' % port}),
        apache_tools.write_properties(os.path.join(home, 'source.properties'), {
            'name': 'source', 'connector.class': 'FileStreamSource', 'tasks.max': 1, 'file': source, 'topic': 'lines'}),
        apache_tools.write_properties(os.path.join(home, 'sink.properties'), {
            'name': 'sink', 'connector.class': 'FileStreamSink', 'tasks.max': 1, 'file': sink, 'topics': 'lines',
            'consumer.override.auto.offset.reset': 'earliest'})]
    return apache_tools.program(libs, home, 'org.apache.kafka.connect.cli.ConnectStandalone', *configs)


def main():
    kind = harness.prepare_kind()
    artifacts = ['org.apache.kafka:%s:%s' % (name, CONNECT_RELEASE) for name in ('connect-runtime', 'connect-file', 'kafka-tools')]
    libs = apache_tools.jars('connect-' + CONNECT_RELEASE, *artifacts, 'org.slf4j:slf4j-simple:1.7.36')
    broker = kind(os.path.join(HOME, kind.name))
    source, sink = os.path.join(broker.home, 'source.txt'), os.path.join(broker.home, 'sink.txt')
    with broker.started():
        apache_tools.create_topic(libs, broker.bootstrap, 'lines', 1)
        append(source, range(LINES // 2))
        worker = start_worker(broker, libs, source, sink)
        wait_for(sink, LINES // 2, worker)
        append(source, range(LINES // 2, LINES))
        broker.kill()
        broker.start()
        wait_for(sink, LINES, worker)
        harness.end_program(worker)
    first_seen = list(dict.fromkeys(lines_of(sink)))
    expected = lines_of(source)
    failed = sum(got != wanted for got, wanted in zip(first_seen, expected)) + abs(len(first_seen) - len(expected))
    print('%d passed, %d failed' % (len(expected) - failed, failed))
    return 1 if failed else 0


harness.run(main)
