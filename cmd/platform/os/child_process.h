// What ties a child process to its parent.
#pragma once

#include <span>

namespace os {

// Both ends block, and programs that are started inherit neither.  False with errno.
bool open_pipe(std::span<int, 2> ends);
bool open_socket_pair(std::span<int, 2> ends);

// This process is killed when the thread ends that has forked it.  Not if that has ended already.
void end_with_parent();

}  // namespace os
