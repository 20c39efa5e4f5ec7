// The size of a block from malloc(), for which POSIX has no call.
#pragma once

#include <cstddef>

namespace malformed {

size_t block_size(void* memory);

}  // namespace malformed
