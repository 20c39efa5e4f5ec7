// The wall clock of a broker is wrong by minutes or by weeks, for as long as the broker leads nothing.
#include <algorithm>
#include <utility>

#include "cluster/replica/replica_set.h"
#include "sim/cluster/operations/kinds.h"

namespace sim {
namespace {

class FollowerClock final : public Operation {
 public:
  using Operation::Operation;

  void configure() override {
    world_.on_elected = [this](wire::NodeId id) {
      if (wrong_ != nullptr && wrong_->id() == id) correct();
    };
  }

  void act() override {
    SimNode* const broker = running_broker();
    if (wrong_ != nullptr || broker == nullptr) return;
    if (is_elected(*broker)) {
      // It comes back as a follower.
      if (world_.settings.replication_factor() > 1 && random_.chance(15)) broker->shut_down();
      return;
    }
    constexpr wire::DurationMs kErrors[] = {600'000, wire::DurationMs{30} * 86'400'000};
    error_ms_ = random_.pick(kErrors);
    if (random_.chance(30)) error_ms_ = -error_ms_;
    ++errors_;
    world_.trace("the clock of node {}, which does not lead, jumps by {} ms", broker->id(),
                 error_ms_);
    wrong_ = broker;
    broker->jump_clock(error_ms_);
  }

 private:
  static bool is_elected(SimNode& broker) {
    return std::ranges::any_of(broker.services().records.replicas->all(),
                               [&](const auto& each) { return each->leader() == broker.id(); });
  }

  void correct() {
    world_.trace("the clock of node {} is right again", wrong_->id());
    std::exchange(wrong_, nullptr)->jump_clock(-error_ms_);
  }

  SimNode* wrong_ = nullptr;
  wire::DurationMs error_ms_ = 0;
  uint64_t& errors_ = counter("set the clock of a broker that does not lead");
};

}  // namespace

std::unique_ptr<Operation> make_follower_clock(const OperationContext& context) {
  return std::make_unique<FollowerClock>(context);
}

}  // namespace sim
