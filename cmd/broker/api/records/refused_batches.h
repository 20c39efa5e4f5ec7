// Batches of idempotent producers that this broker could not take yet, and that must come before later
// ones.
//
//   batch 1  NOT_LEADER_OR_FOLLOWER: this broker has yet to hear that it leads
//   batch 2  was on its way, and comes when it leads
//
// Apache Kafka appends batch 2 if the partition does not know the producer, and the records of batch 1
// are lost (KAFKA-15591).  Else it answers OUT_OF_ORDER_SEQUENCE_NUMBER, for which librdkafka begins a
// new epoch, and writes what is on its way to other partitions twice (its issue 4953).  Here batch 2 gets
// the error of batch 1 until that one has come again: as if it had been a little faster.
//
// Lives on the shard of the partitions.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <tuple>

#include "storage/producer/producer_state.h"
#include "wire/base/big_endian.h"
#include "wire/base/types.h"
#include "wire/base/uuid.h"
#include "wire/error_code.h"
#include "wire/records/record_batch.h"

namespace api {

class RefusedBatches {
 public:
  // A producer comes again within a second.  One that has given a batch up may go on after this time.
  static constexpr wire::DurationMs kKeptMs = 10'000;
  static constexpr size_t kEntriesMax = 10'000;

  struct Batch {
    wire::ProducerId producer_id = wire::kNoProducerId;
    wire::ProducerEpoch epoch = wire::kNoProducerEpoch;
    int32_t first_sequence = wire::kNoSequence;
  };
  // Without a producer id: nothing that has an order.
  static Batch batch_of(const wire::Bytes& records) {
    if (!wire::is_batch(records.span())) return {};
    const uint8_t* header = records.data();
    return {wire::load_big_endian<wire::ProducerId>(header + wire::kBatchProducerIdAt),
            wire::load_big_endian<wire::ProducerEpoch>(header + wire::kBatchProducerEpochAt),
            wire::load_big_endian<int32_t>(header + wire::kBatchBaseSequenceAt)};
  }
  // The topic as its producer names it: by id or by name.
  struct Target {
    wire::Uuid topic_id;
    std::string topic;
    wire::PartitionIndex partition = 0;
  };

  bool empty() const { return entries_.empty(); }
  // Forgets all, if none of it counts any more.  To be called before the others.
  void expire(wire::DurationMs now_ms) {
    if (now_ms - latest_ms_ > kKeptMs) entries_.clear();
  }
  // REQUIRES, here and below: the batch has a producer id.
  void note(const Target& target, const Batch& batch, wire::ErrorCode error,
            wire::DurationMs now_ms);
  // What to answer to a batch while an earlier one has yet to come; else kNone.  `known`: what the
  // partition knows of the producer, or null.
  wire::ErrorCode error_of_later(const Target& target, const Batch& batch,
                                 const storage::ProducerState* known, wire::DurationMs now_ms);

 private:
  using Key = std::tuple<wire::ProducerId, wire::Uuid, std::string, wire::PartitionIndex>;
  struct Refused {
    Batch batch;  // the first of those that are on their way
    wire::ErrorCode error = wire::ErrorCode::kNone;
    wire::DurationMs at_ms = 0;  // monotonic; the last time
  };

  static Key key_of(const Target& target, const Batch& batch) {
    return {batch.producer_id, target.topic_id, target.topic, target.partition};
  }

  std::map<Key, Refused> entries_;
  wire::DurationMs latest_ms_ = 0;
};

}  // namespace api
