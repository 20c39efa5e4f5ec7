"""A few requests over a plain socket, at one version each: quick enough for measurements, and with no limits of a client's own."""
import socket
import struct

from waiting import poll

TAGS = b'\0'  # of a flexible struct that has no tagged fields
NOT_READY = (14, 15, 16)  # COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE, NOT_COORDINATOR


def int16(value):
    return struct.pack('>h', value)


def int32(value):
    return struct.pack('>i', value)


def int64(value):
    return struct.pack('>q', value)


def string(text):
    return int16(-1) if text is None else int16(len(text)) + text.encode()


def data(value):
    return int32(len(value)) + value


def array(items):
    return int32(-1) if items is None else int32(len(items)) + b''.join(items)


class Answer:
    """Takes fields off the front of a response."""

    def __init__(self, body):
        self.body, self.at = body, 0

    def take(self, form):
        value = struct.unpack_from(form, self.body, self.at)[0]
        self.at += struct.calcsize(form)
        return value

    def int16(self):
        return self.take('>h')

    def int32(self):
        return self.take('>i')

    def int64(self):
        return self.take('>q')

    def string(self):
        return self.slice(self.int16(), lambda piece: piece.decode())

    def data(self):
        return self.slice(self.int32(), lambda piece: piece)

    def slice(self, size, read):
        if size < 0:
            return None
        self.at += size
        return read(self.body[self.at - size:self.at])

    def array(self, item):
        return [item() for _ in range(self.int32())]


def unsigned(value):
    out = b''
    while value >= 0x80:
        out, value = out + bytes([value & 0x7f | 0x80]), value >> 7
    return out + bytes([value])


def compact(text):
    return unsigned(0) if text is None else unsigned(len(text.encode()) + 1) + text.encode()


def compact_array(items):
    return unsigned(len(items) + 1) + b''.join(items)


class Flexible:
    """Takes fields off the front of a flexible response that begins with its throttle time."""

    def __init__(self, answer):
        self.answer = answer
        self.int16, self.int32, self.int64 = answer.int16, answer.int32, answer.int64
        self.tags()
        self.throttle_ms = self.int32()

    def unsigned(self):
        value = shift = 0
        while True:
            byte = self.answer.take('>B')
            value, shift = value | (byte & 0x7f) << shift, shift + 7
            if byte < 0x80:
                return value

    def string(self):
        return self.answer.slice(self.unsigned() - 1, lambda piece: piece.decode())

    def tags(self):
        for _ in range(self.unsigned()):
            self.unsigned()
            self.answer.slice(self.unsigned(), bytes)

    def array(self, *fields):
        """A tuple for each item. Items are structs with tagged fields, unless they are one int32 or one string."""
        items = []
        for _ in range(self.unsigned() - 1):
            items.append(tuple(field() for field in fields))
            if fields[0] not in (self.int32, self.string) or len(fields) > 1:
                self.tags()
        return items


def frame(key: int, version: int, correlation_id: int, body: bytes, client_id: str = 'raw') -> bytes:
    message = struct.pack('>hhi', key, version, correlation_id) + string(client_id) + body
    return struct.pack('>i', len(message)) + message


def varint(value: int) -> bytes:
    return unsigned((value << 1) ^ (value >> 63))


CRC32C = []
for byte in range(256):
    crc = byte
    for _ in range(8):
        crc = crc >> 1 ^ (0x82F63B78 if crc & 1 else 0)
    CRC32C.append(crc)


def crc32c(data: bytes) -> int:
    crc, table = 0xFFFFFFFF, CRC32C
    for byte in data:
        crc = crc >> 8 ^ table[(crc ^ byte) & 0xFF]
    return crc ^ 0xFFFFFFFF


def record_batch(value: bytes, producer_id: int = -1, epoch: int = -1) -> bytes:
    """With a producer id, it is the first batch of a transaction."""
    attributes, sequence = (0, -1) if producer_id < 0 else (0x10, 0)
    record = b'\0' + varint(0) + varint(0) + varint(-1) + varint(len(value)) + value + varint(0)
    record = varint(len(record)) + record
    checked = struct.pack('>hiqqqhii', attributes, 0, 1_700_000_000_000, 1_700_000_000_000, producer_id, epoch, sequence, 1) + record
    return struct.pack('>qiibI', 0, 9 + len(checked), -1, 2, crc32c(checked)) + checked


def produce_request(topic: str, records: bytes, partition: int = 0, correlation_id: int = 1, transactional_id: 'str | None' = None) -> bytes:
    """v3, acks=all."""
    body = string(transactional_id) + struct.pack('>hii', -1, 30000, 1) + string(topic) + struct.pack('>iii', 1, partition, len(records)) + records
    return frame(0, 3, correlation_id, body)


def fetch_request(topic: str, offset: int, max_bytes: int, correlation_id: int = 1) -> bytes:
    """v4, partition 0, answered at once."""
    body = struct.pack('>iiiibi', -1, 0, 1, max_bytes, 0, 1) + string(topic) + struct.pack('>iiqi', 1, 0, offset, max_bytes)
    return frame(1, 4, correlation_id, body)


class RefusedError(ValueError):
    def __init__(self, request, code):
        super().__init__('%s answered %d' % (request, code))
        self.request, self.code = request, code

    def __reduce__(self):
        return RefusedError, (self.request, self.code)


class RawClient:
    client_id = 'raw'

    def __init__(self, port: int) -> None:
        self.socket = socket.create_connection(('127.0.0.1', port), 30)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.sent = 0

    def receive(self) -> bytes:
        """The next answer's body behind its correlation id."""
        size = struct.unpack('>i', self.exactly(4))[0]
        return self.exactly(size)[4:]

    def exactly(self, count):
        pieces = bytearray()
        while len(pieces) < count:
            piece = self.socket.recv(count - len(pieces))
            if not piece:
                raise EOFError('the broker has closed the connection')
            pieces += piece
        return bytes(pieces)

    def call(self, request: bytes) -> bytes:
        self.socket.sendall(request)
        return self.receive()

    def send_request(self, key: int, version: int, body: bytes, flexible: bool = False) -> None:
        self.sent += 1
        self.socket.sendall(frame(key, version, self.sent, b'\0' * flexible + body, self.client_id))

    def response(self) -> Answer:
        return Answer(self.receive())

    def request(self, key: int, version: int, body: bytes, skip_throttle: bool = True) -> Answer:
        self.send_request(key, version, body)
        response = self.response()
        if skip_throttle:
            response.int32()
        return response

    def flexible(self, key, version, body):
        self.send_request(key, version, body + TAGS, flexible=True)
        return Flexible(self.response())

    def api_versions(self):
        """The first thing that a broker answers."""
        self.call(frame(18, 0, 1, b''))

    def create_topic(self, name, partitions=1, **configs):
        """Names of configs have _ for their dots."""
        pairs = [string(config.replace('_', '.')) + string(value) for config, value in configs.items()]
        answer = self.request(19, 2, array([string(name) + int32(partitions) + int16(1) + array([]) + array(pairs)]) + int32(10000) + b'\0')
        code = answer.array(lambda: (answer.string(), answer.int16()))[0][1]
        if code not in (0, 36):  # or it exists
            raise RefusedError('CreateTopics', code)

    def produce(self, topic, value, partition=0):
        """The offset of the record, when it is acknowledged by all."""
        answer = self.call(produce_request(topic, record_batch(value), partition))
        code, offset = struct.unpack_from('>hq', answer, 4 + 2 + len(topic) + 4 + 4)
        if code != 0:
            raise RefusedError('Produce', code)
        return offset

    def commit_offsets(self, group, topic, offsets):
        """partition -> offset, of a group without members."""
        partitions = b''.join(struct.pack('>iqi', partition, offset, -1) + string('') for partition, offset in offsets.items())
        body = string(group) + struct.pack('>i', -1) + string('') + struct.pack('>h', -1)
        body += struct.pack('>i', 1) + string(topic) + struct.pack('>i', len(offsets)) + partitions
        answer = self.call(frame(8, 7, 1, body))
        at = 4 + 4 + 2 + len(topic) + 4
        for number in range(len(offsets)):
            code = struct.unpack_from('>h', answer, at + 6 * number + 4)[0]
            if code != 0:
                raise RefusedError('OffsetCommit', code)

    def committed_offset(self, group, topic, partition):
        """None while the coordinator loads."""
        answer = self.call(frame(9, 5, 1, string(group) + struct.pack('>i', 1) + string(topic) + struct.pack('>ii', 1, partition)))
        code = struct.unpack_from('>h', answer, len(answer) - 2)[0]
        if code in NOT_READY:
            return None
        if code != 0:
            raise RefusedError('OffsetFetch', code)
        return struct.unpack_from('>q', answer, 4 + 4 + 2 + len(topic) + 4 + 4)[0]

    def find_coordinator(self, key: str, kind: int = 0) -> int:
        """The error code."""
        return self.request(10, 2, string(key) + bytes([kind])).int16()

    def init_producer(self, transactional_id: str) -> 'tuple[int, int]':
        """Returns the producer id and the epoch, as soon as the coordinator is ready."""
        def ask():
            self.find_coordinator(transactional_id, 1)
            answer = self.request(22, 0, string(transactional_id) + int32(900_000))
            return answer.int16(), answer.int64(), answer.int16()
        code, producer_id, epoch = poll(ask, 60, 0.02, lambda answer: answer[0] not in NOT_READY)
        if code != 0:
            raise RefusedError('InitProducerId', code)
        return producer_id, epoch

    def fetch(self, topic, offset):
        """The value of the one record in the batch at `offset`."""
        answer = self.call(fetch_request(topic, offset, 1000))
        at = 4 + 4 + 2 + len(topic) + 4 + 4
        code, _, _, aborted, size = struct.unpack_from('>hqqii', answer, at)
        if code != 0:
            raise RefusedError('Fetch', code)
        if aborted > 0:
            raise ValueError('aborted transactions in a topic without')
        batch = answer[at + 26:at + 26 + size]
        if not batch:
            raise ValueError('nothing at offset %d' % offset)
        if struct.unpack_from('>q', batch)[0] != offset:
            raise ValueError('another batch than that of offset %d' % offset)
        body = batch[61:]  # length, attributes, timestamp and offset deltas, key length: a byte each while the value is short
        value_size = body[5] >> 1
        return body[6:6 + value_size]
