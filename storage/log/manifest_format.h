// The file `manifest` in a partition's directory: what the log had on the disk at a recent moment.  By it a
// start notices a segment that is gone or short, and a transaction index or leader epochs that have changed.
//
//   0                        version
//   4                        number of lines that follow
//   1700 951033817           log start offset, and the checksum of the leader epochs
//   0 1048210 2 3518112034   base offset, size, and the count and checksum of the aborted transactions
//   1742 -1 0 0              the active segment
//   #crc32c 0 2212294583     see checkpoint_text.h
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "storage/segment/transaction_index.h"
#include "wire/base/types.h"

namespace storage {

inline constexpr std::string_view kManifestFile = "manifest";

struct Manifest {
  static constexpr int64_t kActive = -1;  // as a size

  struct Entry {
    wire::Offset base_offset = 0;
    int64_t size = 0;
    AbortedChecksum aborted = {};

    bool operator==(const Entry&) const = default;
  };

  wire::Offset start_offset = 0;
  uint32_t epochs_checksum = 0;      // see LeaderEpochs::checksum()
  std::vector<Entry> segments = {};  // rising

  std::string to_text() const;
  // Nothing if it is torn or damaged.
  static std::optional<Manifest> parse(std::string_view text);
  bool operator==(const Manifest&) const = default;
};

}  // namespace storage
