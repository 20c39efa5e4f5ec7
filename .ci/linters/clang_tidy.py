"""clang-tidy by batches. Most of its time goes into the headers, so the sources of one batch of the build are read as one."""
from __future__ import annotations

import concurrent.futures
import functools
import hashlib
import json
import os
import re
import shlex
import subprocess
import sys
import tempfile
from dataclasses import dataclass, field
from pathlib import Path

PROGRAM = os.environ.get('CLANG_TIDY', 'clang-tidy-22')
INCLUDE = re.compile(r'^#include "([^"]+)"', re.M)
PLACE = re.compile(r'^(/.+?):(\d+):\d+: (warning|error|note): ')
# Any #undef makes readability-duplicate-include forget the includes above it.
SEPARATOR = '#undef NEXT_SOURCE\n'


@dataclass(frozen=True, order=True)
class Finding:
    path: str
    line: int
    text: str


@dataclass
class Batch:
    name: str
    options: list[str]
    files: list[str] = field(default_factory=list)


@functools.lru_cache(maxsize=None)
def text_of(path: Path) -> str:
    return path.read_text(encoding='utf-8', errors='replace')


@functools.lru_cache(maxsize=None)
def includes_of(path: Path) -> list[str]:
    return INCLUDE.findall(text_of(path))


def batches_of_build(root: Path, build: Path) -> dict[str, Batch]:
    """For each source its batch, still without files. CMake has a target for each batch."""
    batches: dict[str, Batch] = {}
    by_source = {}
    for entry in json.loads((build / 'compile_commands.json').read_text()):
        source = Path(entry['file']).resolve()
        if root in source.parents and build not in source.parents:
            options, _, output = entry['command'].rpartition(' -o ')
            name = re.findall(r'CMakeFiles/([^/]+)\.dir/', output)[0]
            if name not in batches:
                batches[name] = Batch(name, shlex.split(options)[1:])
            by_source[str(source.relative_to(root))] = batches[name]
    return by_source


def plan(root: Path, by_source: dict[str, Batch], files: list[str]) -> list[Batch]:
    """Puts each file into a batch. A header joins the nearest source that includes it, and opens no further batch if it can."""
    sources = [path for path in files if not path.endswith('.h')]
    if unknown := [path for path in sources if path not in by_source]:
        sys.exit(f'lint: CMake compiles none of these: {" ".join(unknown)}')
    for path in sources:
        by_source[path].files.append(path)

    users: dict[str, list[str]] = {}
    for source in by_source:
        for name in includes_of(root / source):
            users.setdefault(name, []).append(source)
    for header in (path for path in files if path.endswith('.h')):
        candidates = users.get(header) or users.get(header.partition('/')[2]) or list(by_source)  # tests/sim includes "sim/..."
        ranks = [(bool(by_source[source].files), len(os.path.commonprefix([header, source])), source) for source in candidates]
        by_source[max(ranks)[2]].files.append(header)
    return list({batch.name: batch for batch in by_source.values() if batch.files}.values())


def join(root: Path, files: list[str]) -> tuple[str, list[tuple[str, int]]]:
    """The files as one text, and the file and line of each of its lines.

    Sources are copied and not included, because some checks look only at the main file.
    """
    text, places = '', []
    for path in files:
        part = (f'#include "{path}"' if path.endswith('.h') else text_of(root / path).rstrip('\n')) + '\n' + SEPARATOR
        text += part
        places += [(path, line + 1) for line in range(part.count('\n'))]
    return text, places


def parse(output: str, root: Path, unit: Path, places: list[tuple[str, int]]) -> list[Finding]:
    """The findings with their notes, at their places in the files of the repository."""
    found: list[tuple[str, int, list[str]]] = []
    for line in output.splitlines():
        if place := PLACE.match(line):
            path, number = Path(place[1]).resolve(), int(place[2])
            name = str(path.relative_to(root) if root in path.parents else path)
            if path == unit:
                name, number = places[min(number, len(places)) - 1]
            line = f'{name}:{number}{line[place.end(2):]}'
            if place[3] != 'note':
                found.append((name, number, []))
        if found:
            found[-1][2].append(line)
    return [Finding(name, number, '\n'.join(lines)) for name, number, lines in found]


class ClangTidy:
    """Keeps the findings of each batch in the cache, under a hash of all that it reads in the repository and the build folder."""

    def __init__(self, root: Path, build: Path, cache: Path) -> None:
        self.root, self.build, self.cache = root, build, cache
        version = subprocess.run([PROGRAM, '--version'], check=True, stdout=subprocess.PIPE, text=True).stdout
        self.setup = [re.sub('Host CPU.*', '', version), text_of(root / '.clang-tidy'), text_of(Path(__file__))]

    def key(self, batch: Batch) -> str:
        folders = [Path(option[2:]) for option in batch.options if option.startswith('-I')]
        texts: dict[str, str] = {}
        names = list(batch.files)
        while names:
            name = names.pop()
            if name not in texts and (path := next((folder / name for folder in [self.root, *folders] if (folder / name).is_file()), None)):
                texts[name] = text_of(path)
                names += includes_of(path)
        options = [option.replace(str(self.root), '') for option in batch.options]  # so that clones share the cache
        return hashlib.sha256(json.dumps([self.setup, options, batch.files, texts]).encode()).hexdigest()

    def read(self, batch: Batch) -> tuple[list[Finding], bool]:
        """The findings in the batch and its headers, and whether it compiles."""
        entry = self.cache / self.key(batch)
        if entry.exists():
            return [Finding(*row) for row in json.loads(entry.read_text())], True
        text, places = join(self.root, batch.files)
        with tempfile.TemporaryDirectory() as folder:
            unit = Path(folder).resolve() / f'{batch.name}.cc'
            unit.write_text(text, encoding='utf-8')
            command = [PROGRAM, '--quiet', f'--config-file={self.root}/.clang-tidy', str(unit), '--', *batch.options]
            done = subprocess.run(command, cwd=self.build, check=False, capture_output=True, text=True, errors='replace')
        findings = parse(done.stdout, self.root, unit, places)
        if done.returncode != 0:
            return findings + [Finding('', 0, f'clang-tidy failed on the batch {batch.name}:\n{done.stderr[-2000:]}')], False
        self.cache.mkdir(parents=True, exist_ok=True)
        partial = entry.with_suffix(f'.{os.getpid()}')
        partial.write_text(json.dumps([[finding.path, finding.line, finding.text] for finding in findings]))
        partial.replace(entry)
        return findings, True


def check(root: Path, build: Path, cache: Path, lines: dict[str, set[int]]) -> bool:
    """Prints the findings in these lines of these files. True if there is none."""
    if not lines:
        return True
    subprocess.run(['ninja', '-C', str(build), '--quiet', 'wire_generated'], check=True)
    batches = plan(root, batches_of_build(root, build), sorted(lines))
    batches.sort(key=lambda batch: -len(batch.files))  # the long ones first, so that no core waits at the end
    print(f'{PROGRAM} over {len(lines)} files in {len(batches)} batches', flush=True)
    reported: set[Finding] = set()
    tidy = ClangTidy(root, build, cache)
    with concurrent.futures.ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        for number, (findings, compiles) in enumerate(pool.map(tidy.read, batches), 1):
            print(f'[{number}/{len(batches)}] {batches[number - 1].name}', flush=True)
            for finding in findings:
                is_error = not compiles and (not finding.path or ': error: ' in finding.text)
                if (is_error or finding.line in lines.get(finding.path, ())) and finding not in reported:
                    reported.add(finding)
                    print(finding.text, flush=True)
    return not reported
