// The two sparse indexes of a segment.
//
//   .index      offset  size  field                     .timeindex  offset  size  field
//                    0     4  relative offset                            0     8  timestamp
//                    4     4  position in the .log                       8     4  relative offset
//
// An .index entry is (last offset of a batch, where that batch begins); one is added for the first
// batch behind every index.interval.bytes, and for the batches beside a gap (indexed_offsets.h).
// A .timeindex entry is (greatest timestamp so far, last offset of the batch that holds it), added
// together with an .index entry if that timestamp is new, and once more when the segment is sealed.
// Offsets are relative to the segment's base offset.
//
// Kafka maps these files and preallocates them; here the entries of an active segment live in
// memory, are appended to the file when Log checkpoints, and those of a sealed segment are read
// when a lookup needs them.  The files hold what Kafka's hold after a clean close: entries and
// nothing else.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "storage/directory/log_directory.h"
#include "storage/fs/file_system.h"
#include "storage/segment/file_edit.h"
#include "wire/base/result.h"
#include "wire/base/types.h"

namespace storage {

struct OffsetIndexEntry {
  static constexpr size_t kSize = 8;

  int32_t relative_offset = 0;
  int32_t position = 0;

  // What a look-up by offset compares.
  int64_t key() const { return relative_offset; }
  // Entries rise in both columns.
  bool may_follow(const OffsetIndexEntry* previous) const {
    if (previous == nullptr) return relative_offset >= 0 && position >= 0;
    return relative_offset > previous->relative_offset && position > previous->position;
  }
  void encode(uint8_t* to) const;
  static OffsetIndexEntry decode(const uint8_t* from);
  bool operator==(const OffsetIndexEntry&) const = default;
};

struct TimeIndexEntry {
  static constexpr size_t kSize = 12;

  wire::TimestampMs timestamp = wire::kNoTimestamp;
  int32_t relative_offset = 0;

  int64_t key() const { return timestamp; }
  bool may_follow(const TimeIndexEntry* previous) const {
    if (previous == nullptr) return timestamp >= 0 && relative_offset >= 0;
    return timestamp > previous->timestamp && relative_offset >= previous->relative_offset;
  }
  void encode(uint8_t* to) const;
  static TimeIndexEntry decode(const uint8_t* from);
  bool operator==(const TimeIndexEntry&) const = default;
};

static_assert(OffsetIndexEntry::kSize == 4 + 4);
static_assert(TimeIndexEntry::kSize == 8 + 4);

// The entries at the front of `bytes` that form an index; what is behind them is no entry.
template <typename Entry>
std::vector<Entry> decode_index(std::span<const uint8_t> bytes);

// Reads only the end of a time index.  Nothing if the file is empty, cannot be read, or does not end with
// rising entries: IndexFile::load() then tells what is wrong.  Blocks.
std::optional<TimeIndexEntry> read_last_time_entry(FileSystem& files, const std::string& path);

template <typename Entry>
class IndexFile {
 public:
  bool loaded() const { return loaded_; }
  // REQUIRES: loaded().
  const std::vector<Entry>& entries() const { return entries_; }

  // Begins an index that has no file yet.
  void start_empty();
  // Reads the file if the entries are not in memory.  A missing file is an empty index.
  wire::Status load(FileSystem& files, const std::string& path);
  // The same for the shard: being_read() while the directory is queuing.
  wire::Status load(LogDirectory& directory, const std::string& path);
  // Forgets the entries in memory, if the file has them all.
  void unload();
  // REQUIRES: loaded().
  bool has_file() const { return has_file_; }

  // REQUIRES: loaded(), and the entry may follow the last one.
  void append(const Entry& entry) { entries_.push_back(entry); }
  // The last entry whose key is at most `key`.  REQUIRES: loaded().
  const Entry* lookup(int64_t key) const;
  // Drops the entries from the `count`th on.
  void truncate(size_t count);
  // Memory holds what the file does not, or the other way round.
  bool dirty() const { return loaded_ && (in_file_ != entries_.size() || file_is_longer_); }
  // The file that was loaded has bytes that are no entries, or was marked, and has not been written since.
  bool is_damaged() const { return is_damaged_; }
  // REQUIRES: loaded().
  void mark_damaged() { is_damaged_ = file_is_longer_ = true; }
  // What makes `file` equal to the entries.  From now on it counts as done.  REQUIRES: loaded().
  FileEdit take_edit(std::shared_ptr<File> file);

 private:
  void adopt(const std::optional<wire::Bytes>& bytes);

  std::vector<Entry> entries_;
  size_t in_file_ = 0;           // entries that the file has, at its front
  bool file_is_longer_ = false;  // it has something behind them
  bool is_damaged_ = false;
  bool has_file_ = false;
  bool loaded_ = false;
  std::shared_ptr<const FileRead> read_;
};

using OffsetIndex = IndexFile<OffsetIndexEntry>;
using TimeIndex = IndexFile<TimeIndexEntry>;

}  // namespace storage
