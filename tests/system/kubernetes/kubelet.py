"""Stands in for the scheduler, the kubelet and the cluster's DNS. Kubernetes' controllers decide which pods exist and when they go."""
import datetime
import threading
from collections.abc import Callable

import harness
from control_plane import NAMESPACE, ControlPlane, Object
from network import GATEWAY, NameServer
from pod import DOMAIN, Pod

PODS = f'/api/v1/namespaces/{NAMESPACE}/pods'
NODE = 'machine'
TURN_SECONDS = 0.25


class Kubelet:
    def __init__(self, api: ControlPlane, home: str, image: str) -> None:
        self.api, self.home, self.image, self.names = api, home, image, NameServer()
        self.pods: dict[str, Pod] = {}  # that run, by name
        self.errors: list[Exception] = []
        self._wanted: dict[str, Object] = {}  # as the API server has them, by uid
        self._threads: list[threading.Thread] = []
        self._closing = threading.Event()
        with open(f'{home}/resolv.conf', 'w') as file:
            file.write(f'nameserver {GATEWAY}\nsearch {DOMAIN} svc.cluster.local cluster.local\noptions ndots:5\n')
        api.call('POST', '/api/v1/nodes', {'metadata': {'name': NODE}})
        self._spawn(self._watch)

    def ready_pods(self) -> dict[str, str]:
        """The address of each pod that is ready. Raises the first error of a thread."""
        if self.errors:
            raise harness.BrokerError(repr(self.errors[0]))
        return {name: pod.sandbox.address for name, pod in list(self.pods.items()) if pod.is_ready}

    def close(self) -> None:
        self._closing.set()
        for thread in self._threads:
            thread.join()

    def _spawn(self, work: Callable[..., None], *arguments: object) -> None:
        def guarded() -> None:
            try:
                work(*arguments)
            except Exception as error:
                self.errors.append(error)
        thread = threading.Thread(target=guarded)
        self._threads.append(thread)
        thread.start()

    def _watch(self) -> None:
        while not self._closing.wait(TURN_SECONDS):
            known, self._wanted = self._wanted, {pod['metadata']['uid']: pod for pod in self.api.call('GET', PODS)['items']}
            for uid in self._wanted.keys() - known.keys():
                self._spawn(self._run, self._wanted[uid])
            self._publish_names()

    def _publish_names(self) -> None:
        """There is no kube-proxy, so the name of each service has the addresses of its endpoints."""
        records: dict[str, list[str]] = {}
        for each in self.api.call('GET', f'/apis/discovery.k8s.io/v1/namespaces/{NAMESPACE}/endpointslices')['items']:
            service = f'{each["metadata"]["labels"]["kubernetes.io/service-name"]}.{DOMAIN}'
            for endpoint in each['endpoints'] or []:
                if endpoint['conditions']['ready']:
                    records.setdefault(service, []).extend(endpoint['addresses'])
                    if 'hostname' in endpoint:
                        records[f'{endpoint["hostname"]}.{service}'] = endpoint['addresses']
        self.names.records = records

    def _run(self, wanted: Object) -> None:
        name, uid = wanted['metadata']['name'], wanted['metadata']['uid']
        self.api.call('POST', f'{PODS}/{name}/binding', {'metadata': {'name': name}, 'target': {'kind': 'Node', 'name': NODE}})
        pod = self.pods[name] = Pod(wanted, self.home, self.image)
        grace_seconds = None
        try:
            self._report(pod)
            pod.start()
            while grace_seconds is None and not self._closing.wait(TURN_SECONDS):
                was_ready = pod.is_ready
                pod.probe()
                if pod.is_ready != was_ready:
                    self._report(pod)
                grace_seconds = self._wanted[uid]['metadata'].get('deletionGracePeriodSeconds')
        finally:
            del self.pods[name]
            # The shortest period that leaves the pod in the API stands for a crash.
            is_crash = grace_seconds is None or grace_seconds <= 1
            code = pod.stop(0 if grace_seconds is None or is_crash else grace_seconds)
        if code != 0 and not is_crash:
            raise harness.BrokerError(f'{name} has stopped with {code}; see {pod.log}')
        if grace_seconds is not None:
            self.api.call('DELETE', f'{PODS}/{name}', {'gracePeriodSeconds': 0, 'preconditions': {'uid': uid}})

    def _report(self, pod: Pod) -> None:
        now = datetime.datetime.now(datetime.timezone.utc)
        state = 'ready' if pod.is_ready else f'not ready: {pod.probes["readiness"].reason or "new"}'
        print(f'  {now:%X} {pod.name} at {pod.sandbox.address} is {state}\n', end='', flush=True)  # one write, because threads share the output
        ready = {'type': 'Ready', 'status': str(pod.is_ready), 'lastTransitionTime': f'{now:%Y-%m-%dT%H:%M:%SZ}'}
        self.api.call('PATCH', f'{PODS}/{pod.name}/status',
                      {'status': {'phase': 'Running', 'podIP': pod.sandbox.address, 'podIPs': [{'ip': pod.sandbox.address}], 'conditions': [ready]}})
