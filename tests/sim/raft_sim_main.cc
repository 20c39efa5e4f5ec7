// raft_sim: the metadata quorum under a seeded storm.
//
//   raft_sim [--seeds=N] [--seed=FIRST] [--trace] [--events] [--digests] [--keep-going] [--kill-leaders] [--bug=NAME]
//
// Prints the first seed that breaks a property, what it broke, and the last lines of its trace.
#include <cstdio>
#include <cstdlib>
#include <string>
#include <string_view>

#include "sim/progress.h"
#include "sim/raft_cluster.h"
#include "wire/base/log.h"

namespace {

using sim::PlantedBug;

struct NamedBug {
  std::string_view name;
  PlantedBug bug;
};
constexpr NamedBug kBugs[] = {
    {"none", PlantedBug::kNone},
    {"vote-not-persisted", PlantedBug::kVoteNotPersisted},
    {"vote-granted-twice", PlantedBug::kVoteGrantedTwice},
    {"commit-on-minority", PlantedBug::kCommitOnMinority},
    {"truncation-skipped", PlantedBug::kTruncationSkipped},
    {"commit-earlier-epoch", PlantedBug::kCommitEarlierEpoch},
    {"leader-counts-unflushed", PlantedBug::kLeaderCountsUnflushed},
};

bool take(std::string_view argument, std::string_view name, std::string& value) {
  if (!argument.starts_with(name)) return false;
  value = argument.substr(name.size());
  return true;
}

struct Series {
  uint64_t first = 1;
  uint64_t seeds = 2000;
  bool prints_digests = false;
  bool keeps_going = false;  // after a failure, which gets one line
};

void print_trace(sim::RaftSimOptions options) {
  options.trace = true;
  for (const std::string& line : sim::simulate_raft(options).trace) std::puts(line.c_str());
}

int run(const Series& series, sim::RaftSimOptions options) {
  sim::Progress progress(series.seeds, series.prints_digests);
  sim::Reached reached;
  uint64_t events = 0;
  uint64_t failures = 0;
  for (options.seed = series.first; options.seed < series.first + series.seeds; ++options.seed) {
    const sim::RaftSimResult result = sim::simulate_raft(options);
    reached.add(result.reached);
    events += result.events;
    const bool stops = !result.failure.empty() && !series.keeps_going;
    if (stops || (options.trace && series.seeds == 1)) print_trace(options);
    if (result.failure.empty()) {
      progress.add(options.seed, result.digest);
      continue;
    }
    fmt::print("seed {}: {}\n", options.seed, result.failure);
    if (stops) return 1;
    ++failures;
    progress.add_failure();
  }
  progress.print_total();
  fmt::print("{} seeds, {} events, {:.1f} s: {}\n", series.seeds, events, progress.seconds(),
             failures == 0 ? "all properties held" : fmt::format("{} failed", failures));
  for (size_t i = 0; i < reached.counts.size(); ++i) {
    const auto mark = static_cast<sim::Mark>(i);
    std::printf("  %-26s %llu\n", std::string(sim::mark_name(mark)).c_str(),
                static_cast<unsigned long long>(reached[mark]));
  }
  return failures == 0 ? 0 : 1;
}

}  // namespace

int main(int argc, char** argv) {
  Series series;
  sim::RaftSimOptions options;
  bool one = false;
  wire::log::set_level(wire::log::Level::kOff);
  for (int i = 1; i < argc; ++i) {
    const std::string_view argument = argv[i];
    std::string value;
    if (take(argument, "--seeds=", value)) {
      series.seeds = std::strtoull(value.c_str(), nullptr, 10);
      one = true;
    } else if (take(argument, "--seed=", value)) {
      series.first = std::strtoull(value.c_str(), nullptr, 10);
      if (!one) series.seeds = 1;
    } else if (argument == "--trace") {
      options.trace = true;
    } else if (argument == "--events") {
      options.trace = options.shows_events = true;
    } else if (argument == "--kill-leaders") {
      options.kills_leaders = true;
    } else if (argument == "--digests") {
      series.prints_digests = true;
    } else if (argument == "--keep-going") {
      series.keeps_going = true;
    } else if (take(argument, "--bug=", value)) {
      bool known = false;
      for (const NamedBug& named : kBugs) {
        if (named.name != value) continue;
        options.bug = named.bug;
        known = true;
      }
      if (!known) {
        std::fprintf(stderr, "no such bug: %s\n", value.c_str());
        return 2;
      }
    } else {
      std::fprintf(stderr,
                   "usage: raft_sim [--seeds=N] [--seed=FIRST] [--trace] [--events] [--digests] "
                   "[--keep-going] [--kill-leaders] [--bug=NAME]\n");
      return 2;
    }
  }
  return run(series, options);
}
