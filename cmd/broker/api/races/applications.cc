#include "cmd/broker/api/races/applications.h"

#include "cmd/broker/api/own_clients.h"

namespace api {

bool is_application(const ConnectionInfo& connection, std::string_view client_id) {
  // Scripts rely on the second that Apache's tools need to start.  Odradek's tools have the same
  // client id as the first AdminClient of a JVM, but send only version 0 of ApiVersions.
  const bool is_tool = client_id == "adminclient-1" && connection.client_software_version.empty();
  return !is_tool && !is_internal_client(connection, client_id) && !is_own_command(client_id) &&
         !client_id.starts_with("odradek-fixture-");
}

void note_api_versions(ConnectionInfo& connection, int16_t version) {
  // Apache Kafka's metrics have this word for a client that has not named its software.
  if (version > 0 && connection.client_software_version.empty())
    connection.client_software_version = "unknown";
}

}  // namespace api
