"""Who may not use the console: anybody in `serve`, foreign pages, hostile clients, and people without a login or the rights."""
import contextlib
import json
import os
import re
import shutil
import socket
import threading
import time

import harness
from confluent_kafka import Producer
from console import Api, Broker, odradek
from harness import wait_until

JSON = 'application/json'
PATHS = ('session', 'connect', 'clients', 'topics', 'topic', 'records', 'records/delete', 'record', 'produce', 'groups', 'group', 'group/reset',
         'transactions', 'transactions/abort', 'cluster', 'topic/config', 'group/member')
AUTHORIZER = 'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer'
CONTROLS = ('faults', 'tap', 'clock', 'reset', 'empty')


def lists_none_but_says_why(api: Api) -> bool:
    listed = json.loads(api.send('GET', '/api/v1/transactions')[1])
    return listed.get('transactions') == [] and bool(listed['incomplete'])


def serve(home: str, properties: dict[str, object]) -> tuple[harness.Odradek, Api]:
    port, = harness.free_ports(1)
    node = harness.Odradek(home, {'odradek.http.listener': f'127.0.0.1:{port}', 'odradek.durability': 'relaxed', **properties})
    node.start()
    return node, Api(port)


def check_serve(home: str) -> None:
    node, api = serve(home, {})
    for path in (*PATHS, *CONTROLS, 'node'):
        for refusal in (api.get(path, 403), api.post(path, 403)):
            assert refusal['error'] == 'TURNED_OFF' and '=true' in refusal['message'], refusal
    assert api.send('GET', '/index.html')[0].status == 404
    assert api.send('GET', '/', Host='kafka')[0].status == 200
    assert node.stop()
    # As in a container whose port is published under another number: the broker cannot reach what it advertises.
    with socket.socket() as outside:
        outside.bind(('127.0.0.1', 0))
        published = f'localhost:{outside.getsockname()[1]}'
        node.configure({'odradek.http.console': 'true', 'advertised.listeners': f'PLAINTEXT://{published}'})
        node.start()
        api.post('topics', name='t')
        api.post('produce', topic='t', value='here')
        assert api.get('records', topic='t')['records'][0]['value']['text'] == 'here'
        assert api.get('connect')['listeners'][0]['bootstrap'] == published
        assert b'advertised.listeners' in api.send('GET', '/api/v1/connect', Host='192.0.2.1:9644')[1]
        api.get('faults', 403)
        assert node.stop()


def check_foreign_pages(home: str) -> None:
    with Broker(home, 'dev', '--memory', '--set', 'odradek.http.hosts=Kafka_1') as broker:
        api, own = broker.api, f'127.0.0.1:{broker.api.port}'
        body = b'{"name": "planted"}'
        for status, headers in (
                (403, {'Host': 'rebound.example.org', 'Origin': 'http://rebound.example.org', 'Content_Type': JSON}),
                (403, {'Host': '127.0.0.1.example.org', 'Content_Type': JSON}),
                (403, {'Origin': 'http://example.org', 'Content_Type': JSON}),
                (403, {'Origin': 'http://127.0.0.1:1', 'Content_Type': JSON}),
                (403, {'Origin': 'null', 'Content_Type': JSON}),
                (403, {'Sec_Fetch_Site': 'cross-site', 'Content_Type': JSON}),
                (403, {'Sec_Fetch_Site': 'same-site', 'Content_Type': JSON}),
                (415, {}), (415, {'Content_Type': 'text/plain'}), (415, {'Content_Type': 'text/plain; application/json'}),
                (415, {'Content_Type': 'application/x-www-form-urlencoded'})):
            for path in ('topics', 'faults'):
                assert api.send('POST', f'/api/v1/{path}', body, **headers)[0].status == status, headers
        assert api.send('POST', '/api/v1/topics?name=planted')[0].status == 415
        assert api.send('GET', '/', Host='rebound.example.org')[0].status == 403
        for name in 'wpad', 'printer.local:9644', 'router.lan', '1.2.3.4.5':
            for target in '/', '/api/v1/topics', '/api/v1/faults':
                response, said = api.send('GET', target, Host=name)
                assert response.status == 403 and b'odradek.http.hosts' in said, (name, target)
            for target in '/healthz', '/readyz', '/readyz/in-sync', '/metrics':
                assert api.send('GET', target, Host=name)[0].status == 200, (name, target)
        for name in 'LocalHost:1', '[::1]:9644', '192.0.2.1', 'kafka_1:9644', socket.gethostname():
            assert api.send('GET', '/api/v1/topics', Host=name)[0].status == 200, name
        preflight, _ = api.send('OPTIONS', '/api/v1/topics', Origin='http://example.org', Access_Control_Request_Method='POST')
        assert preflight.status == 501 and not preflight.getheader('Access-Control-Allow-Origin')
        assert api.get('topics')['total'] == 0
        assert api.send('POST', '/api/v1/topics', body, Origin=f'http://{own}', Sec_Fetch_Site='same-origin', Content_Type=JSON)[0].status == 200
        api.get('records/delete', 405, topic='planted')
        assert api.send('GET', '/api/v1/records/delete')[0].getheader('Allow') == 'POST'
        assert api.send('DELETE', '/metrics')[0].getheader('Allow') == 'GET, HEAD'
        api.post('produce', topic='planted', value='<script>alert(1)</script>')
        for target, kind in (('/', 'text/html'), ('/api/v1/record?topic=planted&partition=0&offset=0', 'application/octet-stream')):
            response, _ = api.send('GET', target)
            assert response.getheader('Content-Type', '').startswith(kind) and response.getheader('X-Content-Type-Options') == 'nosniff'
            assert "frame-ancestors 'none'" in response.getheader('Content-Security-Policy', '')
        assert api.send('GET', '/../routes.cc')[0].status == 404


def check_hostile_clients(home: str) -> None:
    with Broker(home, 'dev', '--memory', '--set', 'odradek.http.timeout.ms=1000') as broker, contextlib.ExitStack() as sockets:
        api = broker.api
        api.post('topics', name='t')
        for body in (b'[' * 1_000_000, b'{"a":' * 100_000, b'{' + b','.join(b'"%d":1' % n for n in range(100_000)) + b'}', b'\xff', b'[]', b'{"topic"',
                     b'{"topic": {}}', b'{"topic": "t", "partition": 1e999}', b'{"topic": "t", "headers": [1]}', b'{"topic": "t", "headers": [{"key": 1}]}',
                     b'{"topic": "t", "value_base64": "!"}', b'{"topic": "%s"}' % (b'x' * 40_000), b'{"topic": ""}'):
            assert api.send('POST', '/api/v1/produce', body, Content_Type=JSON)[0].status == 400, body[:50]
        assert api.send('POST', '/api/v1/produce', bytes(3 << 20), Content_Type=JSON)[0].status == 413
        api.post('produce', 413, topic='t', value='x' * 1_500_000)
        for wrong in ({'limit': 0}, {'limit': 10**30}, {'partition': -1}, {'wait_ms': 10**6}, {'after': '0:'}, {'after': '0:-1'}, {'from': 'soon'},
                      {'from': 0, 'after': ''}, {'isolation': 'none'}):
            api.get('records', 400, topic='t', **wrong)
        for odd in ({'after': f'0:{2**63 - 1},7:0'}, {'from': 2**63 - 1}, {'from': 1 - 2**63}, {'before': ''}):
            assert api.get('records', topic='t', **odd)['records'] == []
        api.get('group', 404, id=b'\xff\x00"')
        # A slip must not delete or move more than was meant.
        assert api.send('POST', '/api/v1/records/delete?topic=t&befor=1', Content_Type=JSON)[0].status == 400
        api.post('records/delete', 400, topic='t', before='')
        api.post('group/reset', 400, id='g', to='end', topc='t', dry_run=False)

        def connect(request: str) -> socket.socket:
            client = sockets.enter_context(socket.create_connection(('127.0.0.1', api.port), 10))
            client.sendall(request.encode())
            return client

        # Bodies that never come lose their connections, and clients that leave cost only their wait.
        stalled = [connect(f'POST /api/v1/produce HTTP/1.1\r\nContent-Type: {JSON}\r\nContent-Length: 2000000\r\n\r\n{{') for _ in range(12)]
        for _ in range(12):
            connect('GET /api/v1/records?topic=t&from=end&wait_ms=500 HTTP/1.1\r\n\r\n').close()
        assert api.send('GET', '/healthz')[0].status == 200
        assert [client.recv(1) for client in stalled] == [b''] * 12
        assert api.get('topics')['total'] == 1
        # The broker stops while all workers wait for it.
        for _ in range(24):
            connect('GET /api/v1/records?topic=t&from=end&wait_ms=2000 HTTP/1.1\r\n\r\n')
        time.sleep(0.2)
        stopper = threading.Timer(5, broker.process.kill)
        stopper.start()
        broker.process.terminate()
        broker.process.wait()
        stopper.cancel()


def secrets_of(home: str) -> dict[str, str]:
    with open(os.path.join(home, 'data', 'secure', 'password')) as file:
        return {'ODRADEK_USER': 'dev', 'ODRADEK_PASSWORD': file.read(), 'ODRADEK_CA': os.path.join(home, 'data', 'secure', 'ca.pem')}


def open_transaction(bootstrap: str, secrets: dict[str, str] | None = None) -> Producer:
    """The transaction `alive` has one record in `ledger`."""
    login = {'security.protocol': 'SASL_SSL', 'sasl.mechanism': 'PLAIN', 'sasl.username': secrets['ODRADEK_USER'],
             'sasl.password': secrets['ODRADEK_PASSWORD'], 'ssl.ca.location': secrets['ODRADEK_CA']} if secrets else {}
    producer = Producer({'bootstrap.servers': bootstrap, 'transactional.id': 'alive', 'log_level': 0, **login})
    producer.init_transactions(30)
    producer.begin_transaction()
    producer.produce('ledger', 'open')
    assert producer.flush(30) == 0
    return producer


def check_logins(home: str) -> None:
    with Broker(home, 'up', '2', '--secure', '--data', 'data', '--set', AUTHORIZER, '--set', 'super.users=User:dev') as broker:
        as_dev = secrets_of(home)
        password = as_dev['ODRADEK_PASSWORD']
        nobody, dev, anna = broker.api, Api(broker.api.port, f'dev:{password}'), Api(broker.api.port, 'anna:sé:cret')
        for path in (*PATHS, 'faults', 'tap'):
            nobody.get(path, 401)
        assert dev.get('session')['user'] == 'dev'
        for login in ('dev:wrong', 'dev:', ':', f'\0dev:{password}'):
            Api(nobody.port, login).get('topics', 401)
        assert dev.get('connect')['listeners'][0]['ca_file'] == as_dev['ODRADEK_CA']
        for name in ('public', 'secret'):
            dev.post('topics', name=name, partitions=2)
            for partition in range(2):
                dev.post('produce', topic=name, partition=partition, value=name)
        odradek(broker.bootstrap, 'consume', 'secret', '-g', 'spies', '--from-beginning', '-n', '1', environment=as_dev)
        odradek(broker.bootstrap, 'user', 'create', 'anna', '--password', 'sé:cret', environment=as_dev)
        odradek(broker.bootstrap, 'acl', 'add', 'User:anna', 'read', '--topic', 'public', environment=as_dev)
        wait_until("anna's rights on both brokers", lambda: anna.send('GET', '/api/v1/records?topic=public')[0].status == 200, 30)
        assert [(topic['name'], topic['records'], topic['bytes']) for topic in anna.get('topics')['topics']] == [('public', 2, None)]
        assert anna.get('topic', name='public')['configs'] == [] and anna.get('groups')['total'] == 0
        assert anna.get('cluster')['quorum'] is None and lists_none_but_says_why(anna)
        assert 'secret' not in anna.get('topic', 403, name='secrte')['message']
        anna.get('records', 403, topic='secret')
        anna.get('record', 403, topic='secret', partition=0, offset=0)
        anna.get('group', 403, id='spies')
        anna.post('produce', 403, topic='public', value='x')
        anna.post('records/delete', 403, topic='public')
        anna.delete('topic', 403, name='public')
        for path in ('clients', 'faults', 'tap'):
            anna.get(path, 403)
        dev.get('faults')
        wait_until('the history, with logins', lambda: dev.get('group', id='spies')['history'], 30)


def check_acls_with_hosts(home: str) -> None:
    """The brokers see the console's address, 127.0.0.1. This browser is at 127.0.0.2."""
    with Broker(home, 'dev', '--data', 'data', '--secure', '--test', '--set', AUTHORIZER, '--set', 'super.users=User:dev') as broker:
        as_dev = secrets_of(home)
        dev, anna = (Api(broker.api.port, login, source='127.0.0.2') for login in ('dev:' + as_dev['ODRADEK_PASSWORD'], 'anna:secret'))

        def acl(words: str) -> None:
            odradek(broker.bootstrap, 'acl', *words.split(), environment=as_dev)
        dev.post('topics', name='ledger')
        odradek(broker.bootstrap, 'user', 'create', 'anna', '--password', 'secret', environment=as_dev)
        for words in 'User:anna read --topic ledger', 'User:anna alter --cluster', 'User:berta read --topic ledger --host 127.0.0.1':
            acl('add ' + words)
        for words in ('User:anna read --topic ledger --deny --host 127.0.0.2', 'User:* read --topic ledger --deny --host 127.0.0.2/32',
                      'User:anna write --topic ledger --host 127.0.0.1'):
            wait_until('her rights from any host', lambda: anna.send('GET', '/api/v1/records?topic=ledger')[0].status == 200, 30)
            acl('add ' + words)
            wait_until('the refusal', lambda: anna.send('GET', '/api/v1/records?topic=ledger')[0].status == 403, 5)
            for refusal in anna.post('produce', 403, topic='ledger', value='x'), anna.post('reset', 403):
                assert refusal['error'] == 'ACL_WITH_HOST', refusal
            Api(anna.port, 'anna:wrong').get('session', 401)
            assert dev.get('records', topic='ledger')['records'] == []
            acl('remove ' + words)


def check_open_listener_is_not_used(home: str) -> None:
    """Brokers often talk PLAINTEXT to each other, as a super user."""
    inner, outer, controller = harness.free_ports(3)
    node, nobody = serve(home, {
        'odradek.http.console': 'true', 'controller.quorum.voters': f'1@127.0.0.1:{controller}', 'advertised.listeners': None,
        'listeners': f'PLAINTEXT://127.0.0.1:{inner},SASL_PLAINTEXT://127.0.0.1:{outer},CONTROLLER://127.0.0.1:{controller}',
        'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
        'sasl.enabled.mechanisms': 'SCRAM-SHA-512', 'odradek.scram.users': 'SCRAM-SHA-512=[name=anna,password=secret]',
        'listener.name.sasl_plaintext.scram-sha-512.sasl.jaas.config': 'org.apache.kafka.common.security.scram.ScramLoginModule required;',
        'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer', 'super.users': 'User:ANONYMOUS'})
    nobody.post('topics', 401, name='t')
    Api(nobody.port, 'anna:secret').post('topics', 403, name='t')
    assert node.stop()


def check_hidden_transaction(home: str) -> None:
    """Whoever may not see a transactional id must not take its transaction for a hanging one, and abort a part of it."""
    with Broker(home, 'dev', '--data', 'data', '--secure', '--set', AUTHORIZER, '--set', 'super.users=User:dev') as broker:
        as_dev = secrets_of(home)
        dev, anna = Api(broker.api.port, 'dev:' + as_dev['ODRADEK_PASSWORD']), Api(broker.api.port, 'anna:secret')
        dev.post('topics', name='ledger')
        for command in 'user create anna --password secret', 'acl add User:anna read --topic ledger', 'acl add User:anna alter --cluster':
            odradek(broker.bootstrap, *command.split(), environment=as_dev)
        producer = open_transaction(f'localhost:{broker.port}', as_dev)
        alive, = dev.get('transactions')['transactions']
        anna.post('transactions/abort', 409, topic='ledger', partition=0, producer_id=alive['producer_id'])
        assert lists_none_but_says_why(anna)
        odradek(broker.bootstrap, 'acl', 'add', 'User:anna', 'describe', '--transactional-id', '*', environment=as_dev)
        for hiding in ['alive'], ['al', '--prefixed']:
            wait_until('her right for all ids', lambda: anna.get('transactions')['transactions'], 30)
            denial = ['User:anna', 'describe', '--deny', '--transactional-id', *hiding]
            odradek(broker.bootstrap, 'acl', 'add', *denial, environment=as_dev)
            wait_until('the denial', lambda: not anna.get('transactions')['transactions'], 5)
            anna.post('transactions/abort', 409, topic='ledger', partition=0, producer_id=alive['producer_id'])
            odradek(broker.bootstrap, 'acl', 'remove', *denial, environment=as_dev)
        anna.post('transactions/abort', 403, transactional_id='alive')
        producer.commit_transaction(30)
        wait_until('the committed record', lambda: anna.get('records', topic='ledger', isolation='read_committed')['records'], 30)


def check_coordinator_that_is_down(home: str) -> None:
    """Its transactions do not hang, also for somebody who may not describe __transaction_state."""
    settings = (AUTHORIZER, 'super.users=User:dev', 'transaction.state.log.num.partitions=3', 'transaction.state.log.replication.factor=1',
                'transaction.state.log.min.isr=1', 'odradek.create.topics=ledger:1')
    with Broker(home, 'up', '3', '--secure', '--data', 'data', *(word for setting in settings for word in ('--set', setting))) as broker:
        as_dev = secrets_of(home)
        for command in ('user create anna --password secret', 'acl add User:anna read --topic ledger', 'acl add User:anna alter --cluster',
                        'acl add User:anna describe --transactional-id *'):
            odradek(broker.bootstrap, *command.split(), environment=as_dev)
        dev, anna = Api(broker.api.port, 'dev:' + as_dev['ODRADEK_PASSWORD']), Api(broker.api.port, 'anna:secret')
        open_transaction(broker.bootstrap, as_dev)
        alive, = dev.get('transactions')['transactions']
        coordinator = dev.get('topic', name='__transaction_state')['partitions'][1]['leader']  # by the hash of its id
        ports = re.findall(r':(\d+)', broker.printed.partition('HTTP: ')[2].split()[0])
        anna.port = int(ports[coordinator % 3])
        first_port = broker.bootstrap.split(',')[0].rpartition(':')[2]
        harness.odradek('up', 'stop', coordinator, '--port', first_port)
        wait_until('no transaction, and no hanging one', lambda: lists_none_but_says_why(anna), 30)
        abort = f'/api/v1/transactions/abort?topic=ledger&partition=0&producer_id={alive["producer_id"]}'
        assert anna.send('POST', abort, Content_Type=JSON)[0].status != 200


def check_coordinator_that_cannot_load(home: str) -> None:
    """It keeps trying, and may still commit its transactions. So they do not hang."""
    with Broker(home, 'dev', '--data', 'data', '--set', 'transaction.state.log.num.partitions=3', '--set', 'odradek.create.topics=ledger:1') as broker:
        open_transaction(broker.bootstrap)
        alive, = broker.api.get('transactions')['transactions']
    shutil.rmtree(f'{home}/data/state')
    with open(f'{home}/data/logs/__transaction_state-1/{0:020}.log', 'r+b') as segment:
        segment.seek(57)  # the number of records in the first batch
        segment.write(b'\x40')
    with Broker(f'{home}-again', 'dev', '--data', os.path.abspath(f'{home}/data')) as broker:
        harness.wait_for_log(broker.process, f'{broker.home}/broker.log', 'could not be loaded', 30)
        wait_until('no hanging transaction', lambda: lists_none_but_says_why(broker.api), 30)
        broker.api.post('transactions/abort', 409, topic='ledger', partition=0, producer_id=alive['producer_id'])


def check_slips(home: str) -> None:
    """A parameter that is unknown, null or repeated must not make a request do more than was meant."""
    with Broker(home, 'dev', '--memory', '--test', '--as-version', '2.8') as broker:
        api = broker.api
        api.post('topics', name='t')
        api.post('produce', topic='t', key='', value='')
        api.post('faults', api='fetch', client_id='nobody', delay_ms=1)
        for method, target, body in (
                ('POST', 'records/delete', b'{"topic": "t", "before": null}'), ('POST', 'records/delete?topic=t&before=1&before=0', b''),
                ('POST', 'records/delete?before=0', b'{"topic": "t", "before": 1}'), ('POST', 'produce', b'{"topic": "t", "key": "k", "vaule": "v"}'),
                ('POST', 'produce', b'{"topic": "t", "key": "k"}'), ('POST', 'topics', b'{"name": "u", "partition": 3}'),
                ('DELETE', 'topic?name=t&partition=1', b''), ('DELETE', 'group?id=g&topic=t', b''), ('DELETE', 'faults?id=2', b''),
                ('DELETE', 'topic?name=__consumer_offsets', b''), ('POST', 'transactions/abort?topic=t&partition=0&producer_id=1&dry_run=true', b''),
                ('POST', 'produce', b'{"topic": "t", "key": "k", "value_base64": null}'), ('POST', 'faults', b'{"api": "share-fetch", "delay_ms": 1}'),
                ('POST', 'faults?topic=u', b'{"api": "produce", "drop_connection": true}'), ('POST', 'reset?topic=u', b'')):
            assert api.send(method, f'/api/v1/{target}', body, Content_Type=JSON)[0].status == 400, (target, body)
        url = f'http://127.0.0.1:{api.port}'
        for *command, urls in ('reset', ''), ('clock', 'advance', '4d', f'{url},{url}'):
            refused = harness.odradek(*command, '-b', broker.bootstrap, '--url', urls, code=None)
            assert refused.returncode != 0 and '--url' in refused.stderr, refused
        api.delete('faults/', 404)
        for words in ['clear', ''], ['add', 'produce', '--drop-connection', '--times', 'null']:
            refused = harness.odradek('fault', *words, '-b', broker.bootstrap, code=None)
            assert refused.returncode != 0, refused
        assert len(api.get('records', topic='t')['records']) == 1 and len(api.get('faults')['faults']) == 1


def check_offsets_of_a_dry_run(home: str) -> None:
    """Records that arrive between a dry run and its confirmation are not skipped."""
    with Broker(home, 'dev', '--memory', '--set', 'odradek.create.topics=t:2') as broker:
        api = broker.api
        api.post('produce', topic='t', partition=0, value='read')
        odradek(broker.bootstrap, 'consume', 't', '-g', 'g', '--from-beginning', '-n', '1')
        shown = api.post('group/reset', id='g', to='-0')['partitions']
        for partition in range(2):
            api.post('produce', topic='t', partition=partition, value='unread')
        offsets = ','.join(f'{row["topic"]}:{row["partition"]}:{row["target"]}' for row in shown)
        api.post('group/reset', id='g', offsets=offsets, dry_run=False)
        for wrong in '', ',', 't', 't:0', 't:0:', 't:0:-1', 't:-1:0', ':0:0', '0:0', 't:0:0,t:0:1':
            api.post('group/reset', 400, id='g', offsets=wrong, dry_run=False)
        api.post('group/reset', 400, id='g', offsets=offsets, to='end', dry_run=False)
        for missing in 't:0:0,t:2:0', 'a:0:0,t:0:0':
            api.post('group/reset', 404, id='g', offsets=missing, dry_run=False)
        assert [(row['committed'], row['lag']) for row in api.get('group', id='g')['partitions']] == [(1, 1), (0, 1)]


def check_reset_forgets_lag(home: str) -> None:
    with Broker(home, 'dev', '--memory', '--test', '--set', 'odradek.create.topics=t:1') as broker:
        def read_one() -> None:
            broker.api.post('produce', topic='t', value='v')
            odradek(broker.bootstrap, 'consume', 't', '-g', 'g', '--from-beginning', '-n', '1')
        read_one()
        old = wait_until('the history', lambda: broker.api.get('group', id='g')['history'], 30)
        broker.api.post('reset')
        read_one()
        assert old[0] not in broker.api.get('group', id='g')['history']


def check_small_batches_of_large_records(home: str) -> None:
    """Zeros shrink to nothing in a batch, and grow sixfold in JSON."""
    with Broker(home, 'dev', '--memory') as broker:
        broker.api.post('topics', name='t', partitions=20)
        producer = Producer({'bootstrap.servers': broker.bootstrap, 'compression.type': 'zstd'})
        for number in range(1200):
            producer.produce('t', bytes(1 << 16), partition=number % 20)
        assert producer.flush(30) == 0
        for start in {'from': 'start'}, {}:
            step = broker.api.get('records', topic='t', limit=60, value_bytes=1 << 16, **start)
            assert step['records'] and step['scanned'] < 200, step['scanned']


CHECKS = [check_serve, check_foreign_pages, check_hostile_clients, check_logins, check_acls_with_hosts, check_open_listener_is_not_used,
          check_hidden_transaction, check_coordinator_that_is_down, check_coordinator_that_cannot_load, check_slips, check_offsets_of_a_dry_run,
          check_reset_forgets_lag, check_small_batches_of_large_records]
