#!/usr/bin/env python3
"""Processor time and peak memory of import, export and produce, beside Apache Kafka's console producer and consumer.

All use one Odradek node, whose own work is not counted. It fails if one of our commands takes 100 MiB, or more processor time than Apache's tool.
A million records need about 2 GiB in build/bench/data while it runs.
"""
import argparse
import os
import shutil
import subprocess
import sys
import threading
from collections.abc import Sequence
from pathlib import Path
from typing import NamedTuple

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / 'tests' / 'lib'))
import harness

HOME = Path(harness.ROOT, 'build', 'bench', 'data')
VALUE_BYTES = 200
MEMORY_MIB_MAX = 100
COMMAND_SECONDS_MAX = 600
# As kafka-run-class.sh starts the console tools.
JVM = ['java', '-Xmx512M', '-XX:+UseG1GC', '-XX:MaxGCPauseMillis=20', '-XX:InitiatingHeapOccupancyPercent=35',
       '-Dorg.slf4j.simpleLogger.defaultLogLevel=warn']


class Cost(NamedTuple):
    seconds: float
    mib: float


def measure(name: str, command: Sequence[str], source: str = os.devnull) -> Cost:
    """A child inherits the peak memory of this script, so the figure is an upper bound."""
    with open(source, 'rb') as given, open('output', 'wb') as output, subprocess.Popen(command, stdin=given, stdout=output) as process:
        limit = threading.Timer(COMMAND_SECONDS_MAX, process.kill)
        limit.daemon = True
        limit.start()
        _, status, usage = os.wait4(process.pid, 0)
        limit.cancel()
    if status:
        sys.exit(f'{name} ended with {os.waitstatus_to_exitcode(status)}')
    cost = Cost(usage.ru_utime + usage.ru_stime, usage.ru_maxrss / 1024)
    print(f'| {name} | {cost.seconds:.2f} | {cost.mib:.0f} |', flush=True)
    return cost


def write_inputs(count: int) -> None:
    os.mkdir('array')
    with open('values.jsonl', 'w') as lines, open('array/array.json', 'w') as array, open('rows.csv', 'w') as rows:
        rows.write('id,user,item,note\n')
        for number in range(count):
            start = f'{{"id":"{number}","user":"user-{number % 5000}","item":"pizza","note":"'
            note = (f'order {number} ' * VALUE_BYTES)[:VALUE_BYTES - len(start) - 2]
            lines.write(f'{start}{note}"}}\n')
            array.write(f'{"," if number else "["}{start}{note}"}}')
            rows.write(f'{number},user-{number % 5000},pizza,{note}\n')
        array.write(']')


def expect_lines(path: str, count: int) -> None:
    with open(path, 'rb') as file:
        if (found := sum(1 for _ in file)) != count:
            sys.exit(f'{path} has {found} records, not {count}')


def compare(bootstrap: str, count: int) -> list[str]:
    """Returns the commands that miss the goal."""
    def apache(tool: str, *words: str) -> list[str]:
        return [*JVM, '-cp', harness.apache_jars() + '/*', 'org.apache.kafka.tools.' + tool, '--bootstrap-server', bootstrap, '--topic', 'java', *words]

    print('| command | processor seconds | peak MiB |\n|---|---|---|', flush=True)
    producer = measure('kafka-console-producer', apache('ConsoleProducer'), 'values.jsonl')
    consumer = measure('kafka-console-consumer', apache('consumer.ConsoleConsumer', '--from-beginning', '--max-messages', str(count)))
    expect_lines('output', count)
    missed = []
    seconds = {}
    for words, topic in (('export saved --no-groups', 'java'), ('import saved', 'java'), ('import array', 'array'),
                         ('produce lines values.jsonl', 'lines'), ('produce rows rows.csv --format csv --key-field id', 'rows')):
        cost = measure('odradek ' + words, [harness.Odradek.program, *words.split(), '-b', bootstrap])
        seconds[words] = cost.seconds
        if cost.mib >= MEMORY_MIB_MAX or cost.seconds >= (consumer if words.startswith('export') else producer).seconds:
            missed.append(words)
        with open('output', 'wb') as output:
            subprocess.run([harness.Odradek.program, 'consume', topic, '-o', 'start', '-e', '-f', r'\n', '-b', bootstrap],
                           stdout=output, check=True, timeout=COMMAND_SECONDS_MAX)
        expect_lines('output', count)
        subprocess.run([harness.Odradek.program, 'topic', 'delete', topic, '-b', bootstrap],
                       stdout=subprocess.DEVNULL, check=True, timeout=COMMAND_SECONDS_MAX)
    print(f'\nThe import takes {seconds["import saved"] / seconds["export saved --no-groups"]:.1f} times the processor time of its export.')
    return missed


def main() -> int:
    parser = argparse.ArgumentParser(prog='./dev bench data', description=__doc__)
    parser.add_argument('--records', type=int, default=1_000_000, help='of 200 bytes each (default: %(default)s)')
    count = parser.parse_args().records
    if count < 1:
        parser.error('--records takes 1 or more')
    harness.Odradek.prepare()
    harness.end_all_on_signals()
    node = harness.Odradek(str(HOME), {'odradek.durability': 'relaxed', 'odradek.create.topics': 'java:3', 'log.segment.delete.delay.ms': 0})
    os.chdir(HOME)
    write_inputs(count)
    node.start()
    missed = compare(node.bootstrap, count)
    node.stop()
    shutil.rmtree(HOME)
    for words in missed:
        print(f'FAIL odradek {words}: {MEMORY_MIB_MAX} MiB or more, or no less processor time than Apache\'s tool')
    return 1 if missed else 0


if __name__ == '__main__':
    harness.run(main)
