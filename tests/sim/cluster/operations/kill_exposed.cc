// Kills a node at its worst moment (SimWorld::exposed). A new leader that ends shows what its followers
// did when it was elected, or whom it has taken for in sync; a voter, whether it remembers its vote.
#include "sim/cluster/operations/kinds.h"

namespace sim {
namespace {

class KillExposed final : public Operation {
 public:
  using Operation::Operation;

  void begin() override {
    if (world_.is_healed) return;
    if (random_.chance(percent_)) act();
    world_.exposed = wire::kNoNode;
    after(20, [this] { begin(); });
  }

  void act() override {
    SimNode* const node = world_.node(world_.exposed);
    if (node == nullptr) return;
    after(random_.up_to(60), [this, node] {
      if (world_.is_healed || !node->is_up() || !supervisor_.may_crash()) return;
      ++kills_;
      supervisor_.stop(*node, crash());
      supervisor_.start_within(*node, 150);
    });
  }

 private:
  uint64_t& kills_ = counter("kill a node that has just voted or begun to lead");
};

}  // namespace

std::unique_ptr<Operation> make_kill_exposed(const OperationContext& context) {
  return std::make_unique<KillExposed>(context);
}

}  // namespace sim
