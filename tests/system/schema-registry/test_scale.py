"""The figures of docs/reference/performance.md."""
import http.client
import json
import random
import re
import statistics
import subprocess
import time
from pathlib import Path

import pytest
from odradek.testing import Broker
from registry_steps import IS_LONG, call, command, urls


def schema_of(number: int) -> str:
    fields = [{'name': f'field_{each}', 'type': ['null', 'string'], 'default': None} for each in range(8)]
    return json.dumps({'type': 'record', 'name': f'Event{number}', 'namespace': 'com.example', 'fields': fields}, separators=(',', ':'))


def started_with(broker: Broker, count: int) -> float:
    """The seconds from the start of the program until the last schema is served."""
    lines = []
    for number in range(1, count + 1):
        names = {'subject': f'topic-{number // 5}-value', 'version': 1 + number % 5}
        lines.append('%s\t%s\n' % (json.dumps({'keytype': 'SCHEMA', **names, 'magic': 1}, separators=(',', ':')), json.dumps({**names, 'id': number, 'schema': schema_of(number)})))
    command(broker, 'produce', '_schemas', '-K', '\t', lines=''.join(lines))
    broker.stop()
    begin = time.monotonic()
    broker.start()
    assert call(broker, 'GET', f'/schemas/ids/{count}')['schema'] == schema_of(count)
    return time.monotonic() - begin


def look_up(connection: http.client.HTTPConnection, count: int) -> float:
    """The seconds for one by id, and one by text."""
    number = random.randint(1, count)
    body = json.dumps({'schema': schema_of(number)}).encode()
    begin = time.perf_counter()
    for request in ('GET', f'/schemas/ids/{number}'), ('POST', f'/subjects/topic-{number // 5}-value', body):
        connection.request(*request)
        assert f'Event{number}'.encode() in connection.getresponse().read()
    return time.perf_counter() - begin


@pytest.mark.skipif(not IS_LONG, reason='measures times: run.sh --long')
def test_100000_schemas() -> None:
    with Broker(topics='_schemas:1:1:compact', schema_registry=True) as tenth:
        seconds_of_tenth = started_with(tenth, 10_000)
    with Broker(topics='_schemas:1:1:compact', schema_registry=True) as few, Broker(topics='_schemas:1:1:compact', schema_registry=True) as many:
        started_with(few, 100)
        seconds = started_with(many, 100_000)
        connections = [(http.client.HTTPConnection(urls(broker)[0].removeprefix('http://')), count) for broker, count in ((few, 100), (many, 100_000))]
        small, large = map(statistics.median, zip(*([look_up(*each) for each in connections] for _ in range(2_000)), strict=True))
        assert isinstance(many._process, subprocess.Popen)
        mib = int(re.findall(r'VmHWM:\s*(\d+)', Path(f'/proc/{many._process.pid}/status').read_text())[0]) / 1024
    print(f'\n100,000 schemas of {len(schema_of(99_999))} bytes: ready after {seconds:.2f} s (a tenth: {seconds_of_tenth:.2f} s), at most {mib:.0f} MiB')
    print(f'a look-up takes {large * 5e5:.0f} us, with 100 schemas {small * 5e5:.0f} us')
    assert seconds < 12 * seconds_of_tenth
    assert mib < 150
    assert large < 1.2 * small
