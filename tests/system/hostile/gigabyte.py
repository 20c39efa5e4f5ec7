"""Each command that handles records gets a gigabyte of them, and must stream it."""
import functools
import glob
import os
import shlex
import shutil
import subprocess

import harness
from memory_loads import delete_topic, end_offset, expect
from raw_client import RawClient
from small_container import MIB, judged

RECORDS = 1_000_000
RECORD = b'{"id":1,"text":"%s"}' % (b'x' * 1000)
MEMORY_BYTES_MAX = 100 * MIB

# A writer must store all records in the topic `in`, and a reader must print all of the topic `big`.
WRITERS = (
    'produce in {home}/records.jsonl -b {at}',
    'produce in {home}/records.jsonl --format jsonl --key-field id -b {at}',
    'produce in {home}/records.json --format json -b {at}',
    'produce in {home}/records.csv --format csv -b {at}',
    'import {home}/export --rename big=in -b {at}',
    'kafka-console-producer --topic in --bootstrap-server {at}',
    'kcat -P -t in -b {at}',
    'rpk topic produce in --brokers {at} -o ""',
)
READERS = (
    'consume big -o start -e -b {at}',
    'consume big -o start -e -g readers -f json -b {at}',
    f'kafka-console-consumer --topic big --from-beginning --max-messages {RECORDS} --bootstrap-server {{at}}',
    'kcat -C -t big -e -q -b {at}',
    'rpk topic consume big -o :end --brokers {at}',
    'log dump {segment}',
    'kafka-dump-log --print-data-log --files {segment}',
)


def write_inputs(home):
    for name, first, each, last in (('jsonl', b'', RECORD + b'\n', RECORD + b'\n'), ('json', b'[', RECORD + b',', RECORD + b']'),
                                    ('csv', b'id,text\n', b'1,%s\n' % (b'x' * 1000), b'1,x\n')):
        with open(f'{home}/records.{name}', 'wb') as file:
            file.write(first)
            file.writelines(each for _ in range(RECORDS - 1))
            file.write(last)


def run_command(home, words, printed_bytes_min=0):
    with open(home + '/records.jsonl', 'rb') as lines, open(home + '/command.log', 'wb') as log, subprocess.Popen(
            [harness.Odradek.program, *shlex.split(words)], stdin=lines, stdout=subprocess.PIPE, stderr=log) as command:
        printed = sum(map(len, iter(functools.partial(command.stdout.read, MIB), b'')))
        _, status, usage = os.wait4(command.pid, 0)
        command.returncode = os.waitstatus_to_exitcode(status)
    text = f'{usage.ru_maxrss / 1024:.0f} MiB, {usage.ru_utime + usage.ru_stime:.1f} s of processor time'
    expect(command.returncode == 0, f'exit code {command.returncode}; see {home}/command.log')
    expect(printed >= printed_bytes_min, f'it has printed only {printed} bytes')
    expect(usage.ru_maxrss * 1024 < MEMORY_BYTES_MAX, text)
    return text


def gigabyte(home):
    broker = harness.Odradek(home, {'odradek.durability': 'relaxed', 'num.partitions': 1, 'log.segment.bytes': 2_000_000_000,
                                    'log.segment.delete.delay.ms': 0})
    write_inputs(home)

    def check(words, printed_bytes_min=0):
        segment = ''.join(glob.glob(broker.data + '/big-0/*.log'))
        command = words.format(home=home, at=broker.bootstrap, segment=segment)
        return judged(words.partition(' -b')[0][:26], functools.partial(run_command, home, command, printed_bytes_min))

    def check_writer(words):
        client = RawClient(broker.port)
        client.create_topic('in')
        has_passed = check(words) and end_offset(client, 'in') == RECORDS
        delete_topic(client, 'in')
        return has_passed
    with broker.started():
        outcomes = [check('produce big -b {at}'), check('export {home}/export -b {at}')]
        outcomes += [check(words, RECORDS * len(RECORD)) for words in READERS] + [check_writer(words) for words in WRITERS]
    if all(outcomes):
        shutil.rmtree(home)
    return all(outcomes)
