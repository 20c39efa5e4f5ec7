// Finds records that a client has written again because it got no acknowledgement.
//
// Equal records that were both acknowledged are the application's own choice.  A transaction that is
// repeated after its abort has no duplicates either.
#include <algorithm>
#include <map>
#include <set>
#include <string_view>
#include <tuple>
#include <utility>

#include "cmd/broker/testing/intercept/findings/rules.h"

namespace api::findings {
namespace {

const Produced* write_without_transaction(const Observation& observation) {
  const auto* const batch = std::get_if<Produced>(&observation.event);
  return batch != nullptr && batch->is_written() && batch->transaction.id.empty() ? batch : nullptr;
}

// The broker has recognized the retry of an idempotent producer, and responds with the old offset.
bool is_deduplicated(const Produced& batch) {
  return batch.base_offset < batch.end_offset;
}

struct FirstCopy {
  const Observation* write = nullptr;
  wire::Offset offset = 0;
};

void add_duplicate(const FirstCopy& first, std::map<const Observation*, report::Finding>& found) {
  const auto& batch = std::get<Produced>(first.write->event);
  const auto [entry, is_new] = found.try_emplace(first.write);
  report::Finding& finding = entry->second;
  if (is_new) {
    finding = finding_at(report::Finding::Kind::kWrittenTwice, *first.write, batch.partition,
                         first.offset);
    finding.error = error_of(batch);
    finding.record_count = 0;
  }
  finding.first_offset = std::min(finding.first_offset, first.offset);
  finding.last_offset = std::max(finding.last_offset, first.offset);
  ++finding.record_count;
}

}  // namespace

FindingList find_duplicates(Observations observations) {
  std::set<std::pair<Partition, wire::Offset>> deduplicated;
  for (const Observation& observation : observations) {
    const Produced* const batch = write_without_transaction(observation);
    if (batch != nullptr && batch->is_acknowledged() && is_deduplicated(*batch))
      deduplicated.emplace(batch->partition, batch->base_offset);
  }
  // By topic, client and fingerprint, because a record without a key may go to another partition.
  std::multimap<std::tuple<wire::Uuid, std::string_view, uint32_t>, FirstCopy> unacknowledged;
  // The pointers are into one array, so they have its order.
  std::map<const Observation*, report::Finding> by_write;
  for (const Observation& observation : observations) {
    const Produced* const batch = write_without_transaction(observation);
    if (batch == nullptr || is_deduplicated(*batch)) continue;
    const auto key_of = [&](const Fingerprint& record) {
      return std::tuple(batch->partition.topic_id, std::string_view(observation.client_id),
                        record.exact);
    };
    for (const Fingerprint& record : batch->records) {
      const auto first = unacknowledged.lower_bound(key_of(record));
      if (first == unacknowledged.end() || first->first != key_of(record)) continue;
      add_duplicate(first->second, by_write);
      unacknowledged.erase(first);
    }
    if (batch->is_acknowledged() || deduplicated.contains({batch->partition, batch->base_offset}))
      continue;
    wire::Offset offset = batch->base_offset;
    for (const Fingerprint& record : batch->records)
      unacknowledged.emplace(key_of(record), FirstCopy{&observation, offset++});
  }
  FindingList found;
  for (auto& [write, finding] : by_write) found.push_back(std::move(finding));
  return found;
}

}  // namespace api::findings
