"""Each `sh` block of the README and of docs/ that calls `docker`, line by line as it is printed, with podman in Docker's place.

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

ROOT = pathlib.Path(harness.ROOT)
SECONDS = 60
BUILD_SECONDS = 600
# The machine may have a volume `data` of its own.
VOLUME = 'odradek-manual'
DOCKER = f'#!/bin/bash\nexec podman "${{@/#data:/{VOLUME}:}}"\n'


class Failure(Exception):
    pass


def blocks() -> list[str]:
    pages = [ROOT / 'README.md', *sorted(ROOT.glob('docs/*/*.md'))]
    codes = [code for page in pages for code in re.findall(r'(?ms)^ *```sh\b[^\n]*\n(.*?)^ *```$', page.read_text(encoding='utf-8'))]
    return [code for code in codes if re.search(r'(?m)^ *docker ', code)]


class Terminal:
    """In a folder with a compose file, and with `odradek` and `docker` in PATH."""

    def __init__(self, program: str, home: pathlib.Path) -> None:
        self.home = home
        shutil.rmtree(home, ignore_errors=True)
        (home / 'bin').mkdir(parents=True)
        (home / 'bin' / 'odradek').symlink_to(program)
        (home / 'bin' / 'docker').write_text(DOCKER)
        (home / 'bin' / 'docker').chmod(0o755)
        shutil.copy(pathlib.Path(__file__).with_name('compose') / 'confluent-zookeeper.yml', home / 'docker-compose.yml')
        self.environment = {**os.environ, 'PATH': f'{home}/bin:{os.environ["PATH"]}', 'ODRADEK_BOOTSTRAP': 'localhost:9092'}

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
        elif line.startswith('odradek compose '):
            if not re.search(r'image: "?odradek', printed := self.run(line)):
                raise Failure(f'{line}: no service has the image\n{printed}')
        elif not line.startswith('docker build '):
            self.run(line)


def remove_volume() -> None:
    if subprocess.run(['podman', 'volume', 'exists', VOLUME], timeout=SECONDS, check=False).returncode == 0:
        subprocess.run(['podman', 'volume', 'rm', '--force', VOLUME], stdout=subprocess.DEVNULL, timeout=SECONDS, check=True)


def passes(program: str, home: str) -> bool:
    start = time.monotonic()
    terminal = Terminal(program, pathlib.Path(home))
    lines = [line.strip() for block in blocks() for line in block.splitlines()]
    remove_volume()
    try:
        if not lines:
            raise Failure('no block calls docker')
        for line in lines:
            terminal.type(line)
    except (Failure, subprocess.TimeoutExpired) as failure:
        print(f'{"manual":34} FAILED  {failure}', flush=True)
        return False
    finally:
        remove_volume()
    print(f'{"manual":34} passed  {time.monotonic() - start:5.1f} s', flush=True)
    return True
