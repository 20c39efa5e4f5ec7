// A change to the end of an open file.  It is decided on the shard, and may be applied on any thread.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>

#include "storage/fs/file_system.h"
#include "wire/base/bytes.h"
#include "wire/base/result.h"
#include "wire/base/types.h"

namespace storage {

struct FileEdit {
  std::shared_ptr<File> file;
  int64_t position = 0;
  bool truncates = false;  // the file is cut at `position` first
  wire::Bytes bytes = {};  // written at `position`
  std::optional<wire::TimestampMs> modified_ms = std::nullopt;  // the file's time after the cut

  wire::Status apply() const {
    if (truncates) {
      if (auto status = file->truncate(position); !status) return status;
      if (modified_ms) file->set_modified(*modified_ms);
    }
    return bytes.empty() ? wire::Status() : file->write(position, bytes);
  }
};

}  // namespace storage
