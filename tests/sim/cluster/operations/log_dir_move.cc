// Replicas move between the log directories of their broker (KIP-113). A move back cancels the move.
// Most seeds throttle the moves, so that crashes, truncations and compactions happen meanwhile.
#include <utility>

#include "sim/cluster/operations/kinds.h"
#include "storage/log/log.h"
#include "wire/api/alter_replica_log_dirs.h"

namespace sim {
namespace {

class LogDirMove final : public Operation {
 public:
  using Operation::Operation;

  void configure() override {
    bytes_per_second_ = random_.chance(70) ? 20 + random_.up_to(1'000) : 0;
    for (SimNode* node : world_.members)
      node->properties()["alter.log.dirs.replication.quota.window.num"] =
          random_.chance(50) ? "2" : "4";
  }

  void act() override {
    const auto image = metadata();
    // Such a move cannot end without the controller, so it lasts until the log is truncated.
    const auto cut_off = random_.chance(70) ? world_.cut_off_leader : std::nullopt;
    const auto chosen = cut_off ? cut_off->partition : any_partition(image.get());
    if (!chosen || world_.settings.log_directories == 1) return;
    if (image == nullptr || image->topic(chosen->key.topic) == nullptr ||
        image->topic(chosen->key.topic)->partition(chosen->key.index) == nullptr)
      return;
    if (bytes_per_second_ > 0 && !image->configs().cluster_default().contains(kThrottle))
      alter_configs("", {{kThrottle, std::to_string(bytes_per_second_)}}, throttles_);
    const auto& partition = *image->topic(chosen->key.topic)->partition(chosen->key.index);
    const bool of_leader = partition.has_leader() && random_.chance(40);
    const wire::NodeId replica = of_leader ? partition.leader : random_.pick(partition.replicas);
    SimNode& broker = *world_.node(cut_off ? cut_off->node : replica);
    const storage::Log* const log = online_log(broker, chosen->key);
    const std::string source = log != nullptr ? log->directory().path() : std::string();
    const std::string target = random_.pick(disks_.log_directories());
    if (target == source) return;
    move(broker, *chosen, target, moves_);
    // Its log may have records then that no other replica has.
    after(random_.up_to(500), [this, &broker] { world_.exposed = broker.address(); });
    if (source.empty() || !random_.chance(30)) return;
    after(random_.up_to(random_.chance(60) ? 40 : 2'000), [this, &broker, chosen, source] {
      if (!world_.is_healed) move(broker, *chosen, source, cancellations_);
    });
  }

  std::string repair() override { return remove_configs({kThrottle}); }

 private:
  static constexpr char kThrottle[] = "replica.alter.log.dirs.io.max.bytes.per.second";

  void move(const SimNode& broker, const ChosenPartition& partition, const std::string& directory,
            uint64_t& count) {
    world_.trace("{} of node {} moves to {}", partition.name(), broker.id(), directory);
    wire::AlterReplicaLogDirsRequest request;
    request.dirs.push_back({directory, {{partition.topic, {partition.key.index}}}});
    call<wire::AlterReplicaLogDirsResponse>(
        broker.id(), std::move(request), [&count](auto response) {
          if (response &&
              response->results.at(0).partitions.at(0).error_code == wire::ErrorCode::kNone)
            ++count;
        });
  }

  int64_t bytes_per_second_ = 0;
  uint64_t& moves_ = counter("move a replica to another log directory");
  uint64_t& cancellations_ = counter("move a replica back to its log directory");
  uint64_t& throttles_ = counter("throttle moves between log directories");
};

}  // namespace

std::unique_ptr<Operation> make_log_dir_move(const OperationContext& context) {
  return std::make_unique<LogDirMove>(context);
}

}  // namespace sim
