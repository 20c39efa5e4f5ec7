"""Stories of a follower that would delete what its leader keeps. A short retention on that broker alone acts like a clock that is ahead."""
import os

from cluster import Cluster, harness

ROLES = (harness.BOTH, 'broker')
PROPERTIES = {'log.initial.task.delay.ms': 0, 'log.retention.check.interval.ms': 100, 'log.segment.delete.delay.ms': 0}
RECORDS = ''.join('%d\n' % number for number in range(100))


def has_first_segment(cluster: Cluster, number: int, topic: str) -> bool:
    return os.path.exists(os.path.join(cluster.nodes[number].data, topic + '-0', '0' * 20 + '.log'))


def fill(cluster: Cluster) -> None:
    """Broker 1 leads `kept`, and broker 2 leads `expired`. Returns when retention has run on broker 2."""
    cluster.nodes[2].configure({'log.retention.ms': 1})
    cluster.bring_up()
    for topic, replicas in (('kept', '1:2'), ('expired', '2:1')):
        cluster.command('kafka-topics', '--create', '--topic', topic, '--replica-assignment', replicas)
        cluster.command('produce', topic, text=RECORDS)
    cluster.until('a follower deletes what its leader has deleted', lambda: not has_first_segment(cluster, 1, 'expired'))


def expect_copy_after_start(cluster: Cluster) -> None:
    """Broker 2 is down, and lacks the first records of `kept`."""
    cluster.nodes[2].configure({'log.retention.ms': None})
    cluster.launch(2)
    cluster.until_all_see([1, 2])
    cluster.until_healthy()
    plan = os.path.join(cluster.nodes[1].home, 'plan.json')
    with open(plan, 'w') as file:
        file.write('{"version": 1, "partitions": [{"topic": "kept", "partition": 0, "replicas": [2]}]}')
    cluster.command('kafka-reassign-partitions', '--execute', '--reassignment-json-file', plan)
    cluster.until('broker 2 is the only replica', lambda: not has_first_segment(cluster, 1, 'kept'))
    served = cluster.nodes[2].run('consume', 'kept', '-o', 'start', '-e', '-b', cluster.bootstrap)
    if RECORDS not in (served or ''):
        raise harness.BrokerError('broker 2 serves %r' % served)


def follower_retention() -> None:
    """A follower applies no retention. If it starts later all the same, it copies the log again."""
    cluster = Cluster('retention', ROLES, properties=PROPERTIES)
    fill(cluster)
    cluster.stop_cleanly(2)
    if not has_first_segment(cluster, 2, 'kept'):
        raise harness.BrokerError('the follower has applied its own retention')
    with open(os.path.join(cluster.nodes[2].data, 'log-start-offset-checkpoint'), 'w') as file:
        file.write('0\n1\nkept 0 100\n')
    expect_copy_after_start(cluster)
    cluster.stop_cleanly()
