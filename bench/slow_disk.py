"""A disk whose syncs take as much longer as the benchmark says, and what that disk can do without a broker."""
import concurrent.futures
import contextlib
import ctypes
import mmap
import os
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator, Sequence

SOURCE = os.path.join(os.path.dirname(os.path.abspath(__file__)), 'slow_disk.c')
COMPILER = os.environ.get('CC', 'cc')
MIB = 1 << 20
SYNC_PERIOD_SECONDS = 0.001
OVERWRITTEN_PAGES = 256
UNLIMITED_RATE = 1_000_000_000
STALL_SECONDS = 0.02
CALM_SECONDS = 2.6  # Linux reports free pages to the host every two seconds.
CALM_PATIENCE_SECONDS = 30


class SlowDisk:
    """Programs that start with `environment` share one delay and one count of syncs. The probes write to `folder`."""

    def __init__(self, folder: str) -> None:
        self.folder = folder
        library, shared = os.path.join(folder, 'slow_disk.so'), os.path.join(folder, 'slow_disk.shared')
        if not os.path.exists(library) or os.path.getmtime(library) < os.path.getmtime(SOURCE):
            subprocess.run([COMPILER, '-O1', '-Wall', '-shared', '-fPIC', '-Wl,-Bsymbolic', '-o', library, SOURCE, '-ldl'], check=True)
        with open(shared, 'w+b') as file:
            file.truncate(16)
            self._shared = memoryview(mmap.mmap(file.fileno(), 0)).cast('q')
        self.environment = {'LD_PRELOAD': library, 'SLOW_DISK_FILE': shared}
        os.environ['SLOW_DISK_FILE'] = shared
        self.library = ctypes.CDLL(library, use_errno=True)
        self.library.timed_append.restype = ctypes.c_int64

    def delay_syncs(self, ms: float) -> None:
        self._shared[0] = int(ms * 1e6)

    @property
    def syncs(self) -> int:
        return self._shared[1]

    def sync_ms(self, nodes: int) -> float:
        """The median time to append 1 KB to a file and to fdatasync it. Each node has a writer; they begin together, like replicas."""
        times, _ = self._append(bytes(1000), writers=nodes, files=1, seconds=0.3, period=SYNC_PERIOD_SECONDS)
        return statistics.median(times) * 1000

    def bandwidth_mib_per_s(self, writers: int, files: int, block_bytes: int, seconds: float) -> float:
        """Each writer appends a block to one of its `files` files, syncs it, and goes on to the next."""
        times, took = self._append(os.urandom(block_bytes), writers, files, seconds)
        return len(times) * block_bytes / MIB / took

    @contextlib.contextmanager
    def bare_syncs(self, writers: int, rate: int) -> Iterator[None]:
        """Meanwhile each writer overwrites a page of its file and syncs it, up to `rate` times a second."""
        stop = ctypes.c_bool()

        def write() -> None:
            with tempfile.NamedTemporaryFile(dir=self.folder) as file:
                if self.library.sync_at_rate(file.fileno(), OVERWRITTEN_PAGES, rate, ctypes.byref(stop)) != 0:
                    raise OSError(ctypes.get_errno(), 'cannot write and sync', file.name)

        with concurrent.futures.ThreadPoolExecutor(writers) as pool:
            running = [pool.submit(write) for _ in range(writers)]
            try:
                yield
            finally:
                stop.value = True
            for each in running:
                each.result()

    def waits_ms(self, writers: int, rate: int, seconds: float) -> list[float]:
        """`rate` records a second are due at each writer. Returns how long each waits until a page has been overwritten and synced."""
        def write(_: int) -> list[float]:
            waits = (ctypes.c_int64 * round(rate * seconds))()
            with tempfile.NamedTemporaryFile(dir=self.folder) as file:
                if self.library.timed_syncs(file.fileno(), OVERWRITTEN_PAGES, rate, waits, len(waits)) != 0:
                    raise OSError(ctypes.get_errno(), 'cannot write and sync', file.name)
            return [wait / 1e6 for wait in waits]

        with concurrent.futures.ThreadPoolExecutor(writers) as pool:
            return [wait for own in pool.map(write, range(writers)) for wait in own]

    def syncs_per_s(self, writers: int, seconds: float) -> float:
        """Each writer overwrites a page and syncs it, without a pause."""
        before, began = self.syncs, time.monotonic()
        with self.bare_syncs(writers, UNLIMITED_RATE):
            time.sleep(seconds)
        return (self.syncs - before) / (time.monotonic() - began)

    def wait_until_calm(self) -> None:
        """Seconds after much memory has become free, a virtual machine may hand it back to its host, and its disk stalls meanwhile."""
        calm_since = began = time.monotonic()
        while time.monotonic() - calm_since < CALM_SECONDS:
            times, _ = self._append(bytes(1000), writers=1, files=1, seconds=0.2, period=SYNC_PERIOD_SECONDS)
            if max(times) > STALL_SECONDS:
                calm_since = time.monotonic()
            if calm_since - began > CALM_PATIENCE_SECONDS:
                print(f'a sync still takes {max(times) * 1000:.0f} ms after {CALM_PATIENCE_SECONDS} s: the disk is busy', file=sys.stderr)
                return

    def _append(self, block: bytes, writers: int, files: int, seconds: float, period: float = 0) -> tuple[list[float], float]:
        """Returns the time of each append with its sync, and that of all. With a period, they begin at its multiples."""
        def append(own: Sequence[int]) -> list[float]:
            times: list[float] = []
            while time.monotonic() < began + seconds:
                if period:
                    time.sleep(period - time.monotonic() % period)
                times.append(self.library.timed_append(own[len(times) % files], block, ctypes.c_size_t(len(block))) / 1e9)
                if times[-1] < 0:
                    raise OSError(ctypes.get_errno(), 'cannot append and sync', self.folder)
            return times

        with contextlib.ExitStack() as stack, concurrent.futures.ThreadPoolExecutor(writers) as pool:
            folder = stack.enter_context(tempfile.TemporaryDirectory(dir=self.folder))
            opened = [stack.enter_context(open(os.path.join(folder, str(number)), 'wb')).fileno() for number in range(writers * files)]
            began = time.monotonic()
            times = [each for own in pool.map(append, (opened[first::writers] for first in range(writers))) for each in own]
            return times, time.monotonic() - began
