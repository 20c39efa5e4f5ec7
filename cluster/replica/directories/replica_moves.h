// Moves replicas between the log directories of this broker (AlterReplicaLogDirs, KIP-113).
//
// A move is a follower of the replica's own log.  A LogFollower keeps its future log, in the other
// directory, equal to the log, while the replica goes on leading or following.
//
//   begin(), resume()
//      |
//      v       caught up            synced              the controller has the target (KIP-858)
//   Copying --------------> Syncing -------> Assigning --------------------------> Finishing
//      ^                                                                            |     |
//      +--- the future log does not catch up and sync in time ----------------------+     v
//                                                                                     Promoted
//   any state --> Cancelled:
//     a move to the source or to a third directory     the future log is deleted
//     the replica leaves, or its topic is deleted      the future log is deleted
//     either log is marked as suspect                  the future log is deleted
//     the log cannot be read, or the target fails      the future log is deleted if it can be
//     the source fails, or the broker stops            the future log stays for the next start
//
// The future log follows in every state.  Finishing ignores the quota and holds back the syncs of
// the log, so that the future log can become as durable as the log under any load.
//
// The controller is to have the target in Assigning and Finishing, and otherwise the directory of
// the log.  It is told on every way out of these states, and whenever the metadata says otherwise.
//
// Owned by the ReplicaSet, on its shard.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <string_view>

#include "cluster/timers.h"
#include "storage/topic_partition.h"
#include "wire/base/result.h"
#include "wire/base/types.h"
#include "wire/base/uuid.h"

namespace storage {
class LogDirectories;
class LogDirectory;
struct ColdRange;
}  // namespace storage

namespace cluster::replica {

class DirectoryAssignments;
class Partition;
class ReplicationQuota;

enum class MoveState : uint8_t {
  kCopying,
  kSyncing,
  kAssigning,
  kFinishing,
  kPromoted,
  kCancelled
};
inline constexpr std::array kMoveStates{MoveState::kCopying,   MoveState::kSyncing,
                                        MoveState::kAssigning, MoveState::kFinishing,
                                        MoveState::kPromoted,  MoveState::kCancelled};
using MoveStateCounts = std::array<uint64_t, kMoveStates.size()>;

std::string_view to_string(MoveState state);

class ReplicaMoves {
 public:
  // REQUIRES: both outlive this.
  ReplicaMoves(Timers& timers, storage::LogDirectories& directories)
      : timers_(timers), directories_(directories) {}
  ~ReplicaMoves();
  ReplicaMoves(const ReplicaMoves&) = delete;
  ReplicaMoves& operator=(const ReplicaMoves&) = delete;

  // If null, the controller is not told.
  void use(DirectoryAssignments* assignments) { assignments_ = assignments; }
  // Throttles all moves from now on.  REQUIRES: it outlives this.
  void use(ReplicationQuota& quota) { quota_ = &quota; }

  // Moves the replica to `directory`, and cancels a move of it to another one.
  // KAFKA_STORAGE_ERROR: one of the two directories is offline, or the log is suspect.
  wire::ErrorCode begin(const std::shared_ptr<Partition>& partition,
                        storage::LogDirectory& directory);
  // The replica was opened.  Resumes its move if the start has found a future log.
  void resume(const std::shared_ptr<Partition>& partition);
  // The replica leaves this broker.
  void cancel(const storage::TopicPartition& name);
  // The broker stops.  No move begins or goes on afterwards.
  void stop();

  // The replica's log was truncated to `offset`, or has started again there.
  void on_truncated(const Partition& partition, wire::Offset offset);
  // The metadata has the replica in `directory`.  Tells the controller if that is wrong.
  void on_assignment(const Partition& partition, const wire::Uuid& directory);
  // A replica cannot be opened without `directory`, which is offline or gone.  Assigns it there, so
  // that the controller does not count on the replica.
  void report_missing(const wire::Uuid& topic_id, wire::PartitionIndex index,
                      const wire::Uuid& directory);
  void on_directory_failed(const storage::LogDirectory& directory);

  bool idle() const { return moves_.empty(); }
  bool is_moving(const storage::TopicPartition& name) const { return moves_.contains(name); }
  // How often a move has entered each state.
  const MoveStateCounts& state_counts() const { return state_counts_; }

 private:
  struct Move;
  using MovePtr = std::shared_ptr<Move>;
  enum class FutureLog : uint8_t { kDelete, kKeep };

  MovePtr find(const storage::TopicPartition& name) const;
  MovePtr add(const std::shared_ptr<Partition>& partition);
  void enter(Move& move, MoveState state);
  void step_later(const MovePtr& move, wire::DurationMs delay_ms);
  void step(const MovePtr& move);
  // True if the future log has caught up.  Otherwise the next step is scheduled.
  wire::Result<bool> copy(const MovePtr& move);
  void prefetch(const MovePtr& move, const storage::ColdRange& range);
  static wire::Status follow_truncation(Move& move);
  void on_caught_up(const MovePtr& move);
  void sync(const MovePtr& move);
  void assign_target(const MovePtr& move);
  void start_finishing(const MovePtr& move);
  void promote(const MovePtr& move);
  // Takes the assignment back, enters `state` and releases the log's syncs.
  void fall_back(Move& move, MoveState state);
  void end(const MovePtr& move, FutureLog future_log);
  void fail(const MovePtr& move, std::string_view reason);

  Timers& timers_;
  storage::LogDirectories& directories_;
  DirectoryAssignments* assignments_ = nullptr;
  ReplicationQuota* quota_ = nullptr;
  // The only owner between turns: a callback that can lock its move may use this object.
  std::map<storage::TopicPartition, MovePtr> moves_;
  MoveStateCounts state_counts_ = {};
  bool stopped_ = false;
};

}  // namespace cluster::replica
