// A broker for a laptop or a test: what `odradek dev` and `odradek up` have in common.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include <sys/types.h>

#include "cluster/config/sources/properties.h"
#include "cmd/cli/broker/secure_dev.h"
#include "wire/base/result.h"

namespace CLI {
class App;
}

namespace cli {

inline constexpr uint16_t kKafkaPort = 9092;
inline constexpr uint16_t kDevHttpPort = 9644;

struct DevOptions {
  uint16_t port = kKafkaPort;
  std::string data = "./odradek-data";
  bool memory = false;
  bool secure = false;
  bool strict = false;
  bool test = false;
  std::vector<pid_t> parents;
  std::vector<std::string> settings;  // --set
  std::string as_version;
  // --schema-registry: one port, or one for each broker.  Empty: it is off.
  std::vector<uint16_t> registry_ports;
  std::string log_level = "warn";
};

void add_dev_options(CLI::App& command, DevOptions& options);

// What differs from `serve` for any node: loopback, no waiting.  REQUIRES: `data` is the node's own.
cluster::config::Properties dev_defaults(const std::string& data, bool memory);
// What --test adds to them.
cluster::config::Properties test_defaults();
// Those of --set.
wire::Result<cluster::config::Properties> parse_settings(const std::vector<std::string>& settings);
// Puts them over the defaults, and replaces variables.
wire::Status apply_settings(const cluster::config::Properties& settings,
                            cluster::config::Properties& properties);
// For --schema-registry.
void add_registry(const DevOptions& options, uint16_t port,
                  cluster::config::Properties& properties);
// For --as-version; fails for an unknown release.
wire::Status choose_release(const DevOptions& options, cluster::config::Properties& properties);
// For --secure: beside the data, or in the directory for temporary files.
wire::Result<DevSecrets> dev_secrets(const DevOptions& options);

// The properties of `dev`.  `secrets` is null without --secure.
wire::Result<cluster::config::Properties> dev_properties(const DevOptions& options,
                                                         const DevSecrets* secrets,
                                                         uint16_t http_port = kDevHttpPort);
// One broker; returns the exit code.
int dev(const DevOptions& options);

}  // namespace cli
