// A follower whose log starts later than its leader's.  It must not join the in-sync replicas like that:
// once it led, all replicas would take over its log start offset.
//
// Usually it has only applied retention first: as the last leader, or as a follower of Apache Kafka or
// Odradek 0.2.0.  Then the leader deletes those records, too.  If its retention keeps them, it responds
// that its current epoch ends at its log start offset.  Any follower truncates to there, and so copies
// the log again.
#pragma once

#include "cluster/replica/fetch/fetch_session.h"
#include "cluster/replica/partition_requests.h"

namespace cluster::replica {

class Partition;
class ReplicaLog;

// On the leader.  False if the fetch is not to be served or counted; `response` is complete then.
// REQUIRES: `partition` leads, and the request's log start offset is above that of `replica`.
bool admit_late_start(Partition& partition, const ReplicaLog& replica,
                      const FetchPartition& request, const ReadLimits& limits,
                      wire::FetchResponse::PartitionData& response);

// On the follower: whether this is the response described above.  The logs have not diverged then,
// because a leader never truncates its own epoch.
bool is_late_start_refused(const Partition& partition,
                           const wire::FetchResponse::PartitionData& response);

}  // namespace cluster::replica
