#include "storage/log/log_reader.h"

#include <algorithm>
#include <array>
#include <utility>

#include <fmt/core.h>

#include "wire/records/record.h"
#include "wire/records/record_batch.h"
#include "wire/records/record_batch_builder.h"

namespace storage {

using wire::ErrorCode;

namespace {

// Who reads so close to the end will read what comes next.
constexpr int64_t kNearEnd = 256 << 10;
// From here on it is cheaper to have the kernel send a file's pages than to read them first; of small
// batches it is not: what is written in small pieces lies in small pages, which are sent one by one.
constexpr int64_t kInFileMin = 48 << 10;
constexpr int64_t kBatchInFileMin = 12 << 10;
// From the last batch that the index knows to the last one that is asked for.
constexpr int kHeadersMax = 4;
// What a read counts for whose size is not known yet.
constexpr int64_t kColdBytesMax = 256 << 10;
// Of so many segments the indexes of aborted transactions are read at once.
constexpr int kColdIndexesMax = 64;
// For so long after a read beyond the tail, appends stay in the page cache.  A follower fetches without
// a pause, but a consumer may take minutes between two polls (max.poll.interval.ms).
constexpr wire::DurationMs kBrieflyBehindMs = 1'000;
constexpr wire::DurationMs kLaggingConsumerMs = 300'000;
// A consumer that is no further behind has just started or stumbled, and one read of the disk serves it.
constexpr int64_t kBrieflyBehindBytes = 2 << 20;

// The part of `bytes` that is whole entries below `upper_bound`, and where the next one begins.
struct WholeEntries {
  size_t size = 0;
  wire::Offset last_offset = wire::kNoOffset;
};
WholeEntries whole_entries(const wire::Bytes& bytes, wire::Offset upper_bound) {
  WholeEntries whole;
  while (whole.size < bytes.size()) {
    const auto entry = read_log_entry(bytes.span().subspan(whole.size), 0);
    if (!entry || !*entry) break;
    const auto size = static_cast<size_t>((*entry)->size);
    if (size > bytes.size() - whole.size || (*entry)->last_offset >= upper_bound) break;
    whole.size += size;
    whole.last_offset = (*entry)->last_offset;
  }
  return whole;
}

// A batch without records, as a compaction leaves it.
wire::Bytes empty_batch_at(wire::Offset offset, const LeaderEpochs& epochs) {
  wire::BatchOptions options;
  options.base_offset = offset;
  options.partition_leader_epoch = epochs.epoch_of(offset).value_or(wire::kNoEpoch);
  wire::RecordBatchBuilder builder(std::move(options));
  builder.override_last_offset(offset);
  return builder.build();
}

}  // namespace

wire::Result<std::optional<LogReader::ReadPlace>> LogReader::locate(wire::Offset offset) {
  for (const ReadHint& hint : hints_) {
    if (hint.offset != offset) continue;
    Segment& segment = segments_[segments_.index_of(offset)];
    if (segment.base_offset() != hint.segment_base || hint.position >= segment.size()) break;
    return std::optional(ReadPlace{&segment, hint.position});
  }
  if (offset >= tail_.first_offset()) {
    const TailCache::Place place = tail_.place_of(offset);
    const wire::Bytes& slab = place.bytes;
    size_t at = 0;
    for (;;) {
      const auto entry = read_log_entry(slab.span().subspan(at), 0);
      CHECK(entry.ok() && entry->has_value());
      if ((*entry)->last_offset >= offset) break;
      at += static_cast<size_t>((*entry)->size);
      if (at >= slab.size()) break;
    }
    Segment& segment = segments_[segments_.index_of(place.segment_base)];
    if (at < slab.size()) {
      return std::optional(ReadPlace{&segment, place.position + static_cast<int64_t>(at)});
    }
  }
  if (auto status = segments_.write_gathered(); !status) return status.error();
  for (size_t i = segments_.index_of(offset); i < segments_.size(); ++i) {
    const auto entry = segments_[i].find(offset);
    if (!entry) return entry.error();
    if (*entry) {
      return std::optional(ReadPlace{&segments_[i], (*entry)->position});
    }
  }
  return std::optional<ReadPlace>();
}

wire::Result<wire::Bytes> LogReader::read_bytes(const ReadPlace& place, int64_t size,
                                                bool may_wait) {
  if (tail_.holds(place.segment->base_offset(), place.position)) {
    return tail_.read(place.segment->base_offset(), place.position, size);
  }
  if (auto status = segments_.write_gathered(); !status) return status.error();
  auto file = place.segment->file();
  if (!file) return file.error();
  auto buffer = std::make_shared_for_overwrite<uint8_t[]>(static_cast<size_t>(size));
  const std::span<uint8_t> into(buffer.get(), static_cast<size_t>(size));
  const auto got =
      may_wait ? (*file)->read(place.position, into) : (*file)->read_cached(place.position, into);
  if (!got) return got.error();
  const uint8_t* data = buffer.get();
  return wire::Bytes(std::move(buffer), data, *got);
}

wire::Result<std::vector<AbortedTransaction>> LogReader::aborted_in(wire::Offset offset,
                                                                    const ReadPlace& place,
                                                                    int64_t size,
                                                                    wire::Offset next_offset) {
  std::vector<AbortedTransaction> aborted;
  size_t index = segments_.index_of(place.segment->base_offset());
  // As Kafka bounds it: by the next index entry, else by the segment's end.  That entry may be damaged.
  const auto bound = place.segment->offset_bound(place.position + size);
  if (!bound) return bound.error();
  const wire::Offset below = std::max(next_offset, bound->value_or(segments_.end_of(index)));
  // A transaction that began here may have ended in any of the segments behind.
  int cold_indexes = 0;
  for (; index < segments_.size() && cold_indexes < kColdIndexesMax; ++index) {
    const auto complete = aborts_.collect(index, offset, below, aborted);
    if (complete && *complete) break;
    if (complete) continue;
    if (!is_being_read(complete.error())) return complete.error();
    ++cold_indexes;
  }
  if (cold_indexes > 0) return being_read(folder_.path());
  return aborted;
}

wire::Result<FetchedRecords> LogReader::must_wait(const ReadPlace& place, int64_t size) {
  auto file = place.segment->file();
  if (!file) return file.error();
  return FetchedRecords{
      .records = {},
      .cold = ColdRange{&folder_.directory(), std::move(*file), place.position, size}};
}

// Without any room Kafka looks at no batch, so that none is too large; aborted transactions are told.
wire::Result<FetchedRecords> LogReader::nothing_fits(const ReadRequest& request,
                                                     const ReadPlace& place) {
  FetchedRecords fetched{.records = {}, .first_batch_too_large = request.max_bytes > 0};
  if (fetched.first_batch_too_large || !request.with_aborted) return fetched;
  auto aborted = aborted_in(request.offset, place, 0, request.offset);
  if (!aborted) return aborted.error();
  fetched.aborted = std::move(*aborted);
  return fetched;
}

// Where the whole entries of [place, end) end, and which offset is next: what a walk over all of
// them would find, found from the index.  Nothing where they are small or it takes long;
// to spare memory, an earlier boundary then.
wire::Result<std::optional<LogReader::ReadHint>> LogReader::last_boundary(const ReadPlace& place,
                                                                          const File& file,
                                                                          int64_t end,
                                                                          wire::Offset upper_bound,
                                                                          bool spares_memory) {
  Segment& segment = *place.segment;
  const auto indexed = segment.last_indexed(end);
  if (!indexed) return indexed.error();
  ReadHint boundary{.segment_base = segment.base_offset(), .position = *indexed};
  for (int headers = 0; headers < kHeadersMax && boundary.position >= place.position; ++headers) {
    std::array<uint8_t, wire::kBatchHeaderSize> header;
    if (headers > 0 && end - boundary.position < static_cast<int64_t>(header.size()))
      return std::optional(boundary);
    const auto got = file.read_cached(boundary.position, header);
    if (!got) return got.error();
    // Of an index that is not this file's, the read that walks finds out what is true.
    const auto entry = read_log_entry(std::span(header).first(*got), boundary.position);
    if (!entry || !*entry || (*entry)->magic < 2) break;
    if ((*entry)->size < kBatchInFileMin && !spares_memory) break;
    if ((*entry)->end() > end || (*entry)->last_offset >= upper_bound) {
      boundary.offset = (*entry)->base_offset;
      return std::optional(boundary);
    }
    boundary.position = (*entry)->end();
    boundary.offset = (*entry)->last_offset + 1;
    if (spares_memory && headers + 1 == kHeadersMax) return std::optional(boundary);
  }
  return std::optional<ReadHint>();
}

// Nothing where the bytes must be read: they are not all in the page cache or, unless memory is short, they are
// in the tail, few, or of small batches.
wire::Result<std::optional<FetchedRecords>> LogReader::read_in_file(const ReadRequest& request,
                                                                    const ReadPlace& place,
                                                                    int64_t size) {
  const bool exceeds_memory = size > request.memory.bytes;
  const int64_t size_min = exceeds_memory ? 1 : kInFileMin;
  if (size < size_min ||
      (!exceeds_memory && tail_.holds(place.segment->base_offset(), place.position)))
    return std::optional<FetchedRecords>();
  if (auto status = segments_.write_gathered(); !status) return status.error();
  auto file = place.segment->file();
  if (!file) return file.error();
  const bool spares_memory = exceeds_memory || request.memory.prefers_files;
  int64_t end = place.position + size;
  if (exceeds_memory && request.upper_bound_offset < segments_.end_offset) {
    const auto bound = place.segment->find(request.upper_bound_offset);
    if (bound && *bound) end = std::min(end, (*bound)->position);
  }
  const auto boundary =
      last_boundary(place, **file, end, request.upper_bound_offset, spares_memory);
  if (!boundary) return boundary.error();
  if (!*boundary || (*boundary)->offset > request.upper_bound_offset)
    return std::optional<FetchedRecords>();
  const int64_t whole = (*boundary)->position - place.position;
  if (whole < size_min) return std::optional<FetchedRecords>();
  wire::Bytes records = (*file)->sendable(place.position, whole);
  if (records.empty()) return std::optional<FetchedRecords>();
  auto fetched =
      found(request, place, std::move(records), (*boundary)->offset, static_cast<size_t>(size));
  if (!fetched) return fetched.error();
  return std::optional(std::move(*fetched));
}

wire::Result<FetchedRecords> LogReader::found(const ReadRequest& request, const ReadPlace& place,
                                              wire::Bytes records, wire::Offset next_offset,
                                              size_t size) {
  const size_t whole = records.size();
  hints_[next_hint_] = {next_offset, place.segment->base_offset(),
                        place.position + static_cast<int64_t>(whole)};
  next_hint_ = (next_hint_ + 1) % hints_.size();
  FetchedRecords fetched{.records = std::move(records)};
  if (fetched.records.file_place() != nullptr) {
    place.segment->note_lent();
  } else {
    fetched.memory_bytes = static_cast<int64_t>(size);
  }
  fetched.filled = next_offset < request.upper_bound_offset ? size : whole;
  if (request.with_aborted) {
    auto aborted = aborted_in(request.offset, place, static_cast<int64_t>(whole), next_offset);
    if (!aborted) return aborted.error();
    fetched.aborted = std::move(*aborted);
  }
  return fetched;
}

wire::Result<FetchedRecords> LogReader::read_one_batch(const ReadRequest& request,
                                                       const ReadPlace& place,
                                                       const LogEntry& batch, wire::Bytes start) {
  if (batch.last_offset >= request.upper_bound_offset) return FetchedRecords();
  if (batch.size > request.max_bytes && !request.min_one_message)
    return nothing_fits(request, place);
  Segment& segment = *place.segment;
  const int64_t size = std::min(segment.size() - place.position, batch.size);
  const bool is_in_tail = tail_.holds(segment.base_offset(), place.position);
  // From its file a batch costs no memory, however slowly the client reads it.
  if (request.may_be_in_file && (size > request.memory.bytes ||
                                 (size >= kInFileMin && (!is_in_tail || request.max_bytes <= 0)))) {
    auto file = segment.file();
    if (!file) return file.error();
    if (auto records = (*file)->sendable(place.position, size); !records.empty()) {
      return found(request, place, std::move(records), batch.last_offset + 1,
                   static_cast<size_t>(size));
    }
  }
  if (size > std::max(request.memory.bytes, request.memory.first_batch_bytes)) {
    // From the page cache the response's first batch would need no memory.
    if (request.may_be_in_file && request.min_one_message && !is_in_tail && !request.may_wait &&
        !request.has_waited)
      return must_wait(place, size);
    return FetchedRecords{.records = {}, .wanted_memory_bytes = size};
  }
  if (static_cast<int64_t>(start.size()) < size) {
    auto bytes = read_bytes(place, size, may_wait(request));
    if (!bytes) return bytes.error();
    start = std::move(*bytes);
    if (!may_wait(request) && !is_in_tail && static_cast<int64_t>(start.size()) < size)
      return must_wait(place, size);
  }
  const WholeEntries whole = whole_entries(start, request.upper_bound_offset);
  if (whole.size == 0) return FetchedRecords();
  return found(request, place, start.slice(0, whole.size), whole.last_offset + 1, start.size());
}

wire::Result<FetchedRecords> LogReader::try_read(const ReadRequest& request) {
  if (auto status = folder_.check_online(); !status) return status.error();
  if (request.offset < segments_.start_offset || request.offset > segments_.end_offset) {
    return wire::Error{
        ErrorCode::kOffsetOutOfRange,
        fmt::format("offset {} of {} is outside {} to {}", request.offset,
                    folder_.name().to_string(), segments_.start_offset, segments_.end_offset)};
  }
  if (request.offset == segments_.end_offset) tail_.want();
  if (request.offset >= std::min(request.upper_bound_offset, segments_.end_offset)) {
    return FetchedRecords();
  }
  const auto place = locate(request.offset);
  if (!place) return place.error();
  if (!*place) return FetchedRecords();
  Segment& segment = *(*place)->segment;
  if (&segment == &segments_.active() && segment.size() - (*place)->position <= kNearEnd)
    tail_.want();

  const int64_t left = segment.size() - (*place)->position;
  int64_t size = std::min(left, std::max(request.max_bytes, int64_t{wire::kBatchHeaderSize}));
  if (request.may_be_in_file) {
    auto in_file = read_in_file(request, **place, size);
    if (!in_file) return in_file.error();
    if (*in_file) return std::move(**in_file);
  }
  const bool exceeds_memory = size > request.memory.bytes;
  if (exceeds_memory)
    size = std::min(size, std::max(request.memory.bytes, int64_t{wire::kBatchHeaderSize}));
  // The tail answers with less than is asked for, if that saves a copy; a file only while the rest is on
  // the disk.
  const bool may_be_cold =
      !may_wait(request) && !tail_.holds(segment.base_offset(), (*place)->position);
  auto bytes = read_bytes(**place, size, may_wait(request));
  if (!bytes) return bytes.error();
  if (may_be_cold && static_cast<int64_t>(bytes->size()) < size) return must_wait(**place, size);
  const auto first = read_log_entry(bytes->span(), 0);
  if (!first) return first.error();
  if (!*first) {
    return wire::Error{ErrorCode::kCorruptMessage, segment.path(kLogSuffix) + " ends in a header"};
  }
  const bool is_alone = (*first)->size > std::min(request.max_bytes, request.memory.bytes);
  const WholeEntries whole = whole_entries(*bytes, request.upper_bound_offset);
  if (whole.size == 0 && !is_alone) return FetchedRecords();
  auto fetched = is_alone ? read_one_batch(request, **place, **first, std::move(*bytes))
                          : found(request, **place, bytes->slice(0, whole.size),
                                  whole.last_offset + 1, bytes->size());
  if (exceeds_memory && fetched && !fetched->records.empty())
    fetched->wanted_memory_bytes = (*first)->size;
  return fetched;
}

void LogReader::note_reader(const ReadRequest& request) {
  if (request.offset >= segments_.end_offset) return;
  if (request.offset >= tail_.first_offset()) return tail_.want();
  // The average size of the active segment's records spares a look into its index.
  const Segment& active = segments_.active();
  const wire::Offset behind = segments_.end_offset - request.offset;
  const wire::Offset records = segments_.end_offset - active.base_offset();
  const bool is_near =
      behind <= records && behind * (active.size() / records) <= kBrieflyBehindBytes;
  const bool is_brief = request.is_for_replica || is_near;
  tail_.expect_misses(folder_.clock().monotonic_ms() +
                      (is_brief ? kBrieflyBehindMs : kLaggingConsumerMs));
}

wire::Result<FetchedRecords> LogReader::read(const ReadRequest& request) {
  note_reader(request);
  auto fetched = needs_check(request) ? read_checked(request) : try_read(request);
  if (!fetched && is_being_read(fetched.error())) [[unlikely]] {
    const int64_t size = std::clamp<int64_t>(request.max_bytes, 0, kColdBytesMax);
    fetched = FetchedRecords{.records = {},
                             .cold = ColdRange{.directory = &folder_.directory(), .size = size}};
  }
  // A follower reaches the log end only by a batch, also if the last records are lost.  Until it has, the
  // partition may have too few in-sync replicas to take another.
  const wire::Offset end = segments_.end_offset;
  if (request.is_for_replica && request.min_one_message && request.offset < end &&
      request.upper_bound_offset >= end && segments_.active().size() == 0 && fetched &&
      !fetched->cold && fetched->records.empty()) [[unlikely]] {
    if (const auto place = locate(request.offset); place && !*place) {
      fetched->records = empty_batch_at(end - 1, checks_.epochs());
      fetched->filled = fetched->records.size();
    }
  }
  return fetched;
}

}  // namespace storage
