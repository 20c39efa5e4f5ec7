// The rules of consumer groups for committed offsets.

#include <optional>
#include <string>
#include <utility>

#include "tests/unit/cluster/groups/consumer/consumer_fixture.h"

namespace cluster::groups::consumer {
namespace {

class ConsumerOffsets : public ConsumerFixture {
 protected:
  ErrorCode commit_as(const std::string& member_id, int32_t epoch, int32_t partition,
                      int16_t version = 9) {
    wire::OffsetCommitRequest request = commit_request(7, "group", "topic", partition);
    request.member_id = member_id;
    request.generation_id_or_member_epoch = epoch;
    return error_of(commit(std::move(request), version));
  }
  ErrorCode commit_in_transaction_as(const std::string& member_id, int32_t epoch, int32_t partition,
                                     int16_t version = 5) {
    wire::TxnOffsetCommitRequest request;
    request.group_id = "group";
    request.member_id = member_id;
    request.generation_id_or_member_epoch = epoch;
    request.producer_id = 77;
    auto& topic = request.topics.emplace_back();
    topic.name = "topic";
    topic.topic_id = kTopicId;
    topic.partitions.emplace_back().partition_index = partition;
    Pending<wire::TxnOffsetCommitResponse> pending;
    coordinator_->commit_offsets_in_transaction(std::move(request), version, 1, pending.reply());
    return pending->topics.at(0).partitions.at(0).error_code;
  }
  ErrorCode fetch_as(std::optional<std::string> member_id, int32_t epoch) {
    wire::OffsetFetchRequest::OffsetFetchRequestGroup request;
    request.group_id = "group";
    request.member_id = std::move(member_id);
    request.member_epoch = epoch;
    Pending<FetchedGroup> pending;
    coordinator_->fetch_offsets(std::move(request), false, identity(9), pending.reply());
    return pending->error_code;
  }
  ErrorCode delete_offset_of(const std::string& topic_name) {
    wire::OffsetDeleteRequest request;
    request.group_id = "group";
    auto& topic = request.topics.emplace_back();
    topic.name = topic_name;
    topic.partitions.emplace_back();
    Pending<wire::OffsetDeleteResponse> pending;
    coordinator_->delete_offsets(std::move(request), identity(0), pending.reply());
    return pending->topics.at(0).partitions.at(0).error_code;
  }
};

TEST_F(ConsumerOffsets, OnlyMembersCommitWhileTheGroupHasAny) {
  const Consumer a = joined("a");
  EXPECT_EQ(commit_as("a", 2, 0), ErrorCode::kNone);
  EXPECT_EQ(commit_as("a", 2, 0, 8), ErrorCode::kUnsupportedVersion);
  EXPECT_EQ(commit_as("a", 3, 0), ErrorCode::kStaleMemberEpoch);
  EXPECT_EQ(commit_as("b", 2, 0), ErrorCode::kUnknownMemberId);
  EXPECT_EQ(commit_as("", -1, 0), ErrorCode::kUnknownMemberId);
  error_at(a, kLeaveEpoch);
  EXPECT_EQ(commit_as("", -1, 0, 2), ErrorCode::kNone);
}

TEST_F(ConsumerOffsets, AnOlderEpochIsValidForPartitionsOwnedSinceThen) {
  Consumer a = joined("a");
  Consumer b = joined("b");
  settle({&a, &b});
  const int32_t kept = a.owned[0].partition;
  const int32_t lost = b.owned[0].partition;
  EXPECT_EQ(commit_as("a", 2, kept), ErrorCode::kNone);
  EXPECT_EQ(commit_as("a", 1, kept), ErrorCode::kStaleMemberEpoch);
  EXPECT_EQ(commit_as("a", 2, lost), ErrorCode::kStaleMemberEpoch);

  error_at(b, kLeaveEpoch);
  beat(a);
  restart();
  EXPECT_EQ(commit_as("a", 2, kept), ErrorCode::kNone);
  EXPECT_EQ(commit_as("a", 3, lost), ErrorCode::kStaleMemberEpoch);
  EXPECT_EQ(commit_as("a", 4, lost), ErrorCode::kNone);
}

TEST_F(ConsumerOffsets, ATransactionIsFencedByTheMemberEpoch) {
  Consumer a = joined("a");
  Consumer b = joined("b");
  settle({&a, &b});
  EXPECT_EQ(commit_in_transaction_as("a", 3, a.owned[0].partition), ErrorCode::kNone);
  EXPECT_EQ(commit_in_transaction_as("a", 2, a.owned[0].partition), ErrorCode::kNone);
  EXPECT_EQ(commit_in_transaction_as("a", 2, b.owned[0].partition), ErrorCode::kIllegalGeneration);
  EXPECT_EQ(commit_in_transaction_as("a", 4, 0), ErrorCode::kIllegalGeneration);
  EXPECT_EQ(commit_in_transaction_as("a", 4, 0, 6), ErrorCode::kStaleMemberEpoch);
  EXPECT_EQ(commit_in_transaction_as("a", 2, b.owned[0].partition, 6),
            ErrorCode::kStaleMemberEpoch);
  EXPECT_EQ(commit_in_transaction_as("c", 3, 0), ErrorCode::kUnknownMemberId);
  EXPECT_EQ(commit_in_transaction_as("", -1, 0), ErrorCode::kNone);
}

TEST_F(ConsumerOffsets, AMemberFetchesWithItsEpoch) {
  joined("a");
  EXPECT_EQ(fetch_as(std::nullopt, -1), ErrorCode::kNone);
  EXPECT_EQ(fetch_as("a", 2), ErrorCode::kNone);
  EXPECT_EQ(fetch_as("a", 1), ErrorCode::kStaleMemberEpoch);
  EXPECT_EQ(fetch_as("b", 2), ErrorCode::kUnknownMemberId);
  EXPECT_EQ(fetch_as(std::nullopt, 2), ErrorCode::kUnknownMemberId);
}

TEST_F(ConsumerOffsets, OffsetsOfSubscribedTopicsAreNeitherDeletedNorExpired) {
  options_.offsets_retention_ms = 1'000;
  options_.offsets_retention_check_interval_ms = 10'000;
  restart();
  const Consumer a = joined("a");
  commit_as("a", 2, 0);
  EXPECT_EQ(delete_offset_of("topic"), ErrorCode::kGroupSubscribedToTopic);
  EXPECT_EQ(delete_offset_of("other"), ErrorCode::kNone);
  timers_.advance(30'000);
  EXPECT_EQ(fetched(), 7);
  error_at(a, kLeaveEpoch);
  timers_.advance(30'000);
  EXPECT_EQ(fetched(), -1);
  EXPECT_TRUE(list().empty());
}

}  // namespace
}  // namespace cluster::groups::consumer
