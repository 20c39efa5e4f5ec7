"""The order of runs and the tables of `./dev bench durable`, and the calls that the slow disk delays."""
import functools
import os
import subprocess
import sys
import tempfile
import time
import unittest

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import bulk
import durable_page as page
import durable_results as saved
from durable_results import Case, Key, Result
from slow_disk import SlowDisk

PLAIN, SLOW = Case('librdkafka', 1, 100, 'plain'), Case('librdkafka', 1, 100, 'slow')
LATENCY = {'p50_ms': 5, 'p99_ms': 6, 'broker_cores': 0.2, 'machine_cores': 0.3}


def results_of(case, measure, **figures):
    return {saved.key_of(case, measure, name): Result([run], name, 'a machine', '2026-01-02 03:04:05') for name, run in figures.items()}


class ResultsTest(unittest.TestCase):
    def test_the_slow_disk_stands_beside_the_plain_runs_of_those_that_do_not_sync(self):
        results = results_of(SLOW, 'speed', fsync={'records_per_s': 1}, apache={'records_per_s': 2})
        self.assertEqual([row.values for row in saved.rows_of(results, SLOW, 'speed')], [{'fsync': 1, 'apache': 2}])
        self.assertEqual([row.values for row in saved.rows_of(results, PLAIN, 'speed')], [{'apache': 2}])

    def test_runs_alternate_and_only_syncing_brokers_get_the_slow_disk_and_the_reader(self):
        once = [Key(PLAIN, 'speed', 'fsync'), Key(PLAIN, 'speed', 'apache'), Key(SLOW, 'speed', 'fsync')]
        self.assertEqual(saved.schedule([PLAIN, SLOW], 'speed', ['fsync', 'apache'], 2), once + once[::-1])
        self.assertEqual(saved.schedule([PLAIN], 'reader', ['relaxed', 'apache'], 2), [])

    def test_results_are_read_as_they_were_written(self):
        results = results_of(SLOW, 'latency', fsync=LATENCY, apache=LATENCY)
        with tempfile.TemporaryDirectory() as folder:
            saved.write_results(folder + '/results.json', results)
            self.assertEqual(saved.read_results(folder + '/results.json'), results)


class PageTest(unittest.TestCase):
    RESULTS = results_of(PLAIN, 'speed', fsync={'records_per_s': 3000, 'disk_mib_per_s': 900}, other={'records_per_s': 77, 'disk_mib_per_s': 900},
                         apache={'records_per_s': 2000})

    def test_figures_of_an_earlier_run_have_a_star(self):
        rows = list(saved.rows_of(self.RESULTS, PLAIN, 'speed'))
        self.assertIn('3,000*', page.terminal_table(self.RESULTS, rows, 'later'))
        self.assertNotIn('*', page.terminal_table(self.RESULTS, rows, '2026-01-02 03:04:05'))


class BulkTest(unittest.TestCase):
    def test_runs_alternate_and_the_other_program_leaves_early(self):
        self.assertEqual(bulk.turns(['odradek', 'apache', 'other'], 3, 2), ['odradek', 'apache', 'other', 'other', 'apache', 'odradek', 'odradek', 'apache'])

    def test_the_page_has_medians_and_their_ratio_and_refuses_short_runs(self):
        def results(seconds):
            return {Key(bulk.LOADS['100'].case, '100', name): Result([{'records_per_s': rate, 'cpu_s_per_gib': 1} for rate in rates], name, '', '', seconds)
                    for name, rates in {'odradek': (9000, 3000, 10), 'apache': (2000, 1, 2500)}.items()}
        self.assertIn('| 100 partitions | records a second | 3,000 | 2,000 | 1.50 |', bulk.doc_table(results(20)))
        self.assertRaises(SystemExit, bulk.doc_table, results(3))


# Prints the count of syncs after each call.
CALLS = '''
import ctypes, mmap, os, struct
libc, long = ctypes.CDLL(None), ctypes.c_long
iovec, RWF_DSYNC = (ctypes.c_char_p * 2)(b'x', 1), 2  # conda-forge's os.pwritev takes no flags
plain = os.open('plain', os.O_RDWR | os.O_CREAT)
synced = os.open('synced', os.O_RDWR | os.O_CREAT | os.O_DSYNC)
for call in [%s]:
    call()
    with open(os.environ['SLOW_DISK_FILE'], 'rb') as shared:
        print(struct.unpack('2q', shared.read())[1])
'''


@unittest.skipUnless(sys.platform == 'linux', 'the slow disk wraps the calls of Linux')
class SlowDiskTest(unittest.TestCase):
    def test_each_call_that_waits_for_the_disk_is_one_sync_and_takes_longer(self):
        calls = {
            'os.write(plain, b"x")': 0, 'os.pwritev(plain, [b"x"], 0)': 0, 'libc.sync_file_range(plain, long(0), long(0), 2)': 0,
            'os.fsync(plain)': 1, 'os.fdatasync(plain)': 1, 'libc.sync_file_range(plain, long(0), long(0), 6)': 1, 'mmap.mmap(plain, 1).flush()': 1,
            'libc.syncfs(os.open("/proc", os.O_RDONLY))': 1, 'libc.pwritev64v2(plain, iovec, 1, long(0), RWF_DSYNC)': 1, 'os.write(synced, b"x")': 1,
            'os.writev(synced, [b"x"])': 1, 'os.pwrite(synced, b"x", 0)': 1, 'os.pwritev(synced, [b"x"], 0)': 1,
        }
        with tempfile.TemporaryDirectory() as folder:
            disk = SlowDisk(folder)
            script = CALLS % ', '.join('lambda: ' + call for call in calls)
            counts = [0, *map(int, subprocess.check_output([sys.executable, '-c', script], cwd=folder, env={**os.environ, **disk.environment}).split())]
            self.assertEqual({call: counts[at + 1] - counts[at] for at, call in enumerate(calls)}, calls)
            disk.delay_syncs(20)
            with open(folder + '/plain') as file:
                began = time.monotonic()
                disk.library.fsync(file.fileno())
                self.assertGreaterEqual(time.monotonic() - began, 0.02)

    def test_the_probes_meet_the_delay(self):
        with tempfile.TemporaryDirectory() as folder:
            disk = SlowDisk(folder)
            disk.delay_syncs(20)
            self.assertGreaterEqual(disk.sync_ms(nodes=3), 20)
            # Five writers with a sync for each MiB can not do more than 250 of them in a second.
            for probe in functools.partial(disk.bandwidth_mib_per_s, files=2, block_bytes=1 << 20), disk.syncs_per_s:
                # On a busy machine a short probe can end before its writers have begun.
                rates = (probe(writers=5, seconds=seconds) for seconds in (0.1, 1, 10, 60))
                self.assertTrue(0 < next(filter(None, rates), 0) <= 250)

    def test_a_record_that_is_due_during_a_sync_waits_for_the_next_one_too(self):
        with tempfile.TemporaryDirectory() as folder:
            disk = SlowDisk(folder)
            disk.delay_syncs(20)
            waits = disk.waits_ms(writers=2, rate=1000, seconds=0.1)
            self.assertEqual(len(waits), 200)
            self.assertGreaterEqual(min(waits), 20)
            self.assertGreaterEqual(max(waits), 39)
            self.assertLessEqual(disk.syncs, 12)


if __name__ == '__main__':
    unittest.main()
