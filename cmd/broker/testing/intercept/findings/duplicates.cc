// Finds records that a client has written again because it got no acknowledgement.
//
// Equal records that were both acknowledged are the application's own choice.  A transaction that is
// repeated after its abort has no duplicates either.
#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <string_view>
#include <tuple>
#include <utility>

#include "cmd/broker/testing/intercept/findings/rules.h"

namespace api::findings {
namespace {

// A record without a key may go to another partition, so this has only topic, client and fingerprint.
using Content = std::tuple<wire::Uuid, std::string_view, uint32_t>;

Content content_of(const Observation& write, const Fingerprint& record) {
  return {batch_of(write).partition.topic_id, write.client_id, record.exact};
}

// The broker has recognized the retry of an idempotent producer, and responds with the old offset.
bool is_deduplicated(const Produced& batch) {
  return batch.base_offset < batch.end_offset;
}

// Leaves out transactions, and each write without acknowledgement whose offsets a later one has got:
// either that is its idempotent retry, or a new leader has truncated it.
std::vector<const Observation*> lasting_writes(Observations observations) {
  std::map<Partition, std::map<wire::Offset, size_t>> unacknowledged;  // by their end offsets
  std::vector<const Observation*> writes;
  for (const Observation& observation : observations) {
    const auto* const batch = std::get_if<Produced>(&observation.event);
    if (batch == nullptr || !batch->is_written() || batch->records.empty()) continue;
    const wire::Offset end_offset = batch->base_offset + std::ssize(batch->records);
    auto& earlier = unacknowledged[batch->partition];
    for (auto entry = earlier.upper_bound(batch->base_offset);
         entry != earlier.end() && batch_of(*writes[entry->second]).base_offset < end_offset;
         entry = earlier.erase(entry))
      writes[entry->second] = nullptr;
    if (!batch->transaction.id.empty()) continue;
    if (!batch->is_acknowledged()) earlier[end_offset] = writes.size();
    writes.push_back(&observation);
  }
  std::erase(writes, nullptr);
  return writes;
}

// Of the records without acknowledgement, these are the ones that the application sends many times.
std::set<Content> repeated_on_purpose(const std::vector<const Observation*>& writes) {
  std::map<Content, int> acknowledgements;
  for (const Observation* const write : writes) {
    if (batch_of(*write).is_acknowledged()) continue;
    for (const Fingerprint& record : batch_of(*write).records)
      acknowledgements.try_emplace(content_of(*write, record));
  }
  std::set<Content> repeated;
  for (const Observation* const write : writes) {
    if (!batch_of(*write).is_acknowledged()) continue;
    for (const Fingerprint& record : batch_of(*write).records) {
      const auto count = acknowledgements.find(content_of(*write, record));
      if (count != acknowledgements.end() && ++count->second > 1) repeated.insert(count->first);
    }
  }
  return repeated;
}

bool may_be_retry(const Observation& first, const Observation& second, bool is_repeated) {
  // The second was on its way when the connection closed.
  if (batch_of(first).is_disconnected && first.connection == second.connection) return false;
  // A client's own retry keeps the timestamps.
  const wire::TimestampMs created_ms = batch_of(second).created_ms;
  return !is_repeated || (created_ms >= 0 && created_ms <= batch_of(first).created_ms);
}

struct FirstCopy {
  const Observation* write = nullptr;
  size_t number = 0;  // of the write
  wire::Offset offset = 0;
};

void add_duplicate(const FirstCopy& first, std::map<size_t, report::Finding>& found) {
  const Produced& batch = batch_of(*first.write);
  const auto [entry, is_new] = found.try_emplace(first.number);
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
  const std::vector<const Observation*> writes = lasting_writes(observations);
  const std::set<Content> repeated = repeated_on_purpose(writes);
  std::multimap<Content, FirstCopy> unacknowledged;
  std::map<size_t, report::Finding> by_write;
  for (size_t number = 0; number < writes.size(); ++number) {
    const Observation* const write = writes[number];
    const Produced& batch = batch_of(*write);
    for (const Fingerprint& record : batch.records) {
      const Content content = content_of(*write, record);
      const auto first = unacknowledged.lower_bound(content);
      if (is_deduplicated(batch) || first == unacknowledged.end() || first->first != content ||
          !may_be_retry(*first->second.write, *write, repeated.contains(content)))
        continue;
      add_duplicate(first->second, by_write);
      unacknowledged.erase(first);
    }
    if (batch.is_acknowledged()) continue;
    wire::Offset offset = batch.base_offset;
    for (const Fingerprint& record : batch.records)
      unacknowledged.emplace(content_of(*write, record), FirstCopy{write, number, offset++});
  }
  FindingList found;
  for (auto& [number, finding] : by_write) found.push_back(std::move(finding));
  return found;
}

}  // namespace api::findings
