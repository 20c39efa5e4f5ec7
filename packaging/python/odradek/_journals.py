"""The folder in which brokers count their clients, for `odradek run` or for pytest's matrix.

cmd/broker/testing/intercept/report/report_journal.h in Odradek's sources describes its files.
"""
import contextlib
import json
import os
import re
import shutil
import tempfile
from pathlib import Path
from typing import Any, Dict, Iterator, Optional

VARIABLE = 'ODRADEK_RUN_DIR'
FOLDER_OF_RUN = re.compile(r'/odradek-run-[^/]+/\d+\.(clients|requests)$')
ANCESTORS_MAX = 64
CHAOS_PLAN = 'chaos.plan'


def _open_files(process: Path) -> Iterator[str]:
    for link in (process / 'fd').iterdir():
        with contextlib.suppress(FileNotFoundError):  # it has just been closed
            yield os.readlink(link)


def enclosing_run() -> Optional[str]:
    """The folder of the innermost run.  tox drops the variable, but the run is an ancestor of this process, and keeps its folder open."""
    if os.path.isdir(os.environ.get(VARIABLE, '')):
        return os.environ[VARIABLE]
    process = Path('/proc', str(os.getppid()))
    for _ in range(ANCESTORS_MAX):
        try:
            with contextlib.suppress(PermissionError):  # the process is another user's
                for path in filter(FOLDER_OF_RUN.search, _open_files(process)):
                    return path
            process = Path('/proc', (process / 'stat').read_text(errors='replace').rpartition(')')[2].split()[1])
        except OSError:  # there is no further ancestor, or no /proc
            break
    return None


def _is_release(given: str, name: Optional[str]) -> bool:
    """A broker calls the release 0.11 by the name 0.11.0, and 2.8.2 by the name 2.8."""
    return name is not None and (name in (given, given + '.0') or given.startswith(name + '.'))


class Journals:
    """From now until `close`, the brokers that this process and its children start write their journals here."""

    def __init__(self) -> None:
        self._outer = enclosing_run()
        self._previous = os.environ.get(VARIABLE)
        # The ending tells the brokers how much an enclosing run wants to know.
        self._folder = Path(tempfile.mkdtemp(prefix='odradek-matrix-', suffix=Path(self._outer or 'none.clients').suffix))
        if self._outer and Path(self._outer, CHAOS_PLAN).exists():
            shutil.copy(Path(self._outer, CHAOS_PLAN), self._folder)
        os.environ[VARIABLE] = str(self._folder)

    def close(self) -> None:
        os.environ.pop(VARIABLE, None)
        if self._previous is not None:
            os.environ[VARIABLE] = self._previous
        for path in self._folder.iterdir() if self._outer else ():
            if path.name != CHAOS_PLAN:
                shutil.move(str(path), str(self._outer))
        shutil.rmtree(self._folder)

    def has_missing_broker(self) -> bool:
        return any(mark.is_symlink() or mark.stat().st_size for mark in self._folder.glob('*.missing'))

    def has_served(self, release: str) -> bool:
        """Whether a broker of the release has served a produce, fetch or group request."""
        return any(client.get('was_served') and _is_release(release, client['as_version']) for client in self._clients())

    def _clients(self) -> Iterator[Dict[str, Any]]:
        for path in [*self._folder.glob('*.clients'), *self._folder.glob('*.requests')]:
            # A kill may have cut the last line short.
            for line in path.read_bytes().split(b'\n')[:-1]:
                yield from json.loads(line)['clients']
