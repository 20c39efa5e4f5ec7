"""Real clients push their metrics (KIP-714), and /metrics shows them in a form that promtool accepts."""
import re
import subprocess
from collections.abc import Callable
from typing import NamedTuple

import harness
from confluent_kafka import Consumer, Producer
from harness import expect, odradek, run_program, wait_until

SECONDS = 30
RECORDS = 300


class Broker(NamedTuple):
    bootstrap: str
    page: Callable[[], str]
    promtool: str

    def wait_for(self, *patterns: str, meanwhile: Callable[[], object] = lambda: None) -> str:
        """Returns a page, once each pattern begins a line."""
        def missing() -> list[str]:
            meanwhile()
            page = self.page()
            return [pattern for pattern in patterns if not re.search('^' + pattern, page, re.MULTILINE)]
        wait_until('/metrics lacks nothing', missing, SECONDS, lambda found: not found)
        return self.page()

    def check_format(self, page: str) -> None:
        """promtool ends with 1 if the page does not parse, and with 3 if it only has advice. The units in the names are the clients' choice."""
        done = run_program(self.promtool, 'check', 'metrics', text=page, code=None)
        findings = [line for line in done.stderr.splitlines() if not (line.startswith('kafka_client_') and 'unit' in line)]
        expect(done.returncode in (0, 3) and not findings, f'promtool: {findings}')


def check_librdkafka(broker: Broker) -> None:
    configs = ('kafka-configs', '--bootstrap-server', broker.bootstrap, '--entity-type', 'client-metrics')
    odradek(*configs, '--alter', '--entity-name', 'apps', '--add-config', 'metrics=*,interval.ms=100,match=[client_id=app.*,client_software_name=confluent.*]')
    # A client that connects before the broker has the subscription would not push.
    wait_until('the subscription', lambda: 'apps' in odradek(*configs, '--describe').stdout, SECONDS)
    common = {'bootstrap.servers': broker.bootstrap, 'log_level': 4}
    producers = [Producer({**common, 'client.id': name}) for name in ('app "one"', 'unmatched')]
    consumer = Consumer({**common, 'client.id': 'app-reader', 'group.id': 'watched'})
    consumer.subscribe(['tweets'])

    def work() -> None:
        for producer in producers:
            producer.produce('tweets', b'watched')
            producer.flush(SECONDS)
        consumer.poll(0.05)

    page = broker.wait_for(r'kafka_client_producer_connection_creation_total\{client_id="app \\"one\\"",client_instance_id="[-\w]{22}"\} \d',
                           r'kafka_client_producer_node_request_latency_max\{.*node_id="1"\} ',
                           r'kafka_client_consumer_coordinator_assigned_partitions\{client_id="app-reader".*\} 2',
                           r'odradek_telemetry_client_info\{client_id="app-reader",.*client_source_address="127.0.0.1",group_id="watched"',
                           meanwhile=work)
    consumer.close()
    broker.check_format(page)
    if unwanted := re.findall(r'.*client_id="unmatched".*|odradek_telemetry_dropped_points_total\S* [1-9].*', page):
        raise harness.BrokerError(f'/metrics has {unwanted}')


def check_java(broker: Broker) -> None:
    """The deltas add up to the records that were sent."""
    run_program(*harness.apache_java('org.apache.kafka.tools.ClientMetricsCommand', '--bootstrap-server', broker.bootstrap, '--alter', '--name', 'java',
                                     '--metrics', 'org.apache.kafka.producer.', '--interval', 200, '--match', 'client_software_name=apache-kafka-java'))
    producer = subprocess.Popen(harness.apache_java('org.apache.kafka.tools.ConsoleProducer', '--bootstrap-server', broker.bootstrap,
                                                    '--topic', 'tweets', '--command-property', 'enable.metrics.push=true'),
                                stdin=subprocess.PIPE, stdout=subprocess.DEVNULL, text=True, start_new_session=True)
    harness.STARTED.append(producer)
    assert producer.stdin
    for total in (RECORDS, 2 * RECORDS):
        producer.stdin.write('tweet\n' * RECORDS)
        producer.stdin.flush()
        page = broker.wait_for(rf'kafka_client_producer_topic_record_send_total\{{client_id="console-producer",.*topic="tweets"\}} {total}$')
    producer.stdin.close()
    producer.wait(SECONDS)
    broker.check_format(page)
