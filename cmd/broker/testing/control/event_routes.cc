#include "cmd/broker/testing/control/event_routes.h"

#include <algorithm>
#include <chrono>
#include <deque>
#include <future>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include <fmt/core.h>

#include "cluster/groups/group_coordinator.h"
#include "cluster/metadata/image.h"
#include "cmd/broker/api/own_clients.h"
#include "cmd/broker/http/console/json.h"
#include "cmd/broker/http/console/routes.h"
#include "cmd/broker/testing/events/group_events.h"
#include "cmd/client/admin/groups.h"
#include "cmd/client/records/reader.h"
#include "wire/base/log.h"

namespace console {
namespace {

constexpr std::string_view kEventsPath = "/api/v1/events";
constexpr int64_t kRedeliveredMax = 1'000'000;
constexpr wire::DurationMs kEventTimeoutMs = 10'000;

wire::Status run_on_shard(const Call& call,
                          const std::function<wire::Status(api::Services&)>& task) {
  wire::Status status =
      wire::Error{wire::ErrorCode::kBrokerNotAvailable, "this broker is stopping"};
  call.on_shard([&](api::Services& services) { status = task(services); });
  return status;
}

wire::Status check_coordinator(api::Services& services, const std::string& group_id) {
  if (services.image->topic(cluster::groups::kOffsetsTopic) == nullptr)
    return wire::Error{wire::ErrorCode::kGroupIdNotFound, "there is no group yet"};
  const wire::ErrorCode error =
      services.coordinators.groups == nullptr
          ? wire::ErrorCode::kNotCoordinator
          : services.coordinators.groups->describe_group(group_id, 0).error_code;
  return error == wire::ErrorCode::kNone ? wire::Status() : wire::Error{error, ""};
}

// Reads from `begin` up to `end`, and returns the offsets of the last `count` records.
wire::Result<std::deque<wire::Offset>> last_offsets(client::Client& client,
                                                    const client::TopicPartition& partition,
                                                    wire::Offset begin, wire::Offset end,
                                                    size_t count) {
  client::RecordReader reader(
      client,
      {.isolation = client::Isolation::kReadCommitted, .max_wait_ms = 0, .is_bounded = true});
  reader.assign({{partition, begin}});
  std::deque<wire::Offset> offsets;
  const auto keep = [&](const client::FetchedRecord& fetched) {
    if (fetched.record.offset >= end) return false;
    offsets.push_back(fetched.record.offset);
    if (offsets.size() > count) offsets.pop_front();
    return true;
  };
  for (const client::Wait wait(client.caller(), kEventTimeoutMs);
       reader.positions().at(partition) < end;) {
    if (const wire::Status polled = reader.poll(keep); !polled.ok()) return polled.error();
    if (!wait.is_over()) continue;
    return wire::Error{wire::ErrorCode::kRequestTimedOut,
                       fmt::format("the last records of {} were not read within {} s",
                                   partition.to_string(), kEventTimeoutMs / 1000)};
  }
  return offsets;
}

// Markers, aborted records and compaction leave gaps, so counting offsets would not do.
wire::Result<wire::Offset> start_of_last_records(client::Client& client,
                                                 const client::TopicPartition& partition,
                                                 wire::Offset committed, int64_t count) {
  using Kind = client::StartPosition::Kind;
  constexpr auto kIsolation = client::Isolation::kReadCommitted;
  const auto starts = start_offsets(client, {partition}, {.kind = Kind::kEarliest}, kIsolation);
  const auto ends = start_offsets(client, {partition}, {.kind = Kind::kLatest}, kIsolation);
  if (!starts.ok() || !ends.ok()) return starts.ok() ? ends.error() : starts.error();
  const wire::Offset end = std::min(committed, ends->at(partition));
  for (int64_t span = count;; span *= 2) {
    const wire::Offset begin = std::max(end - span, starts->at(partition));
    const auto offsets = last_offsets(client, partition, begin, end, static_cast<size_t>(count));
    if (!offsets.ok()) return offsets.error();
    if (std::ssize(*offsets) == count || begin == starts->at(partition))
      return offsets->empty() ? committed : offsets->front();
  }
}

wire::Result<wire::OffsetCommitRequest> plan_rewind(client::Client& client,
                                                    const std::string& group_id, int64_t count) {
  const auto committed = client::committed_offsets(client, group_id);
  if (!committed.ok()) return committed.error();
  if (committed->empty()) {
    return wire::Error{wire::ErrorCode::kGroupIdNotFound,
                       fmt::format("group {} has committed no offsets, so it has no last records",
                                   wire::log::printable(group_id))};
  }
  wire::OffsetCommitRequest request;
  request.group_id = group_id;
  for (const auto& [partition, offset] : *committed) {
    const auto start = start_of_last_records(client, partition, offset.offset, count);
    if (!start.ok()) return start.error();
    if (request.topics.empty() || request.topics.back().name != partition.topic)
      request.topics.emplace_back().name = partition.topic;
    auto& entry = request.topics.back().partitions.emplace_back();
    entry.partition_index = partition.partition;
    entry.committed_offset = *start;
    entry.committed_metadata = offset.metadata;
  }
  return request;
}

void commit_rewind(api::Services& services, wire::OffsetCommitRequest request,
                   std::promise<wire::ErrorCode> outcome) {
  for (auto& topic : request.topics) {
    if (const auto known = services.image->topic(topic.name)) topic.topic_id = known->id;
  }
  const auto tell = [](const std::optional<wire::OffsetCommitResponse>& response) {
    if (!response) return wire::ErrorCode::kBrokerNotAvailable;
    for (const auto& topic : response->topics) {
      for (const auto& partition : topic.partitions) {
        if (partition.error_code != wire::ErrorCode::kNone) return partition.error_code;
      }
    }
    return wire::ErrorCode::kNone;
  };
  services.coordinators.groups->commit_offsets(
      std::move(request),
      {std::string(api::kControlClientId), "", wire::OffsetCommitRequest::kMaxVersion},
      wire::Reply<wire::OffsetCommitResponse>(
          [tell, outcome = std::move(outcome)](const auto& response) mutable {
            outcome.set_value(tell(response));
          }));
}

wire::Status redeliver(Call& call, const std::string& group_id, int64_t count) {
  auto request = plan_rewind(call.client, group_id, count);
  if (!request.ok()) return request.error();
  std::promise<wire::ErrorCode> promise;
  std::future<wire::ErrorCode> outcome = promise.get_future();
  wire::Status begun = run_on_shard(call, [&](api::Services& services) -> wire::Status {
    const std::string state = services.coordinators.groups->describe_group(group_id, 0).group_state;
    if (state == "PreparingRebalance" || state == "CompletingRebalance")
      return wire::Error{wire::ErrorCode::kRebalanceInProgress, "the group is still rebalancing"};
    // Both happen in one turn, so no member can commit or join in between.
    api::events::expel_all_members(services, group_id, [&] {
      commit_rewind(services, *std::move(request), std::move(promise));
    });
    return {};
  });
  if (!begun.ok()) return begun;
  const bool is_done =
      outcome.wait_for(std::chrono::milliseconds(kEventTimeoutMs)) == std::future_status::ready;
  const wire::ErrorCode error = is_done ? outcome.get() : wire::ErrorCode::kRequestTimedOut;
  if (error == wire::ErrorCode::kNone) return {};
  return wire::Error{error, fmt::format("the members are removed, but the offsets stay: {}",
                                        wire::error_name(error))};
}

// A group that is rebalancing or loading gets its event afterwards.
wire::Status stage(Call& call, const std::string& group_id, std::optional<int64_t> redelivered) {
  for (client::Wait wait(call.client.caller(), kEventTimeoutMs);;) {
    wire::Status status = run_on_shard(
        call, [&](api::Services& services) { return check_coordinator(services, group_id); });
    if (status.ok() && redelivered) {
      status = redeliver(call, group_id, *redelivered);
    } else if (status.ok()) {
      status = run_on_shard(call, [&](api::Services& services) {
        return api::events::start_rebalance(services, group_id, api::events::Visit::kLong);
      });
    }
    const bool passes =
        !status.ok() && (status.error().code == wire::ErrorCode::kRebalanceInProgress ||
                         status.error().code == wire::ErrorCode::kCoordinatorLoadInProgress);
    if (!passes || !wait.again("the group is rebalancing")) return status;
  }
}

constexpr Usage kEventUsages[] = {
    {"POST", kEventsPath, "`event` (`rebalance` or `redeliver`), `group`, `records` (1)",
     "`{}` once the event has begun"},
};

http::ServerResponse serve_event(Call& call) {
  const auto match = http::find_route(kEventUsages, call.request.method,
                                      http::literal_segments(call.request.path));
  if (!match) return no_route(match.error(), "use POST");
  const std::string event = call.required("event");
  const std::string group_id = call.required("group");
  std::optional<int64_t> redelivered;
  if (event == "redeliver") {
    call.allow_only({"event", "group", "records"});
    redelivered = call.integer("records", 1, 1, kRedeliveredMax);
  } else if (event == "rebalance") {
    call.allow_only({"event", "group"});
  } else {
    call.reject("event takes rebalance or redeliver, not " + wire::log::printable(event));
  }
  const wire::Status status = call.status.ok() ? stage(call, group_id, redelivered) : call.status;
  if (status.ok()) return json_response("{}");
  if (status.error().code != wire::ErrorCode::kNotCoordinator)
    return error_response(status.error());
  return error_response(409, "NOT_COORDINATOR", "another broker coordinates this group");
}

}  // namespace

void add_event_routes(Routes& routes) {
  routes.add({.path = kEventsPath,
              .config = "odradek.test.faults",
              .option = "`odradek dev` or `odradek up`",
              .on_worker = serve_event});
  for (const Usage& usage : kEventUsages) routes.describe(usage);
}

}  // namespace console
