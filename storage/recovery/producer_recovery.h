// Brings back the producers and the transaction indexes of a log whose end is final.
#pragma once

#include <optional>

#include "storage/recovery/found_manifest.h"

namespace storage {

// Rebuilds the damaged ones, or all if the manifest is lost.
wire::Status rebuild_transaction_indexes(LoadingLog& log, const FoundManifest& manifest);
// Replays the batches after the last snapshot, and marks the log if one of them is damaged.  Completes the
// transaction indexes from `first_marker` on.
wire::Status recover_producers(LoadingLog& log, std::optional<wire::Offset> first_marker);

}  // namespace storage
