"""Random Avro schemas and small changes of them: our texts and verdicts are those of Apache Avro's library."""
import http.client
import json
import os
import random
import subprocess
from pathlib import Path
from typing import Any

from odradek.testing import Broker
from registry_steps import IS_LONG, urls

PAIRS = 30_000 if IS_LONG else 1_500
DEFAULTS: dict[str, object] = {'null': None, 'boolean': True, 'int': 1, 'long': 2, 'float': 1.5, 'double': 1e7, 'bytes': 'a', 'string': 'é\n', 'array': [], 'map': {}, 'enum': 'A'}
PRIMITIVES = list(DEFAULTS)[:8]


class Generator:
    """The same seed gives the same schema, but for the share of its choices that `noise` makes."""

    def __init__(self, seed: int, noise: random.Random | None = None) -> None:
        self.seed, self.noise = seed, noise
        self.defined: list[str] = []

    def pick(self, path: str, choices: list[Any]) -> Any:
        if self.noise and self.noise.random() < 0.06:
            return self.noise.choice(choices)
        return random.Random(f'{self.seed}{path}').choice(choices)

    def shuffled(self, path: str, members: dict[str, Any]) -> dict[str, Any]:
        extras = self.pick(path + 'x', [{}, {}, {'doc': 'd'}, {'z': [1.0, {'b': 2}], 'y': 'y'}])
        return dict(sorted({**members, **extras}.items(), key=lambda member: random.Random(f'{self.seed}{path}{member[0]}').random()))

    def field(self, path: str, name: str, depth: int) -> dict[str, Any]:
        field = {'name': self.pick(path + 'n', [name] * 4 + [name + '2']), 'type': self.type(path, depth + 1)}
        first = field['type'][0] if isinstance(field['type'], list) else field['type']
        kind = first['type'] if isinstance(first, dict) else first
        if kind in DEFAULTS and self.pick(path + 'd', [True, False]):
            field['default'] = DEFAULTS[kind]
        # Not its own name: with that alias the library finds a schema incompatible with itself.
        aliases = [each for each in self.pick(path + 'a', [[], [], [name, name + '2'], ['a']]) if each != field['name']]
        return self.shuffled(path + 'f', {**field, 'aliases': aliases, **self.pick(path + 'o', [{}, {'order': 'ascending'}, {'order': 'ignore'}])})

    def named(self, path: str, kind: str, depth: int) -> dict[str, Any]:
        name = 'N' + path.replace('/', '')
        space = self.pick(path + 's', ['p', 'p', 'q'])
        own = self.pick(path + 'N', [name] * 5 + [name + 'x'])
        self.defined.append(f'{space}.{own}')
        members = {'type': kind, **self.pick(path + 'S', [{'name': own, 'namespace': space}, {'name': f'{space}.{own}'}])}
        members.update(self.pick(path + 'A', [{}, {}, {'aliases': [name]}, {'aliases': ['p.' + name, name + 'x']}]))
        if kind == 'record':
            members['fields'] = [self.field(f'{path}/{each}', each, depth) for each in self.pick(path + 'F', ['a', 'ab', 'abc', 'ca', ''])]
        if kind == 'enum':
            members.update(self.pick(path + 'E', [{}, {'default': 'A'}]), symbols=list(self.pick(path + 'e', ['A', 'AB', 'BAC'])))
        if kind == 'fixed':
            members['size'] = self.pick(path + 'z', [1, 1, 2])
        return self.shuffled(path, members)

    def type(self, path: str = '', depth: int = 0, in_union: bool = False) -> Any:
        kinds = ['record'] * (9 if depth == 0 else 2) + ['array', 'map'] + ['union'] * 3 * (not in_union) if depth < 3 else []
        kind = self.pick(path + 'k', [*kinds, 'primitive', 'primitive', 'primitive', 'enum', 'fixed', 'known'])
        if kind == 'known' and self.defined:
            return self.pick(path + 'K', self.defined)
        if kind in ('record', 'enum', 'fixed'):
            return self.named(path, kind, depth)
        if kind == 'union':
            return [self.type(f'{path}/{each}', depth + 1, True) for each in self.pick(path + 'u', ['u', 'uv', 'vu', 'uvw'])]
        if kind in ('array', 'map'):
            return self.shuffled(path, {'type': kind, 'items' if kind == 'array' else 'values': self.type(path + '/i', depth + 1)})
        primitive = self.pick(path + 'p', PRIMITIVES)
        return self.pick(path + 'P', [primitive, primitive, self.shuffled(path, {'type': primitive})])


def test_texts_and_verdicts_are_those_of_apache_avro() -> None:
    pairs = [(json.dumps(Generator(seed).type()), json.dumps(Generator(seed, random.Random(seed)).type())) for seed in range(PAIRS)]
    oracle = subprocess.run(['java', '-Dstdout.encoding=UTF-8', '-Dfile.encoding=UTF-8', '-cp', os.environ['AVRO_JARS'] + '/*', Path(__file__).with_name('AvroVerdicts.java')],
                            input=''.join('%s\t%s\n' % pair for pair in pairs), stdout=subprocess.PIPE, encoding='utf-8', check=True, timeout=600)
    verdicts = []
    with Broker(schema_registry=True, memory=True) as broker:
        connection = http.client.HTTPConnection(urls(broker)[0].removeprefix('http://'))

        def post(path: str, schema: str) -> Any:
            connection.request('POST', path, json.dumps({'schema': schema}).encode())
            return json.load(connection.getresponse())

        for seed, (pair, line) in enumerate(zip(pairs, oracle.stdout.splitlines(), strict=True)):
            *texts, verdict = line.split('\t')
            assert [post(f'/subjects/{role}{seed}/versions', text).get('schema', 'null') for role, text in zip('wr', pair, strict=True)] == texts, pair
            if 'null' not in texts:
                assert post(f'/compatibility/subjects/w{seed}/versions/1', pair[1]) == {'is_compatible': verdict == 'true'}, pair
                verdicts.append(verdict)
    assert min(verdicts.count('true'), verdicts.count('false')) > PAIRS / 10
