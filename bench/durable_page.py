"""The table that `./dev bench durable` prints."""
from collections.abc import Sequence

from durable_results import CONTESTANTS, Case, Results, Row, key_of

# The title and the decimal places of each figure.
FIGURES = {
    'p50_ms': ('median latency (ms)', 1), 'p99_ms': ('p99 latency (ms)', 1), 'broker_cores': ('CPU of the brokers (cores)', 2),
    'machine_cores': ('CPU of the machine (cores)', 2), 'p99_alone_ms': ('p99 without the reader (ms)', 1), 'records_per_s': ('records/s', 0),
}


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
