"""What may differ between Apache Kafka and Odradek, by name, each with its reason; and what is not compared yet.

An exception is a rule over one difference: the API, the path of the field, the two values.  A run counts how often each was
used, and docs/reference/compatibility.md is written from this list.
"""
import collections
import functools
import os

import schema
from steps import From

# APIs that clients may call and that are left out until Odradek serves them.
NOT_YET = {}
# What Apache serves and Odradek does not, why.
UNSERVED = {}
# Both serve these at version 0, and advertise them only if something takes the metrics.
UNADVERTISED = ('GetTelemetrySubscriptions', 'PushTelemetry')
# Apache Kafka 4 advertises Produce from 0 so that librdkafka keeps its codecs (KAFKA-18659), and closes the connection on v0-v2.
ADVERTISED_ONLY_BELOW = {'Produce': 3}
# APIs whose lowest version is another than that of 3.9, why.
FLOORS = {}

INVALID_TXN_STATE, CONCURRENT_TRANSACTIONS = 48, 51
CLUSTER_AUTHORIZATION_FAILED = 31
INVALID_RECORD, UNRELEASED_INSTANCE_ID, TELEMETRY_TOO_LARGE = 87, 111, 118
# After these the two brokers have different states, so the episode ends.
DIVERGING = {'repeated static join'}

Rule = collections.namedtuple('Rule', 'name apis reason allows')


def is_time(value):
    return isinstance(value, int) and value > 1_750_000_000_000


def message_text(step, difference):
    return difference.name() in ('error_message', 'batch_index_error_message') and (difference.apache is None) == (difference.ours is None)


def broker_times(step, difference):
    return difference.name() in ('log_append_time_ms', 'transaction_start_time_ms', 'last_timestamp', 'last_fetch_timestamp',
                                   'last_caught_up_timestamp', 'timestamp', 'batch_timestamp', 'batch_max_timestamp', 'message_timestamp') and \
        is_time(difference.apache) and is_time(difference.ours)


def is_created(step, difference):
    """A topic that Apache says is not there, and that Odradek describes before version 9, or calls leaderless in version 6."""
    if difference.path[0] != 'topics' or len(difference.path) < 2:
        return False
    apache, ours = (entry.get('error_code') for entry in difference.entries(2))
    if step.version >= 4 and not step.value.get('allow_auto_topic_creation', True):
        return False
    if step.version < 9 and step.version != 6:
        return apache in (3, 5) and ours == 0
    return step.version == 6 and (apache, ours) == (3, 5)


def is_hidden(step, difference):
    """An offset by time that only one of both finds, in a log that has lost its beginning."""
    apache, ours = difference.entries(4)
    return difference.name() in ('timestamp', 'offset', 'leader_epoch') and -1 in (apache.get('offset'), ours.get('offset')) and apache.get('error_code') == 0 and \
        ours.get('error_code') == 0 and difference.entries(2)[0].get('name') in difference.shortened


def begins_later(step, difference):
    """Aborted transactions that only Apache names, behind the records of the response."""
    if difference.name() != 'aborted_transactions' or not isinstance(difference.ours, str) or not isinstance(difference.apache, list):
        return False
    batches = [batch for batch in difference.entries(4)[0].get('records') or () if 'last_offset_delta' in batch]
    end = max((batch['base_offset'] + batch['last_offset_delta'] for batch in batches), default=-1)
    return all(aborted['first_offset'] > end for aborted in difference.apache)


MAX_TIMESTAMP = -3


def is_newest_by_clock(step, difference):
    """The offset of the newest record, whose time is that of a broker's clock."""
    if len(difference.path) < 5:
        return False
    apache, ours = difference.entries(4)
    times = [is_time(entry.get('timestamp')) for entry in (apache, ours)]
    # The newest of one broker may be part of an open transaction, and hidden.
    is_hidden_from_one = any(times) and step.value.get('isolation_level') == 1
    if not (is_hidden_from_one or difference.name() == 'offset' and all(times)):
        return False
    return any(partition['timestamp'] == MAX_TIMESTAMP and partition['partition_index'] == ours['partition_index']
               for topic in step.value['topics'] for partition in topic['partitions'])


INVALID_TXN_STATE, TRANSACTION_ABORTABLE = 48, 120
FIRST_WITH_ABORTABLE = {'Produce': 11, 'TxnOffsetCommit': 4}


def is_verified_together(step, difference):
    """The code, and its words, of a transaction that a partition is no part of.  Odradek must have that of the request's own version."""
    apache, ours = difference.entries(len(difference.path) - 1)
    own, other = INVALID_TXN_STATE, TRANSACTION_ABORTABLE
    if step.version >= FIRST_WITH_ABORTABLE[step.api.name]:
        own, other = other, own
    return difference.name() in ('error_code', 'error_message') and (apache.get('error_code'), ours.get('error_code')) == (other, own)


KINDS_OF_CONFIGS = {'topic': 2, 'broker': 4, 'client-metrics': 16}
BROKER_CONFIGS, GROUP_CONFIGS, INVALID_REQUEST = 4, 32, 42


@functools.lru_cache(maxsize=None)
def apache_configs():
    """{type of resource: {name: (default, whether it is read-only)}} of Apache Kafka 4.4.0."""
    found = {kind: {} for kind in KINDS_OF_CONFIGS.values()}
    with open(os.path.join(schema.ROOT, 'tests', 'unit', 'cluster', 'config', 'apache_configs.tsv'), encoding='utf-8') as file:
        for line in file:
            scope, _, rest = line.rstrip('\n').partition('\t')
            if scope in KINDS_OF_CONFIGS:
                name, _, default, update = rest.split('\t')[:4]
                found[KINDS_OF_CONFIGS[scope]][name] = None if default == '(null)' else default, update == 'read-only'
    return found


def of_release(step, difference):
    """Version 0 is compared with 3.9.2.  Other than there is what 4.4.0 has got, lost or changed since, as its table has it."""
    if step.version > 0 or len(difference.path) < 3 or difference.path[0] != 'results':
        return False
    resource = difference.entries(2)[0]
    if resource.get('resource_type') == GROUP_CONFIGS:
        return resource.get('error_code') == INVALID_REQUEST
    if len(difference.path) < 4 or difference.path[2] != 'configs':
        return False
    apache, ours = difference.entries(4)
    name = difference.path[3] if isinstance(difference.path[3], str) else ours.get('name')
    configs = apache_configs().get(resource.get('resource_type'), {})
    if 'absent' in (difference.apache, difference.ours):
        return (difference.apache == 'absent') == (name in configs)
    if resource.get('resource_type') != BROKER_CONFIGS or name not in configs:
        return False
    default, is_read_only = configs[name]
    if difference.name() == 'read_only':
        return difference.ours == is_read_only
    if difference.name() in ('value', 'is_sensitive') and apache.get('is_sensitive') and apache.get('value') is None:
        return not ours.get('is_sensitive')  # what 3.9.2 does not know it does not show
    return difference.name() == 'value' and difference.ours == default


def of_loggers(step, difference):
    apache, ours = difference.entries(2)
    return difference.path[0] == 'results' and len(difference.path) > 2 and difference.path[2] == 'configs' and \
        apache.get('resource_type') == 8 and ours.get('resource_type') == 8


TASK_LISTS = ('active_tasks', 'standby_tasks', 'warmup_tasks')


def is_sent_again(step, difference):
    """The tasks of a member that reports others than those of an earlier response."""
    reported = [step.value.get(name) for name in TASK_LISTS]
    return difference.name() in TASK_LISTS and difference.apache is None and None not in reported and not all(isinstance(tasks, From) for tasks in reported)


def has_only_unknown_topics(step, difference):
    apache, ours = difference.answers
    return difference.name() == 'responses' and apache['responses'] == [] and all(topic['error_code'] == 3 for topic in ours['responses'])


def repeats_static_join(step, difference):
    """Apache's message names the owner of the instance id."""
    apache, ours = difference.answers
    return (isinstance(apache, dict) and isinstance(ours, dict) and (apache['error_code'], ours['error_code']) == (UNRELEASED_INSTANCE_ID, 0) and
            ('owned by %s member' % step.value.get('member_id')) in str(apache['error_message']))


EXCEPTIONS = [
    Rule('error messages', 'all', 'Both brokers must send a message, but the texts may differ.', message_text),
    Rule('broker clock', 'all', 'Each broker takes some timestamps from its own clock.', broker_times),
    Rule('disk sizes', 'DescribeLogDirs', 'The free and total bytes of a disk change between two requests.',
         lambda step, difference: step.api.name == 'DescribeLogDirs' and difference.name() in ('usable_bytes', 'total_bytes') and
         difference.apache > 0 and difference.ours > 0),
    Rule('features epoch', ('ApiVersions',), 'This epoch is an offset in the metadata log, and the two controllers write different records.',
         lambda step, difference: difference.name() == 'finalized_features_epoch' and min(difference.apache, difference.ours) >= 0),
    Rule('topic auto-creation', ('Metadata',),
         'Apache Kafka reports a new topic as unknown, and then creates it. Some clients retry late or never. So Odradek returns the new topic at once to '
         'kafka-python and to requests before version 9, except that version 6 (kafkajs) gets LEADER_NOT_AVAILABLE.',
         is_created),
    Rule('partial batches', ('Fetch',),
         'Apache Kafka may end a response with the first part of a batch, which clients discard. Odradek sends only whole batches.',
         lambda step, difference: difference.name() == 'records' and isinstance(difference.apache, list) and difference.ours == [] and
         all(list(item) == ['part'] for item in difference.apache)),
    Rule('later aborted transactions', ('Fetch',),
         'Apache Kafka may also list aborted transactions that begin after the returned records. This happens after a change of `index.interval.bytes`, '
         'which Odradek applies at once, and Apache Kafka from the next segment on.',
         begins_later),
    Rule('newest record by LogAppendTime', ('ListOffsets',),
         'With LogAppendTime, several batches can have the highest timestamp, and both brokers return the first of them. Which batches share a millisecond '
         'depends on the speed of the broker.',
         is_newest_by_clock),
    Rule('offsets by time after DeleteRecords', ('ListOffsets',),
         'If a search by timestamp matches a deleted record, Apache Kafka returns no offset until retention removes that segment. Odradek returns the next '
         'record that is not deleted, and never names a deleted record as the newest.',
         is_hidden),
    Rule('transaction verification', ('Produce', 'TxnOffsetCommit'),
         'A write outside its transaction gets INVALID_TXN_STATE or TRANSACTION_ABORTABLE, depending on the version of the request. Apache Kafka checks '
         'several requests together, and gives all of them the code of the first. Odradek gives each request its own code.',
         is_verified_together),
    Rule('early EndTxn', ('EndTxn',),
         'The Java client may send EndTxn before the records of its transaction. Both brokers return CONCURRENT_TRANSACTIONS shortly after the previous '
         'transaction, so that the client retries. Odradek does so for 20 ms, and Apache Kafka until it has written the transaction markers.',
         lambda step, difference: difference.name() == 'error_code' and (difference.apache, difference.ours) == (INVALID_TXN_STATE, CONCURRENT_TRANSACTIONS)),
    Rule('lost assignments', ('StreamsGroupHeartbeat',),
         'After a lost response, a member may report other tasks than it was assigned. Odradek then sends the assignment again, and Apache Kafka does not.', is_sent_again),
    Rule('repeated static join', ('ConsumerGroupHeartbeat', 'StreamsGroupHeartbeat'),
         'After a lost response, a static member repeats its join with the same member id. Odradek accepts the join, and Apache Kafka returns '
         'UNRELEASED_INSTANCE_ID.', repeats_static_join),
    Rule('large compressed metrics', ('PushTelemetry',),
         'If metrics exceed `telemetry.max.bytes` after decompression, Odradek returns TELEMETRY_TOO_LARGE. Apache Kafka returns INVALID_RECORD, after '
         'which the client never pushes metrics again.',
         lambda step, difference: difference.name() == 'error_code' and (difference.apache, difference.ours) == (INVALID_RECORD, TELEMETRY_TOO_LARGE)),
    Rule('share groups without offsets', ('DeleteShareGroupOffsets',),
         'If the group has never had a partition, Apache Kafka returns an empty list. Odradek returns UNKNOWN_TOPIC_OR_PARTITION for each topic, as both '
         'brokers do for other groups.', has_only_unknown_topics),
    Rule('configs of 3.9.2', ('DescribeConfigs',),
         'Apache Kafka 4 lacks version 0 of this API, so that version is compared with 3.9.2. The comparison leaves out the configs that differ between '
         '3.9.2 and 4.4.0, and the configs of groups.', of_release),
    Rule('Odradek\'s configs', ('DescribeConfigs',), 'Only Odradek has the configs `odradek.*`.',
         lambda step, difference: len(difference.path) > 3 and difference.path[2] == 'configs' and str(difference.path[3]).startswith('odradek.')),
    Rule('config documentation', ('DescribeConfigs',), 'Both brokers must send documentation, but the texts may differ.',
         lambda step, difference: difference.name() == 'documentation' and bool(difference.apache) == bool(difference.ours)),
    Rule('refusal without users', ('DescribeUserScramCredentials',),
         'If a client without the right asks for all users, Odradek returns CLUSTER_AUTHORIZATION_FAILED. Apache Kafka closes the connection.',
         lambda step, difference: difference.apache == 'no answer' and difference.ours.get('error_code') == CLUSTER_AUTHORIZATION_FAILED),
    Rule('loggers', 'DescribeConfigs', 'The two programs have different loggers (resource type 8).',
         of_loggers),
    Rule('metadata log', 'DescribeQuorum', 'The two controllers write different records, so the offsets in their metadata logs differ.',
         lambda step, difference: step.api.name == 'DescribeQuorum' and difference.name() in ('high_watermark', 'log_end_offset', 'leader_epoch') and
         difference.apache > 0 and difference.ours > 0),
]


# What is made equal before answers are compared: name, where, why.
TREATED = [
    ('order', 'all', 'Apache Kafka returns many lists in no fixed order. The comparison sorts them first.'),
    ('generated values', 'all', 'Each broker chooses its own ids, ports and directories. The comparison checks only that they are used consistently.'),
    ('choice of partitions', 'consumer, share and streams groups',
     'The assignors uniform, simple and sticky give a member as many partitions as in Apache Kafka, but may choose other ones.'),
    ('CONCURRENT_TRANSACTIONS, COORDINATOR_LOAD_IN_PROGRESS', 'transactions',
     'These errors depend on timing. If only one broker returns one, the comparison retries for half a second, as clients do.'),
]


def explain(step, difference, but=None):
    """The exception that covers it, or None.  but: the function of one that does not apply."""
    for rule in EXCEPTIONS:
        if (rule.apis == 'all' or step.api.name in rule.apis) and rule.allows is not but and rule.allows(step, difference):
            return rule
    return None


NONE = Rule('', '', '', None)
