#include "storage/log/log_checks.h"

#include <algorithm>
#include <set>
#include <vector>

#include <fmt/core.h>

#include "wire/base/log.h"

namespace storage {
namespace {

using wire::ErrorCode;
using wire::Offset;

// Records count as recent for up to three times as long.
constexpr wire::DurationMs kRecentMs = 3'000;
constexpr wire::DurationMs kRepairPatienceMs = 60'000;
constexpr size_t kFindingsMax = 64;
constexpr int64_t kWindowMin = 16 << 10;
constexpr int64_t kWindowMax = 256 << 10;
constexpr int64_t kScannedBytesMax = 4 << 20;
// So many batches, and as many entries of the index, are tried in search of the end of damage.
constexpr size_t kTriesMax = 64;
// It is empty.  Any other file with that suffix has the same effect.
constexpr std::string_view kFoundDamageFile = "found.damaged";

// Two batches confirm each other's offsets, which no checksum covers.
bool has_confirmed_start(size_t batches, Offset first_offset, Offset offset, bool continues) {
  return batches > 1 ? first_offset <= offset : continues && first_offset == offset;
}

// The position of the batch with the log start offset, if the headers from the damage on lead to it without
// a gap.  A recovery passes such damage, too.
wire::Result<std::optional<int64_t>> pass_deleted_damage(Segment& segment, DamageStart damage,
                                                         Offset log_start_offset) {
  const auto file = segment.file();
  if (!file) return file.error();
  SegmentScanner scanner(**file, damage.position, segment.size(), SegmentScanner::Read::kHeaders);
  for (Offset expected = damage.offset;;) {
    const auto more = scanner.next();
    if (!more) return more.error();
    const LogEntry& entry = scanner.entry();
    if (!*more || entry.magic < 2 || entry.base_offset != expected) return std::optional<int64_t>();
    if (entry.last_offset >= log_start_offset) return std::optional(entry.position);
    expected = entry.last_offset + 1;
  }
}

// That is no damage, and all replicas may meet it at once.
bool is_short_of_descriptors(const wire::Error& error) {
  return error.detail.ends_with(kNoDescriptorAdvice);
}

// The repair goes on without it, for example on a full disk.
void keep_aside(FileSystem& files, const std::string& path, const wire::Bytes& bytes) {
  if (files.exists(path)) return;
  const auto file = create_empty_file(files, path);
  const wire::Status status = file ? (*file)->write(0, bytes) : file.error();
  if (!status) wire::log::warn("the damaged bytes are not kept: {}", status.error().detail);
}

// By the path, because the segment's own descriptor queues only appends.
struct Overwrite {
  wire::Status operator()(FileSystem& files) const {
    keep_aside(files, aside_path, damaged);
    const auto file = files.open(path, OpenMode::kUpdate);
    if (!file) return file.error();
    if (auto status = (*file)->write(position, bytes); !status) return status;
    (*file)->set_modified(modified_ms);
    return syncs ? (*file)->sync() : wire::Status();
  }

  std::string path;
  int64_t position = 0;
  wire::Bytes bytes;
  std::string aside_path;
  wire::Bytes damaged;
  wire::TimestampMs modified_ms = 0;  // stays, because retention may count from it
  bool syncs = false;                 // never on the shard
};

}  // namespace

// Compaction leaves gaps, too, but it writes new indexes.
wire::Result<bool> has_lost_end(Segment& segment, Offset next_offset) {
  if (segment.loss()) return true;
  const auto last_indexed = segment.last_indexed(INT64_MAX);
  if (!last_indexed) return last_indexed.error();
  const auto newest = segment.max_timestamp();
  if (!newest) return newest.error();
  return (*last_indexed > 0 && *last_indexed >= segment.size()) ||
         (newest->timestamp >= 0 && newest->offset >= next_offset);
}

wire::Status LogChecks::remember_damage() {
  has_had_damage_ = true;
  if (has_other_replicas() || has_damaged_file_) return {};
  if (auto status = folder_.check_appendable(); !status) return status;
  has_damaged_file_ = folder_.unsynced().names = true;
  return folder_.create_marker(folder_.path_of(kFoundDamageFile));
}

bool LogChecks::is_old(Offset offset) {
  const wire::TimestampMs now_ms = folder_.clock().monotonic_ms();
  const wire::DurationMs age_ms = marked_ms_ ? now_ms - *marked_ms_ : INT64_MAX;
  if (age_ms >= kRecentMs) {
    recent_offset_ = age_ms < 2 * kRecentMs ? marked_offset_ : segments_.end_offset;
    marked_offset_ = segments_.end_offset;
    marked_ms_ = now_ms;
  }
  Segment& active = segments_.active();
  if (offset < std::max(recent_offset_, active.base_offset())) return true;
  // A follower that compares its last batch with this one believes the header.
  if (epochs_.epoch_of(offset).value_or(0) != epochs_.epoch_of(offset - 1).value_or(0)) return true;
  if (recent_offset_ <= active.base_offset()) return false;
  // A search from an index entry before the recent records may stop at an old batch with a wrong offset.
  const auto indexed = active.indexed_offsets();
  if (!indexed) return true;
  const auto recent = std::ranges::partition_point(indexed->entries, [&](const auto& entry) {
    return active.base_offset() + entry.relative_offset < recent_offset_;
  });
  return recent == indexed->entries.end() ||
         offset < active.base_offset() + recent->relative_offset;
}

bool LogChecks::is_plain(const wire::Bytes& records, Offset offset, bool continues) const {
  if (folder_.options().compact) return false;
  size_t batches = 0;
  Offset first_offset = wire::kNoOffset;
  Offset next_offset = wire::kNoOffset;
  for (size_t at = 0; at < records.size(); ++batches) {
    // The reader has found them whole.
    const LogEntry entry = **read_log_entry(records.span().subspan(at), 0);
    const auto size = static_cast<size_t>(entry.size);
    if (batches == 0) first_offset = next_offset = entry.base_offset;
    if (entry.base_offset != next_offset || entry.last_offset < offset ||
        !has_expected_epoch(entry, epochs_) ||
        !has_valid_crc(entry, wire::Bytes::unowned(records.span().subspan(at, size)))) {
      return false;
    }
    next_offset = entry.last_offset + 1;
    at += size;
  }
  return has_confirmed_start(batches, first_offset, offset, continues);
}

bool LogChecks::is_plain(std::span<const BatchExtent> batches, Offset offset,
                         bool continues) const {
  if (folder_.options().compact) return false;
  const auto are_apart = [](const BatchExtent& earlier, const BatchExtent& later) {
    return later.first_offset != earlier.last_offset + 1;
  };
  return !batches.empty() && std::ranges::adjacent_find(batches, are_apart) == batches.end() &&
         has_confirmed_start(batches.size(), batches.front().first_offset, offset, continues);
}

// --- Finding damage ------------------------------------------------------------------------------

wire::Result<std::optional<LogChecks::Range>> LogChecks::find_valid(Offset offset,
                                                                    int64_t max_bytes,
                                                                    bool is_for_replica) {
  for (;;) {
    const auto walked = walk(offset, max_bytes);
    if (!walked) {
      // Such as a sector that the disk cannot read.
      if (!is_being_read(walked.error()) && folder_.directory().online()) listener_(offset);
      return walked.error();
    }
    if (!walked->damage) return walked->valid;
    const Damage& damage = *walked->damage;
    if (!damage.is_lost) listener_(damage.start.offset);
    if (walked->valid) return walked->valid;
    if (!damage.is_lost || !passes_gaps(is_for_replica)) return refusal(walked->segment, damage);
    if (walked->segment + 1 == segments_.size()) return walked->valid;
    // An unchecked read would pass the next gap, too.
    offset = segments_.end_of(walked->segment);
  }
}

bool LogChecks::withholds_aborted() const {
  const auto& mark = markers_.suspect();
  return mark && mark->cause == SuspectMark::Cause::kWrongState && !mark->is_copying &&
         has_other_replicas() && !passes_gaps(/*is_for_replica=*/false);
}

std::optional<LogChecks::UnconfirmedBatch> LogChecks::unconfirmed() const {
  const bool is_last = unconfirmed_ && unconfirmed_->log_end_offset == segments_.end_offset &&
                       segments_.truncations() == 0 &&
                       segments_.start_offset < segments_.end_offset;
  return is_last ? unconfirmed_ : std::nullopt;
}

wire::Error LogChecks::refusal(size_t segment, const Damage& damage) {
  if (damage.is_lost) {
    return {
        ErrorCode::kKafkaStorageError,
        fmt::format("{} has lost the offsets {} to {}. Readers wait until a whole replica leads",
                    folder_.path(), damage.start.offset, segments_.end_of(segment) - 1)};
  }
  const std::string finding = fmt::format("{} is damaged at byte {}, from offset {} on: {}",
                                          segments_[segment].path(kLogSuffix),
                                          damage.start.position, damage.start.offset, damage.why);
  if (replicas_ == Replicas::kOne) {
    const auto next = find_after(segment, damage.start);
    if (!next) return next.error();
    return {ErrorCode::kCorruptMessage,
            fmt::format("{}. There is no other replica. Consumers can go on at offset {}", finding,
                        *next ? (*next)->offset : segments_.end_of(segment))};
  }
  if (refused_ms_.size() >= kFindingsMax && !refused_ms_.contains(damage.start.offset))
    refused_ms_.erase(refused_ms_.begin());
  const wire::TimestampMs now_ms = folder_.clock().monotonic_ms();
  const auto first_ms = refused_ms_.try_emplace(damage.start.offset, now_ms).first->second;
  const bool is_overdue = now_ms - first_ms >= kRepairPatienceMs;
  return wire::Error{
      is_overdue ? ErrorCode::kCorruptMessage : ErrorCode::kKafkaStorageError,
      fmt::format("{}. {}", finding,
                  is_overdue
                      ? "No other replica has given these records. Start one that has them, "
                        "or move the consumers past them. Followers pass once they are deleted"
                      : "The other replicas are asked for these records")};
}

wire::Status LogChecks::check_scan(Offset offset, int64_t end_position) {
  const Offset segment_base = segments_[segments_.index_of(offset)].base_offset();
  for (int64_t left = kScannedBytesMax;
       left > 0 && offset < segments_.end_offset && applies_to(offset);) {
    const auto valid = find_valid(offset, kWindowMin);
    if (!valid) return valid.error();
    if (!*valid) break;
    const Range& range = **valid;
    if (range.segment_base != segment_base || range.position + range.size >= end_position) break;
    offset = range.end_offset;
    left -= range.size;
  }
  return {};
}

wire::Result<std::optional<Offset>> LogChecks::locate_damage(Offset offset) const {
  const Offset from = std::max(offset, segments_.start_offset);
  if (from >= segments_.end_offset) return std::optional<Offset>();
  const auto walked = walk(from, kScannedBytesMax);
  if (!walked && is_being_read(walked.error())) return walked.error();
  if (!walked && is_short_of_descriptors(walked.error())) return std::optional<Offset>();
  if (!walked) return std::optional(offset);  // it cannot be read
  return walked->damage && !walked->damage->is_lost ? std::optional(walked->damage->start.offset)
                                                    : std::nullopt;
}

wire::Result<Offset> LogChecks::offset_after_damage(Offset offset) const {
  const Offset from = std::max(offset, segments_.start_offset);
  const auto walked = walk(from, 1);
  if (!walked && is_being_read(walked.error())) return walked.error();
  if (!walked) return segments_.end_of(segments_.index_of(from));
  if (!walked->damage) return from;
  const auto next = find_after(walked->segment, walked->damage->start);
  if (!next && is_being_read(next.error())) return next.error();
  return next && *next ? (*next)->offset : segments_.end_of(walked->segment);
}

// The lengths of the batches lead there, unless one of them is what is damaged.  Then the index does.
wire::Result<std::optional<DamageStart>> LogChecks::find_after(size_t segment,
                                                               DamageStart damage) const {
  const auto file = segments_[segment].file();
  if (!file) return file.error();
  const auto indexed = segments_[segment].indexed_offsets();
  if (!indexed) return indexed.error();
  const SegmentBounds bounds = bounds_of(segment);
  std::set<int64_t> positions;
  SegmentScanner headers(**file, damage.position, bounds.size, SegmentScanner::Read::kHeaders);
  while (positions.size() < kTriesMax) {
    const auto more = headers.next();
    if (!more) return more.error();
    if (!*more) break;
    positions.insert(headers.entry().end());
  }
  const auto later =
      std::ranges::upper_bound(indexed->entries, damage.position, {}, &OffsetIndexEntry::position);
  const std::span entries(later, indexed->entries.end());
  for (const auto& entry : entries.first(std::min(entries.size(), kTriesMax)))
    positions.insert(entry.position);
  for (const int64_t position : positions) {
    if (position <= damage.position || position >= bounds.size) continue;
    CheckedScanner scanner(**file, bounds, epochs_, *indexed, position, kWindowMin);
    const auto is_valid = scanner.next();
    if (!is_valid) return is_valid.error();
    if (*is_valid && scanner.entry().base_offset > damage.offset)
      return std::optional(DamageStart{position, scanner.entry().base_offset});
  }
  return std::optional<DamageStart>();
}

wire::Result<LogChecks::Walk> LogChecks::walk_past(Walk found, Offset offset,
                                                   int64_t max_bytes) const {
  while (!found.valid && found.damage && found.damage->start.offset < offset) {
    const auto next = find_after(found.segment, found.damage->start);
    if (!next) return next.error();
    if (!*next || (*next)->offset > offset) break;
    const auto walked =
        walk_from(found.segment, (*next)->position, /*is_confirmed=*/true, offset, max_bytes);
    if (!walked) return walked.error();
    if (!*walked) break;
    found = **walked;
  }
  return found;
}

SegmentBounds LogChecks::bounds_of(size_t segment) const {
  return {segments_[segment].base_offset(), segments_.end_of(segment), segments_[segment].size()};
}

wire::Result<LogChecks::Walk> LogChecks::walk(Offset offset, int64_t max_bytes) const {
  if (auto status = segments_.write_gathered(); !status) return status.error();
  for (size_t segment = segments_.index_of(offset); segment < segments_.size(); ++segment) {
    auto walked = walk_segment(segment, offset, max_bytes);
    if (!walked || walked->valid || walked->damage) return walked;
  }
  return Walk{};
}

// The index, or the batch that it points to, may be what is damaged.  So a walk begins further and further
// back, until it begins with a valid batch.
wire::Result<LogChecks::Walk> LogChecks::walk_segment(size_t segment, Offset offset,
                                                      int64_t max_bytes) const {
  wire::Result<int64_t> from = segments_[segment].scan_start(offset);
  for (int64_t step = 1; from; step *= 2) {
    auto walked = walk_from(segment, *from, /*is_confirmed=*/*from == 0, offset, max_bytes);
    if (!walked) return walked.error();
    if (!*walked) {
      from = segments_[segment].last_indexed(*from - step);
      continue;
    }
    Walk found = **walked;
    // A deleted batch stays in its segment, and no replica gives it.  A compaction would stop at it.
    if (found.damage && found.damage->start.offset < segments_.start_offset &&
        !folder_.options().compact) {
      const auto first =
          pass_deleted_damage(segments_[segment], found.damage->start, segments_.start_offset);
      if (!first) return first.error();
      if (*first) walked = walk_from(segment, **first, /*is_confirmed=*/true, offset, max_bytes);
      if (!walked) return walked.error();
      found = walked->value_or(found);
    }
    if (found.valid || !found.damage || found.damage->start.offset >= offset) return found;
    // The damage may end before `offset`.
    const auto behind = walk_from_indexed(segment, offset, max_bytes);
    if (!behind) return behind.error();
    if (*behind && (*behind)->valid) return **behind;
    // No repair will come that would lead a reader there.
    return replicas_ == Replicas::kOne ? walk_past(found, offset, max_bytes) : found;
  }
  return from.error();
}

wire::Result<std::optional<LogChecks::Walk>> LogChecks::walk_from_indexed(size_t segment,
                                                                          Offset offset,
                                                                          int64_t max_bytes) const {
  const auto entry = segments_[segment].find(offset);
  if (!entry && is_being_read(entry.error())) return entry.error();
  if (!entry || !*entry || (*entry)->base_offset > offset) return std::optional<Walk>();
  const auto indexed = segments_[segment].offset_bound((*entry)->position);
  if (!indexed) return indexed.error();
  if (*indexed != (*entry)->last_offset) return std::optional<Walk>();
  return walk_from(segment, (*entry)->position, /*is_confirmed=*/true, offset, max_bytes);
}

wire::Result<std::optional<LogChecks::Walk>> LogChecks::walk_from(size_t segment, int64_t from,
                                                                  bool is_confirmed, Offset offset,
                                                                  int64_t max_bytes) const {
  const auto file = segments_[segment].file();
  if (!file) return file.error();
  const SegmentBounds bounds = bounds_of(segment);
  const auto indexed = segments_[segment].indexed_offsets();
  if (!indexed) return indexed.error();
  CheckedScanner scanner(**file, bounds, epochs_, *indexed, from,
                         std::clamp(max_bytes, kWindowMin, kWindowMax));
  wire::Result<bool> more = scanner.next();
  if (more && (*more ? !is_confirmed && scanner.entry().last_offset >= offset : from > 0))
    return std::optional<Walk>();
  Walk walked{.segment = segment};
  // A base offset that is too low makes a gap behind its batch.  Only the batch before it shows that.
  int batches_to_confirm = is_confirmed ? 0 : 2;
  for (; more && *more; more = scanner.next()) {
    if (scanner.entry().last_offset < offset) {
      --batches_to_confirm;
      continue;
    }
    if (!walked.valid && batches_to_confirm > 0 && scanner.entry().base_offset > offset)
      return std::optional<Walk>();
    if (!walked.valid) walked.valid = Range{bounds.base_offset, scanner.entry().position};
    walked.valid->end_offset = scanner.next_offset();
    walked.valid->size += scanner.entry().size;
    if (walked.valid->size >= max_bytes) return std::optional(walked);
  }
  if (!more) {
    if (!walked.valid) return more.error();
    return std::optional(walked);  // the next read meets the error
  }
  if (!walked.valid && batches_to_confirm > 0) return std::optional<Walk>();
  const DamageStart stop{scanner.position(), scanner.next_offset()};
  // Bytes behind the last offset hide no record.
  if (stop.offset >= bounds.end_offset) return std::optional(walked);
  if (!scanner.damage().empty()) {
    walked.damage = Damage{stop, scanner.damage()};
    return std::optional(walked);
  }
  const auto is_short = has_lost_end(segments_[segment], stop.offset);
  if (!is_short) return is_short.error();
  if (*is_short)
    walked.damage = Damage{stop, "its end is missing", segments_[segment].loss().has_value()};
  return std::optional(walked);
}

// --- Repairing it --------------------------------------------------------------------------------

wire::Result<LogChecks::Repair> LogChecks::repair(Offset offset, const wire::Bytes& records) {
  if (auto status = folder_.check_appendable(); !status) return status.error();
  // The log may have changed since the listener was called.
  const Offset from = std::max(offset, segments_.start_offset);
  if (from >= segments_.end_offset) return Repair::kNoDamage;
  const auto walked = walk(from, 1);
  if (walked && (walked->valid || !walked->damage)) return Repair::kNoDamage;
  auto repaired = walked ? overwrite(walked->segment, *walked->damage, records) : walked.error();
  // What cannot be read cannot be compared.
  if (!repaired && !is_being_read(repaired.error()) && folder_.directory().online())
    return is_short_of_descriptors(repaired.error()) ? Repair::kBadCopies : Repair::kImpossible;
  return repaired;
}

wire::Result<LogChecks::Repair> LogChecks::overwrite(size_t index, const Damage& damage,
                                                     const wire::Bytes& records) {
  const auto copies = list_copies(records, damage.start.offset);
  if (copies.empty()) return Repair::kBadCopies;
  Segment& segment = segments_[index];
  const auto file = segment.file();
  if (!file) return file.error();
  const auto count = count_fitting(**file, bounds_of(index), epochs_, damage.start, copies);
  if (!count) return count.error();
  if (*count == 0) return Repair::kImpossible;
  const LogEntry& last = copies[*count - 1];
  const wire::Bytes bytes = records.slice(0, static_cast<size_t>(last.end()));
  std::vector<uint8_t> damaged(bytes.size());
  const auto read = (*file)->read(damage.start.position, damaged);
  if (!read) return read.error();
  damaged.resize(*read);
  // Then the damage is in the index, or in a batch before these.
  if (std::ranges::equal(damaged, bytes.span())) return Repair::kImpossible;

  const std::string aside = folder_.path_of(damage.start.offset, kDamagedSuffix);
  Overwrite change{.path = segment.path(kLogSuffix),
                   .position = damage.start.position,
                   .bytes = bytes,
                   .aside_path = aside,
                   .damaged = wire::Bytes::copy(std::span<const uint8_t>(damaged)),
                   .modified_ms = segment.modified_ms(),
                   .syncs = folder_.directory().is_queuing()};
  segment.queue_deferred_writes();
  const auto status = folder_.directory().change(std::move(change));
  if (!status) return folder_.fail(status.error());
  refused_ms_.erase(damage.start.offset);
  if (last.last_offset + 1 == segments_.end_offset) unconfirmed_.reset();
  wire::log::warn(
      "{}: offsets {} to {} were damaged ({}), and are copied from another replica. The damaged "
      "bytes are kept in {}. Check the disk",
      folder_.name().to_string(), damage.start.offset, last.last_offset, damage.why, aside);
  return Repair::kDone;
}

}  // namespace storage
