#include "storage/fs/uncached_file.h"

#include <algorithm>
#include <cerrno>
#include <system_error>
#include <utility>

#include <unistd.h>

#include "absl/cleanup/cleanup.h"
#include "storage/fs/direct_buffer.h"
#include "storage/fs/page_cache.h"

namespace storage {
namespace {

constexpr size_t kDirectReadBytesMax = 512 << 10;

// The device puts the bytes of a direct read straight into this memory, which must be aligned for that.
class AlignedBuffer {
 public:
  explicit AlignedBuffer(size_t size) {
    const auto page = static_cast<size_t>(page_bytes());
    size_t room = size + page;
    memory_ = std::make_unique_for_overwrite<uint8_t[]>(room);
    void* first = memory_.get();
    bytes_ = {static_cast<uint8_t*>(std::align(page, size, first, room)), size};
  }

  std::span<uint8_t> bytes() const { return bytes_; }

 private:
  std::unique_ptr<uint8_t[]> memory_;
  std::span<uint8_t> bytes_;
};

// Returns false with errno.
bool write_all(int fd, int64_t position, std::span<const uint8_t> bytes) {
  while (!bytes.empty()) {
    const ssize_t written = ::pwrite(fd, bytes.data(), bytes.size(), position);
    if (written < 0 && errno == EINTR) continue;
    if (written < 0) return false;
    position += written;
    bytes = bytes.subspan(static_cast<size_t>(written));
  }
  return true;
}

// The position, the size and the buffer of a direct read must be aligned.
class DirectFile final : public ReadableFile {
 public:
  DirectFile(std::shared_ptr<File> file, std::string path)
      : file_(std::move(file)), path_(std::move(path)) {}

  wire::Result<size_t> read(int64_t position, std::span<uint8_t> into) const override {
    const auto page = static_cast<size_t>(page_bytes());
    const AlignedBuffer memory(kDirectReadBytesMax);
    uint8_t* const buffer = memory.bytes().data();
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
      std::copy_n(buffer + skipped, count, into.data() + done);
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

// The descriptor is not kept: to open it costs far less than the write, and descriptors are scarce.
wire::Result<bool> write_uncached_pages(int fd, const std::string& path, int64_t position,
                                        std::span<const wire::Bytes> pages) {
  const int direct_fd = reopen_for_direct_writes(fd);
  if (direct_fd < 0) return false;
  const absl::Cleanup closes = [direct_fd] { ::close(direct_fd); };
  size_t size = 0;
  for (const wire::Bytes& chunk : pages) size += chunk.size();
  const DirectBuffer memory;
  const std::span<uint8_t> buffer = memory.bytes();
  if (buffer.empty()) return false;

  size_t written = 0;
  size_t filled = 0;
  for (const wire::Bytes& chunk : pages) {
    for (std::span<const uint8_t> rest = chunk.span(); !rest.empty();) {
      const size_t count = std::min(rest.size(), buffer.size() - filled);
      std::copy_n(rest.data(), count, buffer.data() + filled);
      rest = rest.subspan(count);
      filled += count;
      if (filled < buffer.size() && written + filled < size) continue;
      if (write_all(direct_fd, position + static_cast<int64_t>(written), buffer.first(filled))) {
        written += std::exchange(filled, 0);
      } else if (errno == EINVAL && written == 0) {
        // The device has larger sectors.
        return false;
      } else {
        return file_failure("write", path, std::generic_category().message(errno));
      }
    }
  }
  return true;
}

}  // namespace storage
