"""The findings on unchanged clients: each bug gets its finding, and correct applications get none."""
import json
import os
import shlex
import subprocess
import sys
from pathlib import Path
from typing import Any

import harness
from story import expect

HERE = Path(__file__).parent
SECONDS = 180
NO_DELAY = ['--set', 'group.initial.rebalance.delay.ms=0']
# By application: the kind, and the first and last offset, of each of its findings.
Found = dict[str, list[tuple[str, int | None, int | None]]]
HINTS_ON_ONE_BROKER: Found = {
    'rd_not_idempotent': [('written_twice', 1, 1)],
    'python_not_idempotent': [('written_twice', 1, 1)],
    'starts_at_the_end': [('started_at_end', 0, 2)],
    'commits_too_high': [('commit_beyond_fetched', 3, 3)],
    'commits_too_low': [('commit_too_low', 2, 2)],
    'python_commits_too_low': [('commit_too_low', 2, 2)],
    'never_commits': [('open_transaction', 0, 0)],
    'never_closes': [('member_not_left', None, None)],
    'provokes_errors': [('not_sent_again', 0, 0)] * 2,
}
CORRECT = ['idempotent', 'aborts', 'static_member', 'reads_a_transaction', 'old_consumer', 'repeats_itself', 'stops_early', 'rd_stops_early',
           'python_stops_early', 'is_reset_by_an_admin', 'reads_before_an_abort', 'starts_behind_an_abort', 'starts_behind_deleted_records',
           'starts_in_a_new_topic', 'seeks_to_the_end', 'closes_after_it_is_expelled']


def applications(*names: str) -> str:
    return shlex.join([sys.executable, str(HERE / 'applications.py'), *names])


def execute(script: str, *options: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run([harness.Odradek.program, 'run', *NO_DELAY, *options, '--', 'bash', '-ec', script], capture_output=True, text=True,
                          env={**os.environ, 'ODRADEK': harness.Odradek.program}, timeout=SECONDS, check=False)


def run(script: str, *options: str) -> dict[str, Any]:
    """Returns the report that the run or its script prints."""
    done = execute(script, *options)
    expect(done.returncode == 0, '%s ends with %d: %s', script, done.returncode, done.stderr)
    return dict(json.loads(done.stdout))


def found_in(report: dict[str, Any], *, certain: bool = False) -> Found:
    found: Found = {}
    for finding in report['findings']:
        if finding['certain_loss'] == certain:
            found.setdefault(finding['client_id'], []).append((finding['kind'], finding['first_offset'], finding['last_offset']))
    return found


def expect_only_hints(report: dict[str, Any], wanted: Found) -> None:
    expect(found_in(report) == wanted and not found_in(report, certain=True), 'the findings are %s', json.dumps(report['findings'], indent=1))


def hints() -> None:
    expect_only_hints(run(applications(*HINTS_ON_ONE_BROKER, *CORRECT), '--report=json'), HINTS_ON_ONE_BROKER)


def losses() -> None:
    """Leaders move, so each retry goes to the other broker."""
    lossy, doubtful = {'python_without_retries'}, {'retries_by_hand', 'dies_before_its_retry'}
    script = applications(*lossy, *doubtful, 'python_with_retries', 'rd_with_retries', 'rd_without_retries')
    report = run(script, '--brokers', '2', '--report=json')
    expect(set(found_in(report, certain=True)) == lossy and set(found_in(report)) - lossy <= doubtful and 'retries_by_hand' in found_in(report),
           'the findings are %s', json.dumps(report['findings'], indent=1))


def a_loss_fails_chaos() -> None:
    """Neither application asserts anything."""
    chaos = ['--chaos', '--chaos-events', 'leader-change', '--chaos-seed', '1', '--chaos-rounds', '3', '--no-chaos-explain']
    done = execute(applications('sends_many_without_retries'), *chaos)
    expect(done.returncode == 1 and 'loss: Client sends_many_without_retries got NOT_LEADER' in done.stderr, 'it ends with %d: %s', done.returncode, done.stderr)
    done = execute(applications('sends_many'), *chaos)
    expect(done.returncode == 0 and 'hint:' not in done.stderr, 'the correct one ends with %d: %s', done.returncode, done.stderr)


def findings_of_a_running_cluster() -> None:
    script = f'$ODRADEK report start >&2; {applications("python_without_retries", "rd_with_retries")}; $ODRADEK report -o json'
    report = run(script, '--brokers', '2')
    expect({finding['client_id'] for finding in report['findings']} == set(found_in(report, certain=True)) == {'python_without_retries'},
           'the findings are %s', report['findings'])


def findings_of_a_killed_broker() -> None:
    """The command starts a broker of its own, as a fixture does."""
    address = f'127.0.0.1:{harness.free_ports(1)[0]}'
    script = f'''unset ODRADEK_HTTP ODRADEK_HTTP_URLS; export ODRADEK_BOOTSTRAP={address}
        $ODRADEK dev --memory --port {address.partition(":")[2]} {shlex.join(NO_DELAY)} >&2 &
        until $ODRADEK topic list >&2; do sleep 0.1; done
        {applications('never_commits', 'commits_too_low')}
        kill -KILL $!'''
    expect_only_hints(run(script, '--report=json'), {name: HINTS_ON_ONE_BROKER[name] for name in ('never_commits', 'commits_too_low')})


def findings_in_java() -> None:
    script = f'''for client in idempotent not_idempotent; do
          $ODRADEK fault add produce --client $client --times 1 --error NOT_LEADER_OR_FOLLOWER >&2
          $ODRADEK fault add produce --client $client --times 1 --after-append --drop-connection >&2
        done
        set -f  # the class path has a star
        $JAVA_WITH_KAFKA {shlex.quote(str(HERE / 'Applications.java'))} >&2'''
    expect_only_hints(run(script, '--report=json', '--set', 'odradek.create.topics=orders:1'), {
        'not_idempotent': [('written_twice', 1, 1)], 'commits_too_low': [('commit_too_low', 3, 3)], 'never_commits': [('open_transaction', 5, 5)]})


STORIES = [hints, losses, a_loss_fails_chaos, findings_of_a_running_cluster, findings_of_a_killed_broker, findings_in_java]
