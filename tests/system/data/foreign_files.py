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
    topics: dict[str, object] = {'changes': {'key_separator': '\t'}, 'kept': {'content': 'values'}, 'clicks': {'partitions': 3}, 'user': {}}
    save({'seed/odradek.json': {'topics': topics}})
    odradek(at, 'import seed -t readings', 2, '"columns"')
    odradek(at, 'import seed -t users', says='seems to begin with a key')
    save({'seed/odradek.json': {'topics': {**topics, 'readings': {'columns': ['at', 'heat']}}}})
    odradek(at, 'import seed --append', says='If it means seed/users.txt')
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
    odradek(at, 'export data')
    odradek(at, 'produce copy data/records/fits.jsonl --json', 2, 'odradek export --no-schemas')


def a_seed_that_states_no_format_starts_as_with_format_1() -> None:
    manifest = {'schemas': [{'subject': 'orders-value', 'version': 1, 'file': 'order.avsc'}]}
    save({'seed/orders.json': [{'id': 3}, {'note': 'x'}], 'seed/schemas/order.avsc': ORDER, 'seed/odradek.json': manifest})
    broker = Local(f'dev --memory --test --schema-registry 0 {SEED}')
    assert 'loaded as they are' in broker.log, broker.log
    equal(values(broker.bootstrap, 'orders'), [b'{"id":3}', b'{"note":"x"}'])
    odradek(broker.bootstrap, f'import seed --append --schema-registry {broker.registry}', 2, 'does not fit orders-value')
    save({'seed/odradek.json': {'format': 2, **manifest}})
    odradek(broker.bootstrap, 'reset', 2, 'does not fit orders-value')


def a_dump_in_a_folder_of_format_1_gets_a_warning() -> None:
    kcat = {'topic': 'a', 'partition': 0, 'offset': 4, 'tstype': 'create', 'ts': 7, 'broker': 1, 'key': 'k', 'payload': 'v'}
    save({'seed/kcat.json': kcat, 'seed/odradek.json': {'format': 1}})
    at = Local().bootstrap
    odradek(at, 'import seed', says='"content": "values"')
    equal(keyed(at, 'kcat'), [(b'k', b'v')])


def doubts_about_a_file_are_warnings() -> None:
    dump = [{'Value': 'v', 'Offset': offset, 'Partition': 0, 'Timestamp': 7} for offset in (9, 8)]
    save({'seed/sizes.csv': b'shoe,38\nrunner,3\n', 'seed/newest.json': dump})
    at = Local().bootstrap
    odradek(at, 'import seed -t newest', says='newer records before older ones')
    odradek(at, 'import seed -t sizes', says='may be data')
    odradek(at, 'produce sizes seed/sizes.csv --format csv', says='may be data')
    equal(values(at, 'sizes'), [b'{"shoe":"runner","38":"3"}'] * 2)


STORIES = [files_of_other_tools, values_are_encoded_by_their_subject, an_export_spares_the_files_of_people, a_folder_of_format_1,
           values_of_format_1_load_whether_or_not_they_fit, a_seed_that_states_no_format_starts_as_with_format_1,
           a_dump_in_a_folder_of_format_1_gets_a_warning, doubts_about_a_file_are_warnings]
