// Sockets between the processes of this machine that keep the bounds of messages, and have a name.
//
// The names are in the abstract namespace of Linux: they leave no file behind.  The sockets block, and
// programs that are started inherit none.  A failure is -1 or false, with errno.
#pragma once

#include <string_view>

namespace os {

int open_local_socket();
// REQUIRES: `name` has at most 100 bytes.
bool bind_local(int socket, std::string_view name);
bool connect_local(int socket, std::string_view name);
int accept_local(int listener);

// Whether the other end is a process of this user, or of root.
bool is_same_user(int connection);

}  // namespace os
