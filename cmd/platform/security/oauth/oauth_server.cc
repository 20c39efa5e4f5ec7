#include "cmd/platform/security/oauth/oauth_server.h"

#include <algorithm>
#include <optional>
#include <utility>

#include <fmt/core.h>
#include <fmt/format.h>

#include "cmd/platform/security/sasl/scram_messages.h"
#include "wire/base/text.h"

namespace security {
namespace {

constexpr char kSeparator = '\x01';
constexpr std::string_view kInvalidToken = R"({"status":"invalid_token"})";

struct FirstMessage {
  std::string as_whom;
  std::string_view token;
};

// n,a=AUTHZID,^Aauth=Bearer TOKEN^AEXTENSION=VALUE^A^A
std::optional<FirstMessage> parse(std::string_view message) {
  FirstMessage first;
  const size_t head_end = message.find(kSeparator);
  if (head_end == std::string_view::npos || !message.ends_with(std::string{kSeparator, kSeparator}))
    return std::nullopt;
  std::string_view head = message.substr(0, head_end);
  if (!head.starts_with("n,") || !head.ends_with(',')) return std::nullopt;
  head = head.size() > 2 ? head.substr(2, head.size() - 3) : std::string_view();
  if (!head.empty()) {
    const auto as_whom = unescape_scram_name(head.starts_with("a=") ? head.substr(2) : "=");
    if (!as_whom) return std::nullopt;
    first.as_whom = *as_whom;
  }
  std::string_view rest = message.substr(head_end + 1);
  while (!rest.empty() && rest.front() != kSeparator) {
    const size_t end = rest.find(kSeparator);
    const std::string_view pair = rest.substr(0, end);
    rest.remove_prefix(end + 1);
    constexpr std::string_view kAuth = "auth=";
    if (!pair.starts_with(kAuth)) continue;
    const std::string_view value = pair.substr(kAuth.size());
    const size_t space = value.find(' ');
    if (space == std::string_view::npos || wire::to_lower(value.substr(0, space)) != "bearer") {
      return std::nullopt;
    }
    first.token = value.substr(std::min(value.find_first_not_of(' ', space), value.size()));
  }
  if (first.token.empty()) return std::nullopt;
  return first;
}

}  // namespace

SaslServer::Answer OauthServer::respond(std::string_view message) {
  if (!refusal_.empty()) return failed("its token was refused", refusal_);
  const auto first = parse(message);
  if (!first) return failed("its OAUTHBEARER message does not parse");
  const auto owner = check_token(first->token, rules_, clock_.wall_ms());
  if (!owner.ok()) {
    const bool lacks_scope = owner.error().code == wire::ErrorCode::kClusterAuthorizationFailed;
    refusal_ = lacks_scope ? fmt::format(R"({{"status":"insufficient_scope", "scope":"[{}]"}})",
                                         wire::join(rules_.scopes, ", "))
                           : std::string(kInvalidToken);
    return {Answer::State::kContinues, refusal_, owner.error().detail};
  }
  if (!first->as_whom.empty() && first->as_whom != owner->user) {
    return failed_openly(fmt::format(
        "Authentication failed: Client requested an authorization id ({}) that is different from "
        "the token's principal name ({})",
        first->as_whom, owner->user));
  }
  user_ = owner->user;
  expires_ms_ = owner->expires_ms;
  return {Answer::State::kDone, {}, {}};
}

}  // namespace security
