"""The table of other projects' test suites in docs/reference/compatibility.md: a row for each folder of compat/suites."""
import os
import sys
from typing import NamedTuple

sys.path.insert(0, os.path.join(os.path.abspath(os.path.join(os.path.dirname(__file__), '..', '..', '..')), 'tests', 'lib'))
import suite_results

FOLDER = os.path.join(suite_results.ROOT, 'compat', 'suites')


class Suite(NamedTuple):
    title: str
    setups: str
    changes: str  # all that differs from the project's own way to run it, except the tests in the folder's file `skip`


SUITES = {
    'librdkafka-suite': Suite(
        'librdkafka 2.15.1',
        'one node and three; idempotent producers; the protocol of 0.10.0; a few tests with ACLs, TLS and SASL',
        'Not patched. Quick mode, which skips many subtests, including nearly all for share groups. No local, socket-emulation, manual or known-issue tests. '
        'Timeouts are doubled, and two tests that measure time get up to 3 and 10 attempts.'),
    'kafka-python-suite': Suite(
        'kafka-python 2.0.2 and 3.0.12, integration tests',
        '2.0.2 assuming three Kafka releases; 3.0.12 with SASL and TLS, and on five [emulated releases](releases.md)',
        'A plugin patches the fixture of 2.0.2 to use a running broker, without its SASL tests. '
        "The archive of 3.0.12 lacks a helper, which we take from 2.0.2, and the templates of the brokers' properties, which we wrote."),
    'trivup-suite': Suite(
        'confluent-kafka-python, integration tests',
        'three brokers that trivup starts, as 2.8.0 and 3.9.0 with ZooKeeper and as 3.9.0 with KRaft',
        'Not patched. The tests of 1.7.0 run with the client 2.0.2. Only the producer, consumer and serialization tests run; '
        "those for schemas would start Confluent's registry."),
    'sarama-suite': Suite(
        'Sarama 1.61.1, functional tests',
        'three nodes behind Toxiproxy',
        'Not patched. Three nodes stand in for five, and a script replaces `docker compose`. A test that fails gets a second attempt, alone.'),
    'franz-go-suite': Suite(
        'franz-go 1.22.2, package `kgo`',
        'three nodes; nine of the tests on one node with TLS and SCRAM',
        'Not patched. Only tests that need a broker run, with 20,000 or 5,000 records. On three nodes, a test that fails gets a second attempt, alone.'),
    'system-tests': Suite(
        "Programs of Apache Kafka's system tests",
        'ClientCompatibilityTest, VerifiableProducer and VerifiableConsumer, TransactionalMessageCopier',
        "Not patched. Our script runs the programs and checks their output. Apache Kafka's ducktape tests do not run."),
    'log-compaction': Suite(
        "Apache Kafka's LogCompactionTester",
        'a broker that compacts as often as it can',
        'Not patched. We also check that the log has shrunk.'),
    'dump-log': Suite(
        "Apache Kafka's DumpLogSegments",
        'the files of a topic, of `__consumer_offsets` and of the metadata log',
        'Not patched. The checks of its output are ours.'),
    'apache-tools': Suite(
        "Apache Kafka's command-line tools",
        'topics, groups, configs, quotas, transactions and others',
        'Not patched. The checks of their output are ours.'),
}


def notes(name):
    """Links to the tests that a suite skips, and to what it has found."""
    if skipped := suite_results.rows(os.path.join(FOLDER, name, 'skip')):
        yield f'We [skip {len(skipped)} of the tests](../../compat/suites/{name}/skip).'
    if os.path.exists(os.path.join(FOLDER, name, 'FINDINGS.md')):
        yield f'See the [findings](../../compat/suites/{name}/FINDINGS.md).'


def score(check, broker, results):
    """(passed, total), or None without a result.  With a file of Apache Kafka's results, the total is what Apache Kafka passes."""
    result = results.get((check.command, broker))
    if check.apache in ('yes', 'no'):
        return result and (result.passed, result.passed + result.failed)
    total, _ = suite_results.recorded_by_apache(check)
    return (total, total) if broker == 'apache' else result and (result.passed, total)


def cell(checks, broker, results):
    """The sum over the setups of one suite."""
    scores = [found for check in checks if (found := score(check, broker, results))]
    if not scores:
        return 'not run'
    passed, total = map(sum, zip(*scores, strict=True))
    return f'{passed:,} of {total:,}' + ('; not run in all setups' if len(scores) < len(checks) else '')


def lines(checks, results):
    # The long form of a check includes the tests of the short form.
    names = {check.name for check in checks}
    longest = [check for check in checks if check.long_name not in names]
    yield '| suite | setups | Odradek | Apache Kafka | patched or skipped |'
    yield '|---|---|---|---|---|'
    for name, suite in SUITES.items():
        own = [check for check in longest if check.suite == name]
        yield '| [%s](../../compat/suites/%s) | %s | %s | %s | %s |' % (
            suite.title, name, suite.setups, cell(own, 'odradek', results), cell(own, 'apache', results), ' '.join([suite.changes, *notes(name)]))
