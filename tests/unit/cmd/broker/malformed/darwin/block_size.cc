#include "tests/unit/cmd/broker/malformed/block_size.h"

#include <malloc/malloc.h>

namespace malformed {

size_t block_size(void* memory) {
  return ::malloc_size(memory);
}

}  // namespace malformed
