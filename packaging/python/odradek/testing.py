"""Brokers for tests: on free ports of loopback, with their data in a temporary directory, ended with the test.

    with odradek.testing.Broker() as broker:
        KafkaProducer(bootstrap_servers=broker.bootstrap_servers)
        broker.restart()  # on the same port, with the same data

    with odradek.testing.Broker(secure=True) as broker:  # TLS, and a user who logs in
        KafkaProducer(**broker.kafka_python)

    with odradek.testing.Cluster(brokers=3) as cluster:
        cluster.kill(2)

    broker.faults.fail('produce', error='NOT_LEADER_OR_FOLLOWER', times=3)
    broker.clock.advance(days=8)
    broker.reset()
    broker.send('orders', 'a')
    broker.await_records('invoices', 1)
    broker.group('billing').await_caught_up()

With pytest the fixtures `odradek_broker` and `odradek_secure_broker` are one each for the session, and `odradek_fresh_broker` is one that is
reset before each test.  Their settings are what the fixture `odradek_settings` returns, which a conftest.py may define anew; so it may
`odradek_schema_registry` and `odradek_rest_proxy`, to return True, and `odradek_seed`, to return a folder.  A test that fails shows the topics,
groups and open transactions of its brokers, and what they have logged during it.
`pytest --odradek-as-version 2.8,4.4` runs these tests once for each release, which the fixture `odradek_release` names.

Where the program cannot run, each broker gets a container.  ODRADEK_FIXTURES chooses: auto, program, container or attach.
"""
from odradek import PROGRAM as PROGRAM
from odradek._arguments import Topics as Topics
from odradek._brokers import Attached as Attached
from odradek._brokers import Broker as Broker
from odradek._brokers import Cluster as Cluster
from odradek._brokers import attach as attach
from odradek._groups import Group as Group
from odradek._groups import Member as Member
from odradek._program import Login as Login
from odradek._records import Record as Record
from odradek._records import Sent as Sent
from odradek.controls import BrokerError as BrokerError
from odradek.controls import Clock as Clock
from odradek.controls import Faults as Faults
from odradek.controls import Tap as Tap

__all__ = ['PROGRAM', 'Attached', 'Broker', 'BrokerError', 'Clock', 'Cluster', 'Faults', 'Group', 'Login', 'Member', 'Record', 'Sent', 'Tap', 'Topics', 'attach']

pytest_plugins = ['odradek._plugin']
