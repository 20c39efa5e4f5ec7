// zookeeper-shell: the commands with which scripts make chroots and look for brokers and topics.
#include <algorithm>
#include <array>
#include <cstdio>
#include <iostream>

#include <fmt/core.h>

#include "cmd/cli/container/this_container.h"
#include "cmd/cli/terminal/warnings.h"
#include "cmd/shims/lone_brokers.h"
#include "cmd/shims/zookeeper/lookup.h"
#include "cmd/shims/zookeeper_option.h"
#include "wire/base/log.h"
#include "wire/base/text.h"
#include "wire/json/json_writer.h"

namespace cli::shims {
namespace {

constexpr const char* kShellUsage =
    R"(USAGE: zookeeper-shell HOST:PORT[/CHROOT] [COMMAND]
Without a command it reads one from each line of its input.
  create PATH [DATA]   makes a chroot
  delete PATH          removes one that is empty
  deleteall PATH       removes one with the metadata of its cluster (also: rmr)
  ls PATH              of chroots, /brokers/ids and /brokers/topics
  get PATH             of chroots, /brokers/ids/ID and /cluster/id)";
constexpr int64_t kShellPatienceMs = 10'000;

// Where the part of a path begins that Kafka kept below its chroot; npos if it has none.
size_t find_kafka_node(const std::string& path) {
  constexpr std::array kNames = {"admin",
                                 "brokers",
                                 "cluster",
                                 "config",
                                 "consumers",
                                 "controller",
                                 "controller_epoch",
                                 "kafka-acl",
                                 "kafka-acl-extended"};
  size_t first = std::string::npos;
  for (const char* name : kNames)
    first = std::min(first, (path + "/").find(fmt::format("/{}/", name)));
  return first;
}

std::string children_text(Words names) {
  std::sort(names.begin(), names.end());
  return fmt::format("[{}]", wire::join(names, ", "));
}

wire::Result<std::string> describe_kafka_node(const std::string& command,
                                              const wire::MetadataResponse& cluster) {
  if (command == "ls /brokers") return children_text({"ids", "topics"});
  if (command == "ls /cluster") return children_text({"id"});
  Words names;
  if (command == "ls /brokers/topics") {
    for (const auto& topic : cluster.topics) names.push_back(topic.name.value_or(""));
    return children_text(names);
  }
  wire::JsonWriter json;
  if (command == "get /cluster/id")
    return json.object().field("version", "1").field("id", cluster.cluster_id).end().take();
  for (const auto& broker : cluster.brokers) {
    names.push_back(std::to_string(broker.node_id));
    if (command == "get /brokers/ids/" + names.back())
      return json.object().field("host", broker.host).field("port", broker.port).end().take();
  }
  if (command == "ls /brokers/ids") return children_text(names);
  if (command.starts_with("get /brokers/ids/"))
    return client::wrong("Node does not exist: " + command.substr(command.find('/')));
  return client::wrong(fmt::format(
      "`{}` is not supported, because a controller has Kafka's metadata: use kafka-topics, "
      "kafka-configs or kafka-acls\n{}",
      command, kShellUsage));
}

wire::Result<std::string> read_kafka_node(const zookeeper::ConnectString& where,
                                          const std::string& command) {
  // A look must not create the cluster.
  const auto found = zookeeper::look_up(where, {{"verb", "find"}});
  if (found.ok() && found->kind == zookeeper::Finding::Kind::kStandIn && found->addresses.empty() &&
      lone_brokers_of(where).empty()) {
    return client::wrong("Node does not exist: " + command.substr(command.find('/')));
  }
  const auto client = connect_by_zookeeper({where.text(), client::Endpoints::kControllers});
  if (!client.ok()) return client.error();
  const auto cluster = (*client)->metadata(std::nullopt);
  if (!cluster.ok()) return cluster.error();
  return describe_kafka_node(command, *cluster);
}

wire::Result<std::string> run_on_chroot(const zookeeper::ConnectString& where,
                                        const Words& command) {
  const std::string& verb = command[0];
  zookeeper::Message request{{"verb", verb == "ls" ? "get" : verb}};
  if (verb == "deleteall" || verb == "rmr") request = {{"verb", "delete"}, {"recursive", "true"}};
  if (command.size() > 2) request["data"] = wire::trim(command[2], "\"'");
  // The image's zookeeper-server-start is idle.
  const bool may_be_idle = verb == "create" && container::is_in_image();
  const auto found = zookeeper::wait_for(where, request, may_be_idle ? 0 : kShellPatienceMs);
  if (!found.ok()) return found.error();
  using Kind = zookeeper::Finding::Kind;
  if (found->kind == Kind::kStandIn) {
    if (verb == "create") return "Created " + command[1];
    if (verb != "ls") return zookeeper::field(found->response, "data");
    return children_text(wire::split(zookeeper::field(found->response, "children"), '/'));
  }
  if (may_be_idle || (verb == "create" && !found->addresses.empty())) {
    warn_once("no node is created: the brokers of this ZooKeeper need none for their chroot");
    return std::string();
  }
  if (verb == "ls" && !found->addresses.empty()) return children_text({"brokers", "cluster"});
  return client::wrong(
      fmt::format("this tool needs Odradek's zookeeper-server-start, which does not run at {}",
                  where.servers_text()));
}

// Returns what to print.
wire::Result<std::string> run_shell_command(zookeeper::ConnectString where, const Words& command) {
  constexpr std::array kVerbs = {"create", "delete", "deleteall", "rmr", "ls", "get"};
  const std::string& verb = command[0];
  if (std::find(kVerbs.begin(), kVerbs.end(), verb) == kVerbs.end() || command.size() < 2 ||
      command.size() > (verb == "create" ? 3U : 2U) || command[1].starts_with('-')) {
    return client::wrong(fmt::format("`{}` is not supported\n{}",
                                     wire::log::printable(wire::join(command, " ")), kShellUsage));
  }
  const std::string& path = command[1];
  if (auto checked = zookeeper::check_path(path); !checked.ok()) return checked.error();
  const size_t node = find_kafka_node(path);
  if (node != 0 && path != "/")
    where.chroot = (where.chroot == "/" ? "" : where.chroot) + path.substr(0, node);
  return node == std::string::npos ? run_on_chroot(where, command)
                                   : read_kafka_node(where, verb + " " + path.substr(node));
}

int print_shell_result(const wire::Result<std::string>& result) {
  if (!result.ok()) return failed(result.error().detail);
  if (!result->empty()) std::printf("%s\n", result->c_str());
  std::fflush(stdout);
  return 0;
}

}  // namespace

int zookeeper_shell(const Words& words) {
  if (words.empty() || words.front().starts_with('-')) return failed(kShellUsage);
  const auto where = zookeeper::parse_connect_string(words.front());
  if (!where.ok()) return failed(where.error().detail);
  std::printf("Connecting to %s\n", where->text().c_str());
  if (words.size() > 1)
    return print_shell_result(run_shell_command(*where, {words.begin() + 1, words.end()}));
  int exit_code = 0;
  for (std::string line; std::getline(std::cin, line) && wire::trim(line) != "quit";) {
    const std::vector<std::string_view> command = wire::split_words(line, " \t\r");
    if (command.empty()) continue;
    exit_code |=
        print_shell_result(run_shell_command(*where, Words(command.begin(), command.end())));
  }
  return exit_code;
}

}  // namespace cli::shims
