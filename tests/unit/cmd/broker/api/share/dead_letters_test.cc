// Dead letter topics (KIP-1191): from an acknowledgement to the record in the topic.
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "cluster/replica/leader/leader.h"
#include "storage/log/log.h"
#include "tests/unit/cmd/broker/api/share/share_fetch_fixture.h"
#include "wire/records/record_batch_builder.h"

namespace api {
namespace {

using cluster::share_state::StateBatch;

class DeadLetterTopic : public ShareFetchFixture {
 protected:
  static constexpr wire::Uuid kDead{2, 2};
  static constexpr int8_t kReject = 3, kArchiving = 3, kArchived = 4;

  DeadLetterTopic() {
    set_feature(2);
    set_config("errors.deadletterqueue.topic.name", "dlq.jobs");
    set_config("errors.deadletterqueue.copy.record.enable", "true");
  }

  void configure(int8_t type, const std::string& resource, const std::string& name,
                 const std::string& value) {
    change(wire::ConfigRecord{
        .resource_type = type, .resource_name = resource, .name = name, .value = value});
  }
  void add_topic(wire::NodeId leader = 1, const std::string& name = "dlq.jobs") {
    change(wire::TopicRecord{.name = name, .topic_id = kDead});
    wire::PartitionRecord record;
    record.topic_id = kDead;
    record.replicas = record.isr = {leader};
    record.leader = leader;
    record.partition_id = record.leader_epoch = record.partition_epoch = 0;
    change(record);
    configure(2, name, "errors.deadletterqueue.group.enable", "true");
  }
  void run(wire::DurationMs step_ms = 0) {
    for (int i = 0; i < 10; ++i) {
      timers_.advance(step_ms);
      disk_.run_all();
      settle();
    }
  }
  void reject_new(int count) {
    const wire::Offset first = partition().high_watermark();
    produce(count);
    fetch(anna_);
    acknowledge(anna_, first, first + count - 1, kReject);
    run();
  }
  // For each record its value, and those of its headers.
  std::vector<std::string> letters() {
    std::vector<std::string> found;
    wire::BatchIterator batches(
        replicas_->find(kDead, 0)->log()->read({.max_bytes = 1 << 20})->records);
    while (batches.next()) {
      const auto records = wire::read_records(batches.batch());
      for (const wire::Record& record : *records) {
        std::string& text = found.emplace_back(record.value ? record.value->view() : "null");
        for (const auto& header : record.headers) text += '|' + std::string(header.value->view());
      }
    }
    return found;
  }
  bool last_write_is(const StateBatch& batch) const {
    return written_.back().batches == std::vector{batch};
  }
};

TEST_F(DeadLetterTopic, GetsWhatIsRejectedOrReleasedTooOftenButNoGap) {
  add_topic();
  set_config("share.delivery.count.limit", "2");
  wire::BatchOptions compressed;
  compressed.compression.type = wire::CompressionType::kLz4;
  produce(4, 0, compressed);
  fetch(anna_);
  EXPECT_EQ(fetch(anna_, 500, {{0, 3, {0, kReject, kRelease, kRelease}}}), "2-3x2");
  run();
  EXPECT_TRUE(last_write_is({1, 1, kArchived, 1}));
  acknowledge(anna_, 3, 3, kReject);
  run();
  timers_.advance(30'000);
  run();
  EXPECT_EQ(letters(),
            (std::vector<std::string>{
                "value|jobs|0|1|workers|1|Offset rejected by client.",
                "value|jobs|0|3|workers|2|Offset rejected by client.",
                "value|jobs|0|2|workers|2|Offset delivery count exceeded the threshold."}));
  EXPECT_EQ(written_.back().start_offset + written_.back().delivery_complete_count, 4);
}

TEST_F(DeadLetterTopic, GetsBatchesThatFitAndOnlyTheHeadersOfALargerRecord) {
  add_topic();
  configure(2, "dlq.jobs", "max.message.bytes", "500");
  reject_new(3);
  value_ = std::string(400, 'v');
  reject_new(1);
  const std::vector<std::string> found = letters();
  ASSERT_EQ(found.size(), 4U);
  EXPECT_EQ(found[2], "value|jobs|0|2|workers|1|Offset rejected by client.");
  EXPECT_EQ(found[3], "null|jobs|0|3|workers|1|Offset rejected by client.");
  EXPECT_LE(replicas_->find(kDead, 0)->log()->read({.max_bytes = 1})->records.size(), 500U);
}

TEST_F(DeadLetterTopic, GetsTheNeighboursOfARecordThatItRefuses) {
  add_topic();
  cluster::replica::PartitionOptions compacted;
  compacted.log.compact = true;
  replicas_->find(kDead, 0)->set_options(compacted);
  wire::RecordBatchBuilder builder;
  builder.append(0, "key", "first");
  builder.append(0, std::nullopt, "without a key");
  builder.append(0, "key", "last");
  partition().append(builder.build(), {}, [](const cluster::replica::AppendOutcome&) {});
  run();
  EXPECT_EQ(fetch(anna_), "0-2x1");
  acknowledge(anna_, 0, 2, kReject);
  run();
  run();
  EXPECT_EQ(letters(),
            (std::vector<std::string>{"first|jobs|0|0|workers|1|Offset rejected by client.",
                                      "last|jobs|0|2|workers|1|Offset rejected by client."}));
  EXPECT_TRUE(last_write_is({0, 2, kArchived, 1}));
}

TEST_F(DeadLetterTopic, GetsNoCopyOfATransactionMarker) {
  add_topic();
  for (int32_t sequence = 0; sequence < 2; ++sequence) {
    wire::BatchOptions options;
    options.producer_id = 7;
    options.producer_epoch = 0;
    options.base_sequence = sequence;
    options.transactional = true;
    produce(1, 0, options);
    partition().as_leader()->append_marker({7, 0, true, 0}, 0, 1'000, [](const auto&) {});
  }
  set_config("share.delivery.count.limit", "2");
  EXPECT_EQ(fetch(anna_), "0-3x1");
  timers_.advance(30'000);
  run();
  EXPECT_EQ(fetch(anna_), "0-3x2");
  timers_.advance(30'000);
  run();
  EXPECT_EQ(letters(),
            (std::vector<std::string>{
                "value|jobs|0|0|workers|2|Offset delivery count exceeded the threshold.",
                "value|jobs|0|2|workers|2|Offset delivery count exceeded the threshold."}));
  EXPECT_TRUE(last_write_is({0, 3, kArchived, 2}));
}

TEST_F(DeadLetterTopic, GetsWhatTheLastLeaderOrTheLastSessionHasLeft) {
  add_topic();
  set_config("errors.deadletterqueue.copy.record.enable", "false");
  produce(2);
  stored_.batches = {{0, 0, kArchiving, 1}};
  EXPECT_EQ(fetch(anna_), "1-1x1");
  run();
  completes_by_itself_ = false;
  acknowledge(anna_, 1, 1, kReject);
  sessions_.on_connection_closed(anna_.connection_id);
  completes_by_itself_ = true;
  run();
  EXPECT_EQ(letters(),
            (std::vector<std::string>{"null|jobs|0|0|workers|1|Offset rejected by client.",
                                      "null|jobs|0|1|workers|1|Offset rejected by client."}));
  stored_.start_offset = 1;
  complete_summary();
  EXPECT_TRUE(last_write_is({1, 1, kArchived, 1}));
}

TEST_F(DeadLetterTopic, IsNoTopicThatHasNotAgreed) {
  add_topic(1, "orders");
  set_config("errors.deadletterqueue.topic.name", "orders");
  reject_new(1);
  configure(4, "", "errors.deadletterqueue.topic.name.prefix", "");
  configure(2, "orders", "errors.deadletterqueue.group.enable", "false");
  reject_new(1);
  EXPECT_TRUE(last_write_is({1, 1, kArchived, 1}));
  configure(2, "orders", "errors.deadletterqueue.group.enable", "true");
  set_feature(1);
  reject_new(1);
  EXPECT_TRUE(letters().empty());
  set_feature(2);
  reject_new(1);
  EXPECT_EQ(letters().size(), 1U);
}

TEST_F(DeadLetterTopic, IsCreatedOnlyIfTheBrokerAllowsIt) {
  reject_new(1);
  EXPECT_EQ(created_topic_, "");
  configure(4, "", "errors.deadletterqueue.auto.create.topics.enable", "true");
  reject_new(1);
  EXPECT_EQ(created_topic_, "dlq.jobs");
  add_topic();
  run(50);
  EXPECT_EQ(letters().size(), 1U);
}

TEST_F(DeadLetterTopic, IsTriedForAWhileIfItsLeaderCannotBeReached) {
  add_topic(2);
  reject_new(1);
  run(2'000);
  EXPECT_GT(peer_requests_, 2);
  EXPECT_TRUE(last_write_is({0, 0, kArchiving, 1}));
  run(2'000);
  EXPECT_TRUE(last_write_is({0, 0, kArchived, 1}));
}

}  // namespace
}  // namespace api
