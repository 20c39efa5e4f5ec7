// Warns of a client that makes a new producer for each of its records or requests.
//
// Each partition keeps such a producer's id for producer.id.expiration.ms, a day by default.  So the
// broker's memory grows for hours before anybody notices.  Lives on shard 0.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <utility>

#include "wire/base/limited_log.h"
#include "wire/base/types.h"

namespace api {

class ProducerIdWatch {
 public:
  // At this rate the ids of a day take 100 MB.
  static constexpr int kHarmfulIdsPerMinute = 1'000;
  // Further clients are counted in the next minute.
  static constexpr size_t kClientsMax = 1'000;

  void note_new_id(std::string_view client_id, const std::string& host, wire::DurationMs now_ms);

 private:
  std::map<std::pair<std::string, std::string>, int> counts_;  // by client id and host
  wire::DurationMs minute_began_ms_ = 0;
  wire::log::LineLimit limit_{"clients that create many producer ids"};
};

}  // namespace api
