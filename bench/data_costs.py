"""What the parts of `./dev bench data` share: a broker, and the cost of a command."""
import json
import os
import subprocess
import sys
import threading
import urllib.request
from collections.abc import Sequence
from pathlib import Path
from typing import Any, NamedTuple

import harness

COMMAND_SECONDS_MAX = 600


class Cost(NamedTuple):
    seconds: float
    mib: float


def cost_of(command: Sequence[str], source: str = os.devnull) -> Cost:
    """Runs it with its output in the file `output`. A child inherits the peak memory of this script, so that figure is an upper bound."""
    with (open(source, 'rb') as given, open('output', 'wb') as output, open('errors', 'wb') as errors,
          subprocess.Popen(command, stdin=given, stdout=output, stderr=errors) as process):
        limit = threading.Timer(COMMAND_SECONDS_MAX, process.kill)
        limit.daemon = True
        limit.start()
        _, status, usage = os.wait4(process.pid, 0)
        limit.cancel()
    if status:
        sys.exit(f'{" ".join(command)} ended with {os.waitstatus_to_exitcode(status)}: {Path("errors").read_text()}')
    return Cost(usage.ru_utime + usage.ru_stime, usage.ru_maxrss / 1024)


def expect_lines(path: str, count: int) -> None:
    with open(path, 'rb') as file:
        if (found := sum(1 for _ in file)) != count:
            sys.exit(f'{path} has {found} records, not {count}')


class Broker:
    """A node with a schema registry."""

    def __init__(self, home: Path) -> None:
        registry_port, http_port = harness.free_ports(2)
        self.registry = f'http://127.0.0.1:{registry_port}'
        self.http = f'http://127.0.0.1:{http_port}'
        self.node = harness.Odradek(str(home), {
            'odradek.durability': 'relaxed', 'odradek.create.topics': 'java:3', 'log.segment.delete.delay.ms': 0, 'num.partitions': 1,
            'odradek.test.faults': 'true', 'odradek.http.console': 'true',  # a fixture needs these two
            'odradek.schema.registry.listener': f'127.0.0.1:{registry_port}', 'odradek.http.listener': f'127.0.0.1:{http_port}'})

    def run(self, words: str) -> Cost:
        """Runs a command of Odradek's against this broker."""
        has_schemas = any(word in words.split() for word in ('--encode', '--decode', 'import', 'export', 'schema'))
        return cost_of([harness.Odradek.program, *words.split(), *([] if words.startswith('schema') else ['-b', self.node.bootstrap]),
                        *(['--schema-registry', self.registry] if has_schemas else [])])

    def expect_records(self, topic: str, count: int) -> None:
        self.run(rf'consume {topic} -o start -e -f \n')
        expect_lines('output', count)

    def ask_registry(self, path: str) -> Any:
        with urllib.request.urlopen(self.registry + path, timeout=COMMAND_SECONDS_MAX) as response:
            return json.load(response)

    def processor_seconds(self) -> float:
        tasks = Path(f'/proc/{self.node.launched.pid}/task').glob('*/schedstat')
        return sum(int(task.read_text().split()[0]) for task in tasks) / 1e9
