// GSSAPI, the mechanism of Kerberos: RFC 4752, without its security layers, as Apache Kafka has it.
//
// Done with a reason and without a user: the connection is to be closed without a response, as Kafka does if the client may
// succeed with its next try, and if no rule makes a user of its principal.
//
//   the client's token -> ours, until Kerberos is content -> which security layers there are (none) -> the client's choice
#pragma once

#include <cstdint>
#include <string_view>

#include "cmd/platform/security/jaas.h"
#include "cmd/platform/security/kerberos/kerberos_process.h"
#include "cmd/platform/security/sasl/sasl_server.h"
#include "wire/base/result.h"

namespace security {

class GssapiServer final : public SaslServer {
 public:
  // The option of the login that has sasl.kerberos.principal.to.local.rules; the others are Krb5LoginModule's.
  static constexpr const char* kRules = "principalToLocalRules";

  // Opens the keytab.  INVALID_CONFIG says what is wrong with the login or missing on this machine.  REQUIRES: it has a
  // principal and a keyTab.
  static wire::Status prepare(const LoginModule& login);
  // REQUIRES: prepare() has succeeded with this login, which outlives this.
  explicit GssapiServer(const LoginModule& login) : login_(login) {}
  ~GssapiServer() override;

  bool may_block() const override { return true; }
  Answer respond(std::string_view message) override;

 private:
  enum class Step : uint8_t { kTokens, kOffer, kChoice };

  Answer take_token(std::string_view token);
  Answer offer_layers();
  Answer take_choice(std::string_view message);

  const LoginModule& login_;
  KerberosProcess* process_ = nullptr;  // from the first message on
  uint64_t context_ = 0;
  Step step_ = Step::kTokens;
};

}  // namespace security
