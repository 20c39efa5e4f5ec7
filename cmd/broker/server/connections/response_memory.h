// The memory of the responses that clients have not read yet, of all connections of a shard.
//
// Responses are slices: a hundred consumers of one tail share the same bytes, so bytes count once,
// however many responses hold them.  Parts of files hold no memory.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>

#include "wire/base/bytes.h"
#include "wire/base/hash_map.h"

namespace server {

class ResponseMemory {
 public:
  // The same chunks go to hold() and, once they have left or are given up, to release().  Returns
  // how many of their bytes are in memory, shared or not.
  size_t hold(std::span<const wire::Bytes> chunks);
  void release(std::span<const wire::Bytes> chunks);

  size_t bytes() const { return bytes_; }

 private:
  // Slices that begin at one address: how many responses hold them, and how long the longest is.
  struct Held {
    uint32_t responses = 0;
    size_t bytes = 0;
  };
  wire::HashMap<const void*, Held> held_;
  size_t bytes_ = 0;
};

}  // namespace server
