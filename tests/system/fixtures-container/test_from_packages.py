"""A colleague has only the packages of `./dev package`, and an engine without any image.  The examples run outside the clone."""
import json
import os
import platform
import shutil
import subprocess
import sys
import time
from collections.abc import Iterator
from pathlib import Path

import pytest
from containers import PREFIX, remove_images, write_renaming_engine

ROOT = Path(__file__).parents[3]
PACKAGES = ROOT / 'build/packages'
SECONDS = 600
NAME = PREFIX + '-packages'
FIRST_TEST = {
    'python': 'from odradek.testing import Broker\nwith Broker() as broker: broker.send("a", "b")',
    'node': 'require("odradek").withBroker(broker => broker.send("a", "b"))',
    'java': 'class First { public static void main(String[] x) { try (var broker = io.odradek.Broker.builder().start()) { broker.reset(); } } }'}


def run(*command: str | Path, cwd: Path | None = None, **variables: str) -> str:
    return subprocess.check_output(command, cwd=cwd, env={**os.environ, **variables}, text=True, timeout=SECONDS)


@pytest.fixture
def engine(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Path]:
    """The engine, as if it had no image.  It notes its verbs, and says what the file `info` has, if there is one."""
    script = tmp_path / 'engine'
    write_renaming_engine(tmp_path / 'real', NAME)
    remove_images(NAME)
    script.write_text(f'#!/bin/sh\necho "$1" >>{tmp_path}/verbs\n[ "$1" != info ] || ! cat {tmp_path}/info 2>/dev/null || exit 0\nexec {tmp_path}/real "$@"\n')
    script.chmod(0o755)
    monkeypatch.setenv('ODRADEK_CONTAINER_ENGINE', str(script))
    monkeypatch.delenv('ODRADEK_IMAGE', raising=False)
    yield script
    remove_images(NAME)


@pytest.fixture(scope='module')
def project(tmp_path_factory: pytest.TempPathFactory) -> Path:
    folder = tmp_path_factory.mktemp('project')
    version = run(os.environ['ODRADEK'], '--version').split()[-1]
    shutil.copytree(ROOT / 'examples/testing', folder, dirs_exist_ok=True, ignore=shutil.ignore_patterns('scala', 'spring'))
    run(sys.executable, '-m', 'zipfile', '--extract', PACKAGES / f'odradek-{version}-py3-none-any.whl', folder / 'site')
    run('npm', 'install', '--silent', '--no-audit', '--no-fund', PACKAGES / f'odradek-{version}.tgz', cwd=folder / 'node')
    release = (ROOT / 'tests/lib/apache_release').read_text().strip()
    libs = run(ROOT / 'tests/lib/jars.sh', 'testing', f'org.apache.kafka:kafka-clients:{release}', 'org.slf4j:slf4j-nop:1.7.36',
               'org.junit.platform:junit-platform-console-standalone:6.1.3').strip()
    shutil.copytree(libs, folder / 'jars')
    for artifact in 'odradek', 'odradek-junit5', 'odradek-program':
        shutil.copytree(PACKAGES / f'maven/io/odradek/{artifact}/{version}', folder / 'jars', dirs_exist_ok=True)
    (folder / 'java/First.java').write_text(FIRST_TEST['java'])
    run('javac', '-proc:none', '-cp', f'{folder}/jars/*', '-d', folder / 'classes', *folder.glob('java/*.java'))
    return folder


@pytest.fixture(params=FIRST_TEST)
def commands(request: pytest.FixtureRequest, project: Path, monkeypatch: pytest.MonkeyPatch) -> tuple[list[str], list[str]]:
    """That of a first test, and that of the example."""
    monkeypatch.chdir(project / request.param)
    monkeypatch.setenv('PYTHONPATH', str(project / 'site'))
    java = ['java', '-cp', f'{project}/jars/*:{project}/classes']
    return {
        'python': ([sys.executable, '-c', FIRST_TEST['python']], [sys.executable, '-m', 'pytest', '-q', '-p', 'no:cacheprovider']),
        'node': (['node', '-e', FIRST_TEST['node']], ['node', '--test', 'orders.test.js']),
        'java': ([*java, 'First'], [*java, 'org.junit.platform.console.ConsoleLauncher', 'execute', '--scan-class-path', f'{project}/classes',
                                    '--fail-if-no-tests'])}[request.param]


def test_parallel_tests_make_the_image_once_and_the_example_passes(engine: Path, commands: tuple[list[str], list[str]],
                                                                   capsys: pytest.CaptureFixture[str]) -> None:
    first, example = commands
    began = time.monotonic()
    assert [test.wait(SECONDS) for test in [subprocess.Popen(first) for _ in range(3)]] == [0, 0, 0]
    with capsys.disabled():
        print(f' {Path.cwd().name}: three first tests at once took {time.monotonic() - began:.1f} s')
    run(*example)
    assert (engine.parent / 'verbs').read_text().split().count('import') == 1
    (image,) = remove_images(NAME)
    assert image.startswith(f'localhost/{NAME}-odradek-fixture:{run(os.environ["ODRADEK"], "--version").split()[-1]}-')


def test_an_engine_of_another_architecture_is_named(engine: Path, commands: tuple[list[str], list[str]]) -> None:
    (engine.parent / 'info').write_text('{"Architecture":"s390x"}')
    said = subprocess.run(commands[0], capture_output=True, text=True, timeout=SECONDS, check=False).stderr
    assert 'the engine runs on s390x' in said and './dev package --arch' in said


def test_dockers_name_of_the_architecture_is_understood(engine: Path, commands: tuple[list[str], list[str]]) -> None:
    (engine.parent / 'info').write_text(json.dumps({'OSType': 'linux', 'Architecture': platform.machine()}))
    run(*commands[0])
