"""Each rule finds what it is for, and leaves alone what it is not for."""
import itertools
import tempfile
import unittest
from pathlib import Path

import tidy


def breaches(rule, files):
    return list(tidy.RULES[rule](tidy.Tree(files)))


class RulesFindWhatIsPlanted(unittest.TestCase):
    def planted(self, rule, path, text):
        self.assertTrue(breaches(rule, {path: text}), '%s did not see it' % rule)

    def allowed(self, rule, path, text):
        self.assertEqual([], breaches(rule, {path: text}))

    def test_levels(self):
        self.planted('levels', 'wire/a.cc', '#include "storage/log/log.h"\n')
        self.planted('levels', 'storage/a.h', '#include "cluster/timers.h"\n')
        self.planted('levels', 'cmd/a.cc', '#include "tests/unit/wire/a.h"\n')
        self.allowed('levels', 'cluster/a.cc', '#include "wire/reader.h"\n#include "cluster/timers.h"\n')
        self.allowed('levels', 'tests/unit/wire/a.cc', '#include "cmd/broker/server/runtime/shard.h"\n')

    def test_no_order_depends_on_addresses(self) -> None:
        for line in ('absl::flat_hash_map<int, int> a;', 'std::map<const Log*, int> a;', 'std::set<std::shared_ptr<Log>> a;',
                     'std::unordered_set<Log*> a;'):
            self.planted('address order', 'storage/a.h', line)
            self.planted('address order', 'tests/sim/a.h', line)
        self.allowed('address order', 'storage/a.h', 'std::map<int, Log*> a; wire::IterableMap<Log*, int> b;')

    def test_one_argument_of_a_call_draws(self) -> None:
        self.planted('draw order', 'storage/a.cc', 'f(random.next(), random.next());')
        self.planted('draw order', 'tests/sim/a.cc', 'f(g(random_.pick(a)),\n 1 + random_.up_to(3));')
        for line in ('Uuid id{random.next(), random.next()};', 'random.below(random.chance(5) ? 1 : 2);',
                     'if (random.chance(5)) f(a, random.next());', 'after(random.up_to(5), [&] { random.next(); });'):
            self.allowed('draw order', 'tests/sim/a.cc', line)

    def test_includes_between_folders_run_one_way(self) -> None:
        self.planted('folder order', 'cluster/config/a.h', '#include "cluster/controller/decision.h"\n')
        self.planted('folder order', 'cluster/timers.h', '#include "cluster/metadata/image.h"\n')
        self.planted('folder order', 'cmd/broker/server/net/a.cc', '#include "cmd/broker/server/node/node.h"\n')
        self.planted('folder order', 'cmd/shims/tool.cc', '#include "cmd/shims/rpk/rpk.h"\n')
        self.allowed('folder order', 'cluster/options/a.h', '#include "cluster/config/a.h"\n#include "cluster/options/b.h"\n')
        self.allowed('folder order', 'cluster/raft/a.h', '#include "cluster/timers.h"\n#include "storage/log/log.h"\n')

    def test_the_folders_of_cmd_have_an_order(self) -> None:
        order = ['platform/os', 'platform/tls', 'platform/http', 'platform/security', 'client', 'schema', 'services/registry', 'broker/api',
                 'broker/metrics', 'broker/http/console', 'broker/testing/intercept', 'broker/testing/control', 'cli/container', 'cli/broker', 'cli/program', 'shims']
        for lower, higher in itertools.combinations(order, 2):
            self.planted('folder order', f'cmd/{lower}/a.cc', f'#include "cmd/{higher}/a.h"\n')
            self.allowed('folder order', f'cmd/{higher}/a.cc', f'#include "cmd/{lower}/a.h"\n')
        self.planted('folder order', 'cmd/broker/http/console/api/a.cc', '#include "cmd/broker/server/node/node.h"\n')
        self.planted('folder order', 'cmd/broker/server/node/a.cc', '#include "cmd/cli/program/cli.h"\n')
        self.planted('folder order', 'cmd/unlisted/a.cc', '')
        self.allowed('folder order', 'cmd/main.cc', '#include "cmd/shims/shims.h"\n')

    def test_the_client_knows_no_terminal_signal_or_thread(self) -> None:
        for line in ('thread_local int n;', 'std::fprintf(stderr, "a");', 'isatty(0);', 'write(STDOUT_FILENO, a, 1);',
                     'raise(SIGINT);', 'sigaction(n, &a, nullptr);', 'std::exit(1);'):
            self.planted('client', 'cmd/client/admin/a.cc', line)
            self.allowed('client', 'cmd/cli/a.cc', line)
        self.allowed('client', 'cmd/client/a.cc', 'caller.warn("see stderr");  // no signal\nsend(s, a, 1, MSG_NOSIGNAL);\n')

    def test_the_system_stays_in_its_layer(self) -> None:
        for line in ('#include <linux/sockios.h>', '#include <sys/epoll.h>', '#include <netdb.h>', '#include <malloc.h>',
                     '::prctl(PR_SET_PDEATHSIG, 9);', 'malloc_trim(0);', 'int e = eventfd(0, 0);', 'pthread_setname_np(t, "a");',
                     'sendmsg(s, &m, MSG_MORE);', 'getsockopt(s, 6, TCP_INFO, &i, &n);', '::splice(a, 0, b, 0, 1, 0);',
                     'getaddrinfo(h, p, &a, &b);', 'uv_getaddrinfo(l, &r, f, h, p, &a);', 'socket(f, SOCK_STREAM, 0);',
                     'if (::connect(s, a, n) == 0) {}', 'uv_tcp_connect(&r, &t, a, f);',
                     'read("/proc/self/stat");', 'list("/proc");', 'auto a = "file2:/proc/self/fd/";', 'fail("mount /proc");',
                     'read(R"(/sys/fs/cgroup)");', 'auto a = "/dev/shm/" + name;'):
            for path in 'cmd/broker/server/net/a.cc', 'cmd/cli/a.h', 'cluster/a.cc', 'storage/a.cc', 'wire/a.cc':
                self.planted('os layer', path, line)
            for path in 'cmd/platform/os/a.cc', 'storage/fs/a.cc', 'wire/base/a.h', 'tests/unit/cmd/a_test.cc', 'bench/load/a.cc':
                self.allowed('os layer', path, line)

    def test_calls_of_linux_are_in_its_folders(self) -> None:
        for line in '::eventfd(0, 0);', '::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);':
            for folder in 'cmd/platform/os', 'storage/fs', 'tests/unit/cmd':
                self.planted('system folders', f'{folder}/a.cc', line)
                self.planted('system folders', f'{folder}/posix/a.cc', line)
                self.allowed('system folders', f'{folder}/linux/a.cc', line)

    def test_what_only_looks_like_the_system_is_left_alone(self) -> None:
        for line in ('#include <sys/socket.h>', '// getaddrinfo() reads "/proc"', 'fail("getaddrinfo");', 'Client::connect(options);',
                     'connect(options);', 'Socket socket(context);', 'list.splice(at, other);', 'file.fallocate(size);',
                     'open("/dev/null");', 'get("/api/v1/sys/a", "/processes", "{}/proc");', 'os::dial(to, {});'):
            self.allowed('os layer', 'cmd/cli/a.cc', line)

    def test_a_path_of_the_system_is_named_with_its_line(self) -> None:
        text = 'auto a = "a";\n\nauto b = "b"\n  "/proc/stat";\n'
        self.assertEqual(['cmd/a.cc:4: /proc: only Linux has it; name it in cmd/platform/os'], breaches('os layer', {'cmd/a.cc': text}))

    def test_a_folder_has_a_place_in_the_order(self) -> None:
        self.planted('folder order', 'cluster/tiers/a.cc', '')
        self.planted('folder order', 'cmd/broker/server/a.cc', '')

    def test_libraries_stay_in_their_folder(self):
        self.planted('libuv', 'cmd/broker/api/a.cc', '#include <uv.h>\n')
        self.allowed('libuv', 'cmd/broker/server/runtime/shard.h', '#include <uv.h>\n')
        self.allowed('libuv', 'cmd/platform/os/a.cc', '#include <uv.h>\n')
        self.planted('libuv', 'cmd/platform/os/a.h', '#include <uv.h>\n')
        self.planted('rocksdb', 'cluster/groups/a.cc', '#include <rocksdb/db.h>\n')
        self.allowed('rocksdb', 'storage/kv/a.cc', '#include <rocksdb/db.h>\n')
        self.planted('boost', 'cmd/platform/http/a.h', '#include <boost/beast.hpp>\n')
        self.allowed('boost', 'cmd/platform/http/a.cc', '#include <boost/beast.hpp>\n')
        self.planted('json', 'cluster/a.cc', '#include <nlohmann/json.hpp>\n')
        self.allowed('json', 'wire/codegen/a.cc', '#include <nlohmann/json.hpp>\n')

    def test_slow_libraries_do_not_spread(self) -> None:
        self.planted('cli11', 'cmd/shims/kafka/a.cc', '#include <CLI/CLI.hpp>\n')
        self.planted('cli11', 'cmd/shims/a.cc', '#include "cmd/cli/verbs.h"\n')
        self.planted('cli11', 'cmd/client/a.cc', '#include <CLI/CLI.hpp>\n')
        self.allowed('cli11', 'cmd/cli/admin/a.cc', '#include "cmd/cli/verbs.h"\n')
        self.allowed('cli11', 'cmd/cli/a.cc', '#include <CLI/CLI.hpp>\n')
        self.planted('heavy headers', 'cmd/broker/api/a.h', '#include <nlohmann/json.hpp>\n')
        self.allowed('heavy headers', 'cmd/broker/api/a.h', '#include <nlohmann/json_fwd.hpp>\n')
        self.allowed('heavy headers', 'cmd/broker/api/a.cc', '#include <nlohmann/json.hpp>\n')

    def test_one_function_reads_integers(self) -> None:
        self.planted('numbers', 'cluster/a.cc', 'std::from_chars(a, b, n);\n')
        self.allowed('numbers', 'wire/base/number.h', 'std::from_chars(a, b, n);\n')

    def test_calls_that_throw_are_not_used(self) -> None:
        self.planted('throwing', 'cmd/cli/a.cc', 'auto n = std::stoll(text);\n')
        self.planted('throwing', 'cmd/cli/a.cc', 'fmt::print("a");\n')
        self.allowed('throwing', 'cmd/cli/a.cc', 'std::stop_token token;\n')

    def test_timers_and_guards_have_one_form(self) -> None:
        self.planted('lifetimes', 'cluster/a.h', 'TimerId timer_ = 0;\n')
        self.planted('lifetimes', 'storage/a.h', 'std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);\n')
        self.planted('lifetimes', 'cmd/broker/api/a.h', 'std::shared_ptr<A*> self_;\n')
        self.allowed('lifetimes', 'cluster/a.h', 'Timer timer_;\nstd::shared_ptr<A> a_;\nwire::Lifetime lifetime_;\n')

    def test_cmake_names_no_single_sources(self) -> None:
        self.planted('cmake sources', 'cmd/CMakeLists.txt', 'add_library(cmd STATIC api/dispatch.cc)\n')
        self.planted('cmake sources', 'cmake/A.cmake', 'file(GLOB alone server/node*.cc)\n')
        self.planted('cmake sources', 'cmd/CMakeLists.txt', 'set_property(SOURCE ${a} PROPERTY SKIP_UNITY_BUILD_INCLUSION ON)\n')
        self.allowed('cmake sources', 'cmd/CMakeLists.txt', 'add_executable(a kerberos/main.cc sim_main.cc)  # not a.cc\n')
        self.allowed('cmake sources', 'cmd/CMakeLists.txt', 'file(GLOB a fuzz/*_fuzz.cc *.cc)\n')
        self.allowed('cmake sources', 'cmake/A.cmake', 'file(CONFIGURE OUTPUT "${b}/a.cc" CONTENT "")\nadd_library(a "${b}/a.cc")\n')

    def test_the_world_comes_through_ports(self):
        self.planted('clocks', 'cluster/a.cc', 'auto t = std::chrono::steady_clock::now();\n')
        self.planted('clocks', 'cluster/a.cc', 'auto t = time(nullptr);\n')
        self.allowed('clocks', 'cmd/a.cc', 'auto t = std::chrono::steady_clock::now();\n')
        self.planted('random', 'wire/a.cc', 'int n = rand();\n')
        self.allowed('random', 'wire/a.cc', 'int n = operand(3);\n')
        self.planted('threads', 'cluster/raft/a.h', 'std::mutex mutex_;\n')
        self.planted('threads', 'storage/log/log.cc', 'std::thread t(f);\n')
        self.allowed('threads', 'storage/fs/memory.h', 'std::mutex mutex_;\n')
        self.planted('coroutines', 'cmd/a.cc', 'co_await read();\n')

    def test_comments_and_literals_are_not_code(self):
        self.allowed('threads', 'cluster/a.cc', '// no std::mutex here\n/* std::thread */ auto s = "std::mutex";\n')
        self.allowed('coroutines', 'cmd/a.cc', "char c = '\"'; // co_await\n")
        self.planted('threads', 'cluster/a.cc', "int n = 1'000'000; std::mutex m; char c = 'x';\n")

    def test_names(self):
        self.planted('names', 'cluster/a.h', 'class ReplicaManager {\n')
        self.allowed('names', 'cluster/a.h', 'class ReplicaSet {\n')
        self.planted('using', 'cluster/a.cc', 'using namespace std;\n')

    def test_configs_that_have_an_effect_are_read(self):
        row = '    {"%s", Type::kInt, "1", at_least(1), Update::kReadOnly,\n     Effect::%s, "What it does."},\n'
        table = {'cluster/config/broker_a.cc': row % ('a.ms', 'kYes') + row % ('b.ms', 'kNoFeature')}
        self.assertEqual(['cluster/config/broker_a.cc: a.ms is said to have an effect, and nothing reads it'], breaches('configs', table))
        self.assertEqual([], breaches('configs', {**table, 'cluster/config/a.cc': 'get("a.ms")\n'}))
        self.assertEqual([], breaches('configs', {**table, 'cmd/a.cc': 'get(prefix + ".ms")\n'}))

    def test_anomalies_have_their_tests(self):
        page = {'tests/anomalies.md': '| A2 | torn | elsewhere | none | one |\n'}
        self.assertEqual(['tests/anomalies.md: no test is about A2'], breaches('anomalies', page))
        tested = {'tests/unit/storage/log_test.cc': 'TEST_F(LogTest, A2_IsWhole) {\n'}
        self.assertEqual([], breaches('anomalies', {**page, **tested}))
        unknown = {'tests/system/chaos/a_test.py': '    def test_A3_is_whole(self):\n'}
        self.assertEqual(['tests/anomalies.md: there is no A3, and a test is about it'], breaches('anomalies', {**page, **tested, **unknown}))

    def test_leftovers_and_machine_paths(self):
        self.planted('leftovers', 'cmd/a.cc', '// TO' 'DO: later\n')
        self.planted('machine paths', 'docs/a.md', 'see /home/someone/file\n')
        self.allowed('machine paths', 'docs/a.md', 'see /etc/kafka and /network/work\n')

    def test_sizes(self):
        self.planted('file length', 'cmd/a.cc', '\n' * 601)
        self.allowed('file length', 'cmd/a.cc', '\n' * 600)
        self.planted('line length', 'cmd/a.cc', 'int ' + 'x' * 100 + ';\n')
        self.planted('function length', 'cmd/a.cc', 'namespace a {\nint f(int n) {\n' + '  n++;\n' * 70 + '}\n}\n')
        self.planted('function length', 'cmd/a.cc', 'A::A(int n) : b_(n), c_{n} {\n' + '  if (n) { n++; }\n' * 70 + '}\n')
        self.allowed('function length', 'cmd/a.cc', 'int f() {\n' + '  n++;\n' * 60 + '}\nint g() {\n' + '  n++;\n' * 60 + '}\n')
        self.allowed('function length', 'cmd/a.h', 'class A {\n' + '  int f() { return 1; }\n' * 100 + '};\n')
        self.allowed('function length', 'cmd/a.cc', 'constexpr Row kRows[] = {\n' + '  {1, f(2)},\n' * 100 + '};\n')

    def test_headers(self):
        self.planted('headers', 'cmd/a.h', '// What it is.\nclass A;\n')
        self.planted('headers', 'cmd/a.h', '#pragma once\n')
        self.allowed('headers', 'cmd/a.h', '// What it is.\n#pragma once\n')

    def test_every_test_is_in_the_build(self):
        built = {'tests/CMakeLists.txt': 'add_batch(wire_tests test unit/wire)\n# unit/other\n'}
        for path, text in (('unit/wire/a.cc', 'TEST(A, B) {}\n'), ('unit/other/a_test.cc', 'TEST(A, B) {}\n'), ('unit/wire/a_test.cc', '\n')):
            self.assertEqual(1, len(breaches('tests built', {'tests/' + path: text, **built})), path)
        self.assertEqual([], breaches('tests built', {'tests/unit/wire/raft/a_test.cc': 'TEST_F(A, B) {}\n', **built}))


    def test_documents_name_what_is_there(self):
        text = 'see `cmd/broker/api/a.cc`, `cmd/broker/api/` and [b](b.md); not `tests/<level>/` or `build/x`\n'
        there = {'docs/a.md': text, 'docs/b.md': '', 'cmd/broker/api/a.cc': ''}
        self.assertEqual([], breaches('documents', there))
        self.assertEqual(3, len(breaches('documents', {'docs/a.md': text})))

    def test_links_name_headings_that_are_there(self):
        other = {'docs/b.md': '## `acks=all` waits\n\n```sh\n# comment\n```\n'}
        self.assertEqual([], breaches('documents', {'docs/a.md': '# A\n[b](b.md#acksall-waits), [a](#a)\n', **other}))
        self.assertEqual(2, len(breaches('documents', {'docs/a.md': '[b](b.md#comment), [a](#a)\n', **other})))

    def test_messages_name_pages_that_are_there(self):
        source = {'cmd/a.cc': 'warn("see docs/operate/b.md");\n'}
        self.assertEqual([], breaches('documents', {**source, 'docs/operate/b.md': ''}))
        self.assertEqual(1, len(breaches('documents', source)))


    def test_a_handler_is_in_the_file_of_its_api(self):
        definition = 'void handle_join_group(RequestContext& context) {}\n'
        self.assertEqual([], breaches('handlers', {'cmd/broker/api/groups/join_group.cc': definition}))
        self.assertEqual(['cmd/broker/api/groups/groups.cc: handle_join_group is to be in cmd/broker/api/FAMILY/join_group.cc'],
                         breaches('handlers', {'cmd/broker/api/groups/groups.cc': definition}))


class Sources(unittest.TestCase):
    def test_are_found_without_git(self) -> None:
        with tempfile.TemporaryDirectory() as root:
            for folder in 'wire', 'build':
                Path(root, folder).mkdir()
                Path(root, folder, 'a.cc').write_text('int a;')
            self.assertEqual(tidy.Tree.of(root).files, {'wire/a.cc': 'int a;'})


class EveryRuleHasAReason(unittest.TestCase):
    def test_exceptions_name_rules_and_give_reasons(self):
        for rule, paths in tidy.EXCEPTIONS.items():
            self.assertIn(rule, tidy.RULES)
            for path, reason in paths.items():
                self.assertGreater(len(reason), 10, path)


if __name__ == '__main__':
    unittest.main()
