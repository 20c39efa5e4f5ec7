#include "cmd/cli/broker/secure_dev.h"

#include <gtest/gtest.h>

#include "cluster/config/broker_config.h"
#include "cmd/cli/broker/dev.h"

namespace cli {
namespace {

// An anonymous controller listener would need super.users=User:ANONYMOUS, which opens it to everybody.
TEST(SecureDev, LeavesNoListenerWithoutALogin) {
  cluster::config::Properties node = dev_defaults("/odradek", true);
  node.merge(cluster::config::Properties{
      {"process.roles", "broker,controller"},
      {"node.id", "1"},
      {"listeners", "PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:9093"},
      {"controller.quorum.voters", "1@127.0.0.1:9093"}});
  secure_listeners({.authority_path = "ca.pem", .key = "k", .chain = "c", .password = "p"}, node);
  std::vector<std::string> warnings;
  const auto config = cluster::config::BrokerConfig::load(node, warnings);
  ASSERT_TRUE(config.ok()) << config.error().detail;
  ASSERT_EQ(config->listeners().size(), 2u);
  for (const auto& endpoint : config->listeners())
    EXPECT_EQ(endpoint.protocol, cluster::config::SecurityProtocol::kSaslSsl) << endpoint.listener;
  EXPECT_EQ(node["sasl.mechanism.controller.protocol"], "PLAIN");
}

}  // namespace
}  // namespace cli
