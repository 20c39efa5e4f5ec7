#include "cmd/platform/os/process_environment.h"

#include <array>
#include <cstdlib>
#include <filesystem>
#include <string_view>
#include <utility>

#include "cluster/config/sources/java_options.h"
#include "cmd/platform/os/spawning.h"

namespace os {

cluster::config::Environment process_environment() {
  cluster::config::Environment environment;
  for (char** entry = environ; entry != nullptr && *entry != nullptr; ++entry) {
    const std::string_view text = *entry;
    const size_t equals = text.find('=');
    if (equals == std::string_view::npos) continue;
    environment.emplace(text.substr(0, equals), text.substr(equals + 1));
  }
  return environment;
}

cluster::config::PathKind kind_of_path(const std::string& path) {
  std::error_code failure;
  const auto status = std::filesystem::status(path, failure);
  if (!std::filesystem::exists(status)) return cluster::config::PathKind::kMissing;
  return std::filesystem::is_directory(status) ? cluster::config::PathKind::kDirectory
                                               : cluster::config::PathKind::kFile;
}

cluster::config::Properties process_system_properties() {
  cluster::config::Environment environment;
  for (const auto& variable : cluster::config::kJavaOptionsVariables) {
    if (const char* const value = std::getenv(variable.name)) environment[variable.name] = value;
  }
  cluster::config::Properties properties = cluster::config::java_system_properties(environment);
  constexpr std::array kOfUser = {std::pair("user.home", "HOME"), std::pair("user.name", "USER")};
  for (const auto& [property, variable] : kOfUser) {
    if (const char* const value = std::getenv(variable)) properties.emplace(property, value);
  }
  std::error_code error;
  if (const auto folder = std::filesystem::current_path(error); !error)
    properties.emplace("user.dir", folder.string());
  properties.emplace("file.separator", "/");
  properties.emplace("java.io.tmpdir", "/tmp");
  return properties;
}

}  // namespace os
