// One fault that a test has asked for: which requests it strikes, and what happens to them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "cmd/broker/testing/intercept/selector.h"
#include "wire/api_key_values.h"
#include "wire/base/result.h"
#include "wire/base/types.h"

namespace api {

struct Intercepted;

struct Fault {
  static constexpr wire::DurationMs kDelayMaxMs = 3'600'000;

  std::string id = {};

  std::optional<wire::ApiKey> api = {};  // nothing: any
  std::string client_id = {};
  tree::Selector selector = {};
  int64_t skip = 0;   // so many matching requests pass first
  int64_t times = 0;  // 0: until it is cleared

  wire::ErrorCode error = wire::ErrorCode::kNone;
  bool drops_connection = false;
  bool is_after_append = false;   // the request is served before it fails
  wire::DurationMs delay_ms = 0;  // of the response, or of the end of the connection

  int64_t skipped = 0;
  int64_t struck = 0;

  bool is_active() const { return times == 0 || struck < times; }
  // INVALID_REQUEST says why it would do nothing, or could never strike.
  wire::Status validate() const;
  // By the request's header alone.
  bool may_strike(const Intercepted& request) const;
  // "Produce, topic tweets: NOT_LEADER_OR_FOLLOWER, 3 times"
  std::string text() const;
};

// These responses have topics and partitions that their requests do not name.  So the request is
// always served, and the error is put into its response.
inline bool describes_topics(wire::ApiKey key) {
  return key == wire::ApiKey::kMetadata || key == wire::ApiKey::kDescribeTopicPartitions;
}

}  // namespace api
