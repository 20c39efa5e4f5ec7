// A broker for a laptop or a test: what `odradek dev`, `up` and `run` have in common.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include <sys/types.h>

#include "cluster/config/sources/properties.h"
#include "cmd/cli/broker/secure_dev.h"
#include "cmd/cli/control/run_report.h"
#include "wire/base/result.h"

namespace CLI {
class App;
}

namespace cli {

inline constexpr uint16_t kKafkaPort = 9092;
inline constexpr uint16_t kDevHttpPort = 9644;
// The default of --as-version.  `odradek run` sets it, so that the brokers of fixtures follow a matrix.
inline constexpr const char* kAsVersionVariable = "ODRADEK_AS_VERSION";

struct DevOptions {
  uint16_t port = kKafkaPort;
  std::string data = "./odradek-data";
  bool memory = false;
  bool secure = false;
  bool strict = false;
  bool test = false;
  bool remove_disconnected_members = false;
  std::string seed;
  ReportOptions report;
  std::vector<pid_t> parents;
  std::vector<std::string> settings;  // --set
  std::string as_version;
  // --schema-registry: one port, or one for each broker.  Empty: it is off.
  std::vector<uint16_t> registry_ports;
  std::vector<uint16_t> rest_ports;  // the same of --rest-proxy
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
// Adds the controller's listener and the protocols that `settings` leave out.
wire::Status complete_dev_listeners(const cluster::config::Properties& settings, bool is_secure,
                                    cluster::config::Properties& node);
// For --schema-registry.
void add_registry(const DevOptions& options, uint16_t port,
                  cluster::config::Properties& properties);
// For --rest-proxy.
void add_rest_proxy(const DevOptions& options, uint16_t port,
                    cluster::config::Properties& properties);
// For --as-version, --seed and --remove-disconnected-members; fails for an unknown release.
wire::Status apply_dev_options(const DevOptions& options, cluster::config::Properties& properties);
// The HTTP port that goes with --port; 0 for any.
uint16_t usual_http_port(const DevOptions& options);
// False for 0.  Warns if the port is in use: metrics are no reason not to start.
bool can_take_http_port(uint16_t port);
// For --secure: beside the data, or in the directory for temporary files.
wire::Result<DevSecrets> dev_secrets(const DevOptions& options);

// The properties of `dev`.  `secrets` is null without --secure.  `http_port` is taken if it is free.
wire::Result<cluster::config::Properties> dev_properties(const DevOptions& options,
                                                         const DevSecrets* secrets,
                                                         uint16_t http_port);
// Calls `run`, which starts and ends the nodes, and returns its exit code.  For --report it gives them
// the setting that they need, and prints the report afterwards.
int with_report(DevOptions options, const std::function<int(const DevOptions&)>& run);
// One broker; returns the exit code.
int dev(const DevOptions& options);

}  // namespace cli
