// A broker crashes, or all nodes do, and crashes again at one of the first changes of its log directories:
// while it loads its logs, or before it has written its new epoch.
#include "cmd/broker/server/node/node.h"
#include "sim/cluster/operations/kinds.h"

namespace sim {
namespace {

class CrashInStart final : public Operation {
 public:
  using Operation::Operation;

  void act() override {
    if (!supervisor_.may_crash()) return;
    const SimNode* const only = random_.chance(40) ? nullptr : &any_member();
    const SimNode::Stop how = crash();
    for (SimNode* node : world_.members) {
      if (!node->is_up() || (only != nullptr && node != only)) continue;
      supervisor_.stop(*node, how);
      supervisor_.start_within(*node, 300);
      if (!node->is_broker()) continue;
      disks_.interrupt_start(*node, 1 + random_.up_to(random_.chance(50) ? 8 : 60),
                             [this, node] { crash_again(*node); });
    }
  }

  void heal() override {
    for (const SimNode* node : world_.members) disks_.interrupt_start(*node, 0, nullptr);
  }

 private:
  // The process is on the stack, so only its disk stops now.
  void crash_again(SimNode& node) {
    if (!supervisor_.may_crash()) return;
    ++(node.node().state() == server::Node::State::kLoadingLogs ? in_load_ : after_load_);
    supervisor_.allow_exit(node);
    node.files().stop();
    world_.scheduler.after(0, [this, &node] {
      supervisor_.stop(node, crash());
      supervisor_.start_within(node, 300);
    });
  }

  uint64_t& in_load_ = counter("crash a broker while it loads its logs");
  uint64_t& after_load_ = counter("crash a broker just after it has loaded its logs");
};

}  // namespace

std::unique_ptr<Operation> make_crash_in_start(const OperationContext& context) {
  return std::make_unique<CrashInStart>(context);
}

}  // namespace sim
