#!/usr/bin/env python3
"""round_trip.py BOOTSTRAP TOPIC [SETTINGS]: ten keyed records written and read by a group, as people begin with kafka-python.

SETTINGS: a login for kafka-python, in JSON.  Without it, or with another password, the broker must refuse the client.
"""
import json
import logging
import socket
import sys

from kafka import KafkaConsumer, KafkaProducer
from kafka.conn import BrokerConnection
from kafka.errors import AuthenticationFailedError

REFUSED_SECONDS = 10


def refused(settings):
    """Whether one connection with these settings, to a broker that has just served this client, comes to nothing."""
    host, port = bootstrap.split(':')
    connection = BrokerConnection(host, int(port), socket.AF_INET, api_version=(2, 5), **settings)
    try:
        if not connection.connect_blocking(REFUSED_SECONDS):
            return True
        # TLS 1.3 refuses a client's certificate after the client's hand-shake.
        connection._sock.settimeout(REFUSED_SECONDS)
        return connection._sock.recv(1) == b''
    except AuthenticationFailedError:
        return True
    except OSError as error:
        return 'ALERT' in str(error).upper()
    finally:
        connection.close()


def check_refusals(login):
    # Its warnings are what is wanted here.
    logging.disable(logging.CRITICAL)
    if 'sasl_mechanism' in login:
        assert refused({**login, 'sasl_plain_password': 'wrong'}), 'a wrong password is taken'
    else:
        without = {name: value for name, value in login.items() if name not in ('ssl_certfile', 'ssl_keyfile')}
        assert refused(without), 'a client without a certificate is taken'


bootstrap, topic = sys.argv[1:3]
settings = json.loads(sys.argv[3]) if len(sys.argv) > 3 else {}
# Another file starts or stops beside this one: a slow connection is no failure.
patience = {'api_version_auto_timeout_ms': 20000}
producer = KafkaProducer(bootstrap_servers=bootstrap, acks='all', request_timeout_ms=20000, **patience, **settings)
sent = {b'%s %d' % (topic.encode(), number) for number in range(10)}
for number, value in enumerate(sorted(sent)):
    producer.send(topic, key=b'key %d' % (number % 3), value=value)
producer.flush(timeout=20)
producer.close()
consumer = KafkaConsumer(topic, bootstrap_servers=bootstrap, group_id='readers of ' + topic, auto_offset_reset='earliest',
                         consumer_timeout_ms=20000, **patience, **settings)
got = set()
for message in consumer:
    got.add(message.value)
    if got >= sent:
        break
consumer.close()
print('read %d of %d' % (len(got & sent), len(sent)))
if settings:
    check_refusals(settings)
sys.exit(0 if got == sent else 1)
