"""The requests of groups and offsets, at one version each: what a client library would not send."""
from raw_client import RawClient, array, data, int32, int64, string

SUBSCRIPTION = b'\0\0' + array([string('t')]) + int32(-1)


class GroupClient(RawClient):
    client_id = 'client'

    # JoinGroup in two halves: the answer may be a rebalance away.
    def send_join(self, group, member='', instance=None, session=10000, kind='consumer', protocols=('range',)):
        self.send_request(11, 5, string(group) + int32(session) + int32(10000) + string(member) + string(instance) + string(kind) +
                  array([string(name) + data(SUBSCRIPTION) for name in protocols]))

    def joined(self):
        answer = self.response()
        answer.int32()
        result = {'error': answer.int16(), 'generation': answer.int32(), 'protocol': answer.string(), 'leader': answer.string(),
                  'member': answer.string()}
        result['members'] = answer.array(lambda: (answer.string(), answer.string(), answer.data()))
        return result

    def join(self, *arguments, **options):
        self.send_join(*arguments, **options)
        return self.joined()

    def send_sync(self, group, generation, member, instance=None, assignments=()):
        self.send_request(14, 3, string(group) + int32(generation) + string(member) + string(instance) +
                  array([string(to) + data(what) for to, what in assignments]))

    def synced(self):
        answer = self.response()
        answer.int32()
        return answer.int16(), answer.data()

    def sync(self, *arguments, **options):
        self.send_sync(*arguments, **options)
        return self.synced()

    def heartbeat(self, group, generation, member, instance=None):
        return self.request(12, 3, string(group) + int32(generation) + string(member) + string(instance)).int16()

    def leave(self, group, *members):
        answer = self.request(13, 3, string(group) + array([string(member) + string(instance) for member, instance in members]))
        return answer.int16(), answer.array(lambda: (answer.string(), answer.string(), answer.int16()))

    def commit(self, group, generation, member, instance=None, topic='t', partition=0, offset=1, metadata='m'):
        answer = self.request(8, 7, string(group) + int32(generation) + string(member) + string(instance) + array([
            string(topic) + array([int32(partition) + int64(offset) + int32(-1) + string(metadata)])]))
        return answer.array(lambda: (answer.string(), answer.array(lambda: (answer.int32(), answer.int16()))))

    def fetch_offsets(self, group, topics):
        asked = None if topics is None else [
            string(topic) + array([int32(index) for index in indexes]) for topic, indexes in topics]
        answer = self.request(9, 5, string(group) + array(asked))
        partition = lambda: (answer.int32(), answer.int64(), answer.int32(), answer.string(), answer.int16())
        return answer.array(lambda: (answer.string(), answer.array(partition))), answer.int16()

    def delete_offsets(self, group, topics):
        answer = self.request(47, 0, string(group) + array([
            string(topic) + array([int32(index) for index in indexes]) for topic, indexes in topics]), skip_throttle=False)
        error = answer.int16()
        answer.int32()
        return error, answer.array(lambda: (answer.string(), answer.array(lambda: (answer.int32(), answer.int16()))))

    def describe(self, group):
        answer = self.request(15, 4, array([string(group)]) + b'\0')
        member = lambda: (answer.string(), answer.string(), answer.string(), answer.string(), len(answer.data()), len(answer.data()))
        return answer.array(lambda: (answer.int16(), answer.string(), answer.string(), answer.string(), answer.string(),
                                     answer.array(member), answer.int32()))[0]

    def list_groups(self):
        answer = self.request(16, 2, b'')
        return answer.int16(), answer.array(lambda: (answer.string(), answer.string()))

    def delete_groups(self, *groups):
        answer = self.request(42, 1, array([string(group) for group in groups]))
        return answer.array(lambda: (answer.string(), answer.int16()))
