"""The results of earlier runs, from which a run resumes."""
from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path
from typing import NamedTuple

from check_runner import PASSED
from check_table import Check, data_lines, without_short_forms

HEADER = '# Written by ./dev check, in the order of the runs.\n# check\tversion\tcommit\tseconds\tresult\n'


class Row(NamedTuple):
    name: str
    version: str
    commit: str
    seconds: str
    result: str


class Record:
    """The results of one version. A failure stays in the record when the check passes later."""

    def __init__(self, path: Path, version: str, commit: str) -> None:
        self.path, self.version, self.commit = path, version, commit
        rows = [Row(*line.split('\t')) for line in data_lines(path)] if path.exists() else []
        self.rows = [row for row in rows if row.version == version]

    def save(self) -> None:
        self.path.write_text(HEADER + ''.join('\t'.join(row) + '\n' for row in self.rows), encoding='utf-8')

    def add(self, check: Check, seconds: float, result: str) -> None:
        self.rows.append(Row(check.name, self.version, self.commit, f'{seconds:.0f}', result))
        self.save()

    def forget(self, checks: Sequence[Check]) -> None:
        names = {check.name for check in checks}
        self.rows = [row for row in self.rows if row.name not in names]
        self.save()

    def last(self, check: Check) -> Row | None:
        """The result of a long form also counts for its short form."""
        return next((row for row in reversed(self.rows) if row.name in (check.name, check.long_name)), None)

    def pending(self, checks: Sequence[Check], on_this_commit: Sequence[Check] = ()) -> list[Check]:
        """Those of `checks` that have not passed. For `on_this_commit`, a result of another commit does not count."""
        def has_passed(check: Check) -> bool:
            row = self.last(check)
            return row is not None and row.result == PASSED and (row.commit == self.commit or check not in on_this_commit)
        return without_short_forms([check for check in checks if not has_passed(check)])
