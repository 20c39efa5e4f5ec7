"""Compose files with three brokers: they are one cluster for clients inside and outside, who go on when one of them is killed."""
import os
import subprocess
import sys
from collections.abc import Callable

ROOT = os.path.abspath(os.path.join(os.path.dirname(__file__), '..', '..', '..'))
CLIENT = os.path.join(ROOT, 'build', 'compat', 'images', 'client', 'cluster')  # with its own kafka-python, as /client/cluster inside
SECONDS = 3  # that a client works on after one broker was killed


def numbered(pattern: str, numbers: tuple[int, ...] = (1, 2, 3)) -> str:
    return ','.join(pattern % {'n': number} for number in numbers)


# Where clients find the brokers, in the network of the file and on the host.  What stands before a port inside is the name of a service.
FILES = {
    'apache-three': (numbered('kafka-%(n)d:19092'), numbered('localhost:%(n)d9092', (2, 3, 4))),
    'apache-three-controllers': (numbered('broker-%(n)d:19092'), numbered('localhost:%(n)d9092', (2, 3, 4))),
    'confluent-three': (numbered('kafka%(n)d:9092'), numbered('localhost:%(n)d9092')),
    'confluent-three-controller': (numbered('broker-%(n)d:29092'), numbered('localhost:909%(n)d', (2, 3, 4))),
    'bitnami-three': (numbered('kafka-%(n)d:9092', (0, 1, 2)), numbered('localhost:%(n)d0094')),
    'confluent-three-zookeeper': ('kafka1:19092,kafka2:19093,kafka3:19094', numbered('localhost:909%(n)d', (2, 3, 4))),
    'bitnami-three-zookeeper': (numbered('kafka-%(n)d:9092', (0, 1, 2)), numbered('localhost:%(n)d9093')),
    'confluent-ensemble': ('kafka1:19092,kafka2:19093,kafka3:19094', numbered('localhost:909%(n)d', (2, 3, 4))),
    'wurstmeister-ensemble': (numbered('kafka%(n)d:9092'), numbered('localhost:909%(n)d', (4, 5, 6))),
    'wurstmeister-three': (numbered('kafka%(n)d:9092'), numbered('localhost:909%(n)d', (4, 5, 6))),
    # What `odradek compose` prints, and makes of another of these.
    'printed-three': (numbered('kafka-%(n)d:19092'), numbered('localhost:1909%(n)d', (2, 3, 4))),
    'wurstmeister-three-converted': (numbered('kafka%(n)d:9092'), numbered('localhost:909%(n)d', (4, 5, 6))),
}


def check(name: str, run: Callable[..., str], inside: Callable[..., str], container_of: Callable[[str], str]) -> tuple[bool, str]:
    """`run` and `inside` run a command here and in the file's network, and fail if it does; `container_of` a service.
    Returns whether the client outside has read all that it has sent, and what it printed."""
    addresses_inside, addresses_outside = FILES[name]
    inside('env', 'PYTHONPATH=/client/cluster', 'python3', '/client/cluster/cluster_trip.py', addresses_inside, 'inside')
    outside = subprocess.Popen([sys.executable, os.path.join(CLIENT, 'cluster_trip.py'), addresses_outside, 'outside', str(SECONDS)],
                               env=dict(os.environ, PYTHONPATH=CLIENT), stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    try:
        assert outside.stdout is not None
        first = outside.stdout.readline()
        if first.strip() == 'working':
            victim = addresses_inside.split(',')[0].split(':')[0]
            run('podman', 'kill', '-s', 'KILL', container_of(victim))
        rest = outside.communicate(timeout=300)[0]
    finally:
        outside.kill()
        outside.wait()
    return outside.returncode == 0, first + rest
