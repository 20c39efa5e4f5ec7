"""Kubernetes' API server and controllers, on the loopback of this network namespace."""
import http.client
import json
import os
import secrets
import ssl
import subprocess
from collections.abc import Callable
from typing import Any

import harness
from network import GATEWAY
from waiting import poll

Object = dict[str, Any]
NAMESPACE = 'shop'
PORT = 6443
CONTROLLERS = 'statefulset,endpointslice,disruption,serviceaccount'


class ApiError(harness.BrokerError):
    def __init__(self, status: int, text: str) -> None:
        super().__init__(text)
        self.status = status


def wait_until(what: str, seconds: float, condition: Callable[[], object]) -> None:
    if not poll(condition, seconds, 0.2):
        raise harness.BrokerError(f'not within {seconds} s: {what}')


class ControlPlane:
    def __init__(self, home: str) -> None:
        self.home, self.token = home, secrets.token_hex()
        self.certificate, self.config = f'{home}/certificates/apiserver.crt', f'{home}/kubeconfig'

    def start(self) -> None:
        key, tokens = f'{self.home}/accounts.key', f'{self.home}/tokens.csv'
        subprocess.run(['openssl', 'genrsa', '-out', key, '2048'], check=True, capture_output=True)
        with open(tokens, 'w') as file:
            file.write(f'{self.token},admin,admin,system:masters\n')
        with open(self.config, 'w') as file:
            json.dump({'apiVersion': 'v1', 'kind': 'Config', 'current-context': 'test',
                       'clusters': [{'name': 'test', 'cluster': {'server': f'https://127.0.0.1:{PORT}', 'certificate-authority': self.certificate}}],
                       'users': [{'name': 'admin', 'user': {'token': self.token}}],
                       'contexts': [{'name': 'test', 'context': {'cluster': 'test', 'user': 'admin', 'namespace': NAMESPACE}}]}, file)
        self._start('etcd', f'--data-dir={self.home}/etcd')
        self._start('kube-apiserver', '--etcd-servers=http://127.0.0.1:2379', '--bind-address=127.0.0.1', f'--secure-port={PORT}',
                    f'--advertise-address={GATEWAY}', '--endpoint-reconciler-type=none', '--service-cluster-ip-range=10.96.0.0/24',
                    f'--cert-dir={os.path.dirname(self.certificate)}', f'--token-auth-file={tokens}', '--authorization-mode=RBAC',
                    '--service-account-issuer=https://kubernetes.default.svc', f'--service-account-key-file={key}', f'--service-account-signing-key-file={key}')
        wait_until(f'the API server is ready; see {self.home}/kube-apiserver.log', 120, self._is_ready)
        self._start('kube-controller-manager', f'--kubeconfig={self.config}', f'--controllers={CONTROLLERS}', '--leader-elect=false', '--secure-port=0')
        labels = {f'pod-security.kubernetes.io/{mode}': 'restricted' for mode in ('enforce', 'warn')}
        self.call('POST', '/api/v1/namespaces', {'metadata': {'name': NAMESPACE, 'labels': labels}})

    def call(self, method: str, path: str, body: Object | None = None) -> Object:
        return json.loads(self._send(method, path, body))

    def kubectl(self, *arguments: str) -> str:
        done = subprocess.run(['kubectl', f'--kubeconfig={self.config}', f'--cache-dir={self.home}/cache', *arguments], capture_output=True, text=True, timeout=600)
        if done.returncode:
            raise harness.BrokerError(f'kubectl {" ".join(arguments)}: {done.stderr.strip()}')
        return done.stdout

    def _start(self, *command: str) -> None:
        harness.start_program(command, f'{self.home}/{command[0]}.log', self.home)

    def _is_ready(self) -> bool:
        try:
            return self._send('GET', '/readyz', None) == b'ok'
        except (OSError, ApiError):
            return False

    def _send(self, method: str, path: str, body: Object | None) -> bytes:
        connection = http.client.HTTPSConnection('127.0.0.1', PORT, timeout=30, context=ssl.create_default_context(cafile=self.certificate))
        kind = 'application/merge-patch+json' if method == 'PATCH' else 'application/json'
        try:
            connection.request(method, path, json.dumps(body) if body else None, {'Authorization': f'Bearer {self.token}', 'Content-Type': kind})
            response = connection.getresponse()
            text = response.read()
        finally:
            connection.close()
        if response.status >= 300:
            raise ApiError(response.status, f'{method} {path}: {response.status} {text.decode()}')
        return text
