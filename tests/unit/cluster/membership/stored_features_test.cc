#include "cluster/membership/stored_features.h"

#include <gmock/gmock.h>

#include "cluster/metadata/configs.h"
#include "cluster/metadata/record.h"
#include "cluster/raft/snapshot_store.h"
#include "storage/directory/checkpoints.h"
#include "storage/fs/memory_file_system.h"
#include "storage/segment/segment.h"
#include "tests/unit/cluster/options/single_node_config.h"
#include "wire/records/record_batch_builder.h"

namespace cluster {
namespace {

using ::testing::HasSubstr;

class StoredFeaturesTest : public ::testing::Test {
 protected:
  static constexpr wire::Uuid kLedgerId{7, 8};

  static wire::Bytes ledger() {
    wire::TopicRecord record;
    record.name = "ledger";
    record.topic_id = kLedgerId;
    return metadata::encode_record({record, 0});
  }
  static wire::Bytes tiering(std::optional<std::string> value) {
    wire::ConfigRecord record;
    record.resource_type = static_cast<int8_t>(metadata::ConfigResourceType::kTopic);
    record.resource_name = "ledger";
    record.name = "remote.storage.enable";
    record.value = std::move(value);
    return metadata::encode_record({record, 0});
  }
  static wire::Bytes migration(int8_t state) {
    wire::ZkMigrationStateRecord record;
    record.zk_migration_state = state;
    return metadata::encode_record({record, 0});
  }

  void write(const std::string& name, const wire::Bytes& content) {
    const std::string path = storage::join_path(config_.metadata_log_dir(), name);
    ASSERT_TRUE(storage::make_durable_directory(files_, storage::parent_path(path)).ok());
    ASSERT_TRUE(storage::replace_file(files_, path, content).ok());
  }
  void write_metadata(const std::vector<wire::Bytes>& records) {
    wire::RecordBatchBuilder batch;
    for (const wire::Bytes& record : records) batch.append(0, std::nullopt, record.view());
    write("__cluster_metadata-0/00000000000000000000.log", batch.build());
  }
  void write_segment(const std::string& folder, wire::Offset base) {
    write(folder + "/" + storage::segment_file_name(base, storage::kLogSuffix), {});
  }
  void write_log_starts(std::string text) {
    write(std::string(storage::kLogStartOffsetFile), wire::Bytes::adopt(std::move(text)));
  }
  std::string refusal() {
    const wire::Status status = check_stored_features(files_, config_);
    return status.ok() ? "" : status.error().detail;
  }

  wire::ManualClock clock_;
  storage::MemoryFileSystem files_{clock_};
  const config::BrokerConfig config_ = options::single_node_config();
};

TEST_F(StoredFeaturesTest, RefusesOnlyANodeThatHasALogOfATieredTopic) {
  write_metadata({ledger(), tiering(" TRUE")});
  write_segment("ledger-1.abc-delete", 500);
  EXPECT_EQ(refusal(), "");
  write_segment("ledger-0.abc-future", 0);
  EXPECT_THAT(refusal(), HasSubstr("tiered topic ledger"));
}

TEST_F(StoredFeaturesTest, AcceptsATopicThatIsNoLongerTiered) {
  write_segment("ledger-0", 500);
  write_metadata({ledger(), tiering("true"), tiering(std::nullopt)});
  EXPECT_EQ(refusal(), "");
  wire::RemoveTopicRecord removal;
  removal.topic_id = kLedgerId;
  write_metadata({ledger(), tiering("true"), metadata::encode_record({removal, 0}), ledger()});
  EXPECT_EQ(refusal(), "");
}

TEST_F(StoredFeaturesTest, TheSnapshotReplacesTheRecordsBeforeIt) {
  write_segment("ledger-0", 500);
  write_metadata({ledger(), tiering("false")});
  const raft::SnapshotId id{3, 1};
  write("__cluster_metadata-0/" + raft::snapshot_file_name(id),
        raft::build_snapshot(id, {}, std::vector{ledger(), tiering("true")}, 0));
  EXPECT_THAT(refusal(), HasSubstr("tiered"));
}

TEST_F(StoredFeaturesTest, ReadsABatchOfAMegabyte) {
  write_segment("ledger-0", 500);
  std::vector<wire::Bytes> records(40, tiering(std::string(30'000, 'x')));
  records.push_back(tiering("true"));
  write_metadata(records);
  EXPECT_THAT(refusal(), HasSubstr("tiered"));
}

TEST_F(StoredFeaturesTest, RecognizesATieredLogWithoutTheMetadataLog) {
  write_segment("ledger-0", 500);
  write_log_starts(storage::to_checkpoint_text({{{"ledger", 0}, 600}}));
  EXPECT_EQ(refusal(), "");
  write_log_starts(storage::to_checkpoint_text({{{"ledger", 0}, 0}}));
  EXPECT_THAT(refusal(), HasSubstr("tiered"));
}

TEST_F(StoredFeaturesTest, AcceptsItsOwnLogOfATieredTopicWhileThatHasAllRecords) {
  write_metadata({ledger(), tiering("true")});
  write_segment("ledger-0", 500);
  write_log_starts(storage::to_checked_checkpoint_text({{{"ledger", 0}, 500}}));
  EXPECT_EQ(refusal(), "");
  write_log_starts(storage::to_checked_checkpoint_text({}));
  EXPECT_THAT(refusal(), HasSubstr("tiered"));
}

TEST_F(StoredFeaturesTest, RefusesAControllerUntilItsMigrationFromZooKeeperIsFinalized) {
  write_metadata({migration(2)});
  EXPECT_THAT(refusal(), HasSubstr("ZooKeeper"));
  write_metadata({migration(2), migration(1)});
  EXPECT_THAT(refusal(), HasSubstr("ZooKeeper"));
  write_metadata({migration(2), migration(1), migration(3)});
  EXPECT_EQ(refusal(), "");
}

}  // namespace
}  // namespace cluster
