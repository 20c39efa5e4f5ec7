// The replicas of one broker from its start to its end, connected as in a node.  The test is the network.
#pragma once

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "cluster/replica/fetch/fetch_session.h"
#include "cluster/replica/follower/replica_fetchers.h"
#include "cluster/replica/leader/in_sync_changes.h"
#include "cluster/replica/replica_set.h"
#include "tests/unit/cluster/fake_timers.h"
#include "tests/unit/expect_invariants.h"

namespace cluster::replica {

struct BrokerProcess final : Transport {
  struct Sent {
    Peer peer;
    PeerRequest request;
    wire::Callback<void(wire::Result<PeerResponse>)> done;
  };

  // REQUIRES: the references outlive this.
  BrokerProcess(wire::NodeId node_id, wire::ManualClock& clock, wire::Random& random,
                storage::FileSystem& files, const PartitionOptions& options, bool syncs,
                bool queues_calls)
      : id(node_id),
        timers(clock),
        services{.files = files,
                 .clock = clock,
                 .random = random,
                 .disk = disk,
                 .queues_calls = queues_calls},
        directories(load(options.log)),
        sessions(100, clock, random),
        assignments(ports<DirectoryAssignments::Ports>()),
        changes(ports<InSyncChanges::Ports>()),
        fetchers({.clock = clock,
                  .timers = timers,
                  .transport = *this,
                  .node_id = id,
                  .broker_epoch = [this] { return epoch; }},
                 {}),
        replicas(
            id, clock, timers, *directories, syncs ? &directories->sync_queue() : nullptr,
            [&options](const std::string&, const metadata::MetadataImage&) { return options; }) {
    replicas.use(assignments);
    replicas.replicate(fetchers, changes, 30'000);
    timers.after_step = [this] { expect_invariants(replicas.check_invariants()); };
  }

  void send(Peer peer, PeerRequest request,
            wire::Callback<void(wire::Result<PeerResponse>)> done) override {
    sent.push_back({peer, std::move(request), std::move(done)});
  }

  std::shared_ptr<Partition> partition() const { return replicas.find("tweets", 0); }

  // Responds at once, also without records.
  wire::FetchResponse fetch(const wire::FetchRequest& request) {
    FetchContext context = sessions.begin(request, wire::FetchRequest::kMaxVersion);
    std::vector<FetchedPartition> results;
    for (const FetchPartition& asked : context.partitions()) {
      ReadLimits limits{.max_bytes = 1,
                        .at_least_one_batch = true,
                        .replica_id = request.replica_id,
                        .only_from_leader = request.replica_id >= 0};
      if (!gives_single_batches) limits.max_bytes = 1 << 20;
      results.push_back({.target = asked.target,
                         .name = "tweets",
                         .partition = partition(),
                         .data = partition()->read(asked, limits)});
    }
    return context.respond(std::move(results));
  }

  wire::ListOffsetsResponse list_offsets(const wire::ListOffsetsRequest& request) const {
    wire::ListOffsetsResponse response;
    auto& result = response.topics.emplace_back().partitions.emplace_back();
    const auto& asked = request.topics.at(0).partitions.at(0);
    const auto found =
        partition()->offset_for(asked.timestamp, asked.current_leader_epoch, std::nullopt);
    if (found.ok()) result.offset = found->offset;
    if (!found.ok()) result.error_code = found.error().code;
    return response;
  }

  const wire::NodeId id;
  int64_t epoch = -1;
  bool is_ready = false;  // to be unfenced
  bool gives_single_batches = false;
  std::vector<Sent> sent;
  FakeTimers timers;
  storage::ManualDiskExecutor disk;
  storage::StorageServices services;
  std::unique_ptr<storage::LogDirectories> directories;
  FetchSessionCache sessions;
  DirectoryAssignments assignments;
  InSyncChanges changes;
  ReplicaFetchers fetchers;
  ReplicaSet replicas;

 private:
  std::unique_ptr<storage::LogDirectories> load(const storage::LogOptions& options) {
    auto opened =
        storage::LogDirectories::open(
            services,
            {.paths = {"/data"}, .cluster_id = "cluster", .node_id = id, .metadata_directory = {}})
            .value();
    const auto options_of = [&](const std::string&) {
      return std::make_shared<const storage::LogOptions>(options);
    };
    CHECK(opened->load(options_of).ok());
    return opened;
  }

  template <typename Ports>
  Ports ports() {
    return {.timers = timers,
            .transport = *this,
            .node_id = id,
            .controller = [] { return 1; },
            .broker_epoch = [this] { return epoch; }};
  }
};

}  // namespace cluster::replica
