// Waits for one descriptor.
#pragma once

#include <poll.h>

namespace os {

// As poll(), for a descriptor that may be a terminal or another device, such as the standard input.
// REQUIRES: it waits for either POLLIN or POLLOUT.
int poll_stream(pollfd& stream, int timeout_ms);

// As poll(), but the wait goes on after a signal's handler.  REQUIRES: `timeout_ms` is not negative.
int poll_through_signals(pollfd& polled, int timeout_ms);

}  // namespace os
