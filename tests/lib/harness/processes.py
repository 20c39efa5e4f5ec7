"""Ports, folders and processes of a test. No process outlives the test."""
import fcntl
import functools
import os
import random
import re
import signal
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Mapping, Sequence
from typing import IO, Any, NoReturn

STARTED: list[subprocess.Popen[Any]] = []
_given_ports: set[int] = set()
_locks: dict[str, IO[str]] = {}


class BrokerError(Exception):
    """A node or a cluster did not do what the test expects."""


@functools.lru_cache(maxsize=None)
def _port_locks() -> int:
    return os.open(os.path.join(tempfile.gettempdir(), f'odradek-ports-{os.getuid()}.lock'), os.O_RDWR | os.O_CREAT | os.O_NOFOLLOW, 0o600)


def free_ports(count: int) -> list[int]:
    """Never returns a port twice, because a node that is not running still owns its ports. Nor does another test get it meanwhile.

    The ports are below the ephemeral range, so that a client cannot take the port of a node that is down.
    """
    ports: list[int] = []
    locks = _port_locks()
    while len(ports) < count:
        port = random.randrange(15000, 32000)
        with socket.socket() as probe:
            try:
                fcntl.lockf(locks, fcntl.LOCK_EX | fcntl.LOCK_NB, 1, port)
                probe.bind(('127.0.0.1', port))
            except OSError:
                continue
        if port not in _given_ports:
            _given_ports.add(port)
            ports.append(port)
    return ports


def claim(home: str) -> None:
    """Waits until no other test uses the folder, and holds it until this process ends."""
    if home not in _locks:
        os.makedirs(os.path.dirname(home), exist_ok=True)
        _locks[home] = open(home + '.lock', 'w')
        fcntl.flock(_locks[home], fcntl.LOCK_EX)


def start_program(command: Sequence[str], log_path: str, cwd: str, environment: Mapping[str, str] | None = None) -> subprocess.Popen[bytes]:
    """Appends the output to the log. The program leads a process group, so that its children end with it."""
    with open(log_path, 'ab') as log:
        process = subprocess.Popen(command, stdout=log, stderr=log, stdin=subprocess.DEVNULL, cwd=cwd, start_new_session=True,
                                   env={**os.environ, **(environment or {})})
    STARTED.append(process)
    return process


def wait_for_log(process: subprocess.Popen[bytes], log_path: str, pattern: str, seconds: float) -> str:
    """Returns the log as soon as it matches the regular expression."""
    deadline = time.monotonic() + seconds
    while True:
        code = process.poll()  # before the read, so that the last lines count
        with open(log_path, errors='replace') as log:
            text = log.read()
        if re.search(pattern, text):
            return text
        if code is not None:
            raise BrokerError(f'the program ended with {code} and did not log: {pattern}; see {log_path}')
        if time.monotonic() > deadline:
            raise BrokerError(f'not logged within {seconds} s: {pattern}; see {log_path}')
        time.sleep(0.005)


def end_program(process: subprocess.Popen[bytes]) -> None:
    """Kills the process group, unless the program has ended."""
    if process.poll() is None:
        os.killpg(process.pid, signal.SIGKILL)
        process.wait()


def end_all() -> None:
    for process in STARTED:
        end_program(process)


def end_all_on_signals() -> None:
    def end(number: int, _: object) -> None:
        # Not end_all: it waits, and the interrupted code may hold the lock of Popen.wait.
        for process in STARTED:
            if process.poll() is None:
                os.killpg(process.pid, signal.SIGKILL)
        os._exit(128 + number)
    for number in (signal.SIGTERM, signal.SIGINT):
        signal.signal(number, end)


def run(main: Callable[[], int | None]) -> NoReturn:
    """Exits with the result of main, and kills what it has left running."""
    try:
        sys.exit(main())
    except BrokerError as error:
        sys.exit(str(error))
    finally:
        end_all()
