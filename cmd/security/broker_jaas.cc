#include "cmd/security/broker_jaas.h"

#include <array>
#include <cstdlib>
#include <filesystem>
#include <string>
#include <utility>

#include "cluster/config/java_options.h"

namespace security {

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

wire::Result<JaasFile> read_broker_jaas(const cluster::config::BrokerConfig& config,
                                        const TlsContext::ReadFile& read_file) {
  const cluster::config::Properties system_properties = process_system_properties();
  const std::string path = config.get_string("odradek.jaas.file");
  if (path.empty()) return JaasFile();
  const auto text = read_file(path);
  if (!text.ok()) return text.error();
  auto jaas = parse_jaas_file(*text, system_properties);
  if (!jaas.ok()) return wire::Error{jaas.error().code, path + ": " + jaas.error().detail};
  return jaas;
}

}  // namespace security
