"""compat/tools/streams/Repartition.java in Quix Streams, exactly once."""
import logging
import os
from typing import Any

from quixstreams import Application, State


class StoppingApplication(Application):  # type: ignore[misc]
    """Quix Streams 3.28 keeps its transaction when it loses its partitions, and so writes twice: see quix_bug.py."""

    def _on_lost(self, consumer: object, partitions: list[object]) -> None:
        super()._on_lost(consumer, partitions)
        if self._run_tracker.running:
            raise RuntimeError('the partitions are lost')


def count(_: object, state: State) -> str:
    state.set('count', state.get('count', 0) + 1)
    return str(state.get('count'))


def application() -> Any:
    app = StoppingApplication(os.environ['KAFKA_BOOTSTRAP_SERVERS'], consumer_group='repartition', auto_offset_reset='earliest',
                              processing_guarantee='exactly-once', commit_interval=1, consumer_extra_config={'heartbeat.interval.ms': 1000})
    words, numbers, counts = (app.topic(name, key_deserializer='str', value_deserializer='str', key_serializer='str', value_serializer='str')
                              for name in ('words', 'numbers', 'counts'))
    by_word = app.dataframe(words).apply(lambda word, number, *_: {'word': word, 'number': number}, metadata=True).group_by('word')
    by_word.apply(lambda row: row['number']).to_topic(numbers)
    by_word.apply(count, stateful=True).to_topic(counts)
    return app


# Quix Streams stops when a transaction fails, and counts on its deployment to start it again.
while True:
    try:
        application().run()
        break
    except Exception:
        logging.exception('starting again')
