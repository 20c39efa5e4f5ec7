#include "cmd/platform/security/authorizer_options.h"

#include <algorithm>
#include <string>
#include <string_view>

#include "wire/base/log.h"
#include "wire/base/text.h"

namespace security {
namespace {

std::string text_of(const cluster::config::BrokerConfig& config, const char* name) {
  const auto found = config.given().find(name);
  return found == config.given().end() ? std::string() : found->second;
}

// Such an entry matches nobody, which the operator would only learn from denials.
void warn_of_bad_principal(std::string_view user) {
  if (user.find(':') != std::string_view::npos && user.find(",User:") == std::string_view::npos)
    return;
  wire::log::warn(
      "super.users: \"{}\" is not one principal: write User:name, with semicolons between them",
      user);
}

}  // namespace

std::optional<cluster::security::Authorizer::Options> authorizer_options(
    const cluster::config::BrokerConfig& config) {
  if (config.get_string("authorizer.class.name").empty()) return std::nullopt;
  cluster::security::Authorizer::Options options;
  const std::string users = text_of(config, "super.users");
  for (const std::string_view entry : wire::split_words(users, ";")) {
    const std::string_view user = wire::java_trim(entry);
    if (!user.empty()) {
      warn_of_bad_principal(user);
      options.super_users.emplace(user);
    }
  }
  options.allows_without_acl =
      wire::to_lower(wire::java_trim(text_of(config, "allow.everyone.if.no.acl.found"))) == "true";
  return options;
}

}  // namespace security
