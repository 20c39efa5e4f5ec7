"""Hostile clients of listeners with TLS and SASL, who never come to the end of a login.

Each attack gets the hostile sockets of one listener; `expect_login` is what a client with a password finds beside them.
"""
import os
import random
import socket
import ssl
import struct
import time

from raw_client import frame

ROOT = os.path.abspath(os.path.join(os.path.dirname(__file__), '..', '..', '..'))
STORES = os.path.join(ROOT, 'tests', 'unit', 'cmd', 'platform', 'tls', 'stores')
LOGIN_SECONDS_MAX = 5
SASL_HANDSHAKE, SASL_AUTHENTICATE = 17, 36
TOKEN_BYTES = 500000  # the broker takes tokens of up to 512 KiB


def properties(ports):
    """`ports`: of the listeners PLAINTEXT, CONTROLLER, SASL_SSL and SASL_PLAINTEXT."""
    names = ('PLAINTEXT', 'CONTROLLER', 'SASL_SSL', 'SASL_PLAINTEXT')
    listeners = ['%s://127.0.0.1:%d' % listener for listener in zip(names, ports, strict=True)]
    entry = 'org.apache.kafka.common.security.plain.PlainLoginModule required user_anna="anna-secret";'
    return {
        'listeners': ','.join(listeners), 'advertised.listeners': ','.join(listeners[:1] + listeners[2:]),
        'controller.quorum.voters': '1@127.0.0.1:%d' % ports[1],
        'log.retention.ms': -1,  # the records' time is long ago
        'ssl.keystore.location': os.path.join(STORES, 'broker.jks'), 'ssl.keystore.password': 'secret1', 'ssl.key.password': 'secret2',
        'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256',
        'listener.name.sasl_ssl.plain.sasl.jaas.config': entry, 'listener.name.sasl_plaintext.plain.sasl.jaas.config': entry,
    }


def client_context():
    context = ssl.create_default_context()
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    context.set_ecdh_curve('X25519')  # whatever this machine prefers: others cost more
    return context


def client_hello():
    incoming, outgoing = ssl.MemoryBIO(), ssl.MemoryBIO()
    try:
        client_context().wrap_bio(incoming, outgoing).do_handshake()
    except ssl.SSLWantReadError:
        return outgoing.read()
    raise ValueError('the hand-shake needs no answer')


def receive(stream):
    size = struct.unpack('>i', stream.recv(4))[0]
    received = b''
    while len(received) < size:
        piece = stream.recv(size - len(received))
        if not piece:
            raise EOFError('the broker has closed the connection')
        received += piece
    return received


def handshake(mechanism):
    return frame(SASL_HANDSHAKE, 1, 1, struct.pack('>h', len(mechanism)) + mechanism)


def authenticate(token, declared=None):
    """`declared`: what the frame and the token claim to have, if not what they have."""
    whole = frame(SASL_AUTHENTICATE, 1, 2, struct.pack('>i', len(token)) + token)
    if declared is None:
        return whole
    missing = declared - len(token)
    return struct.pack('>i', len(whole) - 4 + missing) + whole[4:-4 - len(token)] + struct.pack('>i', declared) + token


def expect_login(port):
    """None, or why a client with a password did not get in as fast as it should."""
    begun = time.monotonic()
    try:
        with socket.create_connection(('127.0.0.1', port), 30) as plain, client_context().wrap_socket(plain) as stream:
            stream.sendall(handshake(b'PLAIN'))
            receive(stream)
            stream.sendall(authenticate(b'\0anna\0anna-secret'))
            if receive(stream)[4:6] != b'\0\0':
                return 'a right password was refused'
    except (OSError, EOFError) as error:
        return 'a client with a password could not log in: %s' % error
    taken = time.monotonic() - begun
    return 'a login took %.1f s' % taken if taken > LOGIN_SECONDS_MAX else None


def half_client_hellos(sockets):
    beginning = client_hello()[:100]
    for _ in range(4000):
        sockets.send(beginning)


def unfinished_hand_shakes(sockets):
    """The broker has done its part of each."""
    hello = client_hello()
    for _ in range(3000):
        sockets.send(hello)


def clients_that_do_not_log_in(sockets):
    context = client_context()
    for _ in range(1500):
        one = sockets.connect()
        one.settimeout(30)
        sockets.open[-1] = context.wrap_socket(one)


def huge_tokens(sockets):
    """Half of a token that is as large as may be, and tokens that are larger."""
    for _ in range(300):
        sockets.send(handshake(b'PLAIN') + authenticate(b'a' * (TOKEN_BYTES // 2), declared=TOKEN_BYTES))
    for declared in (TOKEN_BYTES * 2, 0x7FFFFF00):
        for _ in range(200):
            sockets.send(handshake(b'PLAIN') + authenticate(b'a' * 10000, declared=declared))


def scram_games(sockets):
    """First messages of known and unknown users, and second ones that do not belong to them."""
    noise = random.Random(2)
    firsts = [b'n,,n=anna,r=' + b'x' * 20, b'n,,n=nobody,r=x', b'y,,n=anna,r=', b'p=tls-unique,,n=anna,r=x', b'n,a=other,n=anna,r=x',
              b'n,,n=' + b'=2C' * 50000 + b',r=x', b'n,,n=anna,r=x,' + b'e=1,' * 50000, b'n,,n=anna,r=x,tokenauth=true', b',' * 100000]
    for number in range(3000):
        second = noise.choice([b'c=biws,r=x,p=AAAA', b'c=,r=,p=', noise.randbytes(200), b'p=' + b'A' * 5000])
        sockets.send(handshake(b'SCRAM-SHA-256') + authenticate(firsts[number % len(firsts)]) + authenticate(second))


def garbage_records(sockets):
    noise = random.Random(3).randbytes(1 << 20)
    for number in range(2000):
        sockets.send(b'\x16\x03\x01' + noise[number * 256:number * 256 + 3000])


def garbage_tokens(sockets):
    noise = random.Random(4).randbytes(1 << 20)
    for number in range(2000):
        piece = noise[number * 256:number * 256 + 3000]
        sockets.send(piece)
        sockets.send(handshake(piece[:200]))
        sockets.send(handshake(b'PLAIN') + authenticate(piece))
        sockets.send(handshake(b'PLAIN') + piece)


OVER_TLS = [half_client_hellos, unfinished_hand_shakes, clients_that_do_not_log_in, garbage_records]
IN_THE_CLEAR = [huge_tokens, scram_games, garbage_tokens]
