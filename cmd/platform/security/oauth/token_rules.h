// Reads how a listener checks OAuth tokens: by the keys of sasl.oauthbearer.jwks.endpoint.url, or, for
// development, without a signature.
#pragma once

#include <string>
#include <vector>

#include "cmd/platform/security/listener_security.h"
#include "cmd/platform/security/oauth/token_keys.h"

namespace security {

// `properties`: in the scope of OAUTHBEARER.  Unsigned tokens are admitted only where the configuration
// is Apache Kafka's for development and has no sign of anything else; `warnings` then says so.
wire::Result<TokenRules> read_token_rules(const std::string& listener, const LoginModule& login,
                                          const cluster::config::ListenerProperties& properties,
                                          const SecurityInputs& inputs,
                                          std::vector<std::string>& warnings);

}  // namespace security
