// Sockets between the processes of this machine, which have a name.  A connection carries one message
// of up to 2 KiB in each direction.
//
// On Linux the names are in the abstract namespace.  With plain POSIX they are files in a folder of the
// user, which the next owner of the name replaces.  The sockets block, and programs that are started
// inherit none.  A failure is -1 or false, with errno.
#pragma once

#include <string_view>

namespace os {

int open_local_socket();
// REQUIRES: `name` has at most 64 bytes.
bool bind_local(int socket, std::string_view name);
bool connect_local(int socket, std::string_view name);
int accept_local(int listener);

// Whether the other end is a process of this user, or of root.
bool is_same_user(int connection);

}  // namespace os
