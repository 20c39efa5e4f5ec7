// Reads the files of a metadata log without opening it, for the checks that precede a node's first write.
#pragma once

#include <string>

#include "absl/functional/function_ref.h"
#include "storage/fs/file_system.h"
#include "wire/base/bytes.h"
#include "wire/base/result.h"

namespace cluster {

// Calls `visit` with each framed record of the newest snapshot, and then of the log after it, committed or
// not.  Skips damaged batches, which opening the log reports.  Blocks.
wire::Status for_each_stored_record(storage::FileSystem& files,
                                    const std::string& metadata_directory,
                                    absl::FunctionRef<void(const wire::Bytes&)> visit);

}  // namespace cluster
