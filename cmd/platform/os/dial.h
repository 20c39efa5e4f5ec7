// Opens a TCP connection.  The caller does the waiting: on its loop, in slices, or until it is cancelled.
#pragma once

#include "cmd/platform/os/endpoint.h"
#include "wire/base/types.h"

namespace os {

struct DialOptions {
  // How long the connect, and later each send and receive, may block.  0: the socket never blocks.
  wire::DurationMs block_ms = 0;
  bool no_delay = false;
  bool keep_alive = false;
  // Not positive: the system's.
  int send_buffer_bytes = 0;
  int receive_buffer_bytes = 0;
};

struct Dialed {
  int socket = -1;  // the caller closes it; -1 if the connect has failed
  int error = 0;    // an errno; 0: connected

  // The socket becomes writable when the connect is over.  Then dial_error() has its outcome.
  bool is_under_way() const { return socket >= 0 && error != 0; }
};

// Child processes do not inherit the socket.
Dialed dial(const Endpoint& to, const DialOptions& options);

// The errno of a connect that was under way; 0: connected.
int dial_error(int socket);

}  // namespace os
