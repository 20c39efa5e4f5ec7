"""Each `sh` block of the README and of docs/ that calls `docker`, line by line as it is printed.

Only the names of images, projects and volumes change, so the manual's ports must be free.  podman leaves out the blocks with `docker compose`.
`docker build` is left out, because it compiles in a container: tests/system/platforms/docker.check builds that Dockerfile from the sources.
"""
import os
import pathlib
import re
import shutil
import signal
import subprocess
import time

import harness
from compose_project import demand_no_warnings
from containers import ENGINE, IS_DOCKER, PREFIX, Failure, engine, remove_images, write_renaming_engine
from project import IMAGE, ODRADEK, WORK

ROOT = pathlib.Path(harness.ROOT)
SECONDS = 120
BUILD_SECONDS = 600
NAME = PREFIX + '-manual'


def blocks() -> list[str]:
    pages = [ROOT / 'README.md', *sorted(ROOT.glob('docs/*/*.md'))]
    codes = [code for page in pages for code in re.findall(r'(?ms)^ *```sh\b[^\n]*\n(.*?)^ *```$', page.read_text(encoding='utf-8'))]
    return [code for code in codes if re.search(r'(?m)^ *docker ', code) and (IS_DOCKER or 'docker compose' not in code)]


class Terminal:
    """In a folder with a compose file, and with `odradek` and `docker` in PATH."""

    def __init__(self, home: pathlib.Path) -> None:
        self.home = home
        shutil.rmtree(home, ignore_errors=True)
        (home / 'bin').mkdir(parents=True)
        (home / 'bin' / 'odradek').symlink_to(ODRADEK)
        for name in 'docker', ENGINE:
            write_renaming_engine(home / 'bin' / name, NAME)
        shutil.copy(pathlib.Path(__file__).with_name('compose') / 'confluent-zookeeper.yml', home / 'docker-compose.yml')
        self.environment = {**os.environ, 'PATH': f'{home}/bin:{os.environ["PATH"]}', 'ODRADEK_BOOTSTRAP': '127.0.0.1:9092',
                            'COMPOSE_PROJECT_NAME': NAME}
        self.projects: set[str] = set()  # the start of each one's commands

    def run(self, line: str) -> str:
        is_build = line.startswith('./dev ')
        done = subprocess.run(['bash', '-ec', line], cwd=ROOT if is_build else self.home, env=self.environment, stdin=subprocess.DEVNULL,
                              capture_output=True, text=True, timeout=BUILD_SECONDS if is_build else SECONDS, check=False)
        if done.returncode != 0:
            raise Failure(f'{line}: exit code {done.returncode}\n{done.stdout}{done.stderr}')
        return done.stdout

    def serve(self, line: str, expected: str) -> None:
        """The line starts a broker. It takes a record, has the expected ones then, and ends at Ctrl-C."""
        log = self.home / 'broker.log'
        with open(log, 'wb') as output:
            process = subprocess.Popen(['bash', '-c', 'exec ' + line], cwd=self.home, env=self.environment, stdin=subprocess.DEVNULL,
                                       stdout=output, stderr=output)
        try:
            deadline = time.monotonic() + SECONDS
            while b'Kafka Server started' not in log.read_bytes():
                if process.poll() is not None or time.monotonic() > deadline:
                    raise Failure(f'{line}: no broker has started\n{log.read_text()}')
                time.sleep(0.1)
            records = self.run('echo hello | odradek produce greetings; odradek consume greetings -o start -e')
        finally:
            process.send_signal(signal.SIGINT)
            code = process.wait(SECONDS)
        if (records, code) != (expected, 0):
            raise Failure(f'{line}: the records {records!r}, and exit code {code}\n{log.read_text()}')

    def type(self, line: str) -> None:
        if line.startswith('docker run '):
            self.serve(line, 'hello\n')
            if ' -v ' in line:
                self.serve(line, 'hello\nhello\n')
        elif line.startswith('odradek compose print ') and '>' in line:
            self.run(line.replace('compose print', f'compose print --image {IMAGE}'))
        elif line.startswith('odradek compose '):
            if not re.search(r'image: "?odradek', printed := self.run(line)):
                raise Failure(f'{line}: no service has the image\n{printed}')
        elif line.startswith('docker compose '):
            line = line.replace(' -p ', f' -p {NAME}-')
            self.projects.add(project := re.findall(r'^docker compose(?: -[pf] \S+)*', line)[0])
            if line.startswith(project + ' down'):
                demand_no_warnings(self.run(project + ' logs'))
            self.run(line)
        elif line.startswith('odradek consume '):
            if (printed := self.run(line)) != 'hello\n':
                raise Failure(f'{line}: printed {printed!r}')
        elif not line.startswith('docker build '):
            self.run(line)


def check() -> None:
    terminal = Terminal(pathlib.Path(WORK, 'manual'))
    lines = [line.strip() for block in blocks() for line in block.splitlines()]
    if not lines:
        raise Failure('no block calls docker')
    engine('volume', 'rm', '--force', NAME)
    try:
        for line in lines:
            terminal.type(line)
    finally:
        for project in terminal.projects:
            terminal.run(project + ' down -v')
        engine('volume', 'rm', '--force', NAME)
        remove_images(NAME)
