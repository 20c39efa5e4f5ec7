#include "cluster/membership/controller_channel.h"

namespace cluster {

void ControllerChannel::schedule(wire::DurationMs delay_ms, wire::Callback<void()> action) {
  timers_.cancel(timer_);
  timer_ = timers_.schedule(delay_ms, [this, action = std::move(action)]() mutable {
    timer_ = kNoTimer;
    action();
  });
}

void ControllerChannel::exchange(wire::NodeId controller, PeerRequest request,
                                 wire::Callback<void(const wire::Result<PeerResponse>&)> done) {
  is_in_flight_ = true;
  transport_.send(controller_peer(controller), std::move(request),
                  [this, alive = std::weak_ptr<bool>(alive_),
                   done = std::move(done)](wire::Result<PeerResponse> result) mutable {
                    if (alive.expired()) return;
                    is_in_flight_ = false;
                    done(result);
                  });
}

}  // namespace cluster
