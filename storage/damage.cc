#include "storage/damage.h"

#include <algorithm>
#include <span>
#include <vector>

#include "storage/segment_scanner.h"

namespace storage {
namespace {

constexpr size_t kSectorBytes = 512;
// Two batches of the metadata log, at their largest.
constexpr int64_t kSearchedBytesMax = int64_t{17} << 20;

bool begins_with_batch(std::span<const uint8_t> bytes) {
  constexpr size_t kMagicAt = 16;
  if (bytes.size() <= kMagicAt || bytes[kMagicAt] != 2) return false;
  const auto entry = read_log_entry(bytes, 0);
  if (!entry || !*entry || static_cast<size_t>((*entry)->size) > bytes.size()) return false;
  const auto batch = bytes.first(static_cast<size_t>((*entry)->size));
  return has_valid_crc(**entry, wire::Bytes::unowned(batch));
}

// `bytes` begin at `position` of their file.
bool has_unwritten_sector(std::span<const uint8_t> bytes, int64_t position) {
  size_t size = kSectorBytes - static_cast<size_t>(position) % kSectorBytes;
  for (; size <= bytes.size(); bytes = bytes.subspan(size), size = kSectorBytes) {
    if (std::ranges::all_of(bytes.first(size), [](uint8_t byte) { return byte == 0; })) return true;
  }
  return false;
}

}  // namespace

wire::Result<bool> is_damaged_at(const File& segment, int64_t position) {
  const auto size = segment.size();
  if (!size) return size.error();
  std::vector<uint8_t> buffer(
      static_cast<size_t>(std::clamp<int64_t>(*size - position, 0, kSearchedBytesMax)));
  const auto count = segment.read(position, buffer);
  if (!count) return count.error();
  const std::span<const uint8_t> bytes(buffer.data(), *count);
  for (size_t next = 0; next < bytes.size(); ++next) {
    if (begins_with_batch(bytes.subspan(next)))
      return next > 0 && !has_unwritten_sector(bytes.first(next), position);
  }
  return false;
}

}  // namespace storage
