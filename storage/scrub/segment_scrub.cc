#include "storage/scrub/segment_scrub.h"

#include <algorithm>
#include <utility>

#include <fmt/core.h>

namespace storage {
namespace {

// A sync, and an append to the same file, may wait for one read.
constexpr int64_t kScrubWindowBytes = 256 << 10;
constexpr size_t kScrubSectorBytes = 4 << 10;
// Above the default of segment.index.bytes.
constexpr int64_t kScrubIndexBytesMax = 16 << 20;

}  // namespace

wire::Result<size_t> SegmentScrub::ReadablePart::read(int64_t position,
                                                      std::span<uint8_t> into) const {
  read_bytes += std::ssize(into);
  failure.clear();
  if (auto count = file->read(position, into)) return count;
  size_t done = 0;
  while (done < into.size()) {
    const size_t from = static_cast<size_t>(position) + done;
    const size_t size = std::min(kScrubSectorBytes - from % kScrubSectorBytes, into.size() - done);
    const auto count = file->read(static_cast<int64_t>(from), into.subspan(done, size));
    if (!count) failure = count.error().detail;
    if (!count || *count == 0) break;
    done += *count;
  }
  return done;
}

wire::Offset SegmentScrub::next_offset() const {
  if (is_done_) return plan_.bounds.end_offset;
  return scanner_ ? scanner_->next_offset() : plan_.from;
}

void SegmentScrub::run(int64_t max_bytes) {
  step_ = {};
  auto file = files_.open_uncached(plan_.log_path);
  if (!file) {
    // A lack of descriptors is no damage.  The next step tries again.
    if (!file.error().detail.ends_with(kNoDescriptorAdvice)) note_finding(file.error().detail);
    return;
  }
  log_.file = std::move(*file);
  if (!scanner_) {
    load_index();
    seek();
  }
  scan(max_bytes);
  step_.read_bytes += std::exchange(log_.read_bytes, 0);
  log_.file.reset();
}

// The scrub can do without the index, or with a part of it, as the active segment has.
void SegmentScrub::load_index() {
  const auto info = files_.info(plan_.index_path);
  if (!info) return;
  const auto file = files_.open_uncached(plan_.index_path);
  if (!file) return;
  std::vector<uint8_t> bytes(
      static_cast<size_t>(std::min({info->size, plan_.bounds.size, kScrubIndexBytesMax})));
  step_.read_bytes += std::ssize(bytes);
  const auto count = (*file)->read(0, bytes);
  if (!count) return;
  index_ = decode_index<OffsetIndexEntry>(std::span(bytes).first(*count));
  // The zeros of a preallocated file decode as one entry.
  if (index_.size() == 1 && index_.front() == OffsetIndexEntry{}) index_.clear();
  // Only the next sync cuts the files of a truncated segment.
  std::erase_if(index_, [this](const auto& each) { return each.position >= plan_.bounds.size; });
}

void SegmentScrub::scan_from(int64_t position) {
  scanner_.emplace(log_, plan_.bounds, plan_.epochs,
                   IndexedOffsets{plan_.bounds.base_offset, index_}, position, kScrubWindowBytes);
}

bool SegmentScrub::try_entry(size_t entry) {
  scan_from(index_[entry].position);
  const auto is_valid = scanner_->next();
  return is_valid && *is_valid;
}

// The index has no checksum, and a batch is judged by the one before it.  So the scan begins with a valid
// batch below the first offset.
void SegmentScrub::seek() {
  const auto above = std::ranges::lower_bound(index_, plan_.from - plan_.bounds.base_offset, {},
                                              &OffsetIndexEntry::key);
  const auto below = static_cast<size_t>(above - index_.begin());
  for (size_t back = 1; back <= below; back *= 2) {
    if (try_entry(below - back) && scanner_->next_offset() <= plan_.from) return;
  }
  scan_from(0);
}

void SegmentScrub::scan(int64_t max_bytes) {
  const int64_t end_position = scanner_->position() + max_bytes;
  for (;;) {
    // Bytes behind the last offset hide no record.
    is_done_ = scanner_->position() >= plan_.bounds.size ||
               scanner_->next_offset() >= plan_.bounds.end_offset;
    if (is_done_ || scanner_->position() >= end_position) return;
    const auto is_valid = scanner_->next();
    if (!is_valid) return note_finding(is_valid.error().detail);
    if (!*is_valid) return note_finding(log_.failure.empty() ? scanner_->damage() : log_.failure);
  }
}

void SegmentScrub::note_finding(const std::string& why) {
  const std::optional<std::string> loss = describe_loss();
  ScrubFinding finding{
      .offset = next_offset(), .end_offset = plan_.bounds.end_offset, .is_lost = loss.has_value()};
  finding.description = loss.value_or(fmt::format("{} is damaged at byte {}: {}", plan_.log_path,
                                                  scanner_ ? scanner_->position() : 0, why));
  is_done_ = finding.is_lost || log_.file == nullptr;
  if (!is_done_) {
    finding.end_offset = std::max(skip_damage(), finding.offset + 1);
    if (plan_.evicts_damaged_file) files_.drop_cached_pages(plan_.log_path);
  }
  step_.finding = std::move(finding);
}

std::optional<std::string> SegmentScrub::describe_loss() const {
  if (!files_.exists(plan_.log_path)) return fmt::format("{} has vanished", plan_.log_path);
  const auto info = files_.info(plan_.log_path);
  if (!info || info->size >= plan_.bounds.size) return std::nullopt;
  return fmt::format("{} has shrunk from {} to {} bytes", plan_.log_path, plan_.bounds.size,
                     info->size);
}

// The strides double, so that a step stays short however long the damage is.
wire::Offset SegmentScrub::skip_damage() {
  const auto behind = std::ranges::partition_point(
      index_, [this](const auto& each) { return each.position <= scanner_->position(); });
  auto entry = static_cast<size_t>(behind - index_.begin());
  for (size_t stride = 1; entry < index_.size(); entry += stride, stride *= 2) {
    if (try_entry(entry)) return scanner_->entry().base_offset;
  }
  is_done_ = true;
  return plan_.bounds.end_offset;
}

}  // namespace storage
