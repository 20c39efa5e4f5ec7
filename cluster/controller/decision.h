// What operations of the controller take and yield.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/metadata/brokers.h"
#include "cluster/metadata/node_settings.h"
#include "cluster/metadata/record.h"
#include "wire/base/types.h"
#include "wire/base/uuid.h"

namespace cluster::controller {

// A request may make at most so many records; more is refused.
inline constexpr size_t kMaxRecordsPerOperation = 10'000;

// A topic gets up to so many replicas if nothing is set (odradek.replicate.by.default).
inline constexpr size_t kDefaultReplicas = 3;

// Odradek's own election type, for tests.  The next in-sync replica becomes the leader.  Without
// one, the leader begins a new epoch, as after its restart.
inline constexpr int8_t kLeaderRotation = 100;

struct ControllerOptions {
  wire::NodeId node_id = wire::kNoNode;
  std::string cluster_id;
  wire::ProducerId producer_id_min = 0;
  int32_t default_partitions = 1;                      // num.partitions
  int16_t default_replication_factor = 1;              // default.replication.factor
  int32_t default_min_insync_replicas = 1;             // min.insync.replicas
  wire::DurationMs broker_session_timeout_ms = 9'000;  // broker.session.timeout.ms
  wire::DurationMs leader_imbalance_check_interval_ms =
      300'000;  // leader.imbalance.check.interval.seconds
  wire::DurationMs unclean_election_interval_ms = 300'000;
  bool auto_leader_rebalance = true;  // auto.leader.rebalance.enable
  bool fast_fencing = true;           // odradek.fast.fencing.enable
  bool raise_group_features = false;  // odradek.raise.group.features
  // The broker of this process cannot keep two topics whose names differ only in case.
  bool disks_ignore_case = false;
  bool replicates_by_default = false;          // odradek.replicate.by.default
  bool grows_internal_topics = false;          // odradek.internal.topics.grow
  metadata::NodeSettings settings;             // of this node
  metadata::NodeSettings registered_settings;  // those that it names as a controller
  // What an empty log starts with: the content of bootstrap.checkpoint.
  std::vector<metadata::MetadataRecord> bootstrap_records;
  // Features that an emulated release has off by default.  A new cluster starts without them.
  std::vector<std::string> features_left_off;
  bool emulates_release = false;
  bool rotates_leaders = false;  // It accepts kLeaderRotation, which only `odradek run` needs.
  // What this controller registers as, when it takes over; no endpoint: it does not.
  std::vector<metadata::Endpoint> controller_listeners;
  // The incarnation of the broker in this process, if there is one.  An older registration under
  // node_id is then known to be dead, so a broker that was killed comes back without waiting for
  // its old session to expire.
  std::optional<wire::Uuid> local_incarnation_id;
};

// What is known of the request beside its content.
struct OperationContext {
  int16_t version = 0;  // of the request
  // Whether the client may see a topic (DESCRIBE), and its configs (DESCRIBE_CONFIGS); null:
  // everything.
  std::function<bool(std::string_view topic)> may_describe = nullptr;
  std::function<bool(std::string_view topic)> may_describe_configs = nullptr;
  // Charges partitions that are to be made or deleted against the client's quota (KIP-599); false:
  // it is used up.  Null: there is none.
  std::function<bool(int32_t partitions)> may_change = nullptr;
  uint64_t connection_id = 0;  // on which it came; 0: from this process

  bool describes(std::string_view topic) const { return !may_describe || may_describe(topic); }
  bool describes_configs(std::string_view topic) const {
    return !may_describe_configs || may_describe_configs(topic);
  }
  bool changes(size_t partitions) const {
    return !may_change || may_change(static_cast<int32_t>(partitions));
  }
};

template <typename Response>
struct Decision {
  std::vector<metadata::MetadataRecord> records;
  Response response;
  // One batch or nothing; else a long list may be cut into several.
  bool atomic = true;
};

}  // namespace cluster::controller
