// Reads records of partitions, from where it is told on, in offset order within each.
//
// A partition whose leader moves is followed; one whose offset is out of range begins anew where
// `reset` says.  A topic that is deleted and created again is read from its start.  Control records are never shown, records of aborted transactions not to a reader of
// committed ones.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "cmd/client/admin/offsets.h"
#include "cmd/client/client.h"
#include "cmd/client/records/record_source.h"
#include "cmd/client/wait.h"
#include "wire/api/fetch.h"
#include "wire/api/metadata.h"
#include "wire/base/uuid.h"
#include "wire/records/record.h"

namespace client {

// Where to begin.
struct StartPosition {
  enum class Kind { kEarliest, kLatest, kOffset, kFromEnd, kTimestamp };
  Kind kind = Kind::kLatest;
  int64_t value = 0;  // the offset, how many behind the start or before the end, or the time
};
// start | end | an offset | -N (N before the end) | @ms or @2026-01-31T12:00:00Z; kcat's and rpk's
// words for the same, too.  Nothing if it is none of these.
std::optional<StartPosition> parse_start(const std::string& text);
// 2026-01-31[T12:00[:00[.000]]][Z|+01:00], UTC if it does not say.
std::optional<wire::TimestampMs> parse_time(const std::string& text);

// The offsets that `start` means now.
wire::Result<std::map<TopicPartition, wire::Offset>> start_offsets(
    Client& client, const std::set<TopicPartition>& partitions, const StartPosition& start,
    Isolation isolation);
// The same, with kNoOffset for a partition that has no leader.
wire::Result<Positions> available_offsets(Client& client,
                                          const std::set<TopicPartition>& partitions,
                                          const StartPosition& start, Isolation isolation);
// The same, after a wait for missing leaders of up to the client's timeout.
wire::Result<Positions> awaited_offsets(Client& client, const std::set<TopicPartition>& partitions,
                                        const StartPosition& start, Isolation isolation);

struct FetchedRecord {
  const TopicPartition& partition;
  const wire::RecordView& record;
  wire::TimestampType timestamp_type = wire::TimestampType::kCreateTime;
  wire::NodeId broker = wire::kNoNode;
  // What it came in; nothing for a record that was not fetched.
  const wire::RecordBatchView* batch = nullptr;
  const wire::FetchResponse::PartitionData* data = nullptr;
};

struct ReaderOptions {
  Isolation isolation = Isolation::kReadUncommitted;
  int32_t max_wait_ms = 500;
  int32_t fetch_bytes = 8 << 20;
  int32_t partition_fetch_bytes = 8 << 20;
  StartPosition reset{.kind = StartPosition::Kind::kLatest};
  // False: a missing offset, or one that is out of range, is an error (auto.offset.reset=none).
  bool may_reset = true;
  // The read has a known end. A deleted topic is then an error, and so is a partition without a leader
  // for the client's timeout.
  bool is_bounded = false;
  // The assignment follows the partitions that its topics have. Not in a group.
  bool reads_whole_topics = false;
  // For a caller that stops early, again and again: each poll begins behind the partition with
  // which the last one began.
  bool takes_turns = false;
  // Warns while a transaction that stays open keeps later records from a reader of committed ones.
  bool tells_of_open_transactions = false;
};

// The error of a reader that may not reset.
wire::Error no_committed_offset(const std::string& group, const TopicPartition& partition);

struct TopicLayout {
  wire::Uuid id;                // the last one that was seen; zero before Kafka 2.8
  int32_t partition_count = 0;  // 0: the topic does not exist

  bool operator==(const TopicLayout&) const = default;
};
using TopicLayouts = std::map<std::string, TopicLayout>;

// The topics that a pattern matches now.
using TopicFinder = std::function<wire::Result<std::vector<std::string>>()>;

class RecordReader final : public RecordSource {
 public:
  RecordReader(Client& client, ReaderOptions options) : client_(client), options_(options) {}

  // Replaces what was assigned. A partition at kNoOffset begins at `start` when it has a leader.
  // Another partition of a watched topic needs no new metadata.
  void assign(const Positions& positions, const StartPosition& start = {});
  void set_max_wait(int32_t max_wait_ms) { options_.max_wait_ms = max_wait_ms; }
  // Asks each leader once and shows what has come; waits at most max_wait_ms if there is nothing.
  wire::Status poll(absl::FunctionRef<bool(const FetchedRecord&)> visit) override;
  Positions positions() const override;
  void rewind(const TopicPartition& partition, wire::Offset offset) override;
  // Of the last batch that was read; kNoEpoch before the first.
  wire::Epoch leader_epoch(const TopicPartition& partition) const {
    return partitions_.at(partition).leader_epoch;
  }

  // Keeps the layouts of these topics too, beside those that are assigned.
  void watch(const std::vector<std::string>& topics);
  // Forgets all other topics, with their positions.
  void watch_only(const std::vector<std::string>& topics);
  // Also watches the topics that `finder` finds later, and forgets those that are deleted.
  void watch_matching(TopicFinder finder) { finder_ = std::move(finder); }
  // poll() does this every few seconds, and when a partition has no leader.
  wire::Status refresh_metadata();
  const TopicLayouts& layouts() const { return layouts_; }

 private:
  struct Partition {
    wire::Offset next = 0;
    wire::NodeId leader = wire::kNoNode;
    wire::Epoch leader_epoch = wire::kNoEpoch;
  };
  using TopicMetadata = decltype(wire::MetadataResponse::topics)::value_type;

  bool lacks_leader() const;
  wire::NodeId known_leader(const TopicPartition& name) const;
  wire::Status apply_metadata(const std::string& name, const TopicMetadata& topic);
  // Finds the offsets of the partitions that had no leader when they were assigned.
  wire::Status find_late_starts();
  // The assigned partitions by their leaders. Sets stall_ if one has none.
  std::map<wire::NodeId, std::vector<TopicPartition>> partitions_by_leader();
  // Rotates them.
  std::vector<std::pair<wire::NodeId, std::vector<TopicPartition>>> in_turn(
      std::map<wire::NodeId, std::vector<TopicPartition>> by_leader) const;
  wire::FetchRequest fetch_request(const std::vector<TopicPartition>& names,
                                   int32_t max_wait_ms) const;
  wire::Status fetch(wire::NodeId leader, const std::vector<TopicPartition>& partitions,
                     int32_t max_wait_ms, absl::FunctionRef<bool(const FetchedRecord&)> visit,
                     bool& go_on);
  wire::Status show(const TopicPartition& name, const wire::FetchResponse::PartitionData& data,
                    absl::FunctionRef<bool(const FetchedRecord&)> visit, bool& go_on);
  void tell_of_open_transaction(const TopicPartition& name,
                                const wire::FetchResponse::PartitionData& data);
  // Deals with a partition's error; an error of the reader if it cannot.
  wire::Status recover(const TopicPartition& name, wire::ErrorCode error);
  wire::Status reset_offset(const TopicPartition& name);
  // Looks for the next leader of these, as this one cannot be reached; `why` if there will be none.
  wire::Status part_from(const std::vector<TopicPartition>& names, const wire::Error& why);

  Client& client_;
  ReaderOptions options_;
  std::map<TopicPartition, Partition> partitions_;
  StartPosition late_start_;
  TopicLayouts layouts_;
  // The last metadata named these leaders, by topic and partition.
  std::map<std::string, std::vector<wire::NodeId>> leaders_;
  TopicFinder finder_;
  std::chrono::steady_clock::time_point metadata_due_;
  std::optional<wire::Error> stall_;  // why this poll could not read a partition
  std::optional<Wait> stall_wait_;
  struct TransactionWait {
    wire::Offset offset = 0;  // the last stable one
    Wait wait;
  };
  std::map<TopicPartition, TransactionWait> transaction_waits_;
  // For takes_turns: of the last poll with records the first leader, and of each leader the first partition.
  wire::NodeId first_leader_ = wire::kNoNode;
  std::map<wire::NodeId, TopicPartition> first_partitions_;
};

}  // namespace client
