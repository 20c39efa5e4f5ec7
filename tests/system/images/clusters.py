"""Compose files with three brokers: they are one cluster for clients inside and outside, who go on when one of them is killed."""
import subprocess

from containers import Failure, engine
from project import Project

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


def check_inside(project: Project) -> None:
    project.inside('python3', '/client/cluster/cluster_trip.py', FILES[project.name][0], 'inside')


def check_outside(project: Project, is_undisturbed: bool) -> None:
    """A client on the host must read all that it has sent, while one broker is killed.  Only that may cause the first warning."""
    addresses_inside, addresses_outside = FILES[project.name]
    outside = subprocess.Popen(project.outside('cluster/cluster_trip.py', addresses_outside, 'outside', str(SECONDS)), stdin=subprocess.PIPE,
                               stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    try:
        assert outside.stdout is not None
        first = outside.stdout.readline()
        if first.strip() == 'working':
            if is_undisturbed:
                project.demand_no_warnings()
            engine('kill', project.container(addresses_inside.split(':')[0]))
        rest = outside.communicate(timeout=300)[0]
    finally:
        outside.kill()
        outside.wait()
    if outside.returncode != 0:
        raise Failure('a client outside, while one broker was killed: ' + first + rest)
