#include "cmd/broker/api/hints/producer_id_watch.h"

#include "wire/base/log.h"

namespace api {

void ProducerIdWatch::note_new_id(std::string_view client_id, const std::string& host,
                                  wire::DurationMs now_ms) {
  constexpr wire::DurationMs kMinuteMs = 60'000;
  if (now_ms - minute_began_ms_ >= kMinuteMs) {
    counts_.clear();
    minute_began_ms_ = now_ms;
  }
  // Java and kafka-python number their producers: producer-1, producer-2 and so on.
  const std::string_view stem = client_id.substr(0, client_id.find_last_not_of("0123456789") + 1);
  const std::pair client(wire::log::printable(stem), host);
  if (counts_.size() == kClientsMax && !counts_.contains(client)) return;
  if (++counts_[client] != kHarmfulIdsPerMinute || !limit_.admits(client.first + host, now_ms))
    return;
  wire::log::warn(
      "client \"{}\" at {} has created {} producer ids within a minute. Each takes memory until "
      "producer.id.expiration.ms is over. Let the application keep one producer for all its "
      "records",
      wire::log::printable(client_id), host, kHarmfulIdsPerMinute);
}

}  // namespace api
