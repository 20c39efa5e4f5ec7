"""The top CMake files and ./dev: parallel jobs by memory, missing libraries, and machines that are not bare."""
import os
import re
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
GIB = 1 << 30


def cmake(*arguments: str, **variables: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(['cmake', *arguments], env={**os.environ, **variables}, text=True, check=False,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT)


def jobs(memory_gib: int, cgroup: str = '', limits: dict[str, object] | None = None) -> int:
    """The jobs on a machine with this memory, this /proc/self/cgroup and these files in /sys/fs/cgroup."""
    files = {'proc/meminfo': f'MemTotal: {memory_gib << 20} kB', 'proc/self/cgroup': cgroup}
    files.update({f'sys/fs/cgroup/{name}': str(limit) for name, limit in (limits or {}).items()})
    with tempfile.TemporaryDirectory() as root:
        for name, text in files.items():
            Path(root, name).parent.mkdir(parents=True, exist_ok=True)
            Path(root, name).write_text(text + '\n')
        done = cmake(f'-DODRADEK_TEST_ROOT={root}', '-P', str(ROOT / 'cmake/ParallelJobs.cmake'))
    said = re.search(r'at most (\d+),', done.stdout)
    assert said, done.stdout
    return int(said[1])


class ParallelJobs(unittest.TestCase):
    def test_follow_the_memory_of_the_machine(self) -> None:
        self.assertEqual(jobs(4), 2)
        self.assertEqual(jobs(64), 36)

    def test_need_no_proc(self) -> None:
        with tempfile.TemporaryDirectory() as root:
            done = cmake(f'-DODRADEK_TEST_ROOT={root}', '-P', str(ROOT / 'cmake/ParallelJobs.cmake'))
        self.assertRegex(done.stdout, r'^-- Parallel jobs: at most \d+, for [1-9]\d+ MiB')

    def test_are_at_least_one(self) -> None:
        self.assertEqual(jobs(1), 1)

    def test_follow_the_limit_of_a_container(self) -> None:
        self.assertEqual(jobs(64, '0::/', {'memory.max': 4 * GIB}), 2)

    def test_follow_the_limit_of_a_parent_cgroup(self) -> None:
        self.assertEqual(jobs(64, '0::/a/b', {'a/b/memory.max': 'max', 'a/memory.max': 4 * GIB}), 2)

    def test_follow_a_limit_of_cgroup_v1(self) -> None:
        self.assertEqual(jobs(64, '5:cpu:/\n4:memory:/docker/1', {'memory/memory.limit_in_bytes': 4 * GIB}), 2)

    def test_ignore_a_limit_above_the_memory(self) -> None:
        self.assertEqual(jobs(4, '4:memory:/', {'memory/memory.limit_in_bytes': 9223372036854771712}), 2)


class MissingLibraries(unittest.TestCase):
    def test_are_all_named_with_the_command_that_installs_them(self) -> None:
        hidden = [f'-DCMAKE_DISABLE_FIND_PACKAGE_{name}=ON' for name in ('CLI11', 'GTest', 'benchmark')]
        with tempfile.TemporaryDirectory() as build:
            done = cmake('-S', str(ROOT), '-B', build, '-G', 'Ninja', *hidden, PKG_CONFIG_LIBDIR=build, PKG_CONFIG_PATH='', CMAKE_PREFIX_PATH='')
        self.assertNotEqual(done.returncode, 0)
        self.assertRegex(done.stdout, r'(?s)missing:.*CLI11.*rocksdb')
        self.assertRegex(done.stdout, r'apt-get install .*librocksdb-dev .*libcli11-dev')
        self.assertNotRegex(done.stdout, r'(?i)gtest|benchmark')


class UsedMachine(unittest.TestCase):
    def setUp(self) -> None:
        self.home = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def write(self, name: str, text: str = '') -> None:
        path = self.home / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        path.chmod(0o755)

    def configure(self, *arguments: str, **variables: str) -> subprocess.CompletedProcess[str]:
        return cmake('-S', str(ROOT), '-B', str(self.home / 'build'), '-G', 'Ninja', *arguments, **variables)

    def test_conda_in_path_is_searched_only_on_request(self) -> None:
        self.write('conda/conda-meta/history')
        self.write('conda/bin/pkg-config', '#!/bin/sh\nexit 1\n')
        self.write('conda/lib/cmake/absl/abslConfig.cmake', 'message(FATAL_ERROR "from conda")')
        path = f'{self.home}/conda/bin:{os.environ["PATH"]}'
        done = self.configure('-DCMAKE_DISABLE_FIND_PACKAGE_CLI11=ON', PATH=path)
        self.assertRegex(' '.join(done.stdout.split()), r'missing: CLI11\. The conda environment \S+/conda was not searched')
        self.assertIn('from conda', self.configure('-Uabsl_DIR', PATH=path, CMAKE_PREFIX_PATH=f'{self.home}/conda').stdout)

    def test_odd_pkg_config_files(self) -> None:
        self.write('rocksdb.pc', 'Name: rocksdb\nDescription:\nVersion: 8\nLibs: -lrocksdb\nCflags: -I./include -fno-rtti\n')
        self.write('libuv-static.pc', 'Name: libuv\nDescription:\nVersion: 1\nLibs: -lno_such_archive\n')
        done = self.configure(PKG_CONFIG_PATH=str(self.home))
        self.assertEqual(done.returncode, 0, done.stdout)
        self.assertFalse('-fno-rtti' in (self.home / 'build/compile_commands.json').read_text())
        self.assertIn('needs static libraries', cmake('--build', str(self.home / 'build'), '--target', 'odradek_static').stdout)

    def test_a_copy_of_a_clone_builds_its_own_sources(self) -> None:
        self.write('first/.ci/packages')
        self.write('first/CMakeLists.txt', 'cmake_minimum_required(VERSION 4.4)\nproject(a NONE)\n'
                   'add_custom_target(odradek COMMAND touch "${CMAKE_SOURCE_DIR}/built")\n')
        for name in 'dev', 'CMakePresets.json':
            shutil.copy(ROOT / name, self.home / 'first')
        shutil.copytree(ROOT / 'cmake', self.home / 'first/cmake')
        variables = {**os.environ, 'ODRADEK_TOOLCHAIN': 'system'}
        subprocess.run([self.home / 'first/dev', 'build', 'odradek'], env=variables, check=True, capture_output=True)
        shutil.copytree(self.home / 'first', self.home / 'second', ignore=shutil.ignore_patterns('built'))
        subprocess.run([self.home / 'second/dev', 'build', 'odradek'], env=variables, check=True, capture_output=True)
        self.assertTrue((self.home / 'second/built').exists())
