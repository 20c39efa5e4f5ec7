// The configuration that tests start from.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "cluster/config/broker_config.h"
#include "wire/base/check.h"

namespace cluster::options {

// Node 1, broker and controller, with `properties` on top.
inline config::BrokerConfig single_node_config(config::Properties properties = {}) {
  properties.insert({{"process.roles", "broker,controller"},
                     {"node.id", "1"},
                     {"controller.quorum.bootstrap.servers", "localhost:9093"},
                     {"listeners", "PLAINTEXT://:9092,CONTROLLER://:9093"},
                     {"controller.listener.names", "CONTROLLER"},
                     {"log.dirs", "/data"}});
  std::vector<std::string> warnings;
  auto loaded = config::BrokerConfig::load(std::move(properties), warnings);
  CHECK(loaded.ok());
  return *std::move(loaded);
}

}  // namespace cluster::options
