"""Health, cluster ids, replicas and converted files, as Docker Compose shows them."""
import os

import pytest
from conftest import Project
from containers import Failure, engine

LISTENERS = {'KAFKA_LISTENERS': 'PLAINTEXT://:9092'}
WITH_ZOOKEEPER = {'KAFKA_ZOOKEEPER_CONNECT': 'zookeeper:2181', **LISTENERS}


def test_a_container_without_a_broker_is_healthy(project: Project) -> None:
    project.write({'sleeps': {'entrypoint': ['sleep', 'infinity'], 'environment': LISTENERS},
                   'shell': {'command': 'bash', 'tty': True, 'init': True},
                   'job': {'command': ['bash', '-c', 'until kafka-topics.sh --list --bootstrap-server kafka:9092; do sleep 5; done']}})
    project.up()


def test_a_broker_that_is_not_ready_is_not_healthy(project: Project) -> None:
    (project.folder / 'start.sh').write_text('sleep 600\n/etc/confluent/docker/run\n')
    services = {
        'later': {'command': ['sh', '-c', 'sleep 600; /etc/kafka/docker/run']},
        'by-script': {'command': ['bash', '/start.sh'], 'volumes': ['./start.sh:/start.sh']},
        'by-variables': {'command': ['sh', '-c', 'until [ -f /copied.sh ]; do sleep 1; done; /copied.sh'], 'environment': LISTENERS},
        'by-supervisor': {'command': ['bash', '-c', 'exec -a supervisord sleep 600'], 'environment': LISTENERS},
        'no-controller': {'environment': {'KAFKA_NODE_ID': '2', 'KAFKA_PROCESS_ROLES': 'broker', 'KAFKA_CONTROLLER_LISTENER_NAMES': 'CONTROLLER',
                                          'KAFKA_CONTROLLER_QUORUM_VOTERS': '1@later:9093', **LISTENERS}}}
    project.write(services)
    project.compose('up', '-d')
    assert [name for name in services if project.is_healthy(name)] == []


def test_a_broker_that_has_ended_in_the_background_is_not_healthy(project: Project) -> None:
    start = 'kafka-server-start.sh config/kraft/server.properties --override listeners=PLAINTEXT://:9094,CONTROLLER://:9093'
    project.write({'kafka': {'command': ['bash', '-c', start + ' & echo $$! >/tmp/pid; exec sleep infinity'], 'init': True}})
    project.up()
    project.compose('exec', '-T', 'kafka', 'sh', '-c', 'kill -9 $(cat /tmp/pid)')
    assert not project.is_healthy('kafka')


@pytest.mark.parametrize('more', [{}, {'KAFKA_ODRADEK_AS_VERSION': '3.3'},
                                  {'KAFKA_AUTHORIZER_CLASS_NAME': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
                                   'KAFKA_ALLOW_EVERYONE_IF_NO_ACL_FOUND': 'true'}], ids=['plain', 'emulated', 'acls'])
def test_a_broker_joins_a_single_voter_without_an_id(project: Project, more: dict[str, str]) -> None:
    common = {'KAFKA_CONTROLLER_QUORUM_VOTERS': '1@kafka:9093', 'KAFKA_CONTROLLER_LISTENER_NAMES': 'CONTROLLER', **more}
    project.write({'kafka': {'environment': {**common, 'KAFKA_NODE_ID': '1', 'KAFKA_PROCESS_ROLES': 'broker,controller',
                                             'KAFKA_LISTENERS': 'PLAINTEXT://:9092,CONTROLLER://:9093'}},
                   'other': {'environment': {**common, 'KAFKA_NODE_ID': '2', 'KAFKA_PROCESS_ROLES': 'broker', **LISTENERS}}})
    project.compose('up', '-d', 'other')
    project.up()
    assert project.brokers('other') == 2


def test_only_the_first_replica_of_a_lone_broker_runs(project: Project) -> None:
    project.write({'kafka': {}})
    project.compose('up', '-d', '--scale', 'kafka=3')
    assert engine('wait', project.container('kafka', 2), project.container('kafka', 3)).split() == ['1', '1']
    assert project.compose('logs').count('each would be a cluster of its own') == 2
    project.up('--scale', 'kafka=1')
    assert project.brokers() == 1


def test_a_converted_file_that_is_made_for_replicas_gives_one_cluster(project: Project) -> None:
    project.convert({'zookeeper': {'image': 'wurstmeister/zookeeper'},
                     'kafka': {'image': 'wurstmeister/kafka', 'environment': WITH_ZOOKEEPER, 'ports': ['127.0.0.1::9092']}})
    project.up('--scale', 'kafka=3')
    assert project.brokers() == 3


def test_a_broker_with_the_engines_socket_advertises_its_published_port(project: Project) -> None:
    socket = os.environ.get('DOCKER_HOST', '/var/run/docker.sock').removeprefix('unix://')
    project.write({'kafka': {'user': '0', 'hostname': 'other', 'environment': {'KAFKA_ADVERTISED_HOST_NAME': '127.0.0.1'},
                             'ports': ['127.0.0.1::9092'], 'volumes': [f'{socket}:/var/run/docker.sock']}})
    project.up()
    address = project.compose('port', 'kafka', '9092').strip()
    assert f'advertised {address}' in project.compose('logs')


def test_a_controller_in_zookeepers_place_starts_if_the_host_name_has_no_address_of_a_network(project: Project) -> None:
    """So it is in the host's network on Debian and Ubuntu."""
    project.write({'zookeeper': {'network_mode': 'none', 'environment': {'ZOOKEEPER_CLIENT_PORT': '2181'}},
                   'kafka': {'network_mode': 'service:zookeeper', 'environment': {'KAFKA_ZOOKEEPER_CONNECT': 'localhost:2181',
                                                                                 'KAFKA_ADVERTISED_LISTENERS': 'PLAINTEXT://localhost:9092'}}})
    project.up()
    assert project.brokers() == 1


def test_paths_that_begin_at_the_root_folder_of_other_images_work(project: Project) -> None:
    project.write({'kafka': {}})
    project.up()
    assert 'Created' in project.compose('exec', '-T', 'kafka', './opt/kafka/bin/kafka-topics.sh', '--bootstrap-server', 'localhost:9092', '--create', '--topic', 'letters')


def test_a_broker_stops_if_its_controller_has_lost_its_volume(project: Project) -> None:
    project.write({'zookeeper': {}, 'kafka': {'environment': WITH_ZOOKEEPER, 'volumes': ['data:/var/lib/kafka/data']}}, volumes={'data': {}})
    project.up()
    project.compose('restart')
    project.up()
    project.compose('down')
    with pytest.raises(Failure):
        project.up()
    assert 'docker compose down -v' in project.compose('logs')


def test_a_conversion_after_a_change_of_the_images_keeps_the_records(project: Project) -> None:
    project.write({'zookeeper': {}, 'kafka': {'environment': WITH_ZOOKEEPER}})
    project.up()
    project.compose('exec', '-T', 'kafka', 'odradek', 'topic', 'create', 'letters')
    project.convert({'zookeeper': {'image': 'wurstmeister/zookeeper'}, 'kafka': {'image': 'wurstmeister/kafka', 'environment': WITH_ZOOKEEPER}})
    project.up()
    assert 'letters' in project.compose('exec', '-T', 'kafka', 'odradek', 'topic', 'list')
    project.compose('stop')
    with pytest.raises(Failure):
        project.up('--remove-orphans')
    assert 'docker compose down -v' in project.compose('logs')


def test_converted_services_can_write_their_data_and_start_as_with_their_entry_points(project: Project) -> None:
    def data_in(image: str, source: str, target: str) -> dict[str, object]:
        return {'image': image, 'environment': {'KAFKA_LOG_DIRS': target}, 'volumes': [f'{source}:{target}']}

    (project.folder / 'ubuntu.properties').write_text('broker.id=0\nzookeeper.connect=localhost:2181\nlog.dirs=/var/lib/kafka\n')
    project.convert({
        'wurstmeister': data_in('wurstmeister/kafka', './records', '/kafka/logs'),
        'bitnami': {'image': 'bitnami/kafka', 'command': '/run.sh', 'environment': {'KAFKA_CFG_LISTENERS': 'PLAINTEXT://:9095'}, 'volumes': ['one:/bitnami']},
        'apache': data_in('apache/kafka', 'two', '/srv/records'),
        'redpanda': {'image': 'redpandadata/redpanda', 'volumes': ['three:/var/lib/redpanda/data']},
        'ubuntu': {'image': 'ubuntu/kafka', 'command': '/etc/kafka/server.properties --override listeners=PLAINTEXT://:9094',
                   'volumes': ['./ubuntu.properties:/etc/kafka/server.properties']},
        'tools': {'image': 'apache/kafka', 'entrypoint': ['sleep', 'infinity']}}, volumes={'one': {}, 'two': {}, 'three': {}})
    try:
        project.up()
        assert project.brokers('ubuntu', 9094) == project.brokers('bitnami', 9095) == 1
    finally:
        project.compose('run', '--rm', 'wurstmeister', 'find', '/kafka/logs', '-mindepth', '1', '-delete', check=False)
