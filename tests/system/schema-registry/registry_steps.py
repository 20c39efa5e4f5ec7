"""What the tests of this folder do to a schema registry."""
import base64
import json
import os
import ssl
import subprocess
import urllib.error
import urllib.request
from typing import Any, TypeAlias

import odradek
from odradek.testing import Broker, Cluster

SECONDS = 40
IS_LONG = 'LONG' in os.environ
Running: TypeAlias = Broker | Cluster


def urls(running: Running) -> list[str]:
    return str(running.schema_registry_url).split(',')


def call(running: Running, method: str, path: str, body: object = None, node: int = 1, login: str | None = None) -> Any:
    """The JSON of a success, or else the error code."""
    request = urllib.request.Request(urls(running)[node - 1] + path, None if body is None else json.dumps(body).encode(), method=method)
    request.add_header('Content-Type', 'application/json')
    if login is None and running.login:
        login = ':'.join(running.login[:2])
    if login:
        request.add_header('Authorization', 'Basic ' + base64.b64encode(login.encode()).decode())
    context = ssl.create_default_context(cafile=running.login.authority) if running.login else None
    try:
        with urllib.request.urlopen(request, timeout=SECONDS, context=context) as response:
            return json.load(response)
    except urllib.error.HTTPError as error:
        return json.load(error)['error_code']


def numbered(number: int) -> str:
    """Each reads all others."""
    return f'{{"type":"int","n":{number}}}'


def register(running: Running, subject: str, schema: str, node: int = 1, login: str | None = None) -> int:
    """The id, or else the error code with a minus."""
    response = call(running, 'POST', f'/subjects/{subject}/versions', {'schema': schema}, node, login)
    return -response if isinstance(response, int) else int(response['id'])


def environment(running: Running) -> dict[str, str]:
    login = dict(zip(('ODRADEK_USER', 'ODRADEK_PASSWORD', 'ODRADEK_CA'), running.login or (), strict=False))
    url = urls(running)[0].replace('//', f'//{running.login.user}:{running.login.password}@' if running.login else '//')
    return {**os.environ, **login, 'ODRADEK_BOOTSTRAP': str(running.bootstrap_servers), 'ODRADEK_SCHEMA_REGISTRY': url}


def command(running: Running, *words: str, lines: str = '', code: int = 0) -> str:
    done = subprocess.run([odradek.PROGRAM, *words], input=lines, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, errors='replace',
                          timeout=SECONDS, check=False, env=environment(running))
    assert done.returncode == code, done.stdout
    return done.stdout


def decoded(running: Running, topic: str) -> list[Any]:
    return [json.loads(line) for line in command(running, 'consume', topic, '-o', 'start', '-e', '--decode').splitlines()]
