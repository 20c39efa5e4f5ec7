"""What --as-version does not draw, because the release treats it by rules that are not emulated. docs/reference/releases.md has them in short.

An exception would not do for these: the release never responds, its whole response is another, or the brokers are in different states afterwards.
"""
from collections.abc import Callable, Iterator
from typing import Any, NamedTuple

import records
import schema
from steps import From, Scoped
from world import field_sites

Value = dict[str, Any]
APIS_LEFT_OUT = {'UpdateFeatures': 'it acts on the real levels of the features'}
CONFIG_APIS = ('CreateTopics', 'AlterConfigs', 'IncrementalAlterConfigs')
DELETE, SUBTRACT = 1, 3  # operations on a config
TOPIC, BROKER, LOGGERS = 2, 4, 8  # types of resources
FAR_SEQUENCE = 50


class LeftOut(NamedTuple):
    until: str  # the newest compared release that needs it
    apis: tuple[str, ...]
    reason: str
    matches: Callable[['Request'], bool]


class Request(NamedTuple):
    name: str
    version: int
    value: Value

    def all(self, *names: str) -> list[Any]:
        """The values of the fields of these names, at any depth."""
        return [holder.get(key, field.default) for holder, key, field in self.sites() if key in names]

    def entries(self, name: str) -> list[Any]:
        return [entry for entries in self.all(name) for entry in entries or ()]

    def sites(self) -> Iterator[Any]:
        return field_sites(schema.APIS[self.name].request.fields, self.value, self.version)


def is_up_to(release: str, until: str) -> bool:
    return [*map(int, release.split('.'))] <= [*map(int, until.split('.'))]


def has_empty_list(request: Request) -> bool:
    return [] in request.all('groups', 'partitions', 'partition_indexes')


def has_repeated_entry(request: Request) -> bool:
    for entries in request.all('groups', 'topics', 'v3_and_below_topics', 'topic_partitions', 'topic_data', 'partition_data', 'partitions', 'partition_indexes',
                               'resources', 'entries', 'ops', 'users', 'assignments'):
        keys = [repr(entry.get('resource_name', next(iter(entry.values()))) if isinstance(entry, dict) else entry) for entry in entries or ()]
        if len(set(keys)) < len(keys):
            return True
    return False


def has_odd_list(request: Request) -> bool:
    odd = (('cleanup.policy', ''), ('cleanup.policy', 'delete,delete'))
    return any((config['name'], config['value']) in odd or (config['name'], config.get('config_operation')) == ('cleanup.policy', SUBTRACT)
               for config in request.entries('configs'))


def batches(request: Request) -> list[Value]:
    return [batch for data in request.all('records') for batch in getattr(data, 'batches', ())]


def has_cut_message_set(request: Request) -> bool:
    is_noise = any(isinstance(data, bytes) and data for data in request.all('records'))
    return is_noise or any(batch['magic'] < 2 and batch.get('fault') == 'short' for batch in batches(request))


def has_negative_timestamp(request: Request) -> bool:
    """But for -1, which is none. The third value of a record is its distance from the timestamp of the batch."""
    return any(batch['timestamp'] + (record[2] if len(record) > 2 else 0) < -1 for batch in batches(request) if 'timestamp' in batch for record in batch['records'])


def has_several_producers(request: Request) -> bool:
    return len({repr((batch.get('producer_id'), batch.get('epoch'))) for batch in batches(request) if batch.get('attributes', 0) & records.TRANSACTIONAL}) > 1


def is_of_odd_producer(request: Request) -> bool:
    producer_id, epoch = request.value['producer_id'], request.value['producer_epoch']
    return isinstance(epoch, int) and epoch < 0 if isinstance(producer_id, From) else producer_id <= 0 or epoch != 0


def has_long_metadata_among_others(request: Request) -> bool:
    texts = request.all('committed_metadata')
    return len(texts) > 1 and any((text.size if isinstance(text, Scoped) else len(text or '')) > 4096 for text in texts)


def has_odd_filter(request: Request) -> bool:
    return any(part['match'] is not None if part['match_type'] != 0 else not part['match'] for part in request.entries('components'))


def names_topic_twice(request: Request) -> bool:
    """By name and by id, in one entry or in two."""
    topics = request.entries('topics')
    names = [topic['name'] for topic in topics if topic.get('name') is not None] + [topic['topic_id'].name for topic in topics if 'topic_id' in topic]
    return len(set(names)) < len(names)


def has_misshapen_records(request: Request) -> bool:
    """From version 3 on, each partition must have one whole batch."""
    def is_misshapen(data: Any) -> bool:
        found = getattr(data, 'batches', ())
        return not found or request.version >= 3 and (len(found) > 1 or found[0]['magic'] != 2 or found[0].get('fault') not in (None, 'crc', 'trailing'))
    return any(map(is_misshapen, request.all('records')))


def has_odd_acl_code(request: Request) -> bool:
    """These are the codes that every release knows, in an ACL and in a filter."""
    kinds = request.all('resource_type', 'resource_type_filter', 'operation', 'permission_type')
    return not set(kinds) <= {2, 3} or not set(request.all('resource_pattern_type', 'pattern_type_filter')) <= {3, 4}


def names_other_resource(*kinds: int) -> Callable[[Request], bool]:
    return lambda request: not set(request.all('resource_type')) <= set(kinds)


def names_later_partition(request: Request) -> bool:
    """Only the first one exists in every topic."""
    return any((entry['partition_index'] if isinstance(entry, dict) else entry) != 0 for entry in request.entries('partitions'))


def has_assignment_with_gap(request: Request) -> bool:
    return any([entry['partition_index'] for entry in entries] != [*range(len(entries))] for entries in request.all('assignments') if entries)


BY_PARTITION = ('ListOffsets', 'OffsetCommit', 'OffsetFetch', 'TxnOffsetCommit', 'OffsetDelete')
LEFT_OUT = [
    LeftOut('3.9', BY_PARTITION, 'releases drop or keep empty and repeated entries, and never respond to OffsetFetch without groups',
            lambda request: has_empty_list(request) or has_repeated_entry(request)),
    LeftOut('2.8', ('AddPartitionsToTxn', 'ElectLeaders', 'AlterPartitionReassignments', 'AlterClientQuotas', 'DescribeUserScramCredentials', *CONFIG_APIS),
            'the same with further APIs', lambda request: has_empty_list(request) or has_repeated_entry(request)),
    LeftOut('3.9', ('Produce',), 'releases check different copies of a repeated partition', has_repeated_entry),
    LeftOut('3.9', ('Produce',), 'a message set with a wrong size fails its partition, in Odradek the whole request', has_cut_message_set),
    LeftOut('3.9', ('Produce',), 'the release may append a damaged batch that comes in a version for message sets',
            lambda request: request.version < 3 and any(batch['magic'] == 2 and 'fault' in batch for batch in batches(request))),
    LeftOut('3.9', ('Produce',), 'the release cannot convert records with negative timestamps for old consumers', has_negative_timestamp),
    LeftOut('3.9', ('Fetch', 'ListOffsets'), 'requests of followers, which no client sends', lambda request: not set(request.all('replica_id')) <= {-1, -2}),
    LeftOut('3.9', ('ListOffsets',), 'an unknown isolation level fails at another step', lambda request: not set(request.all('isolation_level')) <= {0, 1}),
    LeftOut('3.9', CONFIG_APIS, 'lists that are empty or have an element twice, for which the rules have changed', has_odd_list),
    LeftOut('3.9', ('AlterClientQuotas',), 'the release stores quotas that are no finite numbers',
            lambda request: any(value != value or value == float('inf') for value in request.all('value'))),
    LeftOut('2.8', ('AlterClientQuotas',), 'the release stores quotas that are not positive', lambda request: any(value <= 0 for value in request.all('value'))),
    LeftOut('2.8', ('Produce',), 'the release refuses a batch that claims LogAppendTime',
            lambda request: any(batch.get('attributes', 0) & records.LOG_APPEND_TIME for batch in batches(request))),
    LeftOut('2.8', ('Produce',), 'transactional batches of several producers or epochs, which the release appends', has_several_producers),
    LeftOut('2.8', ('TxnOffsetCommit',), 'without verification, epochs of invented producers would fence those of other episodes', is_of_odd_producer),
    LeftOut('2.8', ('TxnOffsetCommit',), 'a member without a generation or the reverse, which the release checks one by one',
            lambda request: request.version >= 3 and (request.value['member_id'] == '') != (request.value['generation_id_or_member_epoch'] == -1)),
    LeftOut('2.8', ('Fetch',), 'the release takes the partitions of a session in other turns, which shows if not all fit into a response',
            lambda request: request.version >= 7 and request.value['session_epoch'] >= 0 and min(request.all('max_bytes', 'partition_max_bytes')) < 1 << 20),
    LeftOut('2.8', ('OffsetCommit', 'TxnOffsetCommit'), 'an offset with too much metadata beside others stays pending for good', has_long_metadata_among_others),
    LeftOut('2.8', ('CreateTopics',), 'with ZooKeeper replicas may be on a broker that does not exist', lambda request: 2 in request.entries('broker_ids')),
    LeftOut('2.8', ('OffsetCommit', 'OffsetFetch'), 'offsets in ZooKeeper', lambda request: request.version == 0),
    LeftOut('2.8', ('ListOffsets',), 'special timestamps of later releases, which it takes for times',
            lambda request: any(timestamp < -2 for timestamp in request.all('timestamp'))),
    LeftOut('2.8', ('CreateTopics', 'Metadata'), 'with ZooKeeper __cluster_metadata is a name like any other', lambda request: '__cluster_metadata' in request.all('name')),
    LeftOut('2.8', ('CreateTopics', 'CreatePartitions', 'DeleteTopics', 'AlterPartitionReassignments', 'ListPartitionReassignments', 'ElectLeaders'),
            'with ZooKeeper a request without time still takes effect',
            lambda request: request.value['timeout_ms'] <= 0),
    LeftOut('2.8', ('CreatePartitions',), 'a name that is no path in ZooKeeper fails the other topics, too',
            lambda request: any(name in ('', '.', '..') for name in request.all('name'))),
    LeftOut('2.8', ('WriteTxnMarkers',), 'after it has refused a coordinator epoch below -1, the release hides records from read_committed',
            lambda request: any(epoch < -1 for epoch in request.all('coordinator_epoch'))),
    LeftOut('2.8', ('DeleteTopics',), 'a topic that is named twice is deleted, or fails the whole request', names_topic_twice),
    LeftOut('2.8', ('DescribeClientQuotas',), 'a name in a filter that takes none, or an empty one', has_odd_filter),
    LeftOut('2.8', ('ElectLeaders',), 'an unknown type of election may get no response', lambda request: not set(request.all('election_type')) <= {0, 1}),
    LeftOut('2.8', ('AlterPartitionReassignments',), 'with ZooKeeper a reassignment to the same replicas raises the leader epoch',
            lambda request: [1] in request.all('replicas')),
    LeftOut('2.4', ('OffsetForLeaderEpoch', 'DescribeGroups', 'DeleteRecords'), 'the release drops empty and repeated entries',
            lambda request: has_empty_list(request) or has_repeated_entry(request)),
    LeftOut('2.4', ('Produce',), 'the release closes the connection if it cannot find the batch of a partition', has_misshapen_records),
    LeftOut('2.4', ('Produce',), 'a sequence far ahead mostly gets UNKNOWN_PRODUCER_ID, which would end the episode',
            lambda request: any(batch.get('sequence', 0) >= FAR_SEQUENCE for batch in batches(request))),
    LeftOut('2.4', ('CreateAcls', 'DescribeAcls', 'DeleteAcls'), 'releases close the connection for different unknown codes', has_odd_acl_code),
    LeftOut('2.4', ('DescribeConfigs',), 'the release responds with type 0 for a type of resource that it lacks', names_other_resource(TOPIC, BROKER, LOGGERS)),
    LeftOut('2.4', ('DescribeConfigs',), 'an empty list of names asks the release for no config, and today for all', lambda request: [] in request.all('configuration_keys')),
    LeftOut('2.4', ('Fetch', 'ListOffsets', 'OffsetForLeaderEpoch'), 'the release takes a leader epoch below -1 for an old one',
            lambda request: any(epoch < -1 for epoch in request.all('current_leader_epoch'))),
    LeftOut('2.4', ('OffsetDelete',), 'the release repeats the partitions of a topic', lambda request: any(len(entries or ()) > 1 for entries in request.all('partitions'))),
    LeftOut('2.4', ('EndTxn',), 'the release accepts an epoch above that of the producer',
            lambda request: isinstance(request.value['producer_epoch'], int) and request.value['producer_epoch'] > 0),
    LeftOut('2.4', CONFIG_APIS, 'with min.insync.replicas above the replicas, the release never writes the marker of a transaction',
            lambda request: any((config['name'], config['value']) == ('min.insync.replicas', '2') for config in request.entries('configs'))),
    LeftOut('2.4', ('AlterConfigs',), 'the release closes the connection for a null value', lambda request: None in request.all('value')),
    LeftOut('1.1', ('DescribeConfigs',), 'the release has no configs of loggers', names_other_resource(TOPIC, BROKER)),
    LeftOut('1.1', ('OffsetCommit', 'TxnOffsetCommit', 'AddPartitionsToTxn'), 'the release accepts a partition that its topic does not have', names_later_partition),
    LeftOut('1.1', ('DescribeConfigs',), 'the release drops a repeated resource', has_repeated_entry),
    LeftOut('1.1', ('Fetch',), 'the release closes the connection for an unknown isolation level', lambda request: not set(request.all('isolation_level')) <= {0, 1}),
    LeftOut('1.1', ('Produce',), 'an unknown codec fails its partition, in Odradek the whole request',
            lambda request: any(batch.get('attributes', 0) & 7 > records.GZIP for batch in batches(request))),
    LeftOut('1.1', ('CreateTopics',), 'the release creates a topic whose partitions do not count from 0', has_assignment_with_gap),
    LeftOut('1.1', ('FindCoordinator',), 'the release closes the connection for an unknown type of key', lambda request: not set(request.all('key_type')) <= {0, 1}),
]


def may_join_together(release: str | None, has_static_member: bool) -> bool:
    """They join in a version without instance ids, and 2.8 then never responds to the leader."""
    return not (release and is_up_to(release, '2.8') and has_static_member)


def must_sync(release: str | None) -> bool:
    """Until a member has asked for its assignment, 2.4 refuses its heartbeats. But it keeps a member that never asks (KAFKA-12890)."""
    return release is not None and is_up_to(release, '2.4')


def is_left_out(release: str, name: str, version: int, value: Value) -> bool:
    return any(name in rule.apis and is_up_to(release, rule.until) and rule.matches(Request(name, version, value)) for rule in LEFT_OUT)
