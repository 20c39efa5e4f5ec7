"""The broker's processor time for the routes of the REST proxy and the registry, on an input of 10 parts and on one of 1,000."""
import json
from collections.abc import Callable, Iterator

from rest_broker import TOPIC, Broker, Port, media_type, new_broker

SMALL, LARGE = 10, 1000
REPEATS = 3
# A hundred times the input may take a little more than a hundred times as long, because it leaves the processor's caches.
GROWTH_MAX = 200
# This is for a request that is the same in both runs, beside a hundred times the data.
GROWTH_OF_SAME_REQUEST_MAX = 5

# Its name, its highest growth, and a function that sends the nth request.
type Row = tuple[str, int, Callable[[int], object]]


def get(port: Port, path: str, body: object = None) -> Callable[[int], object]:
    return lambda _: port.text('GET', path, body)


def post(port: Port, path: str, body: object, content_type: str = 'application/json') -> Callable[[int], object]:
    return lambda _: port.text('POST', path, body, content_type)


def wide_schema(form: str, fields: int, note: str = '') -> dict[str, str]:
    """Versions with different notes are compatible."""
    names = [f'f{number}' for number in range(fields)]
    texts = {
        'AVRO': json.dumps({'type': 'record', 'name': 'Wide', 'doc': note, 'fields': [{'name': name, 'type': 'int'} for name in names]}),
        'JSON': json.dumps({'type': 'object', 'description': note, 'properties': {name: {'type': 'integer'} for name in names}}),
        'PROTOBUF': 'syntax = "proto3"; message Wide {' + ''.join(f'int32 {name} = {at + 1};' for at, name in enumerate(names)) + f'string note{note} = 5000;}}'}
    return {'schemaType': form, 'schema': texts[form]}


def schema_rows(proxy: Port, registry: Port, size: int, form: str) -> Iterator[Row]:
    wide, long = f'/subjects/wide-{form}-value', f'/subjects/long-{form}'
    yield f'register {form} with N fields', GROWTH_MAX, lambda turn: registry.text('POST', wide + '/versions', wide_schema(form, size, str(turn)))
    yield f'look up {form} with N fields', GROWTH_MAX, post(registry, wide, wide_schema(form, size, '0'))
    yield f'check {form} with N fields', GROWTH_MAX, post(registry, f'/compatibility{wide}/versions/latest', wide_schema(form, size, 'x'))
    name = 'jsonschema' if form == 'JSON' else form.lower()
    body = {'value_schema': wide_schema(form, size, '0')['schema'], 'records': [{'value': {f'f{number}': 1 for number in range(size)}}] * 10}
    yield f'post {form} with N fields', GROWTH_MAX, post(proxy, f'/topics/wide-{form}', body, media_type(name))
    for version in range(size):
        registry.text('POST', long + '/versions', wide_schema(form, 50, f'v{version}'))
    yield f'register {form} after N versions', GROWTH_OF_SAME_REQUEST_MAX, lambda turn: registry.text('POST', long + '/versions', wide_schema(form, 50, str(turn)))
    yield f'look up the first of N versions of {form}', GROWTH_OF_SAME_REQUEST_MAX, post(registry, long, wide_schema(form, 50, 'v0'))


def subject_rows(registry: Port, size: int) -> Iterator[Row]:
    yield 'list N versions', GROWTH_MAX, get(registry, '/subjects/long-AVRO/versions')
    yield 'the latest of N versions', GROWTH_OF_SAME_REQUEST_MAX, get(registry, '/subjects/long-AVRO/versions/latest')
    forms = ('AVRO', 'JSON', 'PROTOBUF')
    yield 'delete N versions', GROWTH_MAX, lambda turn: [registry.text('DELETE', f'/subjects/long-{forms[turn]}{query}') for query in ('', '?permanent=true')]
    registry.text('POST', '/subjects/base/versions', {'schema': '{"type":"fixed","name":"Base","size":1}'})
    user = {'schema': '["null","Base"]', 'references': [{'name': 'Base', 'subject': 'base', 'version': 1}]}
    [shared] = {registry.call('POST', f'/subjects/s{number}/versions', user)['id'] for number in range(size)}
    for path in '/subjects', '/subjects?withLatest=true', '/schemas?latestOnly=true', '/subjects/base/versions/1/referencedby':
        yield f'`{path}` with N subjects', GROWTH_MAX, get(registry, path)
    for part in '/subjects', '/versions':
        yield f'`/schemas/ids/ID{part}` with N subjects', GROWTH_MAX, get(registry, f'/schemas/ids/{shared}{part}')
    for name, path in ('a schema by its id', f'/schemas/ids/{shared}'), ('a config', '/config/s1?defaultToGlobal=true'), ('a mode', '/mode'):
        yield f'{name} beside N subjects', GROWTH_OF_SAME_REQUEST_MAX, get(registry, path)


def record_rows(proxy: Port, cluster: str, size: int) -> Iterator[Row]:
    yield 'post 10 N records', GROWTH_MAX, post(proxy, f'/topics/{TOPIC}/partitions/0', {'records': [{'value': {'n': 1}}] * 10 * size}, media_type('json'))
    yield 'post 10 N records by v3', GROWTH_MAX, post(proxy, f'{cluster}/topics/{TOPIC}/records', b'{"value":{"type":"JSON","data":1},"partition_id":1}' * 10 * size)
    value = {f'f{number}': number for number in range(10 * size)}
    yield 'post a value with 10 N members', GROWTH_MAX, post(proxy, f'/topics/{TOPIC}/partitions/2', {'records': [{'value': value}]}, media_type('json'))
    yield 'read 30 N records', GROWTH_MAX, get(proxy, f'/topics/{TOPIC}/partitions/0/records?offset=0')


def partition_rows(proxy: Port, cluster: str, size: int) -> Iterator[Row]:
    proxy.text('POST', cluster + '/topics', {'topic_name': 'spread', 'partitions_count': size})
    places = [{'topic': 'spread', 'partition': index} for index in range(size)]
    yield 'post to N partitions', GROWTH_MAX, post(proxy, '/topics/spread', {'records': [{'partition': index, 'value': ''} for index in range(size)]})
    for path in '/topics/spread', '/topics/spread/partitions/0/offsets', cluster + '/topics/spread/partitions', cluster + '/brokers/1/partition-replicas':
        yield f'`{path.replace(cluster, "/v3/...")}` with N partitions', GROWTH_MAX, get(proxy, path)
    proxy.text('POST', '/consumers/spread', {'name': 'one', 'auto.commit.enable': 'false'})
    instance = '/consumers/spread/instances/one'
    bodies = {'assignments': {'partitions': places}, 'positions/beginning': {'partitions': places},
              'offsets': {'offsets': [{**place, 'offset': 0} for place in places]},
              'positions': {'timestamps': [{**place, 'timestamp': '2000-01-01T00:00:00Z'} for place in places]}}
    for route, body in bodies.items():
        yield f"POST of an instance's `{route}` with N partitions", GROWTH_MAX, post(proxy, f'{instance}/{route}', body)
    yield "GET of an instance's `offsets` with N partitions", GROWTH_MAX, get(proxy, instance + '/offsets', {'partitions': places})
    for route in 'lags', 'lag-summary':
        yield f'`{route}` with N partitions', GROWTH_MAX, get(proxy, f'{cluster}/consumer-groups/spread/{route}')
    proxy.text('DELETE', instance)


def cluster_rows(proxy: Port, cluster: str, size: int) -> Iterator[Row]:
    for number in range(size):
        proxy.text('POST', f'/consumers/g{number}', {'name': 'one'})
        proxy.text('POST', f'/consumers/g{number}/instances/one/offsets', {'offsets': [{'topic': TOPIC, 'partition': 0, 'offset': 0}]})
        proxy.text('DELETE', f'/consumers/g{number}/instances/one')
    yield 'list N groups', GROWTH_MAX, get(proxy, cluster + '/consumer-groups')
    yield 'one of N groups', GROWTH_MAX, get(proxy, cluster + '/consumer-groups/g1')
    for number in range(size):
        proxy.text('POST', cluster + '/topics', {'topic_name': f't{number}'})
    yield 'list N topics', GROWTH_MAX, get(proxy, '/topics')
    yield 'list N topics by v3', GROWTH_MAX, get(proxy, cluster + '/topics')
    yield 'the configs of one of N topics', GROWTH_OF_SAME_REQUEST_MAX, get(proxy, cluster + '/topics/t1/configs')


def least_seconds(broker: Broker, send: Callable[[int], object]) -> float:
    times = []
    for turn in range(REPEATS):
        before = broker.processor_seconds()
        send(turn)
        times.append(broker.processor_seconds() - before)
    return min(times)


def measure(size: int) -> dict[tuple[str, int], float]:
    with new_broker() as broker, broker.proxy() as proxy, broker.registry() as registry:
        cluster = '/v3/clusters/' + proxy.call('GET', '/v3/clusters')['data'][0]['cluster_id']
        parts = [*(schema_rows(proxy, registry, size, form) for form in ('AVRO', 'JSON', 'PROTOBUF')), subject_rows(registry, size),
                 *(rows(proxy, cluster, size) for rows in (record_rows, partition_rows, cluster_rows))]
        return {(name, limit): least_seconds(broker, send) for rows in parts for name, limit, send in rows}


def compare() -> list[str]:
    """Prints the table, and returns what grows too fast."""
    small, large = measure(SMALL), measure(LARGE)
    print(f'| request | N = {SMALL} | N = {LARGE:,} | ratio |\n|---|--:|--:|--:|')
    for row, seconds in large.items():
        print(f'| {row[0]} | {small[row] * 1000:.2f} ms | {seconds * 1000:.2f} ms | {seconds / small[row]:.1f} |')
    return [f'{name}: more than {limit} times as long' for (name, limit), seconds in large.items() if seconds > limit * small[name, limit]]
