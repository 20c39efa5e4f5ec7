// When a request of a connection begins.
//
// Apache Kafka reads the next request of a connection when it has sent the response to the one
// before.  So requests take effect in the order in which the client sent them, and clients rely on
// it: an OffsetFetch behind an OffsetCommit returns the new offset, a ListOffsets behind a Produce
// the new end, and of an idempotent producer's batches none overtakes another.  The rule here, which
// a client cannot tell from that one:
//
//   - A request begins when all earlier ones of its connection are answered.  Their responses may
//     still have to be written.
//   - A request of a pipelined API (api::ApiRow::is_pipelined) begins while earlier ones of the same
//     API are unanswered.  Produce and OffsetCommit append in the order in which they are served, and
//     then wait for the disk and the replicas; ApiVersions waits for nothing.
//   - While a client is over its quota, it gets no such exception: Kafka throttles it after every
//     request, not after all that it has pipelined.
//
// A request that may not begin waits in the FrameReader, and its connection is not read meanwhile.
#pragma once

#include <cstddef>
#include <cstdint>

#include "cmd/broker/api/api_table.h"

namespace server {

class RequestOrder {
 public:
  bool may_begin(int16_t api_key) const {
    return unanswered_ == 0 || (is_pipelined_ && api_key == api_key_ && !is_throttled_);
  }
  // Nothing may begin, whatever its API is.
  bool is_blocked() const { return unanswered_ > 0 && (!is_pipelined_ || is_throttled_); }

  // REQUIRES: may_begin(api_key).
  void begin(int16_t api_key) {
    ++unanswered_;
    if (api_key == api_key_) return;
    api_key_ = api_key;
    const api::ApiRow* const row = api::find_api(api_key, api::ListenerKind::kBroker);
    is_pipelined_ = row != nullptr && row->is_pipelined;
  }
  // `throttled`: the response tells the client to wait.
  void answered(bool throttled) {
    --unanswered_;
    is_throttled_ = throttled;
  }

 private:
  size_t unanswered_ = 0;  // those that have begun
  int16_t api_key_ = -1;   // of the last that has begun, and so of all unanswered ones
  bool is_pipelined_ = false;
  bool is_throttled_ = false;
};

}  // namespace server
