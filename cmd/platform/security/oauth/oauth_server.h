// SASL OAUTHBEARER (RFC 7628): the client shows a token.
#pragma once

#include <string>
#include <string_view>

#include "cmd/platform/security/sasl/sasl_server.h"

namespace security {

class OauthServer final : public SaslServer {
 public:
  OauthServer(const TokenRules& rules, const wire::Clock& clock) : rules_(rules), clock_(clock) {}
  Answer respond(std::string_view message) override;

 private:
  const TokenRules& rules_;
  const wire::Clock& clock_;
  // What the client has heard of a token that was refused: it answers before the exchange fails.
  std::string refusal_;
};

}  // namespace security
