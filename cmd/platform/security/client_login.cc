#include "cmd/platform/security/client_login.h"

#include <map>
#include <mutex>
#include <optional>
#include <string_view>

#include <fmt/core.h>

#include "cluster/config/config_text.h"
#include "cluster/security/scram.h"
#include "cmd/platform/security/kerberos/gssapi_client.h"
#include "cmd/platform/security/login_properties.h"
#include "cmd/platform/security/oauth/oauth_login.h"

namespace security {
namespace {

using cluster::config::invalid_config;
using cluster::security::ScramMechanism;

constexpr std::string_view kLoginClasses[] = {
    "org.apache.kafka.common.security.authenticator.DefaultLogin",
    "org.apache.kafka.common.security.kerberos.KerberosLogin",
    "org.apache.kafka.common.security.oauthbearer.internals.OAuthBearerRefreshingLogin",
};
constexpr std::string_view kClientHandlers[] = {
    "org.apache.kafka.common.security.authenticator.SaslClientCallbackHandler",
    "org.apache.kafka.common.security.kerberos.KerberosClientCallbackHandler",
    "org.apache.kafka.common.security.oauthbearer.internals.OAuthBearerSaslClientCallbackHandler",
};
constexpr std::string_view kLoginHandlers[] = {
    "org.apache.kafka.common.security.authenticator.AbstractLogin$DefaultLoginCallbackHandler",
    "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler",
    "org.apache.kafka.common.security.oauthbearer.secured.OAuthBearerLoginCallbackHandler",
    "org.apache.kafka.common.security.oauthbearer.internals.unsecured."
    "OAuthBearerUnsecuredLoginCallbackHandler",
};

// PLAIN and SCRAM.
class PasswordLogin final : public ClientLogin {
 public:
  // REQUIRES: the module has a username and a password.
  PasswordLogin(const std::string& mechanism, const LoginModule& module)
      : ClientLogin(mechanism),
        scram_(cluster::security::scram_by_name(mechanism)),
        user_(*module.option("username")),
        password_(*module.option("password")),
        is_token_(is_option_true(module, "tokenauth")) {}

  wire::Result<std::unique_ptr<SaslClient>> begin(const std::string& /*host*/) const override {
    return scram_ ? make_scram_client(*scram_, user_, password_, is_token_)
                  : make_plain_client(user_, password_);
  }

 private:
  const std::optional<ScramMechanism> scram_;
  const std::string user_;
  const std::string password_;
  const bool is_token_;
};

wire::Result<ClientLoginPtr> make_login(const std::string& mechanism, const LoginModule& module,
                                        LoginProperties& properties,
                                        const tls::TlsContext::ReadFile& read_file) {
  properties.java_class("sasl.login.class", kLoginClasses);
  properties.java_class("sasl.client.callback.handler.class", kClientHandlers);
  const auto handler = properties.java_class("sasl.login.callback.handler.class", kLoginHandlers);
  if (!properties.status().ok()) return properties.status().error();
  if (mechanism == "GSSAPI") return make_kerberos_login(module, properties);
  if (mechanism == "OAUTHBEARER") return make_oauth_login(handler, module, properties, read_file);
  if (mechanism != "PLAIN" && !cluster::security::scram_by_name(mechanism)) {
    return invalid_config(fmt::format(
        "the SASL mechanism {} is not supported: use PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, "
        "OAUTHBEARER or GSSAPI",
        mechanism));
  }
  if (module.option("username") == nullptr || module.option("password") == nullptr) {
    return invalid_config(fmt::format(
        "a login by {} needs username=\"...\" and password=\"...\" in its JAAS configuration "
        "(sasl.jaas.config)",
        mechanism));
  }
  return ClientLoginPtr(std::make_shared<PasswordLogin>(mechanism, module));
}

// Returns the login in use that has these settings, or else `login`.
ClientLoginPtr share_login(const std::string& settings, ClientLoginPtr login) {
  static std::mutex mutex;
  static std::map<std::string, std::weak_ptr<const ClientLogin>> logins;
  const std::lock_guard lock(mutex);
  std::erase_if(logins, [](const auto& each) { return each.second.expired(); });
  auto& known = logins[cluster::security::scram_hash(ScramMechanism::kSha256, settings)];
  if (auto in_use = known.lock()) return in_use;
  known = login;
  return login;
}

}  // namespace

wire::Result<ClientLoginPtr> ClientLogin::make(const std::string& mechanism,
                                               const LoginModule& module,
                                               const tls::FindProperty& find,
                                               const tls::TlsContext::ReadFile& read_file) {
  std::string settings;
  const auto note = [&](std::string_view name, std::string_view value) {
    settings += fmt::format("{} {} {}{}", name.size(), value.size(), name, value);
  };
  note(mechanism, module.name);
  for (const auto& [name, value] : module.options) note(name, value);
  LoginProperties properties([&](const std::string& name) {
    auto value = find(name);
    if (value) note(name, *value);
    return value;
  });
  auto login = make_login(mechanism, module, properties, [&](const std::string& path) {
    auto bytes = read_file(path);
    if (bytes.ok()) note(path, *bytes);
    return bytes;
  });
  // A bad value comes first: it may be the cause of another error.
  if (!properties.status().ok()) return properties.status().error();
  if (!login.ok()) return login;
  return share_login(settings, *std::move(login));
}

}  // namespace security
