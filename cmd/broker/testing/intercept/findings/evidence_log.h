// The observations of one broker, in memory, in a file, or in both.
//
// An observation is in the file before the client gets its response, because fixtures end their
// brokers with SIGKILL right after a test.  Lives on the handlers' shard.
#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <string_view>

#include "cmd/broker/testing/intercept/findings/observation.h"
#include "wire/base/result.h"

namespace storage {
class File;
class FileSystem;
}  // namespace storage

namespace api::findings {

// The endings of the files in the folder of a run, and beside a saved report.
inline constexpr std::string_view kRunEvidenceEnding = ".evidence";
inline constexpr std::string_view kReportEvidenceEnding = ".observations";

class EvidenceLog {
 public:
  // The log ends with a final Gap before it grows beyond that.
  static constexpr size_t kBytesMax = size_t{16} << 20;
  // Later batches have no fingerprints, so a bulk load leaves room for the other observations.
  static constexpr size_t kFingerprintsMax = 1'000'000;

  enum class Memory : bool { kNone, kCopy };
  explicit EvidenceLog(Memory memory);

  // Continues the log in this file, if there is one.  REQUIRES: nothing has been added.
  wire::Status save_in(std::shared_ptr<storage::FileSystem> files, const std::string& path);

  // If the file fails, it logs a warning and empties the file, which then stands for missing evidence.
  void add(Observation observation);
  void clear();

  bool is_full() const { return is_full_; }
  bool has_requests() const { return has_requests_; }
  bool takes_fingerprints() const { return fingerprints_ < kFingerprintsMax; }
  // REQUIRES: Memory::kCopy.
  const std::string& bytes() const { return bytes_; }

 private:
  void append(const wire::Bytes& encoded);
  void check(const wire::Status& written);

  const Memory memory_;
  std::string bytes_;
  std::shared_ptr<storage::FileSystem> files_;
  std::shared_ptr<storage::File> file_;  // null: there is none, or it has failed
  size_t size_ = 0;
  size_t fingerprints_ = 0;
  wire::TimestampMs time_ms_ = 0;
  bool has_requests_ = false;
  bool is_full_ = false;
};

}  // namespace api::findings
