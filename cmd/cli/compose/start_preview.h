// What the start of a converted broker would say, by the image's own plan and the node's own checks.
//
// It sees the service's variables and the files that it mounts from the host.  It uses no network.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include <yaml-cpp/yaml.h>

#include "cmd/cli/compose/conversion.h"

namespace cli::compose {

struct Examination {
  // Why the broker would not start; empty if it would, or if only its container can tell.
  std::string refusal;
  std::vector<std::string> warnings;
  // Where other containers reach it, and by which security.protocol.
  uint16_t port = 9092;
  std::string protocol = "PLAINTEXT";
};
Examination examine_broker(const std::string& name, const YAML::Node& service,
                           const Variables& environment, const Surroundings& around);

}  // namespace cli::compose
