// Watches the last step of a stop, which blocks on the disks: it logs that the process still waits, and
// gives up on a disk that hangs.
#pragma once

#include "cmd/broker/server/runtime/watchdog.h"
#include "wire/base/callback.h"
#include "wire/base/result.h"
#include "wire/base/types.h"

namespace server {

class StopWatchdog {
 public:
  struct Options {
    wire::DurationMs log_interval_ms = 10'000;
    // The deadline of Apache Kafka's own shutdown.
    wire::DurationMs timeout_ms = 300'000;
  };

  // `give_up` is called on another thread if this still exists after the timeout.
  StopWatchdog(Options options, wire::Callback<void(const wire::Error&)> give_up);

 private:
  bool check(wire::DurationMs waited_ms);

  const Options options_;
  wire::Callback<void(const wire::Error&)> give_up_;
  Watchdog watchdog_;
};

}  // namespace server
