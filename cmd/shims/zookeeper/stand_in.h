// What zookeeper-server-start runs.  It responds to health checks on ZooKeeper's port, and sends brokers
// and tools to the controller of their chroot (protocol.h, chroots.h).  It serves no ZooKeeper client.
//
// It has one thread, because it forks the controllers, and serves one connection at a time.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "cmd/shims/zookeeper/connect_string.h"
#include "cmd/shims/zookeeper/protocol.h"

namespace cli::shims::zookeeper {

struct StandInOptions {
  uint16_t port = kDefaultPort;
  // clientPortAddress.  Without it only this machine gets to the controllers, which have no logins.
  std::string host = {};
  // Empty: it is idle.  It runs no controllers, and responds only to `ruok`.
  std::string directory = {};
  // Of an ensemble: the quorum address of its first member, which runs the controllers for all.
  std::optional<client::BrokerAddress> first_member = {};
  bool is_first_member = true;
};

// From a zookeeper.properties, and the file myid in its dataDir.
wire::Result<StandInOptions> stand_in_options(const cluster::config::Properties& properties);

// Empty for a command that it does not have.
std::string four_letter_response(std::string_view request, const StandInOptions& options);

// Serves until SIGINT or SIGTERM.
wire::Status run_stand_in(const StandInOptions& options);

}  // namespace cli::shims::zookeeper
