#!/usr/bin/env python3
"""check_metrics.py PROMTOOL HOME [--java]: a broker is used for a while, then looked at through its HTTP port.  So are three, of which one is killed.

Every metric that the dashboard or an alert of docs/operate names must be there, with its labels; promtool must find nothing
to say.  The manual's tables of metrics and properties must be current.  The closing line is `N passed, N failed`.
"""
import os
import re
import signal
import sys
from pathlib import Path

import client_telemetry
import harness
import probes
import queries
import reference_tables
import wide_cluster
from harness import expect, odradek, run_program, wait_until
from monitored import Monitored, parse


class Port:
    def __init__(self, port):
        self.base = 'http://127.0.0.1:%d' % port

    def get(self, path, *options):
        """(status, body), by curl."""
        body, status = run_program('curl', '-sS', '--max-time', '10', '-w', '\n%{http_code}', *options, self.base + path).stdout.rsplit('\n', 1)
        return int(status), body


def use(bootstrap):
    """Records, a group that is behind, and a request that is refused."""
    odradek('topic', 'create', 'tweets', '-p', '2', '-b', bootstrap)
    odradek('produce', 'tweets', '-b', bootstrap, text='one\ntwo\nthree\n')
    odradek('consume', 'tweets', '-g', 'readers', '--from-beginning', '-n', '2', '-b', bootstrap)
    odradek('produce', 'tweets', '-b', bootstrap, text='four\nfive\n')
    expect(odradek('topic', 'create', 'no/name', '-b', bootstrap, code=None).returncode, 'a topic named no/name was created')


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
    number, commit = re.match(r'odradek (\S+) .*commit (\S+)\)', odradek('version').stdout).groups()
    expect('odradek_build_info{version="%s",commit="%s"} 1' % (number, commit) in page, 'no odradek_build_info of %s, %s' % (number, commit))
    lag = sum(int(value) for value in re.findall(r'^kafka_consumergroup_lag\{consumergroup="readers".*\} (\d+)$', page, re.M))
    expect(lag == 3, 'the group is %d behind, not 3' % lag)


def check_format(promtool, pages):
    for page in pages:
        done = run_program(promtool, 'check', 'metrics', text=page)
        expect(not (done.stdout + done.stderr).strip(), done)


class Cluster(Monitored):
    """Three brokers, the first of which is the controller, too."""

    def __init__(self, home):
        properties = {'replica.lag.time.max.ms': 500, 'odradek.durability': 'relaxed', 'odradek.cluster.id': harness.CLUSTER_ID}
        super().__init__(harness.Odradek, os.path.join(home, 'cluster'), properties, {1: harness.BOTH, 2: 'broker', 3: 'broker'})

    def wait_for(self, numbers, **wanted):
        """For the sums over these nodes. Names without what they all begin with; a value, or the least one: (value,)."""
        def sums():
            samples = [(name, value) for number in numbers for name, found in parse(self.page(number)).items() for _, value in found]
            return {end: sum(values) for end in wanted if (values := [value for name, value in samples if name.endswith('_' + end)])}
        wait_until(f'nodes {numbers} have {wanted}', sums, 15, lambda found: all(
            name in found and (found[name] >= value[0] if isinstance(value, tuple) else found[name] == value) for name, value in wanted.items()))


def check_cluster(cluster):
    first, _, third = cluster.nodes.values()
    for node in cluster.nodes.values():
        node.start()
    odradek('topic', 'create', 'copied', '-p', '3', '-r', '3', '-c', 'min.insync.replicas=2', '-b', first.bootstrap)
    odradek('produce', 'copied', '-b', first.bootstrap, text='one\ntwo\n')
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
    odradek('produce', 'copied', '-b', first.bootstrap, text='three\nfour\nfive\n', code=None)
    cluster.wait_for([1, 2], isrshrinks_total=(1,), underreplicatedpartitions=(1,))
    os.kill(third.process.pid, signal.SIGCONT)
    cluster.wait_for([1, 2], underreplicatedpartitions=0)


def main():
    promtool, home, *options = sys.argv[1:]
    kafka_port, http_port = harness.free_ports(2)
    harness.end_all_on_signals()
    harness.start_program([harness.Odradek.program, 'dev', '--memory', '--port', str(kafka_port), '--set', 'odradek.http.listener=127.0.0.1:%d' % http_port],
                          os.path.join(home, 'broker.log'), home)
    port, bootstrap = Port(http_port), '127.0.0.1:%d' % kafka_port
    wait_until('the broker in %s is ready' % home, lambda: run_program('curl', '-sf', port.base + '/readyz', code=None).returncode == 0, 10)
    use(bootstrap)
    pages = [port.get('/metrics')[1]]
    telemetry = client_telemetry.Broker(bootstrap, lambda: port.get('/metrics')[1], promtool)
    checks = {
        'health': lambda: check_health(port),
        'counts': lambda: check_counts(pages[0]),
        'wide': lambda: wide_cluster.check_wide_cluster(home, pages),
        'dashboard': lambda: queries.check_dashboard(''.join(pages), promtool, home),
        'alerts': lambda: queries.check_alerts(''.join(pages), promtool),
        'manual': lambda: reference_tables.check_pages(Path(home, 'manual')),
        'cluster': lambda: check_cluster(Cluster(home)),
        'probes': lambda: probes.check_probes(home),
        'promtool': lambda: check_format(promtool, pages),
        'telemetry': lambda: client_telemetry.check_librdkafka(telemetry)}
    if '--java' in options:
        checks['java'] = lambda: client_telemetry.check_java(telemetry)
    return harness.run_cases(checks, names=())


if __name__ == '__main__':
    harness.run(main)
