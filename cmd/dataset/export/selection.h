// Reads the committed records that an export has chosen.
#pragma once

#include <cstdint>
#include <optional>

#include "absl/functional/function_ref.h"
#include "cmd/client/admin/topic_partition.h"
#include "cmd/client/client.h"
#include "cmd/client/records/reader.h"
#include "cmd/dataset/progress.h"
#include "wire/records/record.h"

namespace dataset {

struct Selection {
  std::optional<wire::TimestampMs> since;
  std::optional<wire::TimestampMs> until;  // excluded
  std::optional<int64_t> last;             // of those within the times

  bool has_time(wire::TimestampMs time) const {
    return (!since || time >= *since) && (!until || time < *until);
  }
};

struct OffsetRange {
  client::TopicPartition partition;
  wire::Offset begin = 0;
  wire::Offset end = 0;  // at most the last stable offset
};

using VisitRecord = absl::FunctionRef<wire::Status(const wire::RecordView&)>;

// Reads one partition after another.  Those of one topic share a request for metadata.
class SelectionReader {
 public:
  // REQUIRES: the arguments outlive this.
  SelectionReader(client::Client& client, const Selection& selection, Progress& progress);

  wire::Status read(OffsetRange range, VisitRecord visit);

 private:
  wire::Status read_all(const OffsetRange& range, VisitRecord visit);
  wire::Status read_within_times(const OffsetRange& range, VisitRecord visit);

  client::Client& client_;
  const Selection& selection_;
  Progress& progress_;
  client::RecordReader reader_;
};

}  // namespace dataset
