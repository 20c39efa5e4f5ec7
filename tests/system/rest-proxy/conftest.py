"""Most tests share one broker with a registry and a proxy, which is reset before each."""
import pytest
from odradek.testing import Broker
from proxy_steps import Http


@pytest.fixture(scope='session')
def odradek_rest_proxy() -> bool:
    return True


@pytest.fixture(scope='session')
def odradek_schema_registry() -> bool:
    return True


@pytest.fixture(scope='session')
def odradek_settings() -> dict[str, object]:
    return {'odradek.create.topics': 'orders:1,parcels:3', 'auto.create.topics.enable': False, 'group.initial.rebalance.delay.ms': 0}


@pytest.fixture
def broker(odradek_fresh_broker: Broker) -> Broker:
    return odradek_fresh_broker


@pytest.fixture
def proxy(broker: Broker) -> Http:
    return Http.of(broker)
