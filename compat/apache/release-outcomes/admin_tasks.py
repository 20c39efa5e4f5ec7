"""Tasks of admin clients: topics on three brokers, and configs."""
import zlib
from collections.abc import Callable

from client_process import ClientError
from task import Context, deleting_task, task

# They have come or gone between the compared releases.
TOPIC_CONFIGS = ('message.format.version', 'message.downconversion.enable', 'max.compaction.lag.ms', 'remote.storage.enable', 'message.timestamp.after.max.ms')
BROKER_CONFIGS = ('zookeeper.connect', 'log.message.format.version', 'process.roles', 'group.consumer.session.timeout.ms', 'group.share.session.timeout.ms')


def through_each_broker(context: Context, operation: Callable[[int, str], object]) -> None:
    """Some clients ask a random broker. The outcome counts the refusals, because it is luck which broker is the controller."""
    errors = []
    for broker in context.observer.brokers:
        try:
            operation(broker, f'{context.name}-{broker}')
        except ClientError as error:
            errors.append(str(error))
    if errors:
        raise ClientError(f'{len(errors)} of {len(context.observer.brokers)} brokers, ' + ', '.join(sorted(set(errors))))


@task
def create_topic(context: Context) -> None:
    through_each_broker(context, lambda broker, topic: context.admin('create_topic', broker=broker, topic=topic, partitions=1, replicas=1))


@deleting_task
def delete_topic(context: Context) -> None:
    def delete(broker: int, topic: str) -> None:
        context.observer.create_topic(topic, {})
        context.admin('delete_topic', broker=broker, topic=topic)
    through_each_broker(context, delete)


@task
def create_partitions(context: Context) -> None:
    context.prepare_topic()
    through_each_broker(context, lambda broker, _: context.admin('create_partitions', broker=broker, topic=context.name, partitions=1 + broker))


@task
def create_topic_with_defaults(context: Context) -> str:
    return f'{context.create_topic(partitions=-1, replicas=-1)} partitions'


@task
def create_topic_with_four_replicas(context: Context) -> None:
    context.create_topic(replicas=4)


@task
def delete_missing_topic(context: Context) -> None:
    context.admin('delete_topic', topic=context.name)


@task
def config_of_2_3(context: Context) -> None:
    context.create_topic({'max.compaction.lag.ms': 60_000})


@task
def config_of_3_6(context: Context) -> None:
    context.create_topic({'message.timestamp.after.max.ms': 60_000})


@task
def config_removed(context: Context) -> None:
    context.create_topic({'message.timestamp.difference.max.ms': 60_000})


@task
def config_invalid_at_creation(context: Context) -> None:
    context.create_topic({'cleanup.policy': 'keep'})


@task
def config_invalid_change(context: Context) -> None:
    context.prepare_topic()
    context.admin('alter_configs', {'retention.ms': 'soon'}, kind='topic', name=context.name)


@task
def config_later_change(context: Context) -> None:
    context.prepare_topic()
    context.admin('alter_configs', {'message.timestamp.after.max.ms': 60_000}, kind='topic', name=context.name)


def described(context: Context, kind: str, name: object) -> dict[str, str]:
    reply = context.admin('describe_configs', broker=context.observer.brokers[0], kind=kind, name=name)
    return dict(item.split('=', 1) for item in reply.split() if '=' in item)


@task
def config_names_of_topic(context: Context) -> str:
    context.prepare_topic()
    names = sorted(described(context, 'topic', context.name))
    return f'{len(names)} names with the checksum {zlib.crc32(" ".join(names).encode()):08x}, with ' + ' '.join(name for name in TOPIC_CONFIGS if name in names)


@task
def config_names_of_broker(context: Context) -> str:
    configs = described(context, 'broker', context.observer.brokers[0])
    return f'inter.broker.protocol.version {configs.get("inter.broker.protocol.version", "absent")}, with ' + ' '.join(name for name in BROKER_CONFIGS if name in configs)


@task
def config_min_isr_of_broker(context: Context) -> None:
    """The value is the default, and the broker is not the described one, so the other tasks do not notice the change."""
    broker = context.observer.brokers[-1]
    context.admin('alter_configs', {'min.insync.replicas': 1}, broker=broker, kind='broker', name=broker)
