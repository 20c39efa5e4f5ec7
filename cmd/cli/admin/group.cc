// `odradek group`: list, describe, members, remove-member, reset-offsets, delete, delete-offsets.
#include <algorithm>
#include <cstdio>
#include <set>

#include <CLI/CLI.hpp>
#include <fmt/core.h>
#include <nlohmann/json.hpp>

#include "cmd/broker/http/console/api/group_facts.h"
#include "cmd/cli/admin/offsets_file.h"
#include "cmd/cli/commands.h"
#include "cmd/cli/terminal/output.h"
#include "cmd/cli/terminal/print.h"
#include "cmd/cli/terminal/warnings.h"
#include "cmd/cli/value_rules.h"
#include "cmd/cli/verbs.h"
#include "cmd/client/admin/group_members.h"
#include "cmd/client/admin/groups.h"
#include "cmd/client/admin/offsets.h"
#include "cmd/client/admin/reset_plan.h"
#include "cmd/client/admin/share_positions.h"
#include "cmd/client/records/reader.h"
#include "cmd/platform/os/text_file.h"
#include "wire/base/ci_commands.h"
#include "wire/base/text.h"
#include "wire/base/utf8.h"
#include "wire/json/json_text.h"

namespace cli {
namespace {

using Json = nlohmann::ordered_json;

struct GroupOptions {
  Surface surface;
  std::string group;
  std::vector<std::string> groups;
  std::vector<std::string> members;
  std::vector<std::string> topics;
  std::string to;
  std::string type;
  int64_t shift_by = 0;
  bool dry_run = false;
};

int print_groups(client::Client& client, const GroupOptions& options) {
  const auto groups = list_groups(client);
  if (!groups.ok()) return fail(groups.error());
  Table table({"GROUP", "STATE", "PROTOCOL", "TYPE"});
  Json document = Json::array();
  for (const client::GroupListing& group : *groups) {
    table.add({group.id, group.state, group.protocol_type, group.type});
    document.push_back({{"group", group.id},
                        {"state", group.state},
                        {"protocol", group.protocol_type},
                        {"type", group.type}});
  }
  if (options.surface.json()) {
    print_json(document);
  } else {
    table.print();
  }
  return kDone;
}

// Who holds a partition; empty: nobody.  In a share group these may be several.
std::string holder_of(const client::GroupDescription& group,
                      const client::TopicPartition& partition) {
  std::vector<std::string> holders;
  for (const client::GroupMember& member : group.members) {
    const auto& held = member.assignment;
    if (std::find(held.begin(), held.end(), partition) != held.end()) holders.push_back(member.id);
  }
  return wire::join(holders, ",");
}

std::set<client::TopicPartition> partitions_of_group(const client::GroupDescription& group,
                                                     const client::CommittedOffsets& committed) {
  std::set<client::TopicPartition> partitions;
  for (const auto& [partition, offset] : committed) partitions.insert(partition);
  for (const client::GroupMember& member : group.members) {
    partitions.insert(member.assignment.begin(), member.assignment.end());
  }
  return partitions;
}

// The offsets are worth showing without these.
std::vector<client::MemberWait> waits_or_warning(client::Client& client,
                                                 const client::GroupDescription& group) {
  auto waits = member_waits(client, group);
  if (waits.ok()) return *std::move(waits);
  warn_once("cannot tell whether the group waits for a member: " + waits.error().detail);
  return {};
}

int describe_members(client::Client& client, const GroupOptions& options) {
  const auto view = console::view_group(client, options.group);
  if (!view.ok()) return fail(view.error());
  const client::GroupDescription& group = view->facts.description;
  const client::CommittedOffsets& committed = view->facts.committed;
  Table table(
      {"TOPIC", "PARTITION", group.is_share() ? "START" : "COMMITTED", "END", "LAG", "MEMBER"});
  Json rows = Json::array();
  for (const client::TopicPartition& partition : partitions_of_group(group, committed)) {
    const auto extent = view->extents.find(partition);
    const wire::Offset end = extent == view->extents.end() ? wire::kNoOffset : extent->second.end;
    const auto found = committed.find(partition);
    const bool has_end = end >= 0;
    const bool has_offset = found != committed.end();
    const std::string member = holder_of(group, partition);
    Json row = {{"topic", partition.topic}, {"partition", partition.partition}};
    row["committed"] = has_offset ? Json(found->second.offset) : Json(nullptr);
    row["end"] = has_end ? Json(end) : Json(nullptr);
    row["lag"] = has_end && has_offset ? Json(found->second.lag_to(end)) : Json(nullptr);
    row["member"] = member.empty() ? Json(nullptr) : Json(member);
    const auto cell = [&](const char* name) {
      return row[name].is_null() ? std::string("-") : wire::json_text(row[name]);
    };
    table.add({partition.topic, std::to_string(partition.partition), cell("committed"), cell("end"),
               cell("lag"), member.empty() ? "-" : member});
    rows.push_back(std::move(row));
  }
  const auto waits = waits_or_warning(client, group);
  const auto findings = console::findings_of(client, *view);
  if (options.surface.json()) {
    Json awaited = Json::array();
    for (const client::MemberWait& wait : waits)
      awaited.push_back({{"member", wait.member_id}, {"text", wait.text}});
    Json reasons = Json::array();
    for (const console::Finding& finding : findings)
      reasons.push_back({{"kind", finding.kind}, {"text", finding.text}});
    print_json({{"group", group.id},
                {"type", group.type},
                {"state", group.state},
                {"assignor", group.assignor},
                {"coordinator", group.coordinator},
                {"members", group.members.size()},
                {"waits_for", std::move(awaited)},
                {"findings", std::move(reasons)},
                {"offsets", std::move(rows)}});
    return kDone;
  }
  print_output("{}  {}, coordinator {}, assignor {}, {} member{}, type {}\n",
               wire::escape_controls(group.id), group.state, group.coordinator,
               group.assignor.empty() ? "none" : wire::escape_controls(group.assignor),
               group.members.size(), group.members.size() == 1 ? "" : "s",
               wire::escape_controls(group.type));
  table.print();
  for (const client::MemberWait& wait : waits)
    print_output("\n{}", wire::escape_controls(wait.text));
  if (!waits.empty()) print_output("\n`odradek group remove-member GROUP MEMBER` ends the wait.\n");
  if (!findings.empty() && waits.empty()) print_output("\n");
  for (const console::Finding& finding : findings) {
    if (finding.kind != "awaited_member")
      print_output("{}\n", wire::escape_ci_commands(wire::escape_controls(finding.text)));
  }
  return kDone;
}

int members(client::Client& client, const GroupOptions& options) {
  const auto group = describe_group(client, options.group);
  if (!group.ok()) return fail(group.error());
  Table table({"MEMBER", "CLIENT", "HOST", "PARTITIONS"});
  Json document = Json::array();
  for (const client::GroupMember& member : group->members) {
    std::vector<std::string> held;
    for (const client::TopicPartition& partition : member.assignment)
      held.push_back(partition.to_string());
    table.add(
        {member.id, member.client_id, member.host, held.empty() ? "-" : wire::join(held, ",")});
    document.push_back({{"member", member.id},
                        {"instance", member.instance_id},
                        {"client", member.client_id},
                        {"host", member.host},
                        {"partitions", held}});
  }
  if (options.surface.json()) {
    print_json(document);
  } else {
    table.print();
  }
  return kDone;
}

// An unknown name is taken for a member id: a description lacks the members that are still joining.
wire::Result<std::string> member_id_for(const client::GroupDescription& group,
                                        const std::string& name) {
  using Member = client::GroupMember;
  for (const auto field : {&Member::id, &Member::instance_id, &Member::client_id}) {
    std::vector<std::string> ids;
    for (const Member& member : group.members) {
      if (member.*field == name) ids.push_back(member.id);
    }
    if (ids.empty()) continue;
    if (ids.size() == 1) return ids.front();
    return client::wrong(fmt::format("{} members have the client id \"{}\". Name one of them: {}",
                                     ids.size(), name,
                                     wire::escape_controls(wire::join(ids, ", "))));
  }
  return name;
}

int remove_members(client::Client& client, const GroupOptions& options) {
  const auto group = describe_group(client, options.group);
  if (!group.ok()) return fail(group.error());
  std::set<std::string> ids;
  for (const std::string& name : options.members) {
    const auto id = member_id_for(*group, name);
    if (!id.ok()) return fail(id.error());
    ids.insert(*id);
  }
  int exit_code = kDone;
  Json removed = Json::array();
  for (const std::string& id : ids) {
    if (const wire::Status status = remove_member(client, *group, id); !status.ok()) {
      exit_code =
          fail(wire::Error{status.error().code, wire::escape_controls(status.error().detail)});
      continue;
    }
    removed.push_back(id);
    if (!options.surface.json()) print_output("removed {}\n", wire::escape_controls(id));
  }
  if (options.surface.json()) print_json({{"group", group->id}, {"removed", std::move(removed)}});
  return exit_code;
}

wire::Result<client::ResetTarget> target_at_group(client::Client& client, const std::string& id) {
  const auto group = client::or_new_group(describe_group(client, id), id);
  if (!group.ok()) return group.error();
  const auto offsets = offsets_of(client, *group);
  if (!offsets.ok()) return offsets.error();
  client::ResetTarget target{.kind = client::ResetTarget::Kind::kOffsets};
  for (const auto& [partition, committed] : *offsets) target.offsets[partition] = committed.offset;
  if (!group->is_share()) return target;
  const auto positions = client::share_positions(client, id, *offsets);
  if (!positions.ok()) return positions.error();
  for (const auto& [partition, position] : *positions) target.offsets[partition] = position.next;
  return target;
}

wire::Result<client::ResetTarget> parse_target(client::Client& client,
                                               const GroupOptions& options) {
  using Kind = client::ResetTarget::Kind;
  if (options.to.empty() && options.shift_by == 0) {
    return client::wrong("say where to with --to or --shift-by");
  }
  if (options.to.empty()) {
    return client::ResetTarget{.kind = Kind::kShiftBy, .value = options.shift_by};
  }
  client::ResetTarget target;
  if (options.to == "current") return target;
  if (options.to.starts_with("group:")) return target_at_group(client, options.to.substr(6));
  if (options.to.starts_with("file:")) {
    const auto text = os::read_text(options.to.substr(5));
    if (!text.ok()) return text.error();
    auto offsets = parse_reset_file(*text, options.group);
    if (!offsets.ok()) return client::wrong(options.to.substr(5) + ": " + offsets.error().detail);
    target.kind = Kind::kOffsets;
    target.offsets = std::move(*offsets);
    return target;
  }
  const auto start = client::parse_start(options.to);
  if (!start) {
    return client::wrong(
        "--to takes start, end, current, an offset, -N, @time, group:NAME or "
        "file:PATH, not \"" +
        options.to + "\"");
  }
  target.value = start->value;
  switch (start->kind) {
    case client::StartPosition::Kind::kEarliest:
      target.kind = Kind::kEarliest;
      break;
    case client::StartPosition::Kind::kLatest:
      target.kind = Kind::kLatest;
      break;
    case client::StartPosition::Kind::kOffset:
      target.kind = Kind::kOffset;
      break;
    case client::StartPosition::Kind::kFromEnd:
      target.kind = Kind::kFromEnd;
      break;
    case client::StartPosition::Kind::kTimestamp:
      target.kind = Kind::kTimestamp;
      break;
  }
  return target;
}

// Those that are named; else those that the target names, or that the group has committed.
wire::Result<std::set<client::TopicPartition>> scope_of(client::Client& client,
                                                        const GroupOptions& options,
                                                        const client::GroupDescription& group,
                                                        const client::ResetTarget& target) {
  std::set<client::TopicPartition> scope;
  for (const std::string& topic : options.topics) {
    const auto partitions = parse_partitions(client, topic, client::Client::Leaders::kRequired);
    if (!partitions.ok()) return partitions.error();
    scope.insert(partitions->begin(), partitions->end());
  }
  if (!options.topics.empty()) {
    for (const auto& [partition, offset] : target.offsets) {
      if (options.to.starts_with("file:") && !scope.contains(partition))
        warn_once("the row of " + partition.to_string() + " is not used: -t does not name it");
    }
    return scope;
  }
  for (const auto& [partition, offset] : target.offsets) scope.insert(partition);
  if (!target.offsets.empty()) return scope;
  const auto committed = offsets_of(client, group);
  if (!committed.ok()) return committed.error();
  for (const auto& [partition, offset] : *committed) scope.insert(partition);
  if (scope.empty()) {
    return wire::Error{
        wire::ErrorCode::kInvalidRequest,
        "group \"" + options.group + "\" has committed nothing yet: name topics with -t"};
  }
  return scope;
}

int reset_offsets(client::Client& client, const GroupOptions& options) {
  auto group = client::or_new_group(describe_group(client, options.group), options.group);
  if (!group.ok()) return fail(group.error());
  if (group->type.empty() && options.type == "share") group->type = options.type;
  if (!options.type.empty() && group->is_share() != (options.type == "share")) {
    return fail(fmt::format("group \"{}\" is a {} group: leave --type out, or use another id",
                            options.group, group->type));
  }
  if (!group->members.empty()) {
    return fail("group \"" + options.group + "\" is " + group->state +
                ": its offsets can be reset only when it has no members");
  }
  const auto target = parse_target(client, options);
  if (!target.ok()) return fail(target.error());
  const auto scope = scope_of(client, options, *group, *target);
  if (!scope.ok()) return fail(scope.error());
  const auto plan = client::plan_reset(client, *group, *scope, *target);
  if (!plan.ok()) return fail(plan.error());
  Table table({"TOPIC", "PARTITION", "NEW OFFSET"});
  Json document = Json::array();
  for (const auto& [partition, offset] : *plan) {
    table.add({partition.topic, std::to_string(partition.partition), std::to_string(offset)});
    document.push_back(
        {{"topic", partition.topic}, {"partition", partition.partition}, {"offset", offset}});
  }
  if (!options.dry_run) {
    const auto committed = client::set_offsets(client, *group, *plan);
    if (!committed.ok()) return fail(committed.error());
    for (const auto& [partition, error] : *committed) {
      if (error == wire::ErrorCode::kNone) continue;
      return fail(wire::Error{error, partition.to_string() + ": " + client::describe(error)});
    }
  }
  if (options.surface.json()) {
    print_json(document);
  } else {
    table.print();
    if (options.dry_run) std::fprintf(stderr, "nothing was changed: --dry-run\n");
  }
  return kDone;
}

int remove_groups(client::Client& client, const GroupOptions& options) {
  int exit_code = kDone;
  for (const std::string& group : options.groups) {
    const auto deleted = delete_group(client, group);
    if (!deleted.ok()) return fail(deleted.error());
    if (deleted->ok()) {
      print_output("deleted {}\n", wire::escape_controls(group));
    } else {
      exit_code = fail(wire::Error{deleted->code, group + ": " + client::describe(deleted->code)});
    }
  }
  return exit_code;
}

int remove_offsets(client::Client& client, const GroupOptions& options) {
  std::set<client::TopicPartition> partitions;
  for (const std::string& topic : options.topics) {
    const auto named = parse_partitions(client, topic, client::Client::Leaders::kOptional);
    if (!named.ok()) return fail(named.error());
    partitions.insert(named->begin(), named->end());
  }
  const auto deleted = delete_offsets(client, options.group, partitions);
  if (!deleted.ok()) return fail(deleted.error());
  if (deleted->error != wire::ErrorCode::kNone) {
    if (const auto group = describe_group(client, options.group); group.ok() && group->is_share())
      return fail(options.group + " is a share group: use reset-offsets, or delete the group");
    return fail(
        wire::Error{deleted->error, options.group + ": " + client::describe(deleted->error)});
  }
  int exit_code = kDone;
  for (const auto& [partition, error] : deleted->partitions) {
    if (error == wire::ErrorCode::kNone) {
      std::printf("deleted the offset of %s\n", partition.to_string().c_str());
    } else {
      exit_code = fail(wire::Error{error, partition.to_string() + ": " + client::describe(error)});
    }
  }
  return exit_code;
}

void add_name(CLI::App& command, GroupOptions& options) {
  command.add_option("group", options.group, "Group")->required();
}

CLI::Option* add_topics(CLI::App& command, GroupOptions& options) {
  return command
      .add_option("-t,--topic", options.topics,
                  "A topic, or some of its partitions: tweets:0,2; may be given again")
      ->take_all();
}

}  // namespace

void add_group(CLI::App& app, int& exit_code) {
  auto* group = app.add_subcommand("group", "List, describe, reset and delete groups");
  group->require_subcommand(1);
  group->footer(R"(
Examples:
  odradek group list
  odradek group describe analytics
  odradek group reset-offsets analytics --to start --dry-run
)");
  Verbs<GroupOptions> verbs(*group, exit_code);
  GroupOptions& options = verbs.options();
  verbs.add("list", "List groups with their states",
            "  odradek group list\n  odradek group list -o json\n", print_groups);
  add_name(*verbs.add("describe",
                      "Show committed offsets, lag, who holds each partition, and why the group "
                      "may read nothing",
                      "  odradek group describe analytics\n", describe_members),
           options);
  add_name(*verbs.add("members", "Show the members and what they hold",
                      "  odradek group members analytics\n", members),
           options);
  auto* removal = verbs.add("remove-member",
                            "End the wait for a consumer that has stopped without close(). One "
                            "that still runs joins again",
                            "  odradek group remove-member analytics worker-1\n", remove_members);
  add_name(*removal, options);
  removal
      ->add_option("member", options.members,
                   "Member ids, as `group members` shows them; or instance ids, or client ids that "
                   "only one member has")
      ->required();
  auto* reset =
      verbs.add("reset-offsets", "Set where a group without members goes on",
                "  odradek group reset-offsets analytics --to start --dry-run\n"
                "  odradek group reset-offsets analytics --to -100 -t tweets:0,1\n"
                "  odradek group reset-offsets analytics --to @2026-01-31T12:00:00Z\n"
                "  odradek group reset-offsets analytics --to group:reports\n"
                "  odradek group reset-offsets analytics --shift-by -10\n"
                "  odradek group reset-offsets workers --type share --to start -t tweets\n",
                reset_offsets);
  add_name(*reset, options);
  auto* to = reset
                 ->add_option("--to", options.to,
                              "start, end, current, an offset, -N (before the end), @time, "
                              "group:NAME, file:PATH of lines "
                              "topic,partition,offset")
                 ->type_name("POSITION");
  auto* shift = reset->add_option("--shift-by", options.shift_by,
                                  "So many records on, or back if it is below 0");
  to->excludes(shift);
  add_topics(*reset, options);
  reset
      ->add_option("--type", options.type,
                   "Of a group that does not exist yet: consumer (the default) or share")
      ->check(one_of({"consumer", "share"}));
  reset->add_flag("--dry-run", options.dry_run, "Show what would be set, and set nothing");
  auto* deleted = verbs.add("delete", "Delete groups and their offsets",
                            "  odradek group delete analytics reports\n", remove_groups);
  deleted->add_option("group", options.groups, "Groups")->required();
  auto* offsets = verbs.add("delete-offsets", "Forget what a group has committed of topics",
                            "  odradek group delete-offsets analytics -t tweets\n", remove_offsets);
  add_name(*offsets, options);
  add_topics(*offsets, options)->required();
}

}  // namespace cli
