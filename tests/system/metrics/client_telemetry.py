"""Real clients push their metrics (KIP-714), and /metrics shows them in a form that promtool accepts."""
import re
import subprocess
import time
from collections.abc import Callable
from typing import NamedTuple

import harness
from confluent_kafka import Consumer, Producer

SECONDS = 30
RECORDS = 300


def tool(*command: str, text: str | None = None) -> str:
    done = subprocess.run(command, input=text, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=60)
    if done.returncode:
        raise harness.BrokerError(f'{" ".join(command)[-300:]}: {done.stdout[-2000:]}')
    return done.stdout


class Broker(NamedTuple):
    bootstrap: str
    page: Callable[[], str]
    promtool: str

    def wait_for(self, *patterns: str, meanwhile: Callable[[], object] = lambda: time.sleep(0.05)) -> str:
        """The first page on which each pattern begins a line."""
        deadline = time.monotonic() + SECONDS
        while True:
            page = self.page()
            missing = [pattern for pattern in patterns if not re.search('^' + pattern, page, re.MULTILINE)]
            if not missing:
                return page
            if time.monotonic() > deadline:
                raise harness.BrokerError(f'/metrics lacks {missing}')
            meanwhile()

    def wait_for_subscription(self, name: str) -> None:
        """A client that connects before the broker has it would not push."""
        deadline = time.monotonic() + SECONDS
        while name not in tool(harness.Odradek.program, 'kafka-configs', '--bootstrap-server', self.bootstrap, '--describe', '--entity-type', 'client-metrics'):
            if time.monotonic() > deadline:
                raise harness.BrokerError(f'the broker lacks the subscription {name}')
            time.sleep(0.05)

    def check_format(self, page: str) -> None:
        """promtool ends with 1 if the page does not parse, and with 3 if it only has advice. The units in the names are the clients' choice."""
        done = subprocess.run([self.promtool, 'check', 'metrics'], input=page, capture_output=True, text=True, timeout=SECONDS)
        findings = [line for line in done.stderr.splitlines() if not (line.startswith('kafka_client_') and 'unit' in line)]
        if done.returncode not in (0, 3) or findings:
            raise harness.BrokerError(f'promtool: {findings}')


def check_librdkafka(broker: Broker) -> None:
    tool(harness.Odradek.program, 'kafka-configs', '--bootstrap-server', broker.bootstrap, '--alter', '--entity-type', 'client-metrics',
         '--entity-name', 'apps', '--add-config', 'metrics=*,interval.ms=100,match=[client_id=app.*,client_software_name=confluent.*]')
    broker.wait_for_subscription('apps')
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
    tool(*harness.apache_java('org.apache.kafka.tools.ClientMetricsCommand', '--bootstrap-server', broker.bootstrap, '--alter', '--name', 'java',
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
