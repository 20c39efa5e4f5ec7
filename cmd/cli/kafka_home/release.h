// The release of a folder that `odradek shims --as-version` has written.
#pragma once

#include <string>
#include <string_view>

#include "cluster/config/releases.h"

namespace cli::kafka_home {

// The scripts of the folder set it for their tool.
inline constexpr const char* kVersionVariable = "ODRADEK_SHIMS_VERSION";

// As the user has written it.  Empty if no such script has started this process.
std::string script_version();
// False without such a script.  REQUIRES: `name` is that of a release.
bool is_script_before(std::string_view name);

}  // namespace cli::kafka_home
