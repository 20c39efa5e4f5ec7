"""The tables of `./dev bench durable`: for the terminal, and for docs/reference/performance.md."""
import os
from collections.abc import Sequence

import page
from durable_results import CONTESTANTS, Case, Result, Results, Row, key_of

BEGIN, END = '<!-- figures: written by ./dev bench durable --write-doc -->', '<!-- end of durable figures -->'
# The title and the decimal places of each figure.
FIGURES = {
    'p50_ms': ('median latency (ms)', 1), 'p99_ms': ('p99 latency (ms)', 1), 'broker_cores': ('CPU of the brokers (cores)', 2),
    'machine_cores': ('CPU of the machine (cores)', 2), 'p99_alone_ms': ('p99 without the reader (ms)', 1), 'records_per_s': ('records/s', 0),
}
DOC_COLUMNS = (('speed', 'records_per_s'), ('latency', 'p50_ms'), ('latency', 'p99_ms'))
DOC_CONTESTANTS = ('fsync', 'apache')
# Of the processors. Beyond it, a latency is mostly the wait for one.
BUSY_SHARE = 0.75


def number(figure: str, value: float) -> str:
    return f'{value:,.{FIGURES[figure][1]}f}'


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
    return markdown([*Case._fields, 'measure', 'figure', *names],
                    [[*map(str, row.case), row.measure, FIGURES[row.figure][0], *(cell(row, name) for name in names)] for row in rows])


def for_doc(results: Results) -> Results:
    return {key: result for key, result in results.items()
            if key.contestant in DOC_CONTESTANTS and key.measure != 'reader' and (key.case.client, key.case.disk) == ('librdkafka', 'plain')}


def doc_cell(sides: Sequence[Result | None], measure: str, figure: str, processors: int) -> str:
    if measure == 'latency' and any(side and side.median('machine_cores') > BUSY_SHARE * processors for side in sides):
        return 'too few processors'
    return ' / '.join(number(figure, side.median(figure)) if side else 'not run' for side in sides)


def doc_table(results: Results, processors: int) -> str:
    programs = ' and '.join(sorted({result.program for result in results.values()}, reverse=True))
    runs = '; '.join(sorted({f'on {result.began[:10]}, runs of {result.seconds:g} s: {result.machine}' for result in results.values()}))
    lines = [f'{programs}, {runs}.', '', 'Each cell has Odradek / Apache.', '',
             f'| nodes | partitions | {" | ".join(FIGURES[figure][0] for _, figure in DOC_COLUMNS)} |', '|--:|--:|' + '--:|' * len(DOC_COLUMNS)]
    for case in sorted({key.case for key in results}):
        cells = [doc_cell([results.get(key_of(case, measure, name)) for name in DOC_CONTESTANTS], measure, figure, processors)
                 for measure, figure in DOC_COLUMNS]
        lines.append(f'| {case.nodes} | {case.partitions:,} | {" | ".join(cells)} |')
    return '\n'.join(lines)


def write(root: str, results: Results) -> None:
    page.replace_between(os.path.join(root, page.PATH), BEGIN, END, doc_table(results, os.cpu_count() or 1))
