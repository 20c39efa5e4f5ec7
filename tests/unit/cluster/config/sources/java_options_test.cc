#include "cluster/config/sources/java_options.h"

#include <gmock/gmock.h>

namespace cluster::config {
namespace {

using ::testing::Pair;
using ::testing::UnorderedElementsAre;

TEST(JavaOptions, TheLastDefinitionWinsAndOnlyJavaReadsQuotes) {
  EXPECT_THAT(java_system_properties({{"JAVA_TOOL_OPTIONS", "-Da=1 -Db='two words' -Dflag"},
                                      {"KAFKA_OPTS", "-Da=2\n-Xmx1g -Da=3 -Dc=it's=so"},
                                      {"OTHER_OPTS", "-Dd=4"}}),
              UnorderedElementsAre(Pair("a", "3"), Pair("b", "two words"), Pair("flag", ""),
                                   Pair("c", "it's=so")));
}

}  // namespace
}  // namespace cluster::config
