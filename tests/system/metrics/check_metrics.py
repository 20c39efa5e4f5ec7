#!/usr/bin/env python3
"""check_metrics.py PROMTOOL HOME [--java]: a broker is used for a while, then looked at through its HTTP port.  So are three, of which one is killed.

Every metric that the dashboard or an alert of docs/operate names must be there, with its labels; promtool must find nothing
to say.  The closing line is `N passed, N failed`.
"""
import os
import re
import shutil
import signal
import subprocess
import sys
import time

import client_telemetry
import harness
import probes
import queries
import wide_cluster
from harness import expect

ODRADEK = harness.Odradek.program


def run(*command, text=None):
    done = subprocess.run(command, input=text, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=30)
    return done.returncode, done.stdout


class Port:
    def __init__(self, port):
        self.base = 'http://127.0.0.1:%d' % port

    def get(self, path, *options):
        """(status, body), by curl."""
        code, printed = run('curl', '-sS', '--max-time', '10', '-w', '\n%{http_code}', *options, self.base + path)
        expect(code == 0, 'curl %s: %s' % (path, printed))
        body, status = printed.rsplit('\n', 1)
        return int(status), body


def use(bootstrap):
    """Records, a group that is behind, and a request that is refused."""
    for command, text in (
            (['topic', 'create', 'tweets', '-p', '2'], None),
            (['produce', 'tweets'], 'one\ntwo\nthree\n'),
            (['consume', 'tweets', '-g', 'readers', '--from-beginning', '-n', '2'], None),
            (['produce', 'tweets'], 'four\nfive\n')):
        code, printed = run(ODRADEK, *command, '-b', bootstrap, text=text)
        expect(code == 0, '%s: %s' % (' '.join(command), printed))
    code, _ = run(ODRADEK, 'topic', 'create', 'no/name', '-b', bootstrap)
    expect(code != 0, 'a topic named no/name was created')


def check_health(port):
    expect(port.get('/healthz') == (200, 'ok\n'), 'healthz: %s' % (port.get('/healthz'),))
    expect(port.get('/readyz') == (200, 'ok\n'), 'readyz: %s' % (port.get('/readyz'),))
    expect(port.get('/nothing')[0] == 404, 'a path that is not there')
    expect(port.get('/metrics', '-I')[0] == 200, 'HEAD')
    expect(port.get('/metrics', '-d', 'body')[0] == 405, 'POST')
    expect(port.get('/metrics', '-H', 'X: ' + 'x' * 9000)[0] == 431, 'a head without end')


def check_counts(page):
    for sample in ('kafka_server_brokertopicmetrics_messagesin_total{topic="tweets"} 5',
                   'kafka_consumergroup_lag', 'error="INVALID_TOPIC_EXCEPTION"} 1',
                   'kafka_network_requestmetrics_totaltimems_bucket{request="Produce",le="+Inf"} '):
        expect(sample in page, 'no %s in\n%s' % (sample, page))
    number, commit = re.match(r'odradek (\S+) .*commit (\S+)\)', run(harness.Odradek.program, 'version')[1]).groups()
    expect('odradek_build_info{version="%s",commit="%s"} 1' % (number, commit) in page, 'no odradek_build_info of %s, %s' % (number, commit))
    lag = sum(int(value) for value in re.findall(r'^kafka_consumergroup_lag\{consumergroup="readers".*\} (\d+)$', page, re.M))
    expect(lag == 3, 'the group is %d behind, not 3' % lag)


def check_format(promtool, pages):
    for page in pages:
        code, printed = run(promtool, 'check', 'metrics', text=page)
        expect(code == 0 and not printed.strip(), 'promtool: %s' % printed)


class Cluster(harness.Cluster):
    """Three brokers, the first of which is the controller, too."""

    def __init__(self, home):
        self.http = harness.free_ports(3)
        properties = {'replica.lag.time.max.ms': 500, 'odradek.durability': 'relaxed', 'odradek.cluster.id': harness.CLUSTER_ID}
        super().__init__(harness.Odradek, os.path.join(home, 'cluster'), properties, {1: harness.BOTH, 2: 'broker', 3: 'broker'})

    def of_node(self, number, properties):
        return {**properties, 'odradek.http.listener': '127.0.0.1:%d' % self.http[number - 1]}

    def figures(self, *numbers):
        """Of these nodes: name -> the sum of all samples."""
        sums = {}
        for number in numbers:
            for name, value in re.findall(r'^(\w+)(?:\{.*\})? (\S+)$', Port(self.http[number - 1]).get('/metrics')[1], re.M):
                sums[name] = sums.get(name, 0) + float(value)
        return sums

    def wait_for(self, numbers, **wanted):
        """Names without what they all begin with; a value, or the least one: (value,)."""
        give_up = time.monotonic() + 15
        while True:
            figures = self.figures(*numbers)
            found = {name: next((value for long, value in figures.items() if long.endswith('_' + name)), None) for name in wanted}
            if all(found[name] is not None and (found[name] >= value[0] if isinstance(value, tuple) else found[name] == value)
                   for name, value in wanted.items()):
                return
            expect(time.monotonic() < give_up, 'nodes %s: %s, not %s' % (numbers, found, wanted))
            time.sleep(0.05)


def check_cluster(cluster):
    first, _, third = cluster.nodes.values()
    for node in cluster.nodes.values():
        node.start()
    for command, text in ((['topic', 'create', 'copied', '-p', '3', '-r', '3', '-c', 'min.insync.replicas=2'], None), (['produce', 'copied'], 'one\ntwo\n')):
        code, printed = run(ODRADEK, *command, '-b', first.bootstrap, text=text)
        expect(code == 0, printed)
    cluster.wait_for([1, 2, 3], underreplicatedpartitions=0, atminisrpartitioncount=0, offlinereplicacount=0, reassigningpartitions=0, maxlag=0)
    cluster.wait_for([1], activecontrollercount=1, activebrokercount=3, fencedbrokercount=0, preferredreplicaimbalancecount=0,
                     leaderelectionrateandtimems_count=0, eventqueueoperationsstartedcount=(1,), newactivecontrollerscount=(1,))
    third.kill()
    cluster.wait_for([1, 2], underreplicatedpartitions=3, atminisrpartitioncount=3, underminisrpartitioncount=0)
    cluster.wait_for([1], activebrokercount=2, fencedbrokercount=1, offlinepartitionscount=0, preferredreplicaimbalancecount=1,
                     leaderelectionrateandtimems_count=1, uncleanleaderelections_total=0)
    third.start()
    cluster.wait_for([1, 2], isrexpands_total=3, isrshrinks_total=0, failedisrupdates_total=0, underreplicatedpartitions=0)
    # One that hangs lags behind, and its leaders take it out themselves.
    os.kill(third.process.pid, signal.SIGSTOP)
    run(ODRADEK, 'produce', 'copied', '-b', first.bootstrap, text='three\nfour\nfive\n')
    cluster.wait_for([1, 2], isrshrinks_total=(1,), underreplicatedpartitions=(1,))
    os.kill(third.process.pid, signal.SIGCONT)
    cluster.wait_for([1, 2], underreplicatedpartitions=0)


def main():
    promtool, home, *options = sys.argv[1:]
    kafka_port, http_port = harness.free_ports(2)
    harness.end_all_on_signals()
    log = os.path.join(home, 'broker.log')
    shutil.rmtree(log, ignore_errors=True)
    broker = harness.start_program([ODRADEK, 'dev', '--memory', '--port', str(kafka_port), '--set',
                                    'odradek.http.listener=127.0.0.1:%d' % http_port], log, home)
    port, tally = Port(http_port), harness.Tally()
    try:
        give_up = time.monotonic() + 10
        while run('curl', '-sf', port.base + '/readyz')[0] != 0:
            expect(time.monotonic() < give_up and broker.poll() is None, 'the broker is not ready: see %s' % log)
            time.sleep(0.02)
        use('127.0.0.1:%d' % kafka_port)
        page = port.get('/metrics')[1]
        checks = {'health': lambda: check_health(port), 'counts': lambda: check_counts(page)}
        pages = [page]
        checks['wide'] = lambda: wide_cluster.check_wide_cluster(home, pages)
        checks['dashboard'] = lambda: queries.check_dashboard(''.join(pages), promtool, home)
        checks['alerts'] = lambda: queries.check_alerts(''.join(pages), promtool)
        cluster = Cluster(home)
        checks['cluster'] = lambda: check_cluster(cluster)
        checks['probes'] = lambda: probes.check_probes(home)
        checks['promtool'] = lambda: check_format(promtool, pages)
        telemetry = client_telemetry.Broker('127.0.0.1:%d' % kafka_port, lambda: port.get('/metrics')[1], promtool)
        checks['telemetry'] = lambda: client_telemetry.check_librdkafka(telemetry)
        if '--java' in options:
            checks['java'] = lambda: client_telemetry.check_java(telemetry)
        for name, check in checks.items():
            tally.run(check, name=name)
    finally:
        harness.end_all()
    sys.exit(tally.close())


if __name__ == '__main__':
    main()
