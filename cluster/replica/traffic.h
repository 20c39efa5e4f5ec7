// What went in and out of partitions since the process began, as Kafka's BrokerTopicMetrics counts it.
//
// Plain numbers of the partitions' shard: an addition each, no lock.  Each partition has its own, and
// all of a broker add to one total besides, which does not shrink when a partition leaves.
#pragma once

#include <cstddef>
#include <cstdint>

namespace cluster::replica {

struct Traffic {
  uint64_t messages_in = 0;
  uint64_t bytes_in = 0;
  uint64_t bytes_out = 0;  // to consumers
  uint64_t produces = 0;   // one for each partition of a request
  uint64_t failed_produces = 0;
  uint64_t fetches = 0;
  uint64_t failed_fetches = 0;

  Traffic& operator+=(const Traffic& other) {
    messages_in += other.messages_in;
    bytes_in += other.bytes_in;
    bytes_out += other.bytes_out;
    produces += other.produces;
    failed_produces += other.failed_produces;
    fetches += other.fetches;
    failed_fetches += other.failed_fetches;
    return *this;
  }
};

// Counts for one partition and for its broker.
class TrafficCounter {
 public:
  // REQUIRES: `total` outlives the last count.
  explicit TrafficCounter(Traffic& total) : total_(total) {}

  const Traffic& counts() const { return own_; }

  void count_produce() { add(&Traffic::produces, 1); }
  void count_failed_produce() { add(&Traffic::failed_produces, 1); }
  void count_appended(uint64_t messages, size_t bytes) {
    add(&Traffic::messages_in, messages);
    add(&Traffic::bytes_in, bytes);
  }
  void count_fetch(size_t bytes, bool failed) {
    add(&Traffic::fetches, 1);
    add(&Traffic::bytes_out, bytes);
    if (failed) add(&Traffic::failed_fetches, 1);
  }
  void count_empty_fetches(uint64_t count) { add(&Traffic::fetches, count); }

 private:
  void add(uint64_t Traffic::*field, uint64_t amount) {
    own_.*field += amount;
    total_.*field += amount;
  }

  Traffic own_;
  Traffic& total_;
};

}  // namespace cluster::replica
