#include "cmd/broker/server/connections/response_memory.h"

#include <algorithm>

namespace server {
namespace {

// Smaller ones are hardly ever shared between responses.
constexpr size_t kSharedBytesMin = 4 * 1024;

}  // namespace

size_t ResponseMemory::hold(std::span<const wire::Bytes> chunks) {
  size_t in_memory = 0;
  for (const wire::Bytes& chunk : chunks) {
    if (chunk.file_place() != nullptr) continue;
    in_memory += chunk.size();
    if (chunk.size() < kSharedBytesMin) {
      bytes_ += chunk.size();
      continue;
    }
    Held& held = held_[chunk.data()];
    ++held.responses;
    const size_t largest = std::max(held.bytes, chunk.size());
    bytes_ += largest - held.bytes;
    held.bytes = largest;
  }
  return in_memory;
}

void ResponseMemory::release(std::span<const wire::Bytes> chunks) {
  for (const wire::Bytes& chunk : chunks) {
    if (chunk.file_place() != nullptr) continue;
    if (chunk.size() < kSharedBytesMin) {
      bytes_ -= chunk.size();
      continue;
    }
    const auto held = held_.find(chunk.data());
    if (--held->second.responses > 0) continue;
    bytes_ -= held->second.bytes;
    held_.erase(held);
  }
}

}  // namespace server
