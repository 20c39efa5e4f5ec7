#include "cmd/cli/records/live_segment.h"

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <thread>

#include "storage/fs/posix_file_system.h"
#include "storage/segment/damage.h"
#include "storage/segment/segment_scanner.h"

namespace cli {
namespace {

struct LiveEnd {
  int64_t position = 0;
  bool is_whole = true;
};

// Walks over the batches that have begun in a file, as often as its end must be read again.
class LiveWalk {
 public:
  LiveWalk(const storage::File& file, int64_t first_size) : file_(file), first_size_(first_size) {}

  // Nothing is read behind `size`, so old padding precedes no new page.
  wire::Result<LiveEnd> to_end(int64_t size) {
    storage::SegmentScanner scanner(file_, std::min(settled_end_, size), size,
                                    storage::SegmentScanner::Read::kHeaders);
    LiveEnd end{.position = scanner.position()};
    while (end.position < first_size_) {
      const auto more = scanner.next();
      if (!more) return more.error();
      if (!*more) break;
      end.position = scanner.entry().end();
      if (end.position <= first_size_ - storage::kUncachedPageBytes) {
        settled_end_ = end.position;
        continue;
      }
      const auto is_intact = storage::is_intact(file_, scanner.entry());
      if (!is_intact) return is_intact.error();
      end.is_whole &= *is_intact;
    }
    if (end.position >= std::min(first_size_, size)) return end;
    const int64_t rest_bytes = std::min(size - end.position, storage::kUncachedPageBytes);
    const auto rest = storage::read_part(file_, end.position, static_cast<size_t>(rest_bytes));
    if (!rest) return rest.error();
    if (storage::is_padding(rest->span(), size)) return end;
    return LiveEnd{.position = size, .is_whole = false};
  }

 private:
  const storage::File& file_;
  const int64_t first_size_;
  int64_t settled_end_ = 0;  // The batches before it end before the last page, and do not change.
};

}  // namespace

wire::Result<int64_t> find_live_end(const storage::File& file,
                                    const std::function<bool()>& wait_for_append) {
  auto size = file.size();
  if (!size) return size.error();
  for (LiveWalk walk(file, *size); size; size = file.size()) {
    const auto end = walk.to_end(*size);
    if (!end) return end.error();
    if (end->is_whole || !wait_for_append()) return end->position;
  }
  return size.error();
}

wire::Result<LiveSegment> open_live_segment(const std::string& path) {
  constexpr int kWaitsMax = 20;
  constexpr std::chrono::milliseconds kWait(50);
  std::error_code error;
  if (!std::filesystem::is_regular_file(path, error)) {
    return wire::Error{wire::ErrorCode::kKafkaStorageError,
                       error ? error.message() : "it is no regular file"};
  }
  const auto lately = std::chrono::system_clock::now().time_since_epoch() - kWaitsMax * kWait;
  storage::PosixFileSystem files;
  const auto file = files.open(path, storage::OpenMode::kRead);
  if (!file) return file.error();
  int waits = 0;
  const auto end = find_live_end(**file, [&] {
    const auto info = files.info(path);
    if (!info || std::chrono::milliseconds(info->modified_ms) < lately || ++waits > kWaitsMax)
      return false;
    std::this_thread::sleep_for(kWait);
    return true;
  });
  if (!end) return end.error();
  return LiveSegment{*file, *end};
}

}  // namespace cli
