#include "cmd/cli/kafka_home/layout.h"

#include <array>

#include <fmt/core.h>

#include "cmd/cli/kafka_home/release.h"

namespace cli::kafka_home {
namespace {

using cluster::config::Release;

struct LaterScript {
  std::string_view tool;
  std::string_view since;
};
constexpr auto kLaterScripts = std::to_array<LaterScript>({
    {"kafka-broker-api-versions", "0.10.2"},
    {"kafka-delete-records", "0.11"},
    {"kafka-log-dirs", "1.0"},
    {"kafka-delegation-tokens", "1.1"},
    {"kafka-dump-log", "2.0"},
    {"kafka-leader-election", "2.4"},
    {"kafka-features", "2.7"},
    {"kafka-cluster", "2.8"},
    {"kafka-storage", "2.8"},
    {"kafka-get-offsets", "3.0"},
    {"kafka-transactions", "3.0"},
    {"kafka-metadata-quorum", "3.3"},
});

constexpr const char* kTopicDefaults = R"(
# The defaults of topics.
num.partitions=1
log.retention.hours=168
log.segment.bytes=1073741824
log.retention.check.interval.ms=300000
)";

constexpr const char* kSingleReplicas = R"(
# One replica of the internal topics, so that one broker is enough.
offsets.topic.replication.factor=1
transaction.state.log.replication.factor=1
transaction.state.log.min.isr=1
)";

constexpr const char* kZookeeperFile =
    R"(# For bin/zookeeper-server-start.sh, which runs a controller for each chroot.

# The metadata of the clusters. Keep it as long as the brokers' log.dirs.
dataDir=/tmp/zookeeper
clientPort=2181
)";

std::string zookeeper_broker_file(const Release& release) {
  std::string text = R"(# A broker with ZooKeeper. Start bin/zookeeper-server-start.sh first.

# Each broker of a machine needs its own id, port and directory.
broker.id=0
#listeners=PLAINTEXT://:9092
#advertised.listeners=PLAINTEXT://your.host.name:9092
log.dirs=/tmp/kafka-logs

# Brokers with the same ZooKeeper and chroot are one cluster.
zookeeper.connect=localhost:2181
)";
  text += kTopicDefaults;
  if (is_before(release, "1.0"))
    text += "\n# This release deletes no topics without it.\n#delete.topic.enable=true\n";
  if (!is_before(release, "0.11")) text += kSingleReplicas;
  return text +
         "\n# A new group does not wait for more members.\ngroup.initial.rebalance.delay.ms=0\n";
}

struct KraftNode {
  std::string_view roles;
  int id;
  std::string_view listeners;
  std::string_view directory;
};
constexpr KraftNode kCombined{"broker,controller", 1, "PLAINTEXT://:9092,CONTROLLER://:9093",
                              "combined"};
constexpr KraftNode kBrokerOnly{"broker", 2, "PLAINTEXT://localhost:9092", "broker"};
constexpr KraftNode kControllerOnly{"controller", 1, "CONTROLLER://:9093", "controller"};

enum class Quorum : bool { kStatic, kDynamic };

std::string kraft_file(const KraftNode& node, Quorum quorum) {
  const bool is_broker = node.roles.starts_with("broker");
  std::string advertised = is_broker ? "PLAINTEXT://localhost:9092" : "";
  if (quorum == Quorum::kDynamic && node.roles.ends_with("controller"))
    advertised.append(is_broker ? "," : "").append("CONTROLLER://localhost:9093");
  std::string text = fmt::format(
      "# A node with KRaft. Run bin/kafka-storage.sh format before its first start.\n\n"
      "process.roles={}\nnode.id={}\ncontroller.quorum.{}localhost:9093\n"
      "log.dirs=/tmp/kraft-{}-logs\n\n"
      "# Where it listens, and the addresses that it gives to others.\nlisteners={}\n",
      node.roles, node.id,
      quorum == Quorum::kStatic ? "voters=1@" : "bootstrap.servers=", node.directory,
      node.listeners);
  if (!advertised.empty()) text += fmt::format("advertised.listeners={}\n", advertised);
  if (is_broker) text += "inter.broker.listener.name=PLAINTEXT\n";
  text +=
      "controller.listener.names=CONTROLLER\n"
      "listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL,"
      "SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL\n";
  return text + kTopicDefaults + kSingleReplicas;
}

}  // namespace

bool has_script(const Release& release, std::string_view tool) {
  if (tool.starts_with("zookeeper-")) return is_before(release, "4.0");
  for (const LaterScript& script : kLaterScripts) {
    if (script.tool == tool) return !is_before(release, script.since);
  }
  return tool.starts_with("kafka-");
}

std::map<std::string, std::string> config_files(const Release& release) {
  std::map<std::string, std::string> files{
      {"producer.properties",
       "# For producers.\nbootstrap.servers=localhost:9092\ncompression.type=none\n"},
      {"consumer.properties",
       "# For consumers.\nbootstrap.servers=localhost:9092\ngroup.id=test-consumer-group\n"}};
  const auto add_kraft = [&](const std::string& folder, Quorum quorum) {
    files[folder + "server.properties"] = kraft_file(kCombined, quorum);
    files[folder + "broker.properties"] = kraft_file(kBrokerOnly, quorum);
    files[folder + "controller.properties"] = kraft_file(kControllerOnly, quorum);
  };
  const bool has_zookeeper = is_before(release, "4.0");
  const std::string logging = has_zookeeper ? "log4j.properties" : "log4j2.yaml";
  files[logging] = files["tools-" + logging] =
      "# Odradek does not read this file. It is here for scripts that copy or edit it.\n";
  if (!has_zookeeper) {
    add_kraft("", Quorum::kDynamic);
    return files;
  }
  files["server.properties"] = zookeeper_broker_file(release);
  files["zookeeper.properties"] = kZookeeperFile;
  if (!is_before(release, "2.8")) add_kraft("kraft/", Quorum::kStatic);
  if (!is_before(release, "3.9"))
    files["kraft/reconfig-server.properties"] = kraft_file(kCombined, Quorum::kDynamic);
  return files;
}

}  // namespace cli::kafka_home
