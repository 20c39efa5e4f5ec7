// A coordinator's broker fails, and stays down when all else heals. The next coordinator must load its
// groups, even if too few replicas are in sync for commits.
#include <algorithm>
#include <utility>

#include "cluster/coordinator/partition_hash.h"
#include "cluster/groups/group_coordinator.h"
#include "cluster/replica/replica_set.h"
#include "sim/cluster/operations/kinds.h"
#include "wire/api/offset_fetch.h"

namespace sim {
namespace {

class BrokerOutage final : public Operation {
 public:
  using Operation::Operation;

  void begin() override {}
  void heal() override { act(); }

  void act() override {
    const auto image = metadata();
    if (image == nullptr || world_.has_lasting_fault || supervisor_.hides_data_loss()) return;
    SimNode* const broker =
        world_.node(coordinator_of(*image, cluster::groups::kOffsetsTopic, kGroup));
    if (broker == nullptr) return;
    // The quorum must survive.
    if (broker->is_controller() && (world_.settings.controllers < 3 || world_.has_dynamic_quorum))
      return;
    world_.has_lasting_fault = true;
    ++outages_;
    down_ = broker;
    supervisor_.hold(*broker);
    supervisor_.stop(*broker, SimNode::Stop::kKill);
  }

  std::string why_not_coping() override {
    if (down_ == nullptr || has_loaded_) return {};
    SimNode* const controller = active_controller(world_);
    if (controller == nullptr) return "there is no active controller";
    const auto topic = controller->services().image->topic(cluster::groups::kOffsetsTopic);
    const auto count = static_cast<int32_t>(topic->partitions.size());
    const wire::NodeId next =
        topic->partition(cluster::coordinator::partition_for_key(kGroup, count))->leader;
    if (next == wire::kNoNode || awaits_absent_broker(*world_.node(next))) return {};
    wire::OffsetFetchRequest request;
    request.groups.emplace_back().group_id = kGroup;
    call<wire::OffsetFetchResponse>(
        next, std::move(request),
        [this](auto response) {
          if (response && response->groups.at(0).error_code == wire::ErrorCode::kNone)
            has_loaded_ = true;
        },
        {.version = 9});
    return fmt::format("node {} does not serve committed offsets while node {} is down", next,
                       down_->id());
  }

  std::string repair() override {
    if (down_ != nullptr) supervisor_.release(*std::exchange(down_, nullptr));
    return {};
  }

 private:
  static constexpr char kGroup[] = "outage";

  // It has crashed, and only the absent broker can confirm the end of its log.
  bool awaits_absent_broker(SimNode& leader) const {
    if (!world_.settings.is_protected() || !leader.is_running()) return false;
    return std::ranges::any_of(
        leader.services().records.replicas->reports(), [this](const auto& report) {
          return report.partition->name().topic == cluster::groups::kOffsetsTopic &&
                 std::ranges::count(report.awaited, down_->id()) > 0;
        });
  }

  SimNode* down_ = nullptr;
  bool has_loaded_ = false;
  uint64_t& outages_ = counter("leave a broker down");
};

}  // namespace

std::unique_ptr<Operation> make_broker_outage(const OperationContext& context) {
  return std::make_unique<BrokerOutage>(context);
}

}  // namespace sim
