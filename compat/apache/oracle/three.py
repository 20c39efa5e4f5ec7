"""A cluster of three that the rest of the test takes for one broker, node 1, and the requests that suit it.

Where a cluster puts leaders is up to chance, on Apache Kafka, too.  So every partition is placed by the requests themselves, with node 1 as its
leader; the other nodes follow it, and some requests go to them: they refuse, forward, or know the answer.
"""
import os
import sys

ROOT = os.path.abspath(os.path.join(os.path.dirname(__file__), '..', '..', '..'))
sys.path.insert(0, os.path.join(ROOT, 'tests', 'lib'))
import harness  # noqa: E402

NODES = (1, 2, 3)
ELSEWHERE = 0.15  # of the requests go to another node than the first
# Apache Kafka's followers answer consumers (KIP-392), at their own pace.
ONLY_FIRST = ('Fetch',)
PROPERTIES = {'auto.create.topics.enable': 'false', 'auto.leader.rebalance.enable': 'false', 'offsets.topic.replication.factor': 3,
              'transaction.state.log.replication.factor': 3, 'transaction.state.log.min.isr': 2}
INTERNAL = {'__consumer_offsets': {'cleanup.policy': 'compact', 'compression.type': 'producer', 'segment.bytes': '104857600'},
            '__transaction_state': {'cleanup.policy': 'compact', 'compression.type': 'uncompressed', 'segment.bytes': '104857600',
                                    'min.insync.replicas': '2', 'unclean.leader.election.enable': 'false'}}
SHARE_STATE = {'__share_group_state': {'cleanup.policy': 'delete', 'retention.ms': '-1', 'min.insync.replicas': '2'}}


class Three(harness.Cluster):
    def __init__(self, kind, home, properties):
        super().__init__(kind, home, dict(properties, **PROPERTIES), dict.fromkeys(NODES, harness.BOTH))


def placed(count):
    return [{'partition_index': index, 'broker_ids': list(NODES)} for index in range(count)]


def create_internal_topics(side, more):
    """Before a coordinator is asked for, and would create them."""
    topics = [{'name': name, 'num_partitions': -1, 'replication_factor': -1, 'assignments': placed(3),
               'configs': [{'name': config, 'value': value} for config, value in configs.items()]} for name, configs in {**INTERNAL, **more}.items()]
    answer = side.ask('CreateTopics', 5, {'topics': topics, 'timeout_ms': 30000})
    if any(topic['error_code'] for topic in answer['topics']):
        raise SystemExit('%s: %s' % (side.name, answer))


# ---- what is drawn for one broker, changed so that it suits three

def place_new_topic(topic):
    count, factor = topic.get('num_partitions'), topic.get('replication_factor')
    for assignment in topic.get('assignments') or ():
        assignment['broker_ids'] = absent(assignment.get('broker_ids'))
    if not topic.get('assignments') and count in (-1, 1, 2, 3) and factor in (-1, 1, 2):
        topic.update(num_partitions=-1, replication_factor=-1, assignments=placed(count if count > 0 else 3))


def absent(replicas):
    """Broker 2, which the generator names as one that is not there."""
    return replicas and [9 if replica == 2 else replica for replica in replicas]


def place_more_partitions(topic, counts):
    more = (topic.get('count') or 0) - counts.get(topic.get('name'), 0)
    for assignment in topic.get('assignments') or ():
        assignment['broker_ids'] = absent(assignment.get('broker_ids'))
    if topic.get('assignments') is None and topic.get('name') in counts and 0 < more < 10:
        topic['assignments'] = [{'broker_ids': list(NODES)} for _ in range(more)]


def topics_of(value):
    """Each once, though a request may name one twice."""
    return {id(topic): topic for topic in value.get('topics') or ()}.values()


def adapt(name, value, counts):
    """counts: of the partitions of the topics that are there."""
    if name == 'CreateTopics':
        for topic in topics_of(value):
            place_new_topic(topic)
    elif name == 'CreatePartitions':
        for topic in topics_of(value):
            place_more_partitions(topic, counts)
    elif name == 'AlterPartitionReassignments':
        for topic in topics_of(value):
            for partition in topic.get('partitions') or ():
                if partition.get('replicas') == [2]:
                    partition['replicas'] = [1, 3]
    elif name == 'Produce':
        # Or a fetch behind it would race with the followers, or they with the timeout.
        value['acks'] = -1 if value.get('acks') in (0, 1) else value.get('acks')
        value['timeout_ms'] = max(5000, value.get('timeout_ms', 0))
    elif name == 'UnregisterBroker' and value.get('broker_id') in NODES:
        value['broker_id'] = 99
    elif name == 'UnregisterController' and value.get('controller_id') in NODES:
        value['controller_id'] = 99  # which one is active, and refuses, is up to chance
