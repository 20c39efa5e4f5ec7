// Knows whether a run is inside the fault model (docs/operate/guarantees.md), and which replicas are
// damaged. Only this class can end a run early without a failure, and only outside the model.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/cluster/committed_log.h"
#include "wire/base/types.h"

namespace sim {

struct SimWorld;

// Situations of the coverage that cluster_sim compares with each other.
inline constexpr char kRunInside[] = "a run is inside the model";
inline constexpr char kDamageInside[] = "a run is inside the model, and has damage";
inline constexpr char kStopInside[] = "a run is inside the model, and a partition stops";

class FaultModel {
 public:
  // Faults that take a run out of the model.
  enum class Departure : uint8_t {
    kLeaderClock,
    kSecondDamage,         // on another replica, before the first is whole
    kLagBeyondTombstones,  // a follower lags longer than delete.retention.ms
  };

  // REQUIRES: world outlives this, and has its coverage.
  explicit FaultModel(SimWorld& world);

  bool is_inside() const;
  void leave(Departure why) { departures_.insert(why); }
  bool has_left(Departure why) const { return departures_.contains(why); }
  // Ends the run. Inside the model `what` is its failure.
  void end_run(const std::string& what);
  // At the end of the run.
  void count_run();

  // --- Damage lasts until the replica is whole again.

  // Damage of all topics needs no end_damage().
  static constexpr char kAllTopics[] = "";
  void begin_damage(wire::NodeId node, const std::string& topic);
  void end_damage(wire::NodeId node, const std::string& topic);
  bool has_damage() const { return !damages_.empty(); }
  bool has_damage_beside(wire::NodeId node) const;
  // Damage of single topics is in their segments, so reads may fail.
  bool has_damaged_segments() const;
  bool is_damaged(wire::NodeId node, const std::string& topic) const;
  // Its damage of all topics has left the logs, but they may be shorter. A new disk is always noticed.
  void note_cut_logs(wire::NodeId node) { cut_node_ = node; }
  bool has_cut_logs(wire::NodeId node) const { return node == cut_node_; }
  // A fault that may or may not leave damage, such as a failed read.
  void note_disk_fault(wire::NodeId node) { faulty_.insert(node); }
  // The node says that a replica is suspect. False if nothing has happened to its disks.
  bool explains_mark(wire::NodeId node, const std::string& topic);

  // --- Losses.

  // The partition has needed an operator.
  void note_stop() { has_stopped_ = true; }
  // A replica leads that may lack records. That has no effect inside the model.
  void allow_loss(const CommittedLog& log);
  // A replica lacks committed records. That is a failure, unless it is allowed.
  void on_loss(const CommittedLog& log, const std::string& what);
  // A controller warns of an unclean election. That is a failure where no record can be lost.
  void on_loss_warning(std::string_view line);
  // A replica of this partition moves or begins anew.  The metadata does not tell which of the two.
  void note_other_directory(std::string_view partition) { in_other_directory_.emplace(partition); }
  bool has_been_in_other_directory(const std::string& partition) const {
    return in_other_directory_.contains(partition);
  }
  // The controller has lost metadata, so it cannot know who is in sync.
  void note_restored_controller() { has_restored_controller_ = true; }
  void note_error_line(std::string_view line) { error_lines_.emplace_back(line); }
  bool has_error_line(const CommittedLog& log, std::string_view text) const;

 private:
  bool can_controller_rule_out_loss(const std::string& name) const;
  void await_whole(wire::NodeId node);

  SimWorld& world_;
  std::set<Departure> departures_;
  std::set<std::pair<wire::NodeId, std::string>> damages_;
  std::set<wire::NodeId> faulty_;
  std::set<std::string> may_lose_;
  std::set<std::string> in_other_directory_;  // partitions
  std::vector<std::string> error_lines_;
  wire::NodeId cut_node_ = wire::kNoNode;
  bool has_had_damage_ = false;
  bool has_stopped_ = false;
  bool has_restored_controller_ = false;
  uint64_t& later_damages_;
  uint64_t& early_ends_;
};

}  // namespace sim
