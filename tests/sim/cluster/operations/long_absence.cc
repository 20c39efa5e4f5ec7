// While one broker has damage, others crash and stay away, sometimes for over a minute. They may have the
// only whole copies, so no timeout may give them up.
#include "sim/cluster/operations/kinds.h"

namespace sim {
namespace {

class LongAbsence final : public Operation {
 public:
  using Operation::Operation;

  // The quorum may be away, too.
  void configure() override {
    for (SimNode* node : world_.members)
      node->properties()["initial.broker.registration.timeout.ms"] = "600000";
  }

  void act() override {
    if (absent_ > 0 || !world_.model.has_damage() || !world_.settings.is_protected()) return;
    for (SimNode* node : world_.members) {
      if (!node->is_broker() || !world_.model.has_damage_beside(node->id())) continue;
      if (random_.chance(60)) keep_away(*node);
    }
  }

  bool is_busy() const override { return absent_ > 0; }

 private:
  void keep_away(SimNode& node) {
    const bool is_very_long = random_.chance(5);
    const wire::DurationMs duration_ms = is_very_long ? 65'000 : 2'000 + random_.up_to(10'000);
    ++(is_very_long ? minutes_ : seconds_);
    ++absent_;
    world_.trace("node {} stays away for {} ms", node.id(), duration_ms);
    supervisor_.hold(node);
    supervisor_.stop(node, crash());
    after(duration_ms, [this, &node] {
      --absent_;
      supervisor_.release(node);
    });
  }

  int absent_ = 0;
  uint64_t& seconds_ = counter("keep a broker away for seconds while another has damage");
  uint64_t& minutes_ = counter("keep a broker away for a minute while another has damage");
};

}  // namespace

std::unique_ptr<Operation> make_long_absence(const OperationContext& context) {
  return std::make_unique<LongAbsence>(context);
}

}  // namespace sim
