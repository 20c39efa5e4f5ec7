// SIGTERM at any moment, also during a start, with or without a controlled shutdown. Monitoring may
// go on reading /metrics meanwhile.
#include "sim/cluster/operations/kinds.h"

namespace sim {
namespace {

class CleanStop final : public Operation {
 public:
  using Operation::Operation;

  void configure() override {
    if (!random_.chance(25)) return;
    for (SimNode* node : world_.members) node->properties()["controlled.shutdown.enable"] = "false";
  }

  void act() override {
    SimNode* node = random_.chance(30) ? active_controller(world_) : nullptr;
    if (node == nullptr) node = &any_member();
    if (node->is_up()) return stop(*node);
    supervisor_.start(*node);
    after(random_.up_to(100), [this, node] { stop(*node); });
  }

 private:
  static constexpr int kScrapesMax = 20;

  void stop(SimNode& node) {
    if (!node.is_up() || node.is_paused() || world_.is_healed) return;
    ++(node.is_broker() && !node.is_running() ? early_stops_ : stops_);
    if (random_.chance(25)) scrape(node, node.incarnation(), kScrapesMax);
    node.shut_down();
  }

  void scrape(SimNode& node, uint64_t incarnation, int left) {
    if (left == 0 || !node.is_up() || node.is_paused() || node.incarnation() != incarnation) return;
    ++scrapes_;
    node.scrape_metrics();
    after(1 + random_.up_to(10),
          [this, &node, incarnation, left] { scrape(node, incarnation, left - 1); });
  }

  uint64_t& stops_ = counter("stop a node cleanly");
  uint64_t& early_stops_ = counter("stop a broker that does not serve");
  uint64_t& scrapes_ = counter("read the metrics of a stopping node");
};

}  // namespace

std::unique_ptr<Operation> make_clean_stop(const OperationContext& context) {
  return std::make_unique<CleanStop>(context);
}

}  // namespace sim
