#include "cmd/platform/security/sasl/sasl_client.h"

#include <utility>

#include <fmt/core.h>

#include "cmd/platform/security/sasl/scram_messages.h"
#include "wire/base/base64.h"

namespace security {
namespace {

using cluster::security::scram_client_key;
using cluster::security::scram_hash;
using cluster::security::scram_hmac;
using cluster::security::scram_salted_password;
using cluster::security::ScramMechanism;
using wire::encode_base64;

class PlainClient final : public SaslClient {
 public:
  PlainClient(const std::string& user, const std::string& password)
      : message_(std::string(1, '\0') + user + std::string(1, '\0') + password) {}
  std::string first_message() override { return message_; }
  wire::Result<std::string> respond(std::string_view /*challenge*/) override {
    return std::string();
  }

 private:
  const std::string message_;
};

class ScramClient final : public SaslClient {
 public:
  ScramClient(ScramMechanism mechanism, const std::string& user, std::string password,
              bool is_token)
      : mechanism_(mechanism), password_(std::move(password)), nonce_(new_scram_nonce()) {
    first_bare_ = fmt::format("n={},r={}{}", escape_scram_name(user), nonce_,
                              is_token ? ",tokenauth=true" : "");
  }

  std::string first_message() override { return "n,," + first_bare_; }

  wire::Result<std::string> respond(std::string_view challenge) override {
    return expected_.empty() ? prove(challenge) : check(challenge);
  }

 private:
  wire::Result<std::string> prove(std::string_view challenge) {
    const auto first = parse_scram_server_first(challenge);
    constexpr int32_t kIterationsMax = 10'000'000;
    if (!first || !first->nonce.starts_with(nonce_) || first->nonce == nonce_ ||
        first->iterations > kIterationsMax) {
      return login_failure("the broker's first SCRAM message is invalid");
    }
    const std::string salted =
        scram_salted_password(mechanism_, password_, first->salt, first->iterations);
    const std::string client_key = scram_client_key(mechanism_, salted);
    const std::string without_proof = "c=biws,r=" + first->nonce;  // no channel is bound
    const std::string signed_text = scram_auth_message(first_bare_, challenge, without_proof);
    std::string proof = scram_hmac(mechanism_, scram_hash(mechanism_, client_key), signed_text);
    for (size_t i = 0; i < proof.size(); ++i)
      proof[i] = static_cast<char>(proof[i] ^ client_key[i]);
    expected_ = "v=" + encode_base64(scram_hmac(
                           mechanism_, scram_hmac(mechanism_, salted, "Server Key"), signed_text));
    return without_proof + ",p=" + encode_base64(proof);
  }
  wire::Result<std::string> check(std::string_view challenge) {
    if (!challenge.starts_with(expected_))
      return login_failure("the broker's SCRAM signature is wrong: it does not know the password");
    return std::string();
  }

  const ScramMechanism mechanism_;
  const std::string password_;
  const std::string nonce_;
  std::string first_bare_;
  std::string expected_;  // the server's own proof
};

class OauthClient final : public SaslClient {
 public:
  OauthClient(std::string_view token, std::string_view extensions)
      : message_(fmt::format("n,,\x01"
                             "auth=Bearer {}\x01{}\x01",
                             token, extensions)) {}
  std::string first_message() override { return message_; }
  wire::Result<std::string> respond(std::string_view challenge) override {
    if (challenge.empty()) return std::string();
    // The server has rejected the token.  RFC 7628 requires this acknowledgement.
    return std::string("\x01");
  }

 private:
  const std::string message_;
};

}  // namespace

std::unique_ptr<SaslClient> make_plain_client(const std::string& user,
                                              const std::string& password) {
  return std::make_unique<PlainClient>(user, password);
}

std::unique_ptr<SaslClient> make_scram_client(ScramMechanism mechanism, const std::string& user,
                                              std::string password, bool is_token) {
  return std::make_unique<ScramClient>(mechanism, user, std::move(password), is_token);
}

std::unique_ptr<SaslClient> make_oauth_client(std::string_view token, std::string_view extensions) {
  return std::make_unique<OauthClient>(token, extensions);
}

}  // namespace security
