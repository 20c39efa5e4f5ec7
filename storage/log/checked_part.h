// A part of a segment file whose batches were checked in the page cache, on its way to a client.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <vector>

#include "storage/log/checked_range.h"
#include "wire/base/bytes.h"

namespace storage {

using RangeChecks = std::vector<std::shared_ptr<const RangeCheck>>;
// How often readers of one log have missed checked pages in the page cache.  Their reads, and the disk's
// read-ahead, then load pages that nobody has checked.
using EvictionCount = std::atomic<uint64_t>;

// The same part, for one connection to send from its start to its end.  After an eviction, a change of
// the file or some seconds, each piece needs a FilePlace::reload(), which checks its batches again.
// REQUIRES: the ranges of `checks` cover `part`, which is of the last one's file.
wire::Bytes checked_part(wire::Bytes part, RangeChecks checks,
                         std::shared_ptr<EvictionCount> evictions);

}  // namespace storage
