// Chooses the partitions of one topic's records, and takes their batches to the leaders.
//
// A batch is sent again if its leader moves, restarts or lacks in-sync replicas. An idempotent
// writer writes it once even so. A batch that is too large for the topic goes in parts, as Java's
// producer sends it. Producer (producer.h) and the REST proxy gather the batches.
#pragma once

#include <chrono>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <absl/functional/function_ref.h>

#include "cmd/client/client.h"
#include "cmd/client/records/idempotence.h"
#include "cmd/client/records/partitioner.h"
#include "wire/records/record.h"
#include "wire/records/record_batch_builder.h"

namespace client {

struct OutgoingRecord {
  std::optional<std::string> key;
  std::optional<std::string> value;
  std::vector<std::pair<std::string, std::optional<std::string>>> headers;
  wire::PartitionIndex partition = -1;               // -1: the partitioner's choice
  wire::TimestampMs timestamp = wire::kNoTimestamp;  // none: now
};

void append_record(const OutgoingRecord& record, wire::TimestampMs timestamp,
                   wire::RecordBatchBuilder& batch);

// The records of a batch in two batches; nothing if it has only one.
wire::Result<std::vector<wire::Bytes>> split_batch(const wire::Bytes& batch,
                                                   const wire::Compression& compression);

class LeaderSlots;
class Transaction;

struct ProducerOptions {
  std::string topic;
  int16_t acks = -1;
  int32_t timeout_ms = 30'000;
  wire::Compression compression = {};
  Partitioner partitioner = Partitioner::kMurmur2;
  // A batch that has grown to this goes out; the rest with flush(), or when all together have grown to
  // memory_bytes.
  size_t batch_bytes = size_t{512} << 10;
  size_t memory_bytes = size_t{32} << 20;
  // Only attempts that reach a broker count.
  int32_t retries = INT32_MAX;
  wire::DurationMs retry_backoff_ms = 100;
  wire::DurationMs delivery_timeout_ms = 120'000;
  // Has its effect with acks=all and outside of transactions.
  bool is_idempotent = false;
  // How long it is believed which partitions there are.
  wire::DurationMs metadata_max_age_ms = 300'000;
  // Whether a missing topic is created, if the broker allows that.
  Client::Create create = Client::Create::kYes;
  // Splits a batch with an invalid record, too, so that the records beside that one are written.
  bool isolates_invalid_records = false;
  // Records without a key begin with this partition, modulo the number of partitions.
  size_t first_partition = 0;
  // Null: none.  REQUIRES: outlives the producer.
  Transaction* transaction = nullptr;
  // A request that gets none of these is not sent, and fails with THROTTLING_QUOTA_EXCEEDED.  Null means
  // no limit.  REQUIRES: they outlive each write.
  LeaderSlots* leader_slots = nullptr;
  // Hears of each record that was written; its offset is none with acks=0.
  std::function<void(wire::PartitionIndex, const wire::RecordView&)> on_written = {};
};

class TopicWriter {
 public:
  struct Appended {
    wire::Offset base_offset = wire::kNoOffset;              // none with acks=0
    wire::TimestampMs log_append_time = wire::kNoTimestamp;  // none if the records keep their own
  };
  using Batches = std::map<wire::PartitionIndex, std::deque<wire::Bytes>>;
  // Gets each batch or part, in the order of its partition. An error ends the write.
  using OnResult = absl::FunctionRef<wire::Status(wire::PartitionIndex, const wire::Bytes&,
                                                  const wire::Result<Appended>&)>;
  // Pauses after an error that may pass. If it returns false, the remaining batches fail.
  using BackOff = absl::FunctionRef<bool(const wire::Error&)>;

  // REQUIRES: client outlives this.
  TopicWriter(Client& client, ProducerOptions options);

  // Waits for the topic's partitions, unless it has them from the same `metadata_version`: any
  // number that changes whenever the cluster's metadata do. The other calls need its success.
  wire::Status open(std::optional<int64_t> metadata_version = std::nullopt);
  // Asks once which partitions there are, and keeps the old ones if there is no response. It fails
  // only if the topic is gone and may not be created.
  wire::Status look_up();
  bool is_look_up_due() const;

  wire::Result<wire::PartitionIndex> partition_for(const OutgoingRecord& record);
  // Each leader gets one request at a time, with one batch for each of its partitions.
  wire::Status write(Batches batches, OnResult on_result, BackOff back_off);

  const ProducerOptions& options() const { return options_; }
  wire::PartitionIndex partition_count() const {
    return static_cast<wire::PartitionIndex>(leaders_.size());
  }
  // It is less than the options say once a batch was too large.
  size_t batch_bytes() const { return batch_bytes_; }

 private:
  struct Job;

  void send(wire::NodeId leader, const std::vector<wire::PartitionIndex>& indexes, Job& job);
  void on_written(wire::PartitionIndex index, Appended appended, Job& job);
  void on_refused(wire::PartitionIndex index, const wire::Error& error, Job& job);
  bool should_split(wire::ErrorCode code) const;
  // Fails each remaining batch with `error`, or else with its partition's last one.
  void give_up(const std::optional<wire::Error>& error, Job& job);

  Client& client_;
  const ProducerOptions options_;
  std::vector<wire::NodeId> leaders_;  // by partition
  std::optional<int64_t> metadata_version_;
  std::chrono::steady_clock::time_point looked_up_at_;
  // Records without a key go to this partition until it is written to.
  size_t sticky_;
  size_t batch_bytes_;
  Idempotence idempotence_;
};

// By topic.
using TopicWriters = std::map<std::string, TopicWriter>;

}  // namespace client
