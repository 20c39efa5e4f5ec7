"""Apache Kafka's LogCompactionTester: produces keys again and again, some of them as tombstones, waits, and reads what is left.

The tool says whether each key's last value was read.  That it also passes where nothing is compacted, so the rows that it
read must be far fewer than those that it produced.  At the end Apache's DumpLogSegments reads the compacted segments.
Closing line: `N passed, N failed`.
"""
import functools
import glob
import os
import re
import sys

import harness
from harness import expect

HOME = os.path.join(harness.ROOT, 'build', 'compat', 'log-compaction')
MESSAGES, DUPLICATES = 60000, 20
# Small segments, no rest: the tool waits for a few seconds only.
EAGER = {'log.segment.bytes': 1 << 20, 'log.roll.ms': 400, 'log.cleaner.backoff.ms': 200, 'log.cleaner.min.cleanable.ratio': 0.01,
         'log.cleaner.dedupe.buffer.size': 8 << 20}
REDUCTION_PERCENT = 30  # a busy machine compacts less of it in time; without compaction it is 0
SLEEPS = (8, 24)  # seconds; the cleaner, which has the lowest priority, is given more of them when it was not done


def java(*arguments):
    done = harness.run_program(*harness.apache_java(*arguments), seconds=180)
    return done.stdout + done.stderr


def compact(codec, broker):
    for seconds in SLEEPS:
        out = java('org.apache.kafka.tools.LogCompactionTester', '--bootstrap-server', broker.bootstrap, '--messages', MESSAGES,
                   '--duplicates', DUPLICATES, '--percent-deletes', 20, '--topics', 2, '--sleep', seconds, '--compression-type', codec)
        reduction = re.search(r'\((-?[\d.]+)% reduction\)', out)
        expect(reduction and re.search(r'Validated \d+ values, 0 mismatches', out) and 'Data verification is completed' in out, out)
        if float(reduction[1]) >= REDUCTION_PERCENT:
            return
    raise harness.BrokerError('the log has shrunk by only %s %%' % reduction[1])


def dump(broker):
    files = [path for path in glob.glob(os.path.join(broker.data, 'log-cleaner-test-*', '*'))
             if path.endswith(('.log', '.index', '.timeindex', '.snapshot')) and os.path.getsize(path)]
    out = java('org.apache.kafka.tools.DumpLogSegments', '--deep-iteration', '--skip-record-metadata', '--files', ','.join(files))
    complaints = [line for line in out.split('\n') if re.search('isvalid: false|rror|xception|ismatch|ound', line)]
    expect(not complaints, '\n'.join(complaints[:20]))
    broker.check_alive()


def main():
    kind = harness.prepare_kind()
    broker = kind(os.path.join(HOME, kind.name), EAGER)
    cases = {codec: functools.partial(compact, codec) for codec in sys.argv[1:] or ('none', 'gzip', 'zstd')}
    with broker.started():
        return harness.run_cases({**cases, 'dump': dump}, broker, names=())


if __name__ == '__main__':
    harness.run(main)
