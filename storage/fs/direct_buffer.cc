#include "storage/fs/direct_buffer.h"

#include <array>
#include <atomic>
#include <memory>

#include <sys/mman.h>

#include "storage/fs/page_cache.h"

namespace storage {
namespace {

// A huge page begins at a multiple of its size.  The rest of the mapping is never touched.
constexpr size_t kDirectMappingBytes = 2 * DirectBuffer::kBytes;

// So many jobs of a log directory write at a time.  A null entry is free.
constinit std::array<std::atomic<void*>, 16> kept_mappings = {};
constinit std::atomic<size_t> direct_bytes_max = SIZE_MAX;
constinit std::atomic<size_t> direct_bytes = 0;

}  // namespace

void DirectBuffer::set_bytes_max(size_t bytes) {
  direct_bytes_max = bytes;
}

size_t DirectBuffer::used_bytes() {
  return direct_bytes;
}

DirectBuffer::DirectBuffer() {
  for (std::atomic<void*>& kept : kept_mappings) {
    mapping_ = kept.exchange(nullptr);
    if (mapping_ != nullptr) return;
  }
  void* mapping = MAP_FAILED;
  if ((direct_bytes += kBytes) <= direct_bytes_max)
    mapping =
        ::mmap(nullptr, kDirectMappingBytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANON, -1, 0);
  if (mapping == MAP_FAILED) {
    direct_bytes -= kBytes;
    return;
  }
  mapping_ = mapping;
  ask_for_huge_pages(bytes());
}

DirectBuffer::~DirectBuffer() {
  if (mapping_ == nullptr) return;
  for (std::atomic<void*>& kept : kept_mappings) {
    void* none = nullptr;
    if (kept.compare_exchange_strong(none, mapping_)) return;
  }
  ::munmap(mapping_, kDirectMappingBytes);
  direct_bytes -= kBytes;
}

std::span<uint8_t> DirectBuffer::bytes() const {
  if (mapping_ == nullptr) return {};
  void* first = mapping_;
  size_t room = kDirectMappingBytes;
  return {static_cast<uint8_t*>(std::align(kBytes, kBytes, first, room)), kBytes};
}

}  // namespace storage
