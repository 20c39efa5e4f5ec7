#include "cmd/platform/security/sasl/scram_server.h"

#include <utility>

#include <fmt/core.h>
#include <openssl/crypto.h>

#include "wire/base/base64.h"

namespace security {

using cluster::security::kScramIterationsMin;
using cluster::security::scram_credential;
using cluster::security::scram_hash;
using cluster::security::scram_hmac;
using cluster::security::scram_name;
using cluster::security::scram_salted_password;
using wire::encode_base64;

namespace {

std::string exclusive_or(std::string_view a, std::string_view b) {
  std::string result(a);
  for (size_t i = 0; i < result.size(); ++i) result[i] = static_cast<char>(result[i] ^ b[i]);
  return result;
}

}  // namespace

SaslServer::Answer ScramServer::respond(std::string_view message) {
  return nonce_.empty() ? take_first(message) : take_final(message);
}

SaslServer::Answer ScramServer::take_first(std::string_view message) {
  auto first = parse_scram_client_first(message);
  if (!first) return failed("its first SCRAM message does not parse");
  client_first_ = *std::move(first);
  if (client_first_.is_token) {
    if (!take_token(client_first_.user)) return failed("there is no such delegation token");
  } else {
    const auto* const credential = find_credential_(mechanism_, client_first_.user);
    if (credential == nullptr) {
      return failed(fmt::format("there is no {} credential of that user", scram_name(mechanism_)));
    }
    credential_ = *credential;
    user_ = client_first_.user;
  }
  if (!client_first_.as_whom.empty() && client_first_.as_whom != client_first_.user) {
    return failed_openly(
        "Authentication failed: Client requested an authorization id that is different from "
        "username");
  }
  if (credential_.iterations < kScramIterationsMin) {
    return failed(fmt::format("its credential has {} iterations, fewer than {}",
                              credential_.iterations, kScramIterationsMin));
  }
  nonce_ = client_first_.nonce + new_scram_nonce();
  server_first_ = to_text(
      ScramServerFirst{nonce_, std::string(credential_.salt.view()), credential_.iterations});
  return {Answer::State::kContinues, server_first_, {}};
}

bool ScramServer::take_token(const std::string& token_id) {
  auto token = find_token_(token_id);
  if (!token) return false;
  const std::string salt = new_scram_nonce();
  const std::string salted =
      scram_salted_password(mechanism_, token->password, salt, kScramIterationsMin);
  credential_ = scram_credential(mechanism_, salt, salted, kScramIterationsMin);
  user_ = std::move(token->owner);
  expires_ms_ = token->expires_ms;
  is_by_token_ = true;
  return true;
}

SaslServer::Answer ScramServer::take_final(std::string_view message) {
  const auto final_message = parse_scram_client_final(message);
  if (!final_message) return failed("its last SCRAM message does not parse");
  // librdkafka before 2.6.1 (kcat of many a distribution) sends its own part twice.
  if (final_message->nonce != nonce_ && final_message->nonce != client_first_.nonce + nonce_)
    return failed("its last SCRAM message is of another exchange");
  const std::string signed_text =
      scram_auth_message(client_first_.bare, server_first_, final_message->without_proof);
  const std::string signature = scram_hmac(mechanism_, credential_.stored_key.view(), signed_text);
  if (final_message->proof.size() != signature.size()) return failed("its password is wrong");
  const std::string stored = scram_hash(mechanism_, exclusive_or(final_message->proof, signature));
  const std::string_view expected = credential_.stored_key.view();
  if (stored.size() != expected.size() ||
      CRYPTO_memcmp(stored.data(), expected.data(), stored.size()) != 0) {
    return failed("its password is wrong");
  }
  const std::string proof = scram_hmac(mechanism_, credential_.server_key.view(), signed_text);
  return {Answer::State::kDone, "v=" + encode_base64(proof), {}};
}

}  // namespace security
