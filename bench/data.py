#!/usr/bin/env python3
"""Processor time of import, export, produce and consume. All use one Odradek node.

  plain    records without a schema, with the peak memory, beside Apache Kafka's console producer and consumer. It fails if one of our
           commands takes 100 MiB, or more processor time than Apache's tool. A million records need about 2 GiB in build/bench/data.
  schemas  Avro, Protobuf and JSON Schema, beside confluent-kafka with fastavro, protobuf and fastjsonschema. It fails unless those take
           twice our time.
  columns  CSV with 1,000 columns. It fails if that takes more than twice the time of the same cells in 10 columns.
  growth   other commands and the fixture's calls, with the broker's time. It fails if one grows faster than its input.
"""
import argparse
import os
import shutil
import sys
from collections.abc import Callable, Sequence
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / 'tests' / 'lib'))
import harness
from data_growth import compare_sizes
from data_schemas import compare_widths, compare_with_peer
from data_costs import Broker, Cost, cost_of, expect_lines

HOME = Path(harness.ROOT, 'build', 'bench', 'data')
VALUE_BYTES = 200
MEMORY_MIB_MAX = 100
# As kafka-run-class.sh starts the console tools.
JVM = ['java', '-Xmx512M', '-XX:+UseG1GC', '-XX:MaxGCPauseMillis=20', '-XX:InitiatingHeapOccupancyPercent=35',
       '-Dorg.slf4j.simpleLogger.defaultLogLevel=warn']


def measure(name: str, command: Sequence[str], source: str = os.devnull) -> Cost:
    cost = cost_of(command, source)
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


def compare(broker: Broker, count: int) -> list[str]:
    """Returns the commands that miss the goal."""
    bootstrap = broker.node.bootstrap
    write_inputs(count)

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
            missed.append(f"odradek {words}: {MEMORY_MIB_MAX} MiB or more, or no less processor time than Apache's tool")
        broker.expect_records(topic, count)
        broker.run(f'topic delete {topic}')
    print(f'\nThe import takes {seconds["import saved"] / seconds["export saved --no-groups"]:.1f} times the processor time of its export.')
    return missed


def main() -> int:
    parts: dict[str, Callable[[], list[str]]] = {
        'plain': lambda: compare(broker, arguments.records), 'schemas': lambda: compare_with_peer(broker, arguments.rounds),
        'columns': lambda: compare_widths(broker, arguments.rounds), 'growth': lambda: compare_sizes(broker)}
    parser = argparse.ArgumentParser(prog='./dev bench data', description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument('parts', nargs='*', choices=parts, help='default: all')
    parser.add_argument('--records', type=int, default=1_000_000, help='of 200 bytes each, for plain (default: %(default)s)')
    parser.add_argument('--rounds', type=int, default=3, help='of schemas and columns, whose medians count (default: %(default)s)')
    arguments = parser.parse_args()
    if min(arguments.records, arguments.rounds) < 1:
        parser.error('--records and --rounds take 1 or more')
    harness.Odradek.prepare()
    harness.end_all_on_signals()
    broker = Broker(HOME)
    os.chdir(HOME)
    broker.node.start()
    missed = []
    for part in arguments.parts or parts:
        missed += parts[part]()
        print()
    broker.node.stop()
    shutil.rmtree(HOME)
    for goal in missed:
        print('FAIL', goal)
    return 1 if missed else 0


if __name__ == '__main__':
    harness.run(main)
