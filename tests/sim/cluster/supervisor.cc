#include "sim/cluster/supervisor.h"

namespace sim {

void Supervisor::adopt(SimNode& node) {
  disks_.configure(node);
  node.on_exit = [this](SimNode& ended, const wire::Error* why) { on_exit(ended, why); };
}

void Supervisor::start(SimNode& node) {
  if (node.is_up() || processes_[node.address()].holds > 0) return;
  disks_.attach(node);
  node.start();
}

void Supervisor::start_within(SimNode& node, uint64_t most_ms) {
  world_.scheduler.after(10 + world_.streams.of("supervisor", node.address()).up_to(most_ms),
                         [this, &node] { start(node); });
}

void Supervisor::stop(SimNode& node, SimNode::Stop how) {
  if (!node.is_up()) return;
  if (node.is_broker() && world_.model.has_damage_beside(node.id())) ++crashes_beside_damage_;
  node.stop(how);
  if (how == SimNode::Stop::kNewDisk) note_data_loss(node);
}

void Supervisor::restart(SimNode& node) {
  stop(node, SimNode::Stop::kKill);
  start_within(node, 150);
}

void Supervisor::release(SimNode& node) {
  processes_[node.address()].holds -= 1;
  start(node);
}

void Supervisor::allow_exit(const SimNode& node) {
  processes_[node.address()].may_exit = node.incarnation();
}

void Supervisor::note_failed_write_back(const SimNode& node) {
  processes_[node.address()].has_failed_write_back = true;
  world_.model.note_disk_fault(node.id());
}

bool Supervisor::has_failed_write_back(const SimNode& node) {
  return processes_[node.address()].has_failed_write_back;
}

void Supervisor::allow_exits(const SimNode& node, bool allowed) {
  processes_[node.address()].may_always_exit = allowed;
}

void Supervisor::note_data_loss(const SimNode& node) {
  check_.forget(node);
  if (!node.is_broker()) return;
  processes_[node.address()].has_lost_data = true;
  world_.model.begin_damage(node.id(), FaultModel::kAllTopics);
}

bool Supervisor::hides_data_loss() {
  bool hides = world_.model.has_damaged_segments();
  for (const SimNode* node : world_.members) {
    bool& has_lost_data = processes_[node->address()].has_lost_data;
    has_lost_data = has_lost_data && !node->is_running();
    hides = hides || has_lost_data;
  }
  return hides;
}

void Supervisor::on_exit(SimNode& node, const wire::Error* why) {
  const Process& process = processes_[node.address()];
  const bool is_told_of_write_back = why != nullptr && process.has_failed_write_back &&
                                     !node.has_exited_in_recovery() &&
                                     why->detail.find(": fdatasync ") != std::string::npos;
  if (why != nullptr && !process.may_always_exit && process.may_exit != node.incarnation() &&
      !is_told_of_write_back)
    world_.history.fail("node {} exits: {}", node.id(), why->detail);
  world_.scheduler.after(100 + world_.streams.of("supervisor", node.address()).up_to(400),
                         [this, &node] { start(node); });
}

}  // namespace sim
