// Partitions in memory that this broker leads alone, under a ReplicaSet, for handlers that look their
// partitions up.  (led_partition.h is one partition without.)
#pragma once

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

#include "cluster/metadata/delta.h"
#include "cluster/replica/replica_set.h"
#include "cmd/broker/api/services.h"
#include "storage/manager/log_directories.h"
#include "tests/unit/cluster/manual_timers.h"
#include "tests/unit/cluster/metadata/test_records.h"
#include "tests/unit/cmd/broker/api/handler_calls.h"
#include "tests/unit/storage/faulty/faulty_file_system.h"

namespace api {

class ReplicasInMemory : public ::testing::Test, protected HandlerCalls {
 protected:
  // `syncs`: records count only once disk_ has synced them, as in the mode `fsync`.
  explicit ReplicasInMemory(bool syncs = false) {
    auto opened = storage::LogDirectories::open(
        storage_,
        {.paths = {"/data"}, .cluster_id = "cluster", .node_id = 1, .metadata_directory = {}});
    EXPECT_TRUE(opened.ok());
    directories_ = std::move(*opened);
    const auto options = [](const std::string&) {
      return std::make_shared<const storage::LogOptions>();
    };
    EXPECT_TRUE(directories_->load(options).ok());
    replicas_ = std::make_unique<cluster::replica::ReplicaSet>(
        1, clock_, timers_, *directories_, syncs ? &directories_->sync_queue() : nullptr,
        [](const std::string&, const cluster::metadata::MetadataImage&) {
          return cluster::replica::PartitionOptions();
        });
    services_.records.replicas = replicas_.get();
  }

  // Topics of one partition each.
  void publish(const std::vector<std::pair<std::string, wire::Uuid>>& topics) {
    cluster::metadata::MetadataDelta delta(std::make_shared<cluster::metadata::MetadataImage>());
    for (const auto& [name, id] : topics) cluster::metadata::add_topic(delta, name, id);
    publish_delta(std::move(delta));
  }
  void publish_delta(cluster::metadata::MetadataDelta delta,
                     cluster::metadata::ImagePtr previous = nullptr) {
    const auto changes = delta.changes();
    services_.image = std::move(delta).build({});
    replicas_->on_image(changes, previous, services_.image);
  }

  wire::ManualClock clock_;
  wire::SeededRandom random_{1};
  cluster::ManualTimers timers_{clock_};
  storage::ManualDiskExecutor disk_;
  storage::FaultyFileSystem files_{clock_};
  storage::StorageServices storage_{
      .files = files_, .clock = clock_, .random = random_, .disk = disk_};
  std::unique_ptr<storage::LogDirectories> directories_;
  std::unique_ptr<cluster::replica::ReplicaSet> replicas_;
};

}  // namespace api
