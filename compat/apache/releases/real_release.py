"""A broker or a cluster of any release of Apache Kafka, from Maven Central. Releases before 3.3 get a ZooKeeper."""
import os
import socket
import subprocess
from collections.abc import Mapping

import facts
import harness


class RealRelease(harness.Node):
    """A real broker of this version. It starts its own ZooKeeper if it needs one and the properties name none."""
    name = 'apache'

    def __init__(self, version: str, home: str, properties: harness.Properties) -> None:
        super().__init__(home, properties)
        coordinates = [f'org.apache.kafka:{facts.artifact(version)}:{version}', 'org.slf4j:slf4j-simple:1.7.36']
        if version.startswith('0.'):
            coordinates.append('javax.xml.bind:jaxb-api:2.3.1')  # part of the JDK up to 8
        self.jars = subprocess.run([os.path.join(facts.ROOT, 'tests', 'lib', 'jars.sh'), 'kafka-broker-' + version, *coordinates],
                                   check=True, stdout=subprocess.PIPE, text=True, timeout=600).stdout.strip()
        self.zookeeper: subprocess.Popen[bytes] | None = None
        if facts.has_zookeeper(version):
            self.configure({'process.roles': None, 'node.id': None, 'controller.quorum.voters': None, 'controller.listener.names': None,
                            'broker.id': self.properties['node.id'], 'listeners': f'PLAINTEXT://{self.bootstrap}',
                            'zookeeper.connect': self.properties.get('zookeeper.connect') or self.start_zookeeper()})
        else:
            self.format_options = ()

    @classmethod
    def prepare(cls) -> None:
        """Each object fetches its own jars."""

    def java(self, *arguments: str) -> list[str]:
        return [*harness.QUICK_JVM, '-Xmx512m', '-Dorg.slf4j.simpleLogger.defaultLogLevel=warn', '-cp', self.jars + '/*', *arguments]

    def command(self) -> list[str]:
        return self.java('kafka.Kafka', self.config)

    def storage_tool(self) -> list[str]:
        return self.java('kafka.tools.StorageTool')

    def start_zookeeper(self) -> str:
        """Returns its address."""
        [port], config = harness.free_ports(1), os.path.join(self.home, 'zookeeper.properties')
        with open(config, 'w') as file:
            file.write(f'dataDir={self.home}/zookeeper\nclientPortAddress=127.0.0.1\nclientPort={port}\nadmin.enableServer=false\nforceSync=no\n')
        self.zookeeper = harness.start_program(self.java('-Dzookeeper.jmx.log4j.disable=true', 'org.apache.zookeeper.server.ZooKeeperServerMain', config),
                                               os.path.join(self.home, 'zookeeper.log'), self.home)
        self.process = self.zookeeper  # connect() fails as soon as it has ended
        self.connect(lambda _: socket.create_connection(('127.0.0.1', port), 1), 0.05).close()
        self.process = None
        return f'127.0.0.1:{port}'

    def stop(self) -> bool:
        """Its data is not used again, so it need not shut down."""
        self.kill()
        return True

    def kill(self) -> None:
        super().kill()
        if self.zookeeper:
            harness.end_program(self.zookeeper)


class RealCluster(harness.Cluster):
    """Real nodes of this version. With ZooKeeper each of them is a broker, and all share the ZooKeeper of the first."""

    def __init__(self, version: str, home: str, properties: harness.Properties, roles: Mapping[int, str]) -> None:
        class Member(RealRelease):
            def __init__(self, home: str, properties: harness.Properties) -> None:
                super().__init__(version, home, properties)

        super().__init__(Member, home, properties, roles)
        if facts.has_zookeeper(version):
            for node in self.nodes.values():
                node.format_options = None

    def of_node(self, number: int, properties: dict[str, object]) -> dict[str, object]:
        first = next(iter(self.nodes.values()), None)
        return {**properties, 'zookeeper.connect': first and first.properties.get('zookeeper.connect')}
