#include "cmd/client/admin/reset_plan.h"

#include <algorithm>
#include <vector>

#include <fmt/core.h>

#include "cmd/client/admin/groups.h"
#include "cmd/client/admin/offsets.h"
#include "cmd/client/admin/share_positions.h"
#include "cmd/client/errors.h"
#include "wire/base/number.h"
#include "wire/base/text.h"

namespace client {
namespace {

wire::Result<ListedOffsets> listed(Client& client, const std::set<TopicPartition>& partitions,
                                   wire::TimestampMs time) {
  auto offsets = list_offsets(client, partitions, time);
  if (!offsets.ok()) return offsets;
  for (const auto& [partition, answer] : *offsets) {
    if (answer.error == wire::ErrorCode::kNone) continue;
    return wire::Error{answer.error,
                       fmt::format("{}: {}", partition.to_string(), describe(answer.error))};
  }
  return offsets;
}

// A reset makes a share group forget which records it has finished.
wire::Result<wire::Offset> unless_repeating(wire::Offset offset, const TopicPartition& partition,
                                            const ResetFacts& facts) {
  if (offset >= std::min(facts.done_end, facts.end)) return offset;
  return wrong(fmt::format(
      "the group has finished records of {0} between the offsets {1} and {2}, and would get them "
      "again. Reset it to offset {1} to accept that, or to {2} to skip the unfinished ones",
      partition.to_string(), offset, facts.done_end));
}

}  // namespace

wire::Result<wire::Offset> reset_offset(const ResetTarget& target, const TopicPartition& partition,
                                        const ResetFacts& facts) {
  const auto inside = [&](wire::Offset offset) {
    return std::clamp(offset, facts.begin, std::max(facts.begin, facts.end));
  };
  switch (target.kind) {
    case ResetTarget::Kind::kEarliest:
      return facts.begin;
    case ResetTarget::Kind::kLatest:
      return facts.end;
    case ResetTarget::Kind::kCurrent:
      return unless_repeating(facts.committed.value_or(facts.end), partition, facts);
    case ResetTarget::Kind::kOffset:
      return inside(target.value);
    case ResetTarget::Kind::kFromEnd:
      return inside(facts.end - target.value);
    case ResetTarget::Kind::kTimestamp:
      return facts.at_time.value_or(facts.end);
    case ResetTarget::Kind::kShiftBy:
      if (!facts.committed) {
        return wrong(fmt::format(
            "Cannot shift offset for partition {} since there is no current committed offset",
            partition.to_string()));
      }
      if (target.value < 0) return inside(*facts.committed + target.value);
      return unless_repeating(
          inside(*facts.committed + std::min(target.value, INT64_MAX - *facts.committed)),
          partition, facts);
    case ResetTarget::Kind::kOffsets: {
      const auto found = target.offsets.find(partition);
      if (found == target.offsets.end()) {
        return wrong("no offset is given for " + partition.to_string());
      }
      return inside(found->second);
    }
  }
  return wrong("no target");
}

wire::Result<std::map<TopicPartition, wire::Offset>> plan_reset(
    Client& client, const GroupDescription& group, const std::set<TopicPartition>& partitions,
    const ResetTarget& target) {
  const auto begins = listed(client, partitions, kEarliestTime);
  if (!begins.ok()) return begins.error();
  const auto ends = listed(client, partitions, kLatestTime);
  if (!ends.ok()) return ends.error();
  ListedOffsets at_time;
  if (target.kind == ResetTarget::Kind::kTimestamp) {
    auto found = listed(client, partitions, target.value);
    if (!found.ok()) return found.error();
    at_time = std::move(*found);
  }
  CommittedOffsets committed;
  if (target.kind == ResetTarget::Kind::kCurrent || target.kind == ResetTarget::Kind::kShiftBy) {
    auto found = offsets_of(client, group);
    if (!found.ok()) return found.error();
    committed = std::move(*found);
  }
  std::erase_if(committed, [&](const auto& entry) { return !partitions.contains(entry.first); });
  std::map<TopicPartition, SharePosition> positions;
  if (group.is_share() && !committed.empty()) {
    auto found = share_positions(client, group.id, committed);
    if (!found.ok()) return found.error();
    positions = std::move(*found);
  }
  std::map<TopicPartition, wire::Offset> plan;
  for (const TopicPartition& partition : partitions) {
    ResetFacts facts{.begin = begins->at(partition).offset, .end = ends->at(partition).offset};
    if (committed.contains(partition)) facts.committed = committed.at(partition).offset;
    if (const auto position = positions.find(partition); position != positions.end()) {
      facts.committed = position->second.next;
      facts.done_end = position->second.done_end;
    }
    if (at_time.contains(partition) && at_time.at(partition).offset != wire::kNoOffset) {
      facts.at_time = at_time.at(partition).offset;
    }
    const auto offset = reset_offset(target, partition, facts);
    if (!offset.ok()) return offset.error();
    plan[partition] = *offset;
  }
  return plan;
}

wire::Result<std::set<TopicPartition>> parse_partitions(Client& client, const std::string& text,
                                                        Client::Leaders leaders) {
  const std::vector<std::string> parts = wire::split(text, ':');
  if (parts.size() == 1) return partitions_of(client, text, leaders);
  if (parts.size() != 2) {
    return wrong(fmt::format("Invalid topic arg '{}', expected topic name and partitions", text));
  }
  std::set<TopicPartition> partitions;
  for (const std::string& index_text : wire::split(parts[1], ',')) {
    const auto index = wire::parse_number<wire::PartitionIndex>(index_text);
    if (!index) {
      return wrong(
          fmt::format("Invalid partition '{}' specified in topic arg '{}''", index_text, text));
    }
    partitions.insert({parts[0], *index});
  }
  return partitions;
}

}  // namespace client
