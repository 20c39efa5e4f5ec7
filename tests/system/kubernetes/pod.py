"""One pod with one container, which podman runs as the pod's spec says."""
import http.client
import os
import re
import subprocess
import time

import harness
from control_plane import NAMESPACE, Object
from network import Sandbox

DOMAIN = f'{NAMESPACE}.svc.cluster.local'


def field(pod: Object, path: str) -> str:
    if label := re.fullmatch(r"metadata\.labels\['(.*)'\]", path):
        return pod['metadata']['labels'][label[1]]
    return pod['metadata'][path.removeprefix('metadata.')]


def variables(pod: Object, container: Object) -> dict[str, str]:
    found = {'KUBERNETES_SERVICE_HOST': '10.96.0.1', 'KUBERNETES_SERVICE_PORT': '443'}
    for entry in container['env']:
        if 'valueFrom' in entry:
            found[entry['name']] = field(pod, entry['valueFrom']['fieldRef']['fieldPath'])
        else:
            found[entry['name']] = re.sub(r'\$\((\w+)\)', lambda match: found.get(match[1], match[0]), entry.get('value', ''))
    return found


def security_options(spec: Object, container: Object) -> list[str]:
    context = {**spec['securityContext'], **container['securityContext']}
    return [f'--user={context["runAsUser"]}:{context["runAsGroup"]}', f'--group-add={context["fsGroup"]}',
            f'--read-only={context["readOnlyRootFilesystem"]}', '--read-only-tmpfs=false',
            *(f'--cap-drop={name}' for name in context['capabilities']['drop']),
            *([] if context['allowPrivilegeEscalation'] else ['--security-opt=no-new-privileges'])]


class Probe:
    """Counts as the kubelet does. `passes` is None until a threshold is reached."""

    def __init__(self, spec: Object, address: str, ports: dict[str, int]) -> None:
        self.spec, self.address, self.port = spec, address, ports[spec['httpGet']['port']]
        self.passes: bool | None = None
        self.reason = ''
        self._due, self._failures = 0.0, 0

    def run_if_due(self) -> None:
        if time.monotonic() < self._due:
            return
        self._due = time.monotonic() + self.spec['periodSeconds']
        self.reason = self._why_not()
        self._failures = self._failures + 1 if self.reason else 0
        if not self.reason or self._failures >= self.spec['failureThreshold']:
            self.passes = not self.reason

    def _why_not(self) -> str:
        connection = http.client.HTTPConnection(self.address, self.port, timeout=self.spec['timeoutSeconds'])
        try:
            connection.request('GET', self.spec['httpGet']['path'])
            response = connection.getresponse()
            return '' if response.status < 400 else f'{response.status} {response.read().decode().strip()}'
        except OSError as error:
            return repr(error)
        finally:
            connection.close()


class Pod:
    def __init__(self, pod: Object, home: str, image: str) -> None:
        self.pod, self.home, self.image, self.spec = pod, home, image, pod['spec']
        self.name, self.container = pod['metadata']['name'], self.spec['containers'][0]
        self.container_name = f'odradek-kubernetes-{pod["metadata"]["uid"]}'
        self.folder, self.log = f'{home}/{self.container_name}', f'{home}/{self.name}.log'
        os.mkdir(self.folder)
        self.sandbox = Sandbox(self.log)
        self.process: subprocess.Popen[bytes] | None = None
        self.probes = self._make_probes()

    @property
    def is_ready(self) -> bool:
        return bool(self.probes['readiness'].passes)

    def start(self) -> None:
        self.process = harness.start_program(self._command(self.container), self.log, self.home)

    def probe(self) -> None:
        """Raises where the kubelet would restart the container: no story expects that."""
        for kind in ('liveness', 'readiness') if self.probes['startup'].passes else ('startup',):
            self.probes[kind].run_if_due()
            if kind != 'readiness' and self.probes[kind].passes is False:
                raise harness.BrokerError(f'{self.name} has failed its {kind} probe: {self.probes[kind].reason}')
        if self.process is not None and self.process.poll() is not None:
            raise harness.BrokerError(f'{self.name} has ended with {self.process.returncode}; see {self.log}')

    def stop(self, grace_seconds: int) -> int | None:
        """Returns the container's exit code."""
        subprocess.run(['podman', 'stop', '--ignore', f'--time={grace_seconds}', self.container_name], check=True, stdout=subprocess.DEVNULL)
        code = self.process.wait(60) if self.process else None
        self.sandbox.close()
        return code

    def _make_probes(self) -> dict[str, Probe]:
        ports = {port['name']: port['containerPort'] for port in self.container['ports']}
        return {kind: Probe(self.container[kind + 'Probe'], self.sandbox.address, ports) for kind in ('startup', 'liveness', 'readiness')}

    def _command(self, container: Object) -> list[str]:
        host = self.spec['hostname']
        with open(f'{self.folder}/hosts', 'w') as file:
            file.write(f'127.0.0.1 localhost\n{self.sandbox.address} {host}.{self.spec["subdomain"]}.{DOMAIN} {host}\n')
        return ['podman', 'run', '--rm', f'--name={self.container_name}', f'--network=ns:{self.sandbox.namespace}', f'--hostname={host}',
                '--no-healthcheck', '--image-volume=ignore', '--http-proxy=false', '--no-hosts', f'--volume={self.folder}/hosts:/etc/hosts:ro',
                f'--volume={self.home}/resolv.conf:/etc/resolv.conf:ro', *security_options(self.spec, container),
                *(f'--volume={self._volume(mount)}:{mount["mountPath"]}' for mount in container['volumeMounts']),
                *(f'--env={name}={value}' for name, value in variables(self.pod, container).items()),
                self.image, *container.get('command', []), *container.get('args', [])]

    def _volume(self, mount: Object) -> str:
        """An emptyDir, or a claim. That outlives the pod, and has a lost+found that only root may read."""
        volume = next(each for each in self.spec['volumes'] if each['name'] == mount['name'])
        is_claim = 'emptyDir' not in volume
        path = f'{self.home}/{volume["persistentVolumeClaim"]["claimName"]}' if is_claim else f'{self.folder}/{volume["name"]}'
        os.makedirs(path, exist_ok=True)
        if is_claim:
            os.makedirs(f'{path}/lost+found', 0o700, exist_ok=True)
        os.chown(path, 0, self.spec['securityContext']['fsGroup'])
        os.chmod(path, 0o2775)
        return path
