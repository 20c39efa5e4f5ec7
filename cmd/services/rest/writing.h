// Writes the records of a produce request of v2 or v3, idempotently and with acks=all.
#pragma once

#include "cmd/services/rest/call.h"

namespace rest {

// The writer of a topic, ready for records.  The topic may be created.
Result<client::TopicWriter*> open_writer(const Call& call, const std::string& topic);

struct WrittenRecord {
  wire::PartitionIndex partition = -1;
  wire::Offset offset = wire::kNoOffset;
  wire::TimestampMs timestamp = wire::kNoTimestamp;
  std::optional<wire::Error> error;
};
// Returns a result for each record. One that the broker refuses does not fail the others.
std::vector<WrittenRecord> write_records(Call& call, client::TopicWriter& writer,
                                         std::span<const client::OutgoingRecord> records);

}  // namespace rest
