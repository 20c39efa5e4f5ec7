"""The requests of `./dev bench scale`, at one version each."""
import struct
from collections.abc import Callable, Iterable, Iterator, Sequence

import rivals  # noqa: F401  (adds tests/lib to the path)
from raw_client import RawClient, frame

TIMEOUT_MS = 300_000
PIPELINED_MAX = 200


def string(text: str | None) -> bytes:
    return struct.pack('>h', -1) if text is None else struct.pack('>h', len(text)) + text.encode()


def array(items: Iterable[bytes]) -> bytes:
    listed = list(items)
    return struct.pack('>i', len(listed)) + b''.join(listed)


def compact(data: bytes) -> bytes:
    """Of at most 126 bytes."""
    return bytes([len(data) + 1]) + data


def request(key: int, version: int, body: bytes) -> bytes:
    return frame(key, version, 1, body)


API_VERSIONS = request(18, 0, b'')
METADATA_OF_ALL = request(3, 1, struct.pack('>i', -1))
LIST_GROUPS = request(16, 2, b'')
DESCRIBE_LOG_DIRS = request(35, 1, struct.pack('>i', -1))
DESCRIBE_ALL_ACLS = request(29, 1, b'\1' + string(None) + b'\1' + string(None) + string(None) + b'\1\1')
ELECT_PREFERRED_LEADERS = request(43, 0, struct.pack('>ii', -1, TIMEOUT_MS))


def create_topic(name: str, partitions: int, replicas: int) -> bytes:
    return request(19, 2, array([string(name) + struct.pack('>ih', partitions, replicas) + array([]) + array([])]) + struct.pack('>ib', TIMEOUT_MS, 0))


def delete_topic(name: str) -> bytes:
    return request(20, 1, array([string(name)]) + struct.pack('>i', TIMEOUT_MS))


def set_config(resource_type: int, resource: str, name: str, value: str) -> bytes:
    return request(44, 0, array([bytes([resource_type]) + string(resource) + array([string(name) + b'\0' + string(value)])]) + b'\0')


def commit(group: str, topic: str, partitions: int) -> bytes:
    offsets = array(struct.pack('>iq', index, 1) + string('') for index in range(partitions))
    return request(8, 2, string(group) + struct.pack('>i', -1) + string('') + struct.pack('>q', -1) + array([string(topic) + offsets]))


def fetch_offset(group: str, topic: str) -> bytes:
    return request(9, 2, string(group) + array([string(topic) + array([struct.pack('>i', 0)])]))


def delete_groups(groups: Iterable[str]) -> bytes:
    return request(42, 1, array(map(string, groups)))


def create_acls(numbers: Iterable[int]) -> bytes:
    """Each lets a user of its own read a topic of its own."""
    return request(30, 1, array(b'\2' + string(f'topic-{number}') + b'\3' + string(f'User:user-{number}') + string('*') + b'\3\3' for number in numbers))


def set_quotas(numbers: Iterable[int]) -> bytes:
    quota = array([string('producer_byte_rate') + struct.pack('>db', 1e9, 0)])
    return request(49, 0, array(array([string('user') + string(f'user-{number}')]) + quota for number in numbers) + b'\0')


def create_users(numbers: Sequence[int]) -> bytes:
    """At most 126. Nobody knows their passwords."""
    users = [compact(f'user-{number}'.encode()) + struct.pack('>bi', 1, 4096) + compact(b'salt') + compact(bytes(32)) + b'\0' for number in numbers]
    return request(51, 0, b'\0\1' + bytes([len(users) + 1]) + b''.join(users) + b'\0')


def partitions_in(metadata: bytes) -> Iterator[tuple[int, int]]:
    """The leader and the number of in-sync replicas of each partition, from a response to METADATA_OF_ALL."""
    at = 0

    def take(form: str) -> int:
        nonlocal at
        at += struct.calcsize(form)
        return int(struct.unpack_from(form, metadata, at - struct.calcsize(form))[-1])

    def skip_string() -> None:
        nonlocal at
        size = take('>h')
        at += max(size, 0)

    for _ in range(take('>i')):
        take('>i')
        skip_string()
        take('>i')
        skip_string()
    for _ in range(take('>ii')):
        take('>h')
        skip_string()
        for _ in range(take('>bi')):
            leader = take('>hii')
            take(f'>{take(">i")}i')
            in_sync = take('>i')
            at += 4 * in_sync
            yield leader, in_sync


def connect(port: int) -> RawClient:
    client = RawClient(port)
    client.socket.settimeout(TIMEOUT_MS / 1000)
    return client


def pipelined(client: RawClient, requests: Sequence[bytes]) -> list[bytes]:
    responses: list[bytes] = []
    for first in range(0, len(requests), PIPELINED_MAX):
        part = requests[first:first + PIPELINED_MAX]
        client.socket.sendall(b''.join(part))
        responses += [client.receive() for _ in part]
    return responses


def error_at(position: int) -> Callable[[bytes], int]:
    """Reads the error code of a response; a negative position counts from its end."""
    return lambda response: int(struct.unpack_from('>h', response, position)[0])
