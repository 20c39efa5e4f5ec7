// The replicas of one broker on a simulated disk, with metadata that the test publishes.
#pragma once

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

#include "cluster/metadata/delta.h"
#include "cluster/replica/directories/directory_assignments.h"
#include "cluster/replica/replica_set.h"
#include "tests/unit/cluster/fake_timers.h"
#include "tests/unit/cluster/metadata/test_records.h"
#include "tests/unit/expect_invariants.h"
#include "tests/unit/storage/faulty/faulty_file_system.h"
#include "wire/api/assign_replicas_to_dirs.h"

namespace cluster::replica {

inline constexpr wire::NodeId kThisBroker = 1;
inline constexpr wire::Uuid kTopicId{5, 6};

class ReplicaSetTest : public ::testing::Test {
 protected:
  ReplicaSetTest() {
    timers_.after_step = [this] { check_invariants(); };
  }
  void SetUp() override { start({"/data"}); }
  void TearDown() override { check_invariants(); }

  void check_invariants() const {
    if (replicas_) expect_invariants(replicas_->check_invariants());
  }

  void start(std::vector<std::string> paths) {
    replicas_.reset();
    directories_.reset();
    auto opened = storage::LogDirectories::open(storage_, {.paths = std::move(paths),
                                                           .cluster_id = "cluster",
                                                           .node_id = kThisBroker,
                                                           .metadata_directory = {}});
    ASSERT_TRUE(opened.ok());
    directories_ = std::move(*opened);
    ASSERT_TRUE(
        directories_
            ->load([](const std::string&) { return std::make_shared<const storage::LogOptions>(); })
            .ok());
    replicas_ = std::make_unique<ReplicaSet>(
        kThisBroker, clock_, timers_, *directories_, nullptr,
        [](const std::string&, const metadata::MetadataImage&) { return PartitionOptions(); });
    directories_->on_directory_failed(
        [this](storage::LogDirectory& directory) { replicas_->on_directory_failed(directory); });
  }

  // The first image: one topic with one partition, led here.
  void publish_topic(const std::string& name) {
    publish_topic(name, directories_->all().front()->id());
  }
  void publish_topic(const std::string& name, wire::Uuid directory,
                     std::vector<wire::NodeId> replicas = {kThisBroker},
                     const std::vector<wire::NodeId>& unfenced = {}) {
    image_ = std::make_shared<const metadata::MetadataImage>();
    metadata::MetadataDelta delta(image_);
    if (metadata_version_ > 0) {
      wire::FeatureLevelRecord version;
      version.name = "metadata.version";
      version.feature_level = metadata_version_;
      ASSERT_TRUE(delta.replay({version, 0}, 0).ok());
    }
    for (const wire::NodeId id : unfenced) {
      add_unfenced_broker(delta, id);
    }
    wire::TopicRecord topic;
    topic.name = name;
    topic.topic_id = kTopicId;
    ASSERT_TRUE(delta.replay({topic, 0}, 0).ok());
    wire::PartitionRecord partition;
    partition.topic_id = kTopicId;
    partition.partition_id = 0;
    partition.directories.assign(replicas.size(), directory);
    partition.isr = replicas;
    partition.replicas = std::move(replicas);
    partition.leader = kThisBroker;
    partition.leader_epoch = 0;
    partition.partition_epoch = 0;
    ASSERT_TRUE(delta.replay({partition, 1}, 1).ok());
    publish(std::move(delta), 1);
  }
  // As when a broker is unfenced.
  void publish_election(wire::NodeId leader = kThisBroker) {
    metadata::MetadataDelta delta(image_);
    wire::PartitionChangeRecord change;
    change.topic_id = kTopicId;
    change.partition_id = 0;
    change.leader = leader;
    ASSERT_TRUE(delta.replay({change, 0}, 2).ok());
    publish(std::move(delta), 2);
  }
  void publish(metadata::MetadataDelta delta, wire::Offset offset) {
    const metadata::ImageChanges changes = delta.changes();
    const auto previous = std::exchange(image_, std::move(delta).build({.last_offset = offset}));
    replicas_->on_image(changes, previous, image_);
    check_invariants();
  }
  DirectoryAssignments::Ports ports_to(Transport& controller) {
    return {.timers = timers_,
            .transport = controller,
            .node_id = kThisBroker,
            .controller = [] { return kThisBroker; },
            .broker_epoch = [] { return int64_t{7}; }};
  }
  // What is there from now on cannot be used at the next start.
  void damage(const std::string& directory) {
    ASSERT_TRUE(storage::replace_file(files_, directory + "/meta.properties",
                                      wire::Bytes::copy(std::string_view("damaged")))
                    .ok());
  }

  wire::ManualClock clock_{1'700'000'000'000};
  wire::SeededRandom random_{1};
  FakeTimers timers_{clock_};
  storage::ManualDiskExecutor disk_;
  storage::FaultyFileSystem files_{clock_};
  storage::StorageServices storage_{files_, clock_, random_, disk_};
  std::unique_ptr<storage::LogDirectories> directories_;
  std::unique_ptr<ReplicaSet> replicas_;
  metadata::ImagePtr image_;
  int16_t metadata_version_ = 0;
};

// Keeps the directories of AssignReplicasToDirs, and never responds.
class AssignmentRecorder final : public Transport {
 public:
  void send(Peer, PeerRequest request,
            wire::Callback<void(wire::Result<PeerResponse>)> done) override {
    for (const auto& each : std::get<wire::AssignReplicasToDirsRequest>(request).directories)
      directories.push_back(each.id);
    respond = std::move(done);
  }
  wire::Callback<void(wire::Result<PeerResponse>)> respond;
  std::vector<wire::Uuid> directories;
};

}  // namespace cluster::replica
