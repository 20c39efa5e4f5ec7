// Names the other Odradek that has a port which `dev`, `up` or `run` wants.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "cluster/config/sources/properties.h"
#include "wire/base/result.h"

namespace cli {

// "another Odradek (pid 7, data in /shop/odradek-data/logs)". Nothing if the port is free, or belongs
// to another program or user.
std::optional<std::string> other_odradek_on(uint16_t port);

// Fails if another Odradek has one of the node's ports. The node itself reports all other failures.
wire::Status check_no_odradek_has_ports(const cluster::config::Properties& node);

}  // namespace cli
