// The role of a replica that copies another broker's log: what to fetch next, and what the response
// does to the log, the high watermark and the consumers that read here (KIP-392).
//
// LogFollower has the rules for the log; ReplicaFetcher and TailFetcher send the requests.  Exists
// for one leader epoch while its Partition is in kFollower, kTakingOver or kSuspect; get it from
// Partition::as_follower() on each turn.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>

#include "absl/functional/function_ref.h"
#include "cluster/replica/fetch/fetch_session.h"
#include "cluster/replica/follower/epoch_search.h"
#include "cluster/replica/follower/fetch_session_handler.h"
#include "cluster/replica/follower/log_follower.h"
#include "cluster/replica/partition.h"
#include "cluster/replica/partition_services.h"
#include "cluster/replica/replica_log.h"
#include "storage/log/log_checks.h"
#include "wire/api/fetch.h"
#include "wire/records/record_batch.h"

namespace cluster::replica {

class Follower {
 public:
  using Progress = LogFollower::Progress;

  // REQUIRES: all of them outlive this.
  Follower(Partition& partition, PartitionServices& services, ReplicaLog& log)
      : partition_(partition), services_(services), log_(log) {}

  // The first fetch asks for the log's LogChecks::UnconfirmedBatch, which is dropped if the leader has
  // another.  Before that, a log without epochs is truncated to where those of the leader begin; that of an
  // eligible replica not below its high watermark.
  void compare_last_batch(bool is_eligible);
  bool is_comparing() const { return last_batch_.has_value(); }
  // REQUIRES: is_comparing().
  wire::Result<Progress> receive_last_batch(const SourceResponse& response);
  // Before the first fetch from the leader: see LogFollower::start().
  wire::Status start();

  FetchPosition position() const;
  FetchPartition request(int32_t max_bytes) const;
  // Applies a response without an error to a fetch at position().
  wire::Result<Progress> receive(wire::FetchResponse::PartitionData data);
  wire::Result<Progress> apply(SourceResponse response);
  // After OFFSET_OUT_OF_RANGE, with the offsets of the leader's log.
  wire::Result<Progress> reset(wire::Offset leader_start, wire::Offset leader_end);

  // A fetch tells the leader that this replica has all records below the fetch offset, so none may
  // be sent before sync() is done.  Nor may one bring records before the disk has their epochs.
  bool needs_sync() const { return log_.needs_sync() || needs_epochs_sync(); }
  bool needs_epochs_sync() const { return log_.needs_epochs_sync(); }
  void sync(ReplicaLog::Done done) { log_.sync(std::move(done)); }
  // Fetches tell the leader of a new log start offset only once checkpoint() is done.
  bool needs_checkpoint() const { return log_.durable_log_start() < log_.log().log_start_offset(); }
  void checkpoint(ReplicaLog::Done done) { log_.checkpoint_log_start(std::move(done)); }

  // Whether the leader has responded as such, and so has ended its own take-over.
  bool has_heard_leader() const { return has_heard_leader_; }
  // Whether a suspect log has all that the leader had when the copy from it began.
  bool has_copied() const;
  // The leader lacks committed records of this log.
  bool refuses_truncation() const { return refuses_truncation_ && !accepts_truncation_; }
  void accept_truncation() { accepts_truncation_ = true; }
  // How many committed records were missing here at the last response.
  wire::Offset lag() const { return lag_; }
  // Whether it pauses while the quota of followers is used up.  One that is caught up never does.
  bool is_throttled() const { return !is_caught_up_ && partition_.is_throttled_as_follower(); }

 private:
  // A suspect log first asks where the leader's log ends.  It changes nothing before a leader has responded.
  bool needs_leader_end() const;
  wire::Result<Progress> receive_leader_end(const SourceResponse& response);
  bool needs_first_epoch() const;
  wire::Result<Progress> receive_first_epoch(const SourceResponse& response);
  // Whether the leader's header of the same records differs, and could be right.
  bool corrects(const wire::RecordBatchView& other,
                const storage::LogChecks::UnconfirmedBatch& own) const;
  // Whether a truncation below the high watermark is refused.
  bool keeps_committed(wire::Offset leader_high_watermark) const;
  wire::Offset fetch_offset() const;
  // Begins a search if the response needs one.  Its records are then fetched again.
  bool begin_epoch_search(const SourceResponse& response);
  void end_epoch_search();
  // Runs `step` on the log, and passes on what that changed.
  wire::Result<Progress> change_log(absl::FunctionRef<wire::Result<Progress>(LogFollower&)> step);

  Partition& partition_;
  PartitionServices& services_;
  ReplicaLog& log_;
  std::optional<EpochSearch> epoch_search_;  // while there is one, the fetches are its own
  std::optional<storage::LogChecks::UnconfirmedBatch> last_batch_;  // likewise
  std::optional<wire::Offset> copy_end_;
  // Until the leader has named its first epoch: a log without epochs is not truncated below this.
  std::optional<wire::Offset> kept_without_epochs_;
  wire::Offset lag_ = 0;
  bool was_eligible_ = false;  // when this leader epoch began
  bool refuses_truncation_ = false;
  bool accepts_truncation_ = false;
  bool is_caught_up_ = false;
  bool has_heard_leader_ = false;
  bool has_matched_leader_ = false;  // it has accepted the log end, so it has all of this log
};

}  // namespace cluster::replica
