"""Waits for what a group coordinator does after it has responded. Each takes the Pair last, and asks both brokers as their administrator.

A wait that ends without success fails nothing: the next request shows the difference.
"""
import itertools

from side import wait_until
from steps import Scoped

SECONDS = 20
MARKER, MARKED_CONFIG, GROUP_CONFIGS = Scoped('marker'), 'consumer.session.timeout.ms', 32
MARKS = itertools.cycle(range(100000, 200000))


def on_both(pair, what, condition):
    for side in pair.sides:
        if not wait_until(lambda side=side: condition(side), SECONDS):
            print(f'{side.name}: waited {SECONDS} s for {what}', flush=True)


def metadata(pair):
    """Apache Kafka shows a change of the metadata before its coordinators have it. They have it when a later change shows."""
    for _ in range(2):  # the first may be published together with the change
        mark(pair, str(next(MARKS)))


def mark(pair, value):
    def resource(side, **more):
        return {'resources': [{'resource_type': GROUP_CONFIGS, 'resource_name': MARKER.resolve(side), **more}]}

    def shows(side):
        configs = side.ask('DescribeConfigs', 4, resource(side, configuration_keys=[MARKED_CONFIG]))['results'][0]['configs']
        return [config['value'] for config in configs] == [value]
    pair.ask_both('IncrementalAlterConfigs', 1, *(resource(side, configs=[{'name': MARKED_CONFIG, 'value': value}]) for side in pair.sides))
    on_both(pair, 'a group config', shows)


def described(side, api, group):
    return side.ask(api, 0 if api == 'StreamsGroupDescribe' else 1, {'group_ids': [group.resolve(side)]})['groups'][0]


def gone(member, pair):
    """The member is removed by a timeout."""
    on_both(pair, f'the removal of {member.name}', lambda side: all(
        each['member_id'] != member.name for each in described(side, member.kind.describe, member.group)['members']))


def resolved(member, pair):
    """The regular expression of a group's only member is matched, which raises the group's epoch."""
    def is_ahead(side):
        group = described(side, member.kind.describe, member.group)
        return not group['members'] or group['group_epoch'] > group['assignment_epoch']
    on_both(pair, 'a regular expression', is_ahead)


def share_partitions(group, pair):
    """The partitions that a share group subscribes to are initialized, if the last response accepted a member."""
    def are_initialized(side):
        subscribed = {name for member in described(side, 'ShareGroupDescribe', group)['members'] for name in member['subscribed_topic_names']}
        offsets = side.ask('DescribeShareGroupOffsets', 0, {'groups': [{'group_id': group.resolve(side), 'topics': None}]})['groups'][0]
        counts = {topic['topic_name']: len(topic['partitions']) for topic in offsets['topics']}
        return all(counts.get(name, 0) >= pair.topics.get(name, 0) for name in subscribed)
    response = pair.last_response()
    if response.get('error_code') == 0 and response['member_epoch'] > 0:
        on_both(pair, 'the state of share partitions', are_initialized)


def topics(names, pair):
    """The coordinator has created these internal topics of a streams group."""
    if pair.last_response().get('error_code') == 0:
        pair.settle_topics({name.resolve(pair.sides[0]): None for name in names}, SECONDS)
        metadata(pair)
