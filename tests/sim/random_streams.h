// The random numbers of a simulation. Each link, disk and actor has its own stream, derived from the
// seed and its name. So one more draw by one of them does not shift the draws of the others.
//
// Never draw twice in the arguments of one call, or on both sides of an arithmetic operator: g++ and
// clang evaluate those in different orders.
#pragma once

#include <cstdint>
#include <iterator>
#include <map>
#include <string>
#include <utility>

#include <fmt/core.h>

#include "sim/digest.h"
#include "wire/base/random.h"
#include "wire/base/types.h"

namespace sim {

class RandomStream final : public wire::Random {
 public:
  explicit RandomStream(uint64_t seed) : numbers_(seed) {}

  uint64_t next() override { return numbers_.next(); }
  bool chance(uint64_t percent) { return percent > 0 && below(100) < percent; }
  // Below `limit`.
  wire::DurationMs up_to(uint64_t limit) { return static_cast<wire::DurationMs>(below(limit)); }
  // REQUIRES: there is a choice.
  template <typename Choices>
  auto pick(const Choices& choices) {
    return choices[below(std::size(choices))];
  }

 private:
  wire::SeededRandom numbers_;
};

// The references that it returns stay valid.
class RandomStreams {
 public:
  explicit RandomStreams(uint64_t seed) : seed_(seed) {}

  RandomStream& of(const std::string& name) {
    Digest derived;
    derived.add(static_cast<int64_t>(seed_));
    derived.add(name);
    return by_name_.try_emplace(name, derived.value()).first->second;
  }
  RandomStream& of(const char* kind, int number) { return of(fmt::format("{} {}", kind, number)); }
  // Each direction has its own.
  RandomStream& of_link(wire::NodeId from, wire::NodeId to) {
    RandomStream*& stream = links_[{from, to}];
    if (stream == nullptr) stream = &of(fmt::format("link {} {}", from, to));
    return *stream;
  }

 private:
  const uint64_t seed_;
  std::map<std::string, RandomStream> by_name_;
  // Saves formatting a name for each message.
  std::map<std::pair<wire::NodeId, wire::NodeId>, RandomStream*> links_;
};

}  // namespace sim
