#include "cmd/platform/security/sasl/sasl_server.h"

#include <utility>

#include "cmd/platform/security/kerberos/gssapi_server.h"
#include "cmd/platform/security/oauth/oauth_server.h"
#include "cmd/platform/security/sasl/plain_server.h"
#include "cmd/platform/security/sasl/scram_server.h"
#include "wire/base/check.h"

namespace security {

using cluster::security::scram_by_name;

bool is_sasl_mechanism(std::string_view name) {
  return name == "PLAIN" || name == "OAUTHBEARER" || name == "GSSAPI" ||
         scram_by_name(name).has_value();
}

std::unique_ptr<SaslServer> SaslServer::make(const SaslMechanism& mechanism, Ports ports) {
  if (mechanism.name == "PLAIN") return std::make_unique<PlainServer>(mechanism.login);
  if (mechanism.name == "OAUTHBEARER")
    return std::make_unique<OauthServer>(mechanism.tokens, ports.clock);
  if (mechanism.name == "GSSAPI") return std::make_unique<GssapiServer>(mechanism.login);
  const auto scram = scram_by_name(mechanism.name);
  CHECK(scram.has_value());
  return std::make_unique<ScramServer>(*scram, std::move(ports.find_credential),
                                       std::move(ports.find_token));
}

}  // namespace security
