"""The tables of `./dev bench durable`: for the terminal, docs/performance.md and the README."""
import os
from collections.abc import Mapping, Sequence

from durable_goals import CONTESTANTS, MEASURES, Case, Results, Row, key_of, rows_of

BEGIN, END = '<!-- figures: written by ./dev bench durable --write-doc -->', '<!-- end of durable figures -->'
# The title and the decimal places of each figure.
FIGURES = {
    'p50_ms': ('median latency (ms)', 1), 'p99_ms': ('p99 latency (ms)', 1), 'broker_cores': ('CPU of the brokers (cores)', 2),
    'machine_cores': ('CPU of the machine (cores)', 2), 'p99_beside_reader_ms': ('p99 beside a reader (ms)', 1), 'records_per_s': ('records/s', 0),
}
README_CASE = Case('librdkafka', 1, 100, 'plain')
# A row of the README: its title, nodes, measure and figure, and the format of a value.
README_ROWS = (
    ('defaults (only Odradek syncs): 1 KB records, `acks=all`, 100 partitions', 1, 'speed', 'records_per_s', '{:,.0f} a second'),
    ('the same at 2,000 a second, median latency', 1, 'latency', 'p50_ms', '{:.1f} ms'),
    ('defaults, three nodes on the one machine, three replicas', 3, 'speed', 'records_per_s', '{:,.0f} a second'),
    ('three nodes at 2,000 a second, median latency', 3, 'latency', 'p50_ms', '{:.1f} ms'),
)


def number(figure: str, value: float) -> str:
    return f'{value:,.{FIGURES[figure][1]}f}'


def goal_text(row: Row) -> str:
    return row.goal if row.limit is None else f'{"≥" if row.measure == "speed" else "≤"} {number(row.figure, row.limit)}: {row.goal}'


def markdown(header: Sequence[str], lines: Sequence[Sequence[str]]) -> str:
    widths = [max(map(len, column)) for column in zip(header, *lines)]
    return '\n'.join('| ' + ' | '.join(cell.ljust(width) for cell, width in zip(line, widths)) + ' |'
                     for line in (header, ['-' * width for width in widths], *lines))


def terminal_table(results: Results, rows: Sequence[Row], began: str) -> str:
    """A star marks the values that an invocation other than that of `began` has saved."""
    names = [name for name in CONTESTANTS if any(name in row.values for row in rows)]

    def cell(row: Row, name: str) -> str:
        if name not in row.values:
            return ''
        return number(row.figure, row.values[name]) + ('' if results[key_of(row.case, row.measure, name)].began == began else '*')
    return markdown([*Case._fields, 'figure', *names, 'goal of fsync', ''],
                    [[*map(str, row.case), FIGURES[row.figure][0], *(cell(row, name) for name in names), goal_text(row), row.verdict()] for row in rows])


def doc_tables(results: Results) -> str:
    """One table for each figure. The program of --other is left out."""
    results = {key: result for key, result in results.items() if key.contestant != 'other'}
    cases = sorted({key.case for key in results if key.contestant == 'fsync'})
    rows = [row for case in cases for measure in MEASURES for row in rows_of(results, case, measure) if 'fsync' in row.values]
    sources = sorted({f'{result.began[:10]}: {result.machine}' for result in results.values()})
    rivals = sorted({result.program for key, result in results.items() if key.contestant == 'apache'})
    text = ['Measured on ' + '; '.join(sources + rivals) + '.']
    for figure, (title, _) in FIGURES.items():
        chosen = [row for row in rows if row.figure == figure]
        names = [name for name in CONTESTANTS if any(name in row.values for row in chosen)]
        lines = [[row.case.client, str(row.case.nodes), f'{row.case.partitions:,}', row.case.disk,
                  *(number(figure, row.values[name]) if name in row.values else 'not run' for name in names),
                  goal_text(row), row.verdict().lower()] for row in chosen]
        header = [*Case._fields, *('Apache' if name == 'apache' else f'`{name}`' for name in names), 'goal of `fsync`', 'result']
        if lines:
            alignment = '|---|--:|--:|---|' + '--:|' * len(names) + '---|---|'
            text += ['', f'### Durable writes: {title}', '', f'| {" | ".join(header)} |', alignment, *(f'| {" | ".join(line)} |' for line in lines)]
    return '\n'.join(text)


def readme_rows(results: Results) -> dict[str, str]:
    """The lines of the README's table by their titles, if both brokers were measured. The other rows may be of another release of Apache Kafka."""
    lines = {}
    for title, nodes, measure, figure, form in README_ROWS:
        keys = [key_of(README_CASE._replace(nodes=nodes), measure, name) for name in ('fsync', 'apache')]
        if all(key in results for key in keys):
            ours, theirs = (form.format(results[key].median(figure)) for key in keys)
            lines[title] = f'| {title} | {ours} | {theirs} ({results[keys[1]].program.split()[-1]}) |'
    return lines


def with_rows(readme: str, rows: Mapping[str, str]) -> str:
    """Replaces the rows of these titles in the table under "Figures", or appends them to it."""
    lines = readme.split('\n')
    end = next(at for at in range(lines.index('## Figures'), len(lines)) if lines[at].startswith('|') and not lines[at + 1].startswith('|')) + 1
    for title, line in rows.items():
        at = next((at for at in range(end) if lines[at].startswith(f'| {title} |')), end)
        if at == end:
            lines.insert(end, '')
            end += 1
        lines[at] = line
    return '\n'.join(lines)


def with_tables(page: str, tables: str) -> str:
    return f'{page[:page.index(BEGIN)]}{BEGIN}\n{tables}\n\n{page[page.index(END):]}'


def write(root: str, results: Results) -> None:
    def read(path: str) -> str:
        with open(os.path.join(root, path), encoding='utf-8') as file:
            return file.read()
    pages = {'docs/performance.md': with_tables(read('docs/performance.md'), doc_tables(results)), 'README.md': with_rows(read('README.md'), readme_rows(results))}
    for path, text in pages.items():
        with open(os.path.join(root, path), 'w', encoding='utf-8') as file:
            file.write(text)
