// A look at input that leaves it for the next reader.
#pragma once

#include <cstddef>
#include <string>

namespace os {

// The next bytes of a file, socket or pipe.  Empty if there are none now, or it is none of these.
// Plain POSIX cannot look into a pipe.
std::string peek(int descriptor, size_t bytes_max);

}  // namespace os
