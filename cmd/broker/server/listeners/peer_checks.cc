#include "cmd/broker/server/listeners/peer_checks.h"

#include <fmt/core.h>

#include "cluster/config/config_text.h"
#include "cmd/platform/tls/tls_checks.h"

namespace server {
namespace {

using cluster::config::invalid_config;

wire::Status check_login(const PeerSides& sides) {
  if (sides.server.sasl == nullptr || sides.client.login == nullptr) return {};
  const std::string& name = sides.client.login->mechanism();
  const security::SaslMechanism* const mechanism = sides.server.sasl->find(name);
  if (mechanism == nullptr) {
    return invalid_config(fmt::format(
        "nodes log in to each other by {}, which must be included in sasl.enabled.mechanisms",
        name));
  }
  if (!mechanism->tokens.keys || !sides.client.login->is_unsigned()) return {};
  return invalid_config(
      "nodes log in to each other with unsigned tokens, and sasl.oauthbearer.jwks.endpoint.url "
      "demands signed ones: set sasl.oauthbearer.token.endpoint.url, or set the URL of the keys "
      "only for the other listeners");
}

wire::Status shake_hands(const security::ClientSecurity& client,
                         const security::ListenerSecurity& server) {
  if (client.tls == nullptr || server.tls == nullptr) return {};
  return tls::try_handshake(client.tls, server.tls);
}

}  // namespace

wire::Status check_peers_connect(const PeerSides& sides) {
  if (auto shaken = shake_hands(sides.client, sides.server); !shaken.ok()) {
    return invalid_config(
        fmt::format("nodes with these stores would refuse each other: {}", shaken.error().detail));
  }
  return check_login(sides);
}

wire::Status check_rolling_change(const PeerSides& before, const PeerSides& after) {
  if (auto login = check_login(after); !login.ok() && check_login(before).ok()) return login;
  if (!shake_hands(before.client, before.server).ok()) return {};
  auto shaken = shake_hands(before.client, after.server);
  if (shaken.ok()) shaken = shake_hands(after.client, before.server);
  if (shaken.ok()) return {};
  return invalid_config(
      fmt::format("nodes with the old stores and with the new ones would refuse each other ({}): "
                  "add the new authority to the trust store of every node first",
                  shaken.error().detail));
}

}  // namespace server
