#include "cmd/platform/security/broker_jaas.h"

#include <string>

#include "cmd/platform/os/process_environment.h"

namespace security {

wire::Result<JaasFile> read_broker_jaas(const cluster::config::BrokerConfig& config,
                                        const tls::TlsContext::ReadFile& read_file) {
  return read_broker_jaas(config, read_file, os::process_system_properties());
}

wire::Result<JaasFile> read_broker_jaas(const cluster::config::BrokerConfig& config,
                                        const tls::TlsContext::ReadFile& read_file,
                                        const cluster::config::Properties& system_properties) {
  const std::string path = config.get_string("odradek.jaas.file");
  if (path.empty()) return JaasFile();
  const auto text = read_file(path);
  if (!text.ok()) return text.error();
  auto jaas = parse_jaas_file(*text, system_properties);
  if (!jaas.ok()) return wire::Error{jaas.error().code, path + ": " + jaas.error().detail};
  return jaas;
}

}  // namespace security
