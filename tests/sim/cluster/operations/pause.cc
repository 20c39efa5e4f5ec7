// SIGSTOP, and SIGCONT up to three seconds later.
#include "sim/cluster/operations/kinds.h"

namespace sim {
namespace {

class Pause final : public Operation {
 public:
  using Operation::Operation;

  void act() override {
    SimNode& node = any_member();
    if (!node.is_up()) return;
    ++pauses_;
    world_.trace("node {} is paused", node.id());
    node.pause();
    after(50 + random_.up_to(3'000), [this, &node] {
      world_.trace("node {} goes on", node.id());
      node.resume();
    });
  }

  void heal() override {
    for (SimNode* node : world_.members) node->resume();
  }

 private:
  uint64_t& pauses_ = counter("pause a process");
};

}  // namespace

std::unique_ptr<Operation> make_pause(const OperationContext& context) {
  return std::make_unique<Pause>(context);
}

}  // namespace sim
