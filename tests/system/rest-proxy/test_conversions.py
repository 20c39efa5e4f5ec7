"""The proxy converts and refuses as the libraries of Confluent's proxy do in Java, by the table java/results.tsv."""
import base64
import json
import urllib.parse
from collections.abc import Callable
from pathlib import Path
from typing import NamedTuple

import pytest
from odradek.testing import Broker
from proxy_steps import Http, Instance, media_type, offsets


class Row(NamedTuple):
    step: str
    form: str
    schema: str
    given: str
    result: str = ''


ROWS = [Row(*line.split('\t')) for line in (Path(__file__).parent / 'java/results.tsv').read_text().split('\n') if line and not line.startswith('#')]
SCHEMAS = {row.schema: row.given for row in ROWS if row.step == 'schema'}
# Where the proxy differs on purpose, as docs/develop/rest-proxy.md says: what is given, and our result.
OUR_OWN = {
    '{"d":"12.34"}': 'refused',
    '{"m":{"b":null,"a":null}}': '%04%02b%00%02a%00%00',
    '2%1B%0A%19type.googleapis.com/Known': '{"any":{"@type":"type.googleapis.com/Known"}}',
    # Java takes this by accident, and then reads the wrong tokens.
    '{"email":{"string":"a","null":null},"age":7}': 'refused',
}


def cases(step: str, form: str) -> dict[str, list[Row]]:
    """Returns the rows by the name of their schema."""
    groups: dict[str, list[Row]] = {}
    for row in ROWS:
        if (row.step, row.form) == (step, form):
            groups.setdefault(row.schema, []).append(row._replace(result=OUR_OWN.get(row.given, row.result)))
    return groups


def prefix_size(form: str) -> int:
    return {'avro': 5, 'jsonschema': 5, 'protobuf': 6}.get(form, 0)


def write_by_v2(proxy: Http, row: Row) -> bool:
    schema = f', "value_schema": {json.dumps(SCHEMAS[row.schema])}' if row.schema in SCHEMAS else ''
    body = f'{{"records": [{{"value": {row.given}}}]{schema}}}'
    response = proxy.call('POST', '/topics/orders', body.encode(), {'Content-Type': media_type(row.form)})
    assert response.status in (200, 400), response.text
    return response.status == 200


def write_by_v3(proxy: Http, row: Row) -> bool:
    schema = f', "schema": {json.dumps(SCHEMAS[row.schema])}' if row.schema in SCHEMAS else ''
    body = f'{{"value": {{"type": "{row.form.upper()}", "data": {row.given}{schema}}}}}'
    result = proxy.v3().post('/topics/orders/records', body.encode())
    assert result['error_code'] in (200, 400), result
    return result['error_code'] == 200


@pytest.fixture
def registry(broker: Broker) -> Http:
    """It takes any schema as the next version."""
    registry = Http(str(broker.schema_registry_url), content_type='application/json')
    assert registry.call('PUT', '/config', {'compatibility': 'NONE'}).status == 200
    return registry


@pytest.mark.usefixtures('registry')
@pytest.mark.parametrize('write', [write_by_v2, write_by_v3])
@pytest.mark.parametrize('form', ['binary', 'json', 'avro', 'protobuf', 'jsonschema'])
def test_the_bytes_and_the_refusals_are_those_of_java(proxy: Http, form: str, write: Callable[[Http, Row], bool]) -> None:
    rows = [row for group in cases('write', form).values() for row in group]
    are_taken = [write(proxy, row) for row in rows]
    stored = iter(Instance(proxy, 'binary').assign('orders', 0).values(sum(are_taken)))
    ours = [base64.b64decode(next(stored))[prefix_size(form):] if is_taken else b'refused' for is_taken in are_taken]
    assert [(row, data) for row, data in zip(rows, ours, strict=True) if data != urllib.parse.unquote_to_bytes(row.result)] == []


@pytest.mark.parametrize('form', ['json', 'avro', 'protobuf', 'jsonschema'])
def test_a_read_has_the_json_of_java(proxy: Http, registry: Http, form: str) -> None:
    instance = Instance(proxy, form).assign('orders', 0)
    wrong = []
    for name, rows in cases('read', form).items():
        prefix = b''
        if name in SCHEMAS:
            version = registry.post('/subjects/orders-value/versions', {'schemaType': form.removesuffix('schema').upper(), 'schema': SCHEMAS[name]})
            prefix = (b'\0' + version['id'].to_bytes(4) + b'\0')[:prefix_size(form)]
        for row in rows:
            value = base64.b64encode(prefix + urllib.parse.unquote_to_bytes(row.given)).decode()
            [written] = proxy.produce('orders', [{'value': value}], 'binary').json['offsets']
            instance.http.post('/positions', offsets('orders', written['offset']))
            response = instance.read('timeout=1000')
            # Python keeps 1 and 1.0 apart, and the order of members.
            ours = json.dumps(response.json[0]['value']) if response.status == 200 else response.error
            if ours != (40801 if row.result == 'refused' else json.dumps(json.loads(row.result))):
                wrong.append((row, ours))
    assert wrong == []


def test_a_pattern_finds_the_topics_that_it_finds_in_java(proxy: Http) -> None:
    patterns = cases('match', 'topic')
    topics = {row.given for rows in patterns.values() for row in rows}
    for topic in topics:
        proxy.v3().post('/topics', {'topic_name': topic})
    for pattern, rows in patterns.items():
        instance = Instance(proxy, group=pattern.encode().hex())
        response = instance.http.call('POST', '/subscription', {'topic_pattern': pattern})
        if rows[0].result == 'refused':
            assert response.error == 422, pattern
            continue
        assert response.status == 204, response.text
        instance.read('timeout=1')
        assert set(instance.http.get('/subscription')['topics']) & topics == {row.given for row in rows if row.result == 'true'}, pattern
        instance.close()
