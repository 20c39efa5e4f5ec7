#include "cluster/replica/leader/late_start.h"

#include <algorithm>

#include "cluster/replica/follower/log_follower.h"
#include "cluster/replica/leader/leader.h"
#include "storage/log/retention.h"
#include "wire/base/limited_log.h"
#include "wire/base/log.h"

namespace cluster::replica {
namespace {

void report_late_start(const storage::Log& log, wire::NodeId follower, wire::Offset start) {
  // All partitions of a node live on one thread.
  thread_local wire::log::LineLimit limit("followers that start late");
  if (!limit.admits(log.name().to_string(), log.folder().clock().monotonic_ms())) return;
  wire::log::warn(
      "{}: broker {} lacks offsets {} to {}, which retention keeps. It copies the log again before "
      "it gets in sync. If that repeats, check its clock and its retention settings",
      log.name().to_string(), follower, log.log_start_offset(), start - 1);
}

}  // namespace

bool admit_late_start(Partition& partition, const ReplicaLog& replica,
                      const FetchPartition& request, const ReadLimits& limits,
                      wire::FetchResponse::PartitionData& response) {
  Leader& leader = *partition.as_leader();
  storage::Log& log = replica.log();
  const wire::NodeId follower = limits.replica_id;
  // The partition may need this follower's records, so it must not truncate.
  if (leader.in_sync().may_be_elected(follower) || log.suspect_mark()) return true;
  // These fetches bring no follower in sync.
  if (request.fetch_offset > log.log_end_offset() ||
      find_divergence(log, request.fetch_offset, request.last_fetched_epoch))
    return true;

  const wire::Offset start = std::min(request.log_start_offset, request.fetch_offset);
  const auto is_kept = storage::retains_records_below(log, start);
  if (is_kept && !*is_kept) {
    // After a crash the high watermark may be lower, and rise only once this follower is in sync.
    const wire::Status moved = leader.move_log_start(std::min(start, replica.high_watermark()));
    if (!moved) response.error_code = moved.error().code;
    return moved.ok();
  }
  replica.fill_in_offsets(response);
  if (is_kept) {
    report_late_start(log, follower, start);
    response.diverging_epoch.epoch = partition.leader_epoch();
    response.diverging_epoch.end_offset = log.log_start_offset();
  } else if (!storage::is_being_read(is_kept.error())) {
    response.error_code = replica.report(is_kept.error()).code;
  }
  return false;
}

bool is_late_start_refused(const Partition& partition,
                           const wire::FetchResponse::PartitionData& response) {
  return response.diverging_epoch.epoch == partition.leader_epoch() &&
         response.diverging_epoch.end_offset == response.log_start_offset &&
         response.log_start_offset < partition.log()->log_start_offset();
}

}  // namespace cluster::replica
