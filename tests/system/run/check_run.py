"""`odradek run`, as people and CI use it. Each check has a folder of its own, and must leave no process and no temporary file.

  check_run.py [TEXT...]     all checks, or those with one of these texts in their name
"""
import contextlib
import json
import os
import pty
import re
import select
import shlex
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path

import harness

SECONDS = 60
PAGE = 'docs/develop/run-a-test-suite.md'
CLIENT = 'echo tea | odradek produce orders -X client.id=billing >/dev/null 2>&1'
BARE = 'odradek run --no-require-clients'  # for a command that is no test
# It passes without a broker, as a suite does that skips its tests.
SUITE = f'test -z "$KAFKA_BOOTSTRAP_SERVERS" || {CLIENT}\n'
CHECKS: list[Callable[[], None]] = []
# A test runner whose teardown needs the broker. It prints the signals that it has got.
TEARDOWN = """
import signal, subprocess
stops = {signal.SIGINT, signal.SIGTERM, signal.SIGHUP}
signal.pthread_sigmask(signal.SIG_BLOCK, stops)
print('testing', flush=True)
first = signal.sigwait(stops)
subprocess.run(['odradek', 'topic', 'create', 'teardown'], check=True)
print('cleaned up after', [int(first), *signal.sigpending()], flush=True)
raise SystemExit(5)
"""
NEVER_LEAVES = """
import os, kafka
consumer = kafka.KafkaConsumer('orders', bootstrap_servers=os.environ['ODRADEK_BOOTSTRAP'], group_id='billing', client_id='billing', auto_offset_reset='earliest')
while not consumer.assignment():
    consumer.poll(100)
os._exit(0)
"""


def check(function: Callable[[], None]) -> Callable[[], None]:
    CHECKS.append(function)
    return function


def sh(script: str, code: int = 0) -> str:
    done = subprocess.run(['bash', '-ec', script], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                          timeout=SECONDS, check=False)
    assert done.returncode == code, f'{script}\nends with {done.returncode}:\n{done.stdout}'
    return done.stdout


def start(line: str) -> subprocess.Popen[bytes]:
    """Returns when the command has printed `testing`."""
    Path('log').write_text('')
    process = harness.start_program(['env', '--default-signal', *shlex.split(line)], 'log', '.')
    harness.wait_for_log(process, 'log', 'testing', SECONDS)
    return process


def finish(process: subprocess.Popen[bytes], code: int) -> str:
    assert process.wait(SECONDS) == code, f'it ends with {process.returncode}:\n{Path("log").read_text()}'
    return Path('log').read_text()


def blocks(page: str, language: str) -> list[str]:
    found = re.findall(rf'(?ms)^```{language}\n(.*?)^```', Path(harness.ROOT, page).read_text(encoding='utf-8'))
    assert found, f'{page} has no block of {language}'
    return found


def processes() -> dict[int, int]:
    """The others that work in this check's folder, each with its parent."""
    found = {}
    for entry in Path('/proc').glob('[0-9]*'):
        with contextlib.suppress(OSError):
            if (entry / 'cwd').readlink() == Path.cwd() and int(entry.name) != os.getpid():
                found[int(entry.name)] = int((entry / 'stat').read_text().rpartition(')')[2].split()[1])
    return found


@check
def the_examples_pass() -> None:
    Path('test_orders.py').write_text(blocks(PAGE, 'python run')[0])
    Path('seed').mkdir()
    Path('seed/customers.json').write_text('[{"id": 1}]')
    output = sh('odradek run --brokers 3 --seed ./seed --report -- pytest')
    assert '1 passed' in output and 'kafka-python' in output, output
    Path('summary').write_text('earlier\n')
    output = sh('export GITHUB_STEP_SUMMARY=$PWD/summary\n' + ''.join(blocks(PAGE, 'sh run')))
    assert output.count('1 passed') == 7, output
    assert re.match(r'(?s)earlier\n.*\|.*python', Path('summary').read_text())


@check
def the_test_steps_of_the_workflow_pass() -> None:
    Path('test_orders.py').write_text(blocks(PAGE, 'python run')[0])
    releases, chaos = re.findall(r'(?m)^ +run: (odradek .*)', blocks('docs/develop/ci.md', 'yaml workflow')[0])
    assert sh(f'GITHUB_STEP_SUMMARY=$PWD/summary; export GITHUB_STEP_SUMMARY; {releases}').count('1 passed') == 2
    assert 'kafka-python' in Path('summary').read_text()
    assert sh(chaos).count('1 passed') == 5


@check
def the_exit_code_is_that_of_a_shell() -> None:
    assert sh('odradek run -- sh -c "exit 7"', 7) == ''
    sh("odradek run -- sh -c 'kill -KILL $$'", 137)
    assert 'command not found' in sh('odradek run -- no-such-command', 127)
    assert 'Permission denied' in sh('touch plain; odradek run -- ./plain', 126)


@check
def the_command_has_its_arguments_and_streams() -> None:
    assert sh(f'{BARE} --set num.partitions=2 --schema-registry -- printf "<%s>" "[a,b]" "" --help -- run') == '<[a,b]><><--help><--><run>'
    assert sh(f'echo in | {BARE} -- cat') == 'in\n'
    assert sh(f'{BARE} -- sh -c "yes | head -1"') == 'y\n'
    assert sh(f'{BARE} -- ls /proc/self/fd') == sh('ls /proc/self/fd')
    assert os.listdir() == ['tmp']


@check
def mistakes_run_nothing() -> None:
    for options, code, message in (('--env A={bootstrp}', 2, '{bootstrap}'), ('--env A={ca}', 2, '--secure'), ('--as-version 2.8,9.9', 2, '9.9'),
                                   ('--as-version ""', 2, '4.4'), ('--brokres 2', 2, '--brokers'), ('3', 2, '3'), ('--seed nowhere', 2, 'nowhere'),
                                   ('--set num.partitions=x', 1, 'num.partitions'), ('--strict --set num.partitons=2', 1, 'num.partitions'),
                                   ('--report-file no/where', 1, 'no/where'),
                                   ('--set odradek.durability=fsync --set log.dirs=logs --set odradek.state.dir=state', 2, '--data')):
        assert message in sh(f'odradek run {options} -- touch --time=mtime ran', code), options
    assert 'Client report' not in sh('odradek run --report --set num.partitions=x -- touch ran', 1)
    assert 'behind --' in sh('odradek run touch ran', 2)
    assert not Path('ran').exists()


@check
def warnings_are_shown_after_a_failure() -> None:
    run = 'odradek run --set no.such.property=1'
    assert sh(f'{run} -- sh -c "{CLIENT}"') == ''
    assert 'no.such.property' in sh(f'{run} -- false', 1)
    assert 'no.such.property' in sh(f'{run} --log-level warn --no-require-clients -- true')


@check
def a_failure_says_why_nothing_has_arrived() -> None:
    # The consumer still runs when the command ends, which it does once the consumer has fetched.
    Path('suite.sh').write_text(f'{CLIENT}; odradek consume orders -g billing -o end & '
                                'until odradek group describe billing 2>&1 | grep -q "has skipped 1 record"; do sleep 0.05; done; exit "$1"')
    for options in '', '--brokers 3 --secure', '--as-version 2.8':
        output = sh(f'odradek run {options} -- sh -e suite.sh 7', 7)
        assert re.search(r'(?s)odradek run: topics.*\ntopic orders: 1 record.*\ngroup billing: Stable, 1 member.*has skipped 1 record', output), output
    assert 'topic orders' not in sh('odradek run -- sh -e suite.sh 0')
    assert 'topic orders' in sh('odradek run --brokers 3 -- sh -ec "odradek topic create orders; odradek up kill 1; exit 7"', 7)
    assert 'no summary of topics and groups' in sh('odradek run -- sh -ec "odradek up pause 1; exit 7"', 7)


@check
def commands_reach_these_brokers() -> None:
    Path('seed').mkdir()
    Path('seed/orders.json').write_text('[{"id": 1}]')
    Path('test.sh').write_text("""test "$(odradek consume orders -o start -e)" = '{"id":1}'
        odradek topic delete orders; odradek fault add produce --delay 1ms; odradek reset; odradek topic describe orders
        odradek schema list; odradek fault list --url "$ODRADEK_HTTP_URLS"
        odradek up kill 1; odradek up start 1; odradek topic list -b "$FIRST" """)
    for options in '', '--brokers 3', '--secure':
        sh(f'ODRADEK_USER=other odradek run {options} --seed seed --schema-registry --env FIRST={{host}}:{{port}} -- sh -ex test.sh')
    Path('seed/orders.json').write_text('[{"id": 1},\n{')
    assert re.search('(?s)orders.json.*was not run', sh('odradek run --seed seed -- true', 1))


@check
def secure_gives_clients_their_login() -> None:
    Path('client.py').write_text("""from os import environ as e
import kafka
kafka.KafkaProducer(bootstrap_servers=e['ODRADEK_BOOTSTRAP'], security_protocol=e['PROTOCOL'], ssl_cafile=e['ODRADEK_CA'], sasl_mechanism='PLAIN',
                    sasl_plain_username=e['ODRADEK_USER'], sasl_plain_password=e['ODRADEK_PASSWORD']).send('orders', b'a').get(30)""")
    sh('odradek run --secure --env PROTOCOL={protocol} -- python client.py')
    sh("""odradek run --no-require-clients --secure --brokers 2 -- sh -c 'unset ODRADEK_USER ODRADEK_PASSWORD ODRADEK_CA
          odradek topic list --command-config $ODRADEK_CLIENT_CONFIG' """)


@check
def data_are_kept_if_asked_for() -> None:
    sh('echo kept | odradek run --data data -- odradek produce orders')
    sh('odradek run --data data -- odradek reset', 1)
    assert 'kept' in sh('odradek run --data data -- odradek consume orders -o start -e')


@check
def many_run_at_once() -> None:
    sh(f'for n in 1 2 3 4; do echo 1; echo 1; echo 3; done | xargs -P 12 -I N {BARE} --brokers N -- odradek topic create only-once')


@check
def a_matrix_goes_on_after_a_failure() -> None:
    [port] = harness.free_ports(1)
    output = sh(f"""odradek run --port {port} --as-version 0.11.0,2.8,4.4 -- sh -ec '{CLIENT}
                    test $ODRADEK_RELEASE = $ODRADEK_AS_VERSION; test $ODRADEK_RELEASE != 2.8 || exit 9' """, 9)
    assert re.search(r'\n0.11.0 +passed +0 .*\n2.8 +failed +9 .*\n4.4 +passed +0 .*\n$', output), output


@check
def a_release_without_clients_is_not_tested() -> None:
    Path('suite.sh').write_text(f"""odradek topic create setup; odradek reset; odradek schema list; odradek topic list -X client.id=probe
        test $ODRADEK_RELEASE = 2.8 || {CLIENT}""")
    for option, code in ('--no-require-clients', 0), ('', 1), ('--require-clients', 1):
        output = sh(f'odradek run --as-version 2.8,3.9 --schema-registry {option} -- sh -e suite.sh', code)
        assert re.search(rf'(?s)2.8 was not tested.*readiness probe.*CLIENTS\n2.8 +not tested +{code} .* 0\n3.9 +passed +0 .* 1\n$', output), output
        assert ('pass_env' in output) == (code == 1), output
    assert re.fullmatch(r'(?s)odradek run: Apache Kafka 2.8 was not tested.*go test -count=1.*', sh('odradek run --as-version 2.8 -- true', 1))
    assert 'pass_env' in sh('odradek run --schema-registry --rest-proxy --brokers 2 -- true', 1)
    assert sh('odradek run -- sh -c "exit 7"', 7) == ''
    assert sh(f'odradek run --as-version 2.8 --brokers 3 -- sh -c "odradek report stop >/dev/null; {CLIENT}; odradek up kill all >/dev/null"') == ''


@check
def a_run_that_cannot_count_says_so() -> None:
    assert re.search(r'(?s)not counted.*TMPDIR.*\n3.9 +not counted +0 ', sh(f'TMPDIR=missing {BARE} --as-version 2.8,3.9 -- true'))
    assert 'TMPDIR' in sh('TMPDIR=missing odradek run -- touch ran', 1) and not Path('ran').exists()
    Path('suite.sh').write_text(f'{CLIENT}; echo running >"$ODRADEK_RUN_DIR/container.missing"')
    assert 'clients of 1 broker are not known' in sh('odradek run -- sh -e suite.sh', 1)


@check
def setup_steps_and_refused_requests_are_no_test() -> None:
    Path('setup.sh').write_text('odradek kafka-topics --bootstrap-server "$ODRADEK_BOOTSTRAP" --create --topic orders')
    assert re.search(r'(?s)--no-require-clients.*\n3.9 +only administered +1 ', sh('odradek run --as-version 2.8,3.9 -- sh setup.sh', 1))
    assert 'only administered' in sh('odradek run -- odradek topic create orders', 1)
    # The command hides its client's failure, so only the run's own verdict can give the exit code 1.
    assert 'got only errors' in sh(f'odradek run --set message.max.bytes=10 -- sh -c "{CLIENT} || true"', 1)


@check
def own_commands_count_without_a_release() -> None:
    consume = '--set odradek.create.topics=orders:1 -- odradek consume orders -e'
    assert sh(f'odradek run --report-file clients.json {consume}') == ''
    assert json.loads(Path('clients.json').read_text())['clients'] == []
    assert '2.8 was not tested' in sh(f'odradek run --as-version 2.8 {consume}', 1)


@check
def no_tool_reaches_the_cluster_of_the_shell() -> None:
    Path('.config/rpk').mkdir(parents=True)
    Path('inner.sh').write_text("""odradek topic create precious; odradek rpk topic delete precious
        test -z "$SCHEMA_REGISTRY_URL"; odradek rpk registry subject list 2>&1 | grep -e --schema-registry
        odradek kcat -L 2>&1 | grep -e '-b <broker,..> missing' """)
    Path('outer.sh').write_text(f"""odradek topic create precious; export HOME=$PWD
        echo "bootstrap.servers=$ODRADEK_BOOTSTRAP" >.config/kcat.conf
        echo "rpk: {{kafka_api: {{brokers: ['$ODRADEK_BOOTSTRAP'], sasl: {{user: anna, password: secret}}}}}}" >.config/rpk/rpk.yaml
        KCAT_CONFIG=.config/kcat.conf {BARE} -- sh -ex inner.sh
        odradek topic describe precious; odradek rpk registry subject list""")
    for options in '', '--secure':
        sh(f'{BARE} --schema-registry {options} -- sh -ex outer.sh')


@check
def the_warnings_of_a_seed_are_shown_once() -> None:
    Path('seed').mkdir()
    Path('seed/orders.json').write_text('[{"id": 1}]')
    Path('seed/picture.png').write_text('')
    for options in '', '--brokers 3':
        output = sh(f'odradek run {options} --seed seed -- sh -ec "odradek reset; odradek consume orders -o start -e"')
        assert len(re.findall('WARN Seed: .*picture.png', output)) == 1, output


@check
def a_run_counts_the_runs_within_it() -> None:
    for inner in '', '--report-file inner.json':
        sh(f'odradek run --as-version 2.8 --report-file outer.json -- odradek run {inner} -- sh -c "{CLIENT}"')
        assert [client['client_ids'] for client in json.loads(Path('outer.json').read_text())['clients']] == [['billing']]


@check
def tox_and_nox_pass_the_variables_on() -> None:
    Path('suite.sh').write_text(SUITE)
    rest = 'skip_install = true\nallowlist_externals = sh\ncommands = sh suite.sh\n'
    for settings, code in ('[testenv]\n', 1), (blocks(PAGE, 'ini')[0], 0):
        Path('tox.ini').write_text(settings + rest)
        # Where $CI is set, tox lists the packages with pip, which an environment without a seed lacks.
        output = sh('VIRTUALENV_NO_SEED=1 odradek run --as-version 2.8 -- tox --no-list-dependencies', code)
        assert 'congratulations' in output, output
    Path('noxfile.py').write_text("import nox\n@nox.session(python=False)\ndef tests(session):\n    session.run('sh', 'suite.sh')\n")
    sh('odradek run --as-version 2.8 -- nox')


@check
def an_empty_report_fails_the_check_of_the_manual() -> None:
    run, check_report = blocks('docs/develop/report.md', 'sh run')[0].splitlines()
    Path('test_orders.py').write_text(blocks(PAGE, 'python run')[0])
    sh(f'{run}\n{check_report}')
    sh(f'{BARE} --report-file clients.json -- true\n{check_report}', 1)
    sh(f': >clients.json\n{check_report}', 1)


@check
def names_of_clients_are_no_commands() -> None:
    Path('suite.sh').write_text("""for name in '##[error]a' '##vso[task.complete]' '##teamcity[buildProblem]' '::error::a'; do
        odradek produce orders -X "client.id=$name" <suite.sh; odradek consume orders -g "$name" -X "client.id=$name" -o start -e >/dev/null; done""")
    for form in 'text', 'json', 'markdown':
        output = sh(f'odradek run --report={form} --log-level debug -- sh -e suite.sh')
        assert re.search(r'(?m)^node 1: .*teamcity', output) and not re.search(r'(?m)##\w*\[|^\s*::', output), output


@check
def brokers_can_be_numbered_from_0() -> None:
    Path('suite.sh').write_text("""odradek kafka-topics --bootstrap-server "$ODRADEK_BOOTSTRAP" --create --topic orders --replica-assignment 0
        odradek up kill 0; odradek up start 0; odradek reset""")
    for options in '--first-node-id 0', '--set broker.id=0', '--brokers 3 --first-node-id 0':
        sh(f'{BARE} {options} -- sh -e suite.sh')


@check
def a_matrix_of_clusters_has_a_report_for_each() -> None:
    sh(f'{BARE} --brokers 2 --as-version 2.8,4.4 --report json -- odradek topic list -X client.id=billing >report.json')
    reports = [str(json.loads(line)) for line in Path('report.json').read_text().splitlines()]
    assert ['billing' in report for report in reports] == [True, True] and '2.8' in reports[0], reports


@check
def signals_reach_the_command_once_and_end_a_matrix() -> None:
    Path('teardown.py').write_text(TEARDOWN)
    for number in signal.SIGINT, signal.SIGTERM, signal.SIGHUP:
        process = start('odradek run -- python teardown.py')
        process.send_signal(number)
        assert f'cleaned up after [{number:d}]' in finish(process, 5)
    process = start('odradek run --as-version 2.8,4.4 -- sh -c "python teardown.py; true"')
    os.killpg(process.pid, signal.SIGINT)
    assert re.search(r'(?s)cleaned up after \[2\].*2.8 +interrupted.*4.4 +not run', finish(process, -signal.SIGINT))


@check
def an_interrupted_round_of_chaos_tells_its_events() -> None:
    Path('suite').write_text(f'for each in $(seq 30); do {CLIENT}; done; echo testing; exec sleep {SECONDS}\n')
    process = start('odradek run --chaos-seed 1 --chaos-events lost-ack -- sh suite')
    os.killpg(process.pid, signal.SIGINT)
    output = finish(process, -signal.SIGINT)
    assert re.search(r'(?s)round 1 has been interrupted after .*lost-ack +billing +Its batch .*Repeat it: .*--chaos-seed 1 ', output), output
    assert 'repeating it' not in output, output


@check
def each_round_of_chaos_tells_its_hints() -> None:
    Path('suite.py').write_text(NEVER_LEAVES)
    output = sh(f'odradek run --chaos-seed 1 --chaos-rounds 2 --chaos-events late-effect -- sh -c "{CLIENT}; python suite.py; odradek topic list"')
    assert output.count('hint: Client billing disconnected without leaving') == 2, output
    assert re.search(r'2 rounds have passed under .*, but with 2 hints \(2 member_not_left\)\n$', output), output


@check
def a_long_round_of_chaos_says_how_to_end_it() -> None:
    os.mkfifo('go')
    process = start(f'odradek run --chaos-seed 1 --chaos-events late-effect -- sh -c "{CLIENT}; echo testing; read line <go"')
    harness.wait_for_log(process, 'log', 'still runs after 30 s.*Ctrl-C.*timeout SECONDS', SECONDS)
    Path('go').write_text('\n')
    assert '1 round has passed' in finish(process, 0)


@check
def the_command_that_repeats_a_round_has_the_same_options() -> None:
    Path('suite').write_text(f'{CLIENT}; exit 7\n')
    for options in '--report', '--report=json', '--no-require-clients', '--require-clients', '--schema-registry 0':
        output = sh(f'odradek run {options} --chaos-seed 1 --chaos-events late-effect --no-chaos-explain -- sh suite', 7)
        assert f'Repeat it: odradek run {options} --chaos --chaos-seed 1 ' in output, output


@check
def the_flags_of_chaos_take_no_value() -> None:
    for option in '--chaos=3', '--chaos=false', '--no-chaos-explain=false':
        output = sh(f'odradek run {option} -- echo testing', 2)
        assert 'takes no value' in output and '--chaos-rounds N' in output and 'testing' not in output, output


@check
def chaos_tells_of_a_spared_client_that_never_comes() -> None:
    Path('suite').write_text(f'{CLIENT}; for each in $(seq 7); do echo tea | odradek produce notes -X client.id=test-$each; done\n')
    output = sh("odradek run --chaos-seed 1 --chaos-rounds 2 --chaos-events late-effect --chaos-spare 'tset,test-7,t*-1' -- sh suite")
    assert re.findall('--chaos-spare "(.*)" has matched no client.*: (.*)', output) == [('tset', 'billing, test-*')], output
    assert 'Chaos was not tested' in sh("odradek run --chaos-seed 1 --chaos-spare 'billing,test-*' -- sh suite", 1)


@check
def uneven_reads_test_no_other_kind_of_chaos() -> None:
    Path('suite').write_text(f'{CLIENT}; {CLIENT}; odradek consume orders -X client.id=billing -o start -e\n')
    assert 'Chaos was not tested' in sh('odradek run --chaos-events lost-commit -- sh suite', 1)
    assert '(1 uneven-reads)' in sh('odradek run --chaos-events lost-commit,uneven-reads -- sh suite')


@check
def the_files_of_a_round_go_with_it() -> None:
    output = sh(f'{BARE} --chaos-rounds 3 -- sh -c \'echo folders $(ls "$TMPDIR"/odradek-run-* | wc -l)\'')
    assert output.count('folders 1\n') == 3, output


@check
def the_terminal_is_the_commands() -> None:
    Path('teardown.py').write_text('breakpoint()' + TEARDOWN)
    keyboard, terminal = pty.openpty()
    process = subprocess.Popen(['setsid', '--ctty', 'odradek', 'run', '--', 'python', 'teardown.py'], stdin=terminal, stdout=terminal, stderr=terminal)
    harness.STARTED.append(process)
    screen = b''
    for prompt, keys in (b'(Pdb)', b'continue\n'), (b'testing', b'\x03'), (b'cleaned up after [2]', b''):
        while prompt not in screen:
            assert select.select([keyboard], [], [], SECONDS)[0], screen
            screen += os.read(keyboard, 4096)
        os.write(keyboard, keys)
    assert process.wait(SECONDS) == 5


@check
def nothing_outlives_it() -> None:
    process = start('odradek run --brokers 2 --secure --report -- sh -c "setsid sleep 100 & (sleep 100; true) & echo testing; wait"')
    process.kill()
    deadline = time.monotonic() + SECONDS
    while processes() and time.monotonic() < deadline:
        time.sleep(0.01)
    sh("odradek run -- sh -c 'sleep 100 & kill -KILL $PPID; wait'", 137)
    sh(f'{BARE} -- sh -c "(sleep 100; true) &"')
    parent = harness.start_program(['sleep', '100'], 'parent.log', '.')
    process = start(f'odradek run --parent {parent.pid} -- sh -c "echo testing; sleep 100; true"')
    parent.kill()
    finish(process, 143)


@check
def a_broker_that_dies_fails_the_run() -> None:
    os.mkfifo('go')
    for brokers in 1, 3:
        process = start(f'odradek run --brokers {brokers} -- sh -c "echo testing; read line <go"')
        parents = processes()
        node = next(pid for pid, parent in parents.items() if parents.get(parents.get(parent, 0)) == process.pid)
        os.kill(node, signal.SIGKILL)
        harness.wait_for_log(process, 'log', 'a broker died .*signal 9.*--data', SECONDS)
        Path('go').write_text('\n')
        finish(process, 1)


def run_in(home: Path, function: Callable[[], None]) -> None:
    (home / 'tmp').mkdir(parents=True)
    os.chdir(home)
    os.environ['TMPDIR'] = str(home / 'tmp')
    try:
        function()
        assert not processes() and not os.listdir('tmp'), f'left over: {processes()} {os.listdir("tmp")}'
    finally:
        harness.end_all()


def main() -> int:
    harness.Odradek.prepare()
    chosen = [function for function in CHECKS if any(text in function.__name__ for text in sys.argv[1:] or [''])]
    tally = harness.Tally()
    with tempfile.TemporaryDirectory(prefix='odradek-') as home:
        Path(home, 'odradek').symlink_to(os.path.abspath(harness.Odradek.program))
        os.environ['PATH'] = os.pathsep.join([home, os.path.dirname(sys.executable), os.environ['PATH']])
        for function in chosen:
            tally.run(run_in, Path(home, function.__name__), function, name=function.__name__)
    return tally.close()


if __name__ == '__main__':
    harness.run(main)
