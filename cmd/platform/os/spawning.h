// What the start of another program needs.
#pragma once

#include <spawn.h>

// POSIX has it in no header.
extern "C" char** environ;

namespace os {

// Returns the flags of posix_spawn() with which the program inherits no descriptor that another
// thread is just opening.  It keeps standard output, standard error and those that `files` names.
int isolate_descriptors(posix_spawn_file_actions_t& files);

}  // namespace os
