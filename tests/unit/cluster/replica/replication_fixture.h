// Two brokers with a replica each of one partition, and a controller that says yes.  Requests between them take a millisecond.
#pragma once

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <vector>

#include <gtest/gtest.h>

#include "cluster/metadata/topics.h"
#include "cluster/replica/fetch/fetch_session.h"
#include "cluster/replica/follower/replica_fetchers.h"
#include "cluster/replica/leader/in_sync_changes.h"
#include "cluster/replica/leader/leader.h"
#include "storage/manager/log_directories.h"
#include "tests/unit/cluster/fake_timers.h"
#include "tests/unit/expect_invariants.h"
#include "tests/unit/storage/faulty/faulty_file_system.h"
#include "tests/unit/wire/records/test_batch.h"
#include "wire/records/record_batch_builder.h"

namespace cluster::replica {

inline constexpr wire::Uuid kTopic{5, 6};
inline constexpr wire::NodeId kController = 100;

// A broker without sockets; the fixture delivers its requests.
struct Broker {
  Broker(wire::NodeId id, wire::ManualClock& clock, Timers& loop, Transport& transport)
      : node_id(id),
        epoch(10 * id),
        files(clock),
        storage{.files = files, .clock = clock, .random = random, .disk = disk},
        sessions(100, clock, random),
        changes({.timers = loop,
                 .transport = transport,
                 .node_id = id,
                 .controller = [] { return kController; },
                 .broker_epoch = [id] { return 10 * id; }}),
        quotas(clock, {}, {}),
        fetchers({.clock = clock,
                  .timers = loop,
                  .transport = transport,
                  .node_id = id,
                  .broker_epoch = [this] { return epoch; },
                  .quota = &quotas.as_follower},
                 {}),
        timers(loop) {
    open();
  }

  ~Broker() { fetchers.unfollow(*partition); }
  Broker(const Broker&) = delete;
  Broker& operator=(const Broker&) = delete;

  // With what the disk has.
  void open() {
    directories = storage::LogDirectories::open(storage, {.paths = {"/data"},
                                                          .cluster_id = "cluster",
                                                          .node_id = node_id,
                                                          .metadata_directory = {}})
                      .value();
    const auto options = [](const std::string&) {
      return std::make_shared<const storage::LogOptions>();
    };
    CHECK(directories->load(options).ok());
    storage::Log* log = directories->find({"tweets", 0});
    if (log == nullptr) log = directories->create({"tweets", 0}, kTopic, options("")).value();
    services = std::make_unique<PartitionServices>(
        PartitionServices{.node_id = node_id,
                          .clock = storage.clock,
                          .timers = timers,
                          .sync_queue = &directories->sync_queue(),
                          .in_sync_changes = &changes,
                          .quota_as_leader = &quotas.as_leader});
    partition = std::make_shared<Partition>(*services, storage::TopicPartition{"tweets", 0}, kTopic,
                                            *log, PartitionOptions{}, 0);
  }
  // The process dies, and another one starts.
  void restart() {
    disk.run_all();
    fetchers.unfollow(*partition);
    partition.reset();
    directories.reset();
    files.keep_all();
    open();
  }

  void become(const metadata::PartitionImage& image) {
    if (image.leader == node_id) {
      fetchers.unfollow(*partition);
      ASSERT_TRUE(partition->lead(image).ok());
    } else {
      partition->follow(image);
      fetchers.follow(partition, image.leader);
    }
  }
  wire::Offset end() const { return partition->log()->log_end_offset(); }

  wire::NodeId node_id;
  int64_t epoch;  // of its registration
  std::optional<wire::DurationMs> clock_ahead_ms =
      0;  // in its responses; nothing: it sends no time
  wire::SeededRandom random{1};
  storage::ManualDiskExecutor disk;
  storage::FaultyFileSystem files;
  storage::StorageServices storage;
  FetchSessionCache sessions;
  InSyncChanges changes;
  ReplicationQuotas quotas;
  ReplicaFetchers fetchers;
  Timers& timers;
  std::unique_ptr<storage::LogDirectories> directories;
  std::unique_ptr<PartitionServices> services;
  std::shared_ptr<Partition> partition;
};

class ReplicationTest : public ::testing::Test, public Transport {
 protected:
  void SetUp() override {
    for (const wire::NodeId id : {1, 2})
      brokers_[id] = std::make_unique<Broker>(id, clock_, timers_, *this);
    timers_.after_step = [this] {
      for (const auto& [id, each] : brokers_)
        expect_invariants(each->partition->check_invariants());
    };
    image_.replicas = image_.isr = {1, 2};
    image_.partition_epoch = 0;
    elect(1);
  }

  Broker& broker(wire::NodeId id) { return *brokers_.at(id); }

  void elect(wire::NodeId leader, std::vector<wire::NodeId> isr = {1, 2}) {
    image_.leader = leader;
    image_.isr = std::move(isr);
    ++image_.leader_epoch;
    ++image_.partition_epoch;
    for (auto& [id, each] : brokers_) {
      if (!cut_.contains(id)) each->become(image_);
    }
    settle();
  }

  // As the handler of Fetch, which would wait at the leader instead of asking again.
  void send(Peer peer, PeerRequest request,
            wire::Callback<void(wire::Result<PeerResponse>)> done) override {
    timers_.schedule(
        1, [this, peer, request = std::move(request), done = std::move(done)]() mutable {
          if (auto* change = std::get_if<wire::AlterPartitionRequest>(&request)) {
            if (!holds_decisions_) return done(decide(*change));
            return held_.push_back(std::move(done));
          }
          const auto* fetch = std::get_if<wire::FetchRequest>(&request);
          const bool is_cut =
              cut_.contains(peer.node) || (fetch != nullptr && cut_.contains(fetch->replica_id));
          if (is_cut) return done(wire::Error{wire::ErrorCode::kNetworkException, "cut"});
          if (fetch != nullptr) return done(serve(broker(peer.node), *fetch));
          done(offsets(broker(peer.node), std::get<wire::ListOffsetsRequest>(request)));
        });
  }
  static wire::Result<PeerResponse> serve(Broker& leader, const wire::FetchRequest& request) {
    FetchContext context = leader.sessions.begin(request, wire::FetchRequest::kMaxVersion);
    std::vector<FetchedPartition> results;
    for (const FetchPartition& asked : context.partitions()) {
      ReadLimits limits{.max_bytes = 1 << 20,
                        .at_least_one_batch = true,
                        .replica_id = request.replica_id,
                        .only_from_leader = request.replica_id >= 0};
      results.push_back({.target = asked.target,
                         .name = "tweets",
                         .partition = leader.partition,
                         .data = leader.partition->read(asked, limits)});
      const auto& records = results.back().data.records;
      leader.partition->count_replicated(records ? records->size() : 0);
    }
    wire::FetchResponse response = context.respond(std::move(results));
    if (request.odradek_include_time && leader.clock_ahead_ms)
      response.odradek_time_ms = leader.storage.clock.wall_ms() + *leader.clock_ahead_ms;
    return PeerResponse(std::move(response));
  }
  static wire::Result<PeerResponse> offsets(Broker& leader,
                                            const wire::ListOffsetsRequest& request) {
    wire::ListOffsetsResponse response;
    auto& partition = response.topics.emplace_back().partitions.emplace_back();
    const auto& asked = request.topics.at(0).partitions.at(0);
    const auto found =
        leader.partition->offset_for(asked.timestamp, asked.current_leader_epoch, std::nullopt);
    if (found.ok()) partition.offset = found->offset;
    if (!found.ok()) partition.error_code = found.error().code;
    return PeerResponse(std::move(response));
  }
  wire::Result<PeerResponse> decide(const wire::AlterPartitionRequest& request) {
    const auto& asked = request.topics.at(0).partitions.at(0);
    proposals_.push_back(asked.new_isr);
    wire::AlterPartitionResponse response;
    auto& topic = response.topics.emplace_back();
    topic.topic_id = kTopic;
    auto& partition = topic.partitions.emplace_back();
    if (asked.partition_epoch != image_.partition_epoch) {
      partition.error_code = wire::ErrorCode::kInvalidUpdateVersion;
      return PeerResponse(std::move(response));
    }
    if (std::count(asked.new_isr.begin(), asked.new_isr.end(), request.broker_id) == 0) {
      partition.error_code = hand_over_result_;
      return PeerResponse(std::move(response));
    }
    image_.isr = partition.isr = asked.new_isr;
    partition.partition_epoch = ++image_.partition_epoch;
    return PeerResponse(std::move(response));
  }

  // So long that fetches went to and fro a few times.
  void settle(wire::DurationMs duration_ms = 30) {
    for (wire::DurationMs passed = 0; passed < duration_ms; ++passed) {
      for (auto& [id, each] : brokers_) {
        if (!hanging_.contains(id)) each->disk.run_all();
        each->storage.lag_time_max_ms = each->services->replica_lag_time_max_ms;
        for (const auto& directory : each->directories->all()) directory->watch();
      }
      timers_.advance(1);
    }
  }

  std::optional<AppendOutcome> append(wire::NodeId leader, int16_t acks = -1) {
    auto outcome = std::make_shared<std::optional<AppendOutcome>>();
    outcomes_.push_back(outcome);
    broker(leader).partition->append(wire::test_batch(clock_.wall_ms()),
                                     {.required_acks = acks, .timeout_ms = 60'000},
                                     [outcome](AppendOutcome came) { *outcome = std::move(came); });
    settle();
    return *outcome;
  }

  wire::ManualClock clock_;
  FakeTimers timers_{clock_};
  std::map<wire::NodeId, std::unique_ptr<Broker>> brokers_;
  metadata::PartitionImage image_;
  std::set<wire::NodeId> cut_;
  std::set<wire::NodeId> hanging_;  // their disks
  wire::ErrorCode hand_over_result_ = wire::ErrorCode::kNewLeaderElected;
  std::vector<std::vector<wire::NodeId>> proposals_;
  bool holds_decisions_ = false;
  std::vector<wire::Callback<void(wire::Result<PeerResponse>)>> held_;
  std::vector<std::shared_ptr<std::optional<AppendOutcome>>> outcomes_;
};

}  // namespace cluster::replica
