// A whole node on a faulty file system, with small segments, and with RocksDB on that file system, too.
//
// Destroy it after files.stop(), so that what the destructors do is not taken for what a killed process
// did.
#pragma once

#include <memory>
#include <string>
#include <utility>

#include "cluster/groups/group_coordinator.h"
#include "cluster/replica/replica_set.h"
#include "cluster/transactions/transaction_coordinator.h"
#include "storage/kv/rocks_store.h"
#include "storage/manager/log_directories.h"
#include "tests/sim/node/single_node.h"
#include "tests/unit/storage/faulty/faulty_file_system.h"

namespace cluster {

class CrashNode final : public server::SingleNode {
 public:
  // For topics: broker properties allow no segments this small.
  static constexpr const char* kSegmentBytes = "1200";

  // `incarnation`: a new one for each start.
  CrashNode(storage::FaultyFileSystem& files, wire::ManualClock& clock, uint64_t incarnation)
      : SingleNode(files, clock, incarnation,
                   {.properties = properties(),
                    .open_store = [this](const std::string& path) { return open_store(path); }}),
        files_(files) {
    start();
    if (!running()) fail({wire::ErrorCode::kUnknownServerError, "it is not unfenced"});
  }

  // False for ever after a failure, or while the power is off.
  bool ok() const { return failure().empty() && !files_.stopped(); }

  storage::LogDirectories& directories() { return *services().records.log_directories; }
  replica::ReplicaSet& replicas() { return *services().records.replicas; }
  groups::GroupCoordinator& groups() { return *services().coordinators.groups; }
  transactions::TransactionCoordinator& transactions() {
    return *services().coordinators.transactions;
  }

  // One round of the node's checkpoints.
  void tick() { advance(storage::kSweepIntervalMs); }

 private:
  static config::Properties properties() {
    return {{"odradek.state.dir", "/state"},
            {"internal.metadata.log.segment.bytes", "2000"},
            {"metadata.max.retention.bytes", "3000"},
            {"metadata.log.max.record.bytes.between.snapshots", "1000"},
            {"log.index.interval.bytes", "150"},
            {"log.retention.bytes", "3000"},
            {"log.segment.delete.delay.ms", "1000"},
            {"log.cleaner.dedupe.buffer.size", "2097152"},
            {"transaction.partition.verification.enable", "false"},
            {"transaction.state.log.num.partitions", "1"}};
  }

  std::unique_ptr<storage::KeyValueStore> open_store(const std::string& directory) {
    auto store = storage::RocksStore::open(directory, files_);
    if (store.ok()) return std::move(*store);
    fail(store.error());
    return std::make_unique<storage::MemoryStore>();
  }

  storage::FaultyFileSystem& files_;
};

}  // namespace cluster
