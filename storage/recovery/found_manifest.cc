#include "storage/recovery/found_manifest.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "wire/base/log.h"

namespace storage {

wire::Status FoundManifest::read(LogManifest& writer) {
  StartFacts& known = log_.known;
  // The deletion of a segment leaves the file.
  if (!log_.listing.has(kManifestFile)) return do_without(/*has_current_start=*/true);
  const auto text = read_file(log_.files(), log_.folder.path_of(kManifestFile));
  auto parsed = text && known.trusts_manifest ? Manifest::parse(text->view()) : std::nullopt;
  if (!parsed) {
    if (!known.trusts_manifest) log_.listing.note_changed();
    // A crash may have come between the deletion of a segment and the next checkpoint.
    if (known.is_clean || !text || !text->empty()) {
      if (auto status = do_without(/*has_current_start=*/known.is_clean); !status) return status;
    }
    return log_.folder.clear_manifest();
  }
  manifest_ = std::move(*parsed);
  writer.note_found(manifest_);
  if (!empty()) known.listed_end = manifest_.segments.back().base_offset;
  log_.segments.start_offset = std::max(log_.segments.start_offset, manifest_.start_offset);
  return {};
}

wire::Status FoundManifest::do_without(bool has_current_start) {
  const std::vector<wire::Offset> found = log_.listing.offsets(kLogSuffix);
  if (!log_.known.trusts_manifest || found.empty() || found.back() == 0) return {};
  // The first manifest follows the checkpoint of the first roll.
  if (!log_.known.is_clean && found.front() == 0 && found[1] >= log_.known.recovery_point)
    return {};
  is_lost_ = true;
  wire::log::info(
      "{} has no valid manifest: its transaction indexes are compared with the segments",
      log_.folder.path());
  const wire::Offset start = log_.segments.start_offset;
  if (!has_current_start || found.front() <= start) return {};
  manifest_.segments.push_back({.base_offset = start, .size = 1});
  // The empty file that replaces the first segment hides the loss from the next start.
  return log_.mark_suspect(SuspectMark::Cause::kLostSegment, start);
}

wire::Status FoundManifest::replace_missing_segments() {
  if (empty()) return {};
  const std::vector<wire::Offset> found = log_.listing.offsets(kLogSuffix);
  for (const Manifest::Entry& listed : manifest_.segments) {
    // For the end of the log, see log_end.h.
    const auto next = std::ranges::lower_bound(found, listed.base_offset);
    if (next == found.end() || *next == listed.base_offset) continue;
    if (*next <= log_.segments.start_offset) continue;
    if (next != found.begin()) {
      const std::string before =
          log_.folder.path_of(segment_file_name(*std::prev(next), kLogSuffix));
      const auto info = log_.files().info(before);
      if (!info) return info.error();
      // Another program may have compacted both into one.
      Segment segment(log_.folder.directory(), log_.folder.path(), *std::prev(next), *info);
      if (const auto end = segment.read_next_offset(); end && *end > listed.base_offset) continue;
    }
    const std::string name = segment_file_name(listed.base_offset, kLogSuffix);
    if (auto file = create_empty_file(log_.files(), log_.folder.path_of(name)); !file)
      return file.error();
    log_.listing.note_created(name);
  }
  return {};
}

void FoundManifest::set_expectations() const {
  if (log_.segments.all().empty()) return;
  for (const Manifest::Entry& listed : manifest_.segments) {
    const size_t index = log_.segments.index_of(listed.base_offset);
    Segment& segment = log_.segments[index];
    if (segment.base_offset() != listed.base_offset) continue;
    segment.expect_aborted(listed.aborted);
    if (index + 1 < log_.segments.size() && segment.size() < listed.size)
      segment.set_loss(Segment::Loss{.whole_size = listed.size});
  }
}

std::optional<int64_t> FoundManifest::size_of(const Segment& segment) const {
  const auto listed = std::ranges::lower_bound(manifest_.segments, segment.base_offset(), {},
                                               &Manifest::Entry::base_offset);
  const bool is_closed = listed != manifest_.segments.end() &&
                         listed->base_offset == segment.base_offset() &&
                         listed->size != Manifest::kActive;
  return is_closed ? std::optional(listed->size) : std::nullopt;
}

bool FoundManifest::is_older_than(const Segment& segment) const {
  return !empty() && manifest_.segments.back().size == Manifest::kActive &&
         segment.base_offset() >= manifest_.segments.back().base_offset;
}

}  // namespace storage
