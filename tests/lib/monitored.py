"""A cluster of Odradek whose nodes have HTTP ports, and what their /metrics say."""
import re
import urllib.request

import harness

Sample = tuple[dict[str, str], float]


def parse(page: str) -> dict[str, list[Sample]]:
    """The samples of each metric."""
    samples: dict[str, list[Sample]] = {}
    for name, labels, value in re.findall(r'^(\w+)(?:\{(.*)\})? (\S+)$', page, re.M):
        samples.setdefault(name, []).append((dict(re.findall(r'(\w+)="((?:[^"\\]|\\.)*)"', labels)), float(value)))
    return samples


class Monitored(harness.Cluster):
    def of_node(self, number: int, properties: dict[str, object]) -> dict[str, object]:
        return {**properties, 'odradek.http.listener': f'127.0.0.1:{harness.free_ports(1)[0]}'}

    def page(self, number: int) -> str:
        """Within Prometheus' default timeout."""
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with opener.open(f'http://{self.nodes[number].properties["odradek.http.listener"]}/metrics', timeout=10) as response:
            return response.read().decode()

    def values(self, metric: str, *numbers: int, **labels: str) -> list[float]:
        """Of these nodes, or of all brokers."""
        return [value for number in numbers or self.brokers for found, value in parse(self.page(number)).get(metric, []) if labels.items() <= found.items()]
