// The asking side of an incremental fetch session (KIP-227): which partitions the leader knows of, and
// what the next request has to tell it.
//
// A request names only what is new, changed or gone since the one before; without a session each names
// everything.  Pure bookkeeping; one for each fetcher.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "cluster/replica/fetch/fetch_session.h"
#include "wire/api/fetch.h"
#include "wire/base/types.h"
#include "wire/base/uuid.h"

namespace cluster::replica {

// From where on records are asked for, of which leader epoch.
struct FetchPosition {
  wire::Offset offset = wire::kNoOffset;
  wire::Epoch leader_epoch = wire::kNoEpoch;

  bool operator==(const FetchPosition&) const = default;
};

class FetchSessionHandler {
 public:
  enum class Kind : uint8_t { kSession, kSessionless };
  explicit FetchSessionHandler(Kind kind) : kind_(kind) {}

  Kind kind() const { return kind_; }

  using Key = std::pair<wire::Uuid, wire::PartitionIndex>;

  // Asks for the partition from the next request on, or asks something else of it.
  void put(FetchPartition asked);
  void forget(const Key& key);
  bool empty() const { return partitions_.empty(); }
  size_t size() const { return partitions_.size(); }
  bool asks_for(const Key& key) const { return partitions_.contains(key); }
  // As the last request asked for it: what the response answers.  Nothing if none did.
  std::optional<FetchPosition> sent(const Key& key) const;

  // Fills in the session's part of a request.
  void next(wire::FetchRequest& request);
  // What became of it.  Without a response, or with an error of the session, the next request begins a
  // new one.
  void on_response(const wire::FetchResponse& response);
  void on_failure() {
    epoch_ = kBegin;
  }  // the leader closes the old session when a new one names it
  // The response mentioned this partition, but was of no use for it.  The leader would not repeat its
  // offsets, so a request that asks for the partition again begins a new session.
  void on_ignored(const Key& key) { ignored_.push_back(key); }

 private:
  struct Asked {
    FetchPartition next;
    std::optional<FetchPosition> sent;
  };

  static constexpr int32_t kBegin = 0;         // names all, and begins a session
  static constexpr int32_t kSessionless = -1;  // names all

  const Kind kind_;
  std::map<Key, Asked> partitions_;
  std::set<Key> changed_;
  std::set<Key> forgotten_;
  std::vector<Key> ignored_;  // in the last response
  int32_t id_ = 0;            // 0: none
  int32_t epoch_ = kBegin;    // of the next request
};

}  // namespace cluster::replica
