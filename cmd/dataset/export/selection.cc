#include "cmd/dataset/export/selection.h"

#include <algorithm>
#include <utility>

#include <fmt/core.h>

namespace dataset {

SelectionReader::SelectionReader(client::Client& client, const Selection& selection,
                                 Progress& progress)
    : client_(client),
      selection_(selection),
      progress_(progress),
      reader_(client, {.isolation = client::Isolation::kReadCommitted,
                       .partition_fetch_bytes = 1 << 20,
                       .reset = {.kind = client::StartPosition::Kind::kEarliest},
                       .is_bounded = true}) {}

wire::Status SelectionReader::read_all(const OffsetRange& range, VisitRecord visit) {
  if (range.begin >= range.end) return {};
  reader_.watch_only({range.partition.topic});
  reader_.assign({{range.partition, range.begin}});
  std::optional<client::Wait> wait;
  for (wire::Offset position = range.begin; position < range.end;) {
    wire::Status visited;
    wire::Status polled = reader_.poll([&](const client::FetchedRecord& fetched) {
      if (fetched.record.offset >= range.end) return false;
      visited = visit(fetched.record);
      return visited.ok();
    });
    if (!visited) return visited;
    if (!polled) return polled;
    const wire::Offset reached = reader_.positions().at(range.partition);
    if (std::exchange(position, reached) < reached) {
      wait.reset();
      continue;
    }
    if (!wait) wait.emplace(client_.caller(), client_.options().api_timeout_ms);
    const std::string why = fmt::format("{} gives no records from offset {} to {}",
                                        range.partition.to_string(), position, range.end);
    if (!wait->again(why)) return wire::Error{wire::ErrorCode::kRequestTimedOut, why};
  }
  return {};
}

// Timestamps need not rise with offsets, so each one is compared.
wire::Status SelectionReader::read_within_times(const OffsetRange& range, VisitRecord visit) {
  return read_all(range, [&](const wire::RecordView& record) {
    if (auto going = progress_.count_record(); !going) return going;
    return selection_.has_time(record.timestamp) ? visit(record) : wire::Status();
  });
}

wire::Status SelectionReader::read(OffsetRange range, VisitRecord visit) {
  int64_t surplus = 0;
  if (selection_.last && *selection_.last < range.end - range.begin) {
    // Compaction and transactions leave gaps, so this counts records in growing steps from the end.
    OffsetRange step{range.partition, range.end, range.end};
    for (surplus = -*selection_.last; surplus < 0 && step.begin > range.begin;) {
      step.end = step.begin;
      step.begin = std::max(range.begin, step.end - std::max(-surplus, range.end - step.end));
      auto counted = read_within_times(step, [&surplus](const wire::RecordView&) {
        ++surplus;
        return wire::Status();
      });
      if (!counted) return counted;
    }
    range.begin = step.begin;
  }
  return read_within_times(range, [&](const wire::RecordView& record) {
    return surplus-- > 0 ? wire::Status() : visit(record);
  });
}

}  // namespace dataset
