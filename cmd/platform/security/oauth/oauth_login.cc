#include "cmd/platform/security/oauth/oauth_login.h"

#include <algorithm>
#include <cctype>
#include <functional>
#include <memory>
#include <string>
#include <utility>

#include <fmt/core.h>
#include <nlohmann/json.hpp>

#include "cluster/config/config_text.h"
#include "cmd/platform/security/credential_cache.h"
#include "cmd/platform/security/oauth/token_endpoint.h"
#include "wire/base/base64.h"
#include "wire/base/number.h"

namespace security {
namespace {

using cluster::config::invalid_config;
using wire::Base64;
using wire::encode_base64;

constexpr const char* kMechanism = "OAUTHBEARER";

// With a token that needs no I/O.
class LocalTokenLogin : public ClientLogin {
 public:
  LocalTokenLogin(std::function<std::string()> token, std::string extensions)
      : ClientLogin(kMechanism), token_(std::move(token)), extensions_(std::move(extensions)) {}

  wire::Result<std::unique_ptr<SaslClient>> begin(const std::string& /*host*/) const override {
    return make_oauth_client(token_(), extensions_);
  }

 private:
  const std::function<std::string()> token_;
  const std::string extensions_;
};

class UnsignedLogin final : public LocalTokenLogin {
 public:
  using LocalTokenLogin::LocalTokenLogin;
  bool is_unsigned() const override { return true; }
};

class EndpointLogin final : public ClientLogin {
 public:
  EndpointLogin(RetrieveToken retrieve, const RenewalRules& rules, std::string extensions)
      : ClientLogin(kMechanism),
        extensions_(std::move(extensions)),
        tokens_(
            "OAuth token",
            [retrieve = std::move(retrieve)](const std::string& /*key*/, int cancelled) {
              return retrieve(cancelled);
            },
            rules) {}

  wire::Result<std::unique_ptr<SaslClient>> begin(const std::string& /*host*/) const override {
    const auto token = tokens_.get("");
    // Whatever the cause: callers retry network errors, and the endpoint has had its retries.
    if (!token.ok()) return login_failure(token.error().detail);
    return make_oauth_client(*token, extensions_);
  }
  void note_rejection(const std::string& /*host*/) const override { tokens_.note_rejection(""); }

 private:
  const std::string extensions_;
  mutable CredentialCache tokens_;
};

// The SASL extensions (KIP-342) among the options, as they are sent.
wire::Result<std::string> read_extensions(const LoginModule& module, std::string_view prefix) {
  const auto is_letter = [](unsigned char c) { return std::isalpha(c) != 0; };
  const auto is_printable = [](char c) {
    return (c >= ' ' && c <= '~') || c == '\t' || c == '\r' || c == '\n';
  };
  std::string extensions;
  for (const auto& [option, value] : module.options) {
    if (!option.starts_with(prefix)) continue;
    const std::string key = option.substr(prefix.size());
    if (key.empty() || key == "auth" || !std::all_of(key.begin(), key.end(), is_letter) ||
        value.empty() || !std::all_of(value.begin(), value.end(), is_printable)) {
      return invalid_config(fmt::format(
          "the JAAS option {}: the name of a SASL extension has only letters and is not \"auth\", "
          "and its value is printable ASCII",
          option));
    }
    extensions += fmt::format("{}={}\x01", key, value);
  }
  return extensions;
}

constexpr std::string_view kStringClaim = "unsecuredLoginStringClaim_";
constexpr std::string_view kNumberClaim = "unsecuredLoginNumberClaim_";
constexpr std::string_view kListClaim = "unsecuredLoginListClaim_";

std::string principal_option(const LoginModule& module) {
  return std::string(kStringClaim) +
         option_text(module, "unsecuredLoginPrincipalClaimName").value_or("sub");
}

// The first character is the delimiter.
nlohmann::json list_claim(const std::string& value) {
  nlohmann::json list = nlohmann::json::array();
  for (size_t at = value.size() > 1 ? 0 : std::string::npos; at != std::string::npos;) {
    const size_t end = value.find(value.front(), at + 1);
    list.push_back(value.substr(at + 1, end == std::string::npos ? end : end - at - 1));
    at = end;
  }
  return list;
}

wire::Result<nlohmann::json> unsecured_claims(const LoginModule& module) {
  nlohmann::json claims = nlohmann::json::object();
  for (const auto& [option, value] : module.options) {
    if (option.starts_with(kStringClaim)) {
      claims[option.substr(kStringClaim.size())] = value;
    } else if (option.starts_with(kListClaim)) {
      claims[option.substr(kListClaim.size())] = list_claim(value);
    } else if (option.starts_with(kNumberClaim)) {
      auto number = nlohmann::json::parse(value, nullptr, false);
      if (!number.is_number())
        return invalid_config(fmt::format("the JAAS option {}={} is no number", option, value));
      claims[option.substr(kNumberClaim.size())] = std::move(number);
    }
  }
  if (claims.contains("iat") || claims.contains("exp")) {
    return invalid_config(
        "the claims iat and exp of an unsigned token cannot be set: use the JAAS option "
        "unsecuredLoginLifetimeSeconds");
  }
  return claims;
}

wire::Result<ClientLoginPtr> make_unsecured_login(const LoginModule& module) {
  if (!option_text(module, principal_option(module))) {
    return invalid_config(fmt::format(
        "a login by OAUTHBEARER has no token: set sasl.oauthbearer.token.endpoint.url, or for "
        "development the JAAS option {}",
        principal_option(module)));
  }
  const std::string lifetime =
      option_text(module, "unsecuredLoginLifetimeSeconds").value_or("3600");
  const auto number = wire::parse_number<int64_t>(lifetime);
  if (!number) {
    return invalid_config(
        fmt::format("the JAAS option unsecuredLoginLifetimeSeconds={} is no integer", lifetime));
  }
  const int64_t seconds = *number;
  auto claims = unsecured_claims(module);
  if (!claims.ok()) return claims.error();
  auto extensions = read_extensions(module, "unsecuredLoginExtension_");
  if (!extensions.ok()) return extensions.error();
  auto token = [claims = *std::move(claims), seconds] {
    nlohmann::json payload = claims;
    const double now = static_cast<double>(system_wall_ms()) / 1000;
    payload["iat"] = now;
    payload["exp"] = now + static_cast<double>(seconds);
    const std::string text = payload.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
    return encode_base64(R"({"alg":"none"})", Base64::kUrl) + "." +
           encode_base64(text, Base64::kUrl) + ".";
  };
  return ClientLoginPtr(std::make_shared<UnsignedLogin>(std::move(token), *std::move(extensions)));
}

RenewalRules read_refresh_rules(LoginProperties& properties) {
  return {
      .window_factor = properties.fraction("sasl.login.refresh.window.factor", 0.8, 0.5, 1),
      .window_jitter = properties.fraction("sasl.login.refresh.window.jitter", 0.05, 0, 0.25),
      .min_period_ms =
          properties.integer("sasl.login.refresh.min.period.seconds", 60, 0, 900) * 1000,
      .buffer_ms = properties.integer("sasl.login.refresh.buffer.seconds", 300, 0, 3600) * 1000};
}

}  // namespace

wire::Result<ClientLoginPtr> make_oauth_login(std::string_view handler, const LoginModule& module,
                                              LoginProperties& properties,
                                              const tls::TlsContext::ReadFile& read_file) {
  auto extensions = read_extensions(module, "extension_");
  if (!extensions.ok()) return extensions.error();
  if (!handler.ends_with(".OAuthBearerLoginCallbackHandler")) {
    if (const auto token = option_text(module, "token")) {
      return ClientLoginPtr(
          std::make_shared<LocalTokenLogin>([token] { return *token; }, *std::move(extensions)));
    }
    // Kafka's default handler makes unsigned tokens.  Without a principal it could only fail, so then an endpoint is used
    // although no handler is named, as in the examples of Kafka's manual.
    if (!handler.empty() || module.option(principal_option(module)) != nullptr ||
        !properties.text("sasl.oauthbearer.token.endpoint.url")) {
      return make_unsecured_login(module);
    }
  }
  const RenewalRules rules = read_refresh_rules(properties);
  auto retrieve = read_token_endpoint(module, properties, read_file);
  if (!retrieve.ok()) return retrieve.error();
  return ClientLoginPtr(
      std::make_shared<EndpointLogin>(*std::move(retrieve), rules, *std::move(extensions)));
}

}  // namespace security
