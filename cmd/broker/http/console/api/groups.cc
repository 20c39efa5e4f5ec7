// The list of groups, one group, and the reset of its offsets.
#include <algorithm>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <fmt/core.h>

#include "cluster/metadata/image.h"
#include "cmd/broker/api/internal_topics.h"
#include "cmd/broker/api/services.h"
#include "cmd/broker/http/console/api/group_facts.h"
#include "cmd/broker/http/console/api/handlers.h"
#include "cmd/broker/http/console/api/record_scan.h"
#include "cmd/client/admin/group_members.h"
#include "cmd/client/admin/reset_plan.h"
#include "cmd/client/records/reader.h"
#include "wire/base/text.h"

namespace console {
namespace {

constexpr int64_t kGroupsPerPageMax = 500;

// Why there may be more groups than are listed.
std::vector<std::string> why_groups_are_missing(const Call& call, const ListedGroups& listed) {
  std::vector<std::string> reasons;
  reasons.reserve(listed.silent_brokers.size() + 1);
  for (const wire::NodeId id : listed.silent_brokers)
    reasons.push_back(fmt::format("Broker {} is down, or still loads its groups.", id));
  // Metadata would not tell a user who may not describe that topic.
  call.on_shard([&](api::Services& services) {
    const auto topic = services.image->topic(api::kOffsetsTopic);
    const auto is_offline = [](const auto& partition) {
      return partition->leader == wire::kNoNode;
    };
    if (topic != nullptr && std::ranges::any_of(topic->partitions, is_offline))
      reasons.push_back(fmt::format("A partition of {} has no leader.", api::kOffsetsTopic));
  });
  return reasons;
}

// Opens the object of a partition.
JsonWriter& write_committed(const GroupFacts& group, const client::TopicPartition& partition,
                            JsonWriter& json) {
  json.object().field("topic", partition.topic).field("partition", partition.partition);
  return json.known("committed", committed_in(group, partition));
}

void write_members(const GroupFacts& group, const Extents& extents, JsonWriter& json) {
  const auto& members = group.description.members;
  Offsets owners;  // indexes of members
  json.array("members");
  for (const client::GroupMember& member : members) {
    json.object().field("id", member.id).known("instance_id", member.instance_id);
    json.field("client_id", member.client_id).field("host", member_host(member));
    json.field("subscription", member.subscription).array("assignment");
    for (const client::TopicPartition& partition : member.assignment) {
      json.object().field("topic", partition.topic).field("partition", partition.partition).end();
      owners[partition] = &member - members.data();
    }
    json.end().end();
  }
  json.end().array("partitions");
  const client::GroupMember nobody;
  for (const auto& [partition, extent] : extents) {
    const auto found = owners.find(partition);
    const auto& owner =
        found == owners.end() ? nobody : members[static_cast<size_t>(found->second)];
    write_committed(group, partition, json).known("start", extent.start).known("end", extent.end);
    json.known("lag", lag_in(group, partition, extents));
    json.known("member", owner.id).known("client_id", owner.client_id).end();
  }
  json.end();
}

client::ResetTarget reset_target(const client::StartPosition& start) {
  using From = client::StartPosition::Kind;
  using To = client::ResetTarget::Kind;
  return {.kind = start.kind == From::kEarliest  ? To::kEarliest
                  : start.kind == From::kLatest  ? To::kLatest
                  : start.kind == From::kOffset  ? To::kOffset
                  : start.kind == From::kFromEnd ? To::kFromEnd
                                                 : To::kTimestamp,
          .value = start.value};
}

// "orders:0:5,orders:1:7".  The same position may be another offset now than in a dry run.
client::ResetTarget given_offsets(Call& call, const std::string& text) {
  client::ResetTarget target{.kind = client::ResetTarget::Kind::kOffsets};
  for (const std::string& entry : wire::split(text, ',')) {
    const size_t colon = entry.find(':');
    const auto one = parse_cursor(entry.substr(0, colon), entry.substr(colon + 1));
    if (!one || one->size() != 1 || !target.offsets.insert(*one->begin()).second)
      call.reject("offsets takes TOPIC:PARTITION:OFFSET, with commas, and each partition once");
  }
  return target;
}

client::ResetTarget asked_target(Call& call) {
  if (const auto offsets = call.find("offsets")) {
    call.allow_only({"id", "offsets", "dry_run"});
    return given_offsets(call, *offsets);
  }
  const auto start = client::parse_start(call.required("to"));
  if (!start) call.reject("to must be start, end, an offset, -N or @TIME");
  call.allow_only({"id", "to", "topic", "partition", "partial", "dry_run"});
  return reset_target(start.value_or(client::StartPosition()));
}

wire::Result<Partitions> partitions_of_offsets(client::Client& client, const Offsets& offsets) {
  Partitions named;
  // Backwards, so that the highest partition of a topic is checked for all of them.
  for (auto entry = offsets.rbegin(); entry != offsets.rend(); ++entry) {
    const client::TopicPartition& partition = entry->first;
    if (named.empty() || named.begin()->topic != partition.topic) {
      const auto found = find_partitions(client, partition.topic, partition.partition);
      if (!found.ok()) return found.error();
    }
    named.insert(partition);
  }
  return named;
}

// Those of the group's topics that exist.
wire::Result<Partitions> partitions_to_reset(client::Client& client, const GroupFacts& group) {
  auto partitions = partitions_of_topics(client, group.topics);
  if (!partitions.ok() || !partitions->empty()) return partitions;
  return wire::Error{wire::ErrorCode::kInvalidRequest,
                     "The group has no offsets, and reads no topic that exists. Name a topic."};
}

wire::Status apply_reset(client::Client& client, const client::GroupDescription& group,
                         const Offsets& plan) {
  const wire::Error has_members{
      wire::ErrorCode::kNonEmptyGroup,
      "The group has members, which would overwrite the new offsets. Stop its consumers first."};
  if (!group.members.empty()) return has_members;
  const auto results = client::set_offsets(client, group, plan);
  if (!results.ok()) return results.error();
  for (const auto& [partition, code] : *results) {
    if (code == wire::ErrorCode::kUnknownMemberId) return has_members;
    if (code != wire::ErrorCode::kNone)
      return wire::Error{code, partition.to_string() + ": " + client::describe(code)};
  }
  return {};
}

}  // namespace

http::ServerResponse get_groups(Call& call, History&) {
  const std::string filter = wire::to_lower(call.find("filter").value_or(""));
  const int64_t first = call.integer("offset", 0, 0, INT32_MAX);
  const int64_t limit = call.integer("limit", 100, 0, kGroupsPerPageMax);
  if (!call.status.ok()) return error_response(call.status.error());
  const auto all = list_reachable_groups(call.client);
  if (!all.ok()) return error_response(all.error());
  std::vector<GroupFacts> page;
  std::vector<bool> is_described;
  std::set<std::string> topics;
  int64_t total = 0;
  for (const client::GroupListing& listing : all->groups) {
    if (!has_text(listing.id, filter) || total++ < first || total > first + limit) continue;
    auto group = read_group(call.client, listing.id);
    if (!group.ok() && group.error().code == wire::ErrorCode::kNetworkException)
      return error_response(group.error());
    // It is gone, or the person may only list it.
    is_described.push_back(group.ok());
    GroupFacts& facts = page.emplace_back(group.ok() ? *std::move(group) : GroupFacts());
    facts.description.id = listing.id;
    facts.description.type = listing.type;
    facts.description.state = listing.state;
    topics.insert(facts.topics.begin(), facts.topics.end());
  }
  const auto partitions = partitions_of_topics(call.client, {topics.begin(), topics.end()});
  if (!partitions.ok()) return error_response(partitions.error());
  const auto extents = extents_of(call.client, *partitions);
  if (!extents.ok()) return error_response(extents.error());
  JsonWriter json;
  json.object().field("total", total).field("incomplete", why_groups_are_missing(call, *all));
  json.array("groups");
  for (size_t i = 0; i < page.size(); ++i) {
    const GroupFacts& group = page[i];
    const client::GroupDescription& described = group.description;
    json.object().field("id", described.id).field("type", described.type);
    json.field("state", described.state)
        .known("members", is_described[i] ? int64_t{std::ssize(described.members)} : -1);
    json.field("topics", group.topics).known("lag", total_lag(group, *extents)).end();
  }
  return json_response(json.take());
}

http::ServerResponse get_group(Call& call, History& history) {
  const std::string id = call.required("id");
  if (!call.status.ok()) return error_response(call.status.error());
  const auto view = view_group(call.client, id);
  if (!view.ok()) return error_response(view.error());
  std::vector<std::string> visible;
  for (const client::TopicDescription& topic : view->topics) {
    if (topic.error == wire::ErrorCode::kNone) visible.push_back(topic.id.to_string());
  }
  const client::GroupDescription& described = view->facts.description;
  JsonWriter json;
  json.object().field("id", id).field("type", described.type).field("state", described.state);
  json.field("assignor", described.assignor).known("coordinator", described.coordinator);
  write_members(view->facts, view->extents,
                json.known("lag", total_lag(view->facts, view->extents)));
  json.array("history");
  for (const History::Point& point : history.lag_of(id, visible))
    json.object().field("time", point.time).field("lag", point.lag).end();
  json.end().array("findings");
  for (const Finding& finding : findings_of(call.client, *view)) {
    json.object().field("kind", finding.kind).field("text", finding.text);
    json.known("topic", finding.topic).known("member", finding.member);
    json.known("similar", finding.similar).end();
  }
  return json_response(json.take());
}

http::ServerResponse post_reset(Call& call, History&) {
  const std::string id = call.required("id");
  const client::ResetTarget asked = asked_target(call);
  const std::string topic = call.find("topic").value_or("");
  const int64_t index = call.integer("partition", -1, 0, INT32_MAX);
  if (index >= 0 && topic.empty()) call.reject("partition needs a topic");
  const bool is_dry_run = call.boolean("dry_run", true);
  const bool is_partial = call.boolean("partial", false);
  if (!call.status.ok()) return error_response(call.status.error());
  const auto group = read_group(call.client, id);
  if (!group.ok()) return error_response(group.error());
  auto partitions = !asked.offsets.empty() ? partitions_of_offsets(call.client, asked.offsets)
                    : topic.empty()        ? partitions_to_reset(call.client, *group)
                                           : find_partitions(call.client, topic, index);
  if (!partitions.ok()) return error_response(partitions.error());
  const auto before = extents_of(call.client, *partitions);
  if (!before.ok()) return error_response(before.error());
  std::vector<std::string> left_out;
  for (const auto& [partition, why] : offline_partitions(call.client, *before)) {
    if (!is_partial) return error_response(why);
    partitions->erase(partition);
    left_out.push_back(why.detail);
  }
  const auto plan = client::plan_reset(call.client, group->description, *partitions, asked);
  if (!plan.ok()) return error_response(plan.error());
  const auto extents = extents_of(call.client, *partitions);
  if (!extents.ok()) return error_response(extents.error());
  if (!is_dry_run) {
    const wire::Status applied = apply_reset(call.client, group->description, *plan);
    if (!applied.ok()) return error_response(applied.error());
  }
  JsonWriter json;
  json.object().field("dry_run", is_dry_run).field("members", group->description.members.size());
  json.field("left_out", left_out).array("partitions");
  for (const auto& [partition, target] : *plan) {
    write_committed(*group, partition, json).field("target", target);
    json.known("lag", extents->at(partition).end - target).end();
  }
  return json_response(json.take());
}

http::ServerResponse remove_group(Call& call, History&) {
  const std::string id = call.required("id");
  call.allow_only({"id"});
  if (!call.status.ok()) return error_response(call.status.error());
  const auto outcome = client::delete_group(call.client, id);
  if (!outcome.ok()) return error_response(outcome.error());
  if (!outcome->ok()) return error_response({outcome->code, outcome->message});
  return json_response(JsonWriter().object().field("id", id).take());
}

http::ServerResponse remove_group_member(Call& call, History&) {
  const std::string id = call.required("id");
  const std::string member = call.required("member");
  call.allow_only({"id", "member"});
  if (!call.status.ok()) return error_response(call.status.error());
  const auto group = client::describe_group(call.client, id);
  if (!group.ok()) return error_response(group.error());
  const wire::Status removed = client::remove_member(call.client, *group, member);
  if (!removed.ok()) return error_response(removed.error());
  return json_response(JsonWriter().object().field("id", id).field("member", member).take());
}

}  // namespace console
