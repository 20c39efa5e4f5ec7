// A disk fails reads of segments for a while. The broker must log the error.
#include <algorithm>
#include <span>
#include <string>

#include "sim/cluster/operations/kinds.h"

namespace sim {
namespace {

class ReadErrors final : public Operation {
 public:
  using Operation::Operation;

  void act() override {
    SimNode* const broker = running_broker();
    if (broker == nullptr || !may_fail_disk(*broker)) return;
    const std::string directory = random_.pick(disks_.log_directories());
    const wire::DurationMs duration_ms = 200 + random_.up_to(1'500);
    world_.trace("{} of node {} fails reads for {} ms", directory, broker->id(), duration_ms);
    world_.model.note_disk_fault(broker->id());
    supervisor_.allow_exit(*broker);
    broker->files().evict_all();
    disks_.add(*broker, {.kind = DiskFault::Kind::kUnreadable,
                         .directory = directory,
                         .until_ms = world_.scheduler.now() + duration_ms,
                         .spares_metadata_log = true});
    // The first attempts of a fetch may fail without a word, so the last reads do not count.
    after(duration_ms - kLogDelayMs, [this, broker, incarnation = broker->incarnation(),
                                      before = disks_.failed_reads(*broker).size()] {
      const auto partitions = std::span(disks_.failed_reads(*broker)).subspan(before);
      if (partitions.size() < kReadsMin) return;
      ++failures_;
      // A broker logs one failed read of a partition in a minute, and that may have been damage.
      const bool is_logged = std::ranges::all_of(partitions, [&](const std::string& partition) {
        return log_.has_logged_failed_read(*broker, partition);
      });
      after(2 * kLogDelayMs, [this, broker, incarnation, is_logged] {
        if (!is_logged) check_log(*broker, incarnation);
      });
    });
  }

 private:
  static constexpr wire::DurationMs kLogDelayMs = 100;
  static constexpr uint64_t kReadsMin = 3;

  void check_log(const SimNode& broker, uint64_t incarnation) {
    if (logged_ == 0 && broker.is_running() && !broker.is_paused() &&
        broker.incarnation() == incarnation)
      world_.history.fail("node {} does not log that it cannot read", broker.id());
  }

  const uint64_t& logged_ = log_.mentions(kUnreadableSector);
  uint64_t& failures_ = counter("fail reads of a disk");
};

}  // namespace

std::unique_ptr<Operation> make_read_errors(const OperationContext& context) {
  return std::make_unique<ReadErrors>(context);
}

}  // namespace sim
