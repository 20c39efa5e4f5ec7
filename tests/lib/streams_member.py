"""A member of a streams group (KIP-1071) without a JVM: StreamsGroupHeartbeat v0, for a topology that reads one topic."""
import struct
import time

import raw_client

NULL, NO_TAGS, EMPTY = b'\0', b'\0', b'\1'
NO_STRUCT = b'\xff'


def compact(text: str) -> bytes:
    """Of less than 127 bytes."""
    return bytes([len(text) + 1]) + text.encode()


class StreamsMember:
    def __init__(self, port: int, group: str, topic: str, name: str = 'instance-1') -> None:
        self.client = raw_client.RawClient(port)
        self.group, self.topic, self.name = group, topic, name
        self.epoch = 0
        deadline = time.monotonic() + 30
        while self.client.find_coordinator(group) != 0:
            assert time.monotonic() < deadline, 'the group has no coordinator'
            time.sleep(0.01)

    def heartbeat(self) -> int:
        """Joins if it has not yet, and never revokes a task. Returns the error code."""
        body = NO_TAGS + compact(self.group) + compact(self.name) + struct.pack('>ii', self.epoch, 0) + NULL * 2
        if self.epoch == 0:
            subtopology = compact('0') + b'\2' + compact(self.topic) + EMPTY * 5 + NO_TAGS
            body += struct.pack('>ibi', 60_000, 1, 0) + b'\2' + subtopology + NO_TAGS + EMPTY * 3 + compact(self.name)
        else:
            body += struct.pack('>i', -1) + NO_STRUCT + NULL * 4
        response = self.client.call(raw_client.frame(88, 0, 1, body + NO_STRUCT + NULL * 3 + b'\0' + NO_TAGS))
        code: int = struct.unpack_from('>h', response, 5)[0]
        if code == 0:  # then the message is null, and the member id follows
            self.epoch = struct.unpack_from('>i', response, 8 + response[8])[0]
        return code

    def leave(self) -> None:
        self.epoch = -1
        assert self.heartbeat() == 0
