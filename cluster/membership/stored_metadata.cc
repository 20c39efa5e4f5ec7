#include "cluster/membership/stored_metadata.h"

#include <algorithm>
#include <map>
#include <optional>
#include <utility>

#include "cluster/raft/snapshot_store.h"
#include "storage/directory/partition_directory.h"
#include "storage/segment/segment.h"
#include "wire/records/record.h"
#include "wire/records/record_batch.h"

namespace cluster {
namespace {

using VisitFrame = absl::FunctionRef<void(const wire::Bytes&)>;

constexpr int64_t kChunkBytesMin = int64_t{256} << 10;
// No batch of the metadata log is larger.
constexpr int64_t kChunkBytesMax = int64_t{16} << 20;

wire::Status visit_batch(const wire::RecordBatchView& batch, wire::Offset first, VisitFrame visit) {
  if (batch.next_offset() <= first || batch.is_control() || !batch.crc_is_valid()) return {};
  return wire::for_each_record(batch, wire::kDefaultInflateLimit, [&](const wire::Record& record) {
    if (record.value) visit(*record.value);
    return true;
  });
}

// Segments and snapshots are both runs of batches.
wire::Status visit_file(storage::FileSystem& files, const std::string& path, wire::Offset first,
                        VisitFrame visit) {
  const auto file = files.open(path, storage::OpenMode::kRead);
  if (!file.ok()) return file.error();
  const auto size = (*file)->size();
  if (!size.ok()) return size.error();
  int64_t chunk_bytes = kChunkBytesMin;
  for (int64_t position = 0; position < *size;) {
    std::string chunk(static_cast<size_t>(std::min(chunk_bytes, *size - position)), '\0');
    const auto read =
        (*file)->read(position, {reinterpret_cast<uint8_t*>(chunk.data()), chunk.size()});
    if (!read.ok()) return read.error();
    chunk.resize(*read);
    const wire::Bytes run = wire::Bytes::adopt(std::move(chunk));
    size_t used = 0;
    for (wire::BatchIterator batches(run); batches.next();) {
      if (auto status = visit_batch(batches.batch(), first, visit); !status.ok())
        return wire::Error{status.error().code, path + ": " + status.error().detail};
      used = batches.position() + batches.batch().size_bytes();
    }
    position += static_cast<int64_t>(used);
    if (used > 0) continue;
    if (chunk_bytes >= std::min(kChunkBytesMax, *size - position)) break;
    chunk_bytes *= 2;
  }
  return {};
}

}  // namespace

wire::Status for_each_stored_record(storage::FileSystem& files,
                                    const std::string& metadata_directory, VisitFrame visit) {
  const std::string log = storage::join_path(metadata_directory, storage::kMetadataLogDirectory);
  if (!files.exists(log)) return {};
  const auto entries = files.list(log);
  if (!entries.ok()) return entries.error();
  std::optional<std::string> snapshot;
  wire::Offset first = 0;
  std::map<wire::Offset, std::string> segments;
  // The order of the names is the order of the offsets.
  for (const storage::DirectoryEntry& entry : *entries) {
    if (const auto id = raft::parse_snapshot_file_name(entry.name)) {
      snapshot = storage::join_path(log, entry.name);
      first = id->end_offset;
    } else if (const auto base =
                   storage::parse_segment_file_name(entry.name, storage::kLogSuffix)) {
      segments[*base] = storage::join_path(log, entry.name);
    }
  }
  if (snapshot) {
    if (auto status = visit_file(files, *snapshot, 0, visit); !status.ok()) return status;
  }
  auto segment = segments.upper_bound(first);
  if (segment != segments.begin()) --segment;
  for (; segment != segments.end(); ++segment) {
    if (auto status = visit_file(files, segment->second, first, visit); !status.ok()) return status;
  }
  return {};
}

}  // namespace cluster
