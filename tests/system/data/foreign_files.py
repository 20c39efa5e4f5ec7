"""Folders with files that this release has not written: of people, of other tools, and of release 0.3.0."""
import json
import shutil
from pathlib import Path

from data_steps import Local, equal, files_of, http, odradek, records, save, values
from seeds import SEED

ORDER = {'type': 'record', 'name': 'Order', 'fields': [{'name': 'id', 'type': 'long'}, {'name': 'count', 'type': ['null', 'int']}]}


def keyed(at: str, topic: str) -> list[tuple[bytes, bytes]]:
    return [record[2:4] for record in records(at, topic)]


def files_of_other_tools() -> None:
    kcat = {'topic': 'a', 'partition': 1, 'offset': 4, 'tstype': 'create', 'ts': 7, 'broker': 1, 'key': 'k', 'payload': 'v'}
    save({'seed/dump.txt': json.dumps(kcat).encode(), 'seed/kcat.json': kcat, 'seed/kept.json': kcat,
          'seed/changes.json': b'{"id":7}\t{"op":"c"}\n{"id":7}\tnull\n',
          'seed/readings.csv': b'12:00,21.5\n12:10,21.7\n', 'seed/clicks.txt': b'click\n' * 30, 'seed/users.txt': b'7|anna\n'})
    at = Local().bootstrap
    odradek(at, 'import seed', 2, '"key_separator": "\\t"')
    topics: dict[str, object] = {'changes': {'key_separator': '\t'}, 'kept': {'content': 'values'}, 'clicks': {'partitions': 3}}
    save({'seed/odradek.json': {'topics': topics}})
    odradek(at, 'import seed -t readings', 2, '"columns"')
    odradek(at, 'import seed -t users', 2, 'seems to begin with a key')
    topics['readings'] = {'columns': ['at', 'heat']}
    save({'seed/odradek.json': {'topics': {**topics, 'User': {}}}})
    odradek(at, 'import seed', 2, 'If it means seed/users.txt')
    save({'seed/odradek.json': {'topics': {**topics, 'users': {'key_separator': ''}}}})
    odradek(at, 'import seed')
    equal(values(at, 'users'), [b'7|anna'])
    for dump in 'kcat', 'dump':
        equal(records(at, dump), [(1, 7, b'k', b'v', None)])
    equal([json.loads(value) for value in values(at, 'kept')], [kcat])
    equal(keyed(at, 'changes'), [(b'{"id":7}', b'{"op":"c"}'), (b'{"id":7}', None)])
    equal([record[0] for record in records(at, 'clicks')], [0] * 10 + [1] * 10 + [2] * 10)
    odradek(at, 'produce readings seed/readings.csv --format csv --columns at,heat')
    equal(values(at, 'readings'), [b'{"at":"12:00","heat":"21.5"}', b'{"at":"12:10","heat":"21.7"}'] * 2)


def values_are_encoded_by_their_subject() -> None:
    save({'seed/orders.csv': b'id,count\n3,\n4,1\n', 'seed/schemas/order.avsc': ORDER, 'seed/schemas/id.avsc': 'long',
          'seed/odradek.json': {'topics': {'orders': {'key': 'id'}}, 'schemas': [
              {'subject': 'orders-key', 'version': 1, 'file': 'id.avsc'}, {'subject': 'orders-value', 'version': 1, 'file': 'order.avsc'}]}})
    broker = Local(f'dev --memory --schema-registry 0 {SEED}')
    at, registry = broker.bootstrap, f'--schema-registry {broker.registry}'
    equal(keyed(at, 'orders'), [(b'\0\0\0\0\1\6', b'\0\0\0\0\2\6\0'), (b'\0\0\0\0\1\x08', b'\0\0\0\0\2\x08\2\2')])
    save({'more/orders.json': [{'id': 5}, {'id': 6}]})
    odradek(at, f'import more --append {registry}')
    odradek(at, f'produce orders more/orders.json --encode {registry}')
    equal(values(at, 'orders')[2:], [b'\0\0\0\0\2\x0a\0', b'\0\0\0\0\2\x0c\0'] * 2)


def an_export_spares_the_files_of_people() -> None:
    note = b'// In cents.\nsyntax = "proto3"; message Price { int64 cents = 1; }\n'
    listed = {'subject': 'prices-value', 'version': 1, 'file': 'price.proto', 'schemaType': 'PROTOBUF'}
    save({'seed/schemas/price.proto': note, 'seed/schemas/a.v1.avsc': b'mine', 'seed/odradek.json': {'topics': {'prices': {}}, 'schemas': [listed]}})
    broker = Local(f'dev --memory --schema-registry 0 {SEED}')
    http(broker.registry + '/subjects/a/versions', {'schema': '"int"'})
    odradek(broker.bootstrap, 'export seed')
    equal(files_of('seed/schemas'), {'price.proto': note, 'a.v1.avsc': b'mine', 'a.v1-2.avsc': b'"int"\n'})
    for name in ('prices.jsonl', 'prices.json'):
        Path('seed/records/prices.jsonl').unlink()
        save({f'seed/records/{name}': b'{"partition":0,"value":"by hand"}\n'})
        before = files_of('seed')
        odradek(broker.bootstrap, 'export seed', 1, 'is not from an export')
        equal(files_of('seed'), before)


def a_folder_of_format_1() -> None:
    """format-1/ is an export of release 0.3.0.  Only its records have the ids: 3 for keys, and 2 for values."""
    shutil.copytree(Path(__file__).with_name('format-1'), 'seed')
    broker = Local(f'dev --memory --schema-registry 0 {SEED}')
    equal([(record[0], *record[2:4]) for record in records(broker.bootstrap, 'orders')],
          [(0, b'\0\0\0\0\3\2', b'\0\0\0\0\2\x08soup'), (1, b'\0\0\0\0\3\4', b'\0\0\0\0\2\6tea')])
    equal(http(broker.registry + '/subjects/orders-key/versions/1')['id'], 3)
    equal(values(broker.bootstrap, 'notes', 'readers'), [b'unread'])


def values_of_format_1_load_whether_or_not_they_fit() -> None:
    save({'seed/fits.json': {'id': 3}, 'seed/other.json': [{'id': 3}, {'note': 'x'}], 'seed/schemas/order.avsc': ORDER,
          'seed/odradek.json': {'format': 1, 'schemas': [{'subject': f'{topic}-value', 'version': 1, 'file': 'order.avsc'} for topic in ('fits', 'other')]}})
    broker = Local('dev --memory --schema-registry 0')
    at, registry = broker.bootstrap, f'--schema-registry {broker.registry}'
    odradek(at, f'import seed -t fits {registry}', says='are encoded by the subject fits-value')
    odradek(at, f'import seed -t other {registry}', says='loaded as they are')
    equal(values(at, 'fits') + values(at, 'other'), [b'\0\0\0\0\1\6\0', b'{"id":3}', b'{"note":"x"}'])
    odradek(at, f'import seed -t other --rename other=fits --append {registry}', 2, 'cannot be encoded')
    odradek(at, 'export data')
    odradek(at, 'produce copy data/records/fits.jsonl --json', 2, 'odradek export --no-schemas')


def an_export_keeps_format_1_for_the_files_that_stay() -> None:
    save({'seed/other.json': [{'note': 'x'}], 'seed/schemas/order.avsc': ORDER,
          'seed/odradek.json': {'format': 1, 'topics': {'other': {}}, 'schemas': [{'subject': 'other-value', 'version': 1, 'file': 'order.avsc'}]}})
    at = Local().bootstrap
    odradek(at, 'produce new', given='record')
    odradek(at, 'export seed -t new')
    at = Local(f'dev --memory --schema-registry 0 {SEED}').bootstrap
    equal(values(at, 'other') + values(at, 'new'), [b'{"note":"x"}', b'record'])


def plain_values_do_not_get_among_encoded_ones() -> None:
    start = f'dev --memory --port 0 --schema-registry 0 {SEED}'
    save({'seed/orders.json': [{'id': 3}, {'note': 'x'}], 'seed/schemas/orders-value.txt': ORDER})
    odradek(None, start, 1, 'would not encode')
    Path('seed/schemas/orders-value.txt').rename('seed/schemas/orders-value.avsc')
    odradek(None, start, 1, 'does not fit orders-value')
    manifest = {'schemas': [{'subject': 'orders-value', 'version': 1, 'file': 'orders-value.avsc'}]}
    save({'seed/odradek.json': manifest})
    odradek(None, start, 1, 'does not fit orders-value')
    Path('seed/orders.json').unlink()
    save({'seed/records/orders.jsonl': [{'value': {'id': 3}}]})
    odradek(None, start, 1, '"value_subject": "orders-value"')
    save({'seed/odradek.json': {**manifest, 'topics': {'orders': {'value_subject': 'orders-value'}}}})
    equal(values(Local(f'dev --memory --schema-registry 0 {SEED}').bootstrap, 'orders'), [b'\0\0\0\0\1\6\0'])


def a_dump_in_a_folder_of_format_1_gets_a_warning() -> None:
    kcat = {'topic': 'a', 'partition': 0, 'offset': 4, 'tstype': 'create', 'ts': 7, 'broker': 1, 'key': 'k', 'payload': 'v'}
    save({'seed/kcat.json': kcat, 'seed/odradek.json': {'format': 1}})
    at = Local().bootstrap
    odradek(at, 'import seed', says='"content": "values"')
    equal(keyed(at, 'kcat'), [(b'k', b'v')])


def doubts_about_a_file_are_refusals() -> None:
    dump = [{'Value': 'v', 'Offset': offset, 'Partition': 0, 'Timestamp': 7} for offset in (9, 8)]
    save({'seed/sizes.csv': b'shoe,38\nrunner,3\n', 'seed/newest.json': dump, 'seed/nulls.txt': b'a:1\nb:NULL\n', 'seed/people.xlsx': b'PK',
          'seed/whole.json': {'key': 'k', 'value': 'v', 'headers': []}, 'seed/odradek.json': {'topics': {'nulls': {'key_separator': ':'}}}})
    at = Local().bootstrap
    odradek(at, 'import seed', 2, 'people.xlsx is left out')
    for topic, cause in {'newest': 'newer records before older ones', 'sizes': '"header": true', 'nulls': 'line 2: NULL', 'whole': '"content"'}.items():
        odradek(at, f'import seed -t {topic}', 2, cause)
    odradek(at, 'produce sizes seed/sizes.csv --format csv', 2, '--has-header')
    equal(json.loads(odradek(at, 'topic list -o json')), [])
    save({'seed/people.csv': b'name\nanna\n', 'seed/odradek.json': {'topics': {
        'newest': {'content': 'records'}, 'sizes': {'header': True}, 'nulls': {'key_separator': ':', 'content': 'values'}, 'whole': {'content': 'records'}}}})
    odradek(at, 'import seed')
    equal([values(at, topic) for topic in ('newest', 'sizes', 'nulls', 'whole')], [[b'v', b'v'], [b'{"shoe":"runner","38":"3"}'], [b'1', b'NULL'], [b'v']])


STORIES = [files_of_other_tools, values_are_encoded_by_their_subject, an_export_spares_the_files_of_people, a_folder_of_format_1,
           values_of_format_1_load_whether_or_not_they_fit, an_export_keeps_format_1_for_the_files_that_stay, plain_values_do_not_get_among_encoded_ones,
           a_dump_in_a_folder_of_format_1_gets_a_warning, doubts_about_a_file_are_refusals]
