#include "cluster/groups/group_shard.h"

#include <algorithm>
#include <set>
#include <utility>

#include "cluster/groups/classic/classic_protocol.h"
#include "cluster/groups/group_records.h"
#include "cluster/groups/member_status.h"
#include "wire/base/text.h"

namespace cluster::groups {
namespace {

using wire::ErrorCode;

// KIP-1043: since then an unknown group is an error, before it was a dead group.
constexpr int16_t kDescribeNotFoundVersion = 6;

coordinator::PartitionRuntime::Options runtime_options(const GroupOptions& options) {
  coordinator::PartitionRuntime::Options runtime;
  runtime.commit_timeout_ms = options.offsets_commit_timeout_ms;
  runtime.load_bytes = options.offsets_load_buffer_size;
  runtime.compression = options.offsets_topic_compression;
  return runtime;
}

// Filters compare without case and surrounding blanks.
std::string normalized(std::string_view text) {
  return wire::to_lower(wire::trim(text));
}

std::set<std::string> normalized_set(const std::vector<std::string>& texts) {
  std::set<std::string> set;
  for (const std::string& text : texts) set.insert(normalized(text));
  return set;
}

ErrorCode validate_deletion(const Group* group) {
  if (group == nullptr) return ErrorCode::kGroupIdNotFound;
  return group->is_empty() ? ErrorCode::kNone : ErrorCode::kNonEmptyGroup;
}

// The one state that a filter spells differently.
std::string filter_name(std::string_view state) {
  return state == "NotReady" ? "not_ready" : normalized(state);
}

}  // namespace

GroupShard::GroupShard(const GroupOptions& options, const GroupPorts& ports,
                       const ClusterMetadata& metadata, wire::PartitionIndex partition,
                       wire::Epoch leader_epoch)
    : timers_(ports.clock, ports.timers),
      runtime_({ports.clock, ports.timers, ports.writer, ports.reader, ports.store},
               runtime_options(options), coordinator::CoordinatorKind::kGroup, partition,
               leader_epoch, inspect_record),
      parts_{options, ports,   ports.clock, ports.random, metadata,
             timers_, outbox_, runtime_,    groups_},
      groups_(parts_),
      offsets_(parts_),
      upkeep_(parts_, offsets_) {}

GroupShard::~GroupShard() {
  close();
}

void GroupShard::load() {
  runtime_.load(
      [this] {
        coordinator::Outbox::Turn turn(outbox_);
        upkeep_.start();
      },
      [this] { unload(); });
}

bool GroupShard::has_group(std::string_view group_id) const {
  return groups_.view(group_id, [](const Group&) {});
}

void GroupShard::close() {
  coordinator::Outbox::Turn turn(outbox_);
  runtime_.close();
  unload();
}

void GroupShard::unload() {
  coordinator::Outbox::Turn turn(outbox_);
  groups_.clear();
  timers_.cancel_all();
}

void GroupShard::on_high_watermark(wire::Offset high_watermark) {
  coordinator::Outbox::Turn turn(outbox_);
  runtime_.on_high_watermark(high_watermark);
  groups_.on_high_watermark(high_watermark);
}

void GroupShard::finish_deletions() {
  const coordinator::Outbox::Turn turn(outbox_);
  upkeep_.finish_deletions();
}

void GroupShard::on_topics_deleted(std::vector<DeletedTopic> topics) {
  if (topics.empty()) return;
  coordinator::Outbox::Turn turn(outbox_);
  for (size_t type = 0; type < kGroupTypeCount && availability() == ErrorCode::kNone; ++type) {
    protocol(static_cast<GroupType>(type)).on_topics_deleted(topics);
  }
  upkeep_.on_topics_deleted(std::move(topics));
}

void GroupShard::on_time_skipped(wire::DurationMs duration_ms) {
  if (availability() != ErrorCode::kNone) return;
  coordinator::Outbox::Turn turn(outbox_);
  timers_.skip(duration_ms);
  upkeep_.expire_now();
}

void GroupShard::join(wire::JoinGroupRequest request, const RequestIdentity& identity,
                      wire::Reply<wire::JoinGroupResponse> reply) {
  coordinator::Outbox::Turn turn(outbox_);
  Group* group = groups_.find(request.group_id);
  const bool is_replaced =
      group != nullptr && group->is_empty() &&
      (group->type() == GroupType::kConsumer || group->type() == GroupType::kStreams);
  if (group == nullptr || is_replaced) {
    return groups_.classic().join_new_group(request, identity, std::move(reply));
  }
  groups_.protocol_of(*group).join(*group, request, identity, std::move(reply));
}

void GroupShard::sync(wire::SyncGroupRequest request, wire::Reply<wire::SyncGroupResponse> reply) {
  coordinator::Outbox::Turn turn(outbox_);
  if (Group* group = groups_.find(request.group_id)) {
    return groups_.protocol_of(*group).sync(*group, request, std::move(reply));
  }
  wire::SyncGroupResponse response;
  response.error_code = runtime_.if_intact(ErrorCode::kUnknownMemberId);
  outbox_.send(std::move(reply), std::move(response));
}

ErrorCode GroupShard::heartbeat(const wire::HeartbeatRequest& request) {
  coordinator::Outbox::Turn turn(outbox_);
  Group* group = groups_.find(request.group_id);
  if (group == nullptr) return runtime_.if_intact(ErrorCode::kUnknownMemberId);
  return groups_.protocol_of(*group).heartbeat(*group, request);
}

std::vector<MemberStatus> GroupShard::member_statuses(std::string_view group_id) {
  const coordinator::Outbox::Turn turn(outbox_);
  const Group* group = groups_.find_in_use(group_id);
  if (group == nullptr) return {};
  return groups_.protocol_of(*group).member_statuses(*group);
}

bool GroupShard::has_session(std::string_view group_id, std::string_view member_id) {
  const coordinator::Outbox::Turn turn(outbox_);
  const Group* group = groups_.find(group_id);
  return group != nullptr &&
         timers_.is_scheduled(groups_.protocol_of(*group).session_timer(*group, member_id));
}

void GroupShard::expire_session(std::string_view group_id, std::string_view member_id) {
  const coordinator::Outbox::Turn turn(outbox_);
  if (const Group* group = groups_.find_in_use(group_id))
    timers_.expire(groups_.protocol_of(*group).session_timer(*group, member_id));
}

void GroupShard::end_session(std::string_view group_id, std::string_view member_id) {
  const coordinator::Outbox::Turn turn(outbox_);
  if (const Group* group = groups_.find_in_use(group_id))
    timers_.fire(groups_.protocol_of(*group).session_timer(*group, member_id));
}

void GroupShard::leave(const wire::LeaveGroupRequest& request,
                       wire::Reply<wire::LeaveGroupResponse> reply) {
  coordinator::Outbox::Turn turn(outbox_);
  if (Group* group = groups_.find(request.group_id)) {
    return groups_.protocol_of(*group).leave(*group, request, std::move(reply));
  }
  wire::LeaveGroupResponse response;
  response.error_code = availability();
  if (response.error_code == ErrorCode::kNone) response = unknown_members(request);
  outbox_.send(std::move(reply), std::move(response));
}

void GroupShard::commit(wire::OffsetCommitRequest request, const RequestIdentity& identity,
                        wire::Reply<wire::OffsetCommitResponse> reply) {
  coordinator::Outbox::Turn turn(outbox_);
  offsets_.commit(std::move(request), identity, std::move(reply));
}

void GroupShard::commit_in_transaction(wire::TxnOffsetCommitRequest request, int16_t version,
                                       storage::VerificationGuard guard,
                                       wire::Reply<wire::TxnOffsetCommitResponse> reply) {
  coordinator::Outbox::Turn turn(outbox_);
  offsets_.commit_in_transaction(std::move(request), version, guard, std::move(reply));
}

void GroupShard::end_transaction(const wire::EndTransactionMarker& marker,
                                 int16_t transaction_version,
                                 wire::Callback<void(ErrorCode)> done) {
  coordinator::Outbox::Turn turn(outbox_);
  // A group may consist of this transaction's offsets.
  groups_.drop_cache();
  runtime_.end_transaction(marker, transaction_version, std::move(done));
}

void GroupShard::fetch(GroupOffsets::FetchGroup group, bool require_stable,
                       wire::Reply<GroupOffsets::FetchedGroup> reply) {
  coordinator::Outbox::Turn turn(outbox_);
  offsets_.fetch(std::move(group), require_stable, std::move(reply));
}

void GroupShard::delete_offsets(wire::OffsetDeleteRequest request,
                                wire::Reply<wire::OffsetDeleteResponse> reply) {
  coordinator::Outbox::Turn turn(outbox_);
  upkeep_.on_offsets_deleted(request.group_id);
  offsets_.remove(std::move(request), std::move(reply));
}

wire::DescribeGroupsResponse::DescribedGroup GroupShard::describe(const std::string& group_id,
                                                                  int16_t api_version) {
  wire::DescribeGroupsResponse::DescribedGroup described;
  described.group_id = group_id;
  bool is_classic = false;
  const bool found = groups_.view(group_id, [&](const Group& group) {
    is_classic = group.type() == GroupType::kClassic;
    if (is_classic) ClassicProtocol::describe(group, described);
  });
  if (const ErrorCode error = read_availability(); error != ErrorCode::kNone) {
    described = {};
    described.group_id = group_id;
    described.error_code = error;
  } else if (!is_classic) {
    described.group_state = "Dead";
    if (api_version >= kDescribeNotFoundVersion) {
      described.error_code = ErrorCode::kGroupIdNotFound;
      described.error_message =
          "Group " + group_id + (found ? " is not a classic group." : " not found.");
    }
  }
  return described;
}

bool GroupShard::list(const wire::ListGroupsRequest& request, GroupTable::IdSearch& search,
                      int& budget, wire::ListGroupsResponse& response) {
  groups_.search_ids(search, budget);
  if (!search.is_done) return false;
  const std::set<std::string> states = normalized_set(request.states_filter);
  const std::set<std::string> types = normalized_set(request.types_filter);
  groups_.summarize(search, budget, [&](const std::string& id, const GroupSummary& group) {
    if (!types.empty() && !types.contains(std::string(type_name(group.type)))) return;
    if (!states.empty() && !states.contains(filter_name(group.state))) return;
    auto& listed = response.groups.emplace_back();
    listed.group_id = id;
    listed.protocol_type = group.protocol_type;
    listed.group_state = group.state;
    listed.group_type = type_name(group.type);
  });
  return search.ids.empty();
}

void GroupShard::delete_groups(const std::vector<std::string>& group_ids,
                               wire::Callback<void(DeleteResults)> done) {
  coordinator::Outbox::Turn turn(outbox_);
  // The tombstones are one batch, written when all protocols have prepared their groups.
  struct Deletion {
    GroupShard& shard;
    wire::Lifetime::Watch shard_lifetime;
    wire::Callback<void(DeleteResults)> done;
    DeleteResults results = {};
    size_t unprepared = 1;

    void on_prepared() {
      if (--unprepared > 0) return;
      if (!shard_lifetime.has_ended())
        return shard.write_deletions(std::move(results), std::move(done));
      for (auto& result : results) result.error_code = ErrorCode::kNotCoordinator;
      done(std::move(results));
    }
  };
  const auto deletion =
      std::make_shared<Deletion>(Deletion{*this, lifetime_.watch(), std::move(done)});
  for (const std::string& id : group_ids) {
    Group* group = groups_.find(id);
    deletion->results.push_back({id, validate_deletion(group), std::nullopt});
    if (deletion->results.back().error_code != ErrorCode::kNone) continue;
    ++deletion->unprepared;
    groups_.protocol_of(*group).prepare_delete(
        *group, [deletion, index = deletion->results.size() - 1](ErrorCode error) {
          deletion->results[index].error_code = error;
          deletion->on_prepared();
        });
  }
  deletion->on_prepared();
}

void GroupShard::write_deletions(DeleteResults results, wire::Callback<void(DeleteResults)> done) {
  coordinator::Outbox::Turn turn(outbox_);
  Records records;
  std::vector<std::string> deleted;
  for (auto& result : results) {
    if (result.error_code != ErrorCode::kNone || availability() != ErrorCode::kNone) continue;
    // A member may have joined meanwhile.
    const Group* group = groups_.find(result.group_id);
    result.error_code = validate_deletion(group);
    if (result.error_code != ErrorCode::kNone) continue;
    offsets_.add_tombstones(result.group_id, records);
    groups_.add_tombstones(*group, records);
    deleted.push_back(result.group_id);
  }
  const bool appended = runtime_.write(
      std::move(records),
      [this, results = std::move(results), done = std::move(done)](ErrorCode error) mutable {
        coordinator::Outbox::Turn inner(outbox_);
        for (auto& result : results) {
          if (error != ErrorCode::kNone) result.error_code = error;
        }
        outbox_.post([results = std::move(results), done = std::move(done)]() mutable {
          done(std::move(results));
        });
      });
  if (!appended) return;
  for (const std::string& id : deleted) groups_.erase(id);
}

}  // namespace cluster::groups
