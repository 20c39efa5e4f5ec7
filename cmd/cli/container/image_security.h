// Users and certificates as the images have them, in variables that are no properties:
//
//   KAFKA_OPTS=-Djava.security.auth.login.config=FILE      odradek.jaas.file (all images)
//   KAFKA_SSL_KEYSTORE_FILENAME, _CREDENTIALS and so on    files in /etc/kafka/secrets (Apache's, Confluent's)
//   KAFKA_CLIENT_USERS and _PASSWORDS, KAFKA_INTER_BROKER_USER and _PASSWORD, KAFKA_CONTROLLER_*:
//                                                          logins of the listeners with SASL (bitnami's)
//   KAFKA_TLS_TYPE, KAFKA_CERTIFICATE_PASSWORD and so on   the key and trust store in config/certs (bitnami's)
//   KAFKA_TLS_<LISTENER>_CLIENT_AUTH                       ssl.client.auth of one listener (bitnami's)
//   KAFKA_EXTRA_FLAGS=--override name=value                that property (bitnami's)
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "cluster/config/sources/environment.h"
#include "cluster/config/sources/properties.h"

namespace cli::container {

// Whether the variable is one of those, and of use.
bool is_of_image_security(std::string_view variable, std::string_view value);

// The properties that they stand for.  `told`: what other variables say; it tells the listeners apart.
// Adds to `ignored` those that are for a listener which the node does not have.
wire::Result<cluster::config::Properties> read_image_security(
    const cluster::config::Environment& environment, const cluster::config::ReadFile& read_file,
    const cluster::config::Properties& told,
    std::vector<cluster::config::IgnoredVariable>* ignored = nullptr);

// cluster::config::read_environment() with the properties that these variables stand for.
wire::Result<cluster::config::EnvironmentReading> read_all_variables(
    const cluster::config::Environment& environment, const cluster::config::ReadFile& read_file);

// Those that Bitnami's image applies beside a mounted server.properties, which has the properties `file`:
// the JAAS file, the first SCRAM users and KAFKA_EXTRA_FLAGS.
wire::Result<cluster::config::Properties> read_security_beside_file(
    const cluster::config::Environment& environment, const cluster::config::ReadFile& read_file,
    const cluster::config::Properties& file);

// The variables of this file that Bitnami's image does not apply beside a mounted server.properties.
struct IgnoredSecurity {
  std::vector<std::string> variables;
  // What they say of client certificates, as ssl.client.auth of the node and of single listeners.
  cluster::config::Properties client_auth;
};
wire::Result<IgnoredSecurity> read_ignored_security(const cluster::config::Environment& environment,
                                                    const cluster::config::ReadFile& read_file);

// As the value of an option in JAAS.
std::string quote_jaas(std::string_view text);

}  // namespace cli::container
