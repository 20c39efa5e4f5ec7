// The partitions of one fetch session.
//
// A reader fetches many partitions, and few of them change between two fetches.  One that has nothing
// for the reader is set idle: fetches do not look at it until it reports a change.  So the cost of a
// fetch does not grow with the number of partitions.
#pragma once

#include <cstddef>
#include <cstdint>
#include <list>
#include <memory>
#include <unordered_map>
#include <vector>

#include "cluster/replica/fetch/fetch_session.h"
#include "cluster/replica/fetch/parked_fetches.h"

namespace cluster::replica {

struct FetchTargetHash {
  size_t operator()(const FetchTarget& target) const;
};

class SessionPartitions {
 public:
  // An idle partition does not report every change: not that retention has deleted a segment, for
  // example.  A reader hears of those after this time at most.
  static constexpr wire::DurationMs kIdleMsMax = 5'000;
  // If more are idle, the looks at them are spread over the fetches of that time, which doubles it.
  static constexpr size_t kLooksAtOnce = 1'000;

  explicit SessionPartitions(bool is_for_follower) : is_for_follower_(is_for_follower) {}
  SessionPartitions(const SessionPartitions&) = delete;
  SessionPartitions& operator=(const SessionPartitions&) = delete;
  ~SessionPartitions() { activate_all(); }

  size_t size() const { return by_target_.size(); }
  bool empty() const { return by_target_.empty(); }
  // Those that are not idle, in the order in which they are read.
  std::vector<FetchPartition> active() const;

  void upsert(FetchPartition request);
  void forget(const FetchTarget& target);
  // Null if the session does not have the partition.
  LastResponse* last_response(const FetchTarget& target);
  // A partition that gave data goes to the end, so that the others get their turn when a response is
  // full.
  void move_to_end(const FetchTarget& target);

  // --- Idle partitions.

  // The fetch counts for the idle partitions, too.  Those of another reader become active.
  void note_fetch(ReaderId reader, wire::TimestampMs now_ms);
  // The metrics of an idle partition count a consumer's fetches when it becomes active.
  void note_response() { ++responses_; }
  // REQUIRES: Partition::has_nothing_for() the reader that note_fetch() has named.
  void set_idle(const FetchTarget& target);
  bool has_idle() const { return !idle_.empty(); }
  // While `fetch` waits, it also watches the partitions that become active.
  void set_parked_fetch(std::weak_ptr<ParkedFetch> fetch) { parked_fetch_ = std::move(fetch); }
  // Grows whenever an idle partition becomes active.
  uint64_t activations() const { return activations_; }

 private:
  struct Entry final : IdleReader {
    Entry(SessionPartitions& of, FetchPartition asked) : owner(of), request(std::move(asked)) {}
    void on_change() override { owner.activate(*this); }

    SessionPartitions& owner;
    FetchPartition request;
    std::list<Entry>::iterator place;  // in active_ or idle_
    bool is_idle = false;
    uint64_t responses_before = 0;  // when it was set idle
  };

  Entry* find(const FetchTarget& target);
  // Does nothing to one that is active.
  void activate(Entry& entry);
  void look_at_idle(wire::DurationMs since_last_fetch_ms);
  void activate_all();

  const bool is_for_follower_;
  std::list<Entry> active_;
  std::list<Entry> idle_;
  std::unordered_map<FetchTarget, Entry*, FetchTargetHash> by_target_;
  ReaderId reader_;                      // of the last fetch
  wire::TimestampMs fetched_at_ms_ = 0;  // monotonic
  wire::TimestampMs looks_began_ms_ = 0;
  size_t looks_left_ = 0;  // at the first of idle_
  std::weak_ptr<ParkedFetch> parked_fetch_;
  uint64_t activations_ = 0;
  uint64_t responses_ = 0;
};

}  // namespace cluster::replica
