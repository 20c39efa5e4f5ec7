// Which clients meet races and chaos.
#pragma once

#include <string_view>

#include "cmd/broker/api/request_context.h"

namespace api {

// False for nodes, the console, Odradek's own commands, its admin tools with Kafka's names, and the
// clients with which fixtures send and await records.
bool is_application(const ConnectionInfo& connection, std::string_view client_id);

// For each ApiVersions that reaches an emulated release, which may be too old for a software's name.
void note_api_versions(ConnectionInfo& connection, int16_t version);

}  // namespace api
