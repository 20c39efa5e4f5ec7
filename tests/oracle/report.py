"""Writes docs/reference/compatibility.md: each API and each test suite beside Apache Kafka.

Written from cmd/api/api_table.cc (what is served), exceptions.py, the counts of a run, and compat/results.tsv.  The counts and Apache's
versions are read back from the page itself when it is checked without a run, so that whatever else is stale shows.
"""
import os
import re
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__)))), 'compat', 'lib'))
import exceptions
import generate_protocols
import harness
import schema
import suite_results
from generate import WEIGHTS

PAGE = os.path.join(schema.ROOT, 'docs', 'reference', 'compatibility.md')
TABLE_ROW = re.compile(r'\{ApiKey::k(\w+), (\d+), (\d+), k(Broker|Controller|Both),')
PAGE_ROW = re.compile(r'\| (\w+) \| \d+ \| [^|]*\| ([^|]*) \| ([\d,]*) \| ([\d,]*) \|')


def read(*path):
    with open(os.path.join(schema.ROOT, *path), encoding='utf-8') as file:
        return file.read()


def served():
    """name -> (first, last) on the listeners of clients, as the table of the sources has it."""
    rows = TABLE_ROW.findall(read('cmd', 'api', 'api_table.cc'))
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
    yield '| exception | where | why |'
    yield '|---|---|---|'
    for name, where, reason in exceptions.TREATED:
        yield '| %s | %s | %s |' % (name, where, reason)
    for rule in exceptions.EXCEPTIONS:
        yield '| %s | %s | %s |' % (rule.name, rule.apis if isinstance(rule.apis, str) else ', '.join(rule.apis), rule.reason)


def folder(name):
    """The folder of a suite, below compat/."""
    return ('suites/' if os.path.isdir(os.path.join(schema.ROOT, 'compat', 'suites', name)) else 'scenarios/') + name


def of(result):
    return '' if result is None else '{:,} of {:,}'.format(result.passed, result.passed + result.failed)


def notes(name):
    """Links to the tests that a suite leaves out, and to what it has found."""
    if os.path.exists(os.path.join(schema.ROOT, 'compat', folder(name), 'skip')):
        count = sum(1 for line in read('compat', folder(name), 'skip').splitlines() if line and not line.startswith('#'))
        if count:
            yield '[%d left out](../../compat/%s/skip)' % (count, folder(name))
    if os.path.exists(os.path.join(schema.ROOT, 'compat', folder(name), 'FINDINGS.md')):
        yield '[findings](../../compat/%s/FINDINGS.md)' % folder(name)


def scores(suite, results):
    """The cells of Odradek and of Apache Kafka, out of the same tests."""
    ours, theirs = results[suite.command, 'odradek'], results.get((suite.command, 'apache'))
    if suite.apache in ('yes', 'no'):
        return of(ours), '-' if suite.apache == 'no' else of(theirs) or 'not run'
    total, _ = suite_results.recorded_by_apache(suite)
    not_run = total - ours.passed - ours.failed
    return '%d of %d%s' % (ours.passed, total, ', %d not run' % not_run if not_run else ''), '%d of %d' % (total, total)


def suite_lines():
    results = suite_results.results()
    yield '| suite | Odradek | Apache |'
    yield '|---|---|---|'
    last = None
    for suite in suite_results.suites():
        if (suite.command, 'odradek') not in results:
            continue
        name = re.sub(r'^(compat/\w+/|\./dev )|/run\.sh', '', suite.command)
        yield '| %s | %s | %s |' % (', '.join(['`%s`' % name, *(notes(suite.suite) if suite.suite != last else ())]), *scores(suite, results))
        last = suite.suite


def recorded_versions(broker):
    return ' or '.join(sorted({result.version for (_, name), result in suite_results.results().items() if name == broker}, reverse=True))


def page(apache, counts, differing):
    lines = [
        '# Compatibility with Apache Kafka', '',
        'Generated: `./dev oracle --write-doc` runs the comparison and writes this page; `./dev oracle --check-doc` fails if the page is out of date.', '',
        '## APIs', '',
        'The versions are those on listeners for clients. Odradek also supports the lower versions of Apache Kafka 3.9, the last release for clients before 2.1.', '',
        '`./dev oracle` sends the same random requests, valid and invalid, to Apache Kafka %s and to Odradek, and compares the responses field by field.' % harness.RELEASE,
        '"Compared" counts the requests of one run, and "differ" those whose responses differ in another way than the exceptions below.',
        'The APIs of consumer, share and streams groups and of client telemetry have a run of their own, `./dev oracle --groups`,',
        'in which members also time out, are fenced and return.', '']
    lines += api_lines(apache, counts, differing)
    lines += ['', '%s requests compared, %d differ.' % ('{:,}'.format(sum(counts.values())), sum(differing.values())), '', '## Exceptions', '',
              'Differences that do not count:', '']
    lines += exception_lines()
    lines += ['', '## Test suites', '',
              'Passed tests, as `./dev check --doc` has recorded them with Odradek %s and Apache Kafka %s.' % tuple(map(recorded_versions, ('odradek', 'apache'))),
              '`-` marks a suite that cannot run on Apache Kafka. [compat/README.md](../../compat/README.md) says what each does, and how to run it.', '',
              'For librdkafka, Sarama and franz-go on three nodes, both columns count only the tests that Apache Kafka passes in the same setup. "Not run" are those',
              'that the recorded run on Odradek did not include.', '']
    lines += suite_lines()
    return '\n'.join(lines) + '\n'


def write(apache, counts, differing):
    with open(PAGE, 'w', encoding='utf-8') as file:
        file.write(page(apache, counts, differing))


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
