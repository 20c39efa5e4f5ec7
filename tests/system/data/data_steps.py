"""What the stories share: files, brokers, commands, and librdkafka as the judge of what a topic has."""
import json
import os
import re
import shlex
import subprocess
import time
import urllib.request
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any

import harness
from confluent_kafka import OFFSET_BEGINNING, OFFSET_STORED, Consumer, TopicPartition
from waiting import poll

SECONDS = 120
LAST_YEAR = int(time.time() - 365 * 86400) * 1000
SMALL = {'offsets.topic.num.partitions': 1, 'transaction.state.log.num.partitions': 1}
# Partition, timestamp, key, value, headers.
Record = tuple[Any, ...]


def save(files: Mapping[str, object]) -> None:
    """What is not bytes is saved as indented JSON."""
    for name, content in files.items():
        Path(name).parent.mkdir(parents=True, exist_ok=True)
        Path(name).write_bytes(content if isinstance(content, bytes) else json.dumps(content, indent=2).encode())


def files_of(folder: str) -> dict[str, bytes]:
    return {str(path.relative_to(folder)): path.read_bytes() for path in Path(folder).rglob('*') if path.is_file()}


def equal(found: object, expected: object) -> None:
    assert found == expected, f'\n{found!r:.3000}\nis not\n{expected!r:.3000}'


def until(condition: Callable[[], object]) -> None:
    assert poll(condition, SECONDS, 0.05), f'not within {SECONDS} s'


def odradek(bootstrap: str | None, words: str, code: int = 0, says: str = '', given: str = '') -> str:
    done = subprocess.run([harness.Odradek.program, *shlex.split(words), *(['-b', bootstrap] if bootstrap else [])],
                          input=given, capture_output=True, text=True, timeout=SECONDS, check=False)
    assert done.returncode == code and says in done.stdout + done.stderr, done
    return done.stdout


def http(url: str, body: object = None, method: str | None = None) -> Any:
    request = urllib.request.Request(url, None if body is None else json.dumps(body).encode(), {'Content-Type': 'application/json'}, method=method)
    with urllib.request.urlopen(request, timeout=SECONDS) as response:
        return json.load(response)


class Local:
    """`odradek dev` or `odradek up`, from its ready line on."""

    def __init__(self, words: str = 'dev --memory') -> None:
        path = f'broker-{time.monotonic_ns()}.log'
        settings = [f'--set={name}={value}' for name, value in SMALL.items()]
        self.process = harness.start_program([harness.Odradek.program, *words.split(), '--port', '0', *settings], path, '.', {'TMPDIR': os.getcwd()})
        try:
            self.log = harness.wait_for_log(self.process, path, 'Cluster started' if words.startswith('up') else 'Server started', SECONDS)
        except harness.BrokerError as error:
            raise AssertionError(Path(path).read_text()) from error
        self.bootstrap = re.findall(r'(?:Listener (?:PLAINTEXT|SASL_SSL) on |bootstrap\.servers=)([^\s,]+)', self.log)[0]
        self.registry = ''.join(re.findall(r'Schema registry on ([^\s,]+)', self.log)[:1])

    def stop(self) -> None:
        self.process.terminate()
        equal(self.process.wait(SECONDS), 0)


def records(bootstrap: str, topic: str, group: str | None = None) -> list[Record]:
    """All committed records by partition, or those that a group has yet to read."""
    consumer = Consumer({'bootstrap.servers': bootstrap, 'group.id': group or 'judge', 'enable.auto.commit': False,
                         'enable.partition.eof': True, 'fetch.wait.max.ms': 10, 'auto.offset.reset': 'earliest'})
    unread = set(consumer.list_topics(timeout=SECONDS).topics[topic].partitions)
    consumer.assign([TopicPartition(topic, index, OFFSET_STORED if group else OFFSET_BEGINNING) for index in unread])
    found = []
    while unread:
        message = consumer.poll(SECONDS)
        assert message is not None
        if error := message.error():
            equal(error.name(), '_PARTITION_EOF')
            unread.discard(message.partition())
        else:
            found.append((message.partition(), message.timestamp()[1], message.key(), message.value(), message.headers()))
    consumer.close()
    return sorted(found, key=lambda record: record[0])


def values(bootstrap: str, topic: str, group: str | None = None) -> list[bytes]:
    return [record[3] for record in records(bootstrap, topic, group)]
