// SASL PLAIN (RFC 4616): the users are options of the login module, user_NAME="password".
#pragma once

#include <string_view>

#include "cmd/platform/security/sasl/sasl_server.h"

namespace security {

class PlainServer final : public SaslServer {
 public:
  explicit PlainServer(const LoginModule& login) : login_(login) {}
  Answer respond(std::string_view message) override;

 private:
  const LoginModule& login_;
};

}  // namespace security
