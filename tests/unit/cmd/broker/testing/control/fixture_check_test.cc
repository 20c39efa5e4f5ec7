#include "cmd/broker/testing/control/fixture_check.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/cluster/options/single_node_config.h"
#include "wire/base/text.h"

namespace console {
namespace {

// The number of the fixture's topics, or why a lone broker refuses it.
std::string verdict_on_fixture(std::string_view arguments) {
  const auto config =
      cluster::options::single_node_config({{"num.partitions", "3"},
                                            {"odradek.as.version", "3.9"},
                                            {"odradek.seed.dir", "/project/./seed/"}});
  const auto topics = check_fixture(wire::split(arguments, ' '), config, 1);
  return topics.ok() ? std::to_string(topics->size()) : topics.error().detail;
}

TEST(FixtureCheck, TakesWhatTheBrokerHasWhereverItIs) {
  EXPECT_EQ(
      verdict_on_fixture("dev --port 0 --strict --as-version 3.9.1 --seed /project/seed --set "
                         "num.partitions=3 --set delete.topic.enable=TRUE --set node.id=0 --set "
                         "listeners=A://:0 --set odradek.create.topics=a:2,b"),
      "2");
}

TEST(FixtureCheck, ListsAllThatTheBrokerLacks) {
  const std::string all =
      "up 3 --as-version 2.8 --seed /other/seed --schema-registry 0 --set num.partitions=1";
  EXPECT_THAT(verdict_on_fixture(all), testing::HasSubstr("`" + all + "`"));
}

TEST(FixtureCheck, RepeatsNoSecret) {
  EXPECT_THAT(verdict_on_fixture("dev --set ssl.key.password=tea"),
              testing::HasSubstr("`--set ssl.key.password=...`"));
}

TEST(FixtureCheck, RefusesAnUnknownPropertyIfStrict) {
  EXPECT_EQ(verdict_on_fixture("dev --set num.partitons=3"), "0");
  EXPECT_THAT(verdict_on_fixture("dev --strict --set num.partitons=3"),
              testing::HasSubstr("num.partitons"));
}

}  // namespace
}  // namespace console
