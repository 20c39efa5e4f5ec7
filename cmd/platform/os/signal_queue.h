// Signals as something that poll() waits for.
//
// A process has one queue.  A forked child begins with the signals blocked, and opens its own.  With
// plain POSIX the signals have a handler, so any poll() may fail with EINTR.
#pragma once

#include <csignal>
#include <optional>

namespace os {

// A descriptor that is readable while one of `signals` is pending; -1 with errno.  REQUIRES: they are blocked.
int open_signal_queue(const sigset_t& signals);
// Takes one of them.  Does not block.
std::optional<int> next_signal(int queue);

}  // namespace os
