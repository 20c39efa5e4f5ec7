// The coordinators of this node, put together: groups in `__consumer_offsets`, transactions in
// `__transaction_state`, the state of share partitions in `__share_group_state`.
//
// Lives on the shard of those topics' partitions.
#pragma once

#include "cluster/config/broker_config.h"
#include "cluster/coordinator/gathered_rows.h"
#include "cluster/groups/group_coordinator.h"
#include "cluster/groups/group_image_listener.h"
#include "cluster/metadata/image_loader.h"
#include "cluster/replica/coordinator_partitions.h"
#include "cluster/replica/replica_set.h"
#include "cluster/share_state/share_coordinator.h"
#include "cluster/share_state/state_client.h"
#include "cluster/timers.h"
#include "cluster/transactions/producer_id_source.h"
#include "cluster/transactions/transaction_coordinator.h"
#include "cluster/transactions/transaction_image_listener.h"
#include "cluster/transport.h"
#include "storage/disk_executor.h"
#include "storage/kv/key_value_store.h"
#include "wire/base/clock.h"
#include "wire/base/random.h"

namespace server {

class Coordinators {
 public:
  struct Ports {
    const wire::Clock& clock;
    cluster::Timers& timers;
    wire::Random& random;
    cluster::replica::ReplicaSet& replicas;
    storage::KeyValueStore& store;
    cluster::transactions::ProducerIdSource& producer_ids;
    cluster::Transport& transport;
    storage::DiskExecutor& background;  // computes assignments
    wire::Callback<void(wire::Callback<void()>)> create_share_state_topic;
  };
  // REQUIRES: every port outlives this.
  Coordinators(Ports ports, const cluster::config::BrokerConfig& config);

  cluster::groups::GroupCoordinator& groups() { return groups_; }
  cluster::transactions::TransactionCoordinator& transactions() { return transactions_; }
  cluster::share_state::ShareCoordinator& share() { return share_; }
  cluster::share_state::Persister& persister() { return persister_; }

  // Answers whoever waits, before the logs are closed.  The listeners stay: elections may still be
  // told.
  void resign() {
    groups_.resign_all();
    transactions_.resign_all();
    persister_.close();
    share_.resign_all();
  }

  // Image listeners: the view and share() before the ReplicaSet, the others after it.
  cluster::metadata::ImageListener& cluster_view() { return cluster_view_; }
  void listen(cluster::metadata::ImageLoader& loader);

 private:
  cluster::coordinator::GatheredRows rows_;

  cluster::replica::CoordinatorPartitions share_state_partitions_;
  cluster::share_state::ShareCoordinator share_;
  cluster::share_state::StateClient persister_;

  cluster::replica::CoordinatorPartitions offsets_partitions_;
  cluster::groups::GroupCoordinator groups_;
  cluster::groups::GroupImageListener group_images_;

  cluster::replica::CoordinatorPartitions transaction_partitions_;
  cluster::transactions::ImageClusterView cluster_view_;
  cluster::transactions::TransactionCoordinator transactions_;
  cluster::transactions::TransactionImageListener transaction_images_;
};

}  // namespace server
