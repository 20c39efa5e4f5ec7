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
    Rule('error messages', 'all', 'whether there is a message is compared, its words are not', message_text),
    Rule('broker clock', 'all', 'timestamps that a broker takes from its own clock', broker_times),
    Rule('disk sizes', 'DescribeLogDirs', 'the free and total bytes of a disk change while they are measured',
         lambda step, difference: step.api.name == 'DescribeLogDirs' and difference.name() in ('usable_bytes', 'total_bytes') and
         difference.apache > 0 and difference.ours > 0),
    Rule('features epoch', ('ApiVersions',), 'it is an offset in the metadata log, to which each controller writes its own records',
         lambda step, difference: difference.name() == 'finalized_features_epoch' and min(difference.apache, difference.ours) >= 0),
    Rule('topic auto-creation', ('Metadata',), 'both brokers respond that the topic is unknown, and then create it. Some clients would ask again '
         'late or never, so Odradek returns the new topic at once to kafka-python and to requests before version 9. '
         'Requests of version 6 (kafkajs) get LEADER_NOT_AVAILABLE',
         is_created),
    Rule('partial batches', ('Fetch',), 'Apache Kafka fills the response up to its limit with the beginning of the next batch, which clients discard; '
         'the response of Odradek ends with a whole batch',
         lambda step, difference: difference.name() == 'records' and isinstance(difference.apache, list) and difference.ours == [] and
         all(list(item) == ['part'] for item in difference.apache)),
    Rule('later aborted transactions', ('Fetch',), 'a changed `index.interval.bytes` is in force at once, in Apache Kafka with the next segment; until then its responses '
         'name aborted transactions that begin after their records',
         begins_later),
    Rule('newest record by LogAppendTime', ('ListOffsets',), 'of batches that were appended in the same millisecond the first one is the newest, and the faster broker '
         'appends more of them in one',
         is_newest_by_clock),
    Rule('offsets by time after DeleteRecords', ('ListOffsets',), 'for a timestamp that a deleted record matches, too, Apache Kafka finds no offset until retention has '
         'deleted the segment; Odradek finds the next record at once, and no deleted one as the newest',
         is_hidden),
    Rule('transaction verification', ('Produce', 'TxnOffsetCommit'), 'Apache Kafka verifies the transactions of several connections with one request to the coordinator, and '
         'returns INVALID_TXN_STATE or TRANSACTION_ABORTABLE to all of them, by the version of the first; Odradek returns to each the code of its own version',
         is_verified_together),
    Rule('early EndTxn', ('EndTxn',), 'the Java client may send EndTxn before the records of the transaction; in the 20 ms after the previous transaction, Odradek returns '
         'CONCURRENT_TRANSACTIONS, so that the client repeats it; Apache Kafka does so while it writes the transaction markers, which takes longer',
         lambda step, difference: difference.name() == 'error_code' and (difference.apache, difference.ours) == (INVALID_TXN_STATE, CONCURRENT_TRANSACTIONS)),
    Rule('lost assignments', ('StreamsGroupHeartbeat',), 'if a member reports other tasks than it was assigned, as after a lost response, Odradek sends its assignment '
         'again; Apache Kafka does not', is_sent_again),
    Rule('repeated static join', ('ConsumerGroupHeartbeat', 'StreamsGroupHeartbeat'), 'a static member that has lost the response to its join repeats it with '
         'the same member id; Odradek takes it, and Apache Kafka ends it with UNRELEASED_INSTANCE_ID', repeats_static_join),
    Rule('large compressed metrics', ('PushTelemetry',), 'for a push that inflates beyond `telemetry.max.bytes` Odradek returns TELEMETRY_TOO_LARGE; Apache Kafka '
         'returns INVALID_RECORD, after which a client never pushes again',
         lambda step, difference: difference.name() == 'error_code' and (difference.apache, difference.ours) == (INVALID_RECORD, TELEMETRY_TOO_LARGE)),
    Rule('share groups without offsets', ('DeleteShareGroupOffsets',), 'for a group that never had a partition Apache Kafka returns no topic; Odradek returns '
         'UNKNOWN_TOPIC_OR_PARTITION for each, as both do for other groups', has_only_unknown_topics),
    Rule('configs of 3.9.2', ('DescribeConfigs',), 'version 0 is compared with 3.9.2: configs that were added, removed or changed between 3.9.2 and 4.4.0, and those of groups, '
         'which 3.9.2 does not return', of_release),
    Rule('Odradek\'s configs', ('DescribeConfigs',), '`odradek.*`, which Apache Kafka does not know',
         lambda step, difference: len(difference.path) > 3 and difference.path[2] == 'configs' and str(difference.path[3]).startswith('odradek.')),
    Rule('config documentation', ('DescribeConfigs',), 'whether there is documentation is compared, its words are not',
         lambda step, difference: difference.name() == 'documentation' and bool(difference.apache) == bool(difference.ours)),
    Rule('refusal without users', ('DescribeUserScramCredentials',), 'a client without rights that asks for all users by null: Apache Kafka fails to build its '
         'response and closes the connection; Odradek returns CLUSTER_AUTHORIZATION_FAILED',
         lambda step, difference: difference.apache == 'no answer' and difference.ours.get('error_code') == CLUSTER_AUTHORIZATION_FAILED),
    Rule('loggers', 'DescribeConfigs', 'each program has its own loggers (resource type 8)',
         of_loggers),
    Rule('metadata log', 'DescribeQuorum', 'each controller writes its own records, so that offsets in the metadata log differ',
         lambda step, difference: step.api.name == 'DescribeQuorum' and difference.name() in ('high_watermark', 'log_end_offset', 'leader_epoch') and
         difference.apache > 0 and difference.ours > 0),
]


# What is made equal before answers are compared: name, where, why.
TREATED = [
    ('order', 'all', 'Apache Kafka returns many lists in the order of a hash map: they are sorted, and the entries of a topic grouped, before they are compared'),
    ('generated values', 'all', 'ids of producers, topics, members, sessions and the cluster, ports and directories: each is replaced by the request that created it'),
    ('choice of partitions', 'consumer, share and streams groups', 'the assignors uniform, simple and sticky balance as in Apache Kafka, but may choose other partitions: '
     'where they have a choice, the numbers of partitions are compared'),
    ('CONCURRENT_TRANSACTIONS, COORDINATOR_LOAD_IN_PROGRESS', 'transactions', 'if only one of the brokers returns it, the request is repeated for half a second, as clients do'),
]


def explain(step, difference, but=None):
    """The exception that covers it, or None.  but: the function of one that does not apply."""
    for rule in EXCEPTIONS:
        if (rule.apis == 'all' or step.api.name in rule.apis) and rule.allows is not but and rule.allows(step, difference):
            return rule
    return None


NONE = Rule('', '', '', None)
