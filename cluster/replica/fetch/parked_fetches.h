// The fetch requests that wait for one partition: consumers for its high watermark, followers for its
// log end offset.
//
// Owned by the Partition.  A fetch that wakes removes itself.
#pragma once

#include <cstddef>
#include <memory>
#include <utility>
#include <vector>

#include "wire/base/types.h"

namespace cluster::replica {

class ParkedFetch;
class Partition;

// A fetch session, which does not look at the partition: see session_partitions.h.
class IdleReader {
 public:
  // Must call ParkedFetches::remove_idle().  May add a fetch.
  virtual void on_change() = 0;

 protected:
  ~IdleReader() = default;
};

class ParkedFetches {
 public:
  using List = std::vector<std::shared_ptr<ParkedFetch>>;

  void add(std::shared_ptr<ParkedFetch> fetch, wire::NodeId replica_id) {
    (replica_id >= 0 ? followers_ : consumers_).push_back(std::move(fetch));
  }
  void remove(const ParkedFetch& fetch);
  void add_idle(IdleReader& reader) { idle_.push_back(&reader); }
  void remove_idle(const IdleReader& reader);

  bool has_consumers() const { return !consumers_.empty(); }
  // Whether anybody must hear of an append before it is committed.
  bool awaits_appends() const { return !followers_.empty() || !idle_.empty(); }
  // Those to tell of a change, which ends the idleness.  A copy, which stays valid while fetches wake.
  List followers_to_notify();

  // The high watermark has made `bytes` visible, which may reach into a later segment.
  void notify_consumers(const Partition& partition, size_t bytes, bool may_pass_segment);
  // Readers look at the partition again when their fetches end, and the leader learns when followers
  // last fetched.
  void end_idleness();
  // Followers learn of a new high watermark or log start offset at once.
  void wake_followers();
  // The replica has another role.
  void wake_all();

 private:
  List consumers_;
  List followers_;
  std::vector<IdleReader*> idle_;
};

}  // namespace cluster::replica
