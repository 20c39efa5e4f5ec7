// The calls on an open socket that differ from system to system.
//
// Responses to produce and fetch leave through here: a send is one system call, and copies nothing.
#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string_view>

#include <sys/types.h>
#include <sys/uio.h>

#include "wire/base/types.h"

namespace os {

// With kMore the system holds back a packet that is not full, for the bytes of the next send.
enum class Follows : bool { kNothing, kMore };

// How many bytes the socket has taken, or -1 with errno.
ssize_t send_pieces(int socket, std::span<const iovec> pieces, Follows follows);
// The same from the page cache; 0 if the file ends at `position`.  May raise SIGPIPE.
ssize_t send_file(int socket, int file, off_t position, size_t size);

// A send or receive that has blocked for so long fails with EAGAIN.
void limit_blocking(int socket, wire::DurationMs limit_ms);

// The bytes that the socket has taken and the peer has not acknowledged.
std::optional<int> unacknowledged_bytes(int socket);
// Whether the peer has closed or reset the connection, even if bytes are left to read.  Does not block.
bool has_peer_closed(int socket);

// False with errno.  Accepted sockets inherit it from their listener.
bool set_congestion_control(int socket, std::string_view name);
// For the user who has named one that is refused.
inline constexpr std::string_view kCongestionControlHint =
    "/proc/sys/net/ipv4/ has those that there are (tcp_available_congestion_control) and those "
    "that everyone may use (tcp_allowed_congestion_control)";

// Sends the acknowledgement that TCP would delay, where the system can do that.
void acknowledge_now(int socket);

}  // namespace os
