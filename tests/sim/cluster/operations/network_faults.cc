// Messages are lost, late, doubled and out of order, and links between nodes are cut.
#include <algorithm>

#include "sim/cluster/operations/kinds.h"

namespace sim {
namespace {

class NetworkFaults final : public Operation {
 public:
  using Operation::Operation;

  void begin() override {
    const auto maybe = [this](uint64_t most) {
      return random_.chance(50) ? random_.below(most + 1) : 0;
    };
    SimNetwork::Odds odds;
    odds.drop_percent = maybe(15);
    odds.duplicate_percent = maybe(10);
    odds.delay_ms = 2 + maybe(40);
    odds.late_percent = maybe(8);
    world_.network.set(odds);
    if (random_.chance(60)) Operation::begin();
  }

  void act() override {
    world_.network.heal();
    const wire::NodeId isolated = any_member().address();
    const wire::NodeId other_end = any_member().address();
    const uint64_t kind = random_.below(5);
    for (const SimNode* from : world_.members) {
      for (const SimNode* to : world_.members) {
        const wire::NodeId a = from->address();
        const wire::NodeId b = to->address();
        const bool is_cut = (kind == 0 && (a == isolated) != (b == isolated)) ||  // one alone
                            (kind == 1 && a == isolated) ||                       // one unheard
                            (kind == 2 && random_.chance(30)) ||
                            (kind == 3 && std::minmax(a, b) == std::minmax(isolated, other_end));
        if (a != b && is_cut) world_.network.cut(a, b);
      }
    }
    if (world_.network.cuts() > 0) ++cuts_;
    world_.trace("{} links are cut", world_.network.cuts());
  }

  void heal() override {
    world_.network.heal();
    world_.network.set({});
  }

 private:
  uint64_t& cuts_ = counter("cut links");
};

}  // namespace

std::unique_ptr<Operation> make_network_faults(const OperationContext& context) {
  return std::make_unique<NetworkFaults>(context);
}

}  // namespace sim
