// A timer for pauses whose length is a dynamic broker config, such as log.cleaner.backoff.ms.
#pragma once

#include "cmd/broker/api/services.h"
#include "wire/base/callback.h"

namespace server {

// Calls `action` after `delay_ms`, or as soon as this broker's dynamic configs change, so that a new
// value does not wait for the end of the old pause.  The end of the image watch calls it, too.
void schedule_or_on_config_change(const api::Services& services, wire::DurationMs delay_ms,
                                  wire::Callback<void()> action);

}  // namespace server
