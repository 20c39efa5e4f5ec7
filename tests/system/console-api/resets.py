"""What a reset keeps on request, and where there is no reset: on data that are not for tests, and with a controller that is not a broker."""
import os
import re
import shutil

import harness
from console import Broker
from harness import wait_until


def refusal_of(*arguments: str) -> str:
    refused = harness.odradek(*arguments, code=None)
    assert refused.returncode != 0, refused
    return refused.stderr


def check_data_that_are_not_for_tests(home: str) -> None:
    data = os.path.abspath(f'{home}-data')
    shutil.rmtree(data, ignore_errors=True)
    for first, *command in ((f'{data}/logs', 'dev', '--data', data), (f'{data}/node-1/logs', 'up', '2', '--data', data),
                            (f'{data}/a', 'dev', '--data', f'{data}/other', '--set', f'log.dirs={data}/a,{data}/b')):
        for test in ['--test'], ['--test'], []:
            with Broker(home, *command, *test):
                pass
        refusal = refusal_of(*command, '--test', '--port', '0')
        assert f'{first} has the data of a broker that ran without --test' in refusal, refusal


def check_data_that_serve_has_used(home: str) -> None:
    data = os.path.abspath(f'{home}-data')
    shutil.rmtree(data, ignore_errors=True)
    with Broker(home, 'dev', '--test', '--data', data):
        pass
    # Under another path, as in a container.
    os.rename(f'{data}/logs', f'{data}/mounted')
    node = harness.Odradek(f'{home}-serve', {'log.dirs': f'{data}/mounted', 'odradek.durability': 'relaxed'})
    process = harness.start_program([harness.Odradek.program, 'serve', '-c', node.config], f'{home}/serve.log', home)
    harness.wait_for_log(process, f'{home}/serve.log', 'Kafka Server started', 30)
    process.kill()
    process.wait()
    os.rename(f'{data}/mounted', f'{data}/logs')
    refusal = refusal_of('dev', '--test', '--port', '0', '--data', data)
    with open(re.findall(r'create the file (\S+)', refusal)[0], 'w'), Broker(home, 'dev', '--test', '--data', data) as broker:
        broker.api.post('reset')


def check_controller_that_is_no_broker(home: str) -> None:
    with Broker(home, 'up', '1', '--controllers', '3', '--test', '--memory') as broker:
        assert 'a reset fails while' in broker.printed

        def is_refused() -> bool:
            response, said = broker.api.send('POST', '/api/v1/reset', Content_Type='application/json')
            if response.status == 200:  # node 1 is the active controller, and hands over when it stops
                for verb in 'stop', 'start':
                    harness.odradek('up', verb, '1', '--port', broker.bootstrap.rpartition(':')[2])
            return response.status == 409 and b'SEPARATE_CONTROLLER' in said
        wait_until('another active controller', is_refused, 30)
        assert re.search(r'the active controller, node [23], is not a broker', refusal_of('reset', '-b', broker.bootstrap))
        broker.api.post('clock', advance_ms=1)


def check_topics_that_a_reset_creates(home: str) -> None:
    with Broker(home, 'dev', '--test', '--memory', '--set', 'odradek.create.topics=first:1,other:2') as broker:
        first = {'name': 'first', 'partitions': 4, 'replication_factor': 1, 'configs': {'cleanup.policy': 'compact,delete'}}
        broker.api.post('reset', topics=[first, *({'name': f'topic-{number}'} for number in range(500))])
        kept = broker.api.get('reset/topics')['topics']
        assert first in kept and len(kept) == 502, kept
        for words, body in (('keep_schema', {'keep_schema': True}), ('true or false', {'keep_schemas': 1}), ('a list', {'topics': 'a'}),
                            ('needs a name', {'topics': [{}]}), ('partitions', {'topics': [{'name': 'a', 'partitions': 0}]}),
                            ('configs', {'topics': [{'name': 'a', 'configs': {'retention.ms': 1}}]}), ('offset', {'offset': 1, 'topics': []})):
            assert words in broker.api.post('reset', 400, **body)['message'], body
        broker.api.post('reset', topics=kept)
        assert sorted(map(str, broker.api.get('reset/topics')['topics'])) == sorted(map(str, kept))
        broker.api.post('reset')
        assert {each['name']: each['partitions'] for each in broker.api.get('reset/topics')['topics']} == {'first': 1, 'other': 2}


CHECKS = [check_topics_that_a_reset_creates, check_data_that_are_not_for_tests, check_data_that_serve_has_used, check_controller_that_is_no_broker]
