// Before this broker leads partitions that another one hands over to it: copies what that one appended
// last.
//
//   old leader  --- hears of its successor: appends no more --- serves the end of its log ---
//   new leader  --- produce requests wait --- fetches that end until there is no more --- leads
//
// A leader answers acks=1 before its followers have the records.  When a living leader is replaced (a
// reassignment, a preferred leader, a clean stop), they would be lost.  The old leader may be slow, or of
// another make that serves followers no longer: then the new one leads with what it has, as in Apache
// Kafka.
//
// The same serves a broker that is elected after its crash.  Damage to the end of its log looks like a torn
// write, so it first copies what the other replicas have beyond that.  They may still be starting.  Where
// their logs differ, the one with the later epoch is right.
//
// One for each broker that is asked; lives on the partitions' shard.
#pragma once

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "cluster/replica/follower/fetch_session_handler.h"
#include "cluster/replica/follower/log_follower.h"
#include "cluster/replica/follower/replica_fetcher.h"
#include "cluster/replica/partition.h"
#include "cluster/timers.h"
#include "cluster/transport.h"
#include "wire/base/callback.h"
#include "wire/base/types.h"

namespace cluster::replica {

enum class TailReason : uint8_t { kHandOver, kCrash };

// The brokers that are asked for the last records of one partition.
struct TailSources {
  std::vector<wire::NodeId> ids;

  // After a crash:
  std::vector<wire::NodeId> eligible = {};  // each has all committed records, so one is enough
  wire::DurationMs patience_ms = 0;         // for one that is silent
  wire::Offset trusted_end = 0;             // the records below it give way to no later epoch

  bool is_eligible(wire::NodeId id) const { return std::ranges::count(eligible, id) > 0; }
};

// The brokers that may have records which this one, `self`, lacks when it is elected in `elected`.  That is the
// last leader.  If that one may not have ended its own take-over, they are all that have a replica.
std::vector<wire::NodeId> hand_over_sources(const Partition& partition, wire::NodeId self,
                                            const metadata::PartitionImage& elected);

class TailFetcher {
 public:
  // True if this replica now has all that the source has.
  using Done = wire::Callback<void(bool)>;

  // REQUIRES: ports and options outlive this.
  TailFetcher(const ReplicaFetcher::Ports& ports, const ReplicaFetchOptions& options,
              wire::NodeId source)
      : ports_(ports), options_(options), source_(source) {}
  ~TailFetcher();
  TailFetcher(const TailFetcher&) = delete;
  TailFetcher& operator=(const TailFetcher&) = delete;

  // Calls `done` when the partition has all that the source has, or that cannot be had.
  // REQUIRES: partition->prepare_to_lead() was called, and the source is one of `sources`.
  void add(const std::shared_ptr<Partition>& partition, TailReason reason,
           const TailSources& sources, Done done);
  // `done` is not called.
  void remove(const Partition& partition);

 private:
  using Key = FetchSessionHandler::Key;
  struct Tail {
    std::shared_ptr<Partition> partition;
    TailReason reason;
    bool is_source_eligible;
    wire::Offset trusted_end;
    Done done;
    storage::EpochEndOffset asked_at = {};  // the end of this log; another source may move it
    // While the source is asked what it has from there on.
    std::optional<storage::EpochEndOffset> divergence = {};
    TimerId deadline = kNoTimer;          // after a crash; hand-overs share one
    bool has_answered = false;            // since the deadline was set
    bool has_source_later_epoch = false;  // than the last one of this log, which is empty
  };
  enum class Next : uint8_t { kFetch, kFetchLater, kComplete, kGiveUp };

  static Key key_of(const Partition& partition);
  void ask(Tail& tail);
  // Gives up after a crash if the source stays silent for so long.
  void set_deadline(const Key& key, wire::DurationMs patience_ms);
  // Gives up all hand-overs if the source has long brought none of them further.
  void check_progress();
  void fetch_soon(wire::DurationMs delay_ms);
  void fetch();
  void receive(wire::Result<PeerResponse> result);
  // `is_full`: other partitions may have taken the room in the response.
  Next take(Tail& tail, wire::FetchResponse::PartitionData data, bool is_full);
  // Appends what came.  If the source's log starts behind the end of this one, this one starts again there.
  Next apply(Tail& tail, wire::FetchResponse::PartitionData data, bool is_full) const;
  // The source's log ends before this one, or goes another way.
  static Next note_divergence(Tail& tail, storage::EpochEndOffset divergence);
  // Truncates to the divergence if `records`, which the source has there, are of a later epoch.
  Next yield_to_later_epoch(Tail& tail, const wire::Bytes& records) const;
  Next next_after(const Tail& tail, const wire::Result<LogFollower::Progress>& change) const;
  void finish(const Key& key, bool is_complete);

  const ReplicaFetcher::Ports& ports_;
  const ReplicaFetchOptions& options_;
  const wire::NodeId source_;
  FetchSessionHandler session_{FetchSessionHandler::Kind::kSessionless};
  std::map<Key, Tail> tails_;
  bool in_flight_ = false;
  TimerId timer_ = kNoTimer;
  TimerId progress_timer_ = kNoTimer;
  int64_t progress_ns_ = 0;  // precise, because a turn that applies an image may be long
  int64_t not_yet_ns_ = 0;   // when the source last said that it has not heard of a hand-over
  bool has_failed_ = false;  // the last request
  size_t hand_overs_ = 0;    // since the timer was set
  std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

}  // namespace cluster::replica
