#include "tests/sim/node/node_invariants.h"

#include <functional>
#include <utility>

#include "cluster/groups/group_coordinator.h"
#include "cluster/raft/driver.h"
#include "cluster/replica/leader/leader.h"
#include "cluster/replica/partition.h"
#include "cluster/replica/replica_set.h"
#include "cluster/transactions/transaction_coordinator.h"
#include "cmd/broker/server/node/node.h"
#include "storage/log/log.h"
#include "storage/manager/log_directories.h"
#include "wire/base/invariant.h"

namespace server {
namespace {

constexpr uint64_t kStepsPerFullCheck = 256;

uint64_t digest_of(const cluster::replica::Partition& partition) {
  uint64_t digest = 0;
  const auto add = [&digest](auto... values) {
    ((digest = digest * 1'000'003 + static_cast<uint64_t>(values)), ...);
  };
  add(partition.topic_id().least_significant, partition.name().partition, partition.state(),
      partition.leader_epoch(), partition.high_watermark());
  if (const storage::Log* const log = partition.log()) {
    add(log->log_start_offset(), log->log_end_offset(), log->segments().size(),
        log->segments().renames(), log->syncs().flushed_offset(), log->syncs().recovery_point(),
        log->producers().size(), log->suspect_mark().has_value());
  }
  if (const cluster::replica::Leader* const leader = partition.as_leader())
    add(leader->in_sync().members().size(), leader->in_sync().followers().all().size());
  return digest;
}

}  // namespace

wire::Status NodeInvariants::check() {
  if (node_.state() == Node::State::kClosed) return {};
  const api::Services& services = node_.services();
  const bool checks_all = steps_++ % kStepsPerFullCheck == 0;

  if (auto* const raft = services.quorum.raft)
    INVARIANTS_OF(raft->log().check_invariants(), "the metadata log");
  if (const auto* const controller = services.quorum.controller) {
    if (auto status = controller->check_invariants(controller_); !status) return status;
  }
  if (services.records.replicas != nullptr) {
    if (auto status = check_replicas(services.records, checks_all); !status) return status;
  }
  if (const auto* const groups = services.coordinators.groups) {
    if (auto status = groups->check_invariants(); !status) return status;
  }
  const auto* const transactions = services.coordinators.transactions;
  return transactions != nullptr ? transactions->check_invariants() : wire::Status();
}

wire::Status NodeInvariants::check_replicas(const api::Services::Records& records,
                                            bool checks_all) {
  size_t place = 0;
  const auto is_due = [&](const cluster::replica::Partition& partition) {
    if (place == partition_digests_.size()) partition_digests_.push_back(0);
    const uint64_t digest = digest_of(partition);
    return std::exchange(partition_digests_[place++], digest) != digest || checks_all;
  };
  if (auto status = records.replicas->check_invariants(std::ref(is_due)); !status) return status;
  if (!checks_all || records.log_directories == nullptr) return {};
  for (const storage::Log* const log : records.log_directories->logs()) {
    if (const storage::Log* const future = records.log_directories->future(log->name()))
      INVARIANTS_OF(future->check_invariants(), "the future log of {}", log->name().to_string());
  }
  return {};
}

}  // namespace server
