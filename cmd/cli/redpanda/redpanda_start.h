// `rpk redpanda start`: Redpanda's flags, variables and files as Kafka's properties.
//
// Later ones win: redpanda.yaml (and .bootstrap.yaml beside it), REDPANDA_* variables, flags.  What is
// for Redpanda's own threads, memory and ports (--smp, --memory, --rpc-addr, ...) is not needed here and
// passed over.  TLS and SASL: redpanda_security.h.  Facts: rpk's start.go, and the files that
// Testcontainers' modules write.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "cluster/config/sources/environment.h"
#include "cluster/config/sources/properties.h"
#include "cmd/cli/redpanda/redpanda_services.h"
#include "wire/base/result.h"

namespace cli {

struct RedpandaFiles {
  std::string node;       // redpanda.yaml; empty if there is none
  std::string bootstrap;  // .bootstrap.yaml
  // For the certificates that they name.
  cluster::config::ReadFile read = [](const std::string& path) {
    return wire::Error{wire::ErrorCode::kInvalidConfig, "cannot read " + path};
  };
};

struct RedpandaStart {
  // Over what the broker is configured with otherwise.
  cluster::config::Properties properties;
  // What was asked for and is not for this broker, a line each.
  std::vector<std::string> notes;
  RedpandaServices services;
  // data_directory of redpanda.yaml; empty if it is not set.
  std::string data_directory;
};

// The words behind `start`; compose files give several as one.  INVALID_CONFIG in a sentence.
wire::Result<RedpandaStart> plan_redpanda_start(const std::vector<std::string>& words,
                                                const RedpandaFiles& files,
                                                const cluster::config::Environment& environment);

// Our own words beside Redpanda's.
struct RedpandaOwnFlags {
  std::string yaml = "/etc/redpanda/redpanda.yaml";  // --config
  // --properties: Kafka's properties, below all of Redpanda's; rewritten with what became of them.
  std::string properties;
  // --container: the image's plan (cli/container/plan.h) in their place, written to this file.
  std::string container;
};
RedpandaOwnFlags take_own_flags(const std::vector<std::string>& words);

}  // namespace cli
