// Whether a run has tested its release: the clients of all its brokers, and what to tell the user.
#pragma once

#include <cstddef>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "cmd/broker/testing/intercept/report/report.h"

namespace cli {

inline constexpr std::string_view kCausesOfNoClient =
    R"(The usual causes of a run without clients:
  - The tests were skipped, or none of those that ran uses Kafka.
  - The tests have a fixed address, or read another variable: give --port 9092, or --env.
  - tox passes on only the variables of pass_env: add KAFKA_BOOTSTRAP_SERVERS and ODRADEK_*.
  - nox skips a session whose Python is missing, and drops variables with include_outer_env=False.
  - Gradle's daemon finds the tests up to date, or in its build cache: gradle test --rerun.
  - go test reuses the results of its cache: go test -count=1.
  - The tests use only the fixtures' own methods, such as send.
  - With --as-version, the tests use only Odradek's own commands, or console tools before 0.11.
  - The tests use a broker that was started outside of the command, which is not counted.
If the command need not produce or consume, give --no-require-clients.
)";

// One report of the brokers of a run.  `release` is the run's; null without --as-version.
api::report::Report merge_for_run(const std::vector<api::report::Report>& parts,
                                  const cluster::config::Release* release);

// A journal has rows for Odradek's own commands, which a report leaves out.
api::report::Report without_own_commands(const api::report::Report& journal);

// Of the rows of a report.
struct ClientCount {
  // These have used the run's release; any, if the run has none.
  size_t tested = 0;         // they were served a produce, fetch or group request
  size_t unserved = 0;       // they have sent one, but got only errors or no response
  size_t administering = 0;  // they have sent only other requests, such as CreateTopics
  size_t idle = 0;           // they have only connected and fetched metadata, with any release
  size_t of_other_releases = 0;
  size_t without_emulation = 0;  // of them; their brokers have not learned the run's release
  std::set<std::string> other_releases = {};  // as words for a sentence
  size_t missing_brokers = 0;                 // whose clients are not known
};

// REQUIRES: `report` is one of merge_for_run().
ClientCount count_clients(const api::report::Report& report);

inline constexpr std::string_view kPassed = "passed";
inline constexpr std::string_view kNotTested = "not tested";
inline constexpr std::string_view kOnlyAdministered = "only administered";
inline constexpr std::string_view kPartlyTested = "partly tested";
inline constexpr std::string_view kNotCounted = "not counted";
// One of these.  All but kPassed are failures, unless the run needs no clients.
std::string_view result_of_passed_command(const ClientCount& count);

// Sentences on the clients and brokers that do not count as a test.  Empty if there are none.
std::vector<std::string> describe_uncounted(const ClientCount& count);

// Returns a sentence for each pattern of --chaos-spare that surely matches no client of the report.
std::vector<std::string> describe_unmatched_spares(const api::report::Report& report,
                                                   const std::vector<std::string>& patterns);

}  // namespace cli
