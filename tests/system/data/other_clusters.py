"""Export and import with clusters that differ from the folder's: in their release, their registry, or their size."""
import json
import os
import re
import threading
import urllib.request
from http.server import BaseHTTPRequestHandler, HTTPServer

import harness
from confluent_kafka import Consumer, TopicPartition
from confluent_kafka.admin import AdminClient
from data_steps import LAST_YEAR, SECONDS, SMALL, Local, equal, files_of, http, odradek, records, save, until
from seeds import SEED


def count_of_requests(address: str, api: str) -> int:
    with urllib.request.urlopen(f'http://{address}/metrics', timeout=SECONDS) as page:
        return sum(map(int, re.findall(rf'(?m)^kafka_network_requestmetrics_requests_total.*"{api}".* (\d+)$', page.read().decode())))


def what_kafka_3_allows_can_be_seeded() -> None:
    source = Local('dev --memory --as-version 3.9').bootstrap
    odradek(source, 'topic create prices -c segment.bytes=102400')
    odradek(source, 'produce prices', given='old')
    odradek(source, 'topic alter prices -c cleanup.policy=compact')
    odradek(source, 'produce prices -k soup', given='new')
    odradek(source, 'export seed')
    seeded = Local(f'dev --memory {SEED}')
    assert 'segment.bytes is raised' in seeded.log and 'without a key' in seeded.log, seeded.log
    equal(records(seeded.bootstrap, 'prices'), records(source, 'prices'))
    odradek(seeded.bootstrap, 'export again')
    equal(json.loads(files_of('again')['odradek.json'])['topics']['prices']['configs'], {'cleanup.policy': 'compact', 'segment.bytes': '1048576'})


def keys_do_not_get_another_id_unasked() -> None:
    source, target = (Local('dev --memory --schema-registry 0') for _ in range(2))
    http(source.registry + '/subjects/users-key/versions', {'schema': '"long"'})
    http(target.registry + '/subjects/other/versions', {'schema': '"string"'})
    lines = ''.join(f'{number}=v\n' for number in range(20))
    odradek(source.bootstrap, 'topic create users -p 4')
    odradek(source.bootstrap, f'produce users -K = --key-subject users-key --schema-registry {source.registry}', given=lines)
    odradek(source.bootstrap, 'export data')
    save({'target.properties': f'bootstrap.servers={target.bootstrap}\nschema.registry.url={target.registry}\n'.encode()})
    config = '--command-config target.properties'
    odradek(None, f'import data {config}', 1, '--repartition')
    equal(http(target.registry + '/subjects?deleted=true'), ['other'])
    assert 'users' not in odradek(target.bootstrap, 'topic list')
    odradek(None, f'import data {config} --repartition', says='users-key/1 has')
    assert 'users-key' in odradek(None, f'schema list {config}')
    odradek(None, f'produce users -K = --key-subject users-key {config}', given=lines)
    equal(len({(record[0], record[2]) for record in records(target.bootstrap, 'users')}), 20)


def an_export_without_its_schemas_fails() -> None:
    at = Local().bootstrap
    odradek(at, 'produce orders', given='\0\0\0\0\7\2a')
    odradek(at, 'produce times', given='\0\0\1\2\3\4\5\6')
    odradek(at, 'export data', 1, '--no-schemas')
    equal(files_of('data'), {})
    odradek(at, 'export data -t times')
    odradek(at, 'export data --no-schemas')


def many_groups_are_read_together() -> None:
    address = f'127.0.0.1:{harness.free_ports(1)[0]}'
    at = Local(f'dev --memory --set odradek.http.listener={address}').bootstrap
    odradek(at, 'produce wanted', given='a\nb')
    groups = {f'group-{number}': {'0': 0} for number in range(300)}
    save({'groups/odradek.json': {'topics': {'unrelated': {'partitions': 1, 'groups': groups}}}})
    odradek(at, 'import groups')
    reader = Consumer({'bootstrap.servers': at, 'group.id': 'reader'})
    reader.commit(offsets=[TopicPartition('wanted', 0, 1)], asynchronous=False)
    reader.close()
    odradek(at, 'export data -t wanted', says='1 group')
    equal(json.loads(files_of('data')['odradek.json'])['topics']['wanted']['groups'], {'reader': {'0': 1}})
    equal(count_of_requests(address, 'OffsetFetch'), 2)


def partitions_share_their_metadata() -> None:
    address = f'127.0.0.1:{harness.free_ports(1)[0]}'
    at = Local(f'dev --memory --set odradek.http.listener={address}').bootstrap
    partitions = 300
    lines = ''.join(f'{{"partition":{index},"value":"{value}"}}\n' for index in range(partitions) for value in 'ab')
    save({'wide/odradek.json': {'topics': {'wide': {'partitions': partitions}}}, 'wide/records/wide.jsonl': lines.encode()})
    odradek(at, 'import wide')
    for words, count in ('export all', 2 * partitions), ('export last --last 1', partitions):
        before = count_of_requests(address, 'Metadata')
        odradek(at, words, says=f'{count} records')
        # A reader also renews its metadata every 2 s, so this is above what the longest run of a command takes.
        requests = count_of_requests(address, 'Metadata') - before
        assert 0 < requests < partitions / 3, requests


def quotas_only_slow_commands_down() -> None:
    at = Local('dev --memory --set controller.quota.window.num=2').bootstrap
    odradek(at, 'quota set --client-id odradek-cli controller_mutation_rate=4')
    odradek(at, 'topic create a b c -p 9')
    equal(odradek(at, 'topic list -o json').count('"name"'), 3)


class DenyingRegistry(BaseHTTPRequestHandler):
    """Lists one subject, and denies all else."""

    def do_GET(self) -> None:
        is_list = self.path == '/subjects'
        body = json.dumps(['secret-value'] if is_list else {'error_code': 40301, 'message': 'denied'}).encode()
        self.send_response(200 if is_list else 403)
        self.send_header('Content-Length', str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_: object) -> None:
        pass


def a_registry_that_denies_or_is_away() -> None:
    at = Local().bootstrap
    save({'plain/orders.json': {'id': 1}})
    with HTTPServer(('127.0.0.1', 0), DenyingRegistry) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        registry = f'--schema-registry http://127.0.0.1:{server.server_port}'
        odradek(at, f'import plain {registry}', 1, '"value_subject": ""')
        odradek(at, 'produce users -K =', given='\0\0\0\0\7\2a=v')
        odradek(at, f'export data {registry}', 1, 'lists the subject secret-value')
        odradek(at, f'export data -t users {registry}', 1, '1 key with')
        server.shutdown()
    odradek(at, f'import plain {registry}', 1, '--no-schemas')
    odradek(at, 'import plain --no-schemas')
    equal([record[3] for record in records(at, 'orders')], [b'{"id":1}'])


def a_broker_that_is_down_gets_its_replicas() -> None:
    cluster = harness.Cluster(harness.Odradek, os.path.abspath('nodes'), {**SMALL, 'odradek.durability': 'relaxed'},
                              {1: 'broker,controller', 2: 'broker', 3: 'broker'})
    for node in cluster.nodes.values():
        node.start()
    at = cluster.nodes[1].bootstrap
    for node in cluster.nodes.values():
        harness.wait_for_log(node.launched, node.log, 'Server started', SECONDS)
    admin = AdminClient({'bootstrap.servers': at, 'log_level': 0})
    cluster.nodes[3].stop()
    until(lambda: len(admin.list_topics(timeout=SECONDS).brokers) == 2)
    save({'data/orders.json': [1], 'data/odradek.json': {'topics': {'orders': {'partitions': 1, 'replication_factor': 3}}}})
    odradek(at, 'import data')
    [partition] = admin.list_topics('orders', SECONDS).topics['orders'].partitions.values()
    equal(sorted(partition.replicas), [1, 2, 3])
    cluster.nodes[2].stop()
    until(lambda: len(admin.list_topics(timeout=SECONDS).brokers) == 1)
    odradek(at, 'import data --rename orders=later', 1, 'only 1 of 3 brokers run')


def configs_of_an_existing_topic_do_not_undo_an_import() -> None:
    at = Local().bootstrap
    save({'data/records/old.jsonl': [{'timestamp': LAST_YEAR, 'key': 'k', 'value': value} for value in 'ab']})
    for number, config in enumerate(['retention.ms=3600000', 'retention.bytes=1', 'cleanup.policy=compact', 'message.timestamp.type=LogAppendTime']):
        odradek(at, f'topic create t{number} -c {config}' + ('' if number == 0 else ' -c retention.ms=-1'))
        odradek(at, f'import data --rename old=t{number}', 1, config)
        equal(records(at, f't{number}'), [])
    odradek(at, 'import data --rename old=t3 --accept-configs', says='imported 2 records')
    save({'state/users.json': [{'id': 1}], 'state/odradek.json': {'topics': {'users': {'key': 'id', 'configs': {'cleanup.policy': 'compact'}}}}})
    odradek(at, 'import state --rename users=t0', 1, 'cleanup.policy=delete')
    odradek(at, 'import state --rename users=t2')


STORIES = [what_kafka_3_allows_can_be_seeded, keys_do_not_get_another_id_unasked, an_export_without_its_schemas_fails, many_groups_are_read_together,
           quotas_only_slow_commands_down, a_registry_that_denies_or_is_away, a_broker_that_is_down_gets_its_replicas,
           configs_of_an_existing_topic_do_not_undo_an_import, partitions_share_their_metadata]
