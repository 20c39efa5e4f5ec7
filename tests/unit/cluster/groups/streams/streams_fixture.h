// A coordinator with one streams group, and members that obey it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "cluster/groups/streams/streams_protocol.h"
#include "tests/unit/cluster/groups/group_fixture.h"
#include "wire/base/text.h"

namespace cluster::groups::streams {

inline constexpr wire::DurationMs kSessionMs = 45'000;

// The group reads "topic", which has two partitions, and has the changelog topic "store".
class StreamsGroups : public GroupFixture {
 protected:
  using Partitions = std::vector<int32_t>;

  // A member that does at once what a response says.
  struct Client {
    explicit Client(const std::string& its_id) : id(its_id), process(its_id) {}
    std::string id;
    std::string process;
    std::optional<std::string> instance_id;
    int32_t epoch = 0;
    Partitions active;
    Partitions standby;
  };

  StreamsGroups() {
    set_partitions(2);
    set_group_config("group", "streams.initial.rebalance.delay.ms", "0");
    set_group_config("group", "streams.assignment.interval.ms", "0");
  }
  void set_partitions(int32_t count) {
    set_topic("topic", kTopicId, count);
    set_topic("store", wire::Uuid{3, 4}, count);
  }

  static HeartbeatRequest request_of(const Client& client) {
    HeartbeatRequest request;
    request.group_id = "group";
    request.member_id = client.id;
    request.member_epoch = client.epoch;
    request.instance_id = client.instance_id;
    request.active_tasks.emplace();
    request.standby_tasks.emplace();
    request.warmup_tasks.emplace();
    if (!client.active.empty()) request.active_tasks->push_back({"0", client.active});
    if (!client.standby.empty()) request.standby_tasks->push_back({"0", client.standby});
    if (client.epoch != kJoinEpoch) return request;
    request.rebalance_timeout_ms = 10'000;
    request.process_id = client.process;
    request.topology = HeartbeatRequest::Topology();
    auto& subtopology = request.topology->subtopologies.emplace_back();
    subtopology.subtopology_id = "0";
    subtopology.source_topics = {"topic"};
    subtopology.state_changelog_topics.emplace_back().name = "store";
    return request;
  }

  StreamsProtocol& protocol() {
    ErrorCode error = ErrorCode::kNone;
    return *coordinator_->protocol_for<StreamsProtocol>("group", GroupCoordinator::Access::kWrite,
                                                        error);
  }
  Pending<HeartbeatResponse> submit(const HeartbeatRequest& request) {
    EXPECT_TRUE(check_request(request).ok());
    Pending<HeartbeatResponse> pending;
    protocol().streams_heartbeat(
        request, identity(version_),
        [](const auto& missing) { return "; create " + missing.at(0).name; }, pending.reply());
    check_invariants();
    return pending;
  }
  HeartbeatResponse send(const HeartbeatRequest& request) { return *submit(request); }
  HeartbeatResponse beat(Client& client) { return beat(client, request_of(client)); }
  HeartbeatResponse beat(Client& client, const HeartbeatRequest& request) {
    HeartbeatResponse response = send(request);
    if (response.error_code != ErrorCode::kNone) return response;
    client.epoch = response.member_epoch;
    if (!response.active_tasks) return response;
    const auto partitions = [](const auto& ids) {
      return ids.empty() ? Partitions() : ids.front().partitions;
    };
    client.active = partitions(*response.active_tasks);
    client.standby = partitions(*response.standby_tasks);
    return response;
  }
  void settle() {
    for (int round = 0; round < 4; ++round) {
      EXPECT_EQ(beat(a_).error_code, ErrorCode::kNone);
      EXPECT_EQ(beat(b_).error_code, ErrorCode::kNone);
    }
  }
  ErrorCode quit(Client client, int32_t epoch = kLeaveEpoch) {
    client.epoch = epoch;
    return send(request_of(client)).error_code;
  }
  wire::StreamsGroupDescribeResponse::DescribedGroup described() {
    wire::StreamsGroupDescribeResponse::DescribedGroup group;
    group.group_id = "group";
    protocol().describe(group);
    return group;
  }
  static std::string status_of(const HeartbeatResponse& response) {
    std::vector<std::string> parts;
    for (const auto& status : *response.status)
      parts.push_back(std::to_string(status.status_code) + " " + status.status_detail);
    return wire::join(parts, " | ");
  }
  ErrorCode commit_as(const Client& client, int32_t epoch, int32_t partition, int16_t version = 9) {
    auto request = commit_request(1, "group", "topic", partition);
    request.member_id = client.id;
    request.generation_id_or_member_epoch = epoch;
    return error_of(commit(std::move(request), version));
  }

  Client a_{"a"};
  Client b_{"b"};
  int16_t version_ = 1;
};

}  // namespace cluster::groups::streams
