// The memory allocator: jemalloc where the program is linked with it (decision 19), else the C library's.
#pragma once

#include <cstddef>

namespace os {

// Makes the C library's allocator join small blocks as they are freed.  Otherwise a response with 20,000
// partitions leaves as many in its fast bins, and the next one pays for sorting them.
void join_freed_blocks();

// Gives the system the free memory that the allocator would keep.
void return_free_memory();

// The same for memory that has been free for some seconds.  jemalloc does that by itself only for threads
// that go on allocating.
void return_unused_memory();

// While this is false, the system gets memory back as soon as it is freed, and each new use of it costs
// page faults.
void set_keeps_free_memory(bool keeps);

// Returns the resident memory that no file backs, or 0 if the system does not tell.
size_t anonymous_bytes();

}  // namespace os
