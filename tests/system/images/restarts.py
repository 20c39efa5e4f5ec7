"""Compose files with ZooKeeper whose containers end and come back: one ZooKeeper of three, or all of them with the brokers."""
from containers import engine
from project import IMAGE, Project

# The addresses of ZooKeepers, as brokers have them; all files have volumes, but for that with none in its name.
ZOOKEEPERS = {
    'bitnami-three-zookeeper': ('zookeeper:2181',),
    'confluent-ensemble': ('zoo1:2181', 'zoo2:2182', 'zoo3:2183'),
    'wurstmeister-ensemble': ('zoo1:2181', 'zoo2:2181', 'zoo3:2181'),
}
WITHOUT_VOLUMES = ('wurstmeister-ensemble',)


def start_new_broker(project: Project) -> None:
    """It must join the others, whose topic it then knows."""
    broker = project.guest('-d', '--network-alias', 'new-broker', '-e', 'KAFKA_BROKER_ID=9', '-e', 'KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://new-broker:9092',
                           '-e', 'KAFKA_ZOOKEEPER_CONNECT=' + ','.join(ZOOKEEPERS[project.name]), IMAGE).strip()
    engine('exec', broker, 'odradek', 'topic', 'describe', 'kept', '-b', 'localhost:9092', '--wait', '50s')
    # It takes its leave, so that no replica of the next topic is here.
    engine('stop', '-t', '20', broker)
    project.remove_guests()


def check(project: Project, addresses: str) -> None:
    def trip(action: str, *topic: str) -> None:
        project.inside('python3', '/client/cluster/kept_trip.py', action, addresses, *topic)

    services = [address.split(':')[0] for address in ZOOKEEPERS[project.name]]
    brokers = [address.split(':')[0] for address in addresses.split(',')]
    trip('write')
    if len(services) > 1:
        for service in services:
            engine('kill', project.container(service))
            trip('read', 'without-' + service)
            if service == services[0]:
                start_new_broker(project)
            project.compose('start', service)
    # Brokers that are there before their controllers, and the other way round.
    for order, name in ((brokers + services[::-1], 'brokers-first'), (services + brokers, 'controllers-first')):
        project.compose('stop')
        for service in order:  # Compose would start a service's dependencies first
            engine('start', project.container(service))
        trip('read', name)
    if project.name not in WITHOUT_VOLUMES:
        project.compose('down')
        project.up()
        trip('read', 'new-containers')
