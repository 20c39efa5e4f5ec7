"""The tables of `./dev bench durable`: for the terminal, and for docs/reference/performance.md."""
import os
from collections.abc import Sequence

import page
from durable_results import CONTESTANTS, Case, Results, Row, key_of

BEGIN, END = '<!-- figures: written by ./dev bench durable --write-doc -->', '<!-- end of durable figures -->'
# The title and the decimal places of each figure.
FIGURES = {
    'p50_ms': ('median latency (ms)', 1), 'p99_ms': ('p99 latency (ms)', 1), 'broker_cores': ('CPU of the brokers (cores)', 2),
    'machine_cores': ('CPU of the machine (cores)', 2), 'p99_alone_ms': ('p99 without the reader (ms)', 1), 'records_per_s': ('records/s', 0),
}
DOC_CONTESTANTS = ('fsync', 'apache')
# The table of `./dev bench --write-doc` has this one.
SHOWN_ELSEWHERE = Case('librdkafka', 1, 1000, 'plain')


def number(figure: str, value: float) -> str:
    return f'{value:,.{FIGURES[figure][1]}f}'


def markdown(header: Sequence[str], lines: Sequence[Sequence[str]]) -> str:
    widths = [max(map(len, column)) for column in zip(header, *lines, strict=True)]
    return '\n'.join('| ' + ' | '.join(cell.ljust(width) for cell, width in zip(line, widths, strict=True)) + ' |'
                     for line in (header, ['-' * width for width in widths], *lines))


def terminal_table(results: Results, rows: Sequence[Row], began: str) -> str:
    """A star marks the values that an invocation other than that of `began` has saved."""
    names = [name for name in CONTESTANTS if any(name in row.values for row in rows)]

    def cell(row: Row, name: str) -> str:
        if name not in row.values:
            return ''
        return number(row.figure, row.values[name]) + ('' if results[key_of(row.case, row.measure, name)].began == began else '*')
    return markdown([*Case._fields, 'measure', 'figure', *names],
                    [[*map(str, row.case), row.measure, FIGURES[row.figure][0], *(cell(row, name) for name in names)] for row in rows])


def for_doc(results: Results) -> Results:
    return {key: result for key, result in results.items() if key.contestant in DOC_CONTESTANTS and key.measure == 'speed'
            and (key.case.client, key.case.disk) == ('librdkafka', 'plain') and key.case != SHOWN_ELSEWHERE}


def doc_table(results: Results) -> str:
    programs = ' and '.join(sorted({result.program for result in results.values()}, reverse=True))
    runs = '; '.join(sorted({f'on {result.began[:10]}: {result.machine}' for result in results.values()}))

    def cells(case: Case) -> list[str]:
        sides = [results.get(key_of(case, 'speed', name)) for name in DOC_CONTESTANTS]
        return [str(case.nodes), f'{case.partitions:,}', *(number('records_per_s', side.median('records_per_s')) if side else page.NOT_RUN for side in sides)]
    lines = [cells(case) for case in sorted({key.case for key in results})]
    return f'{programs}, {runs}.\n\n' + page.table(['nodes', 'partitions', 'Odradek', 'Apache Kafka'], '|--:|--:|--:|--:|', lines)


def write(root: str, results: Results) -> None:
    page.replace_between(os.path.join(root, page.PATH), BEGIN, END, doc_table(results))
