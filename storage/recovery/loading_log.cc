#include "storage/recovery/loading_log.h"

#include "wire/base/log.h"

namespace storage {

wire::Status LoadingLog::mark_suspect(SuspectMark::Cause cause, wire::Offset first_offset) const {
  if (known.refuses_damage) return {};
  const bool is_lost_end = cause == SuspectMark::Cause::kLostEnd;
  // A copy goes on from wherever the log ends.
  if (is_lost_end && markers.suspect() && markers.suspect()->is_copying) return listing.sync();
  wire::Offset end = std::max({first_offset, known.durable_end(), segments.high_watermark});
  if (segments.size() > 0) end = std::max(end, segments.active().base_offset());
  // Otherwise the end offset may come from the damaged batch.
  if (!is_lost_end) end = std::max(end, segments.end_offset);
  const wire::Status status = markers.mark_suspect(cause, first_offset, end);
  return status ? listing.sync() : status;
}

wire::Status LoadingLog::mark_wrong_state(wire::Offset offset) const {
  if (known.refuses_damage || std::max(offset, segments.start_offset) >= segments.end_offset)
    return {};
  wire::log::error(
      "{} has had damage at offset {}, so its producers, transactions or leader epochs may be "
      "wrong. It is copied from a whole replica, if there is one",
      folder.path(), offset);
  return mark_suspect(SuspectMark::Cause::kWrongState, offset);
}

wire::Status LoadingLog::forget_failed_writes(const std::string& path) const {
  if (!known.doubts_page_cache || !files().exists(path)) return {};
  const auto file = files().open(path, OpenMode::kRead);
  if (!file) return file.error();
  (*file)->forget_failed_writes();
  return {};
}

}  // namespace storage
