// Where the lines of wire/base/log.h go: to standard error, through spdlog.
#pragma once

#include <string>

#include "wire/base/log.h"

namespace wire::log {

// Adds time and level.  Safe from any thread.
void write_line(Level level, const std::string& text);

}  // namespace wire::log
