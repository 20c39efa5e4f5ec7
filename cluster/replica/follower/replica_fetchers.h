// Which fetcher copies which partition: num.replica.fetchers for each leader (Kafka's
// ReplicaFetcherManager).
//
// A fetcher waits at the leader for up to replica.fetch.wait.max.ms.  A partition that comes meanwhile
// must not wait with it, since producers may already do so: it gets a fetcher of its own, whose
// partitions the first one takes over with its next request.  Lives on the partitions' shard.
#pragma once

#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "cluster/replica/follower/replica_fetcher.h"
#include "cluster/replica/follower/tail_fetcher.h"
#include "wire/base/hash_map.h"

namespace cluster::replica {

class ReplicaFetchers {
 public:
  using TailCopied = wire::Callback<void(wire::NodeId source, bool is_complete)>;

  // REQUIRES: the ports outlive this.
  ReplicaFetchers(ReplicaFetcher::Ports ports, ReplicaFetchOptions options)
      : ports_(std::move(ports)), options_(options) {}
  ReplicaFetchers(const ReplicaFetchers&) = delete;
  ReplicaFetchers& operator=(const ReplicaFetchers&) = delete;

  // `leader` leads the partition in its present epoch.
  void follow(const std::shared_ptr<Partition>& partition, wire::NodeId leader);
  // It is to be led here: see TailFetcher.  Calls `done` after the last source of a hand-over, and after a
  // crash already after the first.  REQUIRES: there is a source.
  void copy_tail(const std::shared_ptr<Partition>& partition,
                 const std::vector<wire::NodeId>& sources, TailReason reason, TailCopied done);
  // It leads here, has no leader, or is gone.
  void unfollow(const Partition& partition);
  // num.replica.fetchers has changed: spreads the partitions over so many fetchers for each leader.
  void resize(int32_t fetchers);
  // Of the partition that is furthest behind its leader, in records.
  wire::Offset lag_max() const;
  const ReplicaFetchOptions& options() const { return options_; }
  const ReplicaFetcher::Ports& ports() const { return ports_; }

 private:
  using Slot = std::pair<wire::NodeId, size_t>;  // a leader, and which of its fetchers
  struct Fetchers {
    std::unique_ptr<ReplicaFetcher> main;
    std::vector<std::unique_ptr<ReplicaFetcher>> newcomers;
  };
  struct Following {
    Slot slot;
    wire::Epoch leader_epoch = wire::kNoEpoch;
    std::weak_ptr<Partition> partition;
  };

  std::unique_ptr<ReplicaFetcher> make(const Slot& slot, FetchSessionHandler::Kind kind,
                                       wire::Callback<void()> before_request) const;
  void take_newcomers(const Slot& slot);
  void forget_tail(const Partition& partition);

  const ReplicaFetcher::Ports ports_;
  ReplicaFetchOptions options_;
  std::map<Slot, Fetchers> fetchers_;
  std::map<wire::NodeId, TailFetcher> tails_;
  wire::HashMap<const Partition*, Following> following_;
};

}  // namespace cluster::replica
