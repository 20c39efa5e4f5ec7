// A quick allocator that overwrites freed memory, so that a use after free shows without a sanitizer.
#pragma once

namespace sim {

// From now on `new` uses this allocator. Call it once in a process. It does nothing under a sanitizer,
// which has its own `new`.
void begin_poisoned_memory();

}  // namespace sim
