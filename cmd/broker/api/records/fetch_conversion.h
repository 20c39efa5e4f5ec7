// Fetch v0-v3 (key 1): down-conversion for consumers older than Kafka 0.11.
//
// Their responses have message sets, converted from the batches on disk when the response is made
// (KIP-283: nothing is converted that is not sent).  odradek.downconversion.max.bytes limits the
// memory of converted records that are not sent yet, for all such consumers together: while it is
// used up, a response has no records, and its consumer fetches again.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>

#include "cluster/replica/fetch/fetch_session.h"
#include "cluster/replica/partition.h"
#include "wire/base/bytes.h"
#include "wire/base/types.h"

namespace api {

// The last version whose responses have message sets, and the last whose sets are of format v0.
inline constexpr int16_t kLastFetchOfMessageSets = 3;
inline constexpr int16_t kLastFetchOfMessageSetsV0 = 1;
// KIP-74: until then a consumer's limits hold even for the first batch.
inline constexpr int16_t kLastFetchWithHardLimits = 2;

// Counts the converted records that wait to be sent.  Outlived by what it counts.
class ConversionMemory {
 public:
  explicit ConversionMemory(size_t limit) : limit_(limit) {}

  size_t limit() const { return limit_; }
  size_t available() const;
  // The same bytes, counted until the last slice of them is gone, on whatever thread.
  wire::Bytes count(wire::Bytes converted);

 private:
  const size_t limit_;
  std::shared_ptr<std::atomic<size_t>> used_ = std::make_shared<std::atomic<size_t>>(0);
};

// Puts message sets in place of the batches that `result` was read as, or the error that Kafka 3.9
// has for it: UNSUPPORTED_COMPRESSION_TYPE for zstd, in the topic's config or in the first batch.
// `partition` is null where there is none.
void convert_for_old_consumer(cluster::replica::FetchedPartition& result, int16_t fetch_version,
                              wire::Offset fetch_offset,
                              const cluster::replica::Partition* partition,
                              ConversionMemory& memory);

// Before Kafka 4.0, a topic with compression.type=zstd is refused to consumers of earlier versions (KIP-110).
inline constexpr int16_t kFirstFetchWithZstd = 10;
void refuse_zstd_topics(std::span<cluster::replica::FetchedPartition> results);

}  // namespace api
