// A consumer of all partitions of a topic on one broker, with the limits of the Java consumer.
#pragma once

#include "bench/load/options.h"
#include "bench/load/replayer.h"
#include "wire/base/result.h"

namespace load {

// Reads from offset 0 on, and fails on any error code and on a gap in the offsets. With
// `options.lag_records` it fetches a partition only while it is that far behind the end.
// The measurement counts records as its requests.
wire::Result<Measurement> run_consumer(const Options& options);

}  // namespace load
