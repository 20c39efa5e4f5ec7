#include "storage/log/log_segments.h"

#include <algorithm>
#include <utility>

namespace storage {

size_t LogSegments::index_of(wire::Offset offset) const {
  const auto above = std::upper_bound(
      list_.begin(), list_.end(), offset,
      [](wire::Offset value, const auto& segment) { return value < segment->base_offset(); });
  return above == list_.begin() ? 0 : static_cast<size_t>(above - list_.begin()) - 1;
}

int64_t LogSegments::size_bytes() const {
  int64_t size = 0;
  for (const auto& segment : list_) size += segment->size();
  return size;
}

wire::Status LogSegments::write_gathered() const {
  if (active().gathered_bytes() == 0) return {};
  if (auto status = folder_.check_online(); !status) return status;
  if (auto status = active().write_gathered(); !status) return folder_.fail(status.error());
  return {};
}

void LogSegments::erase(size_t first, size_t count) {
  const auto begin = list_.begin() + static_cast<ptrdiff_t>(first);
  list_.erase(begin, begin + static_cast<ptrdiff_t>(count));
  ++renames_;
}

void LogSegments::replace(size_t index, std::unique_ptr<Segment> segment) {
  list_[index] = std::move(segment);
  ++renames_;
}

wire::Status LogSegments::delete_files(Segment& segment) {
  if (auto status = folder_.clear_manifest(); !status) return status;
  auto paths = segment.rename_deleted();
  if (!paths) return paths.error();
  Unsynced& unsynced = folder_.unsynced();
  // Nobody will ask whether the rest of it reached the disk.
  std::erase_if(unsynced.files, [&](const auto& file) { return segment.has_open(*file); });
  unsynced.names = true;
  folder_.remove_later(std::move(*paths));
  return {};
}

}  // namespace storage
