// Whether a running broker can stand in for the one that a fixture would start (ODRADEK_FIXTURES=attach).
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "cluster/config/broker_config.h"
#include "wire/base/result.h"

namespace console {

// `arguments` are those of `odradek dev` or `odradek up N`.  Returns the topics that they ask for.
// The error lists what this broker lacks.  Addresses, ids and directories are not compared.
wire::Result<std::vector<cluster::config::FirstTopic>> check_fixture(
    const std::vector<std::string>& arguments, const cluster::config::BrokerConfig& config,
    size_t brokers);

}  // namespace console
