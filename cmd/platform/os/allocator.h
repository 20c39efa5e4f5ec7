// The memory allocator: jemalloc where the program is linked with it (decision 19), else the C library's.
#pragma once

namespace os {

// Makes the C library's allocator join small blocks as they are freed.  Otherwise a response with 20,000
// partitions leaves as many in its fast bins, and the next one pays for sorting them.
void join_freed_blocks();

// Gives the system the free memory that the allocator would keep.
void return_free_memory();

// The same for memory that has been free for some seconds.  jemalloc does that by itself only for threads
// that go on allocating.
void return_unused_memory();

}  // namespace os
