// The memory from which a device takes the bytes of a direct write.
//
// It is one huge page where the system has them.  A device gets a list of physical ranges, and a virtual
// disk takes only half as much a second if each range is a page of 4 KiB.  A new huge page must be
// found and zeroed, so the process keeps those that it has used.  Any thread may make one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>

namespace storage {

class DirectBuffer {
 public:
  // A file has one write in flight, so this much is all that a distant disk gets in a round trip.
  static constexpr size_t kBytes = 2 << 20;

  DirectBuffer();
  ~DirectBuffer();
  DirectBuffer(const DirectBuffer&) = delete;
  DirectBuffer& operator=(const DirectBuffer&) = delete;

  // The limit for all buffers of the process.
  static void set_bytes_max(size_t bytes);
  static size_t used_bytes();

  // It is empty if that limit is reached, or the system has no memory for it.
  std::span<uint8_t> bytes() const;

 private:
  void* mapping_ = nullptr;
};

}  // namespace storage
