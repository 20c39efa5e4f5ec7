"""macos.py BUILD_DIR [BATCH...]: compiles the batches of a Linux build for macOS. macos.sh runs it.

zig brings Darwin's headers and libc++. The headers of the libraries are Debian's. Most batches stop after the compiler's
front end. Those of the OS layer become objects, which must define all that Linux's own sources do. BATCH is a part of a batch's name.
"""
from __future__ import annotations

import concurrent.futures
import functools
import hashlib
import json
import os
import re
import subprocess
import sys
import sysconfig
import tempfile
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
ZIG = Path(sysconfig.get_path('platlib')) / 'ziglang'
CACHE = Path(os.environ.get('ODRADEK_CACHE') or Path(os.environ.get('XDG_CACHE_HOME') or Path.home() / '.cache') / 'odradek') / 'macos'
LEVELS = ('wire', 'storage', 'cluster', 'cmd')
INCLUDE = re.compile(r'^#include "([^"]+)"', re.M)
# Only these are visible, so that no header of Linux is found.
LIBRARY_HEADERS = ('CLI absl boost com_err.h et fmt gmock google gssapi gtest krb5 krb5.h lz4*.h nlohmann openssl pcre2.h re2 rocksdb snappy*.h spdlog '
                   'uv uv.h xxh*.h yaml-cpp zstd*.h')
# These are no unit tests: a library that plays a power cut on Linux, and the simulation of clusters, which needs glibc's fopencookie.
LINUX_ONLY = re.compile(r'^tests/(chaos/|sim/cluster)|/linux/')
# The OS layer, and the sources with intrinsics or assembler text.
NEEDS_OBJECT = re.compile(r'^(cmd/platform/os|storage/fs|wire/base)/|/embedded_web_files')
OPTIONS = ['-target', 'aarch64-macos.13.3', '-std=c++23', '-O0', '-g0', '-fno-sanitize=all', '-DNDEBUG',
           '-Wall', '-Wconversion', '-Wshadow', '-Werror', '-Wno-nullability-completeness',
           '-DFMT_SHARED', '-DSPDLOG_FMT_EXTERNAL', '-DODRADEK_SOURCE_DIR=""',
           # Debian 12's Boost and fmt are older than this compiler.
           '-DBOOST_ASIO_HAS_STD_INVOKE_RESULT', '-DFMT_CONSTEVAL=']


@dataclass
class Batch:
    name: str
    sources: list[str]

    def needs_object(self) -> bool:
        return any(NEEDS_OBJECT.search(source) for source in self.sources)


def batches_of(build: Path) -> list[Batch]:
    batches = []
    for entry in json.loads((build / 'compile_commands.json').read_text()):
        file = Path(entry['file'])
        folder, name = re.findall(r' -o (\S*)CMakeFiles/([^/]+)\.dir/', entry['command'])[0]
        if not folder.startswith((*LEVELS, 'tests')) or name.startswith('tier_'):
            continue
        paths = INCLUDE.findall(file.read_text()) if file.parent.name == 'Unity' else [file]
        sources = [os.path.relpath(Path(path).resolve(), ROOT) for path in paths]
        if sources := [source for source in sources if not LINUX_ONLY.search(source)]:
            batches.append(Batch(name, sources))
    for top in (*LEVELS, 'tests'):
        for system in 'posix', 'darwin':
            if sources := sorted(str(path.relative_to(ROOT)) for path in ROOT.glob(f'{top}/**/{system}/*.cc')):
                batches.append(Batch(f'{top}_{system}', sources))
    return batches


def link_library_headers(scratch: Path) -> list[str]:
    """Returns the options that find them."""
    options = []
    for number, folder in enumerate(['', 'mit-krb5', sysconfig.get_config_var('MULTIARCH')]):
        links = scratch / f'include{number}'
        links.mkdir()
        for pattern in LIBRARY_HEADERS.split():
            for path in Path('/usr/include', folder).glob(pattern):
                (links / path.name).symlink_to(path)
        options += ['-isystem', str(links)]
    # Debian leaves out libuv's headers for other systems. This one adds only private fields.
    (scratch / 'missing/uv').mkdir(parents=True)
    (scratch / 'missing/uv/darwin.h').touch()
    # macOS has this header, and zig's libSystem has its functions, but zig leaves the header out.
    (scratch / 'missing/fstab.h').write_text('struct fstab { char* fs_file; };\nextern "C" { struct fstab* getfsent(); void endfsent(); }\n')
    # Debian 12's Boost uses std::aligned_storage, which C++23 deprecates.
    (scratch / 'warnings').write_text('[deprecated-declarations]\nsrc:*/boost/*\n')
    return [*options, '-isystem', str(scratch / 'missing'), f'--warning-suppression-mappings={scratch}/warnings']


@functools.cache
def read(path: Path) -> tuple[str, list[str]]:
    """The hash of a file, and what it includes."""
    data = path.read_bytes()
    return hashlib.sha256(data).hexdigest(), INCLUDE.findall(data.decode(errors='replace'))


def definitions(path: Path) -> list[str]:
    """The functions and constants of the OS layer in an object. They come without parameters, whose types differ between the systems."""
    listed = subprocess.check_output(['llvm-nm', '--extern-only', '--demangle', path], text=True)
    return re.findall(r'^\w+ [BDRST] ((?:os|storage)::[\w:~]+)', listed, re.M)


class Compiler:
    """Keeps the symbols of each batch that compiles, under a hash of all that it reads in the repository and the build folder."""

    def __init__(self, build: Path, scratch: Path) -> None:
        self.scratch = scratch
        self.folders = [ROOT, build / 'generated', ROOT / 'tests']
        self.includes = [*(f'-I{folder}' for folder in self.folders), *link_library_headers(scratch)]
        self.version = subprocess.check_output([ZIG / 'zig', 'version'], text=True)

    def key(self, batch: Batch) -> str:
        hashes: dict[str, str] = {}
        names = list(batch.sources)
        while names:
            name = names.pop()
            if name not in hashes and (path := next((folder / name for folder in self.folders if (folder / name).is_file()), None)):
                hashes[name], included = read(path)
                names += included
        return hashlib.sha256(json.dumps([self.version, OPTIONS, hashes]).encode()).hexdigest()

    def symbols(self, batch: Batch) -> str | None:
        """What its object defines, a name on each line. None if the batch does not compile."""
        entry = CACHE / self.key(batch)
        if entry.exists():
            return entry.read_text()
        unit = self.scratch / f'{entry.name}.cc'
        # zig's <float.h> works only once, but Darwin's <math.h> needs one half of it, and GoogleTest the other.
        unit.write_text('#include <float.h>\n#include <__float_infinity_nan.h>\n' + ''.join(f'#include "{source}"\n' for source in batch.sources))
        output = unit.with_suffix('.o')
        # zig fails if it gets no object, except with -E.
        action = ['-c', '-o', str(output)] if batch.needs_object() else ['-E', '-Xclang', '-fsyntax-only']
        caches = {'ZIG_GLOBAL_CACHE_DIR': str(self.scratch), 'ZIG_LOCAL_CACHE_DIR': str(self.scratch)}
        done = subprocess.run([ZIG / 'zig', 'c++', *OPTIONS, *self.includes, *action, unit], env={**os.environ, **caches},
                              check=False, capture_output=True, text=True, errors='replace')
        print(f'{batch.name}: ' + (f'FAILED\n{done.stderr}' if done.returncode else f'{len(batch.sources)} sources'), flush=True)
        if done.returncode:
            return None
        symbols = '\n'.join(definitions(output)) if batch.needs_object() else ''
        partial = entry.with_suffix(f'.{os.getpid()}')
        partial.write_text(symbols)
        partial.replace(entry)
        return symbols


def definitions_of_linux(build: Path) -> set[str]:
    names = {name for level in LEVELS for path in build.glob(f'{level}/CMakeFiles/{level}_system.dir/**/*.o') for name in definitions(path)}
    if not names:
        sys.exit(f"{build} has no objects of Linux's own sources: run ./dev build cmd_system storage_system")
    return names


def main() -> None:
    build, wanted = Path(sys.argv[1]).resolve(), sys.argv[2:]
    batches = [batch for batch in batches_of(build) if not wanted or any(part in batch.name for part in wanted)]
    if not batches:
        sys.exit(f'no batch has {" or ".join(wanted)} in its name')
    CACHE.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory() as scratch, concurrent.futures.ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        results = list(pool.map(Compiler(build, Path(scratch)).symbols, batches))
    if failed := [batch.name for batch, symbols in zip(batches, results, strict=True) if symbols is None]:
        sys.exit(f'these batches do not compile for macOS: {" ".join(failed)}')
    if not wanted and (undefined := definitions_of_linux(build) - set('\n'.join(results).split())):
        sys.exit('macOS has no definition of:\n' + '\n'.join(sorted(undefined)))
    print(f'{sum(len(batch.sources) for batch in batches)} sources compile for macOS')


if __name__ == '__main__':
    main()
