// One fetch of a future log from the replica's own log.  It does for a move between log directories
// what a leader's response does for a follower (Kafka's LocalLeaderEndPoint).
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>

#include "storage/log/log.h"
#include "wire/base/result.h"

namespace cluster::replica {

enum class FutureRead : uint8_t {
  kNothing,     // only truncates, and follows the high watermark and the log start offset
  kFromMemory,  // never waits for a disk
  kPrefetched,  // the last fetch's cold range was prefetched
};

struct FutureFetch {
  enum Change : uint8_t {
    kFollowed,    // the logs agree as far as the future log goes
    kOutOfRange,  // it ended outside of the source, and was reset
    kDiverged,    // it was truncated, and the next fetch may truncate more
  };

  Change change = kFollowed;
  size_t appended_bytes = 0;
  // Must be prefetched before the next fetch.
  std::optional<storage::ColdRange> cold = {};
};

// Truncates `future` if it has diverged from `source`, or else appends a bounded piece.
wire::Result<FutureFetch> fetch_future(storage::Log& source, storage::Log& future, FutureRead read);

// Before the first fetch, and before `source` grows: truncates `future` until the logs agree.
// REQUIRES: neither is suspect.
wire::Status start_future(storage::Log& source, storage::Log& future);

}  // namespace cluster::replica
