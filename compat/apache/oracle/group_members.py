"""Members of consumer, share and streams groups, and the script that sends their requests.

A script is a Python generator: it yields a step and receives Apache Kafka's response to it.
"""
import collections
import functools

import group_waits
import schema
import three
from side import ADMIN
from steps import From, Records, Scoped, Step, TopicId

Kind = collections.namedtuple('Kind', 'name heartbeat describe')
CONSUMER = Kind('consumer', 'ConsumerGroupHeartbeat', 'ConsumerGroupDescribe')
SHARE = Kind('share', 'ShareGroupHeartbeat', 'ShareGroupDescribe')
STREAMS = Kind('streams', 'StreamsGroupHeartbeat', 'StreamsGroupDescribe')
KINDS = (CONSUMER, SHARE, STREAMS)

LEAVE, STATIC_LEAVE = -1, -2
LONG_MS = 300000  # a timeout that no episode reaches
GROUP_CONFIGS, SET, DELETE = 32, 0, 1
NOT_AUTHORIZED = (29, 30, 31, 53)
IS_NO_MEMBER = (25, 110)  # UNKNOWN_MEMBER_ID, FENCED_MEMBER_EPOCH


class Denied(Exception):
    """The episode's ACLs end a story."""


def allowed(response):
    if response.get('error_code') in NOT_AUTHORIZED:
        raise Denied
    return response


def topology(sources, **more):
    return {'epoch': 0, 'subtopologies': [{'subtopology_id': '0', 'source_topics': sources, **more}]}


class Member:
    """`joining` has fields of its first heartbeat. It reports what it was last assigned as owned, in each broker's own words."""

    def __init__(self, kind, group, name, topics, **joining):
        self.kind, self.group, self.name, self.topics, self.joining = kind, group, name, topics, joining
        self.epoch, self.endpoint_epoch = 0, 0
        self.assigned_in = None  # the number of a step

    def heartbeat(self):
        value = {'group_id': self.group, 'member_id': self.name, 'member_epoch': self.epoch, 'endpoint_information_epoch': self.endpoint_epoch,
                 'instance_id': self.joining.get('instance_id'), **self.owned()}
        if self.epoch == 0:
            value.update({'rebalance_timeout_ms': LONG_MS, 'subscribed_topic_names': self.topics, 'topology': topology(self.topics),
                          'process_id': f'process of {self.name}', **self.joining})
        return value

    def owned(self):
        def last(*path):
            return From(self.assigned_in, path, []) if self.epoch and self.assigned_in else []
        if self.kind == STREAMS:
            return {name: last(name) for name in ('active_tasks', 'standby_tasks', 'warmup_tasks')}
        return {'topic_partitions': last('assignment', 'topic_partitions')}

    def observe(self, number, response):
        if response.get('error_code') in IS_NO_MEMBER:
            self.epoch, self.assigned_in = 0, None
        elif response.get('error_code') == 0:
            self.epoch, self.endpoint_epoch = max(0, response['member_epoch']), response.get('endpoint_information_epoch', 0)
            if response.get('assignment') is not None or response.get('active_tasks') is not None:
                self.assigned_in = number


class Script:
    """Makes the steps of an episode. Its methods that send something are used with `yield from`."""

    def __init__(self, random, served, cluster, has_acls):
        self.random, self.served, self.cluster, self.has_acls = random, served, cluster, has_acls
        self.number = 0
        self.partition_counts = {}

    def pick(self, *choices):
        return self.random.choice(choices)

    def chance(self, probability):
        return self.random.random() < probability

    def unique(self, name):
        return Scoped(f'{name}{self.number}')

    def send(self, name, value, version=None, waits=(), **options):
        """Returns the response, which is empty if the connection was closed."""
        if version is None:
            version = self.pick(self.served[name][1], self.random.randint(*self.served[name]))
        if self.cluster and name != 'CreateTopics':  # create_topics() places them
            three.adapt(name, value, self.partition_counts)
        self.number += 1
        response = yield Step(self.number, schema.APIS[name], version, value, waits=waits, **options)
        return response if isinstance(response, dict) else {}

    def heartbeat(self, member, version=None, waits=(), counted=False, node=1, **changes):
        if member.kind == SHARE:
            waits = (functools.partial(group_waits.share_partitions, member.group), *waits)
        response = yield from self.send(member.kind.heartbeat, {**member.heartbeat(), **changes}, version, waits, counted=counted, node=node)
        member.observe(self.number, response)
        return response

    def describe(self, member, **options):
        return (yield from self.send(member.kind.describe, {'group_ids': [member.group]}, **options))

    # ---- what an administrator does, whatever the ACLs are

    def change(self, name, value, version):
        return (yield from self.send(name, value, version, [group_waits.metadata], link=ADMIN))

    def create_topics(self, counts):
        """With one segment each: a fetch ends with its segment, and the markers of transactions are years younger than the records."""
        topics = [{'name': name, 'num_partitions': count, 'replication_factor': 1, 'configs': [{'name': 'segment.ms', 'value': str(1 << 50)}]}
                  for name, count in counts.items()]
        for topic in topics if self.cluster else ():
            topic.update(num_partitions=-1, replication_factor=-1, assignments=three.placed(topic['num_partitions']))
        yield from self.change('CreateTopics', {'topics': topics, 'timeout_ms': 10000}, 7)

    def configure(self, group, configs):
        """The value None deletes a config."""
        changes = [{'name': name, 'config_operation': DELETE if value is None else SET, 'value': None if value is None else str(value)}
                   for name, value in configs.items()]
        yield from self.change('IncrementalAlterConfigs', {'resources': [{'resource_type': GROUP_CONFIGS, 'resource_name': group, 'configs': changes}]}, 1)

    def produce(self, topic, count, transactional_id=None, **batch):
        records = Records([{'magic': 2, 'records': [(b'k', b'%d' % self.number)] * count, **batch}])
        yield from self.send('Produce', {'transactional_id': transactional_id, 'acks': -1, 'timeout_ms': 10000, 'topic_data': [
            {'name': topic, 'topic_id': TopicId(topic), 'partition_data': [{'index': 0, 'records': records}]}]}, 12, link=ADMIN)

    def new_producer(self, name):
        """Returns the fields that name it in a request."""
        yield from self.send('InitProducerId', {'transactional_id': name, 'transaction_timeout_ms': LONG_MS}, 4, link=ADMIN)
        return {'transactional_id': name, 'producer_id': From(self.number, ['producer_id'], -1), 'producer_epoch': From(self.number, ['producer_epoch'], 0)}
