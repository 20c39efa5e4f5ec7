#include "storage/fs/uncached_file.h"

#include <algorithm>
#include <cerrno>
#include <system_error>
#include <utility>

#include <unistd.h>

#include "storage/fs/page_cache.h"

namespace storage {
namespace {

constexpr size_t kDirectReadBytesMax = 512 << 10;

// The position, the size and the buffer of a direct read must be aligned.
class DirectFile final : public ReadableFile {
 public:
  DirectFile(std::shared_ptr<File> file, std::string path)
      : file_(std::move(file)), path_(std::move(path)) {}

  wire::Result<size_t> read(int64_t position, std::span<uint8_t> into) const override {
    const auto page = static_cast<size_t>(page_bytes());
    size_t room = kDirectReadBytesMax + page;
    const auto memory = std::make_unique_for_overwrite<uint8_t[]>(room);
    void* buffer = memory.get();
    std::align(page, kDirectReadBytesMax, buffer, room);
    size_t done = 0;
    while (done < into.size()) {
      const size_t from = static_cast<size_t>(position) + done;
      const size_t skipped = from % page;
      const size_t pages = (skipped + into.size() - done + page - 1) / page;
      const ssize_t got =
          ::pread(file_->descriptor(), buffer, std::min(pages * page, kDirectReadBytesMax),
                  static_cast<off_t>(from - skipped));
      if (got < 0 && errno == EINTR) continue;
      // The file system wants another alignment, or has no direct reads after all.
      if (got < 0 && errno == EINVAL && set_direct_reads(file_->descriptor(), false))
        return file_->read(position, into);
      if (got < 0) return file_failure("read", path_, std::generic_category().message(errno));
      if (static_cast<size_t>(got) <= skipped) break;
      const size_t count = std::min(static_cast<size_t>(got) - skipped, into.size() - done);
      std::copy_n(static_cast<const uint8_t*>(buffer) + skipped, count, into.data() + done);
      done += count;
    }
    return done;
  }

 private:
  const std::shared_ptr<File> file_;
  const std::string path_;
};

}  // namespace

std::shared_ptr<ReadableFile> uncached_file(std::shared_ptr<File> file, std::string path) {
  if (!set_direct_reads(file->descriptor(), true)) return file;
  return std::make_shared<DirectFile>(std::move(file), std::move(path));
}

}  // namespace storage
