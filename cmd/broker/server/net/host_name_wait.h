// Waits for a host name that the name servers do not know yet.
//
// A container network's name server learns of a container while that starts, and a listener may be
// on the container's own name.
#pragma once

#include <string>

#include "wire/base/callback.h"
#include "wire/base/clock.h"

namespace server {

struct HostNameWait {
  wire::Callback<int()> look_up;  // returns os::Resolution::error
  wire::Callback<void(wire::DurationMs)> sleep;
  const wire::Clock& clock;
};

// Looks up until the name is found or some seconds are over; the last result.  `what` names the
// host in the log.
int wait_for_host_name(const std::string& what, HostNameWait wait);

}  // namespace server
