// A broker in memory that leads the two partitions of one topic, for ShareFetch and ShareAcknowledge.
// The test plays the share coordinator.
#pragma once

#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <fmt/core.h>
#include <gtest/gtest.h>

#include "cluster/share/dead_letter_writer.h"
#include "cluster/share/share_sessions.h"
#include "cluster/transport.h"
#include "cmd/broker/api/share/record_handlers.h"
#include "tests/unit/cluster/options/single_node_config.h"
#include "tests/unit/cmd/broker/api/replicas_in_memory.h"
#include "wire/api/share_acknowledge.h"
#include "wire/api/share_fetch.h"
#include "wire/records/record_batch_builder.h"

namespace api {

class ShareFetchFixture : public ReplicasInMemory,
                          private cluster::share_state::Persister,
                          private cluster::Transport {
 protected:
  using Batches = std::vector<cluster::share::AcknowledgementBatch>;
  using ErrorCode = wire::ErrorCode;
  using ShareState = cluster::share_state::ShareState;
  static constexpr wire::Uuid kJobs{1, 1};
  static constexpr int8_t kAccept = 1, kRelease = 2, kRenew = 4;

  struct Member {
    std::string id;
    uint64_t connection_id = 0;
    int32_t epoch = 0;
    std::optional<wire::ShareFetchResponse> response = {};
    std::optional<wire::ShareAcknowledgeResponse> acknowledged = {};

    const auto& partition() const { return response.value().responses.at(0).partitions.at(0); }
    const auto& acknowledged_partition() const {
      return acknowledged.value().responses.at(0).partitions.at(0);
    }
  };
  struct StateRequest {
    bool is_read;
    ShareState state;
    cluster::share_state::StateCallback done;
  };

  ShareFetchFixture() {
    services_.clock = &clock_;
    services_.timers = &timers_;
    services_.disk = &disk_;
    services_.records.share_sessions = &sessions_;
    services_.image = std::make_shared<cluster::metadata::MetadataImage>();
    set_feature(1);
    change(wire::TopicRecord{.name = "jobs", .topic_id = kJobs});
    for (const int32_t index : {0, 1}) {
      wire::PartitionRecord partition;
      partition.topic_id = kJobs;
      partition.partition_id = index;
      partition.replicas = partition.isr = {1};
      partition.leader = 1;
      partition.leader_epoch = partition.partition_epoch = 0;
      change(partition);
    }
  }
  // Pending fetches respond while their members exist.
  ~ShareFetchFixture() override {
    replicas_->shut_down();
    timers_.advance(60'000);
  }

  template <typename Record>
  void change(const Record& record) {
    cluster::metadata::MetadataDelta delta(services_.image);
    EXPECT_TRUE(delta.replay({record, 0}, 0).ok());
    const auto changes = delta.changes();
    const auto previous = std::exchange(services_.image, std::move(delta).build({}));
    replicas_->on_image(changes, previous, services_.image);
    metadata_.on_image(changes, services_.image);
    sessions_.on_image(changes, previous, services_.image);
    timers_.advance(0);
  }
  void set_feature(int16_t level) {
    change(wire::FeatureLevelRecord{.name = "share.version", .feature_level = level});
  }
  void set_config(const std::string& name, const std::string& value) {
    change(wire::ConfigRecord{
        .resource_type = 32, .resource_name = "workers", .name = name, .value = value});
  }
  void set_leader(wire::NodeId leader) {
    wire::PartitionChangeRecord record;
    record.topic_id = kJobs;
    record.partition_id = 0;
    record.leader = leader;
    record.replicas = record.isr = {leader};
    change(record);
  }

  cluster::replica::Partition& partition(int32_t index = 0) {
    return *replicas_->find(kJobs, index);
  }
  // Returns the size of the batch.
  size_t produce(int records, int32_t index = 0, const wire::BatchOptions& options = {}) {
    wire::RecordBatchBuilder builder(options);
    for (int i = 0; i < records; ++i) builder.append(clock_.wall_ms(), "key", value_);
    const wire::Bytes batch = builder.build();
    cluster::replica::AppendRequest request{.produce_version = 9, .required_acks = 1};
    if (options.transactional) {
      request.guard = *partition(index).log()->begin_verification(
          options.producer_id, {.epoch = 0, .first_sequence = options.base_sequence});
    }
    partition(index).append(batch, request, [](const cluster::replica::AppendOutcome& outcome) {
      EXPECT_EQ(outcome.error, ErrorCode::kNone);
    });
    return batch.size();
  }

  // The member's next request, of partition 0.
  static wire::ShareFetchRequest request_of(Member& member, Batches batches = {}) {
    wire::ShareFetchRequest request;
    request.group_id = "workers";
    request.member_id = member.id;
    request.share_session_epoch = member.epoch++;
    request.max_wait_ms = 500;
    request.min_bytes = 1;
    request.max_records = request.batch_size = 500;
    request.topics.push_back({kJobs, {{0, std::move(batches)}}});
    return request;
  }
  void send(Member& member, wire::ShareFetchRequest request) {
    RequestContext context = context_of(member, wire::ApiKey::kShareFetch);
    member.response.reset();
    handle_share_fetch(context, std::move(request),
                       wire::Reply<wire::ShareFetchResponse>(
                           [&member](auto response) { member.response = std::move(response); }));
    settle();
  }
  // "0-9x1 10-19x2": offsets and delivery counts; "pending" without a response.
  static std::string acquired(const Member& member) {
    if (!member.response) return "pending";
    std::string text;
    for (const auto& topic : member.response->responses) {
      for (const auto& data : topic.partitions) {
        for (const auto& each : data.acquired_records) {
          text += fmt::format("{}{}-{}x{}", text.empty() ? "" : " ", each.first_offset,
                              each.last_offset, each.delivery_count);
        }
      }
    }
    return text;
  }
  std::string fetch(Member& member, int32_t max_records = 500, Batches batches = {}) {
    wire::ShareFetchRequest request = request_of(member, std::move(batches));
    request.max_records = max_records;
    send(member, std::move(request));
    return acquired(member);
  }
  void acknowledge(Member& member, wire::Offset first, wire::Offset last, int8_t type) {
    wire::ShareAcknowledgeRequest request;
    request.group_id = "workers";
    request.member_id = member.id;
    request.share_session_epoch = member.epoch++;
    request.is_renew_ack = type == kRenew;
    request.topics.push_back({kJobs, {{0, {{first, last, {type}}}}}});
    RequestContext context = context_of(member, wire::ApiKey::kShareAcknowledge);
    member.acknowledged.reset();
    handle_share_acknowledge(context, std::move(request),
                             wire::Reply<wire::ShareAcknowledgeResponse>([&member](auto response) {
                               member.acknowledged = std::move(response);
                             }));
    settle();
  }

  // Completes the oldest request to the share coordinator.
  void complete(ErrorCode error = ErrorCode::kNone) {
    ASSERT_FALSE(state_requests_.empty());
    StateRequest request = std::move(state_requests_.front());
    state_requests_.pop_front();
    if (error != ErrorCode::kNone) {
      request.done(wire::Error{error, {}});
    } else {
      request.is_read ? void(++reads_) : written_.push_back(request.state);
      request.done(stored_);
    }
    timers_.advance(0);
  }
  void complete_summary() {
    ASSERT_EQ(summaries_.size(), 1U);
    std::exchange(summaries_, {}).front()(stored_);
    timers_.advance(0);
    settle();
  }
  void settle() {
    while (completes_by_itself_ && !state_requests_.empty()) complete();
    timers_.advance(0);
  }

  Member anna_{"anna", 1};
  Member ben_{"ben", 2};
  std::string value_ = "value";
  bool completes_by_itself_ = true;
  ShareState stored_{.state_epoch = 3, .start_offset = 0};  // what a read finds
  std::vector<ShareState> written_;
  int reads_ = 0;
  std::deque<StateRequest> state_requests_;
  std::vector<cluster::share_state::StateCallback> summaries_;  // pending
  cluster::groups::GroupOptions options_;
  cluster::groups::ClusterMetadata metadata_{options_};
  cluster::config::BrokerConfig config_ = cluster::options::single_node_config();
  std::string created_topic_;
  int peer_requests_ = 0;  // no other broker can be reached
  cluster::share::DeadLetterWriter dead_letters_{
      {clock_, timers_, *this, disk_, *replicas_, metadata_, config_,
       [this](const std::string& name, wire::Callback<void(wire::Error)> done) {
         created_topic_ = name;
         done({ErrorCode::kNone, {}});
       }}};
  cluster::share::ShareSessions sessions_{{clock_, timers_, *this, dead_letters_}, 2, metadata_};

 private:
  RequestContext context_of(const Member& member, wire::ApiKey key) {
    connection_.id = member.connection_id;
    return context(key, 2);
  }
  void send(cluster::Peer, cluster::PeerRequest,
            wire::Callback<void(wire::Result<cluster::PeerResponse>)> done) override {
    ++peer_requests_;
    timers_.schedule(0, [done = std::move(done)]() mutable {
      done(wire::Error{ErrorCode::kNetworkException, {}});
    });
  }
  void submit(cluster::share_state::Operation operation, cluster::share_state::ShareKey,
              ShareState state, cluster::share_state::StateCallback done) override {
    if (operation == cluster::share_state::Operation::kSummarize)
      return summaries_.push_back(std::move(done));
    if (operation == cluster::share_state::Operation::kInitialize) stored_ = state;
    state_requests_.push_back(
        {operation == cluster::share_state::Operation::kRead, std::move(state), std::move(done)});
  }
};

}  // namespace api
