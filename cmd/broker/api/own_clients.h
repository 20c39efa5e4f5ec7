// Tells Odradek's own clients from applications, by their client ids.
#pragma once

#include <string_view>

#include "cmd/broker/api/request_context.h"

namespace api {

// The client id of `odradek fault`, `tap`, `report`, `clock` and `reset`.
inline constexpr std::string_view kControlClientId = "odradek-control";

// Whether it is a node, the console or a command that controls tests, and no application.
bool is_internal_client(const ConnectionInfo& connection, std::string_view client_id);
// Whether it is another command of `odradek`, or the REST proxy.  The tools with Kafka's names do not count.
bool is_own_command(std::string_view client_id);

}  // namespace api
