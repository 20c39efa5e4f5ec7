#include "cluster/metadata/local_image.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "wire/records/record.h"
#include "wire/records/record_batch.h"

namespace cluster::metadata {
namespace {

constexpr int64_t kReadBytes = int64_t{1} << 20;

bool is_of_security(const MetadataRecord& record) {
  if (const auto* config = std::get_if<wire::ConfigRecord>(&record.message))
    return config->resource_type == static_cast<int8_t>(ConfigResourceType::kBroker);
  return std::holds_alternative<wire::AccessControlEntryRecord>(record.message) ||
         std::holds_alternative<wire::RemoveAccessControlEntryRecord>(record.message) ||
         std::holds_alternative<wire::UserScramCredentialRecord>(record.message) ||
         std::holds_alternative<wire::RemoveUserScramCredentialRecord>(record.message);
}

// Calls `visit` with each metadata record from `offset` on, and with its offset.
template <typename Visit>
wire::Status for_each_from(storage::Log& log, wire::Offset offset, const Visit& visit) {
  while (true) {
    storage::ReadRequest request;
    request.offset = offset;
    request.max_bytes = kReadBytes;
    const auto read = log.read(request);
    if (!read.ok()) return read.error();
    for (wire::BatchIterator batches(read->records); batches.next();) {
      const wire::RecordBatchView& batch = batches.batch();
      offset = batch.next_offset();
      if (batch.is_control()) continue;
      auto status =
          wire::for_each_record(batch, wire::kDefaultInflateLimit, [&](wire::Record record) {
            // ImageLoader reports a record that does not decode, when it is committed.
            const auto decoded = decode_record(record.value.value_or(wire::Bytes()));
            if (decoded.ok()) visit(*decoded, record.offset);
            return true;
          });
      if (!status.ok()) return status;
    }
    if (offset == request.offset) return {};
  }
}

}  // namespace

wire::Result<ImagePtr> local_image(const ImagePtr& committed, storage::Log& log,
                                   std::span<const MetadataRecord> bootstrap) {
  MetadataDelta delta(committed);
  Provenance provenance = committed->provenance();
  bool is_empty = provenance.last_offset < 0;
  wire::Status replayed;
  const auto replay = [&](const MetadataRecord& record, wire::Offset offset) {
    is_empty = false;
    if (!is_of_security(record) || !replayed.ok()) return;
    replayed = delta.replay(record, offset);
    provenance.last_offset = offset;
  };
  const wire::Offset first = std::max(provenance.last_offset + 1, log.log_start_offset());
  if (first < log.log_end_offset()) {
    if (auto read = for_each_from(log, first, replay); !read.ok()) return read.error();
  }
  if (is_empty) {
    for (const MetadataRecord& record : bootstrap) replay(record, -1);
  }
  if (!replayed.ok()) return replayed.error();
  return std::move(delta).build(provenance);
}

}  // namespace cluster::metadata
