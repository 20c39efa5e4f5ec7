"""Serves the calls of ../client_process.py with the functions of a Python client's module."""
import os
import sys
import threading
import time
import traceback
from collections.abc import Callable, Iterator, Mapping
from typing import Any, Optional

BOOTSTRAP = sys.argv[1]
SECONDS = 30
MAX_REQUEST_BYTES = 2_000_000  # above the limits of brokers, so that the broker decides
HEADER = 'trace'

Configs = dict[str, Any]


class NoApi(Exception):
    """The library cannot do this with any broker."""


class Reported(Exception):
    """An error that the library returns and does not raise. Its text is the error's name."""


def padded(value: str, size: int) -> bytes:
    return value.encode().ljust(size, b'.')


def record_text(value: bytes, timestamp: int, is_append_time: bool, headers: Any) -> str:
    header = dict(headers or ()).get(HEADER, b'')
    return f'{value.rstrip(b".").decode()},{len(value)},{timestamp},{"LogAppendTime" if is_append_time else "CreateTime"},{header.decode()}'


def polls() -> Iterator[None]:
    """Limits a consumer's loop."""
    deadline = time.monotonic() + SECONDS
    while time.monotonic() < deadline:
        yield
    raise Reported('PollTimeout')


def keywords(configs: Configs, known: Any) -> Configs:
    """Kafka's configs as the keyword arguments of a constructor."""
    named = {name.replace('.', '_'): value for name, value in configs.items()}
    if unknown := [name for name in named if name not in known]:
        raise NoApi(*unknown)
    return named


def as_text(configs: Configs) -> dict[str, str]:
    return {name: str(value).lower() if isinstance(value, bool) else str(value) for name, value in configs.items()}


def _typed(text: str) -> object:
    return int(text) if text.lstrip('-').isdigit() else {'true': True, 'false': False}.get(text, text)


def serve(operations: Mapping[str, Callable[..., Optional[str]]], error_name: Callable[[Exception], Optional[str]]) -> None:
    """error_name returns None for an exception that is not the library's."""
    lock = threading.Lock()

    def perform(number: str, operation: str, *fields: str) -> None:
        try:
            given = {name: _typed(value) for name, value in (field.split('=', 1) for field in fields)}
            configs = {name: given.pop(name) for name in list(given) if '.' in name or name == 'retries'}
            status, text = 'ok', operations[operation](configs, **given) or ''
        except NoApi as missing:
            status, text = 'no-api', str(missing)
        except Exception as error:
            print(operation, *fields, traceback.format_exc(), file=sys.stderr, flush=True)
            name = str(error) if isinstance(error, Reported) else error_name(error)
            status, text = ('error', name) if name else ('crash', repr(error))
        with lock:
            print(number, status, ' '.join(text.split()), sep='\t', flush=True)

    for line in sys.stdin:
        threading.Thread(target=perform, args=line.rstrip('\n').split('\t'), daemon=True).start()
    os._exit(0)  # the libraries' own threads would keep the process alive
