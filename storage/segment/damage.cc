#include "storage/segment/damage.h"

#include <algorithm>
#include <span>
#include <vector>

#include <fmt/core.h>

#include "storage/segment/segment_scanner.h"
#include "wire/base/log.h"

namespace storage {
namespace {

constexpr size_t kSectorBytes = 512;
// Two batches of the metadata log, at their largest.
constexpr int64_t kSearchedBytesMax = int64_t{17} << 20;

bool begins_with_batch(std::span<const uint8_t> bytes) {
  if (bytes.size() <= wire::kBatchMagicAt || bytes[wire::kBatchMagicAt] != 2) return false;
  const auto entry = read_log_entry(bytes, 0);
  if (!entry || !*entry || static_cast<size_t>((*entry)->size) > bytes.size()) return false;
  const auto batch = bytes.first(static_cast<size_t>((*entry)->size));
  return has_valid_crc(**entry, wire::Bytes::unowned(batch));
}

bool is_zeros(std::span<const uint8_t> bytes) {
  return std::ranges::all_of(bytes, [](uint8_t byte) { return byte == 0; });
}

// A batch begins with its offset, whose first bytes are zeros anyway.
bool is_first_sector_unwritten(std::span<const uint8_t> part, wire::Offset offset) {
  const size_t bytes_behind = sizeof(offset) - std::min(part.size(), sizeof(offset));
  return is_zeros(part) && (bytes_behind == 0 || (offset >> (8 * bytes_behind)) != 0);
}

// `bytes` begin with a sector.
bool has_unwritten_sector(std::span<const uint8_t> bytes) {
  for (size_t at = 0; at < bytes.size(); at += kSectorBytes) {
    if (is_zeros(bytes.subspan(at, std::min(kSectorBytes, bytes.size() - at)))) return true;
  }
  return false;
}

}  // namespace

bool is_padding(std::span<const uint8_t> end, int64_t file_size) {
  return file_size % kUncachedPageBytes == 0 && std::ssize(end) < kUncachedPageBytes &&
         is_zeros(end);
}

wire::Result<bool> is_damaged_at(const File& segment, const ValidEnd& end) {
  const auto size = segment.size();
  if (!size) return size.error();
  std::vector<uint8_t> buffer(
      static_cast<size_t>(std::clamp<int64_t>(*size - end.position, 0, kSearchedBytesMax)));
  const auto count = segment.read(end.position, buffer);
  if (!count) return count.error();
  if (*count == 0) return false;
  const std::span<const uint8_t> bytes(buffer.data(), *count);

  // The checksum does not cover the offset, so the first batch may be the whole one.
  size_t next = 0;
  while (next < bytes.size() && !begins_with_batch(bytes.subspan(next))) ++next;
  const bool may_be_cut_short = static_cast<size_t>(*size) % kSectorBytes == 0;
  if (next == bytes.size() && (!end.has_later_segments || may_be_cut_short)) return false;

  const size_t first =
      std::min(bytes.size(), kSectorBytes - static_cast<size_t>(end.position) % kSectorBytes);
  if (is_first_sector_unwritten(bytes.first(first), end.next_offset)) return false;
  if (next <= first) return true;
  // The sector in which a whole batch begins was written.
  const size_t between =
      next == bytes.size() ? next - first : (next - first) / kSectorBytes * kSectorBytes;
  return !has_unwritten_sector(bytes.subspan(first, between));
}

std::string unused_damaged_path(FileSystem& files, const std::string& path) {
  const size_t suffix_at = path.rfind('.');
  std::string unused = path;
  for (int number = 1; files.exists(unused); ++number)
    unused = fmt::format("{}.{}{}", path.substr(0, suffix_at), number, path.substr(suffix_at));
  return unused;
}

void keep_damaged_bytes(FileSystem& files, const File& segment, int64_t position,
                        const std::string& preferred_path) {
  const std::string path = unused_damaged_path(files, preferred_path);
  const auto size = segment.size();
  const auto space = files.space(parent_path(path));
  if (size && space && *size - position > space->free_bytes / 2) {
    return wire::log::warn("{} is not written: it has {} bytes, and only {} are free", path,
                           *size - position, space->free_bytes);
  }
  const wire::Status copied = copy_file(files, segment, position, path);
  if (copied) return wire::log::info("the damaged bytes are kept as {}", path);
  wire::log::warn("the damaged bytes are not kept: {}", copied.error().detail);
  if (const auto removed = files.exists(path) ? files.remove(path) : wire::Status(); !removed)
    wire::log::warn("{}", removed.error().detail);
}

}  // namespace storage
