// A group of any type with its offsets, and why it may read nothing.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "cmd/broker/http/console/api/facts.h"
#include "cmd/broker/http/console/api/group_reads.h"
#include "cmd/client/admin/groups.h"

namespace console {

// How long a page that is about something else looks through the groups.
inline constexpr wire::DurationMs kGroupsBudgetMs = 300;

// Of the member that joins and leaves to stage a rebalance (cmd/broker/testing/events/group_events.h).
inline constexpr std::string_view kVisitorClientId = "(chaos)";

struct GroupFacts {
  client::GroupDescription description;
  client::CommittedOffsets committed;
  std::vector<std::string> topics;  // subscribed, assigned, committed or else looked up; sorted
};

// A group with the topics that it reads.
struct GroupView {
  GroupFacts facts;
  std::vector<client::TopicDescription> topics = {};
  Extents extents = {};                  // of all their partitions
  std::optional<GroupReads> reads = {};  // nothing: a broker is down, or an ACL hides them
  bool has_visitor = false;              // which is not among the members
};

struct ListedGroups {
  std::vector<client::GroupListing> groups;  // by id
  std::vector<wire::NodeId> silent_brokers;  // Their groups are missing.
};

// These four block.
wire::Result<ListedGroups> list_reachable_groups(client::Client& client);
wire::Result<GroupFacts> read_group(client::Client& client, const std::string& id);
wire::Result<GroupView> view_group(client::Client& client, const std::string& id);
// As many as can be described within the budget.
std::vector<client::GroupDescription> groups_with_members(client::Client& client);

// Without Java's slash.
std::string member_host(const client::GroupMember& member);
// Negative if there is none.
wire::Offset committed_in(const GroupFacts& group, const client::TopicPartition& partition);
// Counts the records that the partition still has from the committed offset on, or all of them if the
// group has no offset there.  Negative if it is not known.
int64_t lag_in(const GroupFacts& group, const client::TopicPartition& partition,
               const Extents& extents);
// The sum for those partitions of the topic that `extents` has.  Negative if one of them is not known.
int64_t lag_in_topic(const GroupFacts& group, const std::string& topic, const Extents& extents);
// The sum for all topics of the group.  It is also negative if none of them exists.
int64_t total_lag(const GroupFacts& group, const Extents& extents);

struct Finding {
  std::string_view kind;
  std::string text;
  std::string topic = {};
  std::string member = {};
  std::string similar = {};
};

// Blocks.
std::vector<Finding> findings_of(client::Client& client, const GroupView& view);
// Says why the consumers of the view's topics that are in no group read nothing.  `in_groups` has the
// client_id_hash() of all other consumers.  Blocks.
std::vector<Finding> findings_without_group(client::Client& client, const GroupView& view,
                                            const std::set<uint32_t>& in_groups);

// False only if all from `offset` on is known to be transaction markers and aborted records.  Blocks.
bool has_record_from(client::Client& client, const client::TopicPartition& partition,
                     wire::Offset offset, const Extent& extent);

}  // namespace console
