// Checks the batches of one segment as the disk has them, a step at a time.
//
// It has its own copies of all that it needs, so that it can run on any thread.  It opens the files by
// their paths, and only during a step.  A finding therefore means nothing if the log has renamed, cut or
// deleted the segment meanwhile: see LogScrub.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "storage/fs/file_system.h"
#include "storage/log/checked_scanner.h"

namespace storage {

struct ScrubFinding {
  wire::Offset offset = 0;
  // The scrub goes on there.  The damage may hide further damage up to that offset.
  wire::Offset end_offset = 0;
  bool is_lost = false;  // the file has vanished or shrunk
  std::string description = {};
};

class SegmentScrub {
 public:
  struct Plan {
    std::string log_path;
    std::string index_path;
    SegmentBounds bounds;
    LeaderEpochs epochs;
    wire::Offset from = 0;
    // A repair reads through the page cache, where an older, valid page would hide the damage.
    bool evicts_damaged_file = false;
  };
  struct Step {
    int64_t read_bytes = 0;
    std::optional<ScrubFinding> finding = {};
  };

  // REQUIRES: `files` outlives this.
  SegmentScrub(FileSystem& files, Plan plan) : files_(files), plan_(std::move(plan)) {}
  SegmentScrub(const SegmentScrub&) = delete;
  SegmentScrub& operator=(const SegmentScrub&) = delete;

  // Checks about `max_bytes`, and stops early at a finding.  Blocks.  REQUIRES: !is_done().
  void run(int64_t max_bytes);
  const Step& last_step() const { return step_; }
  // The records below it are checked, or belong to a finding.
  wire::Offset next_offset() const;
  bool is_done() const { return is_done_; }

 private:
  // Ends the file before an unreadable sector, so that the scanner stops at the batch that holds it.
  struct ReadablePart final : ReadableFile {
    wire::Result<size_t> read(int64_t position, std::span<uint8_t> into) const override;

    std::shared_ptr<ReadableFile> file;
    mutable int64_t read_bytes = 0;
    mutable std::string failure;  // of the last read
  };

  void load_index();
  void scan_from(int64_t position);
  // Whether the scanner has found a valid batch at that entry of the index.
  bool try_entry(size_t entry);
  void seek();
  void scan(int64_t max_bytes);
  void note_finding(const std::string& why);
  // Nothing if the file has all its bytes.
  std::optional<std::string> describe_loss() const;
  // Returns the offset at which the scan goes on.
  wire::Offset skip_damage();

  FileSystem& files_;
  const Plan plan_;
  ReadablePart log_;
  std::vector<OffsetIndexEntry> index_;
  std::optional<CheckedScanner> scanner_;
  Step step_;
  bool is_done_ = false;
};

}  // namespace storage
