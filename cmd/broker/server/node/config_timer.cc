#include "cmd/broker/server/node/config_timer.h"

#include <utility>

#include "cmd/broker/api/topics/image_watch.h"

namespace server {

void schedule_or_on_config_change(const api::Services& services, wire::DurationMs delay_ms,
                                  wire::Callback<void()> action) {
  const auto& configs = services.image->configs();
  services.image_watch->wait(
      nullptr,
      [id = services.node_id, own = configs.broker(services.node_id),
       of_all = configs.cluster_default()](const cluster::metadata::MetadataImage& image) {
        return image.configs().broker(id) != own || image.configs().cluster_default() != of_all;
      },
      delay_ms,
      [&timers = *services.timers, action = std::move(action)](bool changed) mutable {
        if (!changed) return action();
        // On a turn of its own, because an image is being published.
        timers.schedule(0, std::move(action));
      });
}

}  // namespace server
