// Brings back the producers and the transaction indexes of a log whose end is final.
#pragma once

#include <optional>

#include "storage/log/log_aborts.h"
#include "storage/log/log_producers.h"
#include "storage/recovery/found_manifest.h"

namespace storage {

// Rebuilds the damaged ones, or all if the manifest is lost.
wire::Status rebuild_transaction_indexes(LoadingLog& log, const FoundManifest& manifest,
                                         LogAborts& aborts);
// Replays the batches after the last snapshot, and marks the log if one of them is damaged.  Completes the
// transaction indexes from `first_marker` on.
wire::Status recover_producers(LoadingLog& log, LogProducers& producers, LogAborts& aborts,
                               std::optional<wire::Offset> first_marker);

}  // namespace storage
