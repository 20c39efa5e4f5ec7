// How much memory a read of a log may take.  Parts of files take none.
#pragma once

#include <cstdint>

namespace storage {

struct ReadMemory {
  int64_t bytes = INT64_MAX;
  // A first batch that is larger than `bytes` is still read, alone, up to this size.
  int64_t first_batch_bytes = INT64_MAX;
  // Memory is worth more than the processor time that sending small batches from a file costs.
  bool prefers_files = false;
};

}  // namespace storage
