// Groups of several types in one partition: who owns an id, and the tombstones when that changes.
#include "cluster/groups/group_rows.h"
#include "tests/unit/cluster/groups/group_fixture.h"
#include "wire/coordinator/consumer_group_current_member_assignment.h"
#include "wire/coordinator/consumer_group_member_metadata.h"
#include "wire/coordinator/consumer_group_metadata.h"
#include "wire/coordinator/consumer_group_target_assignment_metadata.h"
#include "wire/coordinator/share_group_metadata.h"
#include "wire/coordinator/streams_group_metadata.h"
#include "wire/records/record_batch_builder.h"

namespace cluster::groups {
namespace {

class GroupTypes : public GroupFixture {
 protected:
  // Writes the records as another coordinator, and takes over from it.
  void inherit(const Records& records, const std::string& group = "group") {
    const wire::PartitionIndex partition = partition_of(group);
    coordinator_.reset();
    wire::RecordBatchBuilder builder(wire::BatchOptions{});
    for (const auto& record : records) {
      builder.append(clock_.wall_ms(), record.key.view(), record.value->view());
    }
    ASSERT_TRUE(partitions_.append(partition, epoch_, builder.build()).ok());
    records_seen_ = partitions_.records(partition).size();
    start(++epoch_);
  }
  template <typename Value>
  void inherit_empty(const std::string& group = "group") {
    Value value;
    value.epoch = 3;
    Records records;
    add_record(records, group, value);
    inherit(records, group);
  }
  static Records consumer_group_with_member() {
    Records records;
    wire::ConsumerGroupMemberMetadataValue member;
    member.instance_id = member.subscribed_topic_regex = member.server_assignor = std::nullopt;
    member.classic_member_metadata = std::nullopt;
    member.subscribed_topic_names = {"topic"};
    add_record(records, "group", "member", member);
    wire::ConsumerGroupMetadataValue group;
    group.epoch = 3;
    add_record(records, "group", group);
    wire::ConsumerGroupTargetAssignmentMetadataValue target;
    target.assignment_epoch = 3;
    add_record(records, "group", target);
    wire::ConsumerGroupCurrentMemberAssignmentValue current;
    current.member_epoch = 3;
    add_record(records, "group", "member", current);
    return records;
  }
  ErrorCode fetch_as(const std::string& member_id, int32_t epoch) {
    wire::OffsetFetchRequest::OffsetFetchRequestGroup request;
    request.group_id = "group";
    request.member_id = member_id;
    request.member_epoch = epoch;
    Pending<FetchedGroup> pending;
    coordinator_->fetch_offsets(std::move(request), true, identity(9), pending.reply());
    return pending->error_code;
  }

  wire::Epoch epoch_ = 1;
};

TEST_F(GroupTypes, AreListedByTypeAndState) {
  commit(commit_request(1, "simple"));
  inherit_empty<wire::ShareGroupMetadataValue>("queue");
  inherit_empty<wire::StreamsGroupMetadataValue>("app");
  inherit(consumer_group_with_member());
  EXPECT_EQ(list().size(), 4u);
  EXPECT_EQ(list({"empty"}).size(), 3u);
  for (const auto& [type, id] : {std::pair("classic", "simple"), std::pair("Share", "queue"),
                                 std::pair("streams", "app"), std::pair("consumer", "group")}) {
    const auto listed = list({}, {type});
    ASSERT_EQ(listed.size(), 1u) << type;
    EXPECT_EQ(listed[0].group_id, id);
  }
  EXPECT_EQ(describe().error_message, "Group group is not a classic group.");
  EXPECT_EQ(describe("group", 5).group_state, "Dead");
}

TEST_F(GroupTypes, AClassicJoinReplacesAnEmptyConsumerGroupAndKeepsItsOffsets) {
  inherit_empty<wire::ConsumerGroupMetadataValue>();
  ASSERT_EQ(error_of(commit(commit_request(7))), ErrorCode::kNone);
  EXPECT_EQ(join(join_request("stranger"))->error_code, ErrorCode::kUnknownMemberId);
  EXPECT_EQ(new_records(), std::vector{1});
  partitions_.commit_at_once = false;
  member_id();
  EXPECT_EQ(new_records(), (std::vector{-6, -4, -3, 2}));
  EXPECT_EQ(list().at(0).group_type, "consumer") << "until the records are committed";
  partitions_.commit_all();
  EXPECT_EQ(list().at(0).group_type, "classic");
  EXPECT_EQ(fetched(), 7);
}

TEST_F(GroupTypes, AReplacementThatIsNotWrittenLeavesTheOldGroup) {
  inherit_empty<wire::StreamsGroupMetadataValue>();
  partitions_.refuse_appends = wire::Error{ErrorCode::kNotEnoughReplicas, ""};
  member_id();
  EXPECT_EQ(list().at(0).group_type, "streams");
  partitions_.refuse_appends.reset();
  member_id();
  EXPECT_EQ(new_records(), (std::vector{-20, -17, -23, 2}));
}

TEST_F(GroupTypes, AShareGroupRefusesClassicRequestsAndDoesNotExpire) {
  inherit_empty<wire::ShareGroupMetadataValue>();
  EXPECT_EQ(join(join_request())->error_code, ErrorCode::kInconsistentGroupProtocol);
  EXPECT_EQ(sync("member", 3)->error_code, ErrorCode::kUnknownMemberId);
  EXPECT_EQ(heartbeat("member", 3), ErrorCode::kUnknownMemberId);
  EXPECT_EQ(error_of(commit(commit_request(7))), ErrorCode::kGroupIdNotFound);
  timers_.advance(options_.offsets_retention_check_interval_ms);
  EXPECT_EQ(new_records(), std::vector<int>());
  EXPECT_EQ(remove_group()->results.at(0).error_code, ErrorCode::kNone);
  EXPECT_EQ(new_records(), (std::vector{-12, -15, -11}));
  EXPECT_TRUE(list().empty());
}

TEST_F(GroupTypes, SessionsBeginAfterALoadAndAnEmptyGroupExpires) {
  inherit(consumer_group_with_member());
  timers_.advance(options_.consumer.session_timeout_ms.value);
  EXPECT_EQ(list().at(0).group_state, "Empty");
  new_records();
  timers_.advance(options_.offsets_retention_check_interval_ms);
  EXPECT_EQ(new_records(), (std::vector{-6, -4, -3}));
  EXPECT_TRUE(list().empty());
}

TEST_F(GroupTypes, ASessionThatCannotBeEndedIsEndedLater) {
  inherit(consumer_group_with_member());
  partitions_.refuse_appends = wire::Error{ErrorCode::kNotEnoughReplicas, ""};
  timers_.advance(options_.consumer.session_timeout_ms.value);
  EXPECT_EQ(fetch_as("member", 3), ErrorCode::kNone);
  partitions_.refuse_appends.reset();
  timers_.advance(options_.consumer.session_timeout_ms.value);
  EXPECT_EQ(fetch_as("member", 3), ErrorCode::kUnknownMemberId);
}

TEST_F(GroupTypes, MembersOfAConsumerGroupNeedTheirEpoch) {
  inherit(consumer_group_with_member());
  EXPECT_EQ(remove_group()->results.at(0).error_code, ErrorCode::kNonEmptyGroup);
  EXPECT_EQ(fetch_as("member", 3), ErrorCode::kNone);
  EXPECT_EQ(fetch_as("member", 2), ErrorCode::kStaleMemberEpoch);
  EXPECT_EQ(fetch_as("other", 3), ErrorCode::kUnknownMemberId);
  wire::OffsetCommitRequest request = commit_request(7);
  request.member_id = "member";
  request.generation_id_or_member_epoch = 2;
  EXPECT_EQ(error_of(commit(request)), ErrorCode::kStaleMemberEpoch);
  request.generation_id_or_member_epoch = 3;
  EXPECT_EQ(error_of(commit(request)), ErrorCode::kNone);
}

TEST_F(GroupTypes, RowsUnderAClassicRecordAreRemovedAfterALoad) {
  Records records = consumer_group_with_member();
  wire::GroupMetadataValue classic;
  classic.protocol_type = "consumer";
  classic.generation = 9;
  records.push_back(group_record("group", classic));
  inherit(records);
  EXPECT_EQ(new_records(), (std::vector{-2, -8, -6, -5, -4, -3, 2}));
  EXPECT_EQ(last_group_record()->generation, 9);
  EXPECT_EQ(list().at(0).group_type, "classic");
  restart(++epoch_);
  EXPECT_EQ(new_records(), std::vector<int>());
}

TEST_F(GroupTypes, ARecordThatDoesNotParseIsRefused) {
  for (coordinator::Record record : consumer_group_with_member()) {
    EXPECT_EQ(inspect_record(record), coordinator::PartitionRuntime::Verdict::kTake);
    record.value = record.value->slice(0, 3);
    EXPECT_EQ(inspect_record(record), coordinator::PartitionRuntime::Verdict::kRefuse);
    record = {record.key.slice(0, record.key.size() - 1), std::nullopt};
    EXPECT_EQ(inspect_record(record), coordinator::PartitionRuntime::Verdict::kRefuse);
  }
}

}  // namespace
}  // namespace cluster::groups
