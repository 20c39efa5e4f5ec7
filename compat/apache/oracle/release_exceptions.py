"""What may differ between a real release and Odradek with --as-version, beyond exceptions.py. docs/reference/releases.md has it in short.

Odradek serves a request that the release knows by today's rules. Each exception names a field or a pair of error codes in which those differ.
"""
from collections.abc import Callable, Collection
from typing import NamedTuple

import exceptions
import records
import schema
from canonical import at, Difference
from release_draws import batches, DELETE, is_up_to, Request, SUBTRACT
from steps import From, Step
from table import IGNORED

Allows = Callable[[Step, Difference], bool]
NOT_ASKED = -1 << 31  # authorized operations
NO_ID = ('0' * 32, '<spoilt id>')  # the second: what canonical.py makes of it after a damaged Fetch
# The test sets them, and not every release has them; or null has become a word for the same.
OTHER_BROKER_CONFIGS = ('listeners', 'node.id', 'process.roles', 'share.coordinator.state.topic.', 'principal.builder.class', 'sasl.oauthbearer.expected.audience')


class Rule(NamedTuple):
    name: str
    until: str  # the newest compared release that needs it
    apis: Collection[str]
    reason: str
    allows: Allows
    diverges: bool = False  # the brokers are in different states afterwards, so the episode ends


def errors(difference: Difference) -> tuple[str, str]:
    """Of the innermost entry around the difference that has an error code: the names of Apache Kafka's and of Odradek's."""
    for depth in reversed(range(len(difference.path))):
        apache, ours = difference.entries(depth)
        for name in ('error_code', 'partition_error_code'):
            if isinstance(apache, dict) and isinstance(ours, dict) and name in apache and name in ours:
                return schema.ERRORS.get(apache[name], ''), schema.ERRORS.get(ours[name], '')
    return '', ''


def codes(apache: str, ours: str = '') -> Allows:
    """An entry in which each has one of these errors, and not the same."""
    def allows(step: Step, difference: Difference) -> bool:
        left, right = errors(difference)
        return left != right and left in apache.split() and right in (ours or apache).split()
    return allows


def values(name: str, *pairs: tuple[object, object]) -> Allows:
    return lambda step, difference: difference.name() == name and (difference.apache, difference.ours) in pairs


def config_of(difference: Difference) -> str:
    """The name of the config that it lies in, if any."""
    if len(difference.path) < 4 or difference.path[2] != 'configs':
        return ''
    key = difference.path[3]
    return key if isinstance(key, str) else at(difference.answers[0], difference.path[:4])['name']


def is_unknown_property(step: Step, difference: Difference) -> bool:
    """The test gives the release a property that it does not have. It lists the name like a secret."""
    return difference.ours == 'absent' and len(difference.path) == 4 and config_of(difference).startswith(OTHER_BROKER_CONFIGS) and difference.apache['is_sensitive']


def is_inner_config(step: Step, difference: Difference) -> bool:
    """Of the broker. A default that clients notice is in none of these."""
    name = config_of(difference)
    if not name or difference.entries(2)[0].get('resource_type') != exceptions.BROKER_CONFIGS:
        return False
    is_about_value = 'synonyms' in difference.path or difference.name() in ('value', 'is_sensitive', 'documentation')
    return difference.name() in ('read_only', 'config_type') or is_about_value and name.startswith(IGNORED + OTHER_BROKER_CONFIGS)


def lists_unused_group(step: Step, difference: Difference) -> bool:
    """The groups that only one of them lists are empty, as far as the version tells."""
    if difference.path[:1] != ('groups',):
        return False
    apache, ours = (answer['groups'] for answer in difference.answers)
    return all(group.get('group_state', 'Empty') == 'Empty' for group in apache + ours if (group in apache) != (group in ours))


def has_forgotten_group(step: Step, difference: Difference) -> bool:
    """The release has dropped it with its last offsets: its generations begin anew, and the ids that it gave out are unknown."""
    if difference.name() == 'generation_id' and difference.apache == 1 < difference.ours:
        return True
    # Every release fails a pending member that comes back with an instance id, if it still knows it.
    ours = 'NONE INCONSISTENT_GROUP_PROTOCOL' + (' UNKNOWN_SERVER_ERROR' if step.value.get('group_instance_id') else '')
    return isinstance(step.value['member_id'], From) and codes('UNKNOWN_MEMBER_ID', ours)(step, difference)


def ignores_instance_id(step: Step, difference: Difference) -> bool:
    apache, ours = errors(difference)
    return ours == 'UNKNOWN_MEMBER_ID' != apache and any(Request(step.api.name, step.version, step.value).all('group_instance_id'))


def only_deletes_configs(step: Step, difference: Difference) -> bool:
    return codes('UNKNOWN_TOPIC_OR_PARTITION', 'NONE')(step, difference) and any(
        all(config['config_operation'] in (DELETE, SUBTRACT) for config in resource['configs']) for resource in step.value['resources'])


def describes_unused_group(step: Step, difference: Difference) -> bool:
    return difference.name() in ('group_state', 'protocol_type') and {group.get('group_state') for group in difference.entries(2)} <= {'Empty', 'Dead'}


def lists_empty_topics(step: Step, difference: Difference) -> bool:
    if difference.name() not in ('topics', 'replica_election_results'):
        return False
    apache, ours = ([topic for topic in at(answer, difference.path) if topic.get('partitions') or topic.get('partition_result')] for answer in difference.answers)
    return apache == ours


def repeats_or_cuts_converted_records(step: Step, difference: Difference) -> bool:
    """Without the repeated ones and the cut one, the records of the release are the first of Odradek's."""
    if step.version >= 4 or difference.path[4:5] != ('records',):
        return False
    apache, ours = ([(record['offset'], record.get('key'), record.get('value')) for record in partition['records'] if 'offset' in record]
                    for partition in difference.entries(4))
    once = [record for index, record in enumerate(apache) if record not in apache[:index]]
    is_cut = len(once) < len(ours) and any('part' in record for record in difference.entries(4)[0]['records'])
    return (once != apache or is_cut) and once == ours[:len(once)]


def leaves_markers_unconverted(step: Step, difference: Difference) -> bool:
    if step.version >= 4 or difference.path[4:5] != ('records',):
        return False
    apache, ours = ([record for record in partition['records'] if 'part' not in record] for partition in difference.entries(4))
    return bool(apache) and not ours and all(batch.get('attributes', 0) & records.CONTROL for batch in apache)


def lists_empty_transaction(step: Step, difference: Difference) -> bool:
    """Each aborted transaction that only the release lists begins with its own marker."""
    if difference.name() != 'aborted_transactions' or not isinstance(difference.apache, list) or not isinstance(difference.ours, str):
        return False
    markers = {batch['base_offset'] for batch in difference.entries(4)[0].get('records') or () if batch.get('attributes', 0) & records.CONTROL}
    return all(aborted['first_offset'] in markers for aborted in difference.apache)


def has_other_presence_of_message(step: Step, difference: Difference) -> bool:
    """Clients' tests notice a message where the release has null for success, so Odradek must have null there, too."""
    return difference.name() == 'error_message' and not (difference.apache is None and errors(difference) == ('NONE', 'NONE'))


def closes_for_unknown_producer(step: Step, difference: Difference) -> bool:
    return step.silent and (difference.apache, difference.ours) == ('closed', 'silence') and any(
        batch.get('sequence', 0) > 0 for batch in batches(Request(step.api.name, step.version, step.value)))


def has_failed_inside(step: Step, difference: Difference) -> bool:
    apache, ours = errors(difference)
    return apache == 'UNKNOWN_SERVER_ERROR' and ours not in ('NONE', apache)


UNUSED = 'the group coordinator before 4.0 creates and drops groups without members and offsets at other moments'
FIRST = 'both refuse the request, but check it in another order or name the fault otherwise'
ALTER_CONFIGS = ('AlterConfigs', 'IncrementalAlterConfigs')
RULES = [
    Rule('properties of later releases', '3.9', ('DescribeConfigs',), 'the release lists them if they are set', is_unknown_property),
    Rule('configs inside the broker', '3.9', ('DescribeConfigs',), 'types, what is read-only, and defaults that no client notices are those of today', is_inner_config),
    Rule('unused groups, joined', '3.9', ('JoinGroup',), UNUSED, has_forgotten_group, diverges=True),
    Rule('unused groups, listed', '3.9', ('ListGroups',), UNUSED, lists_unused_group),
    Rule('unused groups, described', '3.9', ('DescribeGroups',), UNUSED, describes_unused_group),
    Rule('unused groups, deleted', '3.9', ('DeleteGroups', 'OffsetDelete'), UNUSED, codes('NONE GROUP_ID_NOT_FOUND')),
    Rule('commits of strangers', '3.9', ('OffsetCommit', 'TxnOffsetCommit'), 'the error depends on whether an unused group exists',
         codes('ILLEGAL_GENERATION UNKNOWN_MEMBER_ID')),
    Rule('refused members', '3.9', ('JoinGroup',), FIRST, codes('INCONSISTENT_GROUP_PROTOCOL UNKNOWN_MEMBER_ID')),
    Rule('refused transactional batches', '3.9', ('Produce', 'TxnOffsetCommit'), FIRST,
         codes('TRANSACTION_ABORTABLE INVALID_TXN_STATE INVALID_PRODUCER_ID_MAPPING', 'INVALID_PRODUCER_EPOCH')),
    Rule('start of no transaction', '3.9', ('DescribeTransactions',), 'the release keeps the time of the last one',
         lambda step, difference: difference.name() == 'transaction_start_time_ms' and difference.ours == -1 and difference.entries(2)[0]['transaction_state'] == 'Empty'),
    Rule('converted records', '3.9', ('Fetch',), 'the release may send an old consumer a record twice, and cuts the records at a size that it has estimated',
         repeats_or_cuts_converted_records),
    Rule('sessions of two versions', '3.9', ('Fetch',), 'the release fails to send a diverging epoch in a session that goes on below version 12',
         lambda step, difference: step.version < 12 and step.value['session_epoch'] > 0 and codes('UNSUPPORTED_VERSION', 'NONE')(step, difference), diverges=True),
    Rule('records of a failed fetch', '3.9', ('Fetch',), 'null instead of none, if the whole request has failed',
         lambda step, difference: values('records', (None, []))(step, difference) and errors(difference) == ('UNKNOWN_SERVER_ERROR',) * 2),
    Rule('share coordinator', '3.9', ('FindCoordinator',), '3.9 has the type of key, and no such coordinator',
         lambda step, difference: step.value['key_type'] == 2 and codes('COORDINATOR_NOT_AVAILABLE', 'INVALID_REQUEST')(step, difference)),
    Rule('loggers without log4j', '3.9', ('DescribeConfigs',), 'the test starts the release without log4j, so it cannot describe loggers',
         lambda step, difference: errors(difference)[0] == 'UNKNOWN_SERVER_ERROR' and any(resource['resource_type'] == 8 for resource in step.value['resources'])),
    Rule('failures of the release', '2.8', schema.APIS, 'it returns UNKNOWN_SERVER_ERROR for a wrong request, Odradek the error that says what is wrong', has_failed_inside),
    Rule('presence of error messages', '2.8', schema.APIS, 'the release has an empty message for success, and none for some errors', has_other_presence_of_message),
    Rule('wrong instance ids', '2.8', ('SyncGroup', 'Heartbeat', 'OffsetCommit', 'TxnOffsetCommit', 'LeaveGroup'), 'the release ignores an instance id that no member has',
         ignores_instance_id, diverges=True),
    Rule('static members, old leader', '2.8', ('JoinGroup',), 'the release fails to tell a leader of version 4 or less about static members',
         lambda step, difference: step.version < 5 and codes('UNSUPPORTED_VERSION', 'NONE')(step, difference), diverges=True),
    Rule('members without client id', '2.8', ('SyncGroup',), 'the release fails to store their group', codes('UNKNOWN_SERVER_ERROR', 'NONE'), diverges=True),
    Rule('fenced while ending', '2.8', ('AddOffsetsToTxn', 'AddPartitionsToTxn'), FIRST, codes('PRODUCER_FENCED INVALID_PRODUCER_EPOCH', 'CONCURRENT_TRANSACTIONS')),
    Rule('colliding automatic topics', '2.8', ('Metadata',), FIRST, codes('INVALID_TOPIC_EXCEPTION', 'UNKNOWN_TOPIC_OR_PARTITION')),
    Rule('fenced strangers', '2.8', ('TxnOffsetCommit',), FIRST, codes('INVALID_PRODUCER_EPOCH', 'ILLEGAL_GENERATION UNKNOWN_MEMBER_ID')),
    Rule('no aborted transactions', '2.8', ('Fetch',), 'null instead of an empty list', values('aborted_transactions', (None, []))),
    Rule('topics without partitions', '2.8', ('DescribeLogDirs', 'ElectLeaders'), 'only one of them lists topics of which it has nothing to say', lists_empty_topics),
    Rule('ids of deleted topics', '2.8', ('DeleteTopics',), 'the release has none for a topic that is deleted by name',
         lambda step, difference: difference.name() == 'topic_id' and difference.apache in NO_ID),
    Rule('ids of validated topics', '2.8', ('CreateTopics',), 'the release has none for a topic that is only validated',
         lambda step, difference: difference.name() == 'topic_id' and step.value['validate_only']),
    Rule('refused topics', '2.8', ('CreateTopics', 'CreatePartitions'), FIRST, codes(
        'INVALID_TOPIC_EXCEPTION TOPIC_ALREADY_EXISTS INVALID_PARTITIONS INVALID_REPLICATION_FACTOR INVALID_REPLICA_ASSIGNMENT INVALID_CONFIG INVALID_REQUEST')),
    Rule('refused configs', '3.9', ALTER_CONFIGS, FIRST,
         codes('UNKNOWN_TOPIC_OR_PARTITION INVALID_REQUEST INVALID_CONFIG', 'INVALID_TOPIC_EXCEPTION INVALID_REQUEST INVALID_CONFIG')),
    Rule('configs of unknown topics', '2.8', ('IncrementalAlterConfigs',), 'the release refuses to delete them; today nothing is to be done', only_deletes_configs),
    Rule('refused reassignments', '2.8', ('AlterPartitionReassignments',), FIRST, codes('INVALID_REPLICA_ASSIGNMENT NO_REASSIGNMENT_IN_PROGRESS', 'UNKNOWN_TOPIC_OR_PARTITION')),
    Rule('refused credentials', '2.8', ('AlterUserScramCredentials',), FIRST, codes('UNSUPPORTED_SASL_MECHANISM UNACCEPTABLE_CREDENTIAL RESOURCE_NOT_FOUND DUPLICATE_RESOURCE')),
    Rule('refused filters of quotas', '2.8', ('DescribeClientQuotas',), FIRST, codes('UNSUPPORTED_VERSION INVALID_REQUEST')),
    Rule('producers of invalid topics', '2.8', ('DescribeProducers',), FIRST, codes('UNKNOWN_TOPIC_OR_PARTITION', 'INVALID_TOPIC_EXCEPTION')),
    Rule('unknown producers', '2.4', ('Produce',), 'the release refuses the first batch of a producer unless its sequence is 0',
         codes('UNKNOWN_PRODUCER_ID', 'NONE OUT_OF_ORDER_SEQUENCE_NUMBER'), diverges=True),
    Rule('unknown producers without acks', '2.4', ('Produce',), 'the same, which closes the connection', closes_for_unknown_producer, diverges=True),
    Rule('operations not asked for', '2.4', ('Metadata', 'DescribeGroups'), 'the release has 0 for them',
         lambda step, difference: difference.name().endswith('authorized_operations') and (difference.apache, difference.ours) == (0, NOT_ASKED)),
    Rule('address of ZooKeeper', '2.4', ('DescribeConfigs',), 'the test sets it only for the release', lambda step, difference: config_of(difference) == 'zookeeper.connect'),
    Rule('messages of refused records', '2.4', ('Produce',), 'the release has none',
         lambda step, difference: difference.name() == 'batch_index_error_message' and difference.apache is None),
    Rule('further refused records', '2.4', ('Produce',), 'the release names only the first one',
         lambda step, difference: difference.name() == 'record_errors' and isinstance(difference.apache, list) and isinstance(difference.ours, list) and
         [record['batch_index'] for record in difference.apache] == [min(record['batch_index'] for record in difference.ours)]),
    Rule('aborted transactions without records', '2.4', ('Fetch',), 'the release lists them', lists_empty_transaction),
    Rule('stable offset not asked for', '1.1', ('Fetch',), 'the release tells it only to read_committed',
         lambda step, difference: difference.name() == 'last_stable_offset' and difference.apache == -1 and step.value['isolation_level'] == 0),
    Rule('start of the log of a refused batch', '1.1', ('Produce',), 'the release tells it with other errors',
         lambda step, difference: difference.name() == 'log_start_offset' and -1 in (difference.apache, difference.ours) and 'NONE' not in errors(difference)),
    Rule('generation of a refused member', '1.1', ('JoinGroup',), '0 instead of -1', values('generation_id', (0, -1))),
    Rule('end of an epoch without records', '1.1', ('OffsetForLeaderEpoch',), 'the release knows an epoch from its first record on', values('end_offset', (-1, 0))),
    Rule('host name verification', '1.1', ('DescribeConfigs',), 'the release has it off by default (KIP-294)',
         lambda step, difference: config_of(difference) == 'ssl.endpoint.identification.algorithm'),
    Rule('refused deletions of records', '1.1', ('DeleteRecords',), FIRST, codes('OFFSET_OUT_OF_RANGE', 'POLICY_VIOLATION')),
    Rule('invalid acks', '1.1', ('Produce',), FIRST, codes('INVALID_REQUIRED_ACKS', 'UNKNOWN_TOPIC_OR_PARTITION')),
    Rule('groups without a name', '1.1', ('LeaveGroup', 'Heartbeat', 'SyncGroup'), FIRST, codes('UNKNOWN_MEMBER_ID', 'INVALID_GROUP_ID')),
    Rule('commits of strangers during a rebalance', '1.1', ('OffsetCommit',), FIRST, codes('REBALANCE_IN_PROGRESS', 'UNKNOWN_MEMBER_ID ILLEGAL_GENERATION')),
    Rule('offsets of fenced producers', '1.1', ('TxnOffsetCommit',), "the release checks no epoch in its coordinator's own writes",
         codes('NONE', 'INVALID_PRODUCER_EPOCH'), diverges=True),
    Rule('invalid topics', '2.4', ('Metadata',), FIRST, codes('UNKNOWN_TOPIC_OR_PARTITION', 'INVALID_TOPIC_EXCEPTION')),
    Rule('unconverted markers', '1.1', ('Fetch',), 'the release sends an old consumer the batches of markers if no record follows', leaves_markers_unconverted),
]
DIVERGING = {rule.name for rule in RULES if rule.diverges}


def explain(release: str, step: Step, difference: Difference) -> Rule | exceptions.Rule | None:
    """The exception that covers it."""
    return exceptions.explain(step, difference, but=exceptions.of_release) or next(
        (rule for rule in RULES if step.api.name in rule.apis and is_up_to(release, rule.until) and rule.allows(step, difference)), None)
