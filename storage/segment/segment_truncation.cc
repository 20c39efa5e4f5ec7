// Segment: ends it before an offset.
#include <algorithm>
#include <utility>

#include <fmt/core.h>

#include "storage/segment/segment.h"
#include "wire/base/log.h"

namespace storage {

namespace {

template <typename Entry>
size_t count_below(const IndexFile<Entry>& index, int64_t relative_offset) {
  const auto& entries = index.entries();
  const auto end = std::partition_point(entries.begin(), entries.end(), [&](const Entry& entry) {
    return entry.relative_offset < relative_offset;
  });
  return static_cast<size_t>(end - entries.begin());
}

wire::Status replace_by_copy(FileSystem& files, const std::string& path) {
  const std::string temporary = path + ".tmp";
  const auto file = files.open(path, OpenMode::kRead);
  wire::Status status = file ? copy_file(files, **file, 0, temporary) : file.error();
  if (status) return files.rename(temporary, path);
  (void)files.remove(temporary);
  return status;
}

// Whether a batch begins at `position` that a cut at `offset` keeps.
wire::Result<bool> keeps_batch_at(const File& file, int64_t position, int64_t size,
                                  wire::Offset offset) {
  SegmentScanner scanner(file, position, size, SegmentScanner::Read::kHeaders);
  const auto more = scanner.next();
  if (!more) return more.error();
  return *more && scanner.entry().last_offset < offset;
}

}  // namespace

wire::Result<Segment::Cut> Segment::find_cut(wire::Offset offset) {
  const wire::Status transactions = load_transaction_index();
  if (auto status = load_indexes(); !status) return status.error();
  if (!transactions) return transactions.error();
  // Its batches may be damaged.
  if (offset <= base_offset_)
    return Cut{offset, 0, base_offset_, MaxTimestamp{.offset = base_offset_}};
  const auto indexed = scan_start(offset - 1);
  if (!indexed) return indexed.error();
  const auto open = file();
  if (!open) return open.error();
  const auto is_kept = keeps_batch_at(**open, *indexed, size_, offset);
  if (!is_kept) return is_kept.error();
  // Otherwise that batch or its entry is damaged, and does not tell where the one before it ends.
  const int64_t from = *is_kept ? *indexed : 0;
  Cut cut{.offset = offset,
          .size = from,
          .next_offset = base_offset_,
          .max_timestamp = {.offset = base_offset_}};
  // The time index knows the batches up to the entry of the offset index.
  if (const size_t count = count_below(time_index_, offset - base_offset_); count > 0) {
    const TimeIndexEntry& newest = time_index_.entries()[count - 1];
    cut.max_timestamp = {newest.timestamp, base_offset_ + newest.relative_offset};
  }
  SegmentScanner scanner(**open, from, size_, SegmentScanner::Read::kHeaders);
  // No checksum covers a base offset.  One that is too high shows only in the batch behind it.
  bool may_be_raised = false;
  for (;;) {
    const auto more = scanner.next();
    if (!more) return more.error();
    const bool is_reached = cut.next_offset >= offset;
    if (scanner.invalid() && !is_reached) return corrupt(scanner);
    if (!*more) return cut;
    const LogEntry& entry = scanner.entry();
    if (entry.base_offset < cut.next_offset && (may_be_raised || !is_reached)) {
      return wire::Error{wire::ErrorCode::kCorruptMessage,
                         fmt::format("{} at byte {}: the offsets are out of order",
                                     path(kLogSuffix), entry.position)};
    }
    if (is_reached || entry.last_offset >= offset) return cut;
    may_be_raised = from > 0 && entry.position == from
                        ? entry.last_offset - base_offset_ >
                              offset_index_.lookup(offset - 1 - base_offset_)->relative_offset
                        : entry.base_offset > cut.next_offset;
    cut.size = entry.end();
    cut.last_batch_size = entry.size;
    cut.next_offset = entry.last_offset + 1;
    if (entry.max_timestamp > cut.max_timestamp.timestamp)
      cut.max_timestamp = {entry.max_timestamp, entry.last_offset};
  }
}

void Segment::truncate(const Cut& cut) {
  loss_.reset();
  (void)trim_transaction_index(cut.offset);  // it is loaded
  size_t entries = count_below(offset_index_, cut.offset - base_offset_);
  while (entries > 0 && offset_index_.entries()[entries - 1].position >= cut.size) --entries;
  offset_index_.truncate(entries);
  time_index_.truncate(count_below(time_index_, cut.offset - base_offset_));
  size_ = cut.size;
  last_batch_ = {cut.next_offset - 1, cut.last_batch_size};
  max_timestamp_ = cut.max_timestamp;
  if (size_ == 0) first_timestamp_.reset();
  // max_timestamp() will not know of what is misdated.
  unchecked_bytes_ = misdated_.empty() ? std::min(unchecked_bytes_, size_) : size_;
  misdated_.clear();
  timestamp_check_.reset();
  const auto& offsets = offset_index_.entries();
  bytes_since_index_entry_ = size_ - (offsets.empty() ? 0 : offsets.back().position);
}

wire::Status Segment::leave_file_to_readers() {
  if (!std::exchange(was_lent_, false)) return {};
  queue_deferred_writes();
  file_.reset();
  return directory_.change([path = path(kLogSuffix)](FileSystem& files) {
    // Without the copy, only the truncated records can reach a consumer as zeros.
    if (auto status = replace_by_copy(files, path); !status)
      wire::log::warn("{}. The segment is cut in place", status.error().detail);
    return wire::Status();
  });
}

wire::Result<std::vector<FileEdit>> Segment::seal_truncated() {
  add_time_entry();
  auto data = file();
  if (!data) return data.error();
  std::vector<FileEdit> edits = {{.file = std::move(*data),
                                  .position = size_,
                                  .truncates = true,
                                  .modified_ms = modified_ms_}};
  const auto add = [&](auto& index, std::string_view suffix) -> wire::Status {
    auto edit = take_edit(index, suffix);
    if (!edit) return edit.error();
    edits.push_back(std::move(*edit));
    return {};
  };
  wire::Status status = add(time_index_, kTimeIndexSuffix);
  if (status) status = add(offset_index_, kOffsetIndexSuffix);
  if (status && transaction_index_.dirty() && !transaction_index_.is_damaged())
    status = add(transaction_index_, kTransactionIndexSuffix);
  if (!status) return status.error();
  return edits;
}

}  // namespace storage
