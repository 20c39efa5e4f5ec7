#include "storage/log/segment_roller.h"

#include <algorithm>
#include <utility>

namespace storage {

wire::Status SegmentRoller::roll_to(wire::Offset base_offset) {
  Segment& active = segments_.active();
  if (active.size() == 0 && active.base_offset() == base_offset) return {};
  // The old segment's data and index are synced with the next SyncWork, before the recovery point
  // passes them.
  auto old = active.file();
  if (!old) return folder_.fail(old.error());
  // Whoever has turned preallocate off since has room to get back, too.
  (*old)->release_allocated();
  auto indexes = active.seal();
  if (!indexes) return folder_.fail(indexes.error());
  folder_.unsynced().files.push_back(std::move(*old));
  folder_.unsynced().add_files(std::move(*indexes));
  if (auto status = producers_.begin_snapshot(); !status) return status;
  auto segment = create_segment(base_offset, segments_.end_offset);
  if (!segment) return folder_.fail(segment.error());
  segments_.push_back(std::move(*segment));
  return {};
}

wire::Result<std::unique_ptr<Segment>> SegmentRoller::create_segment(wire::Offset base_offset,
                                                                     wire::Offset previous_end) {
  const LogOptions& options = folder_.options();
  const bool may_have_gaps = options.compact || base_offset > previous_end;
  // The journal fills no gap, so a recovery must see it even if the topic is compacted by then.
  if ((may_have_gaps || syncs_.is_ahead_in_journal()) && syncs_.synced_offset() < previous_end) {
    if (auto status = markers_.mark_roll(previous_end); !status) return status.error();
  }
  auto segment = Segment::create(folder_.directory(), folder_.path(), base_offset);
  if (!segment) return segment;
  if (options.preallocate) {
    if (const auto file = (*segment)->file()) (*file)->allocate(0, options.segment_bytes);
  }
  folder_.unsynced().names = true;
  draw_jitter();
  return segment;
}

void SegmentRoller::draw_jitter() {
  const LogOptions& options = folder_.options();
  const wire::DurationMs bound = std::min(options.segment_jitter_ms, options.segment_ms);
  wire::Random& random = folder_.directory().services().random;
  jitter_ms_ =
      bound <= 0 ? 0 : static_cast<wire::DurationMs>(random.below(static_cast<uint64_t>(bound)));
}

}  // namespace storage
