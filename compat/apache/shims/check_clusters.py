"""The tools that matter on a cluster, against Apache's own: the same command lines on a cluster of three each, the same output.

"""
import os
import re
import subprocess
import time
from typing import List, Tuple

import cases
import cluster_cases
import harness
import tool_jvm
from check_shims import Case, Outcome, difference, run_line

HOME = os.path.join(harness.ROOT, 'build', 'compat', 'shims')
PATIENCE_SECONDS = 20


def find(pattern: str, text: str) -> str:
    match = re.search(pattern, text, re.M)
    if match is None:
        raise harness.BrokerError('no %s in: %s' % (pattern, text))
    return match.group(1)


class Cluster:
    """Three nodes, a broker of its own with two log directories, and two whose quorum is to grow."""
    program = harness.Odradek.program

    def __init__(self, name: str) -> None:
        self.home = os.path.join(HOME, name)
        self.alone = harness.Odradek(self.home, {
            'log.dirs': '%s/one,%s/two' % (self.home, self.home), 'odradek.durability': 'relaxed', 'odradek.cluster.id': harness.CLUSTER_ID})
        self.port, self.with_acls, self.log = self.alone.port, self, os.path.join(self.home, 'cluster.log')
        pair = harness.Cluster(harness.Odradek, self.home + '-members', {'odradek.durability': 'relaxed'}, dict.fromkeys((1, 2), harness.BOTH), 'added')
        self.members = list(pair.nodes.values())
        self.folder = os.path.join(self.home, 'cases')
        os.makedirs(self.folder)

    def start(self) -> None:
        self.alone.start()
        for member in self.members:
            if isinstance(member, harness.Odradek):
                member.storage_verb = 'kafka-storage'
            member.start()
        with open(os.path.join(self.members[1].data, 'meta.properties')) as file:
            self.directory_id = find(r'^directory\.id=(.*)$', file.read())
        _, servers = harness.start_development_cluster(['3', '--controllers', '1', '--memory'], self.log, self.home)
        self.bootstrap: str = servers.split(',')[0]
        described = run_line([self.program, 'kafka-metadata-quorum'], ['--bootstrap-server', self.bootstrap, 'describe', '--status'], '')
        self.controller = find(r'CONTROLLER://([^"]+)', described.stdout)
        for name, text in cluster_cases.FILES.items():
            with open(os.path.join(self.folder, name), 'w') as file:
                file.write(self.filled(text))

    def filled(self, text: str) -> str:
        values = {'{b}': self.bootstrap, '{p}': self.bootstrap.split(':')[1], '{c}': self.controller, '{l}': self.alone.bootstrap, '{d}': self.folder,
                  '{q}': self.members[0].bootstrap, '{add}': self.members[1].config, '{id}': self.directory_id, '{one}': self.home + '/one', '{two}': self.home + '/two'}
        for name, value in values.items():
            text = text.replace(name, value)
        return text

    def ours(self, line: str) -> 'subprocess.CompletedProcess[str]':
        case = Case(0, self.filled(line))
        return run_line([self.program, case.tool], case.arguments, case.stdin)

    def outcome(self, out: str, err: str, code: int) -> Outcome:
        def equalled(text: str) -> str:
            for value, name in ((self.controller, 'CONTROLLER'), (self.bootstrap, 'BROKER'), (self.directory_id, 'ID')):
                text = text.replace(value, name)
            text = re.sub(r'[\d.]+ (records/sec|MB/sec|ms)', r'N \1', text)
            text = re.sub(r'ms ago +', 'ms ago ', text)
            text = re.sub(r'^(ClusterId: +|Cluster ID: ).*$', r'\1ID', text, flags=re.M)
            text = re.sub(r'^(\d+ +\t[\w-]{2,22}\t)\d+ +\t(.* ms ago)', r'\1END\t\2', text, flags=re.M)
            # Of the lines of the consumer's figures, how much was read is the same.
            text = re.sub(r'^(\d{4}-.*?, ){1,2}(0, )?([\d.]+), [\d.]+, (\d+), .*$', r'TIME, \3 MB, \4', text, flags=re.M)
            # What is proposed begins at a random broker.
            head, found, proposal = text.partition('Proposed partition reassignment configuration\n')
            return head + found + re.sub(r'"replicas":\[([\d,]+)\]', lambda match: '"replicas":[%s]' % ','.join(sorted(match.group(1).split(','))), proposal)
        return Outcome(equalled(out), equalled(err), code, self)


def prepare(clusters: List[Cluster], line: str) -> None:
    """`do` and `until`."""
    verb, _, line = line.partition(' ')
    line, _, pattern = line.partition(' => ')
    for cluster in clusters:
        deadline = time.monotonic() + PATIENCE_SECONDS
        while True:
            done = cluster.ours(line)
            if verb == 'until' and re.search(pattern, done.stdout):
                break
            if verb == 'do' and done.returncode == 0:
                break
            if verb == 'do' or time.monotonic() > deadline:
                raise harness.BrokerError('%s: %s%s' % (cluster.filled(line), done.stdout, done.stderr))
            time.sleep(0.02)


def compare(clusters: List[Cluster], jvm: tool_jvm.ToolJvm, line: str) -> str:
    """What is not the same; nothing if all is."""
    theirs, mine = clusters
    case = Case(0, theirs.filled(line))
    done = jvm.run(cases.CLASSES[case.tool], *case.arguments)
    apache = theirs.outcome(done.out, done.err, done.code)
    done = mine.ours(line)
    return difference(case, apache, mine.outcome(done.stdout, done.stderr, done.returncode))


def compare_cases() -> Tuple[int, int]:
    """(passed, failed)."""
    clusters = [Cluster('cluster-for-apache'), Cluster('cluster-for-ours')]
    jvm = tool_jvm.ToolJvm(os.path.join(HOME, 'cluster-tools'))
    passed = failed = 0
    start = time.monotonic()
    for cluster in clusters:
        cluster.start()
    for line in cluster_cases.ALL.split('\n'):
        if line.startswith(('do ', 'until ')):
            prepare(clusters, line)
        elif line:
            wrong = compare(clusters, jvm, line)
            passed, failed = passed + (not wrong), failed + bool(wrong)
            if wrong:
                print('FAILED %s\n  %s' % (line, wrong), flush=True)
    print('%d cases on clusters: %.1f s' % (passed + failed, time.monotonic() - start), flush=True)
    return passed, failed
