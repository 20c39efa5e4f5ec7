// A file in memory, for a library that takes only paths.
//
// It has its own folder for odradek-kerberos, which links none of our libraries.
#pragma once

#include <optional>
#include <string>

namespace os {

// The path of a new, empty file.  It means that file only in this process, and for as long as that runs.
// Nothing if the system has no such files.
std::optional<std::string> create_memory_file(const char* name);

}  // namespace os
