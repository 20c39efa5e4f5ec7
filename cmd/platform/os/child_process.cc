#include "cmd/platform/os/child_process.h"

#include <cerrno>

#include <uv.h>

namespace os {
namespace {

// libuv returns the negative errno.
bool has_succeeded(int result) {
  if (result != 0) errno = -result;
  return result == 0;
}

}  // namespace

bool open_pipe(std::span<int, 2> ends) {
  return has_succeeded(uv_pipe(ends.data(), 0, 0));
}

bool open_socket_pair(std::span<int, 2> ends) {
  return has_succeeded(uv_socketpair(SOCK_STREAM, 0, ends.data(), 0, 0));
}

}  // namespace os
