#include "cmd/broker/server/runtime/stop_watchdog.h"

#include <utility>

#include <fmt/core.h>

#include "wire/base/log.h"

namespace server {

StopWatchdog::StopWatchdog(Options options, wire::Callback<void(const wire::Error&)> give_up)
    : options_(options),
      give_up_(std::move(give_up)),
      watchdog_("stop watchdog", options.log_interval_ms,
                [this](wire::DurationMs waited_ms) { return check(waited_ms); }) {}

bool StopWatchdog::check(wire::DurationMs waited_ms) {
  if (waited_ms >= options_.timeout_ms) {
    give_up_({wire::ErrorCode::kKafkaStorageError,
              fmt::format("the logs are not closed after {} s, so a disk seems to hang. "
                          "The node ends; its next start recovers the logs",
                          waited_ms / 1000)});
    return false;
  }
  wire::log::warn("the stop has waited {} s for the disks to close the logs", waited_ms / 1000);
  return true;
}

}  // namespace server
