"""The program of one client library, which performs operations for the tasks.

The program reads one call a line and writes one reply a line, with tabs between the fields. Calls run concurrently.

    NUMBER  OPERATION  NAME=VALUE...        names with a dot, and retries, are configs: of the client, or of the topic or broker
    NUMBER  ok  TEXT
    NUMBER  error  NAME                     the client's name of the error
    NUMBER  no-api  TEXT                    the library cannot do this with any broker
    NUMBER  crash  TEXT                     a fault of the program

    produce            topic value size timestamp header    to partition 0 with acks=all; dots fill the value up to its size
    consume            topic count subscribe commit         "VALUE,SIZE,TIMESTAMP,TIMESTAMP_TYPE,HEADER" for each record
    find_offset        topic timestamp                      the offset, or "none"
    transact           topic id ends                        for each of the ends, commit or abort, a transaction with that word as its record
    fence              topic id                             a producer commits after a second one has started with its id
    create_topic       broker topic partitions replicas     a client that asks a random broker asks this one
    delete_topic       broker topic
    create_partitions  broker topic partitions
    describe_topic     broker topic                         the number of partitions
    describe_configs   broker kind name                     "NAME=VALUE" for each config of a topic or broker
    alter_configs      broker kind name
    list_groups        broker                               their ids
    delete_group       broker group

Spaces separate the items of a reply. A consumer that reads too few records in 30 s has the error PollTimeout.
"""
import concurrent.futures
import io
import itertools
import os
import subprocess
import threading
from collections.abc import Mapping

import harness

CLIENTS = ('kafka-python-1.4.7', 'kafka-python-2.0.2', 'kafka-python-2.2.15', 'kafka-python-3.0.12', 'aiokafka-0.8.1', 'aiokafka-0.14.0',
           'confluent-kafka-2.16.1', 'java-4.4.0')
SCRIPT = os.path.join(os.path.dirname(os.path.abspath(__file__)), 'clients', 'run.sh')
REPLY_SECONDS = 180  # the clients' own timeouts end a call earlier


class ClientError(Exception):
    """The client has reported an error. Its text is "OPERATION: NAME"."""


class NoApi(Exception):
    """The library has no API for a call."""


def install(client: str) -> None:
    subprocess.run([SCRIPT, *client.rsplit('-', 1)], check=True, timeout=900)


class ClientProcess:
    def __init__(self, client: str, bootstrap: str, home: str) -> None:
        self.name, self.log = client, os.path.join(home, client + '.log')
        with open(self.log, 'w') as log:
            self.process = subprocess.Popen([SCRIPT, *client.rsplit('-', 1), bootstrap], stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=log,
                                            start_new_session=True)
        harness.STARTED.append(self.process)
        assert self.process.stdin and self.process.stdout
        self._calls, self._replies = io.TextIOWrapper(self.process.stdin, 'utf-8'), io.TextIOWrapper(self.process.stdout, 'utf-8')
        self._numbers = itertools.count()
        self._lock = threading.Lock()
        self._pending: dict[str, concurrent.futures.Future[list[str]]] = {}
        self._has_ended = False
        threading.Thread(target=self._read_replies, daemon=True).start()

    def send(self, operation: str, configs: Mapping[str, object], **arguments: object) -> concurrent.futures.Future[list[str]]:
        reply: concurrent.futures.Future[list[str]] = concurrent.futures.Future()
        fields = [f'{name}={str(value).lower() if isinstance(value, bool) else value}' for name, value in {**arguments, **configs}.items()]
        with self._lock:
            if self._has_ended:
                raise harness.BrokerError(f'the program has ended; see {self.log}')
            number = str(next(self._numbers))
            self._pending[number] = reply
            print(number, operation, *fields, sep='\t', file=self._calls, flush=True)
        return reply

    def result(self, operation: str, reply: concurrent.futures.Future[list[str]]) -> str:
        try:
            status, text = reply.result(REPLY_SECONDS)
        except concurrent.futures.TimeoutError:
            raise harness.BrokerError(f'{operation} did not return within {REPLY_SECONDS} s; see {self.log}') from None
        if status == 'ok':
            return text
        if status == 'error':
            raise ClientError(f'{operation}: {text}')
        if status == 'no-api':
            raise NoApi(text)
        raise harness.BrokerError(f'{operation} has crashed with {text}; see {self.log}')

    def call(self, operation: str, configs: Mapping[str, object], **arguments: object) -> str:
        return self.result(operation, self.send(operation, configs, **arguments))

    def _read_replies(self) -> None:
        try:
            for line in self._replies:
                number, *fields = line.rstrip('\n').split('\t', 2)
                with self._lock:
                    self._pending.pop(number).set_result(fields)
        finally:
            with self._lock:
                self._has_ended = True
                for reply in self._pending.values():
                    reply.set_result(['crash', 'the end of its program'])
