// The configuration that the image's next start would have.
#pragma once

#include <string>
#include <vector>

#include "cluster/config/sources/config_sources.h"

namespace cli {

// For `config explain` in the image: the configuration that a start would have now, with `settings`
// (key=value) over it.  Adds the plan's decisions and warnings to `lines`.
wire::Result<cluster::config::ConfigSources> gather_by_plan(
    const std::vector<std::string>& settings, std::vector<std::string>& lines);

}  // namespace cli
