// Where the brokers of a run leave their journals: its own, and those that its command starts.
#pragma once

#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include "cmd/broker/testing/intercept/report/report.h"
#include "cmd/platform/os/descriptor.h"
#include "wire/base/result.h"

namespace cli {

// The temporary directory with the folders of all releases.  Both guard and worker remove it, because
// either may be killed.
wire::Result<std::string> make_run_directory();
void remove_run_directory(const std::string& path);

struct RunJournals {
  std::vector<api::report::Report> all;                // one for each start of a broker
  std::vector<api::report::Report> with_all_requests;  // of them; never those of the run's own
  size_t missing = 0;
};

// For one run of the command.
class RunFolder {
 public:
  // With kRequests the brokers also leave their evidence for findings.
  enum class Detail : bool { kClients, kRequests };

  // `number` is new in `run_directory`.
  static wire::Result<RunFolder> create(const std::string& run_directory, size_t number,
                                        Detail wanted);

  const std::string& path() const { return path_; }
  wire::Result<RunJournals> read() const;
  // `missing` is that of read().  REQUIRES: Detail::kRequests.
  api::report::Findings read_findings(size_t missing) const;
  // If this run is within the command of another, that one gets copies of the journals.
  wire::Status pass_on_to_enclosing_run() const;

 private:
  RunFolder(std::string path, std::string enclosing, os::Descriptor opened)
      : path_(std::move(path)), enclosing_(std::move(enclosing)), opened_(std::move(opened)) {}

  wire::Status copy_journals(const std::string& prefix) const;

  std::string path_;
  std::string enclosing_;  // the folder of that run; empty if there is none
  os::Descriptor opened_;  // for find_enclosing_run()
};

}  // namespace cli
