"""Runs the linters over new code: clang-tidy, ruff, mypy and shellcheck.

Without arguments it reads the files that differ from main. C++ is new if it was written since the release bf24839.
Python sources and shell scripts are new if they were added since the release 5edd035. A file that was moved is not new.
"""
from __future__ import annotations

import argparse
import os
import sys
from pathlib import Path

import clang_tidy
import scripts
from history import Since, git, tree_files

OLD_CPP = 'bf24839'
OLD_SCRIPTS = '5edd035'
CPP_FOLDERS = ('bench/', 'cluster/', 'cmd/', 'storage/', 'tests/', 'wire/')


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog='./dev lint', description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument('--build', type=Path, required=True, help=argparse.SUPPRESS)
    parser.add_argument('--python', type=Path, required=True, help=argparse.SUPPRESS)
    scope = parser.add_mutually_exclusive_group()
    scope.add_argument('--new', action='store_true', help='all new code, as CI does')
    scope.add_argument('--since', metavar='COMMIT', help='the C++ lines and the scripts written since this commit')
    scope.add_argument('--all', action='store_true', help='all C++, new or not')
    parser.add_argument('paths', nargs='*', metavar='PATH', help='only these files and folders; alone: every line of them')
    return parser.parse_args()


def changed_since(root: Path, commit: str) -> set[str]:
    return set((git(root, 'diff', '--name-only', commit) + git(root, 'ls-files', '--others', '--exclude-standard')).splitlines())


def select_files(root: Path, arguments: argparse.Namespace) -> list[str]:
    files = tree_files(root)
    if arguments.paths:
        named = {path: Path(os.path.relpath(root / path, root)) for path in arguments.paths}
        inside = {path: [file for file in files if place in (Path(file), *Path(file).parents)] for path, place in named.items()}
        if unknown := [path for path in inside if not inside[path]]:
            sys.exit(f'lint: the repository has no file or folder {unknown[0]}')
        files = sorted({file for found in inside.values() for file in found})
    if arguments.since or not (arguments.new or arguments.all or arguments.paths):
        has_main = git(root, 'branch', '--list', 'main') != ''
        changed = changed_since(root, arguments.since or (git(root, 'merge-base', 'HEAD', 'main').strip() if has_main else 'HEAD'))
        files = [path for path in files if path in changed]
    return files


def select_lines(root: Path, arguments: argparse.Namespace, files: list[str]) -> dict[str, set[int]]:
    sources = [path for path in files if path.startswith(CPP_FOLDERS) and path.endswith(('.cc', '.h'))]
    # They need Darwin's headers. ./dev check macos compiles them, with warnings as errors.
    sources = [path for path in sources if '/darwin/' not in path]
    if arguments.all or (arguments.paths and not (arguments.new or arguments.since)):
        return {path: set(range(1, (root / path).read_bytes().count(b'\n') + 2)) for path in sources}
    since = Since(root, arguments.since or OLD_CPP)
    return {path: lines for path in sources if (lines := since.written_lines(path))}


def cache_folder() -> Path:
    """The folder of tests/lib/install_once.sh."""
    return Path(os.environ.get('ODRADEK_CACHE') or Path(os.environ.get('XDG_CACHE_HOME') or Path.home() / '.cache') / 'odradek')


def main() -> int:
    arguments = parse_arguments()
    root = Path(git(Path.cwd(), 'rev-parse', '--show-toplevel').strip()).resolve()
    if git(root, 'rev-parse', '--is-shallow-repository').strip() == 'true':
        sys.exit('lint: the history tells what is new, and this clone is shallow. Run: git fetch --unshallow')
    files = select_files(root, arguments)
    first_release = Since(root, OLD_SCRIPTS)
    new = [path for path in files if first_release.is_new(path)]
    cache = cache_folder() / 'clang-tidy'
    results = {
        'Python': scripts.check_python(root, arguments.python, [path for path in new if path.endswith('.py')]),
        'shell': scripts.check_shell(root, [path for path in new if scripts.is_shell_script(root, path)]),
        'C++': clang_tidy.check(root, arguments.build.resolve(), cache, select_lines(root, arguments, files)),
    }
    failed = [language for language, passed in results.items() if not passed]
    print(f'lint: findings in {", ".join(failed)}; see above' if failed else 'lint: clean')
    return 1 if failed else 0


if __name__ == '__main__':
    sys.exit(main())
