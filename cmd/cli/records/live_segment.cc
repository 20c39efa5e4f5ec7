#include "cmd/cli/records/live_segment.h"

#include <algorithm>
#include <chrono>
#include <thread>

#include "storage/fs/posix_file_system.h"
#include "storage/segment/damage.h"
#include "wire/records/record_batch.h"

namespace cli {
namespace {

struct LiveEnd {
  size_t position = 0;
  bool is_whole = true;
};

std::span<uint8_t> writable_bytes(std::string& text) {
  return {reinterpret_cast<uint8_t*>(text.data()), text.size()};
}

// Finds the end of the batches that begin before `size`.  The bytes before `settled` do not change.
LiveEnd find_live_end(std::span<const uint8_t> bytes, size_t settled, size_t size) {
  LiveEnd end;
  for (wire::BatchIterator batches(wire::Bytes::unowned(bytes));
       end.position < size && batches.next();) {
    end.position = bytes.size() - batches.remaining();
    if (end.position > settled && !batches.batch().crc_is_valid()) end.is_whole = false;
  }
  if (end.position >= std::min(size, bytes.size()) ||
      storage::is_padding(bytes.subspan(end.position), std::ssize(bytes)))
    return end;
  return {.position = bytes.size(), .is_whole = false};
}

}  // namespace

wire::Result<std::string> read_live_segment(const storage::File& file,
                                            const std::function<bool()>& wait_for_append) {
  auto size = file.size();
  if (!size) return size.error();
  const auto first_size = static_cast<size_t>(*size);
  const size_t settled =
      first_size - std::min(first_size, static_cast<size_t>(storage::kUncachedPageBytes));
  std::string bytes;
  // A read stops at the size that the file had before it, so old padding precedes no new page.
  for (; size; size = file.size()) {
    const size_t from = std::min({bytes.size(), settled, static_cast<size_t>(*size)});
    bytes.resize(static_cast<size_t>(*size));
    const auto count = file.read(static_cast<int64_t>(from), writable_bytes(bytes).subspan(from));
    if (!count) return count.error();
    bytes.resize(from + *count);
    const LiveEnd end = find_live_end(writable_bytes(bytes), settled, first_size);
    if (end.is_whole || !wait_for_append()) {
      bytes.resize(end.position);
      return bytes;
    }
  }
  return size.error();
}

wire::Result<std::string> read_live_segment(const std::string& path) {
  constexpr int kWaitsMax = 20;
  constexpr std::chrono::milliseconds kWait(50);
  const auto lately = std::chrono::system_clock::now().time_since_epoch() - kWaitsMax * kWait;
  storage::PosixFileSystem files;
  const auto file = files.open(path, storage::OpenMode::kRead);
  if (!file) return file.error();
  int waits = 0;
  return read_live_segment(**file, [&] {
    const auto info = files.info(path);
    if (!info || std::chrono::milliseconds(info->modified_ms) < lately || ++waits > kWaitsMax)
      return false;
    std::this_thread::sleep_for(kWait);
    return true;
  });
}

}  // namespace cli
