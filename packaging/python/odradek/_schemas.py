"""Keys and values that have a schema.  The broker converts them from and to JSON, so a test needs no serializer."""
import datetime
import decimal
import json
import uuid
from typing import Any, Dict, NamedTuple, Optional, Tuple, Union

from odradek.controls import BrokerError, Ports, _query

PAGE_VALUE_BYTES = 8192  # with this size, a response may have the most records


class Encoding(NamedTuple):
    """What the arguments of `send` say about schemas."""

    encode: bool = False
    key_subject: Optional[str] = None
    value_subject: Optional[str] = None


def _plain(value: object) -> object:
    if isinstance(value, (datetime.date, datetime.time)):
        return value.isoformat()
    if isinstance(value, decimal.Decimal):
        return format(value, 'f')
    if isinstance(value, uuid.UUID):
        return str(value)
    advice = ': write bytes as a str, in Latin-1 for Avro and in base64 for Protobuf' if isinstance(value, (bytes, bytearray)) else ''
    raise TypeError('a schema encodes JSON, which has no %s%s' % (type(value).__name__, advice))


def encoded_by(subject: str, name: str, data: object) -> Dict[str, Optional[str]]:
    """Returns the members of a request for the key or the value."""
    return {name: None} if data is None else {name: json.dumps(data, default=_plain), name + '_subject': subject}


def _number(text: str) -> Union[float, decimal.Decimal]:
    """A decimal may have more digits than a float keeps."""
    return float(text) if decimal.Decimal(repr(float(text))) == decimal.Decimal(text) else decimal.Decimal(text)


class Decoder:
    """Decodes the records of one topic.  It asks for many at once, so give it those of a partition in their order."""

    def __init__(self, ports: Ports, topic: str) -> None:
        self._ports = ports
        self._topic = topic
        self._page: Dict[Tuple[int, int], Dict[str, Any]] = {}

    def decoded(self, partition: int, offset: int, name: str, data: Optional[bytes]) -> Any:
        """Returns the key or the value as JSON has it, or `data` if that names no schema."""
        if data is None:
            return None
        place = 'the %s at offset %d of partition %d' % (name, offset, partition)
        if (partition, offset) not in self._page:
            query = {'topic': self._topic, 'partition': partition, 'from': str(offset), 'limit': 500, 'decode': True, 'value_bytes': PAGE_VALUE_BYTES}
            found = self._ports.call(self._ports.nodes()[0], 'POST', 'records', query)['records']
            self._page = {(partition, record['offset']): record for record in found}
        if (partition, offset) not in self._page:
            raise BrokerError('%s was deleted before it could be decoded' % place)
        part = self._page[partition, offset][name]
        # A key of binary numbers may begin like a schema's id.
        if 'decode_error' in part and name == 'value':
            raise BrokerError('%s does not decode by %s' % (place, part['decode_error']))
        if 'decoded' not in part:
            return data
        text = part['decoded']['text']
        if part['decoded'].get('cut'):
            path = 'record' + _query(topic=self._topic, partition=partition, offset=offset, part=name, decode='true')
            text = self._ports.content(self._ports.nodes()[0], 'GET', path)
        return json.loads(text, parse_float=_number)
