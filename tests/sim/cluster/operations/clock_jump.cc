// The wall clock of a node jumps by up to ten minutes. A broker goes on leading with it.
#include "sim/cluster/operations/kinds.h"

namespace sim {
namespace {

class ClockJump final : public Operation {
 public:
  using Operation::Operation;

  void act() override {
    SimNode& node = any_member();
    const wire::DurationMs by = random_.up_to(1'200'000) - 600'000;
    ++jumps_;
    world_.trace("the clock of node {} jumps by {} ms", node.id(), by);
    if (node.is_broker()) world_.model.leave(FaultModel::Departure::kLeaderClock);
    node.jump_clock(by);
  }

 private:
  uint64_t& jumps_ = counter("set a clock");
};

}  // namespace

std::unique_ptr<Operation> make_clock_jump(const OperationContext& context) {
  return std::make_unique<ClockJump>(context);
}

}  // namespace sim
