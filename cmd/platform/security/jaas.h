// JAAS, the form in which Kafka's users write logins: sasl.jaas.config and kafka_server_jaas.conf.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/config/sources/properties.h"
#include "wire/base/result.h"

namespace security {

// org.apache.kafka.common.security.plain.PlainLoginModule required username="u" password="p";
struct LoginModule {
  std::string name;
  std::map<std::string, std::string, std::less<>> options;

  // Null if it is not set.
  const std::string* option(std::string_view key) const;
  // The class without its package.
  std::string_view short_name() const;
};

// The value of sasl.jaas.config, which has one module.  INVALID_CONFIG never repeats a value: it may be
// a password.
wire::Result<LoginModule> parse_jaas_config(std::string_view text);

// Contexts by name: KafkaServer, internal.KafkaServer, KafkaClient.
using JaasFile = std::map<std::string, std::vector<LoginModule>, std::less<>>;
// Replaces ${name} in values by that system property, as Java does in files and not in sasl.jaas.config.
// A name without a value is an error.
wire::Result<JaasFile> parse_jaas_file(std::string_view text,
                                       const cluster::config::Properties& system_properties);

// The login for `mechanism` out of the modules of one context, or out of the one of sasl.jaas.config.
// - PLAIN has the users of all PlainLoginModules; for a repeated name the first password counts.
// - PLAIN and SCRAM take username and password from their own module, else from the other's, as Java
//   keeps them in one Subject.
// Nothing if no module fits.  INVALID_CONFIG if a module is a class that this program does not implement:
// any module of a context can replace the check of credentials.
wire::Result<std::optional<LoginModule>> select_login(std::string_view mechanism,
                                                      const std::vector<LoginModule>& modules);

}  // namespace security
