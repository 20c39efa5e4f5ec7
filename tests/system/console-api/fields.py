"""The filter by a field, and records that are encoded by the schema of another record."""
import base64
import json
import re
import struct
import uuid
from typing import Any

from console import Api, Broker


def encoded(data: bytes) -> str:
    return base64.b64encode(data).decode()


def found(api: Api, topic: str, **search: Any) -> list[int]:
    forwards, backwards = (sorted(record['offset'] for step in api.steps(direction, topic=topic, limit=2, **search) for record in step['records'])
                           for direction in ('after', 'before'))
    assert forwards == backwards, search
    return forwards


def check_field_filter(home: str) -> None:
    with Broker(home, 'dev', '--memory') as broker:
        api = broker.api
        assert api.get('connect')['schema_registry'] is None
        for value in ('{"to": {"city": "K\\u00f6ln"}, "id": 9007199254740993, "items": [{"n": 1}, {"n": 2.50}]}',
                      '{"to": {"city": "Bonn", "born": "Köln"}, "id": 9007199254740992, "tags": ["a", "b"], "note": ""}',
                      '{"to.city": "Köln", "id": "7", "note": null, "paid": true}', '{"id": 7', 'Köln', None):
            api.post('produce', topic='orders', value=value, create_topic=True)
        for field, value, offsets in (('to.city', 'Köln', [0, 2]), ('to.city', 'Bon', []), ('city', 'Bonn', []), ('id', '9007199254740993', [0]),
                                      ('id', '7', [2]), ('id', '"7"', [2]), ('items.n', '2.5', [0]), ('items.1.n', '2.5', [0]), ('items.0.n', '2.5', []),
                                      ('items.2.n', '1', []), ('tags', 'b', [1]), ('note', None, [1, 2]), ('note', '', [1]), ('note', 'null', [2]),
                                      ('paid', 'true', [2]), ('paid', 'false', [])):
            assert found(api, 'orders', field=field, field_value=value) == offsets, (field, value)
        assert found(api, 'orders', field='id', text='bonn') == [1]
        assert 'needs field' in api.get('records', 400, topic='orders', field_value='7')['message']
        for key in struct.pack('>i', -2), struct.pack('>q', -2), b'-2', struct.pack('>q', 2**32 - 2):
            api.post('produce', topic='counts', key_base64=encoded(key), value='x', create_topic=True)
        assert found(api, 'counts', key='-2') == [0, 1, 2]


def check_schema_of_record(home: str) -> None:
    with Broker(home, 'dev', '--memory', '--schema-registry', '0') as broker:
        api = broker.api
        port = int(re.findall(r'Schema registry on http://127\.0\.0\.1:(\d+)', broker.printed)[0])
        assert api.get('connect')['schema_registry'] == {'url': f'http://127.0.0.1:{port}'}

        def register(subject: str, **schema: Any) -> Any:
            response, body = Api(port).send('POST', f'/subjects/{subject}/versions', json.dumps(schema).encode(), Content_Type='application/json')
            assert response.status == 200, body
            return json.loads(Api(port).send('GET', f'/subjects/{subject}/versions/latest')[1])

        def prefix(version: Any) -> bytes:
            return struct.pack('>bi', 0, version['id'])

        def edited(original: bytes, text: str, status: int = 200, **more: Any) -> Any:
            offset = api.post('produce', topic='shop', value_base64=encoded(original), create_topic=True, **more)['offset']
            written = api.post('produce', status, topic='shop', value=text, value_schema_of=f'0:{offset}', **more)
            return api.get('record', topic='shop', **written) if status == 200 else written['message']

        fields = [{'name': 'item', 'type': 'string'}, {'name': 'count', 'type': 'int', 'default': 1}]
        old, _ = (register('shop-value', schema=json.dumps({'type': 'record', 'name': 'Order', 'fields': fields[:count]})) for count in (1, 2))
        assert edited(prefix(old) + b'\x06tea', '{"item": "soup"}') == prefix(old) + b'\x08soup'
        assert found(api, 'shop', field='item', field_value='soup', decode=True) == [1]
        assert 'item' in edited(prefix(old) + b'\x06tea', '{"item": []}', 400)
        assert 'names no schema' in edited(b'plain', '{}', 400)

        proto = register('events', schemaType='PROTOBUF', schema='syntax = "proto3"; message A { string a = 1; } message B { int32 b = 1; }')
        second_message = b'\x02\x02'
        assert edited(prefix(proto) + second_message + b'\x08\x01', '{"b": 5}') == prefix(proto) + second_message + b'\x08\x05'
        header = {'key': '__value_schema_id', 'value_base64': encoded(b'\x01' + uuid.UUID(proto['guid']).bytes + second_message)}
        assert edited(b'\x08\x01', '{"b": 5}', headers=[header]) == b'\x08\x05'

        rule = {'name': 'hide', 'kind': 'TRANSFORM', 'mode': 'WRITEREAD', 'type': 'ENCRYPT', 'tags': ['PII']}
        secret = register('secrets', schema='"string"', ruleSet={'domainRules': [rule]})
        assert 'has rules' in edited(prefix(secret) + b'\x02x', '"y"', 400)
        api.post('produce', 404, topic='shop', value='{}', value_schema_of='0:999')
        api.post('produce', 400, topic='shop', value='{}', value_schema_of='7')
        api.post('produce', 400, topic='shop', value='{"item": "x"}', value_schema_of='0:0', value_subject='shop-value')


CHECKS = [check_field_filter, check_schema_of_record]
