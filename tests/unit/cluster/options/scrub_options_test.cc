#include <gtest/gtest.h>

#include "cluster/options/replica_options.h"
#include "tests/unit/cluster/options/single_node_config.h"

namespace cluster::options {
namespace {

TEST(ScrubOptions, AreOffInMemoryUnlessTheRateIsSet) {
  const std::string rate = "odradek.scrub.bytes.per.second";
  const auto rate_with = [](const config::Properties& file, const metadata::ConfigMap& dynamic) {
    const config::BrokerConfig config = single_node_config(file);
    const metadata::ConfigMap nothing;
    return scrub_options({config, nothing, dynamic}).bytes_per_second;
  };
  EXPECT_EQ(rate_with({}, {}), 4 << 20);
  EXPECT_EQ(rate_with({{rate, "7"}}, {{rate, "0"}}), 0);
  EXPECT_EQ(rate_with({{"odradek.durability", "memory"}}, {}), 0);
  EXPECT_EQ(rate_with({{"odradek.durability", "memory"}, {rate, "7"}}, {}), 7);
  EXPECT_EQ(rate_with({{"odradek.durability", "memory"}}, {{rate, "7"}}), 7);
}

}  // namespace
}  // namespace cluster::options
