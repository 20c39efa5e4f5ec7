"""Sends and awaits records through a broker's HTTP port, so that it needs no Kafka client."""
import base64
import datetime
import time
from typing import Any, Dict, Iterable, Iterator, List, Mapping, NamedTuple, Optional, Sequence, Tuple, Union

from odradek._schemas import Decoder, Encoding, encoded_by
from odradek.controls import BrokerError, Duration, Ports, _milliseconds, _Refused

Data = Union[None, str, bytes, bytearray, memoryview]
Headers = Union[None, Mapping[str, Data], Iterable[Tuple[str, Data]]]
Timestamp = Union[None, int, datetime.datetime]  # a number is milliseconds since 1970

UNKNOWN_TOPIC = 'UNKNOWN_TOPIC_OR_PARTITION'
# A step costs the broker time for each partition, so it takes as many records as the broker allows.
STEP_RECORDS = 10_000


class Sent(NamedTuple):
    """What `send` returns."""

    partition: int
    offset: int


class _Fields(NamedTuple):
    partition: int
    offset: int
    key: Any  # bytes or None, unless it is decoded
    value: Any  # the same; None in a tombstone


class Record(_Fields):
    """What `await_records` returns.  It unpacks and compares as (partition, offset, key, value); the rest are attributes only, as in os.stat_result."""

    headers: Sequence[Tuple[str, Optional[bytes]]] = ()
    timestamp: Optional[int] = None  # milliseconds since 1970

    def __repr__(self) -> str:
        return 'Record(partition=%r, offset=%r, key=%r, value=%r, headers=%r, timestamp=%r)' % (*self, self.headers, self.timestamp)


def _encoded(name: str, data: Data, what: str) -> Dict[str, Optional[str]]:
    if data is None:
        return {name: None}
    if not isinstance(data, (str, bytes, bytearray, memoryview)):
        raise TypeError('%s takes str, bytes or None, not %s: serialize it, as with json.dumps(), or give encode=True for a schema' % (what, type(data).__name__))
    return {name + '_base64': base64.b64encode(data.encode() if isinstance(data, str) else data).decode()}


def _encoded_headers(headers: Headers) -> Iterator[Dict[str, Optional[str]]]:
    for header in headers.items() if isinstance(headers, Mapping) else headers or ():
        if not isinstance(header, (tuple, list)) or len(header) != 2 or not isinstance(header[0], str):
            raise TypeError("headers has %r; write {'name': 'value'} or [('name', 'value')]" % (header,))
        yield {'key': header[0], **_encoded('value', header[1], 'the header ' + header[0])}


def _decoded(data: Optional[Dict[str, Any]]) -> Optional[bytes]:
    if data is None:
        return None
    return data['text'].encode() if 'text' in data else base64.b64decode(data['base64'])


def _record_of(found: Dict[str, Any]) -> Record:
    parts = [found['key'], found['value'], *found['headers'], *(header['value'] for header in found['headers'])]
    if len(found['headers']) < found['header_count'] or any(part and (part.get('cut') or part.get('key_cut')) for part in parts):
        raise BrokerError('the record at offset %(offset)d of partition %(partition)d is too large for await_records: use a consumer' % found)
    record = Record(found['partition'], found['offset'], _decoded(found['key']), _decoded(found['value']))
    record.headers = [(header['key'], _decoded(header['value'])) for header in found['headers']]
    record.timestamp = found['timestamp']
    return record


def _decoded_record(decoder: Decoder, plain: Record) -> Record:
    place = plain.partition, plain.offset
    record = Record(*place, decoder.decoded(*place, 'key', plain.key), decoder.decoded(*place, 'value', plain.value))
    record.headers, record.timestamp = plain.headers, plain.timestamp
    return record


def _produce(ports: Ports, record: Dict[str, Any], key: Any, value: Any, encoding: Encoding) -> Any:
    def post(members: Dict[str, Any]) -> Any:
        return ports.call(ports.nodes()[0], 'POST', 'produce', {**record, **members, 'create_topic': True})

    value_subject = encoding.value_subject or (record['topic'] + '-value' if encoding.encode else None)
    record = {**record, **(encoded_by(value_subject, 'value', value) if value_subject else _encoded('value', value, 'value'))}
    if encoding.key_subject:
        return post(encoded_by(encoding.key_subject, 'key', key))
    if value_subject and encoding.key_subject is None and not isinstance(key, (type(None), bytes, bytearray, memoryview)):
        try:
            return post(encoded_by(record['topic'] + '-key', 'key', key))
        except _Refused as refusal:
            # Most topics have plain keys.  If the value's subject is the missing one, the next request says so.
            if refusal.name != 'RESOURCE_NOT_FOUND' or not isinstance(key, str):
                raise
    return post(_encoded('key', key, 'key'))


def send(ports: Ports, topic: str, value: Any, key: Any, headers: Headers, partition: Optional[int], timestamp: Timestamp, encoding: Encoding) -> Sent:
    record: Dict[str, Any] = {'topic': topic, 'headers': list(_encoded_headers(headers))}
    if isinstance(timestamp, datetime.datetime):
        timestamp = round(timestamp.timestamp() * 1000)
    for name, number, form in ('partition', partition, 'an int'), ('timestamp', timestamp, 'a datetime, or milliseconds since 1970 as an int'):
        if number is None:
            continue
        if not isinstance(number, int):
            raise TypeError('%s takes %s, not %r' % (name, form, number))
        record[name] = number
    sent = _produce(ports, record, key, value, encoding)
    return Sent(sent['partition'], sent['offset'])


class Reading:
    """One call of `await_records`, in short steps, so that asyncio can cancel it."""

    def __init__(self, ports: Ports, topic: str, count: int, timeout: Duration, decode: bool) -> None:
        self.records: List[Record] = []
        self._decoder = Decoder(ports, topic) if decode else None
        self._ports = ports
        self._topic = topic
        self._count = count
        self._timeout_ms = _milliseconds(timeout)
        self._deadline = time.monotonic() + self._timeout_ms / 1000
        self._position: Dict[str, Any] = {'from': 'start'}

    def step(self) -> bool:
        """True when `records` is complete."""
        query = {'topic': self._topic, 'isolation': 'read_committed', 'limit': STEP_RECORDS, 'whole': True, **self._position}
        try:
            step = self._ports.call(self._ports.nodes()[0], 'POST', 'records', query)
        except _Refused as refusal:
            # The application may be about to create it.
            if refusal.name != UNKNOWN_TOPIC:
                raise
            if time.monotonic() > self._deadline:
                raise self._ports.timed_out(str(refusal)) from None
            time.sleep(0.02)
            return False
        self.records += map(_record_of, step['records'])
        if len(self.records) >= self._count and not step['remaining']:
            self.records.sort(key=lambda record: record[:2])
            if self._decoder:
                self.records = [_decoded_record(self._decoder, record) for record in self.records]
            return True
        if time.monotonic() > self._deadline:
            unread = ', and up to %d that are not read yet: raise the timeout' % step['remaining'] if step['remaining'] else ''
            raise self._ports.timed_out('%s has %d of %d records after %d ms%s' % (self._topic, len(self.records), self._count, self._timeout_ms, unread),
                                        topic=self._topic)
        self._position = {'after': step['after'], 'wait_ms': 100}
        return False
