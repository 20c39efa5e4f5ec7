// The observations of all brokers of a cluster or a run, and the findings that follow from them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "cmd/broker/testing/intercept/findings/finding.h"
#include "cmd/broker/testing/intercept/findings/observation.h"

namespace storage {
class FileSystem;
}

namespace api::findings {

class Evidence {
 public:
  // Logs beyond that count as missing.
  static constexpr size_t kBytesMax = size_t{128} << 20;
  // Of the findings with the same kind and certainty.
  static constexpr size_t kSimilarFindingsMax = 25;

  enum class Scope : uint8_t {
    kOneOfSeveralBrokers,  // what it lacks may well be on another broker
    kRunningBrokers,
    kEndedBrokers,
  };

  // The bytes of an EvidenceLog.  One that is empty or damaged counts as missing.
  void add_log(const wire::Bytes& log);
  // The files with this ending.
  void add_files(storage::FileSystem& files, const std::string& directory, std::string_view ending);
  // No loss is certain without the log of some broker.  `why` is for the report's notes.
  void add_missing_log(const std::string& why);

  report::Findings judge(Scope scope) &&;

 private:
  std::vector<Observation> observations_;
  size_t bytes_ = 0;
  int64_t starts_ = 0;
  std::string why_incomplete_;  // the first reason
};

}  // namespace api::findings
