"""check_kubernetes.py IMAGE [validate]: applies examples/kubernetes, and takes its pods through what they meet in a cluster.

Each story builds on those before it, so the first failure ends the run. The closing line is `N passed, N failed`.
"""
import os
import re
import shutil
import signal
import subprocess
import sys

import harness
import network
from control_plane import NAMESPACE, ApiError, ControlPlane, wait_until
from kubelet import PODS, Kubelet

HOME = os.path.join(harness.ROOT, 'build', 'compat', 'kubernetes')
MANIFESTS = os.path.join(harness.ROOT, 'examples', 'kubernetes')
CLIENT = os.path.join(os.path.dirname(os.path.abspath(__file__)), 'client.py')


def expect(condition: object, what: str) -> None:
    if not condition:
        raise harness.BrokerError(what)


def start_client(log: str, *arguments: str) -> subprocess.Popen[bytes]:
    """With the pods' name server, in a mount namespace of its own."""
    script = 'mount --bind resolv.conf /etc/resolv.conf && exec "$@"'
    return harness.start_program(['unshare', '--mount', 'sh', '-c', script, 'client', sys.executable, CLIENT, *arguments], log, HOME)


class Stories:
    def __init__(self, api: ControlPlane, image: str) -> None:
        self.api, self.image, self.acknowledged = api, image, '0'
        self._kubelet: Kubelet | None = None

    @property
    def kubelet(self) -> Kubelet:
        self._kubelet = self._kubelet or Kubelet(self.api, HOME, self.image)
        return self._kubelet

    def close(self) -> None:
        if self._kubelet:
            self._kubelet.close()

    def validate(self) -> None:
        """An unknown field is an error, and so is the warning of the pod security level `restricted`."""
        self.api.kubectl('apply', '--validate=strict', '--warnings-as-errors', '-f', MANIFESTS)

    def start(self) -> None:
        self._wait_for_three({})
        wait_until('the bootstrap service has three endpoints', 30, lambda: len(self.kubelet.names.records.get(f'kafka-bootstrap.{NAMESPACE}.svc.cluster.local', [])) == 3)

    def rolling_restart(self) -> None:
        log, before = f'{HOME}/producer.log', self.kubelet.ready_pods()
        producer = start_client(log, 'produce')
        harness.wait_for_log(producer, log, 'producing', 60)
        self.api.kubectl('rollout', 'restart', 'statefulset/kafka')

        def is_done() -> bool:
            ready = self.kubelet.ready_pods()
            expect(len(ready) >= 2, f'only these pods are ready: {ready}')
            return len(ready) == 3 and not ready.items() & before.items()
        wait_until('each pod is ready at a new address', 300, is_done)
        self.api.kubectl('rollout', 'status', 'statefulset/kafka', '--timeout=60s')
        producer.terminate()
        result = re.findall(r'^acknowledged (\d+)(.*)', harness.wait_for_log(producer, log, r'(?m)^acknowledged .*\n', 90), re.M)[0]
        self.acknowledged = result[0]
        print(f'  acknowledged {"".join(result)}')
        self._read_all('after-restart')

    def cut_off(self) -> None:
        """The pod cannot learn that it is fenced."""
        # Until minReadySeconds are over, name servers may keep the other two from reaching each other.
        self.api.kubectl('wait', '--for=jsonpath={.status.availableReplicas}=3', 'statefulset/kafka', '--timeout=120s')
        pod = self.kubelet.pods['kafka-1']
        others = [address for name, address in self.kubelet.ready_pods().items() if name != pod.name]
        pod.sandbox.isolate(others)
        wait_until('the isolated pod is not ready', 30, lambda: pod.name not in self.kubelet.ready_pods())
        expect('503 cut off' in pod.probes['readiness'].reason, f'its probe says: {pod.probes["readiness"].reason}')
        expect(len(self.kubelet.ready_pods()) == 2, 'another pod is not ready either')
        wait_until('the disruption budget protects the other pods', 10, lambda: not self._may_evict('kafka-0'))
        pod.sandbox.isolate(others, 'delete')
        self._wait_for_three({})
        wait_until('the disruption budget allows an eviction again', 10, lambda: self._may_evict('kafka-0'))

    def full_outage(self) -> None:
        before = self.kubelet.ready_pods()
        self.api.kubectl('delete', 'pods', '--all', '--grace-period=1', '--wait=false')
        self._wait_for_three(before)
        self._read_all('after-outage')

    def _wait_for_three(self, old: dict[str, str]) -> None:
        wait_until(f'three pods are ready; see {HOME}', 120, lambda: len(self.kubelet.ready_pods().items() - old.items()) == 3)

    def _read_all(self, name: str) -> None:
        log = f'{HOME}/consumer-{name}.log'
        harness.wait_for_log(start_client(log, 'consume', self.acknowledged), log, '(?m)^complete$', 150)

    def _may_evict(self, name: str) -> bool:
        try:
            self.api.call('POST', f'{PODS}/{name}/eviction?dryRun=All', {'apiVersion': 'policy/v1', 'kind': 'Eviction', 'metadata': {'name': name}})
        except ApiError as error:
            if error.status != 429:
                raise
            return False
        return True


def main() -> int:
    # The containers are not children of this process, so a signal must reach the `finally` below.
    signal.signal(signal.SIGTERM, lambda number, _: sys.exit(128 + number))
    harness.claim(HOME)
    shutil.rmtree(HOME, ignore_errors=True)
    os.makedirs(HOME)
    network.make_bridge()
    api = ControlPlane(HOME)
    api.start()
    stories = Stories(api, sys.argv[1])
    chosen = [stories.validate] if sys.argv[2:] else [stories.validate, stories.start, stories.rolling_restart, stories.cut_off, stories.full_outage]
    passed = 0
    try:
        for story in chosen:
            story()
            passed += 1
            print(f'{story.__name__:16} passed', flush=True)
    except harness.BrokerError as error:
        print(f'{chosen[passed].__name__:16} FAILED  {error}')
    finally:
        stories.close()
    print(f'{passed} passed, {len(chosen) - passed} failed')
    return int(passed < len(chosen))


if __name__ == '__main__':
    harness.run(main)
