// Makes the quorum dynamic (KIP-853). Voters are removed and added, and a controller's disk is replaced
// and formatted with --no-initial-controllers.
#include <algorithm>
#include <utility>

#include "cluster/raft/driver.h"
#include "sim/cluster/operations/kinds.h"
#include "wire/api/add_raft_voter.h"
#include "wire/api/remove_raft_voter.h"

namespace sim {
namespace {

class VoterChange final : public Operation {
 public:
  using Operation::Operation;

  void configure() override {
    world_.has_dynamic_quorum = true;
    for (SimNode* node : world_.members) {
      if (!node->is_controller()) continue;
      controllers_.push_back(node);
      all_servers_ += (all_servers_.empty() ? "" : ",") + server_of(*node);
    }
    for (const auto& node : world_.nodes) node->properties()[kServers] = all_servers_;
    if (random_.chance(30)) return format(*controllers_.front(), SimNode::Format::kStandalone);
    for (SimNode* node : controllers_) format(*node, SimNode::Format::kInitialControllers);
  }

  void act() override {
    SimNode* const leader = active_controller(world_);
    if (leader == nullptr || is_waiting_) return;
    SimNode& node = *random_.pick(controllers_);
    if (!is_voter(*leader, node)) return bring_back(*leader, node);
    const size_t voters = leader->services().quorum.raft->voters().size();
    if (voters < 2 || !is_steady(*leader)) return;
    if (voters >= 3 && random_.chance(50)) return replace_disk(node);
    remove(*leader, node.id());
  }

  std::string repair() override {
    SimNode* const leader = active_controller(world_);
    if (leader == nullptr) return "there is no active controller";
    for (SimNode* node : controllers_) {
      if (is_voter(*leader, *node)) continue;
      if (!is_waiting_) bring_back(*leader, *node);
      return fmt::format("node {} cannot be added to the voters", node->id());
    }
    return {};
  }

 private:
  static constexpr char kServers[] = "controller.quorum.bootstrap.servers";

  static std::string server_of(const SimNode& node) {
    return fmt::format("{}:{}", node.advertised_host(), SimNode::kControllerPort);
  }

  bool is_voter(SimNode& leader, SimNode& node) {
    const SimDisks::Inspection inspection(disks_);
    return leader.services().quorum.raft->voters().is_voter(
        {node.id(), node.metadata_directory_id()});
  }

  // All know the same voters, and each voter still has its disk: the quorum can do without one.
  bool is_steady(SimNode& leader) {
    const cluster::raft::Driver& raft = *leader.services().quorum.raft;
    return std::ranges::all_of(controllers_, [&](SimNode* node) {
      const cluster::raft::Driver* const other =
          node->is_up() ? node->services().quorum.raft : nullptr;
      return other != nullptr && other->voters() == raft.voters() &&
             other->end_offset() == raft.high_watermark() &&
             (raft.voters().find(node->id()) == nullptr || is_voter(leader, *node));
    });
  }

  void format(SimNode& node, SimNode::Format how) {
    if (const wire::Status formatted = node.format(how); !formatted.ok())
      world_.history.fail("node {} cannot be formatted: {}", node.id(), formatted.error().detail);
  }

  void replace_disk(SimNode& node) {
    if (!may_lose_disk(node)) return;
    ++replacements_;
    supervisor_.stop(node, SimNode::Stop::kNewDisk);
    // As on the node that the quorum began with. It must wait until the operator corrects that.
    if (random_.chance(40)) {
      node.properties()[kServers] = server_of(node);
      after(1'500, [this, &node] {
        node.properties()[kServers] = all_servers_;
        supervisor_.restart(node);
      });
    }
    format(node, SimNode::Format::kPlain);
    supervisor_.start_within(node, 500);
  }

  // The voter with the old disk goes first.
  void bring_back(SimNode& leader, SimNode& node) {
    if (leader.services().quorum.raft->voters().find(node.id()) != nullptr)
      return remove(leader, node.id());
    world_.trace("node {} is added to the voters", node.id());
    const SimDisks::Inspection inspection(disks_);
    wire::AddRaftVoterRequest request;
    request.timeout_ms = 800;
    request.voter_id = node.id();
    request.voter_directory_id = node.metadata_directory_id();
    request.listeners.push_back({"CONTROLLER", node.advertised_host(), SimNode::kControllerPort});
    send<wire::AddRaftVoterResponse>(leader, std::move(request), additions_);
  }

  void remove(SimNode& leader, wire::NodeId voter) {
    world_.trace("node {} is removed from the voters", voter);
    wire::RemoveRaftVoterRequest request;
    request.voter_id = voter;
    request.voter_directory_id =
        leader.services().quorum.raft->voters().find(voter)->key.directory_id;
    send<wire::RemoveRaftVoterResponse>(leader, std::move(request), removals_);
  }

  template <typename Response, typename Request>
  void send(SimNode& leader, Request request, uint64_t& count) {
    is_waiting_ = true;
    request.cluster_id = leader.services().cluster_id;
    call<Response>(leader.id(), std::move(request),
                   [this, &count](std::optional<Response> response) {
                     is_waiting_ = false;
                     world_.trace(
                         "the voters change: {}",
                         response ? wire::error_name(response->error_code) : "no response");
                     if (response && response->error_code == wire::ErrorCode::kNone) ++count;
                   },
                   {.listener = api::ListenerKind::kController});
  }

  std::vector<SimNode*> controllers_;
  std::string all_servers_;
  bool is_waiting_ = false;
  uint64_t& additions_ = counter("add a voter");
  uint64_t& removals_ = counter("remove a voter");
  uint64_t& replacements_ = counter("format a voter again");
};

}  // namespace

std::unique_ptr<Operation> make_voter_change(const OperationContext& context) {
  return std::make_unique<VoterChange>(context);
}

}  // namespace sim
