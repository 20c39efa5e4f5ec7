// `<offset>.snapshot`: the producer states of a partition as they were below an offset, so that a
// start need not read the whole log for them.
//
//   offset  size  field
//        0     2  version: 1
//        2     4  CRC-32C of everything behind it
//        6     4  number of entries
//       10    46  each entry:
//                   0  8  producer id
//                   8  2  producer epoch
//                  10  4  last sequence, -1 for none
//                  14  8  last offset, -1 for none
//                  22  4  offset delta: last offset - first offset of the last batch
//                  26  8  timestamp
//                  34  4  coordinator epoch, -1 for none
//                  38  8  first offset of the open transaction, -1 for none
//             32  then each earlier batch, by producer id and offset:
//                   0  8  producer id
//                   8  4  last sequence
//                  12  8  last offset
//                  20  4  offset delta
//                  24  8  timestamp
//                 then the bounds of forgotten_producers.h, if there are any:
//                   0  8  -1, which is no producer's id
//                   8  8  latest timestamp
//                  16  8  last offset with LogAppendTime, -1 for none
//                  24  8  the highest id of each block, until the end of the file
//
// An entry has only the producer's last batch, but a client may retry any of its last five.  Apache Kafka
// writes nothing behind the entries, and ignores it when it reads the file.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "storage/producer/producer_states.h"
#include "wire/base/bytes.h"
#include "wire/base/result.h"

namespace storage {

inline constexpr size_t kSnapshotHeaderSize = 10;
inline constexpr size_t kSnapshotEntrySize = 46;
static_assert(8 + 2 + 4 + 8 + 4 + 8 + 4 + 8 == kSnapshotEntrySize);
inline constexpr size_t kSnapshotBatchSize = 32;
inline constexpr size_t kSnapshotBytesOfProducerMax =
    kSnapshotEntrySize + (ProducerState::kBatchesKept - 1) * kSnapshotBatchSize;

// Encodes a snapshot piece by piece.
class SnapshotEncoder {
 public:
  explicit SnapshotEncoder(ProducerTable producers);

  bool is_done() const { return !next_id_; }
  // Where the next entries belong in the file.
  int64_t position() const { return position_; }
  // Returns the entries of so many producers, or after the last entry their earlier batches.
  wire::Bytes next_entries(size_t count);
  // REQUIRES: is_done().
  wire::Bytes header() const;

 private:
  const ProducerTable producers_;
  std::optional<wire::ProducerId> next_id_ = INT64_MIN;
  bool has_all_entries_ = false;
  bool has_earlier_batches_ = false;
  int64_t position_ = kSnapshotHeaderSize;
  uint32_t crc_ = 0;
};

// Sorted by producer id: the same state gives the same bytes.
wire::Bytes encode_producer_snapshot(const ProducerStates& states);
// Leaves out producers that have expired.  `path` is named in the error.
wire::Result<ProducerStates> decode_producer_snapshot(const wire::Bytes& bytes,
                                                      const std::string& path,
                                                      wire::TimestampMs now_ms,
                                                      wire::DurationMs expiration_ms);

}  // namespace storage
