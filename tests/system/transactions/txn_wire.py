"""The requests of transactions over a plain socket: what a client library would not send."""
from group_client import GroupClient
from raw_client import TAGS, array, compact, compact_array, int16, int32, int64, string


def topics(added, text=string, many=array, end=b''):
    return many([text(topic) + many([int32(partition) for partition in partitions]) + end for topic, partitions in added])


class Producer(GroupClient):
    """Speaks as clients did before KIP-890 (classic) and as they do since."""

    def init(self, id, timeout=60000, pid=-1, epoch=-1, version=4):
        if version < 2:
            answer = self.request(22, version, string(id) + int32(timeout))
        else:
            expected = int64(pid) + int16(epoch) if version >= 3 else b''
            answer = self.flexible(22, version, compact(id) + int32(timeout) + expected)
        return answer.int16(), Pid(answer.int64()), answer.int16()

    def add_classic(self, id, pid, epoch, added, version=2):
        answer = self.request(24, version, string(id) + int64(pid) + int16(epoch) + topics(added))
        return answer.array(lambda: (answer.string(), answer.array(lambda: (answer.int32(), answer.int16()))))

    def add(self, *transactions, version=5):
        """Of (id, pid, epoch, partitions, verify only)."""
        body = compact_array([
            compact(id) + int64(pid) + int16(epoch) + bytes([verify]) + topics(added, compact, compact_array, TAGS) + TAGS
            for id, pid, epoch, added, verify in transactions])
        answer = self.flexible(24, version, body)
        partitions = lambda: answer.array(answer.int32, answer.int16)
        return answer.int16(), answer.array(answer.string, lambda: answer.array(answer.string, partitions))

    def add_offsets(self, id, pid, epoch, group, version=2):
        return self.request(25, version, string(id) + int64(pid) + int16(epoch) + string(group)).int16()

    def end_classic(self, id, pid, epoch, commit, version=2):
        return self.request(26, version, string(id) + int64(pid) + int16(epoch) + bytes([commit])).int16()

    def end(self, id, pid, epoch, commit):
        answer = self.flexible(26, 5, compact(id) + int64(pid) + int16(epoch) + bytes([commit]))
        return answer.int16(), Pid(answer.int64()), answer.int16()

    def describe_transaction(self, id):
        answer = self.flexible(65, 0, compact_array([compact(id)]))
        count = answer.unsigned() - 1
        assert count == 1
        error, id, state, timeout, start = answer.int16(), answer.string(), answer.string(), answer.int32(), answer.int64()
        pid, epoch = Pid(answer.int64()), answer.int16()
        partitions = answer.array(answer.string, lambda: answer.array(answer.int32))
        return error, id, state, timeout, 'started' if start > 0 else start, pid, epoch, partitions

    def list_transactions(self, states=(), pids=(), duration=-1, pattern=None):
        answer = self.flexible(66, 2, compact_array([compact(state) for state in states]) + compact_array([int64(pid) for pid in pids]) +
                               int64(duration) + compact(pattern))
        error, unknown = answer.int16(), answer.array(answer.string)
        listed = answer.array(answer.string, lambda: Pid(answer.int64()), answer.string)
        return error, unknown, [entry for entry in listed if entry[0].startswith('raw')]

    def describe_producers(self, topic):
        """Of its partition 0, (producer id, epoch, last sequence, coordinator's epoch, start of the open transaction)."""
        answer = self.flexible(61, 0, compact_array([compact(topic) + compact_array([int32(0)]) + TAGS]))
        producer = (lambda: Pid(answer.int64()), answer.int32, answer.int32, answer.int64, answer.int32, answer.int64)
        partition = (answer.int32, answer.int16, answer.string, lambda: answer.array(*producer))
        (_, ((_, error, _, producers),)), = answer.array(answer.string, lambda: answer.array(*partition))
        assert error == 0
        return [(pid, epoch, sequence, coordinator, start) for pid, epoch, sequence, _, coordinator, start in sorted(producers)]

    def end_offset(self, topic, committed):
        """Where a reader of partition 0 comes to the end: of all records, or of those of transactions that have ended."""
        answer = self.request(2, 2, int32(-1) + bytes([committed]) + array([string(topic) + array([int32(0) + int64(-1)])]))
        partition = lambda: (answer.int32(), answer.int16(), answer.int64(), answer.int64())
        (_, ((_, error, _, offset),)), = answer.array(lambda: (answer.string(), answer.array(partition)))
        assert error == 0
        return offset

    def set_broker_config(self, name, value):
        """Of all brokers; None takes it back."""
        config = string(name) + (b'\1' if value is None else b'\0') + string(value)
        answer = self.request(44, 0, array([b'\4' + string('') + array([config])]) + b'\0')
        assert answer.array(answer.int16) == [0]

    def broker_config(self, name):
        """What is in force."""
        answer = self.request(32, 1, array([b'\4' + string('1') + array([string(name)])]) + b'\0')
        answer.take('>i')
        head = answer.int16(), answer.string(), answer.take('>b'), answer.string()
        assert head[0] == 0 and answer.take('>i') == 1 and answer.string() == name
        return answer.string()


class Pid(int):
    """A producer id: which one it is, is the broker's affair."""
