// Responses that an interceptor keeps from their clients for a while.
//
// Each belongs to a holder, such as a fault, which may release it early.  Lives on the handlers' shard.
#pragma once

#include <cstddef>
#include <list>
#include <string>
#include <string_view>

#include "cluster/timers.h"
#include "cmd/broker/testing/intercept/interceptor.h"

namespace api {

class HeldResponses {
 public:
  // Beyond these the oldest response leaves early.
  static constexpr size_t kCountMax = 10'000;
  static constexpr size_t kBytesMax = size_t{256} << 20;

  // REQUIRES: timers and the connections outlive this.
  explicit HeldResponses(cluster::Timers& timers) : timers_(timers) {}
  // Closes the connections of the responses that it still holds.
  ~HeldResponses();
  HeldResponses(const HeldResponses&) = delete;
  HeldResponses& operator=(const HeldResponses&) = delete;

  void hold(std::string holder, wire::DurationMs delay_ms, Outcome outcome);
  // Delivers the responses of this holder now, and returns whether it had any.
  bool release(std::string_view holder);
  // Its responses leave after this delay in place of their own, and belong to no holder any more.
  void release_after(std::string_view holder, wire::DurationMs delay_ms);
  void release_all();

 private:
  struct Held {
    Outcome outcome;
    std::string holder;
    cluster::Timer timer = {};
  };

  void deliver(std::list<Held>::iterator held);

  cluster::Timers& timers_;
  std::list<Held> held_;
  size_t bytes_ = 0;
};

}  // namespace api
