"""What one broker responds to a fixed list of requests, in every version that its release has."""
import time
from typing import Any

import codec
import records
import schema
from side import CLOSED, Connection, NO_ANSWER

Value = dict[str, Any]
NOT_READY = (3, 5, 6, 14, 15, 16, 51)  # the topic, its leader, the coordinator or the end of a transaction comes soon
NOT_READY_SECONDS = 30
HOUR_MS = 3_600_000
TOPIC_CONFIGS = ['max.message.bytes', 'unclean.leader.election.enable', 'retention.ms', 'cleanup.policy', 'segment.bytes']
BROKER_CONFIGS = ['message.max.bytes', 'offsets.retention.minutes', 'group.max.session.timeout.ms', 'delete.topic.enable', 'replica.lag.time.max.ms',
                  'transaction.abort.timed.out.transaction.cleanup.interval.ms']


def error_codes(value: object) -> list[int]:
    if isinstance(value, list):
        return [code for item in value for code in error_codes(item)]
    if isinstance(value, dict):
        return [value.get('error_code', 0), *error_codes(list(value.values()))]
    return []


class Responses:
    """`responses` has them by "API vN: what was asked"."""

    def __init__(self, port: int, versions: dict[str, tuple[int, int]], now_ms: int) -> None:
        self.connection, self.versions, self.now_ms = Connection(port), versions, now_ms
        self.responses: dict[str, Any] = {}
        self.round = 0

    def version_of(self, name: str) -> int:
        first, last = self.versions[name]
        return max(first, min(self.round, last))

    def exchange(self, name: str, version: int, value: Value) -> Any:
        api = schema.APIS[name]
        self.connection.send(codec.request_frame(api, version, 1, 'application', value))
        data = self.connection.receive()
        if data in (CLOSED, NO_ANSWER):
            return data
        is_refusal = name == 'ApiVersions' and version > self.versions[name][1]
        return codec.decode_answer(api, 0 if is_refusal else version, data)[1]

    def ask(self, name: str, what: str, value: Value, waits: bool = False) -> Any:
        """Nothing if the release has no such API."""
        if name not in self.versions:
            return None
        version, deadline = self.version_of(name), time.monotonic() + NOT_READY_SECONDS
        response = self.exchange(name, version, value)
        while waits and set(error_codes(response)) & set(NOT_READY) and time.monotonic() < deadline:
            time.sleep(0.02)
            response = self.exchange(name, version, value)
        self.responses.setdefault(f'{name} v{version}: {what}', response)
        return response

    def collect(self) -> dict[str, Any]:
        self.probe_versions()
        for number in range(max(last for _, last in self.versions.values()) + 1):
            self.round = number
            topic, topic_id = self.create_topic()
            self.produce_and_fetch(topic, topic_id)
            self.join_and_commit(topic, topic_id)
            self.transact(topic)
            self.manage(topic)
        self.connection.close()
        return self.responses

    def probe_versions(self) -> None:
        for version in range(schema.APIS['ApiVersions'].versions[1] + 2):
            self.responses[f'ApiVersions v{version}: all'] = self.exchange('ApiVersions', version, {'client_software_name': 'a', 'client_software_version': '1'})
        for name, api in schema.APIS.items():
            first, last = self.versions.get(name, (0, -1))
            for version in range(api.versions[0], api.versions[1] + 1):
                if 'broker' in api.listeners and name != 'ApiVersions' and not first <= version <= last:
                    response = self.exchange(name, version, {'acks': 1})
                    self.responses[f'{name} v{version}: not advertised'] = response if isinstance(response, str) else 'served'

    def create_topic(self) -> tuple[str, str]:
        topic = f'topic-{self.round}'
        creation = {'topics': [{'name': topic, 'num_partitions': 1, 'replication_factor': 1}], 'timeout_ms': 30000}
        self.ask('CreateTopics', 'a new topic', creation)
        metadata = self.ask('Metadata', 'a topic', {'topics': [{'name': topic}]}, waits=True)
        self.ask('CreateTopics', 'an existing topic', creation)
        return topic, metadata['topics'][0].get('topic_id', '')

    def produce(self, what: str, topic: str, topic_id: str, value: bytes, **batch: int) -> None:
        version = self.version_of('Produce')
        data = records.build([{'magic': 2 if version >= 3 else version // 2, 'records': [(b'key', value)], 'timestamp': self.now_ms, **batch}])
        self.ask('Produce', what, {'transactional_id': None, 'acks': -1, 'timeout_ms': 30000, 'topic_data': [
            {'name': topic, 'topic_id': topic_id, 'partition_data': [{'index': 0, 'records': data}]}]}, waits=True)

    def produce_and_fetch(self, topic: str, topic_id: str) -> None:
        self.produce('a record', topic, topic_id, b'value')
        for what, offset in (('a record', 0), ('beyond the end', 99)):
            self.ask('Fetch', what, {'replica_id': -1, 'max_wait_ms': 0, 'max_bytes': 1 << 20, 'session_epoch': -1, 'topics': [
                {'topic': topic, 'topic_id': topic_id, 'partitions': [{'partition': 0, 'fetch_offset': offset, 'partition_max_bytes': 1 << 20}]}]})
        for what, timestamp in (('the end', -1), ('the start', -2)):
            self.ask('ListOffsets', what, {'replica_id': -1, 'topics': [
                {'name': topic, 'partitions': [{'partition_index': 0, 'timestamp': timestamp, 'max_num_offsets': 1}]}]})
        self.produce('two hours ahead', topic, topic_id, b'value', timestamp=self.now_ms + 2 * HOUR_MS)
        if self.round == self.versions['Produce'][1]:  # once: its checksum is slow in Python
            self.produce('between the two defaults of message.max.bytes', topic, topic_id, bytes(1_020_000))

    def join_and_commit(self, topic: str, topic_id: str) -> None:
        group = f'group-{self.round}'
        self.ask('FindCoordinator', 'of a group', {'key': group, 'coordinator_keys': [group]}, waits=True)
        join = {'group_id': group, 'session_timeout_ms': 30000, 'rebalance_timeout_ms': 30000, 'protocol_type': 'test',
                'protocols': [{'name': 'first', 'metadata': b'm'}]}
        joined = self.ask('JoinGroup', 'a new member', join, waits=True)
        if self.version_of('JoinGroup') >= 4:
            joined = self.ask('JoinGroup', 'with its id', {**join, 'member_id': joined['member_id']})
        self.ask('JoinGroup', 'a session of ten minutes', {**join, 'group_id': group + '-long', 'session_timeout_ms': 600000}, waits=True)
        member = {'group_id': group, 'member_id': joined['member_id'], 'generation_id': joined['generation_id']}
        self.ask('SyncGroup', 'the leader', {**member, 'protocol_type': 'test', 'protocol_name': 'first',
                                             'assignments': [{'member_id': member['member_id'], 'assignment': b'a'}]})
        self.ask('Heartbeat', 'a member', member)
        self.ask('Heartbeat', 'a wrong generation', {**member, 'generation_id': 9})
        named = {'name': topic, 'topic_id': topic_id}
        self.ask('OffsetCommit', 'a member', {**member, 'generation_id_or_member_epoch': member['generation_id'], 'topics': [
            {**named, 'partitions': [{'partition_index': 0, 'committed_offset': 1, 'committed_metadata': 'm'}]}]})
        asked = {'group_id': group, 'topics': [{**named, 'partition_indexes': [0]}]}
        self.ask('OffsetFetch', 'a committed offset', {**asked, 'groups': [asked]})
        self.ask('DescribeGroups', 'a stable group', {'groups': [group]})
        self.ask('DeleteGroups', 'a stable group', {'groups_names': [group]})
        self.ask('LeaveGroup', 'a member', {**member, 'members': [member]})
        self.ask('DeleteGroups', 'an empty group', {'groups_names': [group]})
        for name in ('ConsumerGroupHeartbeat', 'ShareGroupHeartbeat'):
            self.ask(name, 'an unknown member', {'group_id': group, 'member_id': 'unknown', 'member_epoch': 5, 'rebalance_timeout_ms': -1})

    def transact(self, topic: str) -> None:
        if 'InitProducerId' not in self.versions:
            return
        name = f'transaction-{self.round}'
        self.ask('FindCoordinator', 'of a transaction', {'key': name, 'coordinator_keys': [name], 'key_type': 1}, waits=True)
        if self.version_of('FindCoordinator') == 0:
            self.exchange('FindCoordinator', 1, {'key': name, 'key_type': 1})
        producer = self.ask('InitProducerId', 'a new id', {'transactional_id': name, 'transaction_timeout_ms': 60000}, waits=True)
        own = {'transactional_id': name, 'producer_id': producer['producer_id'], 'producer_epoch': producer['producer_epoch']}
        self.ask('AddOffsetsToTxn', 'a group', {**own, 'group_id': topic}, waits=True)
        self.ask('EndTxn', 'a wrong producer', {**own, 'producer_id': 1 << 40, 'committed': True})
        self.ask('EndTxn', 'a commit', {**own, 'committed': True}, waits=True)

    def manage(self, topic: str) -> None:
        self.ask('DescribeConfigs', 'of a topic', {'resources': [{'resource_type': 2, 'resource_name': topic, 'configuration_keys': TOPIC_CONFIGS}]})
        self.ask('DescribeConfigs', 'of the broker', {'resources': [{'resource_type': 4, 'resource_name': '1', 'configuration_keys': BROKER_CONFIGS}]})
        self.ask('DeleteRecords', 'the first', {'topics': [{'name': topic, 'partitions': [{'partition_index': 0, 'offset': 1}]}], 'timeout_ms': 30000})
        self.ask('CreatePartitions', 'a second', {'topics': [{'name': topic, 'count': 2, 'assignments': None}], 'timeout_ms': 30000})
        self.ask('DeleteTopics', 'a topic', {'topics': [{'name': topic}], 'topic_names': [topic], 'timeout_ms': 3000})
