"""A client for cases that are told by hand: any request by the names of its fields, and the few that every case needs."""
import socket
import struct
import time

import codec
import records
import schema
from waiting import poll

VERSIONS = {'Produce': 8, 'Fetch': 11, 'ListOffsets': 5, 'CreateTopics': 5, 'OffsetCommit': 7, 'OffsetFetch': 5, 'JoinGroup': 3, 'InitProducerId': 4, 'FindCoordinator': 3,
            'DescribeProducers': 0, 'DescribeTopicPartitions': 0, 'ApiVersions': 0}
NOT_READY = (3, 5, 14, 15, 16)  # the topic, its leader or the coordinator comes soon
ZEROS = bytes(1 << 16)
SILENCE = 'no response'
CLOSED = 'closed'
# A hundred connections at once overflow Apache Kafka's backlog of 50, and the kernel repeats a lost SYN after a second, then after two.
CONNECT_SECONDS = 10


def framed(name, value):
    frame = codec.request_frame(schema.APIS[name], VERSIONS[name], 1, 'case', value)
    return struct.pack('>i', len(frame)) + frame


class Client:
    def __init__(self, port, seconds=30, source='127.0.0.1', receive_buffer=None):
        self.socket = socket.socket()
        if receive_buffer:
            self.socket.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, receive_buffer)
        self.socket.bind((source, 0))
        self.socket.settimeout(max(seconds, CONNECT_SECONDS))
        self.socket.connect(('127.0.0.1', port))
        self.socket.settimeout(seconds)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)

    def send(self, name, value):
        self.socket.sendall(framed(name, value))

    def receive(self, name, rate=None):
        """rate: bytes a second, for a client that reads slowly."""
        data = self.exactly(struct.unpack('>i', self.exactly(4))[0], rate)
        return codec.decode_answer(schema.APIS[name], VERSIONS[name], data)[1]

    def exactly(self, count, rate=None):
        data = bytearray()
        while len(data) < count:
            piece = self.socket.recv(min(1 << 18, count - len(data)))
            if not piece:
                raise EOFError(CLOSED)
            data += piece
            if rate:
                time.sleep(len(piece) / rate)
        return bytes(data)

    def call(self, name, value):
        self.send(name, value)
        return self.receive(name)

    def outcome(self, work):
        """What it returns, or CLOSED, or SILENCE."""
        try:
            return work()
        except socket.timeout:
            return SILENCE
        except (EOFError, OSError):
            return CLOSED

    def reset(self):
        self.socket.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack('ii', 1, 0))
        self.socket.close()

    # ---- what every case needs

    def create_topic(self, topic, partitions=1, **configs):
        """Names of configs have _ for their dots."""
        value = {'topics': [{'name': topic, 'num_partitions': partitions, 'replication_factor': 1, 'configs': [
            {'name': name.replace('_', '.'), 'value': str(value)} for name, value in configs.items()]}], 'timeout_ms': 30000}
        code = self.call('CreateTopics', value)['topics'][0]['error_code']
        if code:
            raise ValueError('CreateTopics of %s: %s' % (topic, schema.ERRORS[code]))
        self.until_ready(lambda: self.offset(topic, -1, partitions - 1)['error_code'])

    def until_ready(self, ask):
        """ask() -> error code"""
        if not poll(lambda: ask() not in NOT_READY, 30, 0.02):
            raise ValueError('not ready after 30 s')

    def offset(self, topic, timestamp, partition=0):
        """The entry that ListOffsets has for it."""
        return self.call('ListOffsets', {'replica_id': -1, 'topics': [{'name': topic, 'partitions': [
            {'partition_index': partition, 'timestamp': timestamp}]}]})['topics'][0]['partitions'][0]

    def produce(self, topic, data, acks=-1):
        """The name of the error, or NONE."""
        return self.produced(self.call('Produce', produce(topic, data, acks)))

    @staticmethod
    def produced(response):
        return schema.ERRORS[response['responses'][0]['partition_responses'][0]['error_code']]

    def produce_size(self, topic, size, seconds=0.0):
        """A batch of so many bytes, which is sent within these seconds."""
        start, zeros = produce_zeros(topic, size)
        self.socket.sendall(start)
        for left in range(zeros, 0, -len(ZEROS)):
            self.socket.sendall(ZEROS[:left])
            time.sleep(seconds * len(ZEROS) / zeros)
        return self.produced(self.receive('Produce'))

    def fetch(self, topic, offset, rate=None, **options):
        """The bytes of its records."""
        self.send('Fetch', fetch(topic, offset, **options))
        return self.receive('Fetch', rate)['responses'][0]['partitions'][0]['records'] or b''


def produce(topic, data, acks=-1):
    return {'transactional_id': None, 'acks': acks, 'timeout_ms': 30000,
            'topic_data': [{'name': topic, 'partition_data': [{'index': 0, 'records': data}]}]}


def produce_zeros(topic, size):
    """How a request with a batch of so many bytes begins, and how many zeros follow."""
    head, zeros = records.ends_with_zeros(size)
    request = bytearray(framed('Produce', produce(topic, head)))
    struct.pack_into('>i', request, 0, len(request) - 4 + zeros)
    struct.pack_into('>i', request, len(request) - len(head) - 4, size)
    return request, zeros


def fetch(topic, offset, min_bytes=1, max_wait_ms=500, max_bytes=1 << 30, session_epoch=-1):
    return {'replica_id': -1, 'max_wait_ms': max_wait_ms, 'min_bytes': min_bytes, 'max_bytes': max_bytes, 'session_id': 0, 'session_epoch': session_epoch,
            'topics': [{'topic': topic, 'partitions': [{'partition': 0, 'fetch_offset': offset, 'partition_max_bytes': max_bytes}]}]}


def one_record(value=b'v', timestamp=None, **fields):
    timestamp = int(time.time() * 1000) if timestamp is None else timestamp
    return records.batch({'records': [(b'k', value)], 'timestamp': timestamp, **fields})
