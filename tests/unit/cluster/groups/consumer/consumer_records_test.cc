// Consumer groups and their log: commits of writes, failures, and new coordinators.

#include <string>
#include <string_view>
#include <vector>

#include "cluster/groups/group_rows.h"
#include "tests/unit/cluster/groups/consumer/consumer_fixture.h"
#include "wire/coordinator/consumer_group_current_member_assignment.h"
#include "wire/coordinator/consumer_group_partition_metadata.h"
#include "wire/records/record_batch_builder.h"

namespace cluster::groups::consumer {
namespace {

class ConsumerLog : public ConsumerFixture {
 protected:
  using CurrentValue = wire::ConsumerGroupCurrentMemberAssignmentValue;

  // As if another coordinator had written them.
  void inherit(const Records& records) {
    const wire::PartitionIndex partition = partition_of();
    coordinator_.reset();
    wire::RecordBatchBuilder builder(wire::BatchOptions{});
    for (const auto& record : records) builder.append(0, record.key.view(), record.value->view());
    ASSERT_TRUE(partitions_.append(partition, 2, builder.build()).ok());
    start(3);
  }
};

TEST_F(ConsumerLog, NoResponseShowsWhatIsNotCommitted) {
  partitions_.commit_at_once = false;
  const Pending<Response> join = send(request_of({"a"}));
  const Pending<Response> again = send(request_of({"a"}));
  EXPECT_FALSE(join.answered());
  EXPECT_FALSE(again.answered());
  EXPECT_EQ(described().error_code, ErrorCode::kGroupIdNotFound);
  partitions_.commit_all();
  ASSERT_TRUE(join.answered() && again.answered());
  EXPECT_EQ(*again, *join);

  const Pending<Response> lost = send(request_of({"b"}));
  partitions_.truncate_to_high_watermark(partition_of());
  restart();
  ASSERT_TRUE(lost.answered());
  EXPECT_EQ(lost->error_code, ErrorCode::kNotCoordinator);
  EXPECT_EQ(described().members.size(), 1U);
}

TEST_F(ConsumerLog, ARefusedWriteChangesNothing) {
  Consumer a = joined("a");
  const auto before = described();
  partitions_.refuse_appends = wire::Error{ErrorCode::kNotEnoughReplicas, ""};
  EXPECT_EQ(error_at({"b"}, kJoinEpoch), ErrorCode::kCoordinatorNotAvailable);
  EXPECT_EQ(error_at(a, kLeaveEpoch), ErrorCode::kCoordinatorNotAvailable);
  EXPECT_EQ(beat(a).error_code, ErrorCode::kNone);
  timers_.advance(45'000);
  EXPECT_EQ(described(), before);

  partitions_.refuse_appends.reset();
  timers_.advance(45'000);
  EXPECT_EQ(described().group_state, "Empty");
}

TEST_F(ConsumerLog, ANewCoordinatorGoesOnInTheMiddleOfARebalance) {
  Consumer a = joined("a", "instance");
  Consumer b = joined("b");
  beat(a);
  beat(b);
  const auto before = described();
  restart();
  EXPECT_EQ(described(), before);
  new_records();
  beat(b);
  EXPECT_TRUE(b.owned.empty());
  EXPECT_TRUE(new_records().empty());
  settle({&a, &b});
  EXPECT_EQ(b.owned.size(), 2U);
  EXPECT_EQ(b.epoch, 3);
}

TEST_F(ConsumerLog, ANewCoordinatorStartsTheTimersWithoutARequest) {
  Consumer a = joined("a");
  joined("b");
  beat(a);
  restart();
  timers_.advance(10'100);
  ASSERT_EQ(described().members.size(), 1U);
  EXPECT_EQ(described().members.at(0).member_id, "b");
  timers_.advance(35'000);
  EXPECT_EQ(described().group_state, "Empty");
}

TEST_F(ConsumerLog, AMembersRecordHasTheBytesOfApacheKafka) {
  using std::string_view_literals::operator""sv;
  // It ends with a tagged null struct, which is 0 and not -1.
  constexpr std::string_view kWritten =
      "\0\0\0\0\7client\13/127.0.0.1\2\6topic\1\0\0\x27\x10\0\1\0\1\0"sv;
  joined("a");
  EXPECT_EQ(partitions_.records(partition_of()).at(0).value->view(), kWritten);
  MemberMetadata read;
  ASSERT_TRUE(decode_value(kWritten, read));
  EXPECT_FALSE(read.classic_member_metadata.has_value());
}

TEST_F(ConsumerLog, RecordsOfApacheKafka40AreUnderstood) {
  Consumer a = joined("a");
  CurrentValue without_epochs = {2, 0, 0, {}, {}};
  a.owned.append_to(without_epochs.assigned_partitions);
  Records records;
  add_record(records, "group", "a", without_epochs);
  add_record(records, "group", wire::ConsumerGroupPartitionMetadataValue());
  inherit(records);

  wire::OffsetCommitRequest too_old = commit_request(7);
  too_old.member_id = "a";
  too_old.generation_id_or_member_epoch = 1;
  EXPECT_EQ(error_of(commit(too_old)), ErrorCode::kStaleMemberEpoch);
  new_records();
  EXPECT_EQ(beat(a).member_epoch, 2);
  EXPECT_EQ(new_records(), std::vector<int>{-4});
}

TEST_F(ConsumerLog, AMemberInAStateOfALaterReleaseMustJoinAgain) {
  Consumer a = joined("a");
  Records records;
  add_record(records, "group", "a", CurrentValue{2, 0, 9, {}, {}});
  inherit(records);
  EXPECT_EQ(beat(a).error_code, ErrorCode::kFencedMemberEpoch);
  EXPECT_EQ(joined("a").owned, a.owned);
}

}  // namespace
}  // namespace cluster::groups::consumer
