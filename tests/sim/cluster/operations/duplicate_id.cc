// A step of a calm run: a new broker is started with the node.id of one that runs, and the active
// controller is restarted meanwhile. The broker that runs must keep its id.
#include <utility>

#include "sim/cluster/operations/kinds.h"

namespace sim {
namespace {

class DuplicateId final : public Operation {
 public:
  using Operation::Operation;

  void configure() override {
    for (SimNode* node : world_.members) {
      if (node->is_broker()) original_ = node;
    }
    world_.nodes.push_back(std::make_unique<SimNode>(world_, original_->id(),
                                                     /*is_controller=*/false,
                                                     /*is_broker=*/true));
    duplicate_ = world_.nodes.back().get();
    supervisor_.adopt(*duplicate_);
    supervisor_.allow_exits(*duplicate_, true);
    supervisor_.hold(*duplicate_);
  }

  void act() override {
    if (active_controller(world_) == original_) return;
    ++duplicates_;
    is_busy_ = true;
    world_.trace("machine {} starts with the id of node {}", duplicate_->address(),
                 original_->id());
    epoch_ = original_->services().image->broker(original_->id())->epoch;
    supervisor_.release(*duplicate_);
    after(random_.up_to(500), [this] { restart_controller(); });
    after(kDurationMs, [this] { heal(); });
  }
  bool is_busy() const override { return is_busy_; }

  void heal() override {
    if (!std::exchange(is_busy_, false)) return;
    supervisor_.hold(*duplicate_);
    supervisor_.stop(*duplicate_, SimNode::Stop::kKill);
    for (SimNode* node : world_.members) {
      const auto* const broker =
          node->is_up() ? node->services().image->broker(original_->id()) : nullptr;
      if (broker != nullptr && broker->epoch > epoch_)
        world_.history.fail("another process has taken the id of node {}, which runs",
                            original_->id());
    }
  }

 private:
  static constexpr wire::DurationMs kDurationMs = 2'000;

  void restart_controller() {
    SimNode* const controller = active_controller(world_);
    if (controller == nullptr || controller == original_) return;
    random_.chance(50) ? supervisor_.restart(*controller) : controller->shut_down();
  }

  SimNode* original_ = nullptr;
  SimNode* duplicate_ = nullptr;
  int64_t epoch_ = -1;
  bool is_busy_ = false;
  uint64_t& duplicates_ = counter("start a second process with the id of a broker");
};

}  // namespace

std::unique_ptr<Operation> make_duplicate_id(const OperationContext& context) {
  return std::make_unique<DuplicateId>(context);
}

}  // namespace sim
