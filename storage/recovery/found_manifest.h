// The manifest that a start finds (manifest_format.h), and what it says of the segments.
#pragma once

#include <cstdint>
#include <optional>

#include "storage/log/log_manifest.h"
#include "storage/recovery/loading_log.h"

namespace storage {

class FoundManifest {
 public:
  explicit FoundManifest(LoadingLog& log) : log_(log) {}

  // Tells `writer` what the file has, and empties a file that cannot be believed.
  wire::Status read(LogManifest& writer);
  // Creates an empty file in the place of each missing segment.
  wire::Status replace_missing_segments();
  // Tells the opened segments their listed sizes and aborted transactions.
  void set_expectations() const;

  bool empty() const { return manifest_.segments.empty(); }
  // There is none, though a log like this would have one.
  bool is_lost() const { return is_lost_; }
  uint32_t epochs_checksum() const { return manifest_.epochs_checksum; }
  // Nothing unless the segment is listed as closed.
  std::optional<int64_t> size_of(const Segment& segment) const;
  // Whether the segment was active or not yet created when the manifest was written.
  bool is_older_than(const Segment& segment) const;

 private:
  // `has_current_start`: the checkpoint knows of every segment that was deleted.
  wire::Status do_without(bool has_current_start);

  LoadingLog& log_;
  Manifest manifest_;
  bool is_lost_ = false;
};

}  // namespace storage
