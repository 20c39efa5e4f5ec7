// One segment of a log: `<base offset>.log` and its indexes.
//
//   00000000000000001742.log         batches, one behind the other, and nothing else
//   00000000000000001742.index       see index_file.h
//   00000000000000001742.timeindex
//   00000000000000001742.txnindex    aborted transactions; absent where there are none
//   00000000000000001742.snapshot    see producer_snapshot.h: the producers as they were below 1742
//
// The last segment of a log is active: its index entries are in memory.  The others are sealed:
// neither file nor entries are held open longer than they are used.  While the log directory is
// queuing, whatever reads may fail with being_read().
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "storage/directory/log_directory.h"
#include "storage/fs/file_system.h"
#include "storage/log_options.h"
#include "storage/segment/index_file.h"
#include "storage/segment/indexed_offsets.h"
#include "storage/segment/segment_scanner.h"
#include "storage/segment/timestamp_check.h"
#include "storage/segment/transaction_index.h"
#include "wire/base/clock.h"
#include "wire/base/result.h"
#include "wire/base/types.h"

namespace storage {

inline constexpr std::string_view kLogSuffix = ".log";
inline constexpr std::string_view kOffsetIndexSuffix = ".index";
inline constexpr std::string_view kTimeIndexSuffix = ".timeindex";
inline constexpr std::string_view kTransactionIndexSuffix = ".txnindex";
inline constexpr std::string_view kSnapshotSuffix = ".snapshot";
inline constexpr std::string_view kDeletedSuffix = ".deleted";
inline constexpr std::string_view kCleanedSuffix = ".cleaned";
inline constexpr std::string_view kSwapSuffix = ".swap";
// Of the bytes from an offset on that were cut off or overwritten.  Nothing reads or deletes such a file.
inline constexpr std::string_view kDamagedSuffix = ".damaged";
inline constexpr size_t kOffsetDigits = 20;

// "00000000000000001742.log".
std::string segment_file_name(wire::Offset base_offset, std::string_view suffix);
// The offset in front of `suffix`, if `name` is such a file's.
std::optional<wire::Offset> parse_segment_file_name(std::string_view name, std::string_view suffix);

class Segment {
 public:
  // What is known of a batch that is being appended.
  struct AppendedBatch {
    wire::Offset last_offset = 0;
    wire::TimestampMs max_timestamp = wire::kNoTimestamp;
    int64_t size = 0;
    bool follows_gap = false;
  };
  // `suffix` stands behind the names of the files as long as a compaction is not done with them.
  Segment(LogDirectory& directory, std::string folder, wire::Offset base_offset,
          const FileInfo& info, std::string_view suffix = {})
      : directory_(directory),
        folder_(std::move(folder)),
        suffix_(suffix),
        base_offset_(base_offset),
        size_(info.size),
        created_ms_(directory.services().clock.wall_ms()),
        modified_ms_(info.modified_ms) {}

  // Creates the file of an empty segment in `folder`, its partition's directory.
  static wire::Result<std::unique_ptr<Segment>> create(LogDirectory& directory,
                                                       const std::string& folder,
                                                       wire::Offset base_offset,
                                                       std::string_view suffix = {});

  wire::Offset base_offset() const { return base_offset_; }
  int64_t size() const { return size_; }
  std::string path(std::string_view suffix) const;
  // Opens the file if it is not open; everything appended is in it.
  wire::Result<std::shared_ptr<File>> file();

  // --- Appending.

  bool must_roll(const LogOptions& options, int64_t incoming_bytes,
                 wire::Offset incoming_last_offset, wire::TimestampMs incoming_max_timestamp,
                 const wire::Clock& clock, wire::DurationMs jitter_ms);
  wire::Status write(const wire::Bytes& bytes);
  // With a value, the next writes wait for their sync where the directory allows it (File::defer_write()).
  void set_deferral(std::optional<Caching> caching) { deferral_ = caching; }
  // Until this call the last batches may be missing for whoever opens the file by its path.
  void queue_deferred_writes() const {
    if (file_ != nullptr) file_->queue_deferred_writes();
  }
  // An uncached write has left zeros behind the last batch, or may still.  The file stays open then.
  bool may_be_padded() const { return file_ != nullptr && file_->may_be_padded(); }
  // Cuts them off, and returns the file for a sync.  REQUIRES: may_be_padded().
  wire::Result<std::shared_ptr<File>> cut_padding();
  // Keeps bytes that write_gathered() writes, and whatever else asks for the file() before.
  void gather(wire::Bytes bytes);
  wire::Status write_gathered();
  size_t gathered_bytes() const { return gathered_bytes_; }
  // Notes a batch whose bytes have been written: sizes, timestamps, index entries.
  void note_batch(const AppendedBatch& batch, int64_t index_interval_bytes);
  // A gap follows the last batch.
  void index_last_batch();

  // Notes an aborted transaction whose marker is in this segment, unless it is noted already.
  wire::Status note_aborted(const AbortedTransaction& aborted);

  // --- Looking up.

  // Where a scan for `offset` may begin.
  wire::Result<int64_t> scan_start(wire::Offset offset);
  // The first entry whose last offset is at least `offset`; nothing if there is none.
  wire::Result<std::optional<LogEntry>> find(wire::Offset offset);
  // The first entry at or behind the one of `start_offset` whose greatest timestamp is at least
  // `timestamp`.
  wire::Result<std::optional<LogEntry>> find_by_timestamp(wire::TimestampMs timestamp,
                                                          wire::Offset start_offset);
  // Where that begins to look.
  wire::Result<wire::Offset> first_candidate(wire::TimestampMs timestamp,
                                             wire::Offset start_offset);
  // Adds the aborted transactions that reach into [from, below).  True if a segment behind this
  // one cannot hold another.
  wire::Result<bool> collect_aborted(wire::Offset from, wire::Offset below,
                                     std::vector<AbortedTransaction>& aborted);
  // An offset at or behind the end of the batches below `position`, as near as the index knows;
  // nothing if it knows none.
  wire::Result<std::optional<wire::Offset>> offset_bound(int64_t position);
  // Where the last batch begins that the index knows and that begins at or before `position`; 0 if
  // it knows none.
  wire::Result<int64_t> last_indexed(int64_t position);
  // Valid until the segment changes, or release_unused() is called.
  wire::Result<IndexedOffsets> indexed_offsets();
  // Where the records end: one past the last offset, the base offset if there are none.
  wire::Result<wire::Offset> read_next_offset();
  // Does the same for the active segment, and notes its last batch for index_last_batch().
  wire::Result<wire::Offset> resume_at_end();
  // What the time index says, as Kafka does: of a sealed segment that is the truth.
  wire::Result<MaxTimestamp> max_timestamp();
  // Has a job read what that needs, also if the directory is not queuing.  False until the job has ended.
  bool prefetch_max_timestamp();
  // Of the first batch; kNoTimestamp if there is none.  The age of a segment counts from it.
  wire::Result<wire::TimestampMs> first_timestamp();
  // The greatest timestamp.  When the file was last written, if no record has one or damage may hide one.
  wire::Result<wire::TimestampMs> retention_timestamp();
  // So many bytes at the front have headers whose timestamps may be wrong: this process did not validate
  // the batches, but another version or another broker, and has not checked them.
  int64_t unchecked_bytes() const { return unchecked_bytes_; }
  // Among those there may be a record of that time or later though no header says so.
  bool may_hide(wire::TimestampMs timestamp) const {
    return unchecked_bytes_ > 0 && may_have_hidden(timestamp);
  }
  // The same, but check_timestamps() does not change it.
  bool may_have_hidden(wire::TimestampMs timestamp) const {
    return unchecked_until_ms_ >= timestamp;
  }
  // Reads their records; max_timestamp() is right then.  False: a job is still reading.  Ask again later.
  wire::Result<bool> check_timestamps(
      TimestampCheck::Urgency urgency = TimestampCheck::Urgency::kBackground);
  // Does nothing unless such a job is reading.
  void after_timestamp_check(wire::Callback<void()> callback);
  // What the check has found.
  const std::vector<MisdatedRange>& misdated() const { return misdated_; }
  // What is in the file was not validated here; its last byte was written at that time.
  void doubt_timestamps(wire::TimestampMs written_ms) {
    unchecked_bytes_ = size_;
    unchecked_until_ms_ = written_ms;
    timestamp_check_.reset();
    misdated_.clear();
  }
  // When the data file was last written, which is the age of records without timestamps.  A cut keeps
  // that time, because the clock may be wrong by then.
  wire::TimestampMs modified_ms() const { return modified_ms_; }
  wire::Status set_modified(wire::TimestampMs modified_ms);
  // A response has been given a part of the file (File::sendable()).
  void note_lent() { was_lent_ = true; }

  // --- Records that a sealed segment had, and that its file lacks.

  struct Loss {
    int64_t whole_size = 0;
    wire::Offset first_offset = wire::kNoOffset;  // they reach to the next segment
  };
  const std::optional<Loss>& loss() const { return loss_; }
  void set_loss(std::optional<Loss> loss) { loss_ = loss; }

  // --- Changing what is there.

  // What stays if the segment ends before the batch that holds `offset`.
  struct Cut {
    wire::Offset offset = 0;
    int64_t size = 0;
    wire::Offset next_offset = 0;
    MaxTimestamp max_timestamp = {};
    int64_t last_batch_size = 0;
  };
  // Changes nothing.
  wire::Result<Cut> find_cut(wire::Offset offset);
  // The files stay as they are: nothing may be appended afterwards.  REQUIRES: `cut` is of this turn.
  void truncate(const Cut& cut);
  // If a socket may hold pages of the file, a copy takes its place: a cut would turn them into zeros.
  wire::Status leave_file_to_readers();
  // Seals it after truncate(); the edits make its files agree.  Until they are applied,
  // release_unused() must not be called.
  wire::Result<std::vector<FileEdit>> seal_truncated();
  enum class Check : uint8_t {
    kLastBatch,  // headers, and what the last write may not have finished
    kEveryBatch,
  };
  // Reads the file from where the index is trusted, and cuts it behind the last good batch.  Calls
  // `visit` for each batch of format 2, of which the header is there, and perhaps no more.  What is
  // damaged, and not only torn, is kept aside (damage.h).
  struct Recovery {
    wire::Offset trusted_offset = 0;  // index entries below are believed if the file agrees
    wire::Offset expected_offset = 0;
    wire::Offset end_offset = INT64_MAX;  // batches at or behind it were truncated
    int64_t index_interval_bytes = 0;
    Check check = Check::kEveryBatch;
    bool refuses_damage = false;      // see LogOpen
    bool has_later_segments = false;  // that are not empty
    wire::Offset synced_offset = 0;   // no crash has torn a batch below
    // Called before damage is cut off, with the offset at which the segment will end.
    std::function<wire::Status(wire::Offset next_offset)> on_damage = nullptr;
  };
  struct Recovered {
    int64_t cut_bytes = 0;
    bool is_damaged = false;
  };
  using Visit = std::function<void(const wire::RecordBatchView&)>;
  wire::Result<Recovered> recover(const Recovery& how, const Visit& visit);

  // --- Files.

  // Completes both index files and cuts off the padding.  Returns the changed files for a sync.
  wire::Result<std::vector<std::shared_ptr<File>>> seal();
  // Appends the new index entries to the files, if there are any.
  wire::Result<std::vector<std::shared_ptr<File>>> write_indexes();
  // Closes the file and drops what can be read again, if nothing used it since the last call.  True
  // if it is closed: no further call is needed before it is used.
  bool release_unused(bool is_active);
  // Appends ".deleted" to the names of its files.  Returns all paths that this may have made.
  wire::Result<std::vector<std::string>> rename_deleted();
  bool has_open(const File& file) const { return file_.get() == &file; }
  // Puts `suffix` in the place of the one that its files have now.
  wire::Status rename(std::string_view suffix);
  // The directory has been renamed.
  void set_folder(std::string folder) { folder_ = std::move(folder); }
  const std::string& suffix() const { return suffix_; }
  // Removes its files.  What cannot be removed is left, with a log line.
  void remove();

  // Blocks.
  bool has_indexes() const;
  // Unlike a sparse index, that of transactions is wrong if entries are missing.  A damaged one
  // is neither read nor written, so that it cannot pass for whole after a crash.
  wire::Result<bool> is_transaction_index_damaged();
  // Puts a rebuilt one in its place.
  wire::Status replace_aborted(std::span<const AbortedTransaction> aborted);
  // An index that does not begin like this is damaged.
  void expect_aborted(AbortedChecksum checksum);
  // Of the entries below that offset, or of more if an earlier call has asked for them.
  AbortedChecksum checksum_aborted(wire::Offset below);
  void start_empty_indexes();
  wire::Status load_indexes();
  TransactionIndex& transaction_index() { return transaction_index_; }

  // `end_offset`: where the next segment begins, or the log ends.
  wire::Status check_invariants(wire::Offset end_offset, bool is_active) const;

 private:
  struct LastBatch {
    wire::Offset last_offset = 0;
    int64_t size = 0;  // 0: there is none, or it has not been read
  };

  // No checksum covers the offset, which may be damaged.
  wire::Result<LastBatch> read_last_batch();

  struct LastTimeEntry {
    bool is_read = false;  // set on the shard
    std::optional<TimeIndexEntry> entry;
  };

  // A segment that another version wrote may hold offsets beyond the reach of its indexes
  // (KAFKA-5413).  Lookups scan for those.
  int32_t relative(wire::Offset offset) const {
    return static_cast<int32_t>(std::min<int64_t>(offset - base_offset_, INT32_MAX));
  }
  wire::Status load_offset_index();
  wire::Status load_time_index();
  // Moves `candidate` past the batches that are no newer than `older`, an entry of the time index.
  // REQUIRES: both indexes are loaded.
  wire::Result<wire::Offset> skip_older_batches(const TimeIndexEntry& older,
                                                wire::Offset candidate);
  // In the header of the batch at `offset`; nothing if there is no such batch, or damage hides it.
  wire::Result<std::optional<wire::TimestampMs>> header_timestamp(wire::Offset offset);
  wire::Status open_file();
  wire::Status write_at(int64_t position, std::span<const wire::Bytes> chunks);
  // Gives those of its files that exist the suffix in the place of theirs.
  wire::Status rename_files(const std::string& suffix);
  template <typename Index>
  wire::Result<FileEdit> take_edit(Index& index, std::string_view suffix) {
    auto file = directory_.open(path(suffix), OpenMode::kCreate);
    if (!file) return file.error();
    return index.take_edit(std::move(*file));
  }
  wire::Error corrupt(const SegmentScanner& scanner) const;
  // Does nothing if the batch has one.
  void add_index_entry(wire::Offset last_offset, int64_t position);
  void add_time_entry();
  wire::Result<std::vector<std::shared_ptr<File>>> write_back(bool even_if_empty);
  // Cuts both indexes down to what lies below `offset` and agrees with the file; the position to
  // read from.
  wire::Result<int64_t> trim_indexes(wire::Offset offset);
  // What recover() does, but for cutting the file.  Returns the last entry, if there is one.
  wire::Result<std::optional<LogEntry>> rebuild_from_file(const Recovery& how, const Visit& visit);
  // REQUIRES: the file is open, and size_ is where its valid batches end.
  wire::Result<bool> ends_in_damage(const Recovery& how, wire::Offset next_offset);
  wire::Status load_transaction_index();
  // Drops the aborted transactions whose markers are at or behind `offset`.
  wire::Status trim_transaction_index(wire::Offset offset);

  LogDirectory& directory_;
  std::string folder_;
  std::string suffix_;
  const wire::Offset base_offset_;
  int64_t size_ = 0;
  wire::TimestampMs created_ms_ = 0;
  wire::TimestampMs modified_ms_ = 0;
  int64_t bytes_since_index_entry_ = 0;
  LastBatch last_batch_;
  std::optional<MaxTimestamp> max_timestamp_;
  std::shared_ptr<LastTimeEntry> last_time_entry_;  // until max_timestamp_ is known
  int64_t unchecked_bytes_ = 0;
  wire::TimestampMs unchecked_until_ms_ = wire::kNoTimestamp;
  std::unique_ptr<TimestampCheck> timestamp_check_;
  std::vector<MisdatedRange> misdated_;
  bool has_damaged_timestamps_ = false;
  // Nothing: not read yet.
  std::optional<wire::TimestampMs> first_timestamp_;
  std::shared_ptr<File> file_;
  std::vector<wire::Bytes> gathered_;  // the last bytes below size_, not in the file yet
  size_t gathered_bytes_ = 0;
  std::optional<Caching> deferral_;
  OffsetIndex offset_index_;
  TimeIndex time_index_;
  TransactionIndex transaction_index_;
  AbortedChecksum aborted_checksum_;
  std::optional<Loss> loss_;
  bool used_ = false;
  bool was_lent_ = false;
};

}  // namespace storage
