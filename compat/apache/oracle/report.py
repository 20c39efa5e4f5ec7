"""Writes docs/reference/compatibility.md: each API and other projects' test suites beside Apache Kafka.

Written from cmd/broker/api/api_table.cc (what is served), exceptions.py, the counts of a run, and compat/results.tsv.  The counts and Apache's
versions are read back from the page itself when it is checked without a run, so that whatever else is stale shows.
"""
import os
import re
import sys

sys.path.insert(0, os.path.join(os.path.abspath(os.path.join(os.path.dirname(__file__), '..', '..', '..')), 'tests', 'lib'))
import exceptions
import generate_protocols
import harness
import schema
import suite_results
import suite_table
from generate import WEIGHTS

PAGE = os.path.join(schema.ROOT, 'docs', 'reference', 'compatibility.md')
TABLE_ROW = re.compile(r'\{ApiKey::k(\w+), (\d+), (\d+), k(Broker|Controller|Both),')
PAGE_ROW = re.compile(r'\| (\w+) \| \d+ \| [^|]*\| ([^|]*) \| ([\d,]*) \| ([\d,]*) \|')


def read(*path):
    with open(os.path.join(schema.ROOT, *path), encoding='utf-8') as file:
        return file.read()


def served():
    """name -> (first, last) on the listeners of clients, as the table of the sources has it."""
    rows = TABLE_ROW.findall(read('cmd', 'broker', 'api', 'api_table.cc'))
    return {name: (int(first), int(last)) for name, first, last, listeners in rows if listeners != 'Controller'}


def shown(versions):
    return '-' if versions is None else '%d' % versions[0] if versions[0] == versions[1] else '%d-%d' % versions


def remembered():
    """What the page says of Apache's versions and of the counts: compared, differing."""
    apache, counts, differing = {}, {}, {}
    if os.path.exists(PAGE):
        for name, versions, count, differs in PAGE_ROW.findall(read('docs', 'reference', 'compatibility.md')):
            if versions != '-':
                first, _, last = versions.partition('-')
                apache[name] = int(first), int(last or first)
            counts[name], differing[name] = int(count.replace(',', '') or 0), int(differs.replace(',', '') or 0)
    return apache, counts, differing


def number(count):
    return '{:,}'.format(count) if count else ''


def api_lines(apache, counts, differing):
    ours = served()
    yield '| API | key | Odradek | Apache %s | compared | differ | exceptions |' % harness.RELEASE
    yield '|---|---|---|---|---|---|---|'
    for api in sorted(schema.APIS.values(), key=lambda api: api.key):
        if api.name not in ours and api.name not in apache:
            continue
        notes = [rule.name for rule in exceptions.EXCEPTIONS if rule.apis != 'all' and api.name in rule.apis]
        if api.name in exceptions.NOT_YET:
            notes.insert(0, 'not compared yet: ' + exceptions.NOT_YET[api.name])
        elif api.name not in ours:
            notes.insert(0, exceptions.UNSERVED.get(api.name, '**not served**'))
        elif api.name in exceptions.UNADVERTISED:
            notes.insert(0, 'advertised only with `odradek.http.listener` and a subscription, by Apache Kafka only with a reporter')
        elif api.name not in WEIGHTS and api.name not in generate_protocols.APIS:
            notes.insert(0, 'not drawn yet')
        yield '| %s | %d | %s | %s | %s | %s | %s |' % (api.name, api.key, shown(ours.get(api.name)), shown(apache.get(api.name)),
                                                     number(counts.get(api.name)), number(differing.get(api.name)), '; '.join(notes))


def exception_lines():
    rules = [(rule.name, rule.apis if isinstance(rule.apis, str) else ', '.join(rule.apis), rule.reason) for rule in exceptions.EXCEPTIONS]
    for name, where, reason in [*exceptions.TREATED, *rules]:
        yield '- **%s** (%s). %s' % (name, 'all APIs' if where == 'all' else where, reason)


def recorded_versions(broker):
    rare = {check.command for check in suite_results.suites() if check.is_rare}  # the table has none of them
    versions = {result.version for (command, name), result in suite_results.results().items() if name == broker and command not in rare}
    return ' or '.join(sorted(versions, reverse=True))


def emulated_releases() -> str:
    """The section as the page has it. compat/apache/release-outcomes writes and checks its numbers."""
    [section] = re.findall(r'^## Emulated releases\n.*?(?=\n\n## )', read('docs', 'reference', 'compatibility.md'), re.MULTILINE | re.DOTALL)
    return section


def page(apache, counts, differing):
    lines = [
        '# Compatibility with Apache Kafka', '',
        'Will your client notice that it talks to Odradek? To find out, `./dev oracle` sends the same random requests, valid and invalid, to Apache Kafka %s and' % harness.RELEASE,
        'to Odradek, and compares the responses field by field. Of the %s requests of the last run, %d got responses that differ in another way than the'
        % ('{:,}'.format(sum(counts.values())), sum(differing.values())),
        '[exceptions](#exceptions) below.', '',
        "This page also has the results of [other projects' test suites](#test-suites), and the [versions of each API](#apis). For what an operator notices, see",
        '[How Odradek differs from Apache Kafka](../differences.md).', '',
        '## Exceptions', '',
        'The comparison allows these differences:', '']
    lines += exception_lines()
    lines += ['', emulated_releases(), '', '## Test suites', '',
              "These are other projects' tests and tools. The table counts the tests that pass, as `./dev check --doc` has recorded them with",
              'Odradek %s and Apache Kafka %s. A test counts once for each setup in which it runs; a test that skips itself does not count.'
              % tuple(map(recorded_versions, ('odradek', 'apache'))), '',
              'For librdkafka, for Sarama, and for franz-go on three nodes, we run and count only the tests that Apache Kafka passes in the same setup.', '']
    lines += suite_table.lines(suite_results.suites(), suite_results.results())
    lines += ['', "[compat/README.md](../../compat/README.md) says how to run these suites.",
              '[compat/results.tsv](../../compat/results.tsv) has the result of each run.', '',
              '## APIs', '',
              'The versions are those on listeners for clients. Odradek also supports the lower versions of Apache Kafka 3.9, the last release for clients before 2.1.', '',
              '"Compared" counts the requests of one run, and "differ" those whose responses differ in another way than the exceptions.',
              'The APIs of consumer, share and streams groups and of client telemetry have a run of their own, `./dev oracle --groups`,',
              'in which members also time out, are fenced and return.', '']
    lines += api_lines(apache, counts, differing)
    lines += ['', '`./dev oracle --write-doc` runs the comparison and writes this page; `./dev oracle --check-doc` fails if the page is out of date.']
    return '\n'.join(lines) + '\n'


def write(apache, counts, differing):
    text = page(apache, counts, differing)  # it reads the page that it replaces
    with open(PAGE, 'w', encoding='utf-8') as file:
        file.write(text)


def write_run(apache, counts, differing, of_groups):
    """A run with --groups renews the rows of its APIs, and a run without it the others."""
    _, all_counts, all_differing = remembered()
    for name in apache:
        if (name in generate_protocols.APIS) == of_groups:
            all_counts[name], all_differing[name] = counts[name], differing[name]
    write(apache, all_counts, all_differing)


def renew():
    """With the counts that the page has."""
    write(*remembered())


def stale():
    """Whether the page is another than what the sources make of it."""
    return not os.path.exists(PAGE) or read('docs', 'reference', 'compatibility.md') != page(*remembered())
