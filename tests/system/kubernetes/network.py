"""The pods' network: a bridge in this network namespace, a namespace and a new address for each pod, and a name server."""
import itertools
import socket
import struct
import subprocess
import threading
import time

import harness

PREFIX = '10.244.0'
GATEWAY = f'{PREFIX}.1'
CACHE_SECONDS = 30  # as CoreDNS in a cluster of kubeadm
_hosts = itertools.count(10)


def ip(*commands: str, enter: tuple[str, ...] = ()) -> None:
    subprocess.run([*enter, 'ip', '-batch', '-'], input='\n'.join(commands), text=True, check=True)


def make_bridge() -> None:
    # Without an address of its own, a bridge takes that of a port, and changes it when the port goes.
    ip('link set lo up', 'link add pods address 02:00:00:00:00:01 type bridge', f'address add {GATEWAY}/24 dev pods', 'link set pods up')


class Sandbox:
    """A network namespace on the bridge. It lives as long as its process."""

    def __init__(self, log: str) -> None:
        host = next(_hosts)
        self.address, self.link = f'{PREFIX}.{host}', f'pod{host}'
        self.process = harness.start_program(['unshare', '--net', 'sh', '-c', f'echo {self.link} is made; exec sleep 3600'], log, '/')
        harness.wait_for_log(self.process, log, f'{self.link} is made', 10)
        self.namespace = f'/proc/{self.process.pid}/ns/net'
        ip(f'link add {self.link} type veth peer name eth0 netns {self.process.pid}', f'link set {self.link} master pods up')
        ip('link set lo up', f'address add {self.address}/24 dev eth0', 'link set eth0 up', enter=('nsenter', f'--net={self.namespace}'))

    def isolate(self, others: list[str], action: str = 'add') -> None:
        """Drops the packets to these addresses; 'delete' ends that. Probes still pass, as those of a pod's own machine do."""
        ip(*(f'route {action} blackhole {address}' for address in others), enter=('nsenter', f'--net={self.namespace}'))

    def close(self) -> None:
        harness.end_program(self.process)


class NameServer:
    """Serves the IPv4 addresses of `records`. A response with addresses stays in its cache, however the records change."""

    def __init__(self) -> None:
        self.records: dict[str, list[str]] = {}
        self._cache: dict[str, tuple[float, list[str]]] = {}
        self._socket = socket.socket(type=socket.SOCK_DGRAM)
        self._socket.bind((GATEWAY, 53))
        threading.Thread(target=self._serve, daemon=True).start()

    def _addresses(self, name: str) -> list[str]:
        expiry, addresses = self._cache.get(name, (0, []))
        if not addresses or time.monotonic() > expiry:
            addresses = self.records.get(name, [])
            self._cache[name] = time.monotonic() + CACHE_SECONDS, addresses
        return addresses

    def _serve(self) -> None:
        while True:
            query, client = self._socket.recvfrom(512)
            self._socket.sendto(self._response(query), client)

    def _response(self, query: bytes) -> bytes:
        """RFC 1035, section 4.1."""
        end = query.index(0, 12)
        labels, rest = [], query[12:end]
        while rest:
            labels.append(rest[1:1 + rest[0]].decode())
            rest = rest[1 + rest[0]:]
        addresses = self._addresses('.'.join(labels).lower())
        answers = addresses if query[end + 1:end + 3] == b'\0\1' else []
        flags = 0x8180 if addresses else 0x8183  # NXDOMAIN
        records = (b'\xc0\x0c' + struct.pack('!HHIH', 1, 1, CACHE_SECONDS, 4) + socket.inet_aton(address) for address in answers)
        return query[:2] + struct.pack('!5H', flags, 1, len(answers), 0, 0) + query[12:end + 5] + b''.join(records)
