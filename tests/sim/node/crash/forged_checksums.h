// Gives the torn batches on a disk checksums that fit. A recovery then keeps them, as one would
// that checks no checksums.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <utility>

#include "storage/fs/file_system.h"
#include "wire/base/big_endian.h"
#include "wire/base/check.h"
#include "wire/records/record_batch.h"

namespace cluster {

inline void forge_segment_checksums(storage::FileSystem& files, const std::string& path) {
  auto text = storage::read_file(files, path);
  const auto file = files.open(path, storage::OpenMode::kUpdate);
  CHECK(text.ok() && file.ok());
  for (wire::BatchIterator batches(*std::move(text)); batches.next();) {
    if (batches.batch().crc_is_valid()) continue;
    std::array<uint8_t, sizeof(uint32_t)> crc{};
    wire::store_big_endian(crc.data(), batches.batch().computed_crc());
    const std::array chunks{wire::Bytes::copy(crc)};
    CHECK(
        (*file)->write(static_cast<int64_t>(batches.position() + wire::kBatchCrcAt), chunks).ok());
  }
}

inline void forge_checksums(storage::FileSystem& files, const std::string& log_directory) {
  const auto partitions = files.list(log_directory);
  if (!partitions.ok()) return;
  for (const storage::DirectoryEntry& partition : *partitions) {
    if (!partition.is_directory) continue;
    const std::string directory = storage::join_path(log_directory, partition.name);
    const auto entries = files.list(directory);
    CHECK(entries.ok());
    for (const storage::DirectoryEntry& entry : *entries) {
      if (entry.name.ends_with(".log"))
        forge_segment_checksums(files, storage::join_path(directory, entry.name));
    }
  }
}

}  // namespace cluster
