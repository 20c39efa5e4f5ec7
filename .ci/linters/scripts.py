"""ruff and mypy for Python sources, and shellcheck for shell scripts."""
from __future__ import annotations

import itertools
import os
import re
import subprocess
from pathlib import Path

SHELL = re.compile(rb'#!.*\b(ba)?sh\b')
# Tests need no annotations. The shared library and the other system tests have them, and keep them.
UNTYPED = re.compile(r'^tests/(?!lib/|system/)|^tests/system/(chaos|hostile|platforms|startup|three-nodes)/|^compat/apache/(oracle|releases)/|_test\.py$|^examples/billing/test_')
PACKAGES = ['tests/lib/harness', 'packaging/python/odradek']


def is_shell_script(root: Path, path: str) -> bool:
    with open(root / path, 'rb') as file:
        return path.endswith('.sh') or SHELL.match(file.readline(80)) is not None


def passes(root: Path, *command: str, **variables: str) -> bool:
    return subprocess.run(command, cwd=root, env={**os.environ, **variables}, check=False).returncode == 0


def check_python(root: Path, python: Path, files: list[str]) -> bool:
    """`python` is that of an environment with ruff and mypy."""
    if not files:
        return True
    typed = sorted((str(Path(path).parent), path) for path in files if not UNTYPED.search(path))
    print(f'ruff over {len(files)} files, mypy over {len(typed)}', flush=True)
    results = [passes(root, str(python.with_name('ruff')), 'check', '--quiet', *files)]
    # Folder by folder, because several folders have a program of the same name.
    for folder, rows in itertools.groupby(typed, key=lambda row: row[0]):
        if folder in PACKAGES:
            results.append(passes(root, str(python), '-m', 'mypy', folder))
        else:  # as Python does, mypy looks beside the script first
            results.append(passes(root, str(python), '-m', 'mypy', *(path for _, path in rows), MYPYPATH=folder))
    return all(results)


def check_shell(root: Path, files: list[str]) -> bool:
    if not files:
        return True
    print(f'shellcheck over {len(files)} files', flush=True)
    return passes(root, 'shellcheck', '--format=gcc', '--severity=warning', *files)
