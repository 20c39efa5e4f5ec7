"""Several nodes that form one cluster."""
import concurrent.futures
import os
import subprocess
from collections.abc import Callable, Mapping, Sequence
from types import MappingProxyType
from typing import Literal, NamedTuple, TypeVar

from .nodes import Apache, Node, Odradek, Properties
from .processes import free_ports, start_program, wait_for_log

BOTH = 'broker,controller'
THREE_NODES = MappingProxyType(dict.fromkeys((1, 2, 3), BOTH))
DIRECTORY_IDS = ('JEXY6aqzQY-32P5TStzaFg', 'MvDxzVmcRsaTz33bUuRU6A', '07R5amHmR32VDA6jHkGbTA')
REPLICATED = {
    'default.replication.factor': 3, 'min.insync.replicas': 2, 'offsets.topic.replication.factor': 3, 'transaction.state.log.replication.factor': 3,
    'transaction.state.log.min.isr': 2, 'share.coordinator.state.topic.replication.factor': 3, 'share.coordinator.state.topic.min.isr': 2,
    'replica.selector.class': 'org.apache.kafka.common.replica.RackAwareReplicaSelector',
}

# How the voters are named:
#   static   controller.quorum.voters
#   initial  --initial-controllers (KIP-853)
#   added    the first controller is formatted with --standalone, and the test adds the others
#   joining  the same, but the others add themselves (KIP-1186)
Quorum = Literal['static', 'initial', 'added', 'joining']
Result = TypeVar('Result')


class Address(NamedTuple):
    """HOST:PORT of a node's two listeners, and the command that enters its network namespace."""
    broker: str
    controller: str
    wrapper: Sequence[str] = ()


class Cluster:
    """`roles` has the process.roles of each node id. The nodes listen on free loopback ports, unless `addresses` has one for each.

    It can stand in for a Node: `port` is that of the first node. `ports` has the first port of each node, then all others.
    """

    def __init__(self, kind: type[Node], home: str, properties: Properties = (), roles: Mapping[int, str] = THREE_NODES,
                 quorum: Quorum = 'static', addresses: Sequence[Address] = ()) -> None:
        self.name, self.home = kind.name, home
        self.brokers = [number for number in roles if 'broker' in roles[number]]
        self.controllers = [number for number in roles if 'controller' in roles[number]]
        addresses = addresses or [Address(*(f'127.0.0.1:{port}' for port in free_ports(2))) for _ in roles]
        self.addresses = dict(zip(roles, addresses, strict=True))
        common = {**dict(properties), **self._quorum_properties(quorum)}
        nodes: dict[int, Node] = {}
        self.nodes: Mapping[int, Node] = nodes
        for number, address in self.addresses.items():
            listeners = {'broker': 'PLAINTEXT://' + address.broker, 'controller': 'CONTROLLER://' + address.controller}
            node = nodes[number] = kind(os.path.join(home, str(number)), self.of_node(number, {
                **common, 'node.id': number, 'process.roles': roles[number],
                'listeners': ','.join(listeners[role] for role in roles[number].split(',')),
                'advertised.listeners': listeners['broker'] if number in self.brokers else None}))
            node.format_options, node.wrapper = self._format_options(quorum, number), address.wrapper
            if isinstance(node, Apache):
                node.heap = '384m'  # several JVMs share the machine
        self.bootstrap = ','.join(self.nodes[number].bootstrap for number in self.brokers)
        self.ports = [node.port for node in self.nodes.values()] + [port for node in self.nodes.values() for port in node.ports[1:]]
        self.port = self.ports[0]

    def of_node(self, number: int, properties: dict[str, object]) -> dict[str, object]:
        """A subclass changes the properties of single nodes here."""
        return properties

    @property
    def pids(self) -> list[int]:
        return [pid for node in self.nodes.values() for pid in node.pids]

    @property
    def is_running(self) -> bool:
        return all(node.is_running for node in self.nodes.values())

    def launch(self, *numbers: int) -> None:
        """Formats and starts these nodes, or all, without waiting: a node does not serve before it has a quorum."""
        for number in numbers or self.nodes:
            self.nodes[number].format()
            self.nodes[number].launch()

    def start(self) -> None:
        """Starts the nodes that are not running, and returns when all accept connections."""
        self._at_once(Node.start, [number for number, node in self.nodes.items() if not node.is_running])

    def stop(self, *numbers: int) -> bool:
        """Stops these nodes, or all, and returns whether each ended cleanly. Controllers stop last: a controlled shutdown needs them."""
        chosen = numbers or tuple(self.nodes)
        clean = self._at_once(Node.stop, [number for number in chosen if number not in self.controllers])
        clean += self._at_once(Node.stop, [number for number in chosen if number in self.controllers])
        return all(clean)

    def check_alive(self) -> None:
        for node in self.nodes.values():
            node.check_alive()

    def _at_once(self, action: Callable[[Node], Result], numbers: Sequence[int]) -> list[Result]:
        with concurrent.futures.ThreadPoolExecutor(len(self.nodes)) as pool:
            return list(pool.map(action, [self.nodes[number] for number in numbers]))

    def _voters(self) -> list[str]:
        return [f'{number}@{self.addresses[number].controller}' for number in self.controllers]

    def _quorum_properties(self, quorum: Quorum) -> dict[str, object]:
        if quorum == 'static':
            return {'controller.quorum.voters': ','.join(self._voters())}
        return {'controller.quorum.voters': None,
                'controller.quorum.bootstrap.servers': ','.join(self.addresses[number].controller for number in self.controllers),
                'controller.quorum.auto.join.enable': {'added': 'false', 'joining': 'true'}.get(quorum)}

    def _format_options(self, quorum: Quorum, number: int) -> list[str]:
        if quorum == 'static':
            return []
        if quorum == 'initial' and number in self.controllers:
            return ['--initial-controllers', ','.join(f'{voter}:{DIRECTORY_IDS[index]}' for index, voter in enumerate(self._voters()))]
        return ['--standalone' if number == self.controllers[0] else '--no-initial-controllers']


class Replicated(Cluster):
    """Three nodes in three racks, with three replicas of every partition."""

    def __init__(self, kind: type[Node], home: str, properties: Properties = ()) -> None:
        super().__init__(kind, home, {**REPLICATED, **dict(properties)})

    def of_node(self, number: int, properties: dict[str, object]) -> dict[str, object]:
        return {**properties, 'broker.rack': f'RACK{number}'}


def start_development_cluster(arguments: Sequence[str], log_path: str, cwd: str) -> tuple[subprocess.Popen[bytes], str]:
    """Runs `odradek up` on free ports. Returns its process and the bootstrap servers when it is ready. The log must be new."""
    process = start_program([Odradek.program, 'up', *arguments, '--port', '0'], log_path, cwd)
    text = wait_for_log(process, log_path, 'Cluster started in', seconds=30)
    return process, text.partition('bootstrap.servers=')[2].split()[0]
