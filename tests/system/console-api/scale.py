"""The console's times with many topics, many records and large records.  A page must come within a second."""
import shutil
import threading
import time
from typing import Any

import raw_client
from confluent_kafka.admin import AdminClient, NewTopic
from console import Api, Broker, odradek

PAGE_SECONDS_MAX = 1.0
RECORDS = 10_000_000


def timed(api: Api, path: str, status: int = 200, /, **parameters: Any) -> Any:
    started = time.monotonic()
    result = api.get(path, status, **parameters)
    seconds = time.monotonic() - started
    print(f'{seconds * 1000:6.0f} ms  {path} {parameters}', flush=True)
    assert seconds < PAGE_SECONDS_MAX
    return result


def check_topics(home: str) -> None:
    with Broker(home, 'dev', '--memory') as broker:
        admin = AdminClient({'bootstrap.servers': broker.bootstrap})
        for first in range(0, 5000, 500):
            for created in admin.create_topics([NewTopic(f'topic-{n:04}', 1) for n in range(first, first + 500)]).values():
                created.result(120)
        assert timed(broker.api, 'topics')['total'] == 5000
        assert timed(broker.api, 'topics', filter='-49', offset=99)['topics'][0]['name'] == 'topic-4999'
        timed(broker.api, 'topic', name='topic-2500')
        assert 'topic-2500' in timed(broker.api, 'topic', 404, name='topik-2500')['message']
        for path in ('clients', 'cluster', 'transactions'):
            timed(broker.api, path)


def check_many_records(home: str) -> None:
    with Broker(home, 'dev', '--data', 'data') as broker:
        api = broker.api
        api.post('topics', name='many')
        api.post('topics', name='beside')
        api.post('produce', topic='many', value='the needle')
        odradek(broker.bootstrap, 'perf', 'produce', 'many', '--count', str(RECORDS - 1), '--size', '50')
        assert timed(api, 'records', topic='many')['records'][-1]['offset'] == RECORDS - 1
        assert timed(api, 'records', topic='many', **{'from': RECORDS // 2})['records'][0]['offset'] == RECORDS // 2
        client, waits, is_over = raw_client.RawClient(broker.port), [], threading.Event()

        def produce() -> None:
            while not is_over.wait(0.005):
                started = time.monotonic()
                client.produce('beside', b'x')
                waits.append(time.monotonic() - started)

        beside = threading.Thread(target=produce, daemon=True)
        beside.start()
        times, left, found = [time.monotonic()], [], []
        for step in api.steps('before', topic='many', text='the NEEDLE'):
            times.append(time.monotonic())
            left.append(step['remaining'])
            found += step['records']
        is_over.set()
        beside.join()
        longest = max(later - earlier for earlier, later in zip(times, times[1:], strict=False))
        waits.sort()
        print(f'search: {times[-1] - times[0]:.1f} s in {len(left)} steps, the longest {longest * 1000:.0f} ms; '
              f'a producer beside it: median {waits[len(waits) // 2] * 1000:.1f} ms, longest {waits[-1] * 1000:.0f} ms')
        assert [record['offset'] for record in found] == [0] and left == sorted(set(left), reverse=True)
        assert longest < 2 * PAGE_SECONDS_MAX and waits[-1] < 0.25
    shutil.rmtree(f'{home}/data')


def check_large_records(home: str) -> None:
    with Broker(home, 'dev', '--data', 'data', '--set', 'message.max.bytes=11000000') as broker:
        broker.api.post('topics', name='large')
        client, value = raw_client.RawClient(broker.port), b'0123456789' * 1_000_000
        request = raw_client.produce_request('large', raw_client.record_batch(value))
        for _ in range(60):
            client.call(request)
        newest = timed(broker.api, 'records', topic='large')['records'][-1]
        assert (newest['offset'], newest['value']['size'], newest['value']['cut']) == (59, len(value), True)
        timed(broker.api, 'records', topic='large', text='absent', **{'from': 'start'})
        assert timed(broker.api, 'record', topic='large', partition=0, offset=30) == value
    shutil.rmtree(f'{home}/data')


CHECKS = [check_topics, check_many_records, check_large_records]
