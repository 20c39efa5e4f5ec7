import os
import time

import billing
from kafka import KafkaProducer
from ledger import Ledger


def test_each_order_is_charged_once():
    servers, ledger = os.environ['KAFKA_BOOTSTRAP_SERVERS'], Ledger()
    producer = KafkaProducer(bootstrap_servers=servers, client_id='test')
    for order in range(20):
        producer.send('orders', key=b'%d' % order, value=b'100').get()
    producer.close()

    def select(column):
        return ledger.db.execute(f'SELECT {column} FROM charges').fetchone()[0]

    deadline = time.time() + 60
    billing.run(servers, ledger, until=lambda: select('COUNT(DISTINCT order_id)') == 20 or time.time() > deadline)
    assert select('SUM(cents)') == 2000
