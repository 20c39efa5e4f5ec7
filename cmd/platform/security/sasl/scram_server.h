// SASL SCRAM (RFC 5802): the client proves that it knows the password and does not send it.
#pragma once

#include <string>
#include <string_view>

#include "cmd/platform/security/sasl/sasl_server.h"
#include "cmd/platform/security/sasl/scram_messages.h"

namespace security {

class ScramServer final : public SaslServer {
 public:
  ScramServer(cluster::security::ScramMechanism mechanism, FindCredential find_credential,
              FindToken find_token)
      : mechanism_(mechanism),
        find_credential_(std::move(find_credential)),
        find_token_(std::move(find_token)) {}
  Answer respond(std::string_view message) override;

 private:
  Answer take_first(std::string_view message);
  Answer take_final(std::string_view message);
  // False: there is no such token.
  bool take_token(const std::string& token_id);

  const cluster::security::ScramMechanism mechanism_;
  const FindCredential find_credential_;
  const FindToken find_token_;
  cluster::metadata::ScramCredentialImage credential_;
  ScramClientFirst client_first_;
  std::string server_first_;
  std::string nonce_;  // of both sides; empty before the first message
};

}  // namespace security
