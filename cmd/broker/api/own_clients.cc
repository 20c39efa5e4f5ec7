#include "cmd/broker/api/own_clients.h"

#include <string>

#include "cmd/broker/api/client_registry.h"

namespace api {

bool is_internal_client(const ConnectionInfo& connection, std::string_view client_id) {
  if (connection.kind == ListenerKind::kController) return true;
  if (client_id == kControlClientId || client_id == kConsoleClientId) return true;
  // Nodes call themselves "odradek-1" (cmd/broker/server/peers/peer_transport.cc).
  constexpr std::string_view kNode = "odradek-";
  return client_id.size() > kNode.size() && client_id.starts_with(kNode) &&
         client_id.find_first_not_of("0123456789", kNode.size()) == std::string::npos;
}

bool is_own_command(std::string_view client_id) {
  return client_id == "odradek-cli" || client_id == "odradek-doctor" ||
         client_id == kRestProxyClientId;
}

}  // namespace api
