// `odradek storage format`, as the image's scripts need it.
#pragma once

#include <string>

#include "wire/base/result.h"

namespace cli {

// Formats the log directories of the configuration at `path`, if container/formatting.h says so.
wire::Status format_in_container(const std::string& path);

}  // namespace cli
