#include "cmd/platform/security/sasl/scram_messages.h"

#include <algorithm>

#include <fmt/core.h>
#include <openssl/rand.h>

#include "wire/base/base64.h"
#include "wire/base/check.h"
#include "wire/base/number.h"
#include "wire/base/text.h"

namespace security {

using wire::Base64;
using wire::decode_base64;
using wire::encode_base64;

namespace {

// Takes the attributes of a message one after the other.
class Attributes {
 public:
  explicit Attributes(std::string_view text) : rest_(text) {}

  // The value of the next one if that is its letter.
  std::optional<std::string_view> take(std::string_view name) {
    if (!rest_.starts_with(name) || rest_.substr(name.size()).substr(0, 1) != "=")
      return std::nullopt;
    const std::string_view part = next();
    return part.substr(name.size() + 1);
  }
  std::string_view next() {
    const size_t end = rest_.find(',');
    const std::string_view part = rest_.substr(0, end);
    rest_ = end == std::string_view::npos ? std::string_view() : rest_.substr(end + 1);
    return part;
  }
  std::string_view rest() const { return rest_; }

 private:
  std::string_view rest_;
};

bool is_printable(std::string_view text) {
  return !text.empty() && std::all_of(text.begin(), text.end(),
                                      [](char c) { return c >= '!' && c <= '~' && c != ','; });
}

}  // namespace

std::optional<ScramClientFirst> parse_scram_client_first(std::string_view message) {
  ScramClientFirst first;
  Attributes attributes(message);
  if (attributes.next() != "n") return std::nullopt;  // y and p would bind a channel
  if (attributes.rest().empty()) return std::nullopt;
  if (const auto as_whom = attributes.take("a")) {
    const auto name = unescape_scram_name(*as_whom);
    if (!name) return std::nullopt;
    first.as_whom = *name;
  } else if (!attributes.next().empty()) {
    return std::nullopt;
  }
  first.bare = attributes.rest();
  (void)attributes.take("m");  // reserved for extensions that all must know; Kafka skips it
  const auto user = attributes.take("n");
  const auto nonce = attributes.take("r");
  if (!user || !nonce || !is_printable(*nonce)) return std::nullopt;
  const auto name = unescape_scram_name(*user);
  if (!name || name->empty()) return std::nullopt;
  first.user = *name;
  first.nonce = *nonce;
  while (!attributes.rest().empty()) {
    const std::string_view extension = attributes.next();
    if (extension.find('=') == std::string_view::npos) return std::nullopt;
    if (wire::to_lower(extension) == "tokenauth=true") first.is_token = true;
  }
  return first;
}

std::string to_text(const ScramServerFirst& message) {
  return fmt::format("r={},s={},i={}", message.nonce, encode_base64(message.salt),
                     message.iterations);
}

std::optional<ScramServerFirst> parse_scram_server_first(std::string_view message) {
  ScramServerFirst first;
  Attributes attributes(message);
  const auto nonce = attributes.take("r");
  const auto salt = attributes.take("s");
  const auto iterations = attributes.take("i");
  if (!nonce || !salt || !iterations || !is_printable(*nonce)) return std::nullopt;
  auto decoded = decode_base64(*salt);
  first.iterations = wire::parse_number<int32_t>(*iterations).value_or(0);
  if (!decoded || first.iterations <= 0) return std::nullopt;
  first.nonce = *nonce;
  first.salt = *std::move(decoded);
  return first;
}

std::optional<ScramClientFinal> parse_scram_client_final(std::string_view message) {
  const size_t proof_at = message.rfind(",p=");
  if (proof_at == std::string_view::npos) return std::nullopt;
  ScramClientFinal final_message;
  final_message.without_proof = message.substr(0, proof_at);
  Attributes attributes(final_message.without_proof);
  const auto binding = attributes.take("c");
  const auto nonce = attributes.take("r");
  auto proof = decode_base64(message.substr(proof_at + 3));
  if (!binding || !nonce || !proof || !decode_base64(*binding)) return std::nullopt;
  final_message.nonce = *nonce;
  final_message.proof = *std::move(proof);
  return final_message;
}

std::string escape_scram_name(std::string_view name) {
  std::string escaped;
  for (const char c : name) {
    if (c == '=') {
      escaped += "=3D";
    } else if (c == ',') {
      escaped += "=2C";
    } else {
      escaped += c;
    }
  }
  return escaped;
}

std::optional<std::string> unescape_scram_name(std::string_view name) {
  std::string plain;
  for (size_t at = 0; at < name.size(); ++at) {
    if (name[at] != '=') {
      plain += name[at];
      continue;
    }
    const std::string_view code = name.substr(at, 3);
    if (code != "=2C" && code != "=3D") return std::nullopt;
    plain += code == "=2C" ? ',' : '=';
    at += 2;
  }
  return plain;
}

std::string new_scram_nonce() {
  constexpr size_t kRandomBytes = 18;
  std::string random(kRandomBytes, '\0');
  CHECK(RAND_bytes(reinterpret_cast<unsigned char*>(random.data()), kRandomBytes) == 1);
  return encode_base64(random, Base64::kUrl);
}

std::string scram_auth_message(std::string_view client_first_bare, std::string_view server_first,
                               std::string_view client_final_without_proof) {
  return fmt::format("{},{},{}", client_first_bare, server_first, client_final_without_proof);
}

}  // namespace security
