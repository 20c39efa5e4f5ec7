"""Which files and lines of the working tree were written since a commit."""
from __future__ import annotations

import re
import subprocess
from pathlib import Path

HUNK = re.compile(r'^@@ \S+ \+(\d+)(?:,(\d+))? @@', re.M)
RENAMES = ['--find-renames', '-l0', '--name-status']


def git(root: Path, *arguments: str) -> str:
    command = ['git', '-c', 'core.quotePath=false', *arguments]
    return subprocess.run(command, cwd=root, check=True, stdout=subprocess.PIPE, text=True, errors='replace').stdout


def tree_files(root: Path) -> list[str]:
    """The files of the working tree that git does not ignore."""
    listed = git(root, 'ls-files', '--cached', '--others', '--exclude-standard').splitlines()
    return sorted(path for path in set(listed) if (root / path).is_file() and not (root / path).is_symlink())


class Since:
    """The working tree, compared with one commit."""

    def __init__(self, root: Path, commit: str) -> None:
        self.root, self.commit = root, commit
        # From each name that a file of the commit has had to its name in the commit.
        self.origins = {path: path for path in git(root, 'ls-tree', '-r', '--name-only', commit).splitlines()}
        # Commit by commit: one diff over all of them takes a file for new if it has both moved and changed much.
        log = git(root, 'log', '--reverse', '--topo-order', '--diff-merges=first-parent', '--format=parents\t%p', *RENAMES, f'{commit}..HEAD')
        self.follow(log + 'parents\tHEAD\n' + git(root, 'diff', *RENAMES, 'HEAD'))
        self.touched = set(git(root, 'diff', '--name-only', '--no-renames', commit).splitlines())

    def follow(self, log: str) -> None:
        is_merge = False
        for line in log.splitlines():
            status, *fields = line.split('\t')
            if status == 'parents':
                is_merge = ' ' in fields[0]
            elif status.startswith('R') and fields[0] in self.origins:
                self.origins[fields[1]] = self.origins[fields[0]]  # the earlier name stays: another branch may still use it
            elif status[:1] in ('A', 'R') and not is_merge:  # a merge repeats what its branch has done, but misses more moves
                self.origins.pop(fields[-1], None)

    def is_new(self, path: str) -> bool:
        return path not in self.origins

    def written_lines(self, path: str) -> set[int]:
        """The numbers of the lines that the commit did not have."""
        if self.is_new(path):
            return set(range(1, (self.root / path).read_bytes().count(b'\n') + 2))
        if path not in self.touched:
            return set()
        diff = git(self.root, 'diff', '--no-ext-diff', '--no-color', '-U0', f'{self.commit}:{self.origins[path]}', '--', path)
        return {line for first, count in HUNK.findall(diff) for line in range(int(first), int(first) + int(count or 1))}
