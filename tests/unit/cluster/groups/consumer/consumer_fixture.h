// A group coordinator with the topic "topic" of four partitions, and consumers of KIP-848.
#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "cluster/groups/consumer/consumer_protocol.h"
#include "tests/unit/cluster/groups/group_fixture.h"

namespace cluster::groups::consumer {

class ConsumerFixture : public GroupFixture {
 protected:
  using Request = wire::ConsumerGroupHeartbeatRequest;
  using Response = wire::ConsumerGroupHeartbeatResponse;

  // What a client keeps between heartbeats.
  struct Consumer {
    std::string id;
    std::optional<std::string> instance_id = std::nullopt;
    int32_t epoch = 0;
    PartitionSet owned = {};
  };

  ConsumerFixture() {
    options_.consumer.assignment_interval_ms.value = 0;
    restart(1);
    set_topic("topic", kTopicId, 4);
  }

  ConsumerProtocol& protocol() {
    ErrorCode error = ErrorCode::kNone;
    return *coordinator_->protocol_for<ConsumerProtocol>("group", GroupCoordinator::Access::kWrite,
                                                         error);
  }

  static PartitionSet partitions(const std::vector<int32_t>& indexes,
                                 const wire::Uuid& topic_id = kTopicId) {
    PartitionSet set;
    for (const int32_t index : indexes) set.insert({topic_id, index});
    return set;
  }

  // Reports the consumer's partitions.  At epoch 0 it subscribes to "topic".
  static Request request_of(const Consumer& consumer) {
    Request request;
    request.group_id = "group";
    request.member_id = consumer.id;
    request.instance_id = consumer.instance_id;
    request.member_epoch = consumer.epoch;
    consumer.owned.append_to(request.topic_partitions.emplace());
    if (consumer.epoch == kJoinEpoch) {
      request.rebalance_timeout_ms = 10'000;
      request.subscribed_topic_names = std::vector<std::string>{"topic"};
    }
    return request;
  }
  // Jobs for another thread wait for timers_.run_due().
  Pending<Response> send(Request request) {
    Pending<Response> pending;
    protocol().consumer_heartbeat(
        {std::move(request), identity(1),
         [this](std::string_view topic) { return topic != hidden_topic_; }},
        pending.reply());
    check_invariants();
    return pending;
  }
  // The consumer does at once what the response says.
  Response beat(Consumer& consumer, Request request) {
    const Pending<Response> pending = send(std::move(request));
    if (!pending.answered()) timers_.run_due();
    if (!pending.answered()) {
      ADD_FAILURE() << "no response for " << consumer.id;
      return {};
    }
    if (pending->error_code != ErrorCode::kNone) return *pending;
    consumer.epoch = pending->member_epoch;
    if (pending->assignment) {
      consumer.owned = PartitionSet::from_topics(pending->assignment->topic_partitions);
    }
    return *pending;
  }
  Response beat(Consumer& consumer) { return beat(consumer, request_of(consumer)); }
  Consumer joined(std::string id, std::optional<std::string> instance_id = std::nullopt) {
    Consumer consumer = {std::move(id), std::move(instance_id)};
    EXPECT_EQ(beat(consumer).error_code, ErrorCode::kNone);
    return consumer;
  }
  // Enough heartbeats to move partitions from one to another.
  void settle(const std::vector<Consumer*>& consumers) {
    for (int round = 0; round < 3; ++round) {
      for (Consumer* each : consumers) EXPECT_EQ(beat(*each).error_code, ErrorCode::kNone);
      timers_.run_due();
    }
  }
  ErrorCode error_at(Consumer consumer, int32_t epoch) {
    consumer.epoch = epoch;
    return beat(consumer).error_code;
  }

  wire::ConsumerGroupDescribeResponse::DescribedGroup described() {
    return protocol().describe("group");
  }

  std::string hidden_topic_;  // the consumers may not describe it
};

}  // namespace cluster::groups::consumer
