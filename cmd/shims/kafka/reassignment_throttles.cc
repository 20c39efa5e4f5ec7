#include "cmd/shims/kafka/reassignment_throttles.h"

#include <fmt/core.h>

#include "cmd/cli/terminal/output.h"
#include "wire/base/text.h"

namespace cli::shims {
namespace {

using Nodes = std::set<wire::NodeId>;

Nodes without(const std::vector<wire::NodeId>& nodes, const Nodes& others) {
  Nodes rest(nodes.begin(), nodes.end());
  for (const wire::NodeId other : others) rest.erase(other);
  return rest;
}

struct Route {
  Nodes sources;
  Nodes destinations;
};

std::map<std::string, std::string> replica_lists(
    const std::map<std::string, std::set<std::string>>& replicas) {
  std::map<std::string, std::string> lists;
  for (const auto& [topic, names] : replicas)
    lists[topic] = wire::join(std::vector<std::string>(names.begin(), names.end()), ",");
  return lists;
}

}  // namespace

ReassignmentThrottles throttles_for(
    const std::map<client::TopicPartition, client::Reassignment>& under_way,
    const client::Moves& proposed, const client::Moves& current) {
  std::map<client::TopicPartition, Route> routes;
  for (const auto& [partition, reassignment] : under_way) {
    const Nodes adding(reassignment.adding.begin(), reassignment.adding.end());
    routes[partition] = {without(reassignment.replicas, adding), adding};
  }
  for (const auto& [partition, replicas] : proposed) {
    // What is under way keeps its sources.
    auto [route, is_new] = routes.try_emplace(partition);
    const auto now = current.find(partition);
    if (is_new && now != current.end()) route->second.sources = without(now->second, {});
    route->second.destinations = without(replicas, route->second.sources);
  }
  std::map<std::string, std::set<std::string>> leaders;
  std::map<std::string, std::set<std::string>> followers;
  ReassignmentThrottles throttles;
  const auto add = [&](const client::TopicPartition& partition, const Nodes& nodes, auto& lists) {
    auto& names = lists[partition.topic];
    for (const wire::NodeId node : nodes) {
      names.insert(fmt::format("{}:{}", partition.partition, node));
      throttles.brokers.insert(node);
    }
  };
  for (const auto& [partition, route] : routes) {
    add(partition, route.sources, leaders);
    add(partition, route.destinations, followers);
  }
  throttles.leaders = replica_lists(leaders);
  throttles.followers = replica_lists(followers);
  return throttles;
}

}  // namespace cli::shims
