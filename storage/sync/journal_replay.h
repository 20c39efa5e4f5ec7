// The start after a crash: the logs get the batches that only their directory's journal has.
#pragma once

#include <span>

#include "storage/log/log.h"
#include "storage/side_by_side.h"
#include "wire/base/result.h"

namespace storage {

struct Replayed {
  bool may_have_lost_records = false;  // a damaged part of the journal had some that a log lacks
};

// Appends to `logs`, syncs them, and removes the journal, or renames a damaged one.  Nothing happens if
// there is none.  Blocks.
// After an error the journal is still there.  REQUIRES: `logs` include all logs of `directory`, and they
// have just been recovered.
wire::Result<Replayed> replay_journal(LogDirectory& directory, std::span<Log* const> logs,
                                      Helpers helpers);

// REQUIRES: the segments of all logs of `directory` are synced.  Blocks.
wire::Status remove_journal(const LogDirectory& directory);

}  // namespace storage
