// The database of the coordinators is damaged while their broker runs, or deleted while it is down.
// It is only a copy of the logs, so clients must get the same responses.
#include "sim/cluster/operations/kinds.h"

namespace sim {
namespace {

class StateDamage final : public Operation {
 public:
  using Operation::Operation;

  void act() override {
    SimNode& node = any_member();
    if (!node.is_broker()) return;
    world_.trace("node {} loses the database of its coordinators", node.id());
    if (node.is_up()) {
      ++damages_;
      node.store().damage(/*failing_calls=*/random_.below(4));
    } else {
      ++deletions_;
      node.store().wipe();
    }
  }

 private:
  uint64_t& damages_ = counter("damage the database of the coordinators");
  uint64_t& deletions_ = counter("delete the database of the coordinators");
};

}  // namespace

std::unique_ptr<Operation> make_state_damage(const OperationContext& context) {
  return std::make_unique<StateDamage>(context);
}

}  // namespace sim
