#include "storage/recovery/found_markers.h"

#include <algorithm>
#include <string_view>

#include "wire/base/log.h"

namespace storage {
namespace {

constexpr std::string_view kFormat4Incomplete = "incomplete";

wire::Status adopt_truncation(LoadingLog& log, const TruncationMarker& marker) {
  log.known.recovery_point = std::min(log.known.recovery_point, marker.offset);
  log.segments.high_watermark = std::min(log.segments.high_watermark, marker.offset);
  if (marker.start_lowered || marker.log_start_offset > log.segments.start_offset) {
    log.segments.start_offset = marker.log_start_offset;
  }
  log.markers.note_found_truncation(marker);
  // Before a segment is cut: only the page cache may know of the marker.
  return log.listing.sync();
}

wire::Status read_suspect_mark(LoadingLog& log) {
  std::vector<std::string> others;
  for (const std::string& name : log.listing.names()) {
    if (const auto mark = SuspectMark::parse(name); mark && !log.markers.suspect()) {
      log.markers.note_found_suspect(*mark);
    } else if (name.ends_with(kSuspectSuffix)) {
      others.push_back(name);
    }
  }
  for (const std::string& name : others) {
    wire::log::error("{} has a second or unreadable *{} file, so all of the log is suspect",
                     log.folder.path(), kSuspectSuffix);
    if (auto status = log.mark_suspect(SuspectMark::Cause::kWrongState, 0); !status) return status;
    if (log.markers.suspect() && log.markers.suspect()->file_name() == name) continue;
    if (auto status = log.listing.remove(name); !status) return status;
  }
  return {};
}

}  // namespace

wire::Status read_markers(LoadingLog& log) {
  // By name, so the lowest truncation comes first.
  for (const std::string& name : std::vector(log.listing.names())) {
    const auto truncation = TruncationMarker::parse(name);
    const auto roll = parse_segment_file_name(name, kRollMarkerSuffix);
    if (!truncation && !roll) continue;
    log.listing.forget(name);
    log.folder.unsynced().names = true;
    if (log.known.is_clean || (truncation && log.markers.truncation() != nullptr)) {
      if (auto status = log.files().remove(log.folder.path_of(name)); !status) return status;
    } else if (truncation) {
      if (auto status = adopt_truncation(log, *truncation); !status) return status;
    } else {
      log.markers.note_found_roll(*roll);
    }
  }
  return read_suspect_mark(log);
}

wire::Status migrate_format4_marks(LoadingLog& log) {
  for (const std::string& name : std::vector(log.listing.names())) {
    const auto untrusted = parse_segment_file_name(name, kFormat4UntrustedSuffix);
    if (!untrusted && name != kFormat4Incomplete) continue;
    if (!untrusted) {
      wire::log::error(
          "{} had lost records before the upgrade. They are copied from a whole replica, if there "
          "is one",
          log.folder.path());
    }
    wire::Status status =
        untrusted ? log.mark_wrong_state(*untrusted)
                  : log.mark_suspect(SuspectMark::Cause::kLostEnd, log.segments.end_offset);
    if (status) status = log.listing.remove(name);
    if (!status) return status;
  }
  return {};
}

}  // namespace storage
