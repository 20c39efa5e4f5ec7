// Before this broker leads partitions that another one hands over to it: copies what that one appended
// last.
//
//   old leader  --- hears of its successor: appends no more --- serves the end of its log ---
//   new leader  --- produce requests wait --- fetches that end until there is no more --- leads
//
// A leader answers acks=1 before its followers have the records.  When a living leader is replaced (a
// reassignment, a preferred leader, a clean stop), they would be lost.  The old leader may be slow, or of
// another make that serves followers no longer: then the new one leads with what it has, as in Apache
// Kafka.  One for each old leader; lives on the partitions' shard.
#pragma once

#include <map>
#include <memory>

#include "cluster/replica/follower/fetch_session_handler.h"
#include "cluster/replica/follower/replica_fetcher.h"
#include "cluster/replica/partition.h"
#include "cluster/timers.h"
#include "cluster/transport.h"
#include "wire/base/callback.h"
#include "wire/base/types.h"

namespace cluster::replica {

class TailFetcher {
 public:
  // REQUIRES: ports and options outlive this.
  TailFetcher(const ReplicaFetcher::Ports& ports, const ReplicaFetchOptions& options,
              wire::NodeId old_leader)
      : ports_(ports), options_(options), old_leader_(old_leader) {}
  ~TailFetcher();
  TailFetcher(const TailFetcher&) = delete;
  TailFetcher& operator=(const TailFetcher&) = delete;

  // Calls `done` when the partition has all that the old leader has, or that cannot be had.  REQUIRES:
  // partition->prepare_to_lead() was called.
  void add(const std::shared_ptr<Partition>& partition, wire::Callback<void()> done);
  // `done` is not called.
  void remove(const Partition& partition);

 private:
  using Key = FetchSessionHandler::Key;
  struct Tail {
    std::shared_ptr<Partition> partition;
    wire::Callback<void()> done;
    TimerId deadline = kNoTimer;
  };

  static Key key_of(const Partition& partition);
  void fetch_soon(wire::DurationMs delay_ms);
  void fetch();
  void receive(wire::Result<PeerResponse> result);
  // Appends what came.  False: there is no more to be had.
  bool take(const Tail& tail, wire::FetchResponse::PartitionData data);
  void finish(const Key& key);

  const ReplicaFetcher::Ports& ports_;
  const ReplicaFetchOptions& options_;
  const wire::NodeId old_leader_;
  FetchSessionHandler session_{FetchSessionHandler::Kind::kSessionless};
  std::map<Key, Tail> tails_;
  bool in_flight_ = false;
  TimerId timer_ = kNoTimer;
  std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

}  // namespace cluster::replica
