#include "cmd/broker/server/node/coordinators.h"

#include <string>
#include <utility>

#include "cluster/options/coordinator_options.h"

namespace server {

using cluster::groups::kOffsetsTopic;
using cluster::share_state::kStateTopic;
using cluster::transactions::kTransactionTopic;

Coordinators::Coordinators(Ports ports, const cluster::config::BrokerConfig& config)
    : rows_(ports.store, ports.timers),
      share_state_partitions_(std::string(kStateTopic), ports.replicas),
      share_(cluster::options::share_state_options(config),
             {.clock = ports.clock,
              .timers = ports.timers,
              .writer = share_state_partitions_,
              .reader = share_state_partitions_,
              .store = rows_},
             share_state_partitions_),
      persister_({.clock = ports.clock,
                  .timers = ports.timers,
                  .transport = ports.transport,
                  .coordinator = share_,
                  .node_id = config.node_id(),
                  .create_topic = std::move(ports.create_share_state_topic)}),
      offsets_partitions_(std::string(kOffsetsTopic), ports.replicas),
      groups_(cluster::options::group_options(config), {.clock = ports.clock,
                                                        .random = ports.random,
                                                        .timers = ports.timers,
                                                        .writer = offsets_partitions_,
                                                        .reader = offsets_partitions_,
                                                        .store = rows_,
                                                        .background = &ports.background,
                                                        .persister = &persister_}),
      group_images_(groups_),
      transaction_partitions_(std::string(kTransactionTopic), ports.replicas),
      cluster_view_(cluster::options::transaction_version_max(config)),
      transactions_(cluster::options::transaction_options(config),
                    {.clock = ports.clock,
                     .timers = ports.timers,
                     .writer = transaction_partitions_,
                     .reader = transaction_partitions_,
                     .store = rows_,
                     .producer_ids = ports.producer_ids,
                     .transport = ports.transport,
                     .cluster = cluster_view_}),
      transaction_images_(transactions_) {
  ports.replicas.listen(std::string(kOffsetsTopic), groups_);
  ports.replicas.listen(std::string(kTransactionTopic), transactions_);
  ports.replicas.listen(std::string(kStateTopic), share_);
}

void Coordinators::listen(cluster::metadata::ImageLoader& loader) {
  loader.add_listener(group_images_);
  loader.add_listener(transaction_images_);
}

}  // namespace server
