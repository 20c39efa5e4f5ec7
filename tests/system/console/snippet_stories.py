"""The code of the first page, copied with its button and run unchanged."""
import os
import shutil
import subprocess
import sys
from collections.abc import Sequence

import harness
from console_setup import Broker, Tab
from page_stories import log_in
from playwright.sync_api import expect


def output_of(*command: str) -> str:
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True, timeout=600, cwd=harness.ROOT).stdout.strip()


def jars(name: str, *coordinates: str) -> str:
    folder = output_of('tests/lib/jars.sh', name, *coordinates)
    return ':'.join(os.path.join(folder, jar) for jar in os.listdir(folder))


def prepare(language: str, code: str, home: str) -> list[str]:
    """Saves and builds the program, and returns its command."""
    name = {'Java': 'Hello.java', 'Scala': 'Hello.scala', 'Node': 'hello.mjs', 'Go': 'main.go'}.get(language, 'hello')
    source = os.path.join(home, name)
    with open(source, 'w') as file:
        file.write(code)
    if language in ('Java', 'Scala'):
        libraries = jars(f'scala-kafka-{harness.RELEASE}', 'org.scala-lang:scala-library:2.13.18', f'org.apache.kafka:kafka-clients:{harness.RELEASE}',
                         'org.slf4j:slf4j-simple:1.7.36')
        if language == 'Scala':
            output_of(*harness.QUICK_JVM, '-cp', jars('scala-2.13.18', 'org.scala-lang:scala-compiler:2.13.18'), 'scala.tools.nsc.Main', '-cp', libraries, '-d', home, source)
        return [*harness.QUICK_JVM, '-cp', f'{libraries}:{home}', source if language == 'Java' else 'Hello']
    if language == 'Node':
        output_of('compat/clients/kafkajs/run.sh', '2.2.4', 'setup')
        os.symlink(os.path.join(harness.ROOT, 'build/compat/npm/kafkajs-2.2.4/node_modules'), os.path.join(home, 'node_modules'))
        return ['node', source]
    if language == 'Go':
        for pinned in ('go.mod', 'go.sum'):
            shutil.copy(os.path.join(harness.ROOT, 'compat/clients/franz-go', pinned), home)
        go = output_of('bash', '-c', 'source tests/lib/golang.sh; golang_command')
        output_of(go, '-C', home, 'mod', 'edit', '-droprequire=odradek.compat/tweets')
        output_of(go, '-C', home, 'build', '-mod=mod', '-o', 'hello', '.')
        return [os.path.join(home, 'hello')]
    return ['bash', '-e', source] if language == 'Command line' else [sys.executable, source]


def paste(tab: Tab, languages: Sequence[str], mechanism: str = '') -> None:
    environment = {'PATH': os.path.dirname(harness.Odradek.program) + os.pathsep + os.environ['PATH']}
    if mechanism:
        environment['ODRADEK_PASSWORD'] = tab.broker.login['ODRADEK_PASSWORD']
        tab.press(mechanism)
    for language in languages:
        tab.press(language)
        tab.press('Copy the code')
        home = os.path.join(tab.broker.home, language + mechanism)
        os.makedirs(home)
        log = os.path.join(home, 'output')
        process = harness.start_program(prepare(language, tab.page.evaluate('navigator.clipboard.readText()'), home), log, home, environment)
        sender = {'Python (confluent)': 'confluent-kafka', 'Command line': 'the command line'}.get(language, language)
        harness.wait_for_log(process, log, f"(?m)^(b')?hello from {sender}'?$", 60)
        if language == 'Python':
            expect(tab.rows('Clients').filter(has_text='python-readers')).to_contain_text('kafka-python')
            tab.screenshot('connect' + mechanism)
        harness.end_program(process)


def paste_with_login(tab: Tab, name: str, languages: Sequence[str], mechanism: str) -> None:
    tab.broker = Broker(name, '--secure')
    user, password = 'dev' if mechanism == 'PLAIN' else 'anna', tab.broker.login['ODRADEK_PASSWORD']
    tab.broker.command('user', 'create', 'anna', f'--password={password}')
    tab.open()
    log_in(tab, user, password)
    paste(tab, languages, mechanism)


QUICK = ['Python', 'Python (confluent)', 'Node', 'Command line']
COMPILED = ['Java', 'Scala', 'Go']


def code_to_paste(tab: Tab) -> None:
    tab.open()
    tab.sees('No client is connected')
    paste(tab, QUICK)


def compiled_code_to_paste(tab: Tab) -> None:
    tab.open()
    paste(tab, COMPILED)


def code_to_paste_with_plain(tab: Tab) -> None:
    paste_with_login(tab, 'plain', QUICK + COMPILED, 'PLAIN')


def code_to_paste_with_scram(tab: Tab) -> None:
    paste_with_login(tab, 'scram', QUICK + COMPILED, 'SCRAM-SHA-256')


STORIES = [code_to_paste]
LONG_STORIES = [compiled_code_to_paste, code_to_paste_with_plain, code_to_paste_with_scram]
