"""Prepares a cluster for the tasks and looks into it, with plain requests in versions that every compared release serves.

Its failures raise BrokerError, so they never become the outcome of a task.
"""
import contextlib
import struct
from collections.abc import Callable, Mapping
from typing import Any, Optional, TypeVar

import client
import codec
import harness
import records
import schema
from waiting import poll

SECONDS = 120
VERSIONS = {'ApiVersions': 0, 'Metadata': 4, 'CreateTopics': 2, 'ListOffsets': 1, 'Produce': 3, 'FindCoordinator': 1, 'DescribeGroups': 0, 'InitProducerId': 0}
FETCH_WITH_ZSTD = 10
GROUP, TRANSACTION = 0, 1
Found = TypeVar('Found')


def wait_for(what: str, look: Callable[[], Optional[Found]]) -> Found:
    if not (found := poll(look, SECONDS)):
        raise harness.BrokerError(f'not within {SECONDS} s: {what}')
    return found


def checked(what: str, entry: Any) -> Any:
    if entry['error_code']:
        raise harness.BrokerError(f'{what} has failed with {schema.ERRORS[entry["error_code"]]}')
    return entry


class Observer:
    def __init__(self, cluster: harness.Cluster) -> None:
        self.ports = {number: cluster.nodes[number].port for number in cluster.brokers}
        self.brokers = cluster.brokers
        self.versions = dict(VERSIONS)
        [fetch] = [api for api in self._ask(self.brokers[0], 'ApiVersions', {})['api_keys'] if api['api_key'] == schema.APIS['Fetch'].key]
        self.versions['Fetch'] = min(fetch['max_version'], FETCH_WITH_ZSTD)

    def _ask(self, broker: int, name: str, request: Mapping[str, object]) -> Any:
        api, version = schema.APIS[name], self.versions[name]
        frame = codec.request_frame(api, version, 1, 'observer', request)
        try:
            connection = client.Client(self.ports[broker], SECONDS)
            with contextlib.closing(connection.socket):
                connection.socket.sendall(struct.pack('>i', len(frame)) + frame)
                return codec.decode_answer(api, version, connection.exactly(struct.unpack('>i', connection.exactly(4))[0]))[1]
        except (OSError, EOFError) as error:
            raise harness.BrokerError(f'{name} to broker {broker} has failed: {error!r}') from error

    def _metadata(self, broker: int, *topics: str) -> Any:
        return self._ask(broker, 'Metadata', {'topics': [{'name': topic} for topic in topics], 'allow_auto_topic_creation': False})

    def _coordinator(self, key: str, kind: int) -> int:
        def find() -> Any:
            responses = [self._ask(broker, 'FindCoordinator', {'key': key, 'key_type': kind}) for broker in self.brokers]
            return not any(response['error_code'] for response in responses) and responses[0]
        return wait_for(f'all brokers know the coordinator of {key}', find)['node_id']

    def _gives_producer_id(self, broker: int, transactional_id: Optional[str]) -> bool:
        return not self._ask(broker, 'InitProducerId', {'transactional_id': transactional_id, 'transaction_timeout_ms': 60000})['error_code']

    def warm_up(self) -> None:
        """Waits for all brokers and both coordinators. What a client meets before that is luck."""
        wait_for('each broker knows all brokers', lambda: all(len(self._metadata(broker)['brokers']) == len(self.brokers) for broker in self.brokers))
        groups, transactions = self._coordinator('warm-up', GROUP), self._coordinator('warm-up', TRANSACTION)
        wait_for('the group coordinator is loaded', lambda: not self._ask(groups, 'DescribeGroups', {'groups': ['warm-up']})['groups'][0]['error_code'])
        wait_for('the transaction coordinator is loaded', lambda: self._gives_producer_id(transactions, 'warm-up'))
        wait_for('each broker has producer ids', lambda: all(self._gives_producer_id(broker, None) for broker in self.brokers))

    def controller(self) -> int:
        """With KRaft it is any broker."""
        return self._metadata(self.brokers[0])['controller_id']

    def create_topic(self, topic: str, configs: Mapping[str, object]) -> None:
        new = {'name': topic, 'num_partitions': 1, 'replication_factor': 1, 'configs': [{'name': name, 'value': str(value)} for name, value in configs.items()]}
        checked(f'the creation of {topic}', self._ask(self.controller(), 'CreateTopics', {'topics': [new], 'timeout_ms': SECONDS * 1000})['topics'][0])
        self.wait_for_topic(topic)

    def partitions(self, topic: str) -> list[int]:
        """The leader of each partition, or nothing unless all brokers know the same leaders."""
        views = [sorted((row['partition_index'], row['leader_id']) for row in self._metadata(broker, topic)['topics'][0]['partitions']) for broker in self.brokers]
        leaders = [leader for _, leader in views[0]]
        return leaders if views.count(views[0]) == len(views) and -1 not in leaders else []

    def wait_for_topic(self, topic: str) -> list[int]:
        """Returns the leaders when the first partition is served."""
        leaders = wait_for(f'all brokers know {topic}', lambda: self.partitions(topic))
        request = {'replica_id': -1, 'topics': [{'name': topic, 'partitions': [{'partition_index': 0, 'timestamp': -1}]}]}
        wait_for(f'the leader serves {topic}', lambda: not self._ask(leaders[0], 'ListOffsets', request)['topics'][0]['partitions'][0]['error_code'])
        return leaders

    def append(self, topic: str, value: str, timestamps: list[int]) -> None:
        """One batch, with a record for each timestamp."""
        batch = records.batch({'records': [(None, value.encode(), timestamp - timestamps[0]) for timestamp in timestamps], 'timestamp': timestamps[0]})
        response = self._ask(self.wait_for_topic(topic)[0], 'Produce', client.produce(topic, batch))
        checked(f'a write to {topic}', response['responses'][0]['partition_responses'][0])

    def batches(self, topic: str) -> list[Any]:
        """Those of the first partition, as records.parse returns them."""
        response = self._ask(self.wait_for_topic(topic)[0], 'Fetch', client.fetch(topic, 0, max_wait_ms=10_000))
        return records.parse(checked(f'a fetch from {topic}', response['responses'][0]['partitions'][0])['records'])

    def group(self, group: str) -> Any:
        response = self._ask(self._coordinator(group, GROUP), 'DescribeGroups', {'groups': [group]})
        return checked(f'the description of {group}', response['groups'][0])
