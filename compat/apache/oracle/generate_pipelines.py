"""Requests that are sent before the responses to those before them: on one connection, or on several that share no state.

Only what a broker has done when it responds is drawn here: what it does later (markers of transactions, new topics) would race with the
request behind it, on both brokers.
"""
from steps import Pipelined, Records, TopicId
from world import Corner, GROUPS, TOPICS, TRANSACTIONS

WEIGHTS = {'Produce': 10, 'Fetch': 3, 'ListOffsets': 4, 'OffsetCommit': 4, 'OffsetFetch': 4, 'TxnOffsetCommit': 1, 'AddPartitionsToTxn': 1,
           'DescribeProducers': 1, 'OffsetForLeaderEpoch': 0.5, 'Heartbeat': 0.5}
LENGTHS = (2, 2, 3, 4, 6)
MANY = 30  # more than clients have in flight by default
SEVERAL, LONG, IN_PIECES, ENDED, CUT, UNACKNOWLEDGED = 0.2, 0.04, 0.1, 0.25, 0.1, 0.04


def stream(generator, length, names):
    """The requests of one connection; a transaction may end with it, unless others are at work in its partitions."""
    world = generator.world
    steps = []
    for _ in range(length):
        name = world.random.choices(names, [WEIGHTS[name] for name in names])[0]
        steps.append(clean(generator, name))
    if 'EndTxn' in generator.served and not world.corner and world.producer(transactional=True) and world.chance(ENDED):
        steps.append(clean(generator, 'EndTxn'))
    return steps


def clean(generator, name):
    """A request that never makes a broker close the connection: how much of the rest it has done by then is a race on Apache Kafka, too."""
    version, value = generator.drawn(name)
    if value.get('acks') == 0:
        value['acks'] = 1
    return generator.step(name, version, value)


def unacknowledged(generator):
    """Records that nobody acknowledges, and the offset behind the last of them."""
    topic = TOPICS[0]
    value = {'transactional_id': None, 'acks': 0, 'timeout_ms': 5000, 'topic_data': [{'name': topic, 'topic_id': TopicId(topic), 'partition_data': [
        {'index': 0, 'records': Records([{'magic': 2, 'records': [(b'k', b'v')]}])}]}]}
    steps = [generator.step('Produce', generator.served['Produce'][1], value) for _ in range(generator.random.choice(LENGTHS))]
    end = {'replica_id': -1, 'topics': [{'name': topic, 'partitions': [{'partition_index': 0, 'timestamp': -1}]}]}
    return steps + [generator.step('ListOffsets', generator.at_most('ListOffsets', 5), end)]


def pipelined(generator):
    world = generator.world
    names = [name for name in WEIGHTS if name in generator.served]
    kept = [(producer, dict(producer.sequences)) for producer in world.producers]
    world.pipelined = True
    try:
        if world.chance(SEVERAL) and len(world.partition_counts) >= len(GROUPS):
            topics = world.random.sample(sorted(world.partition_counts, key=repr), len(GROUPS))
            streams = []
            for corner in map(Corner, topics, GROUPS, TRANSACTIONS, strict=True):
                world.corner = corner
                streams.append(stream(generator, world.random.choice(LENGTHS), names))
        elif world.chance(UNACKNOWLEDGED) and TOPICS[0] in world.partition_counts:
            streams = [unacknowledged(generator)]
        elif world.chance(LONG):
            name = world.pick('Produce', 'Produce', 'OffsetCommit')
            streams = [[clean(generator, name) for _ in range(MANY)]]
        else:
            streams = [stream(generator, world.random.choice(LENGTHS), names)]
    finally:
        world.pipelined, world.corner = False, None
        for producer, sequences in kept:
            producer.sequences = sequences  # the responses tell which were accepted
    cut = clean(generator, 'Produce') if world.chance(CUT) else None
    return Pipelined(streams, world.pick(2, 5, 20) if world.chance(IN_PIECES) else 1, cut, reset=world.chance(0.5))
