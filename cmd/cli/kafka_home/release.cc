#include "cmd/cli/kafka_home/release.h"

#include <cstdlib>

#include "wire/base/check.h"

namespace cli::kafka_home {

std::string script_version() {
  const char* const version = std::getenv(kVersionVariable);
  return version == nullptr ? "" : version;
}

bool is_script_before(std::string_view name) {
  const auto release = cluster::config::find_release(script_version());
  return release.ok() && is_before(**release, name);
}

bool is_before(const cluster::config::Release& release, std::string_view name) {
  const auto other = cluster::config::find_release(name);
  CHECK(other.ok());
  return &release < *other;  // the table has the oldest first
}

}  // namespace cli::kafka_home
