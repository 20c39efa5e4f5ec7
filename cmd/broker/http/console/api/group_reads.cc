#include "cmd/broker/http/console/api/group_reads.h"

#include <algorithm>
#include <span>

namespace console {
namespace {

using client::ReadMark;

// A fetch that comes later after the lookup may not be the first: the leader may have forgotten that.
constexpr wire::DurationMs kFirstFetchMs = 10'000;
// A consumer that has not fetched so long after its lookup has paused the partition.
constexpr wire::DurationMs kPausedAfterMs = 3'000;

std::span<const ReadMark> marks_in(const client::ReadMarks& marks,
                                   const client::TopicPartition& partition) {
  const auto found = marks.find(partition);
  if (found == marks.end()) return {};
  return found->second;
}

}  // namespace

std::optional<GroupReads::Start> GroupReads::start_in(
    const client::TopicPartition& partition) const {
  const auto asked = marks_in(lookups, partition);
  const auto first = std::ranges::min_element(asked, {}, &ReadMark::first_ms);
  if (first == asked.end() || first->offset >= 0) return std::nullopt;
  std::map<uint32_t, wire::TimestampMs> asked_ms;
  for (const ReadMark& lookup : asked) asked_ms[lookup.client] = lookup.first_ms;
  Start start{.lowest = INT64_MAX};
  for (const ReadMark& fetch : marks_in(fetches, partition)) {
    const auto since = asked_ms.find(fetch.client);
    if (since == asked_ms.end() || fetch.last_ms < since->second) continue;
    start.lowest = std::min(start.lowest, fetch.offset);
    if (fetch.first_ms - first->first_ms <= kFirstFetchMs)
      start.highest = std::max(start.highest, fetch.offset);
  }
  return start.highest < 0 ? std::nullopt : std::optional(start);
}

bool GroupReads::has_position(const client::TopicPartition& partition, std::string_view client_id,
                              wire::TimestampMs now_ms) const {
  const uint32_t client = client::client_id_hash(client_id);
  const auto asked = marks_in(lookups, partition);
  const auto lookup = std::ranges::find(asked, client, &ReadMark::client);
  // A consumer that keeps its offsets elsewhere looks none up.
  const wire::TimestampMs asked_ms = lookup == asked.end() ? 0 : lookup->last_ms;
  if (lookup != asked.end() && now_ms - asked_ms >= kPausedAfterMs) return true;
  return std::ranges::any_of(marks_in(fetches, partition), [&](const ReadMark& fetch) {
    return fetch.client == client && fetch.is_connected && fetch.last_ms >= asked_ms;
  });
}

}  // namespace console
