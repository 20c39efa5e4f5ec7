"""Files as a team has them: tables of PostgreSQL, nested JSON, and schemas that import others."""
import json
from typing import Any

from data_steps import Local, equal, http, odradek, records, save
from seeds import SEED

START = 'dev --memory --schema-registry 0'
CUSTOMERS = b'id,email,active,created,tags\n1,a@example.com,t,2025-01-31 12:30:00+00,"{new,""big deal""}"\n2,,f,2025-01-31 13:30:01+01,{}\n3,"",t,,{a}\n'
ADDRESS = {'type': 'record', 'name': 'shop.Address', 'fields': [{'name': 'city', 'type': 'string'}]}
# For each type, the file of a topic's subject comes first.
TREES: dict[str, dict[str, object]] = {
    'avro': {'avro-value.avsc': {'type': 'record', 'name': 'shop.Order', 'fields': [{'name': 'to', 'type': 'Person'}]},
             'shop/person.avsc': {'type': 'record', 'name': 'shop.Person', 'fields': [{'name': 'home', 'type': 'Address'}]},
             'shop/address.avsc': ADDRESS},
    'proto': {'proto-value.proto': b'syntax = "proto3"; import "shop/person.proto"; message Order { shop.Person to = 1; }',
              'shop/person.proto': b'syntax = "proto3"; package shop; import "shop/address.proto"; message Person { Address home = 1; }',
              'shop/address.proto': b'syntax = "proto3"; package shop; message Address { string city = 1; }'},
    'json': {'json-value.schema.json': {'type': 'object', 'properties': {'to': {'$ref': 'shop/person.json'}}},
             'shop/person.json': {'type': 'object', 'properties': {'home': {'$ref': 'https://example.com/address'}}},
             'shop/address.json': {'$id': 'https://example.com/address', 'type': 'object', 'required': ['city']}}}
ORDER = {'to': {'home': {'city': 'Bonn'}}}


def record_of(name: str, **fields: object) -> dict[str, object]:
    return {'type': 'record', 'name': name, 'fields': [{'name': field, 'type': kind} for field, kind in fields.items()]}


def decoded(broker: Local, topic: str) -> list[Any]:
    lines = odradek(broker.bootstrap, f'consume {topic} -o start -e --decode --schema-registry {broker.registry}')
    return [json.loads(line) for line in lines.splitlines()]


def a_table_of_postgresql() -> None:
    save({'seed/avro.csv': CUSTOMERS, 'seed/proto.csv': CUSTOMERS,
          'seed/schemas/avro-value.avsc': record_of('Customer', id='long', email=['null', 'string'], active='boolean', tags={'type': 'array', 'items': 'string'},
                                                    created=['null', {'type': 'long', 'logicalType': 'timestamp-millis'}]),
          'seed/schemas/proto-value.proto': b'syntax = "proto3"; import "google/protobuf/timestamp.proto"; message Customer { int32 id = 1; '
                                            b'optional string email = 2; bool active = 3; google.protobuf.Timestamp created = 4; repeated string tags = 5; }'})
    broker = Local(f'{START} {SEED}')
    for topic, times in {'avro': (1738326600000, 1738326601000), 'proto': ('2025-01-31T12:30:00Z', '2025-01-31T12:30:01Z')}.items():
        odradek(broker.bootstrap, f'produce {topic} seed/{topic}.csv --format csv --encode --schema-registry {broker.registry}')
        equal([tuple(map(row.get, ('email', 'active', 'created', 'tags'))) for row in decoded(broker, topic)],
              [('a@example.com', True, times[0], ['new', 'big deal']), (None, False, times[1], []), ('', True, None, ['a'])] * 2)


def produce_and_import_encode_alike() -> None:
    save({'seed/schemas/orders-key.avsc': record_of('Key', id='long'), 'seed/schemas/orders-value.avsc': record_of('Order', user=record_of('User', id='long')),
          'seed/orders.json': [{'user': {'id': 7}}], 'seed/odradek.json': {'topics': {'orders': {'key': 'user.id'}}},
          'lines/orders.jsonl': b'{"id":7}|null\nnull|{"user":{"id":7}}\n', 'lines/odradek.json': {'topics': {'orders': {'key_separator': '|'}}}})
    broker = Local(f'{START} {SEED}')
    at, registry = broker.bootstrap, f'--schema-registry {broker.registry}'
    odradek(at, f'import lines --append {registry}')
    odradek(at, f'produce orders seed/orders.json --key-field user.id --encode {registry}')
    odradek(at, f'produce orders lines/orders.jsonl -K "|" --encode {registry}')
    key, value = b'\0\0\0\0\1\x0e', b'\0\0\0\0\2\x0e'
    equal([record[2:4] for record in records(at, 'orders')], [(key, value), (key, None), (None, value)] * 2)
    odradek(at, f'produce orders -k anna --encode {registry}', 2, "--key-subject ''", given='null\n')
    odradek(at, f'produce orders -k anna --encode --key-subject "" --allow-plain {registry}', given='null\n')
    equal(records(at, 'orders')[-1][2:4], (b'anna', None))


def a_seed_finds_the_imports_of_its_schemas() -> None:
    for kind, files in TREES.items():
        save({f'seed/{kind}.json': ORDER, **{'seed/schemas/' + name: text for name, text in files.items()}})
    broker = Local(f'{START} {SEED}')
    assert 'left out' not in broker.log and 'confirms' not in broker.log, broker.log
    equal([decoded(broker, kind) for kind in TREES], [[ORDER]] * 3)
    equal(set(http(broker.registry + '/subjects')), {'avro-value', 'shop.Person', 'shop.Address', 'proto-value', 'shop/person.proto', 'shop/address.proto',
                                                     'json-value', 'shop/person.json', 'shop/address.json'})
    save({'seed/json.json': {'to': {'home': {}}}})
    odradek(broker.bootstrap, f'import seed --append --schema-registry {broker.registry}', 2, '/to/home')
    save({'seed/schemas/shop/address.proto': b'import "shop/person.proto";'})
    odradek(None, f'{START} --port 0 {SEED}', 1, 'form a circle')


def schema_register_finds_the_imports_of_its_file() -> None:
    broker = Local(START)
    registry = f'--schema-registry {broker.registry}'
    http(broker.registry + '/subjects/shop.Address/versions', {'schema': json.dumps({**ADDRESS, 'doc': 'takes version 1'})})
    for kind, files in TREES.items():
        save({f'{kind}/{name}': text for name, text in files.items()})
        words = f'{kind}-value {kind}/{next(iter(files))} {registry}'
        odradek(None, f'schema check {words}', 4, 'not registered yet')
        equal(odradek(None, f'schema register {words}'), odradek(None, f'schema register {words}'))
        odradek(None, f'schema check {words}')
        odradek(broker.bootstrap, f'produce {kind} --encode {registry}', given=json.dumps(ORDER))
        equal(decoded(broker, kind), [ORDER])
    equal(http(broker.registry + '/subjects/shop.Person/versions/1')['references'], [{'name': 'shop.Address', 'subject': 'shop.Address', 'version': 2}])
    odradek(None, f'schema register people-value proto/shop/person.proto {registry}')


STORIES = [a_table_of_postgresql, produce_and_import_encode_alike, a_seed_finds_the_imports_of_its_schemas, schema_register_finds_the_imports_of_its_file]
