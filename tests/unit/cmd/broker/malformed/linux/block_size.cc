#include "tests/unit/cmd/broker/malformed/block_size.h"

#include <malloc.h>

namespace malformed {

size_t block_size(void* memory) {
  return ::malloc_usable_size(memory);
}

}  // namespace malformed
