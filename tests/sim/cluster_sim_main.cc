// cluster_sim: whole clusters under a seeded storm.
//
//   cluster_sim [--seeds=N] [--seed=FIRST] [--trace] [--log] [--fault=NAME] [--seconds=N] [--jobs=N]
//               [--without=OPERATION]... [--keep-going] [--scenario=FILE] [--digests] [--events]
//   cluster_sim --faults      lists the planted faults
//
// Prints the first seed that breaks what must hold, what it broke, and the last lines of its trace.  Each seed runs in a process of
// its own, so that one that ends in a failed CHECK is told like any other.  With a planted fault the program succeeds if it is found.
//
// After several seeds it prints how often each operation, situation and state was reached. After
// kSeedsForCoverage seeds a zero is a failure.
#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <deque>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/cluster/cluster_sim.h"
#include "sim/cluster/poisoned_memory.h"
#include "sim/progress.h"

namespace {

using sim::PlantedFault;

struct NamedFault {
  const char* name;
  PlantedFault fault;
};
constexpr NamedFault kFaults[] = {
    {"none", PlantedFault::kNone},
    {"unclean-elections", PlantedFault::kUncleanElections},
    {"old-broker-epochs", PlantedFault::kOldBrokerEpochs},
    {"truncates-to-watermark", PlantedFault::kTruncatesToWatermark},
    {"acknowledges-alone", PlantedFault::kAcknowledgesAlone},
    {"unsynced-logs", PlantedFault::kUnsyncedLogs},
    {"unsynced-followers", PlantedFault::kUnsyncedFollowers},
    {"ignores-min-insync", PlantedFault::kIgnoresMinInsync},
    {"shows-aborted", PlantedFault::kShowsAborted},
    {"forgets-markers", PlantedFault::kForgetsMarkers},
    {"forgets-offsets", PlantedFault::kForgetsOffsets},
};

struct Arguments {
  uint64_t first = 1;
  uint64_t seeds = 200;
  uint64_t jobs = 1;
  double seconds = 0;        // 0: as long as it takes
  bool keeps_going = false;  // after a failure, which gets one line
  bool prints_digests = false;
  sim::RunOptions run;
};

constexpr size_t kTraceLines = 200;
constexpr uint64_t kSeedsForCoverage = 500;
constexpr uint64_t kDamagePercentMin = 25;
constexpr uint64_t kStopPercentMax = 3;
// A seed that takes longer spins without letting simulated time pass.
#ifdef __OPTIMIZE__
constexpr unsigned kProcessorSecondsMax = 60;
#else
constexpr unsigned kProcessorSecondsMax = 600;
#endif
// A child reports each counter in a line: this, the count, a space, and the name.
constexpr std::string_view kCountPrefix = "reached ";
constexpr std::string_view kDigestPrefix = "digest ";

struct Reached {
  uint64_t times = 0;
  uint64_t seeds = 0;
};
struct Totals {
  std::map<std::string, Reached> reached;
  uint64_t last_digest = 0;
};

// In a process of its own.  Ends with status 0 if all held, and else says on `out` what did not.
[[noreturn]] void run_seed(const Arguments& arguments, uint64_t seed, bool trace, int out) {
  dup2(out, STDOUT_FILENO);
  dup2(out, STDERR_FILENO);
  if (trace) std::setvbuf(stdout, nullptr, _IOLBF, BUFSIZ);  // in order with the log
  sim::begin_poisoned_memory();
  const rlimit limit{kProcessorSecondsMax, kProcessorSecondsMax};
  setrlimit(RLIMIT_CPU, &limit);
  sim::RunOptions options = arguments.run;
  options.trace = trace;
  std::string failure;
  {
    sim::ClusterSim cluster(seed, options);
    failure = cluster.run();
    fmt::print("{}{:x}\n", kDigestPrefix, cluster.digest());
    for (const auto& [name, count] : cluster.coverage().counts())
      fmt::print("{}{} {}\n", kCountPrefix, count, name);
  }
  if (!failure.empty()) std::printf("%s\n", failure.c_str());
  std::fflush(stdout);
  _exit(failure.empty() ? 0 : 1);
}

struct Child {
  uint64_t seed = 0;
  pid_t process = 0;
  int output = -1;
};

Child begin(const Arguments& arguments, uint64_t seed, bool trace) {
  int ends[2];
  if (pipe(ends) != 0) std::abort();
  std::fflush(stdout);
  const pid_t process = fork();
  if (process == 0) {
    close(ends[0]);
    run_seed(arguments, seed, trace, ends[1]);
  }
  close(ends[1]);
  return {seed, process, ends[0]};
}

void add_count(const char* line, Totals& totals) {
  char* name = nullptr;
  const uint64_t count = std::strtoull(line + kCountPrefix.size(), &name, 10);
  Reached& reached = totals.reached[std::string(name + 1, std::strcspn(name + 1, "\n"))];
  reached.times += count;
  reached.seeds += count > 0 ? 1 : 0;
}

// The last lines that it has printed, and whether it has ended well.
bool finish(const Child& child, std::deque<std::string>& lines, bool print,
            Totals* totals = nullptr) {
  std::FILE* const output = fdopen(child.output, "r");
  char* line = nullptr;
  size_t size = 0;
  while (getline(&line, &size, output) >= 0) {
    if (std::string_view(line).starts_with(kCountPrefix)) {
      if (totals != nullptr) add_count(line, *totals);
      continue;
    }
    if (std::string_view(line).starts_with(kDigestPrefix)) {
      if (totals != nullptr)
        totals->last_digest = std::strtoull(line + kDigestPrefix.size(), nullptr, 16);
      continue;
    }
    if (print) {
      std::fputs(line, stdout);
      continue;
    }
    lines.emplace_back(line);
    if (lines.size() > kTraceLines) lines.pop_front();
  }
  std::free(line);
  std::fclose(output);
  int status = 0;
  waitpid(child.process, &status, 0);
  if (WIFSIGNALED(status) && (WTERMSIG(status) != SIGABRT || lines.empty())) {
    lines.push_back(fmt::format("the process ends: {}\n", strsignal(WTERMSIG(status))));
    if (print) std::fputs(lines.back().c_str(), stdout);
  }
  return status == 0;
}

int tell(const Arguments& arguments, uint64_t seed, const std::deque<std::string>& why) {
  std::deque<std::string> lines;
  if (arguments.run.fault == PlantedFault::kNone && !arguments.keeps_going)
    finish(begin(arguments, seed, true), lines, false);
  for (const std::string& line : lines) std::fputs(line.c_str(), stdout);
  std::printf("seed %llu: %s", static_cast<unsigned long long>(seed),
              why.empty() ? "ended without a word\n" : why.back().c_str());
  return 1;
}

// False if too few runs test the fault model, or too many of them need an operator.
bool check_shares(const Totals& totals, uint64_t seeds) {
  const auto seeds_with = [&totals](const std::string& situation) -> uint64_t {
    const auto found = totals.reached.find("situation: " + situation);
    return found == totals.reached.end() ? 0 : found->second.seeds;
  };
  const bool has_damage = 100 * seeds_with(sim::kDamageInside) >= kDamagePercentMin * seeds;
  const bool stops_rarely =
      100 * seeds_with(sim::kStopInside) <= kStopPercentMax * seeds_with(sim::kRunInside);
  if (!has_damage)
    fmt::print("fewer than {} % of the seeds have damage inside the model\n", kDamagePercentMin);
  if (!stops_rarely)
    fmt::print("more than {} % of the seeds inside the model need an operator\n", kStopPercentMax);
  return has_damage && stops_rarely;
}

// False if something was never reached that should have been.
bool print_coverage(const Arguments& arguments, const Totals& totals, uint64_t seeds) {
  if (seeds < 2 || arguments.run.fault != PlantedFault::kNone) return true;
  fmt::print("{:>9} {:>6}\n", "times", "seeds");
  for (const auto& [name, reached] : totals.reached)
    fmt::print("{:9} {:6}  {}\n", reached.times, reached.seeds, name);
  if (seeds < kSeedsForCoverage || !arguments.run.without.empty() || arguments.run.is_directed())
    return true;
  bool is_complete = check_shares(totals, seeds);
  for (const auto& [name, reached] : totals.reached) {
    if (reached.times > 0) continue;
    fmt::print("never reached in {} seeds: {}\n", seeds, name);
    is_complete = false;
  }
  return is_complete;
}

int run(const Arguments& arguments) {
  Totals totals;
  if (arguments.run.trace) {
    std::deque<std::string> none;
    if (!finish(begin(arguments, arguments.first, true), none, true, &totals)) return 1;
    sim::Progress(1, /*prints_digests=*/true).add(arguments.first, totals.last_digest);
    return 0;
  }
  sim::Progress progress(arguments.seeds, arguments.prints_digests);
  std::deque<Child> children;
  uint64_t failures = 0;
  uint64_t next = arguments.first;
  const uint64_t end = arguments.first + arguments.seeds;
  while (true) {
    const bool is_time = arguments.seconds == 0 || progress.seconds() < arguments.seconds;
    while (next < end && is_time && children.size() < arguments.jobs)
      children.push_back(begin(arguments, next++, false));
    if (children.empty()) break;
    std::deque<std::string> lines;
    const Child child = children.front();
    children.pop_front();
    if (finish(child, lines, false, &totals)) {
      progress.add(child.seed, totals.last_digest);
      continue;
    }
    if (arguments.keeps_going) {
      ++failures;
      progress.add_failure();
      tell(arguments, child.seed, lines);
      continue;
    }
    std::deque<std::string> ignored;
    for (const Child& other : children) finish(other, ignored, false);
    return tell(arguments, child.seed, lines);
  }
  const uint64_t seeds = next - arguments.first;
  const bool is_covered = print_coverage(arguments, totals, seeds);
  progress.print_total();
  fmt::print("{} clusters, {:.1f} s: {}\n", seeds, progress.seconds(),
             failures == 0 ? "all invariants held" : fmt::format("{} failed", failures));
  return failures == 0 && is_covered ? 0 : 1;
}

bool take(std::string_view argument, std::string_view name, std::string& value) {
  if (!argument.starts_with(name)) return false;
  value = argument.substr(name.size());
  return true;
}

bool parse(int argc, char** argv, Arguments& arguments) {
  bool several = false;
  bool one = false;
  for (int i = 1; i < argc; ++i) {
    const std::string_view argument = argv[i];
    std::string value;
    if (take(argument, "--seeds=", value)) {
      arguments.seeds = std::strtoull(value.c_str(), nullptr, 10);
      several = true;
    } else if (take(argument, "--seed=", value)) {
      arguments.first = std::strtoull(value.c_str(), nullptr, 10);
      one = true;
    } else if (take(argument, "--jobs=", value)) {
      arguments.jobs = std::strtoull(value.c_str(), nullptr, 10);
    } else if (take(argument, "--seconds=", value)) {
      arguments.seconds = std::strtod(value.c_str(), nullptr);
    } else if (argument == "--trace") {
      arguments.run.trace = true;
    } else if (argument == "--events") {
      arguments.run.trace = arguments.run.shows_events = true;
    } else if (argument == "--digests") {
      arguments.prints_digests = true;
    } else if (take(argument, "--scenario=", value)) {
      const auto scenario = sim::Scenario::read(value);
      if (!scenario.ok()) {
        fmt::print(stderr, "{}\n", scenario.error().detail);
        return false;
      }
      arguments.run.scenario = *scenario;
    } else if (argument == "--keep-going") {
      arguments.keeps_going = true;
    } else if (take(argument, "--with=", value) || take(argument, "--without=", value)) {
      if (std::ranges::count(sim::operation_kinds(), value, &sim::OperationKind::name) == 0)
        return false;
      (argument.starts_with("--with=") ? arguments.run.with : arguments.run.without).insert(value);
    } else if (argument == "--log") {
      arguments.run.shows_log = true;
    } else if (take(argument, "--fault=", value)) {
      bool known = false;
      for (const NamedFault& named : kFaults) {
        if (value != named.name) continue;
        arguments.run.fault = named.fault;
        known = true;
      }
      if (!known) return false;
    } else {
      return false;
    }
  }
  if (one && !several) arguments.seeds = 1;
  return true;
}

}  // namespace

int main(int argc, char** argv) {
  if (argc == 2 && std::string_view(argv[1]) == "--faults") {
    for (const NamedFault& named : kFaults) {
      if (named.fault != PlantedFault::kNone) std::puts(named.name);
    }
    return 0;
  }
  Arguments arguments;
  if (!parse(argc, argv, arguments)) {
    std::string faults;
    for (const NamedFault& named : kFaults) faults += " " + std::string(named.name);
    std::string operations;
    for (const auto& kind : sim::operation_kinds()) operations += " " + std::string(kind.name);
    std::fprintf(
        stderr,
        "usage: cluster_sim [--seeds=N] [--seed=FIRST] [--trace] [--log] [--seconds=N] [--jobs=N] "
        "[--fault=NAME] [--with[out]=OPERATION]... [--keep-going] [--scenario=FILE] [--digests] "
        "[--events]\nfaults:%s\noperations:%s\n",
        faults.c_str(), operations.c_str());
    return 2;
  }
  const int status = run(arguments);
  if (arguments.run.fault == PlantedFault::kNone || arguments.run.trace) return status;
  return status == 1 ? 0 : 1;
}
