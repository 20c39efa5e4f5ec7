// A step of a calm run: a process is killed or paused. As soon as it is back the next one is killed,
// though the replicas of the first may still lack what they have missed.
#include <algorithm>

#include "sim/cluster/operations/kinds.h"

namespace sim {
namespace {

class RollingKill final : public Operation {
 public:
  using Operation::Operation;

  void act() override {
    is_busy_ = true;
    ++steps_;
    stop(/*is_second=*/false);
  }
  bool is_busy() const override { return is_busy_; }

 private:
  void stop(bool is_second) {
    SimNode& victim = any_member();
    wire::DurationMs down_ms = 10 + random_.up_to(1'000);
    if (!is_second && random_.chance(25)) {
      down_ms += world_.settings.session_timeout_ms;
      world_.trace("node {} is paused", victim.id());
      victim.pause();
    } else {
      const bool loses_disk =
          random_.chance(30) && !victim.is_controller() && may_lose_disk(victim);
      supervisor_.stop(victim, loses_disk ? SimNode::Stop::kNewDisk : SimNode::Stop::kKill);
    }
    after(down_ms, [this, &victim, is_second] {
      if (victim.is_paused()) world_.resumed_at_ms = world_.scheduler.now();
      victim.resume();
      supervisor_.start(victim);
      is_busy_ = !is_second;
      if (!is_second) after(50, [this] { stop_second(); });
    });
  }

  void stop_second() {
    if (world_.is_healed) return;
    const auto is_serving = [](const SimNode* node) {
      return node->is_broker() ? node->is_running() : node->is_up();
    };
    if (std::ranges::all_of(world_.members, is_serving)) return stop(/*is_second=*/true);
    after(50, [this] { stop_second(); });
  }

  bool is_busy_ = false;
  uint64_t& steps_ = counter("kill two processes, one after the other");
};

}  // namespace

std::unique_ptr<Operation> make_rolling_kill(const OperationContext& context) {
  return std::make_unique<RollingKill>(context);
}

}  // namespace sim
