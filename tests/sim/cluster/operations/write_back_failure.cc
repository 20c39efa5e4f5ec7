// The kernel cannot write what it has in its page cache. As on Linux, reads still see it, and only the
// next sync fails. The process ends, and starts again before the machine loses power.
#include "sim/cluster/operations/kinds.h"

namespace sim {
namespace {

class WriteBackFailure final : public Operation {
 public:
  using Operation::Operation;

  void act() override {
    SimNode* const broker = running_broker();
    if (broker == nullptr || !world_.settings.syncs || !may_fail_disk(*broker)) return;
    world_.trace("the write-back of node {} fails", broker->id());
    ++failures_;
    supervisor_.allow_exit(*broker);
    supervisor_.note_failed_write_back(*broker);
    broker->files().fail_write_back();
    after(random_.up_to(50), [this, broker] {
      supervisor_.restart(*broker);
      after(400 + random_.up_to(1'500), [this, broker] { cut_power(*broker); });
    });
  }

 private:
  void cut_power(SimNode& broker) {
    if (world_.is_healed || !supervisor_.may_crash()) return;
    supervisor_.stop(broker, SimNode::Stop::kPowerCut);
    supervisor_.start_within(broker, 150);
  }

  uint64_t& failures_ = counter("fail the write-back of a machine");
};

}  // namespace

std::unique_ptr<Operation> make_write_back_failure(const OperationContext& context) {
  return std::make_unique<WriteBackFailure>(context);
}

}  // namespace sim
