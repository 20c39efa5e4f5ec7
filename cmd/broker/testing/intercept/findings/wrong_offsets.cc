// Finds records that a group has skipped, and commits that are one too low.
//
// A Fetch names no group, so only the client id links it to a commit.  Consumers that share an id
// count as one that has fetched what any of them has, which can hide a finding.
#include <algorithm>
#include <cstddef>
#include <map>
#include <optional>
#include <string_view>
#include <utility>

#include "cmd/broker/testing/intercept/findings/rules.h"

namespace api::findings {
namespace {

// Of a reader's skips, later fetches can take back so many.
constexpr size_t kOpenSkipsMax = 16;

class OffsetReplay {
 public:
  FindingList find(Observations observations) && {
    for (const Observation& observation : observations)
      std::visit([&](const auto& event) { replay(observation, event); }, observation.event);
    std::erase_if(skips_, [](const auto& skip) { return skip.first_offset > skip.last_offset; });
    for (auto& [key, group] : groups_) {
      if (group.too_low && !group.has_committed_all) skips_.push_back(*std::move(group.too_low));
    }
    return std::move(skips_);
  }

 private:
  using Kind = report::Finding::Kind;

  // A client on a partition.
  struct Reader {
    wire::Offset reached = wire::kNoOffset;  // by a fetch or a seek
    wire::Offset last_record = wire::kNoOffset;
    wire::Offset listed_end = wire::kNoOffset;
    // The last of its groups that had no commit, and how far the client has fetched since.
    std::string_view new_group;
    wire::Offset reached_in_new_group = wire::kNoOffset;
    bool awaits_position = false;
    std::vector<size_t> open_skips;  // in skips_
  };
  // A group on a partition.
  struct Group {
    wire::Offset committed = wire::kNoOffset;
    bool has_committed_all = false;  // that it had fetched, so it knows what to commit
    std::optional<report::Finding> too_low;
  };
  struct Log {
    wire::Offset start_offset = 0;
    std::optional<wire::Offset> first_written;  // since the recording began
  };

  Reader& reader_of(const Observation& observation, const Partition& partition) {
    return readers_[{partition, observation.client_id}];
  }

  void replay(const Observation&, const auto&) {}

  void replay(const Observation&, const Produced& batch) {
    if (!batch.is_written()) return;
    std::optional<wire::Offset>& first = logs_[batch.partition].first_written;
    first = std::min(first.value_or(batch.base_offset), batch.base_offset);
  }

  void replay(const Observation& observation, const FoundNoCommit& lookup) {
    groups_[{lookup.partition, lookup.group_id}].committed = wire::kNoOffset;
    Reader& reader = reader_of(observation, lookup.partition);
    reader.awaits_position = true;
    if (std::exchange(reader.new_group, lookup.group_id) == lookup.group_id) return;
    reader.reached_in_new_group = wire::kNoOffset;
    reader.open_skips.clear();
  }

  void replay(const Observation& observation, const Listed& listed) {
    wire::Offset& start_offset = logs_[listed.partition].start_offset;
    start_offset = std::max(start_offset, listed.start_offset);
    if (listed.end_offset >= 0)
      reader_of(observation, listed.partition).listed_end = listed.end_offset;
  }

  void replay(const Observation& observation, const Positioned& position) {
    Reader& reader = reader_of(observation, position.partition);
    reader.reached = std::max(reader.reached, position.offset);
    const std::optional<wire::Offset> first_written = logs_[position.partition].first_written;
    if (!std::exchange(reader.awaits_position, false) || position.offset != reader.listed_end ||
        !first_written)
      return;
    add_skip(finding_at(Kind::kStartedAtEnd, observation, position.partition,
                        std::max(*first_written, reader.reached_in_new_group)),
             position.partition, reader.new_group, position.offset, reader);
  }

  void replay(const Observation& observation, const Fetched& fetched) {
    Reader& reader = reader_of(observation, fetched.partition);
    reader.reached = std::max(reader.reached, fetched.end_offset);
    reader.reached_in_new_group = std::max(reader.reached_in_new_group, fetched.end_offset);
    reader.last_record = std::max(reader.last_record, fetched.last_record);
    for (const size_t index : reader.open_skips) {
      report::Finding& skip = skips_[index];
      if (fetched.first_offset <= skip.first_offset) {
        skip.first_offset = std::max(skip.first_offset, fetched.end_offset);
      } else if (fetched.first_offset <= skip.last_offset) {
        skip.last_offset = fetched.first_offset - 1;
      }
    }
  }

  void replay(const Observation& observation, const Committed& commit) {
    Group& group = groups_[{commit.partition, commit.group_id}];
    const wire::Offset previous = std::exchange(group.committed, commit.offset);
    Reader& reader = reader_of(observation, commit.partition);
    group.too_low.reset();
    // A client that has not fetched sets the offsets of others, as an admin client does.
    if (reader.reached < 0) return;
    add_skip(finding_at(Kind::kCommitBeyondFetched, observation, commit.partition,
                        std::max(reader.reached, previous)),
             commit.partition, commit.group_id, commit.offset, reader);
    if (reader.last_record < 0) return;
    group.has_committed_all |= commit.offset > reader.last_record;
    if (commit.offset != reader.last_record) return;
    group.too_low = finding_at(Kind::kCommitTooLow, observation, commit.partition, commit.offset);
    group.too_low->group_id = commit.group_id;
  }

  void add_skip(report::Finding skip, const Partition& partition, std::string_view group_id,
                wire::Offset end_offset, Reader& reader) {
    skip.group_id = group_id;
    skip.first_offset = std::max(skip.first_offset, logs_[partition].start_offset);
    skip.last_offset = end_offset - 1;
    if (skip.first_offset > skip.last_offset) return;
    if (reader.open_skips.size() == kOpenSkipsMax)
      reader.open_skips.erase(reader.open_skips.begin());
    reader.open_skips.push_back(skips_.size());
    skips_.push_back(std::move(skip));
  }

  // The views are into the observations.
  std::map<std::pair<Partition, std::string_view>, Reader> readers_;
  std::map<std::pair<Partition, std::string_view>, Group> groups_;
  std::map<Partition, Log> logs_;
  FindingList skips_;
};

}  // namespace

FindingList find_wrong_offsets(Observations observations) {
  return OffsetReplay().find(observations);
}

}  // namespace api::findings
