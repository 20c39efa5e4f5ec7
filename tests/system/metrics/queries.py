"""The dashboard and the alerts of docs/operate: their queries are valid, and name only metrics and labels that a broker exports."""
import json
import re
from collections.abc import Iterator
from pathlib import Path

import harness
from harness import expect, run_program
from monitored import parse

DASHBOARD = Path(harness.ROOT, 'docs/operate/grafana-dashboard.json')
ALERTS = Path(harness.ROOT, 'docs/operate/prometheus-alerts.yml')
ALERT_TESTS = Path(__file__).with_name('alerts_test.yml')
LABELS_OF_PROMETHEUS = {'instance', 'job'}
GROUPING = r'\b(?:by|without|on) \(([^)]*)\)'


def selectors(query: str) -> Iterator[tuple[str, str]]:
    """Each metric of a query, with the text in its braces."""
    for metric, matchers in re.findall(r'\b([a-z]\w*_\w+)\b(?!\()(?:\{([^}]*)\})?', re.sub(GROUPING + r'|\[[^\]]*\]', '', query)):
        yield metric, matchers


def check_exported(page: str, queries: list[tuple[str, str]]) -> None:
    """Each query comes with the template that shows its labels."""
    samples = parse(page)
    for query, template in queries:
        expect(list(selectors(query)) or query.startswith('up{'), f'no metric was found in {query}')
        shown = re.findall(r'\w+', ' '.join(re.findall(GROUPING, query))) + re.findall(r'\{\{ ?(?:\$labels\.)?(\w+)', template)
        for metric, matchers in selectors(query):
            names = {*shown, *re.findall(r'(\w+)\s*[=!]', matchers)} - LABELS_OF_PROMETHEUS
            values = set(re.findall(r'(\w+)="([^"]+)"', matchers))
            expect(any(names <= labels.keys() and values <= labels.items() for labels, _ in samples.get(metric, [])),
                   f'no {metric} with the labels {sorted(names)} is exported for {query}')


def check_dashboard(page: str, promtool: str, home: str) -> None:
    dashboard = json.loads(DASHBOARD.read_text())
    panels = [(target['expr'], target['legendFormat']) for panel in dashboard['panels'] for target in panel['targets']]
    expect(len(panels) > 20, f'the dashboard has only {len(panels)} queries')
    check_exported(page, panels + [(variable['query'], '') for variable in dashboard['templating']['list'] if variable['type'] == 'query'])
    # promtool parses queries only as rules.
    rules = [{'record': f'panel:{index}', 'expr': query.replace('$__rate_interval', '1m')} for index, (query, _) in enumerate(panels)]
    path = Path(home, 'dashboard-rules.json')
    path.write_text(json.dumps({'groups': [{'name': 'dashboard', 'rules': rules}]}))
    run_program(promtool, 'check', 'rules', path)


def check_alerts(page: str, promtool: str) -> None:
    run_program(promtool, 'check', 'rules', ALERTS)
    run_program(promtool, 'test', 'rules', ALERT_TESTS)
    text = ALERTS.read_text()
    alerts = re.findall(r'- alert: (\w+)\s+expr: (.*?)\n +(?:for|labels):.*?summary: ([^\n]*)', text, re.S)
    expect(len(alerts) == text.count('alert:'), f'each alert in {ALERTS} must begin with expr, and have labels and a summary')
    differing = {name for name, _, _ in alerts} ^ set(re.findall(r'- alertname: (\w+)', ALERT_TESTS.read_text()))
    expect(not differing, f'{sorted(differing)} must have both a rule and a test')
    check_exported(page, [(query, summary) for _, query, summary in alerts])
