#include "cmd/broker/api/security/delegation_tokens.h"

#include "cluster/config/broker_config.h"
#include "cluster/metadata/image.h"
#include "cluster/security/delegation_tokens.h"
#include "cmd/broker/api/security/login.h"
#include "wire/base/base64.h"

namespace api {

std::string delegation_token_secret(const Services& services) {
  if (services.config == nullptr) return {};
  return services.config->find("delegation.token.secret.key").value_or("");
}

bool may_ask_for_tokens(const ConnectionInfo& connection) {
  if (connection.login != nullptr) return !connection.login->is_by_token();
  // By its certificate; or another broker has sent the request on, which has looked at this before.
  return connection.principal != "User:ANONYMOUS";
}

std::optional<security::SaslServer::Token> find_token_login(const Services& services,
                                                            const std::string& token_id) {
  // The node has not caught up: the token may have been revoked.
  if (services.local_image != nullptr) return std::nullopt;
  const std::string secret = delegation_token_secret(services);
  const auto& tokens = services.image->delegation_tokens();
  const auto found = tokens.find(token_id);
  if (secret.empty() || found == tokens.end()) return std::nullopt;
  return security::SaslServer::Token{
      .owner = cluster::security::split_principal(found->second.owner).second,
      .password = wire::encode_base64(cluster::security::delegation_token_hmac(secret, token_id)),
      .expires_ms = found->second.expiration_timestamp};
}

}  // namespace api
