"""Compose files with ZooKeeper whose containers end and come back: one ZooKeeper of three, or all of them with the brokers."""
from collections.abc import Callable
from dataclasses import dataclass

# The addresses of ZooKeepers, as brokers have them; all files have volumes, but for that with none in its name.
ZOOKEEPERS = {
    'bitnami-three-zookeeper': ('zookeeper:2181',),
    'confluent-ensemble': ('zoo1:2181', 'zoo2:2182', 'zoo3:2183'),
    'wurstmeister-ensemble': ('zoo1:2181', 'zoo2:2181', 'zoo3:2181'),
}
WITHOUT_VOLUMES = ('wurstmeister-ensemble',)


@dataclass
class Project:
    """`run`: a command here.  `inside`: one in the file's network.  `compose`: one of podman-compose.  `container_of`: of a service."""
    name: str
    brokers: str
    image: str
    network: str
    run: Callable[..., str]
    inside: Callable[..., str]
    compose: Callable[..., str]
    container_of: Callable[[str], str]

    def trip(self, *arguments: str) -> None:
        self.inside('env', 'PYTHONPATH=/client/cluster', 'python3', '/client/cluster/kept_trip.py', *arguments)


def start_new_broker(project: Project) -> None:
    """It must join the others, whose topic it then knows."""
    name = project.name + '-new-broker'
    project.run('podman', 'run', '-d', '--name', name, '--network', project.network, '--network-alias', 'new-broker', '-e', 'KAFKA_BROKER_ID=9',
                '-e', 'KAFKA_ZOOKEEPER_CONNECT=' + ','.join(ZOOKEEPERS[project.name]), '-e', 'KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://new-broker:9092',
                project.image)
    try:
        project.run('podman', 'exec', name, 'odradek', 'topic', 'describe', 'kept', '-b', 'localhost:9092', '--wait', '50s')
        # It takes its leave, so that no replica of the next topic is here.
        project.run('podman', 'stop', '-t', '20', name)
    finally:
        project.run('podman', 'rm', '-f', '-v', name)


def check(project: Project) -> None:
    services = [address.split(':')[0] for address in ZOOKEEPERS[project.name]]
    brokers = [address.split(':')[0] for address in project.brokers.split(',')]
    project.trip('write', project.brokers)
    if len(services) > 1:
        for service in services:
            project.run('podman', 'kill', '-s', 'KILL', project.container_of(service))
            project.trip('read', project.brokers, 'without-' + service)
            if service == services[0]:
                start_new_broker(project)
            project.compose('start', service)
    # Brokers that are there before their controllers, and the other way round.
    for order, name in ((brokers + services[::-1], 'brokers-first'), (services + brokers, 'controllers-first')):
        project.compose('stop')
        project.compose('start', *order)
        project.trip('read', project.brokers, name)
    if project.name not in WITHOUT_VOLUMES:
        project.compose('down')
        project.compose('up', '-d')
        project.trip('read', project.brokers, 'new-containers')
