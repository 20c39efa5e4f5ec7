#include "cmd/cli/kafka_home/release.h"

#include <cstdlib>

namespace cli::kafka_home {

std::string script_version() {
  const char* const version = std::getenv(kVersionVariable);
  return version == nullptr ? "" : version;
}

bool is_script_before(std::string_view name) {
  const auto release = cluster::config::find_release(script_version());
  return release.ok() && is_before(**release, name);
}

}  // namespace cli::kafka_home
