// What clients send before anybody knows them, what people write into configs for it, and what the server with the keys
// of tokens responds: SASL's messages, tokens, JAAS, the rules for names and URLs.  The first byte says which.
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "cmd/platform/http/client.h"
#include "cmd/platform/security/jaas.h"
#include "cmd/platform/security/oauth/token_keys.h"
#include "cmd/platform/security/principals/principal_rules.h"
#include "cmd/platform/security/sasl/sasl_server.h"

namespace {

constexpr const char* kMechanisms[] = {"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER"};

using Token = security::SaslServer::Token;

// Messages end at a line break.
void log_in(const std::string& name, std::string_view messages) {
  static const wire::ManualClock clock;
  static const auto credential = cluster::security::scram_credential(
      cluster::security::ScramMechanism::kSha256, "salt", "salted", 4096);
  security::SaslMechanism mechanism;
  mechanism.name = name;
  mechanism.login.options = {{"user_anna", "secret"}};
  const auto server = security::SaslServer::make(
      mechanism,
      {.clock = clock,
       .find_credential =
           [](auto, const std::string& user) { return user == "anna" ? &credential : nullptr; },
       .find_token = [](const std::string& id) -> std::optional<Token> {
         if (id != "id") return std::nullopt;
         return Token{.owner = "anna", .password = "secret", .expires_ms = 1};
       }});
  while (!messages.empty()) {
    const size_t end = std::min(messages.find('\n'), messages.size());
    const auto answer = server->respond(messages.substr(0, end));
    if (answer.state != security::SaslServer::Answer::State::kContinues) return;
    messages.remove_prefix(std::min(end + 1, messages.size()));
  }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  if (size == 0) return 0;
  const std::string_view text(reinterpret_cast<const char*>(data) + 1, size - 1);
  constexpr size_t kKinds = std::size(kMechanisms) + 4;
  const size_t kind = data[0] % kKinds;
  if (kind < std::size(kMechanisms)) {
    log_in(kMechanisms[kind], text);
  } else if (kind == 4) {
    (void)security::parse_jaas_config(text);
  } else if (kind == 5) {
    if (const auto file = security::parse_jaas_file(text, {{"a", "b"}, {"empty", ""}}); file.ok()) {
      for (const auto& [name, modules] : *file) (void)security::select_login("PLAIN", modules);
    }
  } else if (kind == 6) {
    (void)security::check_token(text, {}, 1'700'000'000'000);
    (void)security::TokenKeys::parse(text);
    (void)http::parse_url(text);
  } else if (const auto rules = security::PrincipalRules::parse(text); rules.ok()) {
    (void)rules->apply("CN=anna,OU=ops,O=Example,C=DE");
  }
  return 0;
}
