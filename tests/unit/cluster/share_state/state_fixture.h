// A share coordinator on node 1, over a log in memory.  `__share_group_state` has one partition.
#pragma once

#include <memory>
#include <string_view>
#include <utility>
#include <vector>

#include "cluster/metadata/delta.h"
#include "cluster/share_state/share_coordinator.h"
#include "gtest/gtest.h"
#include "storage/kv/memory_store.h"
#include "tests/unit/cluster/coordinator/memory_partition.h"
#include "tests/unit/cluster/fake_timers.h"

namespace cluster::share_state {

using wire::ErrorCode;

class StateFixture : public ::testing::Test, public coordinator::PartitionPruner {
 protected:
  static constexpr wire::Uuid kTopicId{1, 2};
  static constexpr wire::Uuid kStateTopicId{7, 7};

  StateFixture() {
    options_.updates_per_snapshot = 3;
    partitions_.on_high_watermark = [this](wire::PartitionIndex partition, wire::Offset offset) {
      if (coordinator_) coordinator_->on_high_watermark(partition, offset);
    };
    make_coordinator();
    for (const wire::NodeId id : {1, 2}) {
      wire::RegisterBrokerRecord broker;
      broker.broker_id = id;
      broker.fenced = false;
      publish({broker, 0});
    }
    add_topic("topic", kTopicId, 3, 1);
  }

  // Over the same log.  It is not elected yet.
  void make_coordinator() {
    coordinator_.reset();
    coordinator_ = std::make_unique<ShareCoordinator>(
        options_,
        coordinator::PartitionRuntime::Ports{clock_, timers_, partitions_, partitions_, *store_},
        *this);
    coordinator_->on_image({}, image_, image_);
  }
  void elect() {
    coordinator_->on_elected(0, ++epoch_);
    timers_.run_due();
  }
  void publish(const metadata::MetadataRecord& record) {
    metadata::MetadataDelta delta(image_);
    EXPECT_TRUE(delta.replay(record, 0).ok());
    const metadata::ImageChanges changes = delta.changes();
    image_ = std::move(delta).build({});
    coordinator_->on_image(changes, image_, image_);
  }
  void add_topic(std::string_view name, const wire::Uuid& id, int32_t count, wire::NodeId leader) {
    wire::TopicRecord topic;
    topic.name = name;
    topic.topic_id = id;
    publish({topic, 0});
    wire::PartitionRecord partition;
    partition.topic_id = id;
    partition.replicas = partition.isr = {1, 2};
    partition.leader = leader;
    for (partition.partition_id = 0; partition.partition_id < count; ++partition.partition_id)
      publish({partition, 0});
  }
  static ShareKey key(wire::PartitionIndex partition = 0) { return {"group", kTopicId, partition}; }

  // Appends the result to results_.
  StateCallback collect() {
    return [this](StateResult result) { results_.push_back(std::move(result)); };
  }
  ErrorCode last_error() const {
    return results_.back().ok() ? ErrorCode::kNone : results_.back().error().code;
  }

  wire::Status prune(wire::PartitionIndex partition, wire::Offset offset) override {
    auto& log = partitions_.log(partition);
    EXPECT_LE(offset, log.high_watermark);
    log.start = offset;
    return {};
  }

  StateOptions options_;
  wire::ManualClock clock_;
  FakeTimers timers_{clock_};
  coordinator::MemoryPartitions partitions_;
  std::unique_ptr<storage::MemoryStore> store_ = std::make_unique<storage::MemoryStore>();
  metadata::ImagePtr image_ = std::make_shared<const metadata::MetadataImage>();
  wire::Epoch epoch_ = 0;
  std::vector<StateResult> results_;
  std::unique_ptr<ShareCoordinator> coordinator_;
};

}  // namespace cluster::share_state
