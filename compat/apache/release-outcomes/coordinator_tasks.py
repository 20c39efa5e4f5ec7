"""Tasks with groups and transactions, and the records that their coordinators write."""
import struct
import time

from observer import wait_for
from record_tasks import values
from task import Context, deleting_task, may_stall, task

CLEANUP_SECONDS = 10


def record_versions(context: Context, topic: str) -> str:
    """Of the records with the task's name in their key. Tools that read the internal topics know only the versions of their release."""
    name = struct.pack('>h', len(context.name)) + context.name.encode()
    records = [record for batch in context.observer.batches(topic) for record in batch['payload'] if name in record['key'] and record['value']]
    versions = {(struct.unpack_from('>h', record['key'])[0], struct.unpack_from('>h', record['value'])[0]) for record in records}
    return ', '.join(f'key v{key} with value v{value}' for key, value in sorted(versions)) or 'no records'


def transact(context: Context, ends: str) -> None:
    context.prepare_topic()
    context.client.call('transact', {}, topic=context.name, id=context.name, ends=ends)


@task
def idempotence(context: Context) -> str:
    context.prepare_topic()
    context.produce({'enable.idempotence': True})
    [batch] = context.observer.batches(context.name)
    return f'sequence {batch["base_sequence"]}, epoch {batch["producer_epoch"]}'


@task
def transaction_commit(context: Context) -> str:
    """With KIP-890 the marker has the next epoch."""
    transact(context, 'commit')
    read = values(context.consume({'isolation.level': 'read_committed'}))
    return f'{read}, epochs ' + ' '.join(str(batch['producer_epoch']) for batch in context.observer.batches(context.name))


@task
def transaction_abort(context: Context) -> str:
    transact(context, 'abort commit')
    return values(context.consume({'isolation.level': 'read_committed'}))


@task
def transaction_fencing(context: Context) -> None:
    context.prepare_topic()
    context.client.call('fence', {}, topic=context.name, id=context.name)


@task
def transaction_state_records(context: Context) -> str:
    transact(context, 'commit')
    return record_versions(context, '__transaction_state')


@task
def consumer_offsets_records(context: Context) -> str:
    context.prepare_topic(with_record=True)
    context.consume_in_group()
    return record_versions(context, '__consumer_offsets')


@task
def group_static_member(context: Context) -> str:
    """A static member stays in its group when it closes."""
    context.prepare_topic(with_record=True)
    context.consume_in_group({'group.instance.id': 'first', 'session.timeout.ms': 240_000})
    return f'{len(context.observer.group(context.name)["members"])} members after the close'


@task
def group_consumer_protocol(context: Context) -> str:
    context.prepare_topic(with_record=True)
    with may_stall():
        return values(context.consume_in_group({'group.protocol': 'consumer'}))


@task
def group_short_session(context: Context) -> str:
    context.prepare_topic(with_record=True)
    return values(context.consume_in_group({'session.timeout.ms': 5000}, commit=False))


@task
def group_long_session(context: Context) -> str:
    """Kafka 2.3 has raised group.max.session.timeout.ms from 5 to 30 minutes."""
    context.prepare_topic(with_record=True)
    return values(context.consume_in_group({'session.timeout.ms': 600_000}))


def join_and_leave(context: Context, commit: bool) -> None:
    context.prepare_topic(with_record=True)
    context.consume_in_group(commit=commit)
    wait_for('the member has left', lambda: not context.observer.group(context.name)['members'])


@task
def group_unused_listed(context: Context) -> str:
    join_and_leave(context, commit=False)
    return 'listed' if context.name in context.admin('list_groups').split() else 'not listed'


@task
def group_unused_deleted(context: Context) -> None:
    join_and_leave(context, commit=False)
    context.admin('delete_group', group=context.name)


@task
def group_missing_deleted(context: Context) -> None:
    context.admin('delete_group', group=context.name)


@deleting_task
def group_deleted_after_topic(context: Context) -> None:
    """The usual teardown of a test. Before Kafka 4, a group goes with its last offsets."""
    join_and_leave(context, commit=True)
    context.admin('delete_topic', topic=context.name)
    wait_for('the topic is gone', lambda: not context.observer.partitions(context.name))
    deadline = time.monotonic() + CLEANUP_SECONDS
    wait_for('the cleanup', lambda: time.monotonic() > deadline or context.observer.group(context.name)['group_state'] == 'Dead')
    context.admin('delete_group', group=context.name)
