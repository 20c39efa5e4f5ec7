// What one request is charged against its client's quotas, and for how long the client is
// throttled.
//
// The response leaves at once and has the time (throttle_time_ms); the connection is not read until
// then (KIP-219).  Made only while some client has a quota.  Lives on the broker's shard.
#pragma once

#include <cstddef>
#include <cstdint>

#include "cluster/quota/client_quotas.h"
#include "wire/api_key.h"
#include "wire/base/clock.h"
#include "wire/base/types.h"

namespace api {

class RequestCharge {
 public:
  struct Request {
    wire::ApiKey api_key;
    int16_t api_version;
    size_t bytes;  // with its header
    // In an Envelope: the broker charges the request's time, the controller its topic changes.
    bool is_forwarded = false;
  };
  // REQUIRES: quotas and clock outlive this.
  RequestCharge(cluster::quota::ClientQuotas& quotas, const wire::Clock& clock,
                cluster::quota::QuotaClient client, const Request& request);

  // The handler has returned: waiting costs nothing.
  void stop_clock();

  // For topics that are made or deleted (KIP-599): false if there may be no more changes now, and
  // the client knows THROTTLING_QUOTA_EXCEEDED.  Who only asked about a topic does not wait for it.
  bool may_change(int32_t partitions);
  // The active controller is another node, and has charged the changes there.
  void note_controller_throttle(wire::DurationMs throttle_ms);
  // For consumers' fetches, when their records are there: how many bytes at most are worth reading,
  // and whether the client may have those that were read.  If not, they are not charged.
  int32_t fetch_bytes_max() const;
  bool may_fetch(size_t bytes);
  // For what brokers ask of each other.
  void exempt() { is_settled_ = true; }

  // The response is ready.  Returns the throttle time.  `silent`: the client expects no response
  // (acks=0), and Kafka does not charge the request's time.
  int32_t settle(bool silent);

 private:
  using Rate = cluster::quota::ClientQuotas::Rate;

  wire::DurationMs charge_time();
  wire::DurationMs left_of_change() const;

  cluster::quota::ClientQuotas& quotas_;
  const wire::Clock& clock_;
  const cluster::quota::QuotaClient client_;
  const Request request_;
  int64_t started_ns_;  // kNotRunning while nothing is done for the request
  int64_t spent_ns_ = 0;
  wire::DurationMs change_excess_ms_ = 0;
  wire::DurationMs changed_ms_ = 0;  // when that was found
  wire::DurationMs throttle_ms_ = 0;
  bool is_settled_ = false;

  static constexpr int64_t kNotRunning = -1;
};

}  // namespace api
