"""Sends and awaits records through a broker's HTTP port, so that it needs no Kafka client."""
import base64
import time
from typing import Any, Dict, List, NamedTuple, Optional, Union

from odradek.controls import BrokerError, Duration, Ports, _milliseconds, _Refused

Data = Union[None, str, bytes]
VALUE_BYTES_MAX = 65536  # of the JSON API
UNKNOWN_TOPIC = 'UNKNOWN_TOPIC_OR_PARTITION'


class Record(NamedTuple):
    """What `await_records` returns."""

    partition: int
    offset: int
    key: Optional[bytes]
    value: Optional[bytes]


def _encoded(data: Data) -> Optional[str]:
    return None if data is None else base64.b64encode(data.encode() if isinstance(data, str) else data).decode()


def _decoded(data: Optional[Dict[str, Any]]) -> Optional[bytes]:
    if data and data.get('cut'):
        raise BrokerError('a record has %d bytes, and await_records reads up to %d: use a consumer' % (data['size'], VALUE_BYTES_MAX))
    if data is None:
        return None
    return data['text'].encode() if 'text' in data else base64.b64decode(data['base64'])


def send(ports: Ports, topic: str, value: Union[str, bytes], key: Data) -> None:
    node = ports.nodes()[0]
    record = {'topic': topic, 'key_base64': _encoded(key), 'value_base64': _encoded(value)}
    try:
        ports.call(node, 'POST', 'produce', record)
    except _Refused as refusal:
        if refusal.name != UNKNOWN_TOPIC:
            raise
        raise BrokerError('%s Name it in `topics`.' % refusal) from None


def await_records(ports: Ports, topic: str, count: int, timeout: Duration) -> List[Record]:
    deadline = time.monotonic() + _milliseconds(timeout) / 1000
    query = {'topic': topic, 'isolation': 'read_committed', 'limit': 500, 'value_bytes': VALUE_BYTES_MAX}
    position: Dict[str, Any] = {'from': 'start'}
    records: List[Record] = []
    while True:
        try:
            step = ports.call(ports.nodes()[0], 'POST', 'records', {**query, **position})
        except _Refused as refusal:
            # The application may be about to create it.
            if refusal.name != UNKNOWN_TOPIC or time.monotonic() > deadline:
                raise
            time.sleep(0.02)
            continue
        records += [Record(each['partition'], each['offset'], _decoded(each['key']), _decoded(each['value'])) for each in step['records']]
        if len(records) >= count and not step['remaining']:
            return sorted(records, key=lambda record: record[:2])
        if time.monotonic() > deadline:
            raise BrokerError('%s has %d of %d records after %d ms' % (topic, len(records), count, _milliseconds(timeout)))
        position = {'after': step['after'], 'wait_ms': 100}
