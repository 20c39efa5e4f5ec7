#include "cmd/shims/zookeeper/stand_in.h"

#include <gmock/gmock.h>

#include "cmd/shims/zookeeper/chroots.h"

namespace cli::shims::zookeeper {
namespace {

TEST(ZookeeperConnectString, HasServersAndOneChroot) {
  EXPECT_EQ(parse_connect_string(" a, b:2182,[::1]/x/y ")->text(), "a:2181,b:2182,[::1]:2181/x/y");
  EXPECT_EQ(parse_connect_string(":2182/")->text(), "localhost:2182");
  for (const char* text : {"", "/x", "a:b", "a:0", "a:70000", "a/x/", "a//x", "a/../x", "a/\x1b"})
    EXPECT_FALSE(parse_connect_string(text).ok()) << text;
}

TEST(ZookeeperConnectString, NamesAClusterByServerAndChroot) {
  const ConnectString own = *parse_connect_string("localhost:2181,b:2181/x");
  for (const char* text : {"127.0.0.1/x", "B:2181/x"})
    EXPECT_TRUE(own.names_same_cluster(*parse_connect_string(text))) << text;
  for (const char* text : {"localhost:2181", "localhost:2182/x", "c:2181/x", "b/x/y"})
    EXPECT_FALSE(own.names_same_cluster(*parse_connect_string(text))) << text;
  EXPECT_TRUE(is_within("/x/y", "/x"));
  EXPECT_FALSE(is_within("/xy", "/x"));
}

TEST(ZookeeperStandIn, ReadsOnlyWholeMessages) {
  const Message message{{"path", "/größe"}, {"data", std::string("a\0\nb", 4)}};
  std::string bytes = encode_message(message);
  EXPECT_EQ(decode_message(bytes), message);
  bytes.pop_back();
  EXPECT_EQ(decode_message(bytes), std::nullopt);
}

TEST(ZookeeperStandIn, RespondsToHealthChecks) {
  const StandInOptions idle;
  EXPECT_EQ(four_letter_response("ruo", idle), "");
  EXPECT_EQ(four_letter_response("ruok\n", idle), "imok");
  EXPECT_EQ(four_letter_response(std::string_view("\0\0\0\x2d", 4), idle), "");
  EXPECT_EQ(four_letter_response("srvr\n", idle), "");
  EXPECT_THAT(four_letter_response("srvr\n", {.directory = "data"}),
              testing::StartsWith("Zookeeper version: "));
}

TEST(ZookeeperStandIn, RefusesAPortThatIsNoNumber) {
  EXPECT_EQ(stand_in_options({{"clientPort", "2182 "}})->port, 2182);
  EXPECT_FALSE(stand_in_options({{"clientPort", "${PORT}"}}).ok());
}

TEST(ZookeeperStandIn, GivesAControllerNoPathOrListenerOfABroker) {
  for (const char* name : {"num.partitions", "log.retention.hours", "odradek.as.version"})
    EXPECT_TRUE(is_read_by_controller(name)) << name;
  for (const char* name : {"log.dirs", "listeners", "config.providers", ""})
    EXPECT_FALSE(is_read_by_controller(name)) << name;
}

}  // namespace
}  // namespace cli::shims::zookeeper
