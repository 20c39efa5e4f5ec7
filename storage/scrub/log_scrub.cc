#include "storage/scrub/log_scrub.h"

#include <algorithm>

#include "storage/log/log.h"

namespace storage {

LogScrub::Version LogScrub::version_of(const Log& log) {
  return {log.topic_id(), log.path(), log.segments().renames()};
}

std::shared_ptr<SegmentScrub> LogScrub::begin_step(Log& log) {
  // The end never rises: a scrub would not catch up with a producer.
  end_offset_ = std::min(end_offset_, log.log_end_offset());
  offset_ = std::max(offset_, log.log_start_offset());
  if (offset_ >= end_offset_) return nullptr;
  if (segment_ != nullptr) return segment_;
  if (!log.write_gathered()) return nullptr;
  const LogSegments& segments = log.segments();
  size_t index = segments.index_of(offset_);
  while (index < segments.size() && segments[index].size() == 0) ++index;
  if (index == segments.size()) return nullptr;
  const Segment& segment = segments[index];
  segment.queue_deferred_writes();
  offset_ = std::max(offset_, segment.base_offset());
  planned_version_ = version_of(log);
  segment_ = std::make_shared<SegmentScrub>(
      log.directory().services().files,
      SegmentScrub::Plan{.log_path = segment.path(kLogSuffix),
                         .index_path = segment.path(kOffsetIndexSuffix),
                         .bounds = {segment.base_offset(), segments.end_of(index), segment.size()},
                         .epochs = log.leader_epochs(),
                         .from = offset_,
                         // Without another replica, the page cache may have the last valid copy.
                         .evicts_damaged_file = first_reading_ >= segment.base_offset() &&
                                                log.checks().has_other_replicas()});
  return segment_;
}

std::optional<ScrubFinding> LogScrub::complete_step(const Log& log) {
  offset_ = std::max(offset_, log.log_start_offset());
  std::optional<ScrubFinding> finding = segment_->last_step().finding;
  // A scan begins before its range, among records that are deleted or were checked before.
  if (finding && finding->end_offset <= offset_) finding.reset();
  const bool is_current = version_of(log) == planned_version_;
  if (finding && (!is_current || finding->offset > first_reading_)) {
    offset_ = std::max(offset_, finding->offset);
    first_reading_ = is_current ? offset_ : wire::kNoOffset;
    segment_.reset();
    return std::nullopt;
  }
  if (finding) finding->offset = std::max(finding->offset, log.log_start_offset());
  offset_ = std::max({offset_, segment_->next_offset(), finding ? finding->end_offset : 0});
  if (segment_->is_done()) segment_.reset();
  return finding;
}

}  // namespace storage
