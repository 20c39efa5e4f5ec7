// A whole cluster in one thread: nodes with their production code, clients, operators and faults,
// all from one seed.
//
// A run has four phases:
//
//   faults     the operations that the seed has turned on act at random (operations/operation.h)
//   coping     no more faults begin, but failed disks and brokers stay: others must lead
//   repair     all is repaired: every replica gets in sync, every move and transaction ends
//   verdict    all replicas are compared with what was committed, and that with what clients were told
//
// One run in four is calm: one thing goes wrong at a time, and no client may stand still for long.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/cluster/client.h"
#include "sim/cluster/operations/kinds.h"
#include "sim/cluster/scenario.h"

namespace sim {

struct RunOptions {
  PlantedFault fault = PlantedFault::kNone;
  bool trace = false;
  bool shows_log = false;
  bool shows_events = false;
  std::optional<Scenario> scenario;
  // Names of operations that are on, or off, whatever the seed says.
  std::set<std::string, std::less<>> with;
  std::set<std::string, std::less<>> without;

  // Whether the caller has asked for certain operations.
  bool is_directed() const { return scenario || !with.empty(); }
};

class ClusterSim {
 public:
  // One for each process: it takes over standard error.
  ClusterSim(uint64_t seed, const RunOptions& options);
  ~ClusterSim();

  // The first invariant that broke; empty if all held.
  std::string run();
  const Coverage& coverage() const { return world_.coverage; }
  uint64_t digest() const { return world_.scheduler.digest().value(); }

 private:
  void add_nodes();
  void add_operations(const RunOptions& options);
  bool is_turned_on(const OperationKind& kind, uint64_t fault_percent, RandomStream& random) const;
  void add_clients();

  // False if the run is over.
  bool run_for(wire::DurationMs duration_ms);
  void look_at_nodes();
  // Runs until `why_not` has nothing to say, and fails after `limit_ms`.
  void await(const char* phase, wire::DurationMs limit_ms, std::string (ClusterSim::*why_not)());

  void take_calm_step();
  void watch_clients();
  void heal();
  std::string why_not_coping();
  std::string repair();
  void compare_everything();

  SimWorld world_;
  RandomStream& random_ = world_.streams.of("cluster");
  LogWatch log_;
  SimDisks disks_{world_};
  NodeCheck check_{world_, disks_};
  Supervisor supervisor_{world_, disks_, check_};
  std::vector<std::unique_ptr<Operation>> operations_;  // those that are turned on
  std::vector<Operation*> calm_steps_;
  std::vector<std::unique_ptr<SimClient>> clients_;
  std::vector<uint64_t> turns_;        // of each node, at the last look
  wire::DurationMs rested_at_ms_ = 0;  // after the last calm step
  bool compares_logs_ = true;
};

}  // namespace sim
