// The directory ids by which a broker takes one of its replicas offline.
#pragma once

#include "wire/base/uuid.h"

namespace cluster {

// No directory has this id, so the controller takes a replica in it for offline.  It stands for one of
// several, or for one whose id cannot be read.
inline constexpr wire::Uuid kAnyOfflineDirectory{1, 0};
// The same for a replica whose log is suspect.  Odradek's controller also ends its eligibility.
inline constexpr wire::Uuid kSuspectDirectory{1, 1};

}  // namespace cluster
