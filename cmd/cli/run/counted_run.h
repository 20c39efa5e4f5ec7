// One run of a command, with the count of its clients and their report.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "cmd/broker/testing/intercept/findings/finding.h"
#include "cmd/cli/run/command_run.h"
#include "wire/base/result.h"

namespace cli {

struct CountedOutcome {
  int exit_code = 0;
  std::string result;                  // for the table of a matrix
  std::optional<size_t> clients = {};  // nothing: they were not counted
  bool needs_causes = false;           // the user should see why a run may have no clients
  // Empty unless the options want findings or a report.  The certain losses come first.
  std::vector<api::report::Finding> findings = {};
  // These tell of limits that were hit, of missing evidence, and of spared clients that never came.
  std::vector<std::string> notes = {};
  std::vector<api::chaos::Event> events = {};
};

// `run_directory` is that of make_run_directory(), and `number` is new in it.  Without the directory
// the command still runs, unless the options need the clients.  Prints what does not count as a test.
CountedOutcome run_and_count(RunOptions options, const wire::Result<std::string>& run_directory,
                             size_t number, WorkerSignals& signals);

}  // namespace cli
