#include "storage/segment/segment.h"

#include <algorithm>
#include <array>
#include <utility>

#include <fmt/core.h>

#include "storage/directory/checkpoint_text.h"
#include "wire/base/elapsed.h"
#include "wire/base/log.h"

namespace storage {

namespace {

constexpr std::array kSegmentSuffixes = {kLogSuffix, kOffsetIndexSuffix, kTimeIndexSuffix,
                                         kTransactionIndexSuffix};

}  // namespace

std::string segment_file_name(wire::Offset base_offset, std::string_view suffix) {
  return fmt::format("{:020}{}", base_offset, suffix);
}

std::optional<wire::Offset> parse_segment_file_name(std::string_view name,
                                                    std::string_view suffix) {
  if (name.size() != kOffsetDigits + suffix.size() || !name.ends_with(suffix)) return std::nullopt;
  const auto offset = parse_number(name.substr(0, kOffsetDigits));
  if (!offset || *offset < 0 || *offset > kGreatestBaseOffset || name[0] == '-') {
    return std::nullopt;
  }
  return offset;
}

wire::Result<std::unique_ptr<Segment>> Segment::create(LogDirectory& directory,
                                                       const std::string& folder,
                                                       wire::Offset base_offset,
                                                       std::string_view suffix) {
  const FileInfo info{.modified_ms = directory.services().clock.wall_ms()};
  auto segment = std::make_unique<Segment>(directory, folder, base_offset, info, suffix);
  const std::string path = segment->path(kLogSuffix);
  // There may be a leftover of a segment that was deleted and whose name came back.
  auto file =
      directory.create(path, [path](FileSystem& files) { return create_empty_file(files, path); });
  if (!file) return file.error();
  segment->file_ = std::move(*file);
  segment->start_empty_indexes();
  segment->max_timestamp_ = MaxTimestamp{.offset = base_offset};
  segment->used_ = true;
  return segment;
}

std::string Segment::path(std::string_view suffix) const {
  return join_path(folder_, segment_file_name(base_offset_, suffix)) + suffix_;
}

wire::Status Segment::open_file() {
  used_ = true;
  if (file_ && !file_->needs_reopening()) return {};
  auto file = directory_.open(path(kLogSuffix), OpenMode::kUpdate);
  if (!file) return file.error();
  file_ = std::move(*file);
  return {};
}

wire::Result<std::shared_ptr<File>> Segment::file() {
  if (auto status = write_gathered(); !status) return status.error();
  if (auto status = open_file(); !status) return status.error();
  return file_;
}

bool Segment::must_roll(const LogOptions& options, int64_t incoming_bytes,
                        wire::Offset incoming_last_offset, wire::TimestampMs incoming_max_timestamp,
                        const wire::Clock& clock, wire::DurationMs jitter_ms) {
  if (size_ > options.max_segment_bytes() - incoming_bytes) return true;
  if (incoming_last_offset - base_offset_ > INT32_MAX) return true;
  if (size_ == 0) return false;
  const auto known = first_timestamp();
  if (!known) {
    if (is_being_read(known.error())) return false;
    wire::log::error("{}. Its age is unknown, so a new segment begins", known.error().detail);
    return true;
  }
  const wire::TimestampMs first = *known;
  const wire::DurationMs age =
      first >= 0 ? wire::elapsed_ms(first, incoming_max_timestamp) : clock.wall_ms() - created_ms_;
  // Partitions that were created together are due together, and wait for their turn.
  if (age > options.max_segment_ms() - jitter_ms && !directory_.is_backlogged()) return true;
  const auto limit = static_cast<size_t>(options.segment_index_bytes);
  return offset_index_.entries().size() >= limit / OffsetIndexEntry::kSize ||
         time_index_.entries().size() + 1 >= limit / TimeIndexEntry::kSize;
}

wire::Status Segment::write(const wire::Bytes& bytes) {
  if (auto status = write_gathered(); !status) return status;
  return write_at(size_, std::span(&bytes, 1));
}

wire::Status Segment::write_at(int64_t position, std::span<const wire::Bytes> chunks) {
  used_ = true;
  if (!file_ || file_->needs_reopening()) [[unlikely]] {
    if (auto status = open_file(); !status) return status;
  }
  modified_ms_ = directory_.services().clock.wall_ms();
  if (deferral_ && directory_.may_defer_writes())
    return file_->defer_write(position, chunks, *deferral_);
  wire::Status status = file_->write(position, chunks);
  directory_.write_if_large();
  return status;
}

wire::Result<std::shared_ptr<File>> Segment::cut_padding() {
  auto padded = file();
  if (!padded) return padded;
  if (auto status = file_->truncate(size_); !status) return status.error();
  file_->set_modified(modified_ms_);
  return padded;
}

void Segment::gather(wire::Bytes bytes) {
  gathered_bytes_ += bytes.size();
  gathered_.push_back(std::move(bytes));
}

wire::Status Segment::write_gathered() {
  if (gathered_.empty()) return {};
  const int64_t position = size_ - static_cast<int64_t>(gathered_bytes_);
  if (auto status = write_at(position, gathered_); !status) return status;
  gathered_.clear();
  gathered_bytes_ = 0;
  return {};
}

void Segment::note_batch(const AppendedBatch& batch, int64_t index_interval_bytes) {
  if (batch.follows_gap) index_last_batch();
  if (size_ == 0) first_timestamp_ = batch.max_timestamp;
  if (batch.max_timestamp > max_timestamp_->timestamp) {
    max_timestamp_ = MaxTimestamp{batch.max_timestamp, batch.last_offset};
  }
  if (batch.follows_gap || bytes_since_index_entry_ > index_interval_bytes)
    add_index_entry(batch.last_offset, size_);
  size_ += batch.size;
  bytes_since_index_entry_ += batch.size;
  last_batch_ = {batch.last_offset, batch.size};
}

void Segment::index_last_batch() {
  if (last_batch_.size > 0) add_index_entry(last_batch_.last_offset, size_ - last_batch_.size);
}

void Segment::add_index_entry(wire::Offset last_offset, int64_t position) {
  const OffsetIndexEntry entry{relative(last_offset), static_cast<int32_t>(position)};
  const auto& entries = offset_index_.entries();
  if (last_offset - base_offset_ > INT32_MAX ||
      !entry.may_follow(entries.empty() ? nullptr : &entries.back()))
    return;
  offset_index_.append(entry);
  add_time_entry();
  bytes_since_index_entry_ = size_ - position;
}

void Segment::add_time_entry() {
  if (max_timestamp_->timestamp < 0) return;
  const TimeIndexEntry entry{.timestamp = max_timestamp_->timestamp,
                             .relative_offset = relative(max_timestamp_->offset)};
  const auto& entries = time_index_.entries();
  if (entry.may_follow(entries.empty() ? nullptr : &entries.back())) time_index_.append(entry);
}

wire::Status Segment::load_offset_index() {
  if (offset_index_.loaded()) return {};  // for all but the first look-up: a path is long to build
  return offset_index_.load(directory_, path(kOffsetIndexSuffix));
}

wire::Result<std::optional<wire::Offset>> Segment::offset_bound(int64_t position) {
  used_ = true;
  if (auto status = load_offset_index(); !status) return status.error();
  const auto& entries = offset_index_.entries();
  const auto entry = std::partition_point(entries.begin(), entries.end(),
                                          [&](const auto& e) { return e.position < position; });
  if (entry == entries.end()) return std::optional<wire::Offset>();
  return std::optional(base_offset_ + entry->relative_offset);
}

wire::Result<int64_t> Segment::last_indexed(int64_t position) {
  used_ = true;
  if (auto status = load_offset_index(); !status) return status.error();
  const auto& entries = offset_index_.entries();
  const auto behind = std::partition_point(entries.begin(), entries.end(),
                                           [&](const auto& e) { return e.position <= position; });
  return behind == entries.begin() ? int64_t{0} : int64_t{std::prev(behind)->position};
}

wire::Result<IndexedOffsets> Segment::indexed_offsets() {
  used_ = true;
  if (auto status = load_offset_index(); !status) return status.error();
  return IndexedOffsets{base_offset_, offset_index_.entries()};
}

wire::Result<int64_t> Segment::scan_start(wire::Offset offset) {
  used_ = true;
  if (auto status = load_offset_index(); !status) return status.error();
  const OffsetIndexEntry* entry = offset_index_.lookup(offset - base_offset_);
  // An entry behind the end can only come from an index that belongs to another file.
  return entry == nullptr || entry->position >= size_ ? int64_t{0} : int64_t{entry->position};
}

wire::Error Segment::corrupt(const SegmentScanner& scanner) const {
  return {wire::ErrorCode::kCorruptMessage,
          fmt::format("{} at byte {}: {}", path(kLogSuffix), scanner.position(), scanner.why())};
}

wire::Result<std::optional<LogEntry>> Segment::find(wire::Offset offset) {
  const auto from = scan_start(offset);
  if (!from) return from.error();
  const auto open = file();
  if (!open) return open.error();
  SegmentScanner scanner(**open, *from, size_, SegmentScanner::Read::kHeaders);
  for (;;) {
    const auto more = scanner.next();
    if (!more) return more.error();
    if (!*more) break;
    if (scanner.entry().last_offset >= offset) return std::optional(scanner.entry());
  }
  if (scanner.invalid()) {
    return wire::Error{
        wire::ErrorCode::kCorruptMessage,
        fmt::format("{} at byte {}: {}", path(kLogSuffix), scanner.position(), scanner.why())};
  }
  return std::optional<LogEntry>();
}

wire::Result<std::optional<LogEntry>> Segment::find_by_timestamp(wire::TimestampMs timestamp,
                                                                 wire::Offset start_offset) {
  const auto candidate = first_candidate(timestamp, start_offset);
  if (!candidate) return candidate.error();
  auto from = scan_start(*candidate);
  if (!from) return from.error();
  const auto open = file();
  if (!open) return open.error();
  if (*from > 0) {
    // Nor has the offset index a checksum.  Its entry is wrong unless an earlier batch begins there.
    SegmentScanner indexed(**open, *from, size_, SegmentScanner::Read::kHeaders);
    const auto is_batch = indexed.next();
    if (!is_batch) return is_batch.error();
    if (!*is_batch || indexed.entry().last_offset > *candidate) from = last_indexed(*from - 1);
    if (!from) return from.error();
  }
  SegmentScanner scanner(**open, *from, size_, SegmentScanner::Read::kHeaders);
  for (;;) {
    const auto more = scanner.next();
    if (!more) return more.error();
    if (!*more && scanner.invalid()) return corrupt(scanner);
    if (!*more) return std::optional<LogEntry>();
    const LogEntry& entry = scanner.entry();
    if (entry.last_offset >= start_offset && entry.max_timestamp >= timestamp) {
      return std::optional(entry);
    }
  }
}

wire::Result<Segment::LastBatch> Segment::read_last_batch() {
  const auto from = scan_start(INT64_MAX);
  if (!from) return from.error();
  const auto open = file();
  if (!open) return open.error();
  SegmentScanner scanner(**open, *from, size_, SegmentScanner::Read::kHeaders);
  LastBatch last{.last_offset = base_offset_ - 1};
  for (;;) {
    const auto more = scanner.next();
    if (!more) return more.error();
    if (!*more) break;
    last = {scanner.entry().last_offset, scanner.entry().size};
  }
  if (scanner.invalid()) return corrupt(scanner);
  return last;
}

wire::Result<wire::Offset> Segment::read_next_offset() {
  const auto last = read_last_batch();
  if (!last) return last.error();
  return last->last_offset + 1;
}

wire::Result<wire::Offset> Segment::resume_at_end() {
  const auto last = read_last_batch();
  if (!last) return last.error();
  last_batch_ = *last;
  return last->last_offset + 1;
}

wire::Result<wire::TimestampMs> Segment::first_timestamp() {
  if (!first_timestamp_) {
    const auto first = find(base_offset_);
    if (!first) return first.error();
    if (*first) first_timestamp_ = (*first)->max_timestamp;
  }
  return first_timestamp_.value_or(wire::kNoTimestamp);
}

wire::Result<wire::TimestampMs> Segment::retention_timestamp() {
  const auto max = max_timestamp();
  if (!max) return max.error();
  if (max->timestamp < 0) return modified_ms();
  return has_damaged_timestamps_ ? std::max(max->timestamp, modified_ms()) : max->timestamp;
}

wire::Result<bool> Segment::check_timestamps(TimestampCheck::Urgency urgency) {
  if (unchecked_bytes_ == 0) return true;
  if (const auto known = max_timestamp(); !known) return known.error();
  if (!timestamp_check_ || !timestamp_check_->serves(urgency)) {
    const auto open = file();
    if (!open) return open.error();
    timestamp_check_ =
        std::make_unique<TimestampCheck>(directory_, *open, unchecked_bytes_, urgency);
  }
  if (!timestamp_check_->done()) return false;
  // After an error the next call reads again.
  const auto checked = std::exchange(timestamp_check_, nullptr)->result();
  if (!checked) return checked.error();
  if (checked->newest.timestamp > max_timestamp_->timestamp) max_timestamp_ = checked->newest;
  misdated_ = checked->misdated;
  has_damaged_timestamps_ = checked->has_damage;
  unchecked_bytes_ = 0;
  return true;
}

void Segment::after_timestamp_check(wire::Callback<void()> callback) {
  if (timestamp_check_ && !timestamp_check_->done())
    timestamp_check_->when_done(std::move(callback));
}

wire::Status Segment::set_modified(wire::TimestampMs modified_ms) {
  const auto open = file();
  if (!open) return open.error();
  (*open)->set_modified(modified_ms);
  modified_ms_ = modified_ms;
  return {};
}

wire::Result<std::vector<std::shared_ptr<File>>> Segment::seal() {
  if (auto status = load_indexes(); !status) return status.error();
  if (auto max = max_timestamp(); !max) return max.error();
  add_time_entry();
  // Kafka takes a segment without an .index file for a damaged one.
  auto changed = write_back(true);
  if (!changed || !may_be_padded()) return changed;
  auto cut = cut_padding();
  if (!cut) return cut.error();
  changed->push_back(std::move(*cut));
  return changed;
}

wire::Result<std::vector<std::shared_ptr<File>>> Segment::write_indexes() {
  return write_back(false);
}

wire::Result<std::vector<std::shared_ptr<File>>> Segment::write_back(bool even_if_empty) {
  std::vector<std::shared_ptr<File>> written;
  const auto write = [&](auto& index, std::string_view suffix, bool is_due) -> wire::Status {
    if (!is_due) return {};
    auto edit = take_edit(index, suffix);
    if (!edit) return edit.error();
    written.push_back(edit->file);
    return edit->apply();
  };
  wire::Status status = write(time_index_, kTimeIndexSuffix,
                              time_index_.dirty() || (even_if_empty && !time_index_.has_file()));
  if (status) {
    status = write(offset_index_, kOffsetIndexSuffix,
                   offset_index_.dirty() || (even_if_empty && !offset_index_.has_file()));
  }
  if (status) {
    status = write(transaction_index_, kTransactionIndexSuffix,
                   transaction_index_.dirty() && !transaction_index_.is_damaged());
  }
  if (!status) return status.error();
  return written;
}

bool Segment::release_unused(bool is_active) {
  if (std::exchange(used_, false) || may_be_padded()) return false;
  file_.reset();
  if (is_active) return true;
  offset_index_.unload();
  time_index_.unload();
  checksum_aborted(INT64_MAX);
  transaction_index_.unload();
  return true;
}

wire::Status Segment::rename_files(const std::string& suffix) {
  auto renames = [stem = join_path(folder_, segment_file_name(base_offset_, {})),
                  old_suffix = suffix_, suffix](FileSystem& files) {
    for (const auto each : kSegmentSuffixes) {
      const std::string name = stem + std::string(each);
      if (!files.exists(name + old_suffix)) continue;
      if (auto status = files.rename(name + old_suffix, name + suffix); !status) return status;
    }
    return wire::Status();
  };
  if (!suffix.ends_with(kDeletedSuffix)) return directory_.change(std::move(renames));
  // A cleaned segment has the name of the one before it, whose file may still await its removal.
  return directory_.replace(
      join_path(folder_, segment_file_name(base_offset_, kLogSuffix)) + suffix, std::move(renames));
}

wire::Result<std::vector<std::string>> Segment::rename_deleted() {
  if (auto status = rename(suffix_ + std::string(kDeletedSuffix)); !status) return status.error();
  std::vector<std::string> paths;
  for (const auto suffix : kSegmentSuffixes) paths.push_back(path(suffix));
  return paths;
}

wire::Status Segment::rename(std::string_view suffix) {
  if (auto status = rename_files(std::string(suffix)); !status) return status;
  suffix_ = suffix;
  return {};
}

void Segment::remove() {
  for (const auto suffix : kSegmentSuffixes) {
    (void)directory_.change([path = path(suffix)](FileSystem& files) {
      const auto status = files.exists(path) ? files.remove(path) : wire::Status();
      if (!status) wire::log::warn("{}", status.error().detail);
      return wire::Status();
    });
  }
}

bool Segment::has_indexes() const {
  FileSystem& files = directory_.services().files;
  return files.exists(path(kOffsetIndexSuffix)) && files.exists(path(kTimeIndexSuffix));
}

void Segment::start_empty_indexes() {
  offset_index_.start_empty();
  time_index_.start_empty();
  transaction_index_.start_empty();
}

wire::Status Segment::load_time_index() {
  used_ = true;
  if (time_index_.loaded()) return {};
  return time_index_.load(directory_, path(kTimeIndexSuffix));
}

wire::Status Segment::load_indexes() {
  // Both, also if the first is being read.
  const wire::Status offsets = load_offset_index();
  const wire::Status times = load_time_index();
  return offsets ? times : offsets;
}

}  // namespace storage
