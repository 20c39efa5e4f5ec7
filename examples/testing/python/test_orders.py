"""docs/develop/testing-failures.md shows these tests."""
import pytest
from clients import committed, member, send, stored, take
from confluent_kafka import KafkaException, Producer
from odradek.testing import Broker


def test_a_retry_doubles_a_record(broker: Broker) -> None:
    broker.faults.fail('produce', after_append=True, times=1)  # written, but told a timeout
    send(broker, 'a', idempotent=False)
    broker.faults.fail('produce', after_append=True, times=1)
    send(broker, 'b', idempotent=True)
    assert stored(broker) == ['a', 'a', 'b']


def test_a_rebalance_in_the_middle_of_a_batch(broker: Broker) -> None:
    send(broker, 'a', 'b', 'c')
    with member(broker) as slow:
        assert take(slow, 2) == ['a', 'b']
        broker.clock.advance(minutes=1)  # its session times out
        with pytest.raises(KafkaException):
            slow.commit(asynchronous=False)
        assert take(slow, 3) == ['a', 'b', 'c']  # a and b come again


def test_a_commit_fails(broker: Broker) -> None:
    send(broker, 'a')
    with member(broker) as consumer:
        take(consumer, 1)
        with broker.faults.fail('offset-commit', group='billing', error='GROUP_AUTHORIZATION_FAILED'):
            with pytest.raises(KafkaException, match='GROUP_AUTHORIZATION_FAILED'):
                consumer.commit(asynchronous=False)
        assert committed(consumer) is None


def test_the_coordinator_moves(broker: Broker) -> None:
    send(broker, 'a')
    with member(broker) as consumer, broker.tap('offset-commit') as tap:
        take(consumer, 1)
        fault = broker.faults.fail('offset-commit', error='NOT_COORDINATOR', times=1)
        consumer.commit(asynchronous=False)  # the client finds it again
        assert fault.struck == 1
        assert tap.responses[0]['errors'] == ['NOT_COORDINATOR']
        assert committed(consumer) == 1


def test_a_transaction_is_fenced(broker: Broker) -> None:
    producer = Producer({**broker.librdkafka, 'transactional.id': 'checkout'})
    producer.init_transactions()
    producer.begin_transaction()
    producer.produce('orders', b'a')
    producer.flush()
    broker.clock.advance(minutes=2)  # beyond transaction.timeout.ms
    with pytest.raises(KafkaException, match='fenced'):
        producer.commit_transaction()
    send(broker, 'b')
    assert stored(broker) == ['b']


def test_eight_days_later(broker: Broker) -> None:
    send(broker, 'old')
    broker.clock.advance(days=8)
    send(broker, 'new')
    assert stored(broker) == ['new']


def test_an_old_release_has_no_transactions() -> None:
    with Broker(as_version='0.10.2') as old:
        producer = Producer({**old.librdkafka, 'transactional.id': 'checkout'})
        with pytest.raises(KafkaException, match='not supported'):
            producer.init_transactions(10)
