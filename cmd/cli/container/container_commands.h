// `odradek container`: what the start scripts of the image call.
#pragma once

#include <string>
#include <vector>

#include "cluster/config/sources/config_sources.h"

namespace CLI {
class App;
}

namespace cli {

void add_container(CLI::App& app, int& exit_code);

// For `config explain` in the image: the configuration that a start would have now, with `settings`
// (key=value) over it.  Adds the plan's decisions and warnings to `lines`.
wire::Result<cluster::config::ConfigSources> gather_by_plan(
    const std::vector<std::string>& settings, std::vector<std::string>& lines);

}  // namespace cli
