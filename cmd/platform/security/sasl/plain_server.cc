#include "cmd/platform/security/sasl/plain_server.h"

#include <string>
#include <vector>

#include <fmt/core.h>
#include <openssl/crypto.h>

#include "wire/base/text.h"

namespace security {
namespace {

// In a time that does not tell how much of it is right.
bool is_same_secret(std::string_view a, std::string_view b) {
  return a.size() == b.size() && CRYPTO_memcmp(a.data(), b.data(), a.size()) == 0;
}

}  // namespace

SaslServer::Answer PlainServer::respond(std::string_view message) {
  // A fourth part is enough to refuse the message.
  const std::vector<std::string> parts = wire::split(message, '\0', 4);
  if (parts.size() != 3) {
    return failed_openly(
        fmt::format("Invalid SASL/PLAIN response: expected 3 tokens, got {}", parts.size()));
  }
  const std::string_view as_whom = parts[0];
  const std::string_view user = parts[1];
  const std::string_view password = parts[2];
  if (user.empty()) return failed_openly("Authentication failed: username not specified");
  if (password.empty()) return failed_openly("Authentication failed: password not specified");
  const std::string* const expected = login_.option(fmt::format("user_{}", user));
  if (expected == nullptr || !is_same_secret(password, *expected))
    return failed_openly("Authentication failed: Invalid username or password");
  if (!as_whom.empty() && as_whom != user) {
    return failed_openly(
        "Authentication failed: Client requested an authorization id that is different from "
        "username");
  }
  user_ = user;
  return {Answer::State::kDone, {}, {}};
}

}  // namespace security
