// The files in each log directory that tell a start how the last process has stopped: the
// clean-shutdown flag, and the marks of synced_mark.h and boot_mark.h.
#pragma once

#include <cstdint>

#include "storage/manager/directory_set.h"
#include "wire/base/hash_map.h"

namespace storage {

struct LastStop {
  bool is_clean = false;
  bool nothing_lost = false;  // or only the process died: see boot_mark.h
  int64_t broker_epoch = -1;  // of a process that has left all its records on the disk
};

class StopMarks {
 public:
  StopMarks(FileSystem& files, const DirectorySet& directories)
      : files_(files), directories_(directories) {}

  // --- Of the last process.

  // Call it once for each directory.  An error takes the directory offline.  Blocks.
  void read(LogDirectory& directory);
  // Call it before any log changes: the next start must not believe the marks.  Blocks.
  wire::Status remove(const LogDirectory& directory);
  const LastStop& of(const LogDirectory& directory) const { return stops_.at(&directory); }
  bool are_all_clean() const { return are_all_clean_; }
  bool has_crashed() const { return !are_all_clean_ || has_crash_mark_; }
  // The epoch that all directories agree on, or -1.
  int64_t broker_epoch() const { return broker_epoch_; }
  void forget_broker_epoch() { broker_epoch_ = -1; }

  // --- For the next process.  See LogDirectories.

  void remember_crash();
  void mark_synced(int64_t broker_epoch, wire::Callback<void()> done);
  // Blocks.
  wire::Status mark_clean(const LogDirectory& directory, int64_t broker_epoch);

 private:
  FileSystem& files_;
  const DirectorySet& directories_;
  wire::HashMap<const LogDirectory*, LastStop> stops_;
  bool are_all_clean_ = true;
  bool has_crash_mark_ = false;
  int64_t broker_epoch_ = -1;
};

}  // namespace storage
