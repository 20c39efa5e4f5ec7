// The role `broker` of a node: its registration, its replicas and their fetchers, and the coordinators of
// groups and transactions.
//
// The registration exists from the start; the rest is made by start_replicas(), when the logs are
// loaded.  Lives on shard 0.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cluster/config/broker_config.h"
#include "cluster/membership/broker_lifecycle.h"
#include "cmd/broker/api/services.h"
#include "cmd/broker/metrics/replication_metrics.h"
#include "cmd/broker/server/node/cut_off_watch.h"
#include "cmd/broker/server/node/machine.h"
#include "cmd/broker/server/node/network.h"
#include "cmd/broker/server/node/node_quorum.h"
#include "cmd/broker/server/node/node_storage.h"
#include "cmd/broker/server/node/node_threads.h"
#include "cmd/broker/server/node/readiness.h"

namespace api {
class ProducerIds;
}
namespace cluster::replica {
class DirectoryAssignments;
class InSyncChanges;
class ReplicaFetchers;
struct ReplicationQuotas;
class Scrub;
class ScrubbedReplicas;
}  // namespace cluster::replica
namespace cluster::share {
class DeadLetterWriter;
class ShareSessions;
}  // namespace cluster::share

namespace server {

class Coordinators;

class NodeBroker {
 public:
  // All of these outlive the broker.  The storage and the quorum are open.
  struct Ports {
    const cluster::config::BrokerConfig& config;
    Machine& machine;
    const NodeThreads& threads;
    api::Services& services;
    Network& network;
    LocalTransport& local_transport;
    NodeStorage& storage;
    NodeQuorum& quorum;
    wire::Uuid incarnation_id;
    // The process should end.
    wire::Callback<void(wire::Error)> on_failure;
  };

  explicit NodeBroker(Ports ports);
  ~NodeBroker();
  NodeBroker(const NodeBroker&) = delete;
  NodeBroker& operator=(const NodeBroker&) = delete;

  cluster::BrokerLifecycle& lifecycle() { return lifecycle_; }
  // Whether the current image has the registration of this process.
  bool is_registered() const;
  // Empty unless the broker is fenced, or must assume that it is.
  std::string why_not_active() const;
  // Applies cordoned directories, throttles, the pace of the scrub and the number of fetchers of the current image.
  void apply_dynamic_configs();

  // Makes the replicas and the coordinators, which follow the images from now on.
  // REQUIRES: the logs are loaded; no image is being published.
  void start_replicas();
  bool has_replicas() const { return replicas_ != nullptr; }
  // See ReplicaSet.
  void expect_successors();
  bool is_handing_over() const;
  // The steps of a stop, in this order.  Each does nothing before start_replicas().
  // Stops leading and following.  Pending requests get their responses.
  void stop_replicas();
  void stop_coordinators();
  // The logs are about to be closed.
  void release_logs();

  // See ReplicaSet.  REQUIRES: the logs are loaded.
  bool has_unproven_logs() const;
  // Adds the figures of the replicas, if there are any.
  void add_facts(metrics::ReplicationFacts& facts) const;
  // REQUIRES: has_replicas().
  const cluster::replica::ReplicaFetchers& fetchers() const { return *fetchers_; }
  const std::vector<std::unique_ptr<cluster::replica::Scrub>>& scrubs() const { return scrubs_; }

 private:
  void make_replica_set();
  void connect_replicas();
  void watch_directories();
  void start_scrubs();
  void on_directory_failed(storage::LogDirectory& directory);
  void make_transaction_verifier();
  void ensure_transaction_topic();
  void make_coordinators();
  void make_share_sessions();
  // From the controllers and its followers; else empty.
  std::string why_cut_off_from_all() const;
  int32_t fetcher_count() const;

  Ports ports_;
  const cluster::config::BrokerConfig& config_;
  api::Services& services_;
  const wire::Clock& clock_;
  cluster::Timers& timers_;
  cluster::Transport& transport_;

  // In the order of the start; destroyed in reverse.
  std::unique_ptr<cluster::replica::ReplicationQuotas> quotas_;
  OwnSession session_;
  cluster::BrokerLifecycle lifecycle_;
  std::unique_ptr<api::ProducerIds> producer_ids_;
  std::unique_ptr<cluster::replica::DirectoryAssignments> assignments_;
  std::unique_ptr<cluster::replica::InSyncChanges> in_sync_changes_;
  std::unique_ptr<cluster::replica::ReplicaFetchers> fetchers_;
  std::unique_ptr<cluster::replica::ReplicaSet> replicas_;
  std::unique_ptr<cluster::replica::ScrubbedReplicas> scrubbed_replicas_;
  std::vector<std::unique_ptr<cluster::replica::Scrub>> scrubs_;  // one for each log directory
  std::unique_ptr<cluster::replica::TransactionVerifier> transaction_verifier_;
  std::unique_ptr<Coordinators> coordinators_;
  std::unique_ptr<cluster::replica::FetchSessionCache> fetch_sessions_;
  std::unique_ptr<cluster::share::DeadLetterWriter> dead_letters_;
  std::unique_ptr<cluster::share::ShareSessions> share_sessions_;
  std::optional<CutOffWatch> cut_off_watch_;
};

}  // namespace server
