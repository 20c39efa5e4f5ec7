"""The built-in `kcat -s avro` and `rpk registry`."""
import json
from pathlib import Path

from confluent_kafka import Producer
from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroSerializer
from confluent_kafka.serialization import SerializationContext
from odradek.testing import Broker
from registry_steps import SECONDS, command, urls

NOTE = {'type': 'record', 'name': 'Note', 'fields': [{'name': 'text', 'type': ['null', 'string']}]}


def test_kcat_prints_avro() -> None:
    with Broker(schema_registry=True) as broker:
        def kcat(*words: str, code: int = 0) -> str:
            return command(broker, 'kcat', '-b', str(broker.bootstrap_servers), '-Cqet', 'notes', *words, code=code)

        url = urls(broker)[0]
        serializer = AvroSerializer(SchemaRegistryClient(broker.confluent_registry), json.dumps(NOTE))
        producer = Producer(broker.librdkafka)
        producer.produce('notes', serializer({'text': 'hi'}, SerializationContext('notes', 'value')), 'k')
        producer.produce('notes', None, 'k')
        assert producer.flush(SECONDS) == 0
        text = '{"text": {"string": "hi"}}'
        assert kcat('-s', 'avro', '-r', url, '-Z') == text + '\nNULL\n'
        assert kcat('-s', 'value=avro', '-X', 'schema.registry.url=' + url.removeprefix('http://'), '-f', '%k %s;') == f'k {text};k ;'
        first, second = map(json.loads, kcat('-s', 'value=avro', '-r', url, '-J').splitlines())
        assert (first['key'], first['payload'], first['value_schema_id'], second['payload']) == ('k', json.loads(text), 1, None)
        assert 'key deserialization' in kcat('-s', 'avro', '-r', url, '-K:', code=1)
        assert '"key":null,"key_error":' in kcat('-s', 'avro', '-r', url, '-JE')
        assert 'requires -r' in kcat('-s', 'avro', code=1)


def test_rpk_manages_schemas(tmp_path: Path) -> None:
    files = {'note.avsc': json.dumps(NOTE), 'order.avro': '["Note"]', 'int': '"int"', 'lines': 'Note notes 1\n',
             'list.yaml': '- {name: Note, subject: notes, version: 1}'}
    for name, text in files.items():
        (tmp_path / name).write_text(text)
    with Broker(schema_registry=True, secure=True) as broker:
        def rpk(line: str, code: int = 0) -> str:
            assert broker.login
            words = [str(tmp_path / word) if word in files else word for word in line.split()]
            settings = {'registry.hosts': urls(broker)[0].removeprefix('https://'), 'registry.tls.ca': broker.login.authority,
                        'user': broker.login.user, 'pass': broker.login.password}
            return ' '.join(command(broker, 'rpk', 'registry', *words, *(f'-X{name}={value}' for name, value in settings.items()), code=code).split())

        order = '{"subject":"orders","version":1,"id":2,"type":"AVRO"}'
        for line in 'create notes --schema note.avsc', 'get notes --schema note.avsc', 'get notes --schema-version latest', 'get --id 1':
            assert rpk('schema ' + line) == 'SUBJECT VERSION ID TYPE notes 1 1 AVRO'
        for references in 'Note:notes:1', 'lines', 'list.yaml':
            assert rpk(f'schema create orders --schema order.avro --references {references} --format json') == order
        assert rpk('schema references notes --schema-version 1 --format json') == f'[{order}]'
        assert json.loads(rpk('schema get --id 1 --print-schema')) == NOTE
        assert rpk('schema ls') == 'SUBJECT VERSION ID TYPE ERROR notes 1 1 AVRO orders 1 2 AVRO'
        assert rpk('schema check-compatibility notes --schema int --type avro --schema-version 1').startswith('Schema is not compatible. ')
        assert 'incompatible' in rpk('schema create notes --schema int --type avro', code=1)
        assert rpk('compatibility-level set notes --level none') == 'SUBJECT LEVEL ERROR notes NONE'
        assert rpk('compatibility-level get notes --global') == 'SUBJECT LEVEL ERROR notes NONE {GLOBAL} BACKWARD'
        assert rpk('mode set notes --mode readonly') == rpk('mode get notes') == rpk('mode reset notes') == 'SUBJECT MODE ERROR notes READONLY'
        assert 'refers to' in rpk('subject delete notes', code=1)
        assert '--schema-version' in rpk('schema delete orders', code=1)
        assert rpk('schema delete orders --schema-version latest --permanent') == 'Successfully deleted schema. Subject: "orders", version: "latest"'
        assert rpk('subject delete notes') == 'SUBJECT VERSIONS-DELETED ERROR notes [1]'
        assert (rpk('subject list --format json'), rpk('subject list --deleted')) == ('[]', 'notes')
        assert 'BACKWARD' in command(broker, 'rpk', 'sr', 'compatibility-level', 'get')
