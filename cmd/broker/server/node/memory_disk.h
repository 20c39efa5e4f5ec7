// Keeps the logs within their share of the memory, if odradek.durability=memory has them there.
//
// Once half of the share is taken, retention and the cleaner run whenever more has been written.  Before
// that they keep their intervals, because many tests write records that have expired already.
// Only producers are refused.  The rest of the share is for commits, metadata, followers and the cleaner's
// copies.  Lives on shard 0.
#pragma once

#include <cstdint>
#include <optional>

#include "cluster/timers.h"
#include "storage/manager/log_directories.h"
#include "wire/base/clock.h"
#include "wire/base/limited_log.h"
#include "wire/base/result.h"

namespace server {

class MemoryDisk {
 public:
  // For so long a full disk gives an error that producers retry, because it may be making room.
  static constexpr wire::DurationMs kRetriableMs = 2'000;

  // REQUIRES: all of them outlive this.
  MemoryDisk(storage::LogDirectories& directories, cluster::Timers& timers,
             const wire::Clock& clock)
      : directories_(directories), timers_(timers), clock_(clock) {}

  wire::Status admit(int64_t bytes);

 private:
  void make_room_after(wire::DurationMs delay_ms);
  void close_segments();
  wire::Error refusal(const storage::DiskSpace& space);

  storage::LogDirectories& directories_;
  cluster::Timers& timers_;
  const wire::Clock& clock_;
  int64_t admitted_bytes_ = 0;  // since it has last made room
  std::optional<wire::DurationMs> full_since_ms_;
  wire::log::LineLimit limit_{"records that find no memory"};
  cluster::Timer timer_;
};

}  // namespace server
