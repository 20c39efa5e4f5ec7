"""What the Python clients' programs for tests/system/defaults/defaults.py share: counters, threads, the end.

  PROGRAM BOOTSTRAP TOPIC SECONDS

Last line: `produced N consumed N transactions N`.
"""
import logging
import os
import sys
import threading
import time
import traceback
import warnings
from collections.abc import Callable, Iterator
from typing import NoReturn

AHEAD_MAX = 5000  # records that wait for the consumer
LARGE_EVERY, LARGE_BYTES = 1000, 900000
TRANSACTION = 100


class Load:
    def __init__(self) -> None:
        self.bootstrap, self.topic, seconds = sys.argv[1:]
        self.end = time.monotonic() + float(seconds)
        self.produced = self.consumed = self.transactions = 0
        self.failure: object = None
        self.is_over, self.lock = False, threading.Lock()

    def fail(self, error: object) -> None:
        if self.failure is None:
            print('FAILED: %r' % (error,), file=sys.stderr, flush=True)
        self.failure = error

    def is_going(self) -> bool:
        return time.monotonic() < self.end and self.failure is None

    def next_value(self) -> bytes | None:
        """That of a plain record; None while the consumer is far behind."""
        if self.produced - self.consumed > AHEAD_MAX:
            return None
        self.add(1)
        return b'p' * (LARGE_BYTES if self.produced % LARGE_EVERY == 0 else 100)

    def values(self) -> Iterator[bytes]:
        while self.is_going():
            value = self.next_value()
            if value is None:
                time.sleep(0.001)
            else:
                yield value

    def add(self, count: int) -> None:
        with self.lock:
            self.produced += count

    def committed(self) -> None:
        """A transaction with its records."""
        self.transactions += 1
        self.add(TRANSACTION)

    def run(self, produce: Callable[['Load', str | None], None], transact: Callable[['Load'], None], consume: Callable[['Load'], None]) -> NoReturn:
        """Each gets this object; produce a codec, too."""
        logging.basicConfig(level=logging.WARNING, format='%(levelname)s %(name)s %(message)s')
        warnings.simplefilter('ignore', DeprecationWarning)

        def start(work: Callable[..., None], *arguments: str | None) -> threading.Thread:
            def guarded() -> None:
                try:
                    work(self, *arguments)
                except Exception as error:
                    traceback.print_exc()
                    self.fail(error)
            thread = threading.Thread(target=guarded, daemon=True)
            thread.start()
            return thread
        consumer = start(consume)
        for thread in [start(produce, None), start(produce, 'gzip'), start(transact)]:
            thread.join()
        patience = time.monotonic() + 60
        while self.consumed < self.produced and self.failure is None and time.monotonic() < patience:
            time.sleep(0.01)
        self.is_over = True
        consumer.join(10)
        print('produced %d consumed %d transactions %d' % (self.produced, self.consumed, self.transactions), flush=True)
        sys.stderr.flush()
        os._exit(0 if self.failure is None and self.consumed == self.produced else 1)
