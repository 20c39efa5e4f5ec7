#include "cmd/cli/broker/dev.h"

#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/socket.h>
#include <unistd.h>

#include "cluster/config/broker_config.h"
#include "cmd/cli/broker/dev_checks.h"
#include "cmd/platform/os/network_facts.h"
#include "cmd/platform/os/sockets.h"
#include "tests/unit/cmd/platform/os/loopback.h"

namespace cli {
namespace {

using testing::HasSubstr;

// The value of a property with which `dev` would start, or why it would not.
std::string dev_value(const char* name, const DevOptions& options, uint16_t http_port = 0) {
  const DevSecrets secrets{.authority_path = "ca.pem", .key = "k", .chain = "c", .password = "p"};
  const auto properties = dev_properties(options, options.secure ? &secrets : nullptr, http_port);
  if (!properties.ok()) return "error: " + properties.error().detail;
  std::vector<std::string> warnings;
  const auto config = cluster::config::BrokerConfig::load(*properties, warnings);
  return config.ok() ? config->find(name).value_or("null") : "error: " + config.error().detail;
}

DevOptions dev_with(std::vector<std::string> settings) {
  DevOptions options;
  options.settings = std::move(settings);
  return options;
}

TEST(DevProperties, AddTheControllersListener) {
  EXPECT_EQ(dev_value("listeners", dev_with({"listeners=PLAINTEXT://127.0.0.2:1234,"})),
            "PLAINTEXT://127.0.0.2:1234,CONTROLLER://127.0.0.1:0");
  EXPECT_EQ(dev_value("listeners", dev_with({"listeners=PLAINTEXT://:1234,controller://:1235"})),
            "PLAINTEXT://:1234,controller://:1235");
  EXPECT_EQ(dev_value("listeners", dev_with({"controller.listener.names=QUORUM"})),
            "PLAINTEXT://127.0.0.1:9092,QUORUM://127.0.0.1:0");
}

TEST(DevProperties, OfferOtherMachinesOnlyHealthAndMetricsUnlessTold) {
  for (const std::string name : {"odradek.http.console", "odradek.test.faults"}) {
    EXPECT_EQ(dev_value(name.c_str(), dev_with({"odradek.http.listener=localhost:1"})), "true");
    for (const std::string host : {"", "0.0.0.0", "[::]", "192.0.2.1", "kafka"}) {
      const std::string listener = "odradek.http.listener=" + host + ":1";
      EXPECT_EQ(dev_value(name.c_str(), dev_with({listener})), "false") << host;
      EXPECT_EQ(dev_value(name.c_str(), dev_with({listener, name + "=true"})), "true");
    }
  }
  DevOptions options = dev_with({"odradek.http.listener=:1"});
  options.test = true;
  EXPECT_EQ(dev_value("odradek.test.faults", options), "true");
  EXPECT_EQ(dev_value("odradek.http.console", options), "false");
}

TEST(DevProperties, TakeListenersOfOtherNames) {
  EXPECT_EQ(dev_value("inter.broker.listener.name",
                      dev_with({"listeners=HOST://:1234,DOCKER://:1235",
                                "listener.security.protocol.map=HOST:PLAINTEXT,DOCKER:PLAINTEXT"})),
            "HOST");
  EXPECT_THAT(dev_value("listener.security.protocol.map",
                        dev_with({"listeners=PLAINTEXT://:1234,SASL_PLAINTEXT://:1235"})),
              HasSubstr("SASL_PLAINTEXT:SASL_PLAINTEXT"));
}

TEST(DevProperties, OpenNoListenerInTheClearBesideASecureOneUnlessTold) {
  DevOptions options = dev_with({"listeners=SASL_SSL://:1234,PLAINTEXT://:1235"});
  options.secure = true;
  EXPECT_THAT(dev_value("listeners", options), HasSubstr("--secure is for SASL_SSL://"));
  options.settings.emplace_back(
      "listener.security.protocol.map=SASL_SSL:SASL_SSL,PLAINTEXT:PLAINTEXT");
  EXPECT_THAT(dev_value("listener.security.protocol.map", options),
              HasSubstr("CONTROLLER:SASL_SSL"));
  // The name in its certificate, whatever the canonical one is.
  EXPECT_EQ(dev_value("advertised.listeners", options),
            "SASL_SSL://" + os::machine_name() + ":1234,PLAINTEXT://auto:1235");
}

TEST(DevProperties, YieldToTheOtherNameOfAProperty) {
  EXPECT_EQ(dev_value("node.id", dev_with({"broker.id=7"})), "7");
  EXPECT_EQ(dev_value("log.dirs", dev_with({"log.dir=/elsewhere"})), "null");
}

TEST(DevProperties, TakeAnotherHttpPortIfTheUsualOneIsInUse) {
  const int other = os::open_socket(AF_INET, SOCK_STREAM, os::Blocking::kYes);
  const uint16_t port = os::bind_to_loopback(other);
  ASSERT_EQ(::listen(other, 1), 0);
  const std::string usual = "127.0.0.1:" + std::to_string(port);
  const char* const name = "odradek.http.listener";
  EXPECT_EQ(dev_value(name, dev_with({}), port), "127.0.0.1:0");
  EXPECT_EQ(dev_value(name, dev_with({"odradek.http.listener=" + usual}), port), usual);
  ::close(other);
  EXPECT_EQ(dev_value(name, dev_with({}), port), usual);
}

TEST(DevProperties, GiveOnlyAProjectAFixedHttpPort) {
  DevOptions options;
  EXPECT_EQ(usual_http_port(options), 9644);
  for (const int port : {0, 40'000, 65'535, 19'092}) {
    options.port = static_cast<uint16_t>(port);
    EXPECT_EQ(usual_http_port(options), port == 19'092 ? 19'644 : 0) << port;
  }
  options.test = true;
  EXPECT_EQ(usual_http_port(options), 0);
}

TEST(DevProperties, HaveTheSeedAndTheRemovalOfMembers) {
  const char* const removal = "odradek.group.remove.disconnected.members";
  DevOptions options;
  EXPECT_EQ(dev_value(removal, options), "false");
  options.remove_disconnected_members = true;
  options.seed = "seed";
  EXPECT_EQ(dev_value(removal, options), "true");
  EXPECT_THAT(dev_value("odradek.seed.dir", options), testing::MatchesRegex("/.*seed"));
}

TEST(DevProperties, RefuseMistakesOnlyIfStrict) {
  const std::pair<const char*, const char*> mistakes[] = {
      {"num.partitons=3", "did you mean num.partitions?"},
      {"retention.ms=1000", "log.retention.ms"},
      {"zookeeper.connect=localhost:2181", "there is no ZooKeeper"},
      {"default.replication.factor=3", "3 replicas need as many brokers, and there is 1"},
      {"offsets.topic.replication.factor=2", "offsets.topic.replication.factor: 2 replicas"},
      {"odradek.create.topics=orders:6:3", "topic orders of odradek.create.topics"},
      {"odradek.create.topics=no such name", "Topic name is invalid"},
      {"odradek.create.topics=orders:1:1:compacted", "cleanup.policy"},
      {"odradek.create.topics=orders:1,orders:2", "listed twice"},
      {"odradek.create.topics=a.b,a_b", "collides with a.b"},
  };
  for (const auto& [setting, message] : mistakes) {
    DevOptions options = dev_with({setting});
    EXPECT_EQ(dev_value("node.id", options), "1") << setting;
    options.strict = true;
    EXPECT_THAT(dev_value("node.id", options), HasSubstr(message));
  }
}

TEST(DevChecks, AllowAsManyReplicasAsBrokers) {
  const cluster::config::Properties node = {{"odradek.create.topics", "a:6:3:compact,b,b"}};
  EXPECT_TRUE(check_first_topics(node, 3).ok());
  EXPECT_FALSE(check_first_topics(node, 2).ok());
}

}  // namespace
}  // namespace cli
