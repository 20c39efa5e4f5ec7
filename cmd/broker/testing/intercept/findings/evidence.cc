#include "cmd/broker/testing/intercept/findings/evidence.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <tuple>
#include <utility>

#include <fmt/core.h>

#include "cmd/broker/testing/intercept/findings/evidence_log.h"
#include "cmd/broker/testing/intercept/findings/rules.h"
#include "storage/fs/file_system.h"
#include "wire/base/utf8.h"

namespace api::findings {
namespace {

bool is_gap(const Observation& observation) {
  return std::holds_alternative<Gap>(observation.event);
}

bool is_final_gap(const Observation& observation) {
  return is_gap(observation) && std::get<Gap>(observation.event).is_final;
}

bool lacks_fingerprints(const Observation& observation) {
  const auto* const batch = std::get_if<Produced>(&observation.event);
  return batch != nullptr && batch->is_written() && batch->records.empty();
}

FindingList apply_rules(Observations observations, Evidence::Scope scope, bool is_cut,
                        bool has_holes) {
  FindingList found = find_duplicates(observations);
  // The other rules conclude from requests that have not come.
  if (scope == Evidence::Scope::kOneOfSeveralBrokers) return found;
  const auto add = [&found](FindingList more) {
    std::ranges::move(more, std::back_inserter(found));
  };
  add(find_unsent_records(observations));
  // These findings cannot say that the request which they miss may have come unobserved.
  if (has_holes) return found;
  add(find_wrong_offsets(observations));
  add(find_open_transactions(observations, scope == Evidence::Scope::kEndedBrokers && !is_cut));
  add(find_members_that_did_not_leave(observations));
  return found;
}

// Lists the gravest first, and equal ones once.
void list_findings(const FindingList& found, report::Findings& into) {
  std::map<std::pair<bool, report::Finding::Kind>, FindingList> similar;
  size_t dropped = 0;
  for (const report::Finding& finding : found) {
    FindingList& list = similar[{!finding.is_certain_loss, finding.kind}];
    if (std::ranges::count(list, finding) > 0) continue;
    if (list.size() < Evidence::kSimilarFindingsMax) {
      list.push_back(finding);
    } else {
      ++dropped;
    }
  }
  for (auto& [order, list] : similar) std::ranges::move(list, std::back_inserter(into.all));
  if (dropped == 0) return;
  into.notes.push_back(fmt::format("The report lists {} findings of each kind, and leaves out {}.",
                                   Evidence::kSimilarFindingsMax, dropped));
}

}  // namespace

report::Finding finding_at(report::Finding::Kind kind, const Observation& observation,
                           const Partition& partition, wire::Offset offset) {
  return {.kind = kind,
          .client_id = observation.client_id,
          .topic = partition.topic,
          .partition = partition.index,
          .first_offset = offset,
          .last_offset = offset};
}

const Produced& batch_of(const Observation& observation) {
  return std::get<Produced>(observation.event);
}

std::string error_of(const Produced& batch) {
  return std::string(batch.is_disconnected ? "a closed connection" : wire::error_name(batch.error));
}

bool is_fenced(const Produced& batch) {
  using enum wire::ErrorCode;
  return batch.error == kInvalidProducerEpoch || batch.error == kProducerFenced ||
         batch.error == kInvalidTxnState;
}

void Evidence::add_log(const wire::Bytes& log) {
  if (bytes_ + log.size() > kBytesMax)
    return add_missing_log(fmt::format("the brokers have more than {} MiB of it", kBytesMax >> 20));
  auto decoded = decode_observations(log);
  if (!decoded.ok()) return add_missing_log(decoded.error().detail);
  if (decoded->observations.empty()) return add_missing_log("a broker could not save it");
  bytes_ += log.size();
  for (Observation& observation : decoded->observations) {
    if (std::holds_alternative<Started>(observation.event)) ++starts_;
    observation.connection.start = starts_;
    observations_.push_back(std::move(observation));
  }
}

void Evidence::add_files(storage::FileSystem& files, const std::string& directory,
                         std::string_view ending) {
  const auto entries = files.list(directory);
  if (!entries.ok()) return add_missing_log(entries.error().detail);
  for (const storage::DirectoryEntry& entry : *entries) {
    if (!entry.name.ends_with(ending)) continue;
    const auto log = storage::read_file(files, storage::join_path(directory, entry.name));
    log.ok() ? add_log(*log) : add_missing_log(log.error().detail);
  }
}

void Evidence::add_missing_log(const std::string& why) {
  if (why_incomplete_.empty()) why_incomplete_ = wire::escape_controls(why);
}

report::Findings Evidence::judge(Scope scope) && {
  std::ranges::stable_sort(observations_, {}, &Observation::time_ms);
  // What other brokers have seen after that may depend on requests that nobody has observed.
  const auto end = std::ranges::find_if(observations_, is_final_gap);
  const bool is_cut = end != observations_.end();
  const Observations observations(observations_.begin(), end);
  if (std::ranges::any_of(observations, is_gap)) add_missing_log("recording was off for a while");
  const bool has_holes = !why_incomplete_.empty();
  if (is_cut) {
    add_missing_log(
        fmt::format("a broker has reached its limit of {} MiB, and later requests are "
                    "not judged",
                    EvidenceLog::kBytesMax >> 20));
  }

  FindingList found = apply_rules(observations, scope, is_cut, has_holes);
  report::Findings findings;
  if (scope == Scope::kOneOfSeveralBrokers) {
    findings.notes.emplace_back(
        "One broker of several can only find records that it has written twice. `odradek report` "
        "has all findings.");
  } else if (!why_incomplete_.empty()) {
    findings.notes.push_back(fmt::format(
        "The evidence for findings is incomplete, so no loss is certain{}: {}.",
        has_holes ? ", and groups and transactions are not checked" : "", why_incomplete_));
    for (report::Finding& finding : found) {
      if (std::exchange(finding.is_certain_loss, false))
        finding.doubt = "the evidence is incomplete";
    }
  }
  if (std::ranges::any_of(observations, lacks_fingerprints)) {
    findings.notes.push_back(fmt::format(
        "Some topics were not checked for lost and duplicate records: a broker recognizes only its "
        "first {} records, and none of a batch above 16 MiB.",
        EvidenceLog::kFingerprintsMax));
  }
  list_findings(found, findings);
  return findings;
}

}  // namespace api::findings
