#include "cluster/metadata/local_image.h"

#include <gtest/gtest.h>

#include "tests/unit/storage/log_fixture.h"
#include "wire/records/record_batch_builder.h"

namespace cluster::metadata {
namespace {

class LocalImageTest : public storage::testing::LogFixture {
 protected:
  static MetadataRecord acl(uint64_t id) {
    wire::AccessControlEntryRecord record;
    record.id = {id, 1};
    record.principal = "User:anna";
    return {record, 0};
  }
  static MetadataRecord acl_removal(uint64_t id) {
    wire::RemoveAccessControlEntryRecord record;
    record.id = {id, 1};
    return {record, 0};
  }
  static MetadataRecord topic() {
    wire::TopicRecord record;
    record.name = "tweets";
    record.topic_id = {7, 1};
    return {record, 0};
  }

  void write(const MetadataRecord& record) {
    wire::RecordBatchBuilder batch;
    batch.append(0, std::nullopt, encode_record(record).view());
    ASSERT_TRUE(metadata_log_->append_as_leader(batch.build(), 1).ok());
  }
  ImagePtr read(const ImagePtr& committed, const std::vector<MetadataRecord>& bootstrap = {}) {
    return *local_image(committed, *metadata_log_, bootstrap);
  }

  const ImagePtr nothing_ = std::make_shared<const MetadataImage>();
  const std::unique_ptr<storage::Log> metadata_log_ = open();
};

TEST_F(LocalImageTest, HasTheAclsOfTheLogAndNoTopics) {
  for (const auto& record : {acl(1), acl(2), acl_removal(1), topic()}) write(record);
  const ImagePtr image = read(nothing_);
  ASSERT_EQ(image->acls().size(), 1U);
  EXPECT_TRUE(image->acls().contains({2, 1}));
  EXPECT_EQ(image->topic("tweets"), nullptr);
  EXPECT_EQ(image->provenance().last_offset, 2);
}

TEST_F(LocalImageTest, BeginsAfterWhatIsCommitted) {
  write(acl(1));
  const ImagePtr committed = read(nothing_);
  write(acl(2));
  EXPECT_EQ(read(committed)->acls().size(), 2U);
}

TEST_F(LocalImageTest, OnlyAChangeOfAclsMovesTheirOffset) {
  write(acl(1));
  const ImagePtr first = read(nothing_);
  write(topic());
  EXPECT_EQ(read(first)->acls_offset(), 0);
  write(acl_removal(1));
  EXPECT_EQ(read(first)->acls_offset(), 2);
}

TEST_F(LocalImageTest, TakesTheBootstrapRecordsOnlyForAnEmptyLog) {
  EXPECT_EQ(read(nothing_, {acl(1)})->acls().size(), 1U);
  write(topic());
  EXPECT_TRUE(read(nothing_, {acl(1)})->acls().empty());
}

}  // namespace
}  // namespace cluster::metadata
