// Hands a consumer its first records in small parts, so that events can strike between them.
//
// On a quiet broker one response has all records of a test, which then ends before its consumer would
// notice a rebalance.  Here a response has one batch of one partition.  The first few have only half of
// their batch, as if the producer had sent two.  Lives on the handlers' shard.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <tuple>

#include "cmd/broker/testing/intercept/message_tree.h"
#include "wire/base/types.h"

namespace api::chaos {

class UnevenReads {
 public:
  // Later responses are whole again, so that a test with many records does not take long.  The count
  // begins anew when the connection reads a further partition.
  static constexpr int kResponses = 20;
  static constexpr int kCutResponses = 3;
  // At this number it forgets all partitions, and takes them for new ones.
  static constexpr size_t kPositionsMax = 100'000;

  enum class Order : bool { kAsAsked, kReversed };
  explicit UnevenReads(Order order) : order_(order) {}

  // Returns whether it has changed the Fetch request.
  bool limit(uint64_t connection, tree::Value& request);

  struct Part {
    bool is_cut = false;  // The records of the partition have changed.
    // This response is the first to show that the consumer gets less than it could.
    bool is_news = false;
  };
  // Takes the response to a request that limit() has changed, and its partition with records.
  Part count_and_cut(uint64_t connection, const tree::Value& response, const tree::Value& topic,
                     tree::Value& partition);

 private:
  struct Connection {
    int responses = 0;
    bool is_noticed = false;
  };
  // A topic has its name or its id here, by the version of the request.
  using Position = std::tuple<uint64_t, std::string, int64_t>;

  std::optional<wire::Offset> fetch_offset_of(uint64_t connection, const tree::Value& topic,
                                              const tree::Value& partition) const;
  bool leaves_records_behind(uint64_t connection, const tree::Value& response) const;

  const Order order_;
  std::map<uint64_t, Connection> connections_;
  // A request in a session names only the partitions whose offsets have changed (KIP-227).
  std::map<Position, wire::Offset> fetch_offsets_;
};

}  // namespace api::chaos
