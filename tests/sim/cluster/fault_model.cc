#include "sim/cluster/fault_model.h"

#include <algorithm>

#include "sim/cluster/health.h"
#include "sim/cluster/sim_node.h"
#include "sim/cluster/world.h"
#include "wire/base/text.h"

namespace sim {

FaultModel::FaultModel(SimWorld& world)
    : world_(world),
      later_damages_(world.coverage.situation("damage follows damage that has healed")),
      early_ends_(world.coverage.situation("a run is outside the model, and ends early")) {}

bool FaultModel::is_inside() const {
  return world_.settings.is_protected() && departures_.empty();
}

void FaultModel::end_run(const std::string& what) {
  if (is_inside() || world_.history.is_over()) return world_.history.fail("{}", what);
  world_.trace("--- the run ends outside the model: {}", what);
  ++early_ends_;
  world_.history.abandon();
}

void FaultModel::count_run() {
  world_.coverage.situation(kRunInside) = is_inside() ? 1 : 0;
  world_.coverage.situation(kDamageInside) = is_inside() && has_had_damage_ ? 1 : 0;
  if (is_inside() && has_stopped_) ++world_.coverage.situation(kStopInside);
}

void FaultModel::begin_damage(wire::NodeId node, const std::string& topic) {
  if (has_damage_beside(node)) {
    world_.trace("--- node {} is the second one with damage", node);
    leave(Departure::kSecondDamage);
  }
  if (!has_damage() && has_had_damage_) ++later_damages_;
  has_had_damage_ = true;
  if (damages_.emplace(node, topic).second && topic == kAllTopics) await_whole(node);
}

void FaultModel::await_whole(wire::NodeId node) {
  world_.scheduler.after(100, [this, node] {
    has_whole_replicas(world_, *world_.node(node)) ? end_damage(node, kAllTopics)
                                                   : await_whole(node);
  });
}

bool FaultModel::explains_mark(wire::NodeId node, const std::string& topic) {
  if (is_damaged(node, topic) || is_damaged(node, kAllTopics)) return true;
  if (faulty_.contains(node)) begin_damage(node, kAllTopics);
  return faulty_.contains(node);
}

void FaultModel::end_damage(wire::NodeId node, const std::string& topic) {
  if (node == cut_node_) cut_node_ = wire::kNoNode;
  if (damages_.erase({node, topic}) > 0) world_.trace("node {} is whole again", node);
}

bool FaultModel::has_damage_beside(wire::NodeId node) const {
  return std::ranges::any_of(damages_, [node](const auto& each) { return each.first != node; });
}

bool FaultModel::has_damaged_segments() const {
  return std::ranges::any_of(damages_, [](const auto& each) { return each.second != kAllTopics; });
}

bool FaultModel::is_damaged(wire::NodeId node, const std::string& topic) const {
  return has_damage() && damages_.contains({node, topic});
}

void FaultModel::allow_loss(const CommittedLog& log) {
  // The other departures explain no loss of this kind.
  if (!world_.settings.is_protected() || has_left(Departure::kSecondDamage))
    may_lose_.insert(log.name());
}

void FaultModel::on_loss(const CommittedLog& log, const std::string& what) {
  const std::string message = log.name() + ": " + what;
  may_lose_.contains(log.name()) ? end_run(message) : world_.history.fail("{}", message);
}

void FaultModel::on_loss_warning(std::string_view line) {
  // In a calm run one process at a time is killed, and no machine stops.
  if ((!is_inside() && !world_.settings.one_by_one) || has_stopped_) return;
  const std::string_view elections = line.substr(line.rfind(": ") + 2);
  for (const std::string& election : wire::split(elections, ", ")) {
    if (can_controller_rule_out_loss(election.substr(0, election.find(' '))))
      return world_.history.fail("a false alarm: {}", line);
  }
}

bool FaultModel::can_controller_rule_out_loss(const std::string& name) const {
  if (has_restored_controller_ || has_been_in_other_directory(name)) return false;
  SimNode* const controller = active_controller(world_);
  if (controller == nullptr) return true;
  const size_t dash = name.rfind('-');
  const auto topic = controller->services().image->topic(name.substr(0, dash));
  const auto* const partition =
      topic == nullptr ? nullptr : topic->partition(std::stoi(name.substr(dash + 1)));
  // One replica has committed alone until the others were added.
  return partition == nullptr || partition->replicas.size() > partition->adding_replicas.size() + 1;
}

bool FaultModel::has_error_line(const CommittedLog& log, std::string_view text) const {
  return std::ranges::any_of(error_lines_, [&](const std::string& line) {
    return line.find(log.name()) != std::string::npos && line.find(text) != std::string::npos;
  });
}

}  // namespace sim
