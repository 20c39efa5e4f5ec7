// A batch of one record, and the request that produces it.
#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "wire/api/produce.h"
#include "wire/records/record_batch_builder.h"

namespace wire {

inline Bytes test_batch(TimestampMs timestamp, const BatchOptions& options = {},
                        std::string_view value = "value") {
  RecordBatchBuilder builder(options);
  builder.append(timestamp, "key", value);
  return builder.build();
}

// The request writes to partition 0.
inline ProduceRequest test_produce(const std::string& topic, Bytes batch, int16_t acks) {
  ProduceRequest request;
  request.acks = acks;
  request.timeout_ms = 10'000;
  request.topic_data.emplace_back().name = topic;
  request.topic_data.back().partition_data.emplace_back().records = std::move(batch);
  return request;
}

}  // namespace wire
