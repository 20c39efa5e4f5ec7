#include "cluster/options/controller_options.h"

#include <array>
#include <string_view>
#include <utility>

#include "cluster/share_state/state_topic.h"

namespace cluster::options {
namespace {

constexpr std::array<std::pair<std::string_view, std::string_view>, 3> kReplicationFactors = {{
    {"__consumer_offsets", "offsets.topic.replication.factor"},
    {"__transaction_state", "transaction.state.log.replication.factor"},
    {share_state::kStateTopic, "share.coordinator.state.topic.replication.factor"},
}};

}  // namespace

controller::ControllerOptions controller_options(const config::BrokerConfig& config) {
  controller::ControllerOptions options;
  options.node_id = config.node_id();
  options.default_partitions = config.get_int("num.partitions");
  options.default_replication_factor =
      static_cast<int16_t>(config.get_int("default.replication.factor"));
  options.default_min_insync_replicas = config.get_int("min.insync.replicas");
  options.broker_session_timeout_ms = config.get_int("broker.session.timeout.ms");
  options.leader_imbalance_check_interval_ms =
      config.get_long("leader.imbalance.check.interval.seconds") * 1000;
  options.unclean_election_interval_ms = config.get_long("unclean.leader.election.interval.ms");
  options.auto_leader_rebalance = config.get_bool("auto.leader.rebalance.enable");
  options.fast_fencing = config.get_bool("odradek.fast.fencing.enable");
  options.raise_group_features = config.get_bool("odradek.raise.group.features");
  for (const auto& [topic, property] : kReplicationFactors) {
    // Share groups follow the offsets unless they have a factor of their own.
    const bool follows_offsets = topic == share_state::kStateTopic &&
                                 config.given().contains(kReplicationFactors.front().second);
    if (config.get_bool("odradek.internal.topics.grow") && !config.given().contains(property) &&
        !follows_offsets) {
      options.growing_topics.emplace(topic, config.get_int(property));
    }
  }
  return options;
}

}  // namespace cluster::options
