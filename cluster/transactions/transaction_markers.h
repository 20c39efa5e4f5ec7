// Tells partitions how a transaction has ended: WriteTxnMarkers to the leader of each, until every
// one has the marker or is gone (Kafka's TransactionMarkerChannelManager and its completion
// handler).
//
// Markers for one broker travel together, one request at a time; what comes meanwhile joins the
// next.  A marker that fails for now goes to whoever leads the partition then, after a pause that
// doubles while failures last.  The response of a broker that has lost its partitions meanwhile is not
// waited for: it may be cut off.  What is still to be sent is known from the log, so nothing here
// survives a restart or needs to.
//
// Lives on the coordinators' shard.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "cluster/timers.h"
#include "cluster/transactions/cluster_view.h"
#include "cluster/transport.h"
#include "wire/api/write_txn_markers.h"
#include "wire/base/callback.h"
#include "wire/base/iterable_map.h"
#include "wire/base/lifetime.h"
#include "wire/base/types.h"

namespace cluster::transactions {

// How a transaction has ended, as WriteTxnMarkers says it.
struct TransactionMarker {
  std::string transactional_id;  // for the log
  wire::ProducerId producer_id = wire::kNoProducerId;
  wire::ProducerEpoch producer_epoch = wire::kNoProducerEpoch;
  wire::Epoch coordinator_epoch = wire::kNoEpoch;
  bool committed = false;
  int16_t transaction_version = 0;
  wire::DurationMs delay_ms = 0;  // until it is sent for the first time
};

class TransactionMarkers {
 public:
  struct Ports {
    Timers& timers;
    Transport& transport;
    const ClusterView& cluster;
  };
  // REQUIRES: every port outlives this.
  explicit TransactionMarkers(Ports ports);

  TransactionMarkers(const TransactionMarkers&) = delete;
  TransactionMarkers& operator=(const TransactionMarkers&) = delete;

  // Calls `settled` once for each partition: it has the marker, or needs none any more.  Never
  // before send() returns.  `coordinator_partition`: of `__transaction_state`.
  void send(wire::PartitionIndex coordinator_partition, TransactionMarker marker,
            const std::set<TopicPartition>& partitions,
            wire::Callback<void(const TopicPartition&)> settled);
  // The coordinator partition is led here no more: its markers are the next leader's.
  void forget(wire::PartitionIndex coordinator_partition);
  // Leaders may have changed: what waits for one, or for a response of a former one, tries again.
  void on_leaders_changed();

  // Transactions that still have markers on their way.
  size_t size() const { return jobs_.size(); }

 private:
  using JobId = uint64_t;
  struct Job {
    wire::PartitionIndex coordinator_partition;
    TransactionMarker marker;
    size_t unsettled;
    wire::Callback<void(const TopicPartition&)> settled;
  };
  // Partitions of one job with one leader.
  struct Entry {
    JobId job;
    std::vector<TopicPartition> partitions;
  };
  struct Broker {
    std::deque<Entry> queue;
    std::vector<Entry> sent;  // what the response is awaited for
    uint64_t requests = 0;    // of the responses only that to the last one counts
  };

  void route(JobId job, const std::vector<TopicPartition>& partitions);
  void flush(wire::NodeId node);
  wire::WriteTxnMarkersRequest request_of(const std::vector<Entry>& entries) const;
  void on_answer(wire::NodeId node, uint64_t request, wire::Result<PeerResponse> answer);
  void leave_former_leader(wire::NodeId node, Broker& broker);
  // What becomes of the job's partitions after an answer; those to be sent again.
  std::vector<TopicPartition> sort_out(const Entry& entry,
                                       const std::map<TopicPartition, wire::ErrorCode>& errors);
  void settle(JobId job, const TopicPartition& partition);
  void retry_later(JobId job, std::vector<TopicPartition> partitions);
  void retry_now();
  // Settles what turned out to be deleted, on a turn of its own.
  void settle_later(JobId job, const TopicPartition& partition);

  Ports ports_;
  wire::IterableMap<JobId, Job> jobs_;
  JobId last_job_ = 0;
  std::map<wire::NodeId, Broker> brokers_;
  std::vector<Entry> waiting_;
  std::vector<std::pair<JobId, TopicPartition>> gone_;
  wire::DurationMs retry_delay_ms_;
  Timer retry_timer_;
  Timer settle_timer_;
  wire::Lifetime lifetime_;
};

}  // namespace cluster::transactions
