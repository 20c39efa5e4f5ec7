#include "cmd/shims/zookeeper_option.h"

#include <algorithm>
#include <utility>
#include <vector>

#include <fmt/core.h>

#include "cmd/cli/container/this_container.h"
#include "cmd/cli/kafka_home/release.h"
#include "cmd/cli/terminal/warnings.h"
#include "cmd/shims/lone_brokers.h"
#include "cmd/shims/server_processes.h"
#include "cmd/shims/zookeeper/lookup.h"
#include "wire/base/text.h"

namespace cli::shims {
namespace {

using zookeeper::Finding;

// The image's broker first waits 10 or 20 s for a controller itself.
wire::DurationMs zookeeper_patience_ms(const ZookeeperTarget& target) {
  const bool is_early = container::is_in_image() && running_servers(ServerKind::kBroker).empty();
  return std::min<wire::DurationMs>(target.timeout_ms, is_early ? 60'000 : 10'000);
}

wire::Result<Finding> find_cluster_once(const zookeeper::ConnectString& where,
                                        const ZookeeperTarget& target) {
  auto found = zookeeper::look_up(where, {{"verb", "find"}});
  if (!found.ok() || found->kind == Finding::Kind::kBroker) return found;
  std::vector<LoneBroker> lone = lone_brokers_of(where);
  std::erase_if(lone, [](const LoneBroker& broker) { return broker.cluster_id.empty(); });
  if (lone.size() + (found->addresses.empty() ? 0 : 1) > 1) {
    return client::wrong(fmt::format(
        "several clusters name the ZooKeeper {}, because the broker at {} is its own controller. "
        "Choose one with --bootstrap-server",
        where.text(), lone.front().address));
  }
  if (!lone.empty())
    return Finding{Finding::Kind::kBroker, lone.front().address, lone.front().cluster_id};
  if (found->kind == Finding::Kind::kStandIn && found->addresses.empty() &&
      target.endpoints == client::Endpoints::kControllers) {
    return zookeeper::look_up(where, {{"verb", "open"}});
  }
  // The command itself names a broker, too.  But the files of a release's folder all name localhost:9092.
  const auto named = target.configs.find("bootstrap.servers");
  if (found->kind == Finding::Kind::kNothing && named != target.configs.end() &&
      kafka_home::script_version().empty()) {
    warn_once(fmt::format("no ZooKeeper at {}: using bootstrap.servers, {}", where.servers_text(),
                          named->second));
    return Finding{Finding::Kind::kBroker, named->second};
  }
  return found;
}

std::string why_no_cluster(const wire::Result<Finding>& found) {
  if (!found.ok()) return found.error().detail;
  if (found->kind == Finding::Kind::kStandIn) return "no broker has joined it";
  return fmt::format("{}, and no broker of this machine names it",
                     found->kind == Finding::Kind::kRealZookeeper
                         ? "this tool cannot read a real ZooKeeper"
                         : "no controller is there");
}

wire::Result<Finding> find_named_cluster(const ZookeeperTarget& target) {
  const auto where = zookeeper::parse_connect_string(target.connect);
  if (!where.ok()) return where.error();
  client::Wait wait(terminal_caller(), zookeeper_patience_ms(target));
  for (;;) {
    auto found = find_cluster_once(*where, target);
    if (found.ok() ? !found->addresses.empty()
                   : found.error().code != wire::ErrorCode::kNotController) {
      return found;
    }
    const std::string why = fmt::format("cannot find the cluster of the ZooKeeper {}: {}",
                                        where->text(), why_no_cluster(found));
    if (!wait.again(why))
      return wire::Error{wire::ErrorCode::kRequestTimedOut, why + ". Use --bootstrap-server"};
  }
}

// Another cluster may be at the address of a broker that has gone, or that advertises a wrong one.
wire::Result<std::unique_ptr<client::Client>> connect_to_same_cluster(
    const std::string& addresses, const std::string& cluster_id, const ZookeeperTarget& target) {
  auto client = connect(addresses, target.configs, target.client_id, target.timeout_ms);
  if (!client.ok() || cluster_id.empty()) return client;
  const auto metadata = (*client)->metadata(Words());
  if (!metadata.ok()) return metadata.error();
  if (metadata->cluster_id == cluster_id) return client;
  return wire::Error{wire::ErrorCode::kInconsistentClusterId,
                     fmt::format("the ZooKeeper {} has cluster {}, but the broker at {} is not of "
                                 "it: correct advertised.listeners, or use --bootstrap-server",
                                 target.connect, cluster_id, (*client)->any().peer())};
}

}  // namespace

bool uses_zookeeper(const ToolOptions& options) {
  return options.has("zookeeper") && !options.has("bootstrap-server") &&
         !options.has("bootstrap-controller");
}

wire::Result<std::unique_ptr<client::Client>> connect_by_zookeeper(const ZookeeperTarget& target) {
  const auto found = find_named_cluster(target);
  if (!found.ok()) return found.error();
  if (found->kind == Finding::Kind::kBroker)
    return connect_to_same_cluster(found->addresses, found->cluster_id, target);
  auto controller = connect(found->addresses, {}, target.client_id, target.timeout_ms,
                            client::Endpoints::kControllers);
  if (!controller.ok() || target.endpoints == client::Endpoints::kControllers) return controller;
  const auto brokers = wait_for_any_broker(**controller, zookeeper_patience_ms(target));
  if (!brokers.ok()) return brokers.error();
  return connect_to_same_cluster(*brokers, found->cluster_id, target);
}

wire::Result<std::unique_ptr<client::Client>> connect_for_metadata(const ToolOptions& options,
                                                                   const std::string& connect) {
  auto configs = gather_properties(options, "command-config", "");
  if (!configs.ok()) return configs.error();
  warn_of_unread(*configs, {});
  return connect_by_zookeeper({connect, client::Endpoints::kControllers, *std::move(configs)});
}

wire::Result<std::string> wait_for_any_broker(client::Client& client, wire::DurationMs limit_ms) {
  const std::string why = "the cluster of this ZooKeeper has no running broker";
  client::Wait wait(terminal_caller(), limit_ms);
  do {
    const auto ids = client.brokers();
    if (!ids.ok()) return ids.error();
    Words addresses;
    for (const wire::NodeId id : *ids) addresses.push_back(client.address(id).text());
    if (!addresses.empty()) return wire::join(addresses, ",");
  } while (wait.again(why));
  return wire::Error{wire::ErrorCode::kRequestTimedOut, why + ": start one, or check the chroot"};
}

}  // namespace cli::shims
