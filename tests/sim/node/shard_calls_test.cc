// Which calls to a disk a whole node makes on its shard, while segments roll and expire.
#include <algorithm>
#include <memory>
#include <set>
#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "storage/fs/descriptor_cache.h"
#include "storage/manager/log_directories.h"
#include "tests/sim/node/single_node.h"
#include "tests/unit/storage/faulty/faulty_file_system.h"
#include "wire/api/delete_topics.h"
#include "wire/api/produce.h"
#include "wire/records/record_batch_builder.h"

namespace server {
namespace {

class ShardCalls : public ::testing::TestWithParam<const char*> {
 protected:
  void SetUp() override {
    node_.start();
    disk_.intercept([this](std::string_view operation, const std::string&) {
      if (!disk_.is_reading_cached()) note(operation);
      return wire::Status();
    });
    disk_.observe_closes_of_removed([this](const std::string&) { note("close"); });
  }
  void TearDown() override {
    disk_.intercept(nullptr);
    disk_.observe_closes_of_removed(nullptr);
  }

  void note(std::string_view operation) {
    (node_.is_in_job() ? in_jobs_ : on_shard_).emplace(operation);
  }
  void produce() {
    wire::RecordBatchBuilder batch;
    batch.append(clock_.wall_ms(), "key", std::string(600'000, 'x'));
    wire::ProduceRequest request;
    request.acks = 1;
    auto& data = request.topic_data.emplace_back();
    data.name = "tweets";
    data.partition_data.emplace_back().records = batch.build();
    const auto response = node_.call<wire::ProduceResponse>(request, 9);
    ASSERT_EQ(response.value().responses.at(0).partition_responses.at(0).error_code,
              wire::ErrorCode::kNone);
  }

  wire::ManualClock clock_;
  storage::FaultyFileSystem disk_{clock_};
  storage::DescriptorCache files_{{std::shared_ptr<void>(), &disk_}, {}};
  SingleNode node_{files_,
                   clock_,
                   1,
                   {.properties = {{"odradek.durability", GetParam()},
                                   {"log.segment.bytes", "1500000"},
                                   {"log.retention.bytes", "2000000"},
                                   {"log.retention.check.interval.ms", "200"},
                                   {"log.segment.delete.delay.ms", "50"},
                                   {"metadata.log.max.record.bytes.between.snapshots", "1"}}}};
  std::set<std::string> on_shard_;
  std::set<std::string> in_jobs_;
};

TEST_P(ShardCalls, AreNoneButTheWritesOfRelaxed) {
  node_.create("tweets", 1);
  for (int i = 0; i < 30; ++i) {
    produce();
    node_.advance(100);
  }
  wire::DeleteTopicsRequest deletion;
  deletion.topics.emplace_back().name = "tweets";
  ASSERT_TRUE(node_.call<wire::DeleteTopicsResponse>(deletion).has_value());
  node_.advance(3'000);

  EXPECT_EQ(node_.failure(), "");
  EXPECT_THAT(in_jobs_,
              ::testing::IsSupersetOf({"create", "truncate", "rename", "remove", "close"}));
  const bool is_relaxed = std::string_view(GetParam()) == "relaxed";
  EXPECT_EQ(on_shard_, is_relaxed ? std::set<std::string>{"write"} : std::set<std::string>());
}

TEST_P(ShardCalls, ALargeTopicPutsFewChangesBeforeAWrite) {
  constexpr int kPartitions = 500;
  storage::LogDirectories& directories = *node_.services().records.log_directories;
  size_t longest = 0;
  disk_.intercept([&](std::string_view, const std::string&) {
    longest = std::max(longest, directories.all().front()->write_queue()->size());
    return wire::Status();
  });
  node_.create("wide", kPartitions);
  node_.advance(100);
  disk_.intercept(nullptr);

  EXPECT_NE(directories.find({"wide", kPartitions - 1}), nullptr);
  EXPECT_LT(longest, 400U);
}

INSTANTIATE_TEST_SUITE_P(Durability, ShardCalls, ::testing::Values("relaxed", "fsync"));

}  // namespace
}  // namespace server
