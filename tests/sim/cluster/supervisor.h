// Starts and stops the processes, as systemd would: one that exits is started again. An exit with an
// error is a failure of the run, unless an operation has given the process a reason.
#pragma once

#include <cstdint>
#include <map>

#include "sim/cluster/node_check.h"
#include "sim/cluster/sim_disks.h"
#include "sim/cluster/sim_node.h"
#include "sim/cluster/world.h"

namespace sim {

class Supervisor {
 public:
  // REQUIRES: all outlive this.
  Supervisor(SimWorld& world, SimDisks& disks, NodeCheck& check)
      : world_(world), disks_(disks), check_(check) {}

  // Before the first start of the node.
  void adopt(SimNode& node);

  // Does nothing if the node is up or held.
  void start(SimNode& node);
  void start_within(SimNode& node, uint64_t most_ms);
  // Does not start it again.
  void stop(SimNode& node, SimNode::Stop how);
  // Kills the process, and starts it again soon.
  void restart(SimNode& node);
  // The node stays down once it is down, until each hold() has its release().
  void hold(const SimNode& node) { processes_[node.address()].holds += 1; }
  void release(SimNode& node);

  // The present process may exit with an error.
  void allow_exit(const SimNode& node);
  // Later ones may exit at a failed sync: the kernel tells whoever syncs each file next.
  // Not so in their recovery, which must get past the errors of an earlier process.
  void note_failed_write_back(const SimNode& node);
  bool has_failed_write_back(const SimNode& node);
  // So may all processes of the node.
  void allow_exits(const SimNode& node, bool allowed);

  // The node, which is down, has lost a disk, or records of any topic.
  void note_data_loss(const SimNode& node);
  // A node has damaged segments, or has lost a disk and the controller has not heard of it.
  bool hides_data_loss();
  // Protected partitions survive any crash. Of others, each replica leaves the in-sync replicas as
  // it comes back, and a damaged one may be the last of them. Then Kafka loses records, too.
  bool may_crash() { return world_.settings.is_protected() || !hides_data_loss(); }

 private:
  struct Process {
    int holds = 0;
    bool may_always_exit = false;
    uint64_t may_exit = 0;  // an incarnation
    bool has_failed_write_back = false;
    bool has_lost_data = false;
  };

  void on_exit(SimNode& node, const wire::Error* why);

  SimWorld& world_;
  SimDisks& disks_;
  NodeCheck& check_;
  std::map<wire::NodeId, Process> processes_;
  uint64_t& crashes_beside_damage_ =
      world_.coverage.situation("a broker crashes while another has damage");
};

}  // namespace sim
