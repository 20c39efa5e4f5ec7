"""The image that the Debian package builds, and compose projects with it."""
import json
import os
import platform
import secrets
import subprocess
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from compose_project import ComposeProject
from containers import PREFIX, engine, run

PACKAGES = Path(os.environ['PACKAGES'])
IMAGE = f'localhost/{PREFIX}-start-{os.getpid()}'


def package(pattern: str) -> str:
    return str(max(PACKAGES.glob(pattern), key=os.path.getmtime))


def timed_build(*command: str) -> None:
    began = time.monotonic()
    run(*command, seconds=600)
    print(f'{" ".join(command[-5:])}: {time.monotonic() - began:.0f} s')


@pytest.fixture(scope='session')
def program(tmp_path_factory: pytest.TempPathFactory) -> Iterator[str]:
    """That of the Debian package, once it has built the image."""
    root = tmp_path_factory.mktemp('debian')
    run('dpkg-deb', '--extract', package('odradek_*_%s.deb' % {'x86_64': 'amd64', 'aarch64': 'arm64'}[platform.machine()]), str(root))
    timed_build(f'{root}/usr/bin/odradek', 'image', 'build', '-t', IMAGE)
    yield f'{root}/usr/bin/odradek'
    engine('rmi', IMAGE)


class Project(ComposeProject):
    def __init__(self, folder: Path, program: str) -> None:
        super().__init__(secrets.token_hex(4), str(folder / 'compose.yml'))
        self.folder, self.program = folder, program

    def write(self, services: dict[str, Any], **rest: Any) -> None:
        """A service without an image gets Odradek's."""
        services = {name: {'image': IMAGE, 'stop_grace_period': '1s', **service} for name, service in services.items()}
        Path(self.file).write_text(json.dumps({'services': services, **rest}))

    def convert(self, services: dict[str, Any], **rest: Any) -> None:
        self.write(services, **rest)
        Path(self.file).write_text(subprocess.check_output([self.program, 'compose', 'convert', '--image', IMAGE, self.file], text=True))

    def brokers(self, service: str = 'kafka', port: int = 9092) -> int:
        return len(json.loads(self.compose('exec', '-T', service, 'odradek', 'cluster', 'info', '-o', 'json', '-b', f'localhost:{port}'))['brokers'])

    def is_healthy(self, service: str) -> bool:
        """By one run of the image's check."""
        return self.compose('exec', '-T', service, 'sh', '-c', '/usr/lib/odradek/healthcheck; echo $?').split()[-1] == '0'


@pytest.fixture
def project(tmp_path: Path, program: str) -> Iterator[Project]:
    with Project(tmp_path, program) as made:
        yield made
        print(made.compose('logs', '--tail', '20', check=False))
