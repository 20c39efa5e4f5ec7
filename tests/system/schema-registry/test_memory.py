"""The memory that Avro and JSON schemas at the size limit take."""
import json
import re
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import pytest
from odradek.testing import Broker
from registry_steps import call

LARGE: dict[str, dict[str, Any]] = {
    'AVRO fields': {'type': 'record', 'name': 'A', 'fields': [{'name': f'f{n:x}', 'type': 'int'} for n in range(26_000)]},
    'AVRO values': {'type': 'int', 'values_of_mine': [0] * 199_000},
    'JSON properties': {'properties': {f'{n:x}': {'type': ['null', 'object']} for n in range(23_000)}},
    'JSON enum': {'enum': list(range(155_000))},
    'JSON branches': {'anyOf': [{}] * 199_000},
}


def peak_mib(broker: Any) -> int:
    return int(re.findall(r'VmHWM:\s*(\d+)', Path(f'/proc/{broker._process.pid}/status').read_text())[0]) >> 10


@pytest.mark.parametrize('shape', LARGE)
def test_versions_that_are_registered_at_once_take_under_64_mib(shape: str) -> None:
    with Broker(schema_registry=True) as broker, ThreadPoolExecutor() as pool:
        def add(number: int) -> Any:
            text = json.dumps({**LARGE[shape], 'n': number}, separators=(',', ':'))
            response = call(broker, 'POST', '/subjects/a/versions', {'schema': text, 'schemaType': shape.split()[0]})
            assert isinstance(response, dict), response
            return response['version']

        before = peak_mib(broker)
        assert sorted(pool.map(add, range(2))) == [1, 2]
        assert peak_mib(broker) - before < 64
