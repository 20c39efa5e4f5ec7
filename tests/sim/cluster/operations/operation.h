// One kind of thing that an operator does to a cluster, or that goes wrong in it.
//
// A run calls, on the operations that its seed has turned on:
//
//   configure()        before the first node starts
//   begin(), act()     while the faults last
//   heal()             once; a failed disk or broker may stay
//   why_not_coping()   until all are content: the cluster must work around what has stayed
//   repair()           until all are content, and the cluster has converged
//   begin_finale()     after the last comparison of logs
//
// To add a kind, write a file like delete_records.cc, and add its row to kinds.cc.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/cluster/health.h"
#include "sim/cluster/log_watch.h"
#include "sim/cluster/node_check.h"
#include "sim/cluster/requester.h"
#include "sim/cluster/sim_disks.h"
#include "sim/cluster/supervisor.h"

namespace sim {

struct OperationContext {
  SimWorld& world;
  Supervisor& supervisor;
  SimDisks& disks;
  NodeCheck& check;
  LogWatch& log;
  RandomStream& random;
  int number = 0;
  // How often it acts: so many percent of the ticks of 100 ms.
  uint64_t percent = 0;
};

class Operation : public Requester {
 public:
  explicit Operation(const OperationContext& context);

  virtual void configure() {}
  // Calls act() at random until the cluster heals.
  virtual void begin();
  // May find that this is not the moment, and do nothing.
  virtual void act() = 0;
  // Of a step of a calm run: the next one waits. In other runs the coping phase waits.
  virtual bool is_busy() const { return false; }
  virtual void heal() {}
  // These two return what is still missing, or nothing.
  virtual std::string why_not_coping() { return {}; }
  virtual std::string repair() { return {}; }
  // True if it has done something after which Kafka promises only that nodes neither crash nor
  // flood their logs.
  virtual bool begin_finale() { return false; }

 protected:
  // Nothing: the config is removed.
  using ConfigChanges = std::map<std::string, std::optional<std::string>>;

  uint64_t& counter(const std::string& name) { return world_.coverage.operation(name); }
  SimNode& any_member() { return *random_.pick(world_.members); }
  // Null if no broker runs.
  SimNode* running_broker() const { return world_.node(any_broker()); }
  // Of any topic, mostly of the favourite.
  std::optional<ChosenPartition> any_partition(const cluster::metadata::MetadataImage* image);
  // The cluster is whole, and the node can lose a disk without the loss of a record.
  bool may_lose_disk(const SimNode& node);
  // In the fault model it is enough that no other disk has a fault. Other replicas may be down or lag.
  bool may_damage(const SimNode& node);
  // Whether a disk of the node may fail calls: damage elsewhere would make that a second fault.
  bool may_fail_disk(const SimNode& node);
  // The power is cut only where Odradek promises to survive that.
  SimNode::Stop crash();

  // `done`: whether it has succeeded.
  void create_topic(const std::string& name, int32_t partitions, int replicas,
                    wire::Callback<void(bool)> done);
  // `replicas` nothing: cancels the reassignment.
  void reassign(const ChosenPartition& partition, std::optional<std::vector<wire::NodeId>> replicas,
                wire::Callback<void(bool)> done);
  // `topic` empty: the defaults of all brokers. `applied` is counted if it succeeds.
  void alter_configs(const std::string& topic, const ConfigChanges& changes, uint64_t& applied);
  // Removes them wherever they are set, and says where that was.
  std::string remove_configs(const std::vector<std::string>& names);

  Supervisor& supervisor_;
  SimDisks& disks_;
  NodeCheck& check_;
  LogWatch& log_;
  const uint64_t percent_;

 private:
  uint64_t removals_ = 0;
};

}  // namespace sim
