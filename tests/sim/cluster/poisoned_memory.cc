#include "sim/cluster/poisoned_memory.h"

#include <algorithm>
#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <new>

#include <sys/mman.h>

#include "wire/base/check.h"

#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__) || defined(__clang__)
#define HAS_OWN_NEW 1  // the sanitizers are built with clang
#endif

namespace {

constexpr size_t kRangeBytes = size_t{1} << 36;
// Multiples of 16 up to 1 KiB, then powers of two.
constexpr size_t kStep = 16;
constexpr size_t kSteps = 64;
constexpr size_t kFirstPower = 11;
constexpr size_t kRanges = kSteps + 20;
[[maybe_unused]] constexpr int kPoison = 0xA5;
[[maybe_unused]] constexpr size_t kPoisonedBytesMax = 2'048;

struct Freed {
  Freed* next;
};

struct Range {
  Freed* freed = nullptr;
  uintptr_t next = 0;
};

[[maybe_unused]] bool begun = false;
[[maybe_unused]] uintptr_t ranges_base = 0;
[[maybe_unused]] std::array<Range, kRanges> ranges;

[[maybe_unused]] size_t range_of(size_t size) {
  if (size <= kStep * kSteps) return size == 0 ? 0 : (size - 1) / kStep;
  return kSteps + static_cast<size_t>(std::bit_width(size - 1)) - kFirstPower;
}

[[maybe_unused]] size_t block_size(size_t range) {
  return range < kSteps ? (range + 1) * kStep : size_t{1} << (range - kSteps + kFirstPower);
}

[[maybe_unused]] bool is_in_ranges(const void* at) {
  const auto address = reinterpret_cast<uintptr_t>(at);
  return begun && address >= ranges_base && address < ranges_base + kRanges * kRangeBytes;
}

}  // namespace

namespace sim {

void begin_poisoned_memory() {
#ifndef HAS_OWN_NEW
  const void* const mapped = mmap(nullptr, kRanges * kRangeBytes, PROT_READ | PROT_WRITE,
                                  MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
  CHECK(mapped != MAP_FAILED);
  ranges_base = reinterpret_cast<uintptr_t>(mapped);
  for (size_t i = 0; i < kRanges; ++i) ranges.at(i) = {nullptr, ranges_base + i * kRangeBytes};
  begun = true;
#endif
}

}  // namespace sim

#ifndef HAS_OWN_NEW

void* operator new(size_t size) {
  if (!begun) {
    void* const made = std::malloc(size == 0 ? 1 : size);
    CHECK(made != nullptr);
    return made;
  }
  const size_t index = range_of(size);
  CHECK(index < kRanges);
  Range& range = ranges[index];
  if (range.freed != nullptr) {
    Freed* const block = range.freed;
    range.freed = block->next;
    return block;
  }
  const uintptr_t at = range.next;
  range.next += block_size(index);
  return reinterpret_cast<void*>(at);
}

void operator delete(void* block) noexcept {
  if (!is_in_ranges(block)) return std::free(block);
  const auto address = reinterpret_cast<uintptr_t>(block);
  const size_t index = (address - ranges_base) / kRangeBytes;
  // A use after this ends in a crash soon, without a sanitizer, too.
  std::memset(block, kPoison, std::min(block_size(index), kPoisonedBytesMax));
  Range& range = ranges[index];
  auto* const freed = static_cast<Freed*>(block);
  freed->next = range.freed;
  range.freed = freed;
}

void operator delete(void* block, size_t) noexcept {
  operator delete(block);
}

#endif
