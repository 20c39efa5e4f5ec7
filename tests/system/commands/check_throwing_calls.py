"""Input that makes a library throw ends a command with a message and exit code 1, never with a signal."""
import functools
import os
import pathlib
import shlex
import subprocess
import tempfile

import harness

PROGRAM = os.path.abspath(harness.Odradek.program)
SECONDS = 90
TOOL = '--bootstrap-server "$RPK_BROKERS"'
DEPTH = 200_000

# A line of the shell, and what it must say.
CASES = (
    ('odradek rpk group seek readers --to 9999999999999999999', 'is neither start nor end'),
    (f'odradek kafka-delegation-tokens {TOOL} --describe --command-config loop', 'symbolic links'),
    (f'odradek kafka-producer-perf-test {TOOL} --topic tweets --num-records 1 --throughput -1 --payload-file ""', "--payload-file ''"),
    (f'odradek kafka-delete-records {TOOL} --offset-json-file deep.json', 'nesting depth'),
    (f'odradek kafka-leader-election {TOOL} --election-type preferred --path-to-json-file deep.json', 'nesting depth'),
    # The proposal is larger than the buffer of stdio.
    (f'odradek kafka-reassign-partitions {TOOL} --generate --topics-to-move-json-file topics.json --broker-list 1 >/dev/full', 'No space left'),
    ('TMPDIR=missing odradek dev --memory --secure --port 0', 'Set TMPDIR'),
    ('TMPDIR=missing odradek up --memory --secure --port 0', 'Set TMPDIR'),
    ('mkdir gone && cd gone && rmdir ../gone && odradek dev --secure --port 0', 'No such file or directory'),
)


def main() -> int:
    harness.Odradek.prepare()
    with tempfile.TemporaryDirectory(prefix='odradek-', ignore_cleanup_errors=True) as folder:
        home = pathlib.Path(folder)
        (home / 'loop').symlink_to('loop')
        (home / 'deep.json').write_text('{"partitions":[' + '[' * DEPTH + ']' * DEPTH + ']}')
        (home / 'topics.json').write_text('{"version":1,"topics":[{"topic":"tweets"}]}')
        node = harness.Odradek(str(home / 'broker'), {'odradek.durability': 'memory', 'offsets.topic.num.partitions': 1})
        environment = {'PATH': os.defpath, 'HOME': folder, 'ODRADEK_BOOTSTRAP': node.bootstrap, 'RPK_BROKERS': node.bootstrap}

        def ends_with(code: int, line: str, says: str) -> None:
            done = subprocess.run(line.replace('odradek', 'exec ' + shlex.quote(PROGRAM), 1), shell=True, cwd=home, env=environment, text=True,
                                  stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=SECONDS, check=False)
            assert done.returncode == code and says in done.stdout, f'exit code {done.returncode}\n{done.stdout[:500]}'

        with node.started():
            ends_with(0, 'odradek topic create tweets -p 200 --wait 60s', 'created')
            return harness.run_cases({line: functools.partial(ends_with, 1, line, says) for line, says in CASES})


if __name__ == '__main__':
    harness.run(main)
