"""Tasks that write and read records: codecs, headers, timestamps, sizes, acknowledgements and missing topics."""
from observer import wait_for
from task import Context, Record, may_stall, now_ms, parse_records, task

CODECS = ('none', 'gzip', 'snappy', 'lz4', 'zstd')
HOUR_MS = 3_600_000


def values(records: list[Record]) -> str:
    return 'read ' + ', '.join(f'{record.value} ({record.size} bytes)' for record in records)


def stored_codec(context: Context) -> str:
    return 'stored as ' + CODECS[context.observer.batches(context.name)[0]['attributes'] & 7]


def round_trip(context: Context, codec: str) -> str:
    context.prepare_topic()
    context.produce({'compression.type': codec})
    return f'{values(context.consume())}, {stored_codec(context)}'


@task
def missing_topic_consumer(context: Context) -> str:
    """The consumer subscribes before its topic exists. Some then wait for their next refresh of the metadata, which takes minutes."""
    reply = context.client.send('consume', {}, topic=context.name, count=1, subscribe=True, commit=False)
    wait_for('the consumer creates its topic or ends', lambda: reply.done() or context.observer.partitions(context.name))
    if not reply.done():
        context.observer.append(context.name, 'late', [now_ms()])
    with may_stall():
        return values(parse_records(context.client.result('consume', reply)))


@task
def codec_zstd(context: Context) -> str:
    with may_stall():
        return round_trip(context, 'zstd')


@task
def codec_zstd_of_topic(context: Context) -> str:
    """The broker compresses, also for a consumer that is older than zstd."""
    context.create_topic({'compression.type': 'zstd'})
    context.produce()
    with may_stall():
        return f'{values(context.consume())}, {stored_codec(context)}'


@task
def missing_topic_producer(context: Context) -> str:
    context.produce({'retries': 100} if context.client.name.startswith('kafka-python') else {})  # by default, its old releases do not retry
    return f'{len(context.observer.wait_for_topic(context.name))} partitions'


@task
def missing_topic_description(context: Context) -> str:
    """librdkafka asks twice, and the creation now and then wins that race. So the task fails if it fails for one of several topics."""
    return [context.admin('describe_topic', topic=f'{context.name}-{attempt}') for attempt in range(6)][-1] + ' partitions'


@task
def min_isr_above_replicas(context: Context) -> None:
    context.prepare_topic({'min.insync.replicas': 2})
    context.produce({'retries': 0})


@task
def codec_snappy(context: Context) -> str:
    return round_trip(context, 'snappy')


@task
def codec_lz4(context: Context) -> str:
    return round_trip(context, 'lz4')


@task
def headers(context: Context) -> str:
    context.prepare_topic()
    context.produce(header='kept')
    return f'header "{context.consume()[0].header}"'


@task
def headers_in_old_format(context: Context) -> str:
    """The message format of 0.10 has no headers."""
    context.create_topic({'message.format.version': '0.10.2'})
    context.produce({'retries': 0}, header='kept')
    return f'header "{context.consume()[0].header}"'


def timestamp_of_round_trip(context: Context, timestamp: int) -> str:
    context.produce(timestamp=timestamp)
    [record] = context.consume()
    return f'{record.timestamp_type}, {"kept" if int(record.timestamp) == timestamp else "replaced"}'


@task
def timestamp_in_future(context: Context) -> str:
    context.prepare_topic()
    return timestamp_of_round_trip(context, now_ms() + 2 * HOUR_MS)


@task
def timestamp_of_broker(context: Context) -> str:
    context.prepare_topic({'message.timestamp.type': 'LogAppendTime'})
    return timestamp_of_round_trip(context, now_ms() + 2 * HOUR_MS)


@task
def timestamp_lookup(context: Context) -> str:
    """Among timestamps that are out of order, and after the last."""
    start = now_ms() - HOUR_MS
    context.prepare_topic()
    context.observer.append(context.name, 'prepared', [start, start + 3000, start + 2000])
    return 'offsets ' + ', '.join(context.client.call('find_offset', {}, topic=context.name, timestamp=start + later) for later in (2000, 4000))


def round_trip_of_size(context: Context, size: int) -> str:
    context.prepare_topic()
    context.produce(size=size)
    return values(context.consume())


@task
def large_record_below_limits(context: Context) -> str:
    return round_trip_of_size(context, 999_000)


@task
def large_record_between_limits(context: Context) -> str:
    """Kafka 2.5 has raised message.max.bytes from 1000012 to 1048588."""
    return round_trip_of_size(context, 1_020_000)


@task
def large_record_above_limits(context: Context) -> str:
    return round_trip_of_size(context, 1_050_000)
