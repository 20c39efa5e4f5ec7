// An idempotent producer of keyed records with acks=all, which batches as a stock client does with
// its default configs. Unlike a stock client, it leaves most of a core to the brokers.
#pragma once

#include <cstdint>

#include "bench/load/histogram.h"
#include "bench/load/options.h"
#include "wire/base/result.h"

namespace load {

struct KeyedRun {
  double seconds = 0;
  int64_t records = 0;         // acknowledged within these seconds
  int64_t requests = 0;        // the same
  int64_t records_in_all = 0;  // with those that were acknowledged afterwards
  double broker_cpu_seconds = 0;
  double client_cpu_seconds = 0;
  double machine_cpu_seconds = 0;
  Histogram latency;   // from the time at which a record was due; empty at full speed
  Histogram lateness;  // the part of it until the producer itself ran and saw that
};

// Sends `options.rate` records a second to random partitions, whatever the latency is. With a rate
// of 0 it keeps the client's buffer full. Fails on any error code and on a gap in the offsets.
wire::Result<KeyedRun> run_keyed_producer(const Options& options);

}  // namespace load
