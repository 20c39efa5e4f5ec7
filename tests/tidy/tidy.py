#!/usr/bin/env python3
"""The rules of the house, checked over the sources instead of in review.

Run by ./dev test, or alone: tests/tidy/tidy.py prints each breach and ends with 1 if there is one.
A rule is a function from a Tree to its breaches ("path:line: what is wrong"); RULES names them all.  An exception is
a line in EXCEPTIONS with its reason, never a comment in the code.
"""
import collections
import os
import re
import subprocess
import sys
from collections.abc import Iterator

LEVELS = ['wire', 'storage', 'cluster', 'cmd']  # each sees itself and those to its left
# The order of the folders within a folder. Each sees itself and those to its left; '' is the files of the folder itself.
FOLDER_ORDERS = {
    'storage': ['', 'fs', 'directory', 'kv', 'segment', 'producer', 'log', 'recovery', 'sync', 'compaction', 'scrub', 'manager', 'invariants'],
    'cluster': ['', 'metadata', 'config', 'coordinator', 'quota', 'security', 'raft', 'controller', 'replica',
                'share_state', 'groups', 'share',
                'transactions', 'telemetry', 'membership', 'options', 'invariants'],
    'cmd': ['platform', 'client', 'schema', 'services', 'dataset', 'broker', 'cli', 'shims', ''],
    'cmd/platform': ['version', 'os', 'tls', 'http', 'kerberos', 'security'],
    'cmd/services': ['registry', 'rest'],
    'cmd/broker': ['api', 'metrics', 'http', 'testing', 'server'],
    'cmd/broker/http': ['', 'console'],
    'cmd/broker/testing': ['events', 'intercept', 'chaos', 'seed', 'control'],
    'cmd/broker/server': ['runtime', 'net', 'connections', 'peers', 'listeners', 'node'],
    'cmd/cli': ['terminal', '', 'kafka_home', 'container', 'redpanda', 'admin', 'control', 'data', 'records', 'doctor', 'perf', 'broker', 'fixture', 'compose', 'run', 'program'],
    'cmd/shims': ['zookeeper', '', 'kafka', 'kcat', 'rpk'],
}
FILE_LINES, LINE_COLUMNS, FUNCTION_LINES = 600, 100, 70

# rule -> {path or folder: reason}
EXCEPTIONS = {
    'threads': {
        'storage/kv/': 'RocksDB calls its listeners from threads of its own',
        'storage/fs/': 'the in-memory file system is shared with the disk threads',
        'wire/base/log.': 'the one log sink of the process',
    },
    'clocks': {
        'wire/base/log.': 'a log line carries the wall clock',
        'storage/fs/stepwise_freeing.': 'it times truncations on the real disk, which no simulation has',
        'storage/fs/posix_file_system.': 'it times reads of the real disk, which no simulation has',
    },
    'json': {
        'wire/json/': 'some files of Kafka are JSON, and the command line shares its parser',
    },
    'numbers': {
        'wire/base/number.h': 'it is that function',
    },
    'lifetimes': {
        'cluster/timers.': 'it is that timer',
        'wire/base/lifetime.h': 'it is that guard',
        'cmd/broker/server/runtime/shard.': 'it is the event loop',
        'cmd/broker/server/runtime/timer_queue.': 'it keeps the timers of the event loop',
    },
    'throwing': {
        'cmd/broker/api/topics/startup_topics.cc': 'it reads back a number that std::to_string wrote',
    },
    'address order': {
        'wire/base/hash_map.h': 'it hides the order of the tables',
        'wire/base/iterable_map.h': 'it never walks its index',
        'cmd/schema/': 'its tables serve lookups within one schema, and no simulation runs it',
        'cmd/services/registry/': 'its tables serve lookups, and no simulation runs it',
    },
    'file length': {},
    'function length': {},
}

INCLUDE = re.compile(r'^\s*#\s*include\s+([<"])([^>"]+)[>"]', re.M)


def walk(root):
    """The files where git lists none: in an unpacked archive, or in another user's clone."""
    for folder, folders, names in os.walk(root):
        ignored = {'__pycache__', '.cache'} | ({'.git', 'build', 'odradek-data'} if folder == root else set())
        folders[:] = [name for name in folders if name not in ignored]
        yield from (os.path.relpath(os.path.join(folder, name), root) for name in names)


class Tree:
    """The sources: path -> text, as git knows them (or as a test plants them)."""

    def __init__(self, files):
        self.files = files
        self.codes = {}

    @classmethod
    def of(cls, root):
        listed = subprocess.run(['git', '-C', root, 'ls-files', '--cached', '--others', '--exclude-standard'],
                                check=False, capture_output=True, text=True).stdout.splitlines()
        files = {}
        for path in listed or walk(root):
            full = os.path.join(root, path)
            if not os.path.isfile(full) or os.path.islink(full):
                continue
            with open(full, 'rb') as file:
                data = file.read()
            if b'\0' not in data[:8192] and len(data) < 4 << 20:
                files[path] = data.decode('utf-8', 'replace')
        return cls(files)

    def cpp(self, *folders):
        for path in sorted(self.files):
            if path.endswith(('.cc', '.h')) and (not folders or path.startswith(tuple(f + '/' for f in folders))):
                yield path

    def code(self, path):
        """The text with comments and the inside of literals blanked, line numbers kept."""
        if path not in self.codes:
            self.codes[path] = blank(self.files[path])
        return self.codes[path]


TOKENS = re.compile(r'//[^\n]*|/\*.*?\*/|R"(\w*)\(.*?\)\1"|"(?:\\.|[^"\\\n])*"|(?<![0-9a-fA-F])\'(?:\\.|[^\'\\\n])*\'', re.S)


def blank(text):
    def spaces(match):
        token = match.group(0)
        if token.startswith('"') and text.rfind('\n', 0, match.start()) >= 0:
            line = text[text.rfind('\n', 0, match.start()) + 1:match.start()]
            if re.match(r'\s*#\s*include\s*$', line):
                return token
        return re.sub(r'[^\n]', ' ', token) if token[0] == '/' else '""' + re.sub(r'[^\n]', ' ', token[2:])
    return TOKENS.sub(spaces, text)


def excepted(rule, path):
    return any(path.startswith(prefix) for prefix in EXCEPTIONS.get(rule, {}))


def found(tree, rule, pattern, what, folders):
    expression = re.compile(pattern)
    for path in tree.cpp(*folders):
        if excepted(rule, path):
            continue
        for number, line in enumerate(tree.code(path).split('\n'), 1):
            match = expression.search(line)
            if match:
                yield '%s:%d: %s: %s' % (path, number, match.group(0).strip(), what)


def includes(tree, path):
    text = tree.files[path]
    for match in INCLUDE.finditer(text):
        yield text.count('\n', 0, match.start()) + 1, match.group(2)


def rule_levels(tree):
    """wire <- storage <- cluster <- cmd; nothing sees tests, bench or compat."""
    for path in tree.cpp(*LEVELS):
        level = LEVELS.index(path.split('/')[0])
        for number, target in includes(tree, path):
            top = target.split('/')[0]
            if top in LEVELS[level + 1:]:
                yield '%s:%d: %s may not include %s' % (path, number, LEVELS[level], target)
            elif top in ('tests', 'bench', 'compat'):
                yield '%s:%d: nothing includes %s' % (path, number, top)


def subfolder(parent: str, path: str) -> str:
    """The folder directly below `parent` that has `path`; '' for a file of `parent` itself."""
    return os.path.dirname(os.path.relpath(path, parent)).split('/')[0]


def rule_folder_order(tree: Tree) -> Iterator[str]:
    """Includes between the folders of FOLDER_ORDERS run one way."""
    for parent, order in FOLDER_ORDERS.items():
        for path in tree.cpp(parent):
            folder = subfolder(parent, path)
            if folder not in order:
                yield f'{path}: not in a folder of FOLDER_ORDERS; move it, or add its folder in tests/tidy/tidy.py'
                continue
            later = order[order.index(folder) + 1:]
            for number, target in includes(tree, path):
                if target.startswith(parent + '/') and subfolder(parent, target) in later:
                    yield f'{path}:{number}: {parent}/{folder} may not include {target}, which is later in FOLDER_ORDERS'


def rule_libuv(tree):
    """libuv is for the loops of cmd/broker/server. The sources of cmd/platform/os call it, too, and their headers do not spread it."""
    for path in tree.cpp():
        is_os_source = path.startswith('cmd/platform/os/') and path.endswith('.cc')
        if not (is_os_source or path.startswith(('cmd/broker/server/', 'tests/unit/cmd/broker/server/'))):
            for number, target in includes(tree, path):
                if target == 'uv.h' or target.startswith('uv/'):
                    yield '%s:%d: uv.h is for cmd/broker/server and the sources of cmd/platform/os only' % (path, number)


OS_LAYER = ('cmd/platform/os/', 'storage/fs/', 'wire/base/')
OS_HEADER = re.compile(
    r'(?:linux|asm|gnu)/.*|(?:netdb|ifaddrs|malloc|sched|endian|byteswap|mntent|syscall)\.h'
    r'|sys/(?:auxv|epoll|eventfd|inotify|mount|pidfd|prctl|random|sendfile|signalfd|statfs|syscall|sysinfo|sysmacros|timerfd|vfs|xattr)\.h')
OS_PATH = re.compile(r'(?<![\w./}-])/(?:proc|sys|dev/shm)(?![\w.-])')
LINUX_FUNCTIONS = (
    r'accept4|pipe2|dup3|ppoll|close_range|prctl|syscall|gettid|getauxval|getrandom|sysinfo|get_nprocs\w*|unshare|setns|mremap'
    r'|eventfd\w*|signalfd|timerfd_\w+|inotify_\w+|epoll_\w+|io_uring_\w+|memfd_create|pidfd_\w+|sched_[gs]etaffinity|sched_getcpu'
    r'|sendfile|(?:send|recv)mmsg|vmsplice|copy_file_range|fallocate|sync_file_range|syncfs|p(?:read|write)v2|renameat2|f?statfs|statx'
    r'|mallopt|mallinfo2?|malloc_(?:trim|usable_size)|pthread_\w+_np')
LINUX_CONSTANTS = (
    r'MSG_(?:MORE|ZEROCOPY|ERRQUEUE)|TCP_(?:INFO|CONGESTION|CORK|QUICKACK|KEEPIDLE|USER_TIMEOUT|DEFER_ACCEPT)|POLLRDHUP|SIOC[A-Z]+'
    r'|SO_(?:PEERCRED|PASSCRED|BINDTODEVICE|\w+BUFFORCE)|O_(?:DIRECT|TMPFILE|PATH|NOATIME)|F_[GS]ETPIPE_SZ|RUSAGE_THREAD'
    r'|MAP_(?:POPULATE|HUGETLB)|MADV_(?:NO)?HUGEPAGE|CLOCK_(?:BOOTTIME|\w+_COARSE)')
# What the code may not have, and what to do instead.
OS_CODE = {
    rf'(?<![\w.>])(?:{LINUX_FUNCTIONS})(?=\s*\()|\b(?:{LINUX_CONSTANTS})\b|(?<![\w>])::(?:splice|tee)\b':
        'only Linux has it; call it from a function in cmd/platform/os',
    r'\b(?:uv_)?get(?:addr|name)info\b|\bgethostby\w+|\btcp::resolver\b': 'use os::resolve',
    # No socket is opened without a SOCK_ constant, whatever the call looks like.
    r'\bSOCK_[A-Z]+\b|(?<![\w>])::(?:socket|socketpair|connect|accept)\b|\b(?:uv_tcp|async|BIO_new|BIO_do)_connect\b':
        'use os::dial, or cmd/platform/os/listen.h',
}


def literals(text: str) -> Iterator[tuple[int, str]]:
    """The string literals, each with the number of its first line."""
    number, counted = 1, 0
    for token in TOKENS.finditer(text):
        if token.group(0).endswith('"') and not token.group(0).startswith('/'):
            number += text.count('\n', counted, token.start())
            counted = token.start()
            yield number, token.group(0)


def rule_os_layer(tree: Tree) -> Iterator[str]:
    """What only Linux has, and all that resolves names or opens sockets, is in OS_LAYER: a port changes only that."""
    outside = Tree({path: tree.files[path] for path in tree.cpp(*LEVELS) if not path.startswith(OS_LAYER)})
    outside.codes = tree.codes
    for path in outside.cpp():
        for number, target in includes(outside, path):
            if OS_HEADER.fullmatch(target):
                yield f'{path}:{number}: {target}: include it in cmd/platform/os, and call a function there'
        for number, literal in literals(outside.files[path]):
            if named := OS_PATH.search(literal):
                yield f'{path}:{number}: {named.group(0)}: only Linux has it; name it in cmd/platform/os'
    for pattern, advice in OS_CODE.items():
        yield from found(outside, 'os layer', pattern, advice, ())


def rule_system_folders(tree: Tree) -> Iterator[str]:
    """Within cmd/platform/os and storage/fs, and in the unit tests, Linux's own calls are in folders named linux: macOS compiles the others."""
    folders = ('cmd/platform/os', 'storage/fs', 'tests/unit/cmd', 'tests/unit/cluster', 'tests/unit/storage')
    shared = Tree({path: tree.files[path] for path in tree.cpp(*folders) if not re.search('/(linux|darwin)/', path)})
    shared.codes = tree.codes
    pattern = rf'(?<![\w.>])(?:{LINUX_FUNCTIONS})(?=\s*\()|\b(?:{LINUX_CONSTANTS}|SOCK_CLOEXEC|SOCK_NONBLOCK)\b'
    return found(shared, 'system folders', pattern, 'macOS lacks it; see docs/internals/porting.md', ())


def rule_rocksdb(tree):
    """RocksDB is for storage/kv only."""
    for path in tree.cpp():
        if not path.startswith(('storage/kv/', 'tests/unit/storage/kv/')):
            for number, target in includes(tree, path):
                if target.startswith('rocksdb/'):
                    yield '%s:%d: rocksdb/ is for storage/kv only' % (path, number)


def rule_boost(tree):
    """Boost's headers are slow to compile: only sources of cmd/platform/http and wire/text include them."""
    for path in tree.cpp():
        if not (path.startswith(('cmd/platform/http/', 'wire/text/')) and path.endswith('.cc')):
            for number, target in includes(tree, path):
                if target.startswith('boost/'):
                    yield '%s:%d: boost/ is for the sources of cmd/platform/http and wire/text only' % (path, number)


def rule_cli11(tree: Tree) -> Iterator[str]:
    """CLI11 is for the commands of odradek. The tools of cmd/shims read their options as the originals do."""
    for path in tree.cpp(*LEVELS):
        if not path.startswith('cmd/cli/'):
            for number, target in includes(tree, path):
                if target.startswith('CLI/') or target == 'cmd/cli/verbs.h':
                    yield f'{path}:{number}: CLI11 is for the commands in cmd/cli; declare the options there'


def rule_client(tree: Tree) -> Iterator[str]:
    """cmd/client also runs inside the broker. It knows its program only as a Caller."""
    pattern = r'\b(?:thread_local|std(?:in|out|err)|STD\w+_FILENO|f?printf|f?puts|isatty|sig(?:action|nal)|SIG[A-Z]{3,4}|exit)\b'
    return found(tree, 'client', pattern, 'a client has no terminal, signal or state of a thread; use its Caller', ['cmd/client'])


HEAVY_LIBRARIES = ('nlohmann/json.hpp', 'spdlog/', 'fmt/format.h', 'fmt/ranges.h', 'absl/strings/str_', 'regex', 'iostream')


def rule_heavy_headers(tree: Tree) -> Iterator[str]:
    """A library that is slow to compile is included by sources, so that no header spreads it."""
    for path in tree.cpp(*LEVELS):
        if path.endswith('.h'):
            for number, target in includes(tree, path):
                if target.startswith(HEAVY_LIBRARIES):
                    yield f'{path}:{number}: {target} is slow to compile; move its use into a .cc file'


def rule_cmake_sources(tree: Tree) -> Iterator[str]:
    """CMake finds sources by their folder. Only entry points, and the sources that CMake writes itself, have names."""
    for path in sorted(tree.files):
        if not path.endswith(('CMakeLists.txt', '.cmake')):
            continue
        text = re.sub(r'#[^\n]*', '', tree.files[path])
        written = {os.path.basename(name) for name in re.findall(r'file\(CONFIGURE OUTPUT "?([^\s"]+)', text)}
        written.update(re.findall(r'\$\{CMAKE_BINARY_DIR\}/generated/(\w+\.cc)', text))
        for number, line in enumerate(text.split('\n'), 1):
            for word in re.findall(r'SKIP_UNITY_BUILD_INCLUSION|set_source_files_properties', line):
                yield f'{path}:{number}: {word}: no source is compiled apart; give it a folder and an add_batch'
            for name in re.findall(r'(?<![^\s/("])(\w[\w*]*\.cc)\b', line):
                if not re.fullmatch(r'(\w+_)?main\.cc', name) and name not in written:
                    yield f'{path}:{number}: {name}: name its folder in add_batch, not the source'


def rule_json(tree):
    """The JSON library is for build time, tools and the files that are JSON: wire has its own writer."""
    for path in tree.cpp('wire', 'storage', 'cluster'):
        if not path.startswith('wire/codegen/') and not excepted('json', path):
            for number, target in includes(tree, path):
                if target.startswith('nlohmann/'):
                    yield '%s:%d: nlohmann/json is for wire/codegen and cmd; use wire/json/tree/json.h' % (path, number)


def rule_join(tree: Tree) -> Iterator[str]:
    """fmt::join is in different headers before and after fmt 11."""
    return found(tree, 'join', r'\bfmt::join\b', 'use wire::join', (*LEVELS, 'tests', 'bench'))


def rule_numbers(tree: Tree) -> Iterator[str]:
    """One function reads integers, so that all parsers refuse the same texts."""
    return found(tree, 'numbers', r'\bstd::from_chars\b', 'use wire/base/number.h', (*LEVELS, 'tests', 'bench'))


def rule_throwing(tree: Tree) -> Iterator[str]:
    """Nothing catches what these throw, so bad input or a full disk would abort the program."""
    yield from found(tree, 'throwing', r'\bstd::sto(?:i|u?ll?|f|l?d)\b', 'use wire/base/number.h', LEVELS)
    yield from found(tree, 'throwing', r'\bfmt::print\b', 'use cmd/cli/terminal/print.h', LEVELS)


def rule_lifetimes(tree: Tree) -> Iterator[str]:
    """An object has one way to cancel its timers, and one to guard its other callbacks."""
    yield from found(tree, 'lifetimes', r'\bTimerId\b', 'use cluster::Timer', LEVELS)
    token = r'\bshared_ptr<(?:const )?(?:bool|char|\w+\*)> \w+_(?=[ ;{])'
    yield from found(tree, 'lifetimes', token, 'use wire/base/lifetime.h', LEVELS)


def rule_clocks(tree):
    """Time below cmd comes through wire::Clock."""
    return found(tree, 'clocks', r'\w*_clock\s*::\s*now|\bgettimeofday\s*\(|\bclock_gettime\s*\(|\btime\s*\(\s*(?:0|NULL|nullptr)\s*\)',
                 'take a wire::Clock', LEVELS[:3])


def rule_random(tree):
    """Randomness below cmd comes through wire::Random."""
    return found(tree, 'random', r'\bs?rand\s*\(|std::random_device|std::mt19937\w*', 'take a wire::Random', LEVELS[:3])


SIMULATED = (*LEVELS, 'tests/sim', 'tests/unit/storage/faulty')


def rule_address_order(tree: Tree) -> Iterator[str]:
    """A seed of the simulation is the same run in every build, so the order of a container may not depend on addresses."""
    by_pointer = r'\b(?:std::(?:unordered_)?(?:multi)?(?:map|set)|absl::btree_\w+|PersistentMap)<[^,>(]*(?:\*|_ptr<|Ptr\b)'
    return found(tree, 'address order', rf'\babsl::(?:flat|node)_hash_(?:map|set)\b|{by_pointer}',
                 'its order depends on addresses; use wire::HashMap, wire::HashSet or wire::IterableMap', SIMULATED)


DRAW = re.compile(r'\b\w*random_?(?:\.|->)(?:next|below|chance|up_to|pick)\(|\bUuid::random\(')


def rule_draw_order(tree: Tree) -> Iterator[str]:
    """g++ and clang evaluate the arguments of a call in opposite orders, so only one of them may draw a random number."""
    for path in tree.cpp(*SIMULATED):
        code = tree.code(path)
        for draw in DRAW.finditer(code):
            # Follows the statement from this draw outwards, and looks for a draw in a later argument.
            depth, is_later, has_second = 0, False, False
            for at in range(draw.start(), len(code)):
                if code[at] in ';{}':
                    break
                depth += (code[at] == '(') - (code[at] == ')')
                if depth < 0 and has_second:
                    number = code.count('\n', 0, draw.start()) + 1
                    yield f'{path}:{number}: two arguments of one call draw random numbers; draw one into a variable first'
                    break
                if depth < 0:
                    depth, is_later = 0, False
                is_later = is_later or (depth == 0 and code[at] == ',')
                has_second = has_second or (is_later and DRAW.match(code, at) is not None)


def rule_threads(tree):
    """State machines have no threads, so they need no locks."""
    return found(tree, 'threads', r'std::j?thread\b|std::(?:\w+_)?mutex\b|std::condition_variable\w*|std::async\b|\bpthread_create\b',
                 'no threads or locks below cmd', LEVELS[:3])


def rule_coroutines(tree):
    """Asynchronous code has one form, which is callbacks."""
    return found(tree, 'coroutines', r'\bco_(?:await|yield|return)\b', 'no coroutines', ())


def rule_names(tree):
    """A class is named for what it is."""
    return found(tree, 'names', r'\b(?:class|struct)\s+\w*(?:Manager|Helper|Util|Utils)\b', 'name it for what it does', LEVELS)


def rule_using(tree):
    return found(tree, 'using', r'\busing\s+namespace\s+(?!std::(?:chrono_)?literals|std::string_view_literals)\w', 'no using namespace', LEVELS)


def rule_leftovers(tree):
    """What is left to do is an issue, not a comment."""
    word = re.compile(r'\b(?:TODO|FIX' r'ME|XXX|HACK)\b')
    for path in sorted(tree.files):
        if path.endswith(('.cc', '.h', '.py', '.sh', '.java', '.scala', '.cmake', 'CMakeLists.txt')) and not path.startswith('tests/tidy/'):
            for number, line in enumerate(tree.files[path].split('\n'), 1):
                if word.search(line):
                    yield '%s:%d: %s' % (path, number, line.strip()[:80])


def rule_machine_paths(tree):
    """The repository knows nothing of the machine that it was written on."""
    # /mnt/shared/config: where Apache's image looks for a mounted file.
    pattern = re.compile(r'/(?:home|root|Users|work)/\w|/mnt/(?!shared/config)\w')
    for path in sorted(tree.files):
        if not path.startswith('tests/tidy/') and not path.endswith(('.json', '.tsv', '.txt', '.bin')):
            for number, line in enumerate(tree.files[path].split('\n'), 1):
                if pattern.search(line):
                    yield '%s:%d: machine path: %s' % (path, number, line.strip()[:80])


def rule_file_length(tree):
    for path in tree.cpp():
        lines = tree.files[path].count('\n')
        if lines > FILE_LINES and not excepted('file length', path):
            yield '%s: %d lines, at most %d' % (path, lines, FILE_LINES)


def rule_line_length(tree):
    for path in tree.cpp():
        for number, line in enumerate(tree.files[path].split('\n'), 1):
            if len(line) > LINE_COLUMNS and not re.match(r'\s*(?://|#\s*include)', line) and '"' not in line:
                yield '%s:%d: %d columns, at most %d' % (path, number, len(line), LINE_COLUMNS)


FUNCTION = re.compile(r'\)\s*(?:const|noexcept|override|final|mutable|&&?|->\s*[\w:<>,\s*&]+|:\s[^;]*|\s)*$')
NOT_FUNCTION = re.compile(r'\b(?:namespace|class|struct|enum|union)\b[^()]*$|=\s*$')
MEMBER_INITIALIZER = re.compile(r'\)[^;]*(?<!:)[:,]\s+\w+$')


def functions(code):
    """(first line, last line) of what looks like a function's body: a brace behind a parameter list, outside of others."""
    depth_of_body, opened, start = None, [], 0
    line, statement = 1, 0
    for at, char in enumerate(code):
        if char == '\n':
            line += 1
        elif char == '{':
            head = code[statement:at]
            initializer = MEMBER_INITIALIZER.search(head) is not None
            opened.append(initializer)
            if depth_of_body is None and not initializer and FUNCTION.search(head) and not NOT_FUNCTION.search(head):
                depth_of_body, start = len(opened) - 1, line
            if not initializer:
                statement = at + 1
        elif char == '}':
            initializer = opened.pop() if opened else False
            if depth_of_body is not None and len(opened) == depth_of_body:
                yield start, line
                depth_of_body = None
            if not initializer:
                statement = at + 1
        elif char == ';':
            statement = at + 1


def rule_function_length(tree):
    for path in tree.cpp(*LEVELS):
        if excepted('function length', path):
            continue
        for first, last in functions(tree.code(path)):
            if last - first + 1 > FUNCTION_LINES:
                yield '%s:%d: function of %d lines, at most %d' % (path, first, last - first + 1, FUNCTION_LINES)


def rule_headers(tree):
    """A header is included once, and opens by saying what it is."""
    for path in tree.cpp(*LEVELS):
        if path.endswith('.h'):
            text = tree.files[path]
            if '#pragma once' not in text:
                yield '%s: no #pragma once' % path
            if not text.startswith('//'):
                yield '%s: does not open with what it is' % path


def rule_tests_built(tree):
    """A test is in the build: in a folder that tests/CMakeLists.txt globs, and named as it globs."""
    named = re.findall(r'[\w/]+', re.sub(r'#[^\n]*', '', tree.files.get('tests/CMakeLists.txt', '')))
    folders = tuple(f'tests/{folder}/' for folder in named)
    for path in tree.cpp('tests'):
        has_tests = re.search(r'^\s*TEST(?:_F|_P)?\s*\(', tree.code(path), re.M)
        if has_tests and (not path.startswith(folders) or not path.endswith('_test.cc')):
            yield '%s: has tests, but is not among the *_test.cc that tests/CMakeLists.txt builds' % path
        elif path.endswith('_test.cc') and not has_tests:
            yield '%s: has no tests' % path


def anchors(text):
    headings = re.findall(r'^#+ (.*)', re.sub(r'(?ms)^ *```.*?^ *```', '', text), re.M)
    return {re.sub(r'[^\w -]', '', heading.lower()).replace(' ', '-') for heading in headings}


def rule_documents(tree):
    """A path or a heading that a document names is there; wire/{api,metadata,coordinator,control} are made by the build."""
    folders = '|'.join(LEVELS + ['tests', 'bench', 'compat', 'docs', 'cmake', r'\.ci'])
    named = re.compile(r'`((?:%s)/[\w./-]*\w/?)`|\]\(([\w./-]*)(?:#([\w-]+))?\)' % folders)
    known = set(tree.files)
    for path in list(known):
        while '/' in path:
            path = path.rsplit('/', 1)[0]
            known.add(path)
    for path in sorted(tree.files):
        if path.endswith('.md'):
            for number, line in enumerate(tree.files[path].split('\n'), 1):
                for code, link, anchor in named.findall(line):
                    target = code or (os.path.normpath(os.path.join(os.path.dirname(path), link)) if link else path)
                    if target.rstrip('/') not in known and not re.match('wire/(api|metadata|coordinator|control)/', target):
                        yield '%s:%d: there is no %s' % (path, number, target)
                    elif anchor and anchor not in anchors(tree.files.get(target, '')):
                        yield '%s:%d: %s has no heading for #%s' % (path, number, target, anchor)
        elif path.endswith(('.cc', '.h')):
            for page in re.findall(r'\bdocs/[\w/-]+\.md', tree.files[path]):
                if page not in known:
                    yield '%s: there is no %s' % (path, page)


def rule_handlers(tree: Tree) -> Iterator[str]:
    """A handler is in the file that is named as its API."""
    for path in tree.cpp('cmd/broker/api'):
        for name in re.findall(r'^void handle_(\w+)\(\s*RequestContext&[^;{]*\{', tree.code(path), re.M):
            if not re.fullmatch(rf'cmd/broker/api/\w+/{name}\.cc', path):
                yield f'{path}: handle_{name} is to be in cmd/broker/api/FAMILY/{name}.cc'


def rule_anomalies(tree):
    """Each known anomaly is in the name of a test, and no name has a number that tests/anomalies.md has not."""
    page = 'tests/anomalies.md'
    rows = re.findall(r'^\| A(\d+) \|', tree.files.get(page, ''), re.M)
    tested = set()
    for path in sorted(tree.files):
        if path.startswith('tests/') and path.endswith(('_test.cc', '_test.py')) and not path.startswith('tests/tidy/'):
            named = re.findall(r'^TEST(?:_F|_P)?\(\w+, A(\d+)_\w+\)|^    def test_A(\d+)_', tree.files[path], re.M)
            tested.update(one or other for one, other in named)
    for number in sorted(tested - set(rows), key=int):
        yield '%s: there is no A%s, and a test is about it' % (page, number)
    for number in rows:
        if number not in tested:
            yield '%s: no test is about A%s' % (page, number)


CONFIG_ROW = re.compile(r'\{\s*"([a-z][\w.]+)",\s*Type::k\w+,.*?Effect::k(\w+)', re.S)


def rule_configs(tree):
    """A config that is said to have an effect is read somewhere, by its name or by a tail of it (".num.partitions")."""
    rows = [(path, *row) for path in tree.cpp('cluster/config') for row in CONFIG_ROW.findall(tree.files[path])]
    defined = collections.Counter(name for _, name, _ in rows)
    named = collections.Counter(name for path in tree.cpp(*LEVELS) for name in re.findall(r'"([\w.]+)"', tree.files[path]))
    for path, name, effect in rows:
        tails = [name[at:] for at, char in enumerate(name) if char == '.']
        if effect == 'Yes' and named[name] <= defined[name] and not any(named[tail] for tail in tails):
            yield '%s: %s is said to have an effect, and nothing reads it' % (path, name)


RULES = collections.OrderedDict(
    (name[len('rule_'):].replace('_', ' '), value) for name, value in list(globals().items()) if name.startswith('rule_'))


def check(tree):
    return collections.OrderedDict((name, list(rule(tree))) for name, rule in RULES.items())


def check_tree(root):
    return check(Tree.of(root))


if __name__ == '__main__':
    breaches = [line for lines in check_tree(os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))).values() for line in lines]
    print('\n'.join(breaches) if breaches else 'tidy')
    sys.exit(1 if breaches else 0)
