// What the folder of a release of Apache Kafka has in bin/ and config/.  Pure.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "cluster/config/releases.h"

namespace cli::kafka_home {

// `tool` is the name of one of ours, without .sh.
bool has_script(const cluster::config::Release& release, std::string_view tool);

// The texts by their paths below config/.  Ports, ids and directories are the release's, because its quick
// start and users' scripts name and edit them.
std::map<std::string, std::string> config_files(const cluster::config::Release& release);

}  // namespace cli::kafka_home
