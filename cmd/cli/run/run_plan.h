// The brokers for one run of a command: their properties, ports and keys, before any of them starts.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cluster/config/releases.h"
#include "cmd/cli/broker/cluster_plan.h"
#include "cmd/cli/run/command_environment.h"
#include "cmd/platform/os/reserved_ports.h"
#include "wire/base/result.h"

namespace cli {

// Holds the ports, and the temporary files of --secure, so it outlives the nodes.
class RunPlan {
 public:
  RunPlan() = default;
  ~RunPlan();
  RunPlan(const RunPlan&) = delete;
  RunPlan& operator=(const RunPlan&) = delete;

  // Call it once.  The rest requires its success.
  wire::Status prepare(const UpOptions& options);

  const std::vector<LocalNode>& nodes() const { return nodes_; }
  const RunFacts& facts() const { return facts_; }
  // Of the first broker.
  uint16_t port() const { return port_; }
  // Null if the brokers emulate none.
  const cluster::config::Release* release() const { return release_; }

 private:
  wire::Status make_secrets(const DevOptions& options);
  wire::Status make_nodes(const UpOptions& options);
  wire::Status choose_ports(LocalNode& node);
  wire::Status read_addresses(const LocalNode& node);

  os::ReservedPorts reserved_;
  std::string temporary_directory_;
  std::optional<DevSecrets> secrets_;
  std::vector<LocalNode> nodes_;
  RunFacts facts_;
  uint16_t port_ = 0;
  const cluster::config::Release* release_ = nullptr;
};

}  // namespace cli
