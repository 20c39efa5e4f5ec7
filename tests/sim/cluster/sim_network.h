// The network between nodes and clients: how often a message arrives, and when.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <set>
#include <utility>

#include "sim/random_streams.h"
#include "wire/base/types.h"

namespace sim {

class SimNetwork {
 public:
  struct Odds {
    uint64_t drop_percent = 0;
    uint64_t duplicate_percent = 0;
    uint64_t delay_ms = 2;
    uint64_t late_percent = 0;  // of messages that take `late_ms`: they are overtaken by many
    uint64_t late_ms = 500;
  };
  // When the copies of one message arrive, from now on.
  struct Arrivals {
    size_t count = 0;
    std::array<wire::DurationMs, 2> after_ms{};

    const wire::DurationMs* begin() const { return after_ms.data(); }
    const wire::DurationMs* end() const { return after_ms.data() + count; }
  };

  // REQUIRES: streams outlives this.
  explicit SimNetwork(RandomStreams& streams) : streams_(streams) {}

  void set(const Odds& odds) { odds_ = odds; }
  const Odds& odds() const { return odds_; }
  // One way.
  void cut(wire::NodeId from, wire::NodeId to) { cut_.emplace(from, to); }
  void mend(wire::NodeId from, wire::NodeId to) { cut_.erase({from, to}); }
  void heal() { cut_.clear(); }
  size_t cuts() const { return cut_.size(); }
  bool connects(wire::NodeId from, wire::NodeId to) const { return !cut_.contains({from, to}); }

  Arrivals send(wire::NodeId from, wire::NodeId to) {
    Arrivals arrivals;
    if (from == to) {
      arrivals.count = 1;
      return arrivals;
    }
    RandomStream& link = streams_.of_link(from, to);
    const size_t copies = link.chance(odds_.duplicate_percent) ? 2 : 1;
    for (size_t copy = 0; copy < copies; ++copy) {
      if (!connects(from, to) || link.chance(odds_.drop_percent)) continue;
      arrivals.after_ms.at(arrivals.count++) = delay(link);
    }
    return arrivals;
  }

  wire::DurationMs delay(RandomStream& link) const {
    const uint64_t most = link.chance(odds_.late_percent) ? odds_.late_ms : odds_.delay_ms;
    return 1 + link.up_to(most);
  }

 private:
  RandomStreams& streams_;
  Odds odds_;
  std::set<std::pair<wire::NodeId, wire::NodeId>> cut_;
};

}  // namespace sim
