"""The metrics of a cluster with more brokers than replicas, whose brokers use TLS, logins and ACLs with each other."""
import os
import signal
import subprocess
from pathlib import Path

import harness
from harness import expect, wait_until
from monitored import Monitored

CONTROLLER, COORDINATOR = 9, 1
BROKERS = (COORDINATOR, 2, 3)
LAG, UNKNOWN = 'kafka_consumergroup_lag', 'odradek_groups_with_unknown_lag'
LOGIN = 'org.apache.kafka.common.security.plain.PlainLoginModule required username="broker" password="secret" user_broker="secret";'


def security(home: str) -> dict[str, object]:
    """The test's own commands are those of a super user. The brokers are none."""
    key, certificate = Path(home, 'key.pem'), Path(home, 'certificate.pem')
    subprocess.run(['openssl', 'req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-subj', '/CN=broker',
                    '-addext', 'subjectAltName=IP:127.0.0.1', '-keyout', key, '-out', certificate], check=True, capture_output=True, timeout=30)
    key.write_text(key.read_text() + certificate.read_text())
    return {'ssl.keystore.type': 'PEM', 'ssl.keystore.location': key, 'ssl.truststore.type': 'PEM', 'ssl.truststore.location': certificate,
            'sasl.enabled.mechanisms': 'PLAIN', 'sasl.mechanism.inter.broker.protocol': 'PLAIN', 'listener.name.sasl_ssl.plain.sasl.jaas.config': LOGIN,
            'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer', 'super.users': 'User:ANONYMOUS'}


class Cluster(Monitored):
    def __init__(self, home: str) -> None:
        roles = {CONTROLLER: 'controller', **dict.fromkeys(BROKERS, 'broker')}
        # The long session keeps a paused broker the leader.
        properties = {**security(home), 'offsets.topic.num.partitions': 1, 'broker.session.timeout.ms': 60000, 'replica.lag.time.max.ms': 3000,
                      'replica.fetch.max.bytes': 1024, 'log.cleaner.backoff.ms': 100}
        super().__init__(harness.Odradek, os.path.join(home, 'wide'), properties, roles)

    def of_node(self, number: int, properties: dict[str, object]) -> dict[str, object]:
        properties = super().of_node(number, properties)
        if number == CONTROLLER:
            return properties
        listeners = f'{properties["listeners"]},SASL_SSL://127.0.0.1:{harness.free_ports(1)[0]}'
        return {**properties, 'listeners': listeners, 'advertised.listeners': listeners, 'inter.broker.listener.name': 'SASL_SSL'}

    def run(self, command: str, *arguments: str, text: str = '') -> None:
        harness.odradek(*command.split(), *arguments, '--bootstrap-server', self.nodes[COORDINATOR].bootstrap, text=text)

    def produce(self, partition: int, records: int) -> None:
        self.run(f'produce orders --partition {partition}', text=('x' * 2000 + '\n') * records)

    def wait_for(self, wanted: list[float], metric: str, *numbers: int, **labels: str) -> None:
        wait_until(f'{metric} {labels} is {wanted}', lambda: sorted(self.values(metric, *numbers, **labels)), 30, lambda found: found == wanted)

    def wait_for_warning(self, number: int, pattern: str) -> None:
        harness.wait_for_log(self.nodes[number].launched, self.nodes[number].log, 'warning .*' + pattern, 30)


def check_lag_without_replicas(cluster: Cluster) -> None:
    cluster.run('kafka-acls --add --allow-principal User:broker --operation ClusterAction --cluster')
    cluster.run(f'kafka-topics --create --topic __consumer_offsets --replica-assignment {COORDINATOR} --config cleanup.policy=compact')
    cluster.run('kafka-topics --create --topic orders --replica-assignment 2:3,3:2 --config min.insync.replicas=1')
    cluster.produce(0, 10)
    cluster.produce(1, 20)
    cluster.run('kafka-consumer-groups --group billing --topic orders --reset-offsets --to-offset 3 --execute')
    cluster.wait_for([1], UNKNOWN, COORDINATOR)
    cluster.wait_for_warning(COORDINATOR, 'lacks the lag of groups on topic orders')
    cluster.run('kafka-acls --add --allow-principal User:broker --operation Read --topic *')
    cluster.wait_for([7, 17], LAG)
    cluster.wait_for([0], UNKNOWN, COORDINATOR)
    cluster.wait_for([10, 20], 'kafka_topic_partition_current_offset', topic='orders')
    cluster.wait_for([3], 'kafka_controller_kafkacontroller_globalpartitioncount', CONTROLLER)


def check_leader_that_hangs(cluster: Cluster) -> None:
    os.kill(cluster.nodes[3].pids[0], signal.SIGSTOP)
    try:
        cluster.produce(0, 1)
        cluster.wait_for([8], LAG, COORDINATOR)
        cluster.wait_for([1], UNKNOWN, COORDINATOR)
        cluster.wait_for_warning(2, 'broker 3 has left the in-sync replicas of orders-0: it has not fetched')
    finally:
        os.kill(cluster.nodes[3].pids[0], signal.SIGCONT)
    cluster.wait_for([8, 17], LAG)


def check_move(cluster: Cluster) -> None:
    """A throttle keeps the coordinator's new replica behind."""
    plan = Path(cluster.home, 'move.json')
    plan.write_text('{"version": 1, "partitions": [{"topic": "orders", "partition": 0, "replicas": [1, 3]}]}')
    for _ in range(4):
        cluster.produce(0, 1)
    move = 'kafka-reassign-partitions --execute --additional --reassignment-json-file'
    cluster.run(move, str(plan), '--throttle', '1')
    cluster.wait_for([1], 'kafka_server_replicamanager_reassigningpartitions', 2)
    cluster.wait_for([0, 0, 0], 'kafka_server_replicamanager_underreplicatedpartitions')
    cluster.wait_for([12, 17], LAG)
    cluster.wait_for([1], 'kafka_server_replicamanager_reassigningpartitions', 2)
    cluster.run(move, str(plan), '--throttle', '100000000')
    cluster.wait_for([], 'kafka_log_log_size', 2, topic='orders', partition='0')
    cluster.wait_for([12, 17], LAG)
    cluster.wait_for([15], 'kafka_server_brokertopicmetrics_messagesin_total', 2, topic='orders')


def check_disks_and_cleaner(cluster: Cluster) -> None:
    cluster.run('kafka-topics --create --topic prices --replica-assignment 2 --config cleanup.policy=compact --config max.compaction.lag.ms=100')
    cluster.run('kafka-console-producer --topic prices --property parse.key=true', text='tea\t1\ntea\t2\n')
    wait_until('a compaction', lambda: sum(cluster.values('odradek_cleaner_compactions_total', 2)) > 0, 30)
    for number, node in cluster.nodes.items():
        disk = os.statvfs(node.data)
        cluster.wait_for([disk.f_blocks * disk.f_frsize], 'odradek_log_directory_size_bytes', number, logdirectory=node.data)
        expect(sum(cluster.values('kafka_log_logflushstats_logflushrateandtimems_sum', number)) > 0, f'node {number} has timed no sync')


def check_wide_cluster(home: str, pages: list[str]) -> None:
    """Adds the page of a broker with a disk to `pages`."""
    cluster = Cluster(home)
    cluster.start()
    pages.append(cluster.page(COORDINATOR))
    cluster.wait_for([3], 'kafka_controller_kafkacontroller_activebrokercount', COORDINATOR)
    check_lag_without_replicas(cluster)
    check_leader_that_hangs(cluster)
    check_move(cluster)
    check_disks_and_cleaner(cluster)
    expect(cluster.stop(), 'a node did not stop cleanly')
