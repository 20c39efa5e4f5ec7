// The committed offsets in __consumer_offsets as text: Kafka's OffsetsMessageFormatter.
#pragma once

#include <cstdint>
#include <string>

#include "wire/base/result.h"
#include "wire/records/record.h"

namespace cli::shims {

enum class OffsetsLayout : uint8_t {
  // org.apache.kafka.tools.consumer.OffsetsMessageFormatter: JSON objects with nothing between them.
  kJson,
  // GroupMetadataManager$OffsetsMessageFormatter, until Kafka 3.9: a line [group,topic,0]::OffsetAndMetadata(...).
  kLegacy,
};

// Appends nothing for the topic's other records. CORRUPT_MESSAGE if the record cannot be read.
wire::Status append_offset_record(const wire::RecordView& record, OffsetsLayout layout,
                                  std::string& to);

}  // namespace cli::shims
