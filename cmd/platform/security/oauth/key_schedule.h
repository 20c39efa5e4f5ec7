// When the keys that sign tokens are fetched: at every interval, after a pause if that failed, and at once
// for a token whose key is unknown.
//
// Without clock and threads.  Times are monotonic.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <string_view>

#include "wire/base/types.h"

namespace security {

class KeySchedule {
 public:
  struct Options {
    wire::DurationMs refresh_ms = 3'600'000;   // sasl.oauthbearer.jwks.endpoint.refresh.ms
    wire::DurationMs backoff_ms = 100;         // ...retry.backoff.ms
    wire::DurationMs backoff_max_ms = 10'000;  // ...retry.backoff.max.ms
  };
  explicit KeySchedule(const Options& options) : options_(options) {}

  wire::DurationMs next_ms() const { return next_ms_; }
  void note_success(wire::DurationMs now_ms);
  void note_failure(wire::DurationMs now_ms);
  // Somebody shows a token by a key of this name.  Anybody can do so with any name: each counts once a
  // minute, as on Apache Kafka, and all of them together once a second.  Returns whether next_ms() is earlier now.
  bool ask_for(std::string_view key_id, wire::DurationMs now_ms);

 private:
  const Options options_;
  wire::DurationMs next_ms_ = 0;
  wire::DurationMs last_ms_ = 0;  // the last success
  int failures_ = 0;              // since then
  std::map<std::string, wire::DurationMs, std::less<>>
      asked_for_;  // until when it does not count again
};

}  // namespace security
