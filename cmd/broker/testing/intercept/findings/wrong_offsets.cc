// Finds records that a group has skipped, and commits that are one too low.
//
// A Fetch names no group, so only the client id links it to a commit.  Consumers that share an id
// count as one that has fetched what any of them has, which can hide a finding.
#include <algorithm>
#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <utility>

#include "cmd/broker/testing/intercept/findings/rules.h"
#include "cmd/broker/testing/intercept/findings/written_records.h"

namespace api::findings {
namespace {

// Later fetches can take back so many skips of a group, and count for so many groups of a client.
constexpr size_t kRecentMax = 16;

template <typename Item>
void keep_recent(std::vector<Item>& items, Item item) {
  std::erase(items, item);
  if (items.size() == kRecentMax) items.erase(items.begin());
  items.push_back(item);
}

class OffsetReplay {
 public:
  FindingList find(Observations observations) && {
    for (const Observation& observation : observations)
      std::visit([&](const auto& event) { replay(observation, event); }, observation.event);
    FindingList found;
    for (auto& [partition, skip] : skips_) {
      if (skip.kind == Kind::kStartedAtEnd) {
        skip.first_offset = written_.first_from(*partition, skip.first_offset);
        skip.last_offset = written_.last_up_to(*partition, skip.last_offset);
      }
      if (skip.first_offset >= 0 && skip.first_offset <= skip.last_offset)
        found.push_back(std::move(skip));
    }
    for (auto& [key, group] : groups_) {
      if (group.too_low && !have_committed_all_.contains({key.first.topic_id, key.second}))
        found.push_back(*std::move(group.too_low));
    }
    return found;
  }

 private:
  using Kind = report::Finding::Kind;

  // This is a group on a partition.
  struct Group {
    wire::Offset committed = wire::kNoOffset;
    wire::Offset reached = wire::kNoOffset;  // by a fetch, a commit or a start at the end
    // Whether its commits were 1, 2, 3 and so on behind its start, as the right ones of each record are.
    bool counts_each_record = true;
    // This is the offset of its last commit if that has failed, and the group's changes up to then.
    wire::Offset failed_commit = wire::kNoOffset;
    int64_t changes_at_failed_commit = 0;
    std::optional<report::Finding> too_low;
    std::vector<size_t> open_skips;  // in skips_
  };
  // This is a client on a partition.
  struct Reader {
    wire::Offset started_at = wire::kNoOffset;
    wire::Offset reached = wire::kNoOffset;  // by a fetch or a seek
    wire::Offset rewound_to = wire::kNoOffset;
    wire::Offset last_record = wire::kNoOffset;
    wire::Offset listed_end = wire::kNoOffset;
    Connection connection;       // of its last position
    std::string_view new_group;  // the last of its groups that had no commit
    bool awaits_position = false;
    std::vector<Group*> groups;  // that one, and those for which it has committed since
  };

  Reader& reader_of(const Observation& observation, const Partition& partition) {
    return readers_[{partition, observation.client_id}];
  }

  void replay(const Observation&, const auto&) {}
  void replay(const Observation&, const Produced& batch) { written_.add(batch); }
  void replay(const Observation&, const TransactionEnded& end) { written_.end_transaction(end); }
  void replay(const Observation&, const Membership& member) { ++member_changes_[member.group_id]; }

  void replay(const Observation& observation, const FoundNoCommit& lookup) {
    lookups_.emplace(observation.connection, lookup.group_id);
    Group& group = groups_[{lookup.partition, lookup.group_id}];
    group.committed = wire::kNoOffset;
    Reader& reader = reader_of(observation, lookup.partition);
    reader.awaits_position = true;
    if (std::exchange(reader.new_group, lookup.group_id) != lookup.group_id) reader.groups.clear();
    keep_recent(reader.groups, &group);
  }

  void replay(const Observation& observation, const Listed& listed) {
    wire::Offset& start_offset = start_offsets_[listed.partition];
    start_offset = std::max(start_offset, listed.start_offset);
    if (listed.end_offset < 0) return;
    Reader& reader = reader_of(observation, listed.partition);
    reader.listed_end = listed.end_offset;
    if (reader.awaits_position) note_restart_at_end(observation, listed, reader.new_group);
  }

  // A consumer drops what it has fetched when it joins again, so its failed commit says how far it had
  // come.  Its next Fetch may go on where the last one has ended, and is then no new position.
  void note_restart_at_end(const Observation& observation, const Listed& listed,
                           std::string_view group_id) {
    Group& group = groups_[{listed.partition, group_id}];
    if (group.failed_commit < 0 || member_changes_[group_id] == group.changes_at_failed_commit)
      return;
    const wire::Offset failed_commit = std::exchange(group.failed_commit, wire::kNoOffset);
    // What it has not even fetched is skipped without doubt, once it has its position.
    const wire::Offset fetched_end = std::min(group.reached, listed.end_offset);
    if (failed_commit >= fetched_end) return;
    report::Finding skip = finding_at(Kind::kStartedAtEnd, observation, listed.partition, 0);
    skip.doubt = "it had fetched that far before it joined again";
    group.reached = failed_commit;
    add_skip(std::move(skip), listed.partition, group_id, fetched_end);
  }

  void replay(const Observation& observation, const Positioned& position) {
    Reader& reader = reader_of(observation, position.partition);
    const bool is_start = std::exchange(reader.awaits_position, false);
    if (std::exchange(reader.connection, observation.connection) == observation.connection &&
        !is_start)
      note_seek(reader, position.offset);
    if (is_start || reader.started_at < 0) reader.started_at = position.offset;
    reader.reached = std::max(reader.reached, position.offset);
    if (!is_start || position.offset != reader.listed_end) return;
    add_skip(finding_at(Kind::kStartedAtEnd, observation, position.partition, 0),
             position.partition, reader.new_group, position.offset);
  }

  // A consumer may commit the target of a seek before it fetches there.
  void note_seek(Reader& reader, wire::Offset offset) {
    reader.rewound_to = offset < reader.reached ? offset : wire::kNoOffset;
    for (const Group* const group : reader.groups) {
      for (const size_t index : group->open_skips) {
        report::Finding& skip = skips_[index].second;
        if (skip.kind == Kind::kCommitBeyondFetched && skip.last_offset + 1 == offset)
          skip.first_offset = offset;
      }
    }
  }

  void replay(const Observation& observation, const Fetched& fetched) {
    Reader& reader = reader_of(observation, fetched.partition);
    reader.reached = std::max(reader.reached, fetched.end_offset);
    reader.last_record = std::max(reader.last_record, fetched.last_record);
    for (Group* const group : reader.groups) {
      group->reached = std::max(group->reached, fetched.end_offset);
      for (const size_t index : group->open_skips) {
        report::Finding& skip = skips_[index].second;
        if (fetched.first_offset <= skip.first_offset) {
          skip.first_offset = std::max(skip.first_offset, fetched.end_offset);
        } else if (fetched.first_offset <= skip.last_offset) {
          skip.last_offset = fetched.first_offset - 1;
        }
      }
    }
  }

  void replay(const Observation& observation, const Committed& commit) {
    Group& group = groups_[{commit.partition, commit.group_id}];
    Reader& reader = reader_of(observation, commit.partition);
    // An admin client sets the offsets of others, and may have their client id.  A consumer that is no
    // member differs from it in that it has asked where to start.
    const bool is_of_reader =
        reader.reached >= 0 && (commit.is_of_member || !commit.transaction.id.empty() ||
                                lookups_.contains({observation.connection, commit.group_id}));
    if (is_of_reader) {
      keep_recent(reader.groups, &group);
      group.failed_commit = commit.is_accepted ? wire::kNoOffset : commit.offset;
      group.changes_at_failed_commit = member_changes_[commit.group_id];
      if (reader.last_record >= 0 && commit.offset > reader.last_record)
        have_committed_all_.emplace(commit.partition.topic_id, commit.group_id);
    }
    if (!commit.is_accepted || commit.offset == group.committed) return;
    const wire::Offset previous = std::exchange(group.committed, commit.offset);
    group.counts_each_record &= commit.offset == (previous < 0 ? reader.started_at : previous) + 1;
    group.too_low.reset();
    if (is_of_reader) judge_commit(observation, commit, reader, group);
    group.reached = std::max(group.reached, commit.offset);
  }

  void judge_commit(const Observation& observation, const Committed& commit, const Reader& reader,
                    Group& group) {
    // A client that has asked for the end, and commits it, means to go there.
    if (commit.offset != reader.listed_end) {
      add_skip(
          finding_at(Kind::kCommitBeyondFetched, observation, commit.partition, reader.reached),
          commit.partition, commit.group_id, commit.offset);
    }
    // A consumer that stops just before the last record commits the same offset, so any sign of that counts.
    if (commit.offset < 0 || commit.offset != reader.last_record || commit.is_by_library ||
        group.counts_each_record || commit.offset == reader.rewound_to ||
        written_.first_from(commit.partition, commit.offset + 1) >= 0)
      return;
    group.too_low = finding_at(Kind::kCommitTooLow, observation, commit.partition, commit.offset);
    group.too_low->group_id = commit.group_id;
  }

  void add_skip(report::Finding skip, const Partition& partition, std::string_view group_id,
                wire::Offset end_offset) {
    Group& group = groups_[{partition, group_id}];
    skip.group_id = group_id;
    skip.first_offset = std::max({skip.first_offset, group.reached, start_offsets_[partition]});
    skip.last_offset = end_offset - 1;
    if (skip.first_offset > skip.last_offset) return;
    group.reached = end_offset;
    keep_recent(group.open_skips, skips_.size());
    skips_.emplace_back(&partition, std::move(skip));
  }

  // The views and the pointers to partitions are into the observations.
  std::map<std::pair<Partition, std::string_view>, Reader> readers_;
  std::map<std::pair<Partition, std::string_view>, Group> groups_;
  std::map<Partition, wire::Offset> start_offsets_;
  std::map<std::string_view, int64_t> member_changes_;  // by group
  std::set<std::pair<Connection, std::string_view>> lookups_;
  // These groups know what to commit: on that topic they have once committed all that they had fetched.
  std::set<std::pair<wire::Uuid, std::string_view>> have_committed_all_;
  WrittenRecords written_;
  std::vector<std::pair<const Partition*, report::Finding>> skips_;
};

}  // namespace

FindingList find_wrong_offsets(Observations observations) {
  return OffsetReplay().find(observations);
}

}  // namespace api::findings
