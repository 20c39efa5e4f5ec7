"""The episodes of `oracle.py --groups`: random requests to consumer, share and streams groups, and stories in between."""
import contextlib
import random

import client_stories
import exceptions
import group_draws
import group_stories
import share_stories
from group_members import KINDS, LONG_MS, Denied, Script
from steps import Scoped

# The APIs that these episodes are for. They send others too.
APIS = (*(kind.heartbeat for kind in KINDS), *(kind.describe for kind in KINDS), 'ShareFetch', 'ShareAcknowledge', 'ReadShareGroupStateSummary',
        *(verb + 'ShareGroupState' for verb in ('Initialize', 'Read', 'Write', 'Delete')), *(verb + 'ShareGroupOffsets' for verb in ('Describe', 'Alter', 'Delete')),
        'StreamsGroupTopologyDescriptionUpdate', *exceptions.UNADVERTISED)
STORIES = {**group_stories.WEIGHTS, **share_stories.WEIGHTS, **client_stories.WEIGHTS}
STORY = 0.03  # of the draws, which is about half of the requests

# Small limits, and no timeout or interval that ends by itself. A story shortens one by a group config.
PROPERTIES = {
    **{f'group.{kind.name}.{name}': value for kind in KINDS for name, value in {
        'session.timeout.ms': LONG_MS, 'max.session.timeout.ms': LONG_MS, 'min.session.timeout.ms': 100, 'min.heartbeat.interval.ms': 50,
        'assignment.interval.ms': 0}.items()},
    'group.consumer.max.size': 4, 'group.share.max.size': 3, 'group.streams.max.size': 3, 'group.share.max.share.sessions': share_stories.SESSIONS_MAX,
    'group.consumer.assignors': 'range,uniform', 'group.streams.initial.rebalance.delay.ms': 0,
    'group.share.record.lock.duration.ms': LONG_MS, 'group.share.max.record.lock.duration.ms': LONG_MS, 'group.share.min.record.lock.duration.ms': share_stories.LOCK_MS,
    'share.coordinator.state.topic.num.partitions': 3, 'offsets.retention.check.interval.ms': 3600000,
    'telemetry.max.bytes': client_stories.TELEMETRY_BYTES_MAX}


class ProtocolGenerator:
    """Has the methods of generate.Generator."""

    def __init__(self, seed, served, cluster=False, has_acls=False):
        self.script = Script(random.Random(seed), served, cluster, has_acls)
        self.steps, self.response = self.episode(list(STORIES)[seed % len(STORIES)]), None

    def episode(self, first_story):
        """The first story goes by the seed, so that a dozen episodes tell them all."""
        script, draws = self.script, group_draws.Draws(self.script)
        yield from script.create_topics({**group_draws.TOPICS, group_stories.FOUR: 4})
        story = first_story
        while True:
            with contextlib.suppress(Denied):
                yield from story(script)
            while not script.chance(STORY):
                yield from draws.any()
            story, = script.random.choices(list(STORIES), list(STORIES.values()))

    def next(self):
        return self.steps.send(self.response)

    def observe(self, step, response, topics, scope, hasty):
        self.script.partition_counts = {Scoped(name[len(scope):]): count for name, count in topics.items() if name.startswith(scope)}
        self.response = response
