"""Where ./dev and pip take compiler and libraries from, on fake systems whose PATH has only a few real tools.

TEST_BASH names another bash to run the scripts with, such as version 3.2.
"""
import os
import shutil
import signal
import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
REAL_TOOLS = ['cat', 'cp', 'cut', 'dirname', 'env', 'flock', 'mkdir', 'mktemp', 'perl', 'rm', 'sed', 'sha256sum', 'shasum', 'touch']
# Files in $FAKE hold the state of the system, and each fake notes its calls there.
FAKES = {
    'apt-get': 'cp "$FAKE"/toolchain/* "$FAKE/bin"; touch "$FAKE/packages" "$FAKE/libraries"',
    'dpkg-query': '[ "$3" = dpkg -o -e "$FAKE/packages" ] && echo installed',
    'sudo': 'case $1 in -n) [ "$SUDO" = free ] ;; -v) [ "$SUDO" = password ] ;; *) exec "$@" ;; esac',
    'micromamba': '''echo "$CONDA_SUBDIR" >"$FAKE/platform"
        while [ "$1" != --prefix ]; do shift; done
        mkdir "$2" "$2/bin" && cp "$FAKE"/toolchain/* "$2/bin" || exit
        [ ! -p "$FAKE/pause" ] || { echo paused; cat "$FAKE/pause"; }
        [ ! -e "$FAKE/offline" ]''',
}
TOOLCHAIN = {
    'c++': 'echo 16.2.0',
    'python3': 'echo Python 3.15.1',
    'ninja': 'cp "$FAKE/odradek" "$2"',
    'cmake': '''case $1 in
          --version) echo cmake version 4.4.4; exit ;;
          --build) touch "$2/odradek" "$2/odradek-kerberos"; exit ;;
          -D*) exit ;;
        esac
        [ "$CMAKE_PREFIX_PATH" ] || [ -e "$FAKE/libraries" ] || exit
        folder=build/$2
        for argument; do [ "$last" != -B ] || folder=$argument; last=$argument; done
        mkdir -p "$folder"; touch "$folder/build.ninja"; echo "${CC:-cc}" >"$FAKE/c-compiler"
        printf 'CMAKE_HOME_DIRECTORY:INTERNAL=%s\\nCMAKE_CXX_COMPILER:FILEPATH=%s\\n' "$PWD" "${CXX:-c++}" >"$folder/CMakeCache.txt"''',
}


class FakeSystem(unittest.TestCase):
    """At first a bare Fedora with micromamba, and a clone whose path has a space."""

    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        self.clone = self.root / 'my clone'
        shutil.copytree(ROOT / 'cmake/toolchain', self.clone / 'cmake/toolchain')
        for name in 'dev', 'environment.yml', '.ci/packages', 'packaging/python/build_program.sh':
            (self.clone / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(ROOT / name, self.clone / name)
        self.variables = {'FAKE': str(self.root), 'PATH': f'{self.root}/bin', 'HOME': f'{self.root}/anna', 'TMPDIR': str(self.root)}
        for name, script in TOOLCHAIN.items():
            self.fake(name, script, 'toolchain')
        self.fake('odradek', 'true', '.')
        self.fake('uname', 'echo Linux x86_64')
        self.fake('getconf', 'echo glibc 2.41')
        self.fake('id', 'echo 1000')
        self.fake('micromamba')
        for tool in filter(shutil.which, REAL_TOOLS):
            (self.root / 'bin' / tool).symlink_to(shutil.which(tool))
        (self.root / 'bin/bash').symlink_to(os.environ.get('TEST_BASH') or shutil.which('bash'))

    def fake(self, name, script=None, folder='bin'):
        path = self.root / folder / name
        path.parent.mkdir(exist_ok=True)
        path.unlink(missing_ok=True)
        path.write_text(f'#!/bin/sh\necho "{name} $*" >>"$FAKE/calls"\n{script or FAKES[name]}\n')
        path.chmod(0o755)

    def remove(self, *tools):
        for tool in tools:
            (self.root / 'bin' / tool).unlink(missing_ok=True)

    def debian(self, glibc='2.36', sudo=None):
        self.fake('getconf', f'echo glibc {glibc}')
        self.fake('apt-get')
        self.fake('dpkg-query')
        if sudo:
            self.fake('sudo')
            self.variables['SUDO'] = sudo

    def macos(self):
        if not shutil.which('shasum'):
            self.skipTest("perl's shasum is not installed")
        self.remove('flock', 'sha256sum')
        self.fake('uname', 'echo Darwin arm64')
        self.fake('getconf', 'false')
        self.fake('xcrun', 'echo /sdk')

    def install_tools(self, *state):
        shutil.copytree(self.root / 'toolchain', self.root / 'bin', dirs_exist_ok=True)
        for name in state:
            (self.root / name).touch()

    def start(self, command='./dev run', **variables):
        process = self.enterContext(subprocess.Popen(command.split(), cwd=self.clone, env=self.variables | variables, text=True,
                                                     stdout=subprocess.PIPE, stderr=subprocess.STDOUT, start_new_session=True))
        self.addCleanup(lambda: process.poll() is None and os.killpg(process.pid, signal.SIGKILL))
        return process

    def finish(self, process, status=0):
        output = process.communicate(timeout=300)[0]
        self.assertEqual(process.returncode, status, output)
        self.assertNotIn('not found', output)
        return output

    def passes(self, command='./dev run', **variables):
        return self.finish(self.start(command, **variables))

    def fails(self, command='./dev run', **variables):
        return self.finish(self.start(command, **variables), 1)

    def calls(self, start):
        return [line for line in (self.root / 'calls').read_text().splitlines() if line.startswith(start)]

    def assert_installations(self, apt=0, conda=0):
        self.assertEqual((len(self.calls('apt-get install')), len(self.calls('micromamba'))), (apt, conda))


class Decision(FakeSystem):
    def test_debian_as_root_keeps_its_packages(self):
        self.debian()
        self.fake('id', 'echo 0')
        self.passes()
        self.assert_installations(apt=1)

    def test_debian_with_an_old_compiler_takes_clang(self):
        self.debian(sudo='free')
        self.fake('c++', 'echo 12', 'toolchain')
        self.passes()
        self.assertIn(' clang-22', self.calls('apt-get install')[0])
        self.assertIn('=clang++-22', (self.clone / 'build/release/CMakeCache.txt').read_text())
        self.assertEqual((self.root / 'c-compiler').read_text(), 'clang-22\n')

    def test_debian_without_security_updates_learns_where_clang_is(self):
        self.debian(sudo='free')
        self.fake('apt-get', '[ "$1" = update ]')
        self.assertIn('bookworm-security', self.fails())

    def test_debian_with_gcc_16_takes_no_clang(self):
        self.debian(sudo='free')
        self.install_tools()
        self.passes()
        self.assertNotIn('clang', self.calls('apt-get install')[0])

    def test_debian_with_an_old_cmake_takes_one_from_pypi_once(self):
        self.debian(sudo='free')
        self.install_tools('packages', 'libraries')
        self.fake('cmake', 'echo cmake version 3.25.1')
        self.fake('python3', 'mkdir -p build/cmake/cmake/data/bin && cp "$FAKE/toolchain/cmake" build/cmake/cmake/data/bin')
        self.passes()
        self.passes()
        self.assertEqual(len(self.calls('python3 -m pip install')), 1)

    def test_debian_with_an_old_python_tests_with_conda_forge(self):
        self.debian(sudo='free')
        self.fake('python3', 'echo Python 3.11.2')
        self.assertIn('the tests need Python 3.15', self.passes('./dev test'))
        self.assert_installations(conda=1)

    def test_ubuntu_24_04_has_no_recent_compiler(self):
        self.debian('2.39', sudo='free')
        self.fake('dpkg-query', 'case $* in *base-files) echo 13ubuntu10 ;; *dpkg) echo installed ;; esac')
        self.assertIn('lacks GCC 16', self.passes())
        self.assert_installations(conda=1)

    def test_debian_asks_for_the_password_of_sudo(self):
        self.debian(sudo='password')
        self.assertIn('apt needs sudo', self.passes())
        self.assert_installations(apt=1)

    def test_debian_with_all_packages_needs_no_sudo(self):
        self.debian()
        self.install_tools('packages', 'libraries')
        self.passes('./dev test')
        self.assert_installations()

    def test_debian_without_sudo(self):
        self.debian()
        self.assertRegex(self.passes(), '^The compiler .* conda-forge, because .* apt needs root or sudo')
        self.assert_installations(conda=1)

    def test_debian_whose_sudo_refuses(self):
        self.debian(sudo='refuses')
        self.passes()
        self.passes('./dev test')
        self.assert_installations(conda=1)
        self.assertEqual(len(self.calls('sudo -v')), 1)

    def activate_conda_compiler(self):
        self.debian(sudo='free')
        (self.root / 'science/conda-meta').mkdir(parents=True)
        self.fake('c++', 'echo 16', 'science/bin')
        self.variables['PATH'] = f'{self.root}/science/bin:{self.root}/bin'

    def test_the_compiler_of_an_active_environment_gets_no_libraries_from_apt(self):
        self.install_tools('packages')
        self.activate_conda_compiler()
        self.assertIn('your conda environment has its own compiler but lacks some of the libraries', self.passes())
        self.assert_installations(conda=1)

    def test_a_complete_active_environment_needs_nothing(self):
        self.install_tools('libraries')
        self.activate_conda_compiler()
        self.passes()
        self.assert_installations()

    def test_a_build_with_the_systems_compiler_keeps_apt_in_an_active_environment(self):
        self.install_tools('libraries')
        self.passes(CXX=f'{self.root}/bin/c++')
        self.activate_conda_compiler()
        self.passes('./dev test')
        self.assert_installations(apt=1)

    def test_a_failure_of_apt_names_the_other_way(self):
        self.debian(sudo='free')
        self.fake('apt-get', 'exit 100')
        self.assertIn('ODRADEK_TOOLCHAIN=conda', self.fails())

    def test_ubuntu_22_04_is_left_alone(self):
        self.debian('2.35', sudo='free')
        self.fake('cmake', 'echo cmake version 3.22.1')
        self.assertIn('lacks CMake 4.4 or later, and its packages are older', self.passes('./dev test'))
        self.assert_installations(conda=1)
        self.assertEqual(self.calls('sudo'), [])

    def test_fedora_without_the_libraries(self):
        self.install_tools()
        self.assertIn('lacks some of the libraries', self.passes('./dev run --port 1'))
        self.assertEqual(self.calls('odradek'), ['odradek dev --port 1'])

    def test_fedora_with_the_libraries_looks_for_them_once(self):
        self.install_tools('libraries')
        self.passes()
        self.assertEqual(self.passes(), '')
        self.assert_installations()

    def test_an_old_compiler(self):
        self.install_tools('libraries')
        self.fake('c++', 'echo 15.2.0')
        self.assertIn('lacks GCC 16', self.passes())

    def test_macos(self):
        self.macos()
        self.assertIn('because this is macOS', self.passes())
        self.passes('./dev test')
        self.assertEqual(self.calls('python3 tests'), ['python3 tests/run_tests.py build/release'])
        [call] = self.calls('micromamba')
        self.assertEqual((self.root / 'platform').read_text(), 'osx-arm64\n')
        self.assertIn(' rocksdb >=', call)
        self.assertIn(' cxx-compiler ', call)
        self.assertNotRegex(call, 'binutils|gxx')

    def test_what_cannot_work_stops_before_it_installs(self):
        self.assertIn('must be system or conda', self.fails(ODRADEK_TOOLCHAIN='brew'))
        self.assertIn('docker build', self.fails('./dev package'))
        self.assertIn("system's clang", self.fails('./dev test --asan'))
        self.fake('getconf', 'echo glibc 2.17')
        self.assertIn('needs glibc 2.28', self.fails())
        self.fake('uname', 'echo Darwin arm64')
        self.fake('xcrun', 'false')
        self.assertIn('xcode-select --install', self.fails())
        self.fake('uname', 'echo Linux riscv64')
        self.assertIn('This machine is Linux riscv64', self.fails())
        self.assert_installations()

    def test_a_build_folder_keeps_its_way_until_told(self):
        self.install_tools('libraries')
        self.passes()
        stale = self.clone / 'build/release/stale.o'
        stale.touch()
        self.assertIn('built anew', self.passes(ODRADEK_TOOLCHAIN='conda'))
        self.assertFalse(stale.exists())
        self.assertNotIn('built anew', self.passes())
        self.assertIn('built anew', self.passes(ODRADEK_TOOLCHAIN='system'))

    def test_a_failed_build_runs_no_old_program(self):
        self.install_tools('libraries')
        self.passes()
        self.fake('ninja', 'false')
        self.fails()
        self.assertEqual(len(self.calls('odradek')), 1)


class Environment(FakeSystem):
    def read_until(self, process, start):
        self.assertTrue(any(line.startswith(start) for line in process.stdout), start)

    def start_paused(self):
        os.mkfifo(self.root / 'pause')
        process = self.start()
        self.read_until(process, 'paused')
        return process

    def test_a_killed_installation_is_done_again(self):
        os.killpg(self.start_paused().pid, signal.SIGKILL)
        (self.root / 'pause').unlink()
        self.passes()
        self.assert_installations(conda=2)

    def test_a_failed_installation_is_not_used(self):
        (self.root / 'offline').touch()
        self.assertIn('Run the command again', self.fails())
        self.assertEqual(self.calls('cmake'), [])

    def test_two_at_once_install_once(self):
        first, second = self.start_paused(), self.start('./dev setup')
        self.read_until(second, 'Waiting for another installation')
        (self.root / 'pause').write_text('')
        self.finish(first)
        self.finish(second)
        self.assert_installations(conda=1)

    def test_two_at_once_on_macos(self):
        self.macos()
        self.test_two_at_once_install_once()

    def test_follows_the_packages_but_not_the_comments(self):
        self.passes()
        path = self.clone / 'environment.yml'
        path.write_text(path.read_text().replace('\n', '  # a comment\n'))
        self.assertNotIn('built anew', self.passes())
        path.write_text(path.read_text().replace('dependencies:', 'dependencies:\n  - gdb'))
        self.assertIn('built anew', self.passes())
        self.assert_installations(conda=2)

    def test_a_removed_cache_comes_back(self):
        self.passes()
        os.utime(self.clone / 'build/release/CMakeCache.txt', (1, 1))
        shutil.rmtree(self.root / 'anna')
        self.assertIn('built anew', self.passes())

    def test_avoids_paths_with_spaces(self):
        self.variables['HOME'] += ' maria'
        self.assertIn('Set ODRADEK_CACHE', self.fails())
        self.assertIn(f'in {self.root}/cache/conda-forge/', self.passes(ODRADEK_CACHE=f'{self.root}/cache'))
        self.clone = self.clone.rename(self.root / 'clone')
        self.assertIn(f'in {self.clone}/build/conda-forge/', self.passes())

    def test_without_an_installer_it_stops_and_says_what_to_install(self):
        self.remove('micromamba')
        for command in './dev run', Pip.BUILD:
            self.assertRegex(self.fails(command), 'because this system lacks .*\n.*needs micromamba, mamba or conda, and none of them is in PATH')
        self.assertEqual(list(self.root.glob('anna/**/conda-forge/*')), [])

    def test_takes_the_first_installer_in_its_order(self):
        self.fake('mamba', FAKES['micromamba'])
        self.fake('conda', FAKES['micromamba'])
        for installer in 'micromamba', 'mamba', 'conda':
            self.assertIn(f'Installing them with {installer} in', self.passes())
            [call] = self.calls(f'{installer} create')
            self.assertEqual('--root-prefix' in call, installer == 'micromamba')
            self.remove(installer)
            shutil.rmtree(self.root / 'anna')

    def test_a_complete_environment_needs_no_installer(self):
        self.passes()
        self.remove('micromamba')
        self.passes('./dev test')

    def test_takes_a_mirror(self):
        self.passes(ODRADEK_CONDA_CHANNEL='file:///mirror')
        self.assertIn('--override-channels --channel file:///mirror binutils', self.calls('micromamba')[0])

    def test_ignores_the_versions_that_the_user_has_pinned(self):
        self.passes()
        self.assertIn(' --no-pin ', self.calls('micromamba')[0])

    def test_each_package_has_an_upper_bound(self):
        dependencies = (ROOT / 'environment.yml').read_text().partition('dependencies:')[2]
        self.assertNotRegex(dependencies, r'(?m)^  - (?!\S+ (\d|\S*<))')


class Pip(FakeSystem):
    BUILD = 'packaging/python/build_program.sh out /pip/bin'

    def test_names_the_packages_of_debian(self):
        self.debian(sudo='free')
        self.install_tools()
        self.assertRegex(self.fails(self.BUILD), 'apt-get install .* librocksdb-dev')
        self.assert_installations()

    def test_names_clang_in_place_of_an_old_compiler(self):
        self.debian(sudo='free')
        self.install_tools()
        self.fake('c++', 'echo 12')
        self.assertRegex(self.fails(self.BUILD), 'apt-get install .* clang-22')

    def test_packs_the_libraries_of_conda_forge(self):
        self.debian(sudo='refuses')
        self.fake('ldd', 'cd "$CMAKE_PREFIX_PATH"; mkdir lib; touch lib/libuv.so.1; echo "libuv.so.1 => $PWD/lib/./libuv.so.1 (0x1)"; '
                         'echo "libc.so.6 => /lib/libc.so.6 (0x2)"')
        self.passes(self.BUILD)
        self.assertCountEqual([path.name for path in self.clone.glob('out/*/*')], ['odradek', 'odradek-kerberos', 'libuv.so.1'])
        self.assertEqual(self.calls('sudo -v'), [])
