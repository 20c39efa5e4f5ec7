#include "cluster/options/controller_options.h"

#include <string>
#include <vector>

#include "cluster/config/releases.h"
#include "cluster/metadata/features.h"
#include "cluster/options/node_settings.h"

namespace cluster::options {
namespace {

// The emulation hides the other features that a release lacks.  But eligible leader replicas change
// elections and the rules for min.insync.replicas, and in 4.1 an operator can turn share groups on.
std::vector<std::string> features_left_off(const config::Release& release) {
  std::vector<std::string> features;
  if (feature_versions_in(release, metadata::kElrVersionFeature).level == 0)
    features.emplace_back(metadata::kElrVersionFeature);
  const auto share = feature_versions_in(release, metadata::kShareVersionFeature);
  if (share.exists() && share.level == 0) features.emplace_back(metadata::kShareVersionFeature);
  return features;
}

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
  options.replicates_by_default = replicates_by_default(config);
  options.grows_internal_topics = grows_internal_topics(config);
  options.settings = node_settings(config);
  options.registered_settings = controller_settings(config);
  options.rotates_leaders =
      config.get_bool("odradek.test.faults") && !config.get_string("odradek.test.run.dir").empty();
  options.emulates_release = config.release() != nullptr;
  if (options.emulates_release) options.features_left_off = features_left_off(*config.release());
  return options;
}

}  // namespace cluster::options
