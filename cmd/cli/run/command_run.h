// One run of a command: starts the brokers, then the command, and ends them in the opposite order.
//
// It runs in the worker (guard.h), and waits in poll() for signals, children and the brokers' log.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/config/releases.h"
#include "cmd/broker/testing/chaos/run_files.h"
#include "cmd/cli/broker/cluster_plan.h"
#include "cmd/cli/run/guard.h"

namespace cli {

struct RunOptions {
  UpOptions cluster;
  std::vector<std::string> assignments;  // --env
  std::vector<std::string> command;      // not empty
  bool shows_log = false;                // as it comes, and not only after a failure
  bool is_quiet = false;                 // once the brokers serve: no log and no summary
  bool requires_clients = true;
  bool wants_findings = false;  // a report has them in any case
  std::string folder;           // of run_folder.h; empty if there is none
  std::optional<api::chaos::Plan> chaos;
};

inline constexpr std::string_view kCommandFailed = "failed";

struct RunOutcome {
  int exit_code = 0;
  std::string result;                                 // for the table of a matrix
  const cluster::config::Release* release = nullptr;  // that the brokers have emulated
};

// Prints the reason of any failure that is not the command's.
RunOutcome run_with_brokers(const RunOptions& options, WorkerSignals& signals);

}  // namespace cli
