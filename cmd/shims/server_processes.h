// The brokers that run on this machine from this very program, as `ps` shows Kafka's scripts theirs.
#pragma once

#include <string_view>
#include <vector>

#include "cluster/config/sources/properties.h"
#include "cmd/platform/os/program.h"
#include "cmd/shims/shims.h"

namespace cli::shims {

using ServerProcess = os::ProgramProcess;

// Whose command line starts a broker (or what stands in for ZooKeeper).  Those in other containers are not seen.
enum class ServerKind : bool { kBroker, kZookeeper };
std::vector<ServerProcess> running_servers(ServerKind kind);
bool starts_server(const Words& words, ServerKind kind);

// The properties that its command line names, files and single ones; what cannot be read is left out.
cluster::config::Properties properties_of(const ServerProcess& server);

}  // namespace cli::shims
