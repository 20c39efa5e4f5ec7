#include "cmd/broker/api/client_registry.h"

#include <algorithm>
#include <utility>

#include "cmd/broker/api/request_context.h"
#include "wire/base/clock.h"

namespace api {

[[gnu::cold]] void ClientRegistry::opened(std::shared_ptr<const ConnectionInfo> info,
                                          wire::TimestampMs now_ms) {
  Connection& connection = connections_[info->id];
  connection = {std::move(info), now_ms};
}

[[gnu::cold]] void ClientRegistry::closed(uint64_t connection_id) {
  connections_.erase(connection_id);
}

[[gnu::cold, gnu::noinline]] void ClientRegistry::note_client_id(const RequestContext& context) {
  std::string& id = context.connection.first_client_id;
  if (id.empty()) id = context.client_id_or_empty().substr(0, kClientIdBytesMax);
}

[[gnu::cold, gnu::noinline]] void ClientRegistry::note_missing(
    const RequestContext& context, const std::vector<std::string>& topics, bool may_be_created) {
  const std::string_view client_id = context.client_id_or_empty().substr(0, kClientIdBytesMax);
  if (client_id == kConsoleClientId) return;
  for (size_t i = 0; i < std::min(topics.size(), kMissingTopicsMax); ++i) {
    MissingTopic entry{.topic = topics[i],
                       .client_id = std::string(client_id),
                       .host = context.connection.client_host,
                       .count = 1,
                       .last_ms = context.services.clock->wall_ms(),
                       .may_be_created = may_be_created};
    auto old = std::find_if(missing_.begin(), missing_.end(), [&](const MissingTopic& known) {
      return known.topic == entry.topic && known.client_id == client_id && known.host == entry.host;
    });
    if (old != missing_.end()) {
      entry.count += old->count;
    } else if (missing_.size() == kMissingTopicsMax) {
      old = missing_.begin();
    }
    if (old != missing_.end()) missing_.erase(old);
    missing_.push_back(std::move(entry));
  }
}

}  // namespace api
