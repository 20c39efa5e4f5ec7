// The group coordinator when its store fails, its replica leaves, or its log cannot be committed.

#include "tests/unit/cluster/coordinator/damaged_store.h"
#include "tests/unit/cluster/groups/group_fixture.h"

namespace cluster::groups {
namespace {

using coordinator::DamageMatrix;

class DamagedGroupsTest : public GroupFixture {
 protected:
  ~DamagedGroupsTest() override { coordinator_.reset(); }

  void start_on(storage::KeyValueStore& store) {
    coordinator_.reset();
    coordinator_ = std::make_unique<GroupCoordinator>(
        options_, GroupPorts{clock_, random_, timers_, partitions_, partitions_, store});
    ++epoch_;
    for (const wire::PartitionIndex partition : {0, 1}) coordinator_->on_elected(partition, epoch_);
    timers_.run_due();
  }
  static bool is_retried(ErrorCode error) {
    return error == ErrorCode::kCoordinatorLoadInProgress || error == ErrorCode::kNotCoordinator;
  }
  // False if the client has to ask again.
  bool has_offset(const std::string& group, wire::Offset expected) {
    const auto response = fetch(group);
    if (is_retried(response->error_code)) return false;
    EXPECT_EQ(response->error_code, ErrorCode::kNone);
    EXPECT_EQ(response->topics.at(0).partitions.at(0).committed_offset, expected) << group;
    return true;
  }
  wire::ListGroupsResponse list_response() {
    Pending<wire::ListGroupsResponse> pending;
    coordinator_->list_groups({}, identity(5), pending.reply());
    return *pending;
  }

  // Fails each operation of the store in turn that `request` causes on a new coordinator.
  void expect_right_or_retried(const std::function<ErrorCode()>& request, ErrorCode right) {
    coordinator_.reset();
    const auto logs = std::pair(partitions_.log(0), partitions_.log(1));
    const storage::MemoryStore rows = store_;
    for (int operation = 0;; ++operation) {
      SCOPED_TRACE(operation);
      start_on(flaky_);
      flaky_.fail_after = operation;
      const ErrorCode error = request();
      const bool has_failed = flaky_.has_failed();
      flaky_.fail_after = -1;
      EXPECT_TRUE(error == right || (has_failed && is_retried(error))) << wire::error_name(error);
      timers_.run_due();
      EXPECT_TRUE(has_offset("other", 5));
      coordinator_.reset();
      std::tie(partitions_.log(0), partitions_.log(1)) = logs;
      store_ = rows;
      if (has_failed) continue;
      EXPECT_GT(operation, 0) << "the request has not used the store";
      return;
    }
  }

  coordinator::FlakyStore flaky_{store_};
  wire::Epoch epoch_ = 1;
};

class DamagedGroupFilesTest : public DamagedGroupsTest,
                              public ::testing::WithParamInterface<DamageMatrix::Moment> {};

TEST_P(DamagedGroupFilesTest, NoDamageToAnyFileChangesAnOffset) {
  std::map<std::string, wire::Offset> expected;
  const auto change = [&](int round) {
    const auto name = [](int number) { return "group-" + std::to_string(number); };
    for (const std::string& group : {name(round), name(round / 2), std::string("busy")}) {
      ASSERT_EQ(error_of(commit(commit_request(round, group))), ErrorCode::kNone);
      expected[group] = round;
    }
    if (round % 3 != 2) return;
    ASSERT_EQ(remove_group(name(round - 1))->results.at(0).error_code, ErrorCode::kNone);
    expected[name(round - 1)] = -1;
  };
  const auto check = [&] {
    bool is_served = true;
    size_t groups = 0;
    for (const auto& [group, offset] : expected) {
      is_served = has_offset(group, offset) && is_served;
      groups += offset >= 0 ? 1 : 0;
    }
    const wire::ListGroupsResponse listed = list_response();
    if (is_retried(listed.error_code)) return false;
    EXPECT_EQ(listed.groups.size(), groups);
    return is_served;
  };
  DamageMatrix(clock_, timers_,
               {.start = [this](storage::KeyValueStore& store) { start_on(store); },
                .stop = [this] { coordinator_.reset(); },
                .change = change,
                .check = check})
      .run(GetParam());
}

INSTANTIATE_TEST_SUITE_P(Moments, DamagedGroupFilesTest, coordinator::kDamageMoments);

TEST_F(DamagedGroupsTest, AFailedReadIsNeverTakenForAMissingGroup) {
  commit(commit_request(5, "other"));
  commit(commit_request(7));
  expect_right_or_retried([&] { return describe().error_code; }, ErrorCode::kNone);
  expect_right_or_retried([&] { return remove_group()->results.at(0).error_code; },
                          ErrorCode::kNone);
  expect_right_or_retried([&] { return error_of(commit(commit_request(8))); }, ErrorCode::kNone);
  expect_right_or_retried(
      [&] {
        const wire::ListGroupsResponse listed = list_response();
        EXPECT_EQ(listed.groups.size(), listed.error_code == ErrorCode::kNone ? 2U : 0U);
        return listed.error_code;
      },
      ErrorCode::kNone);
  expect_right_or_retried(
      [&] {
        const auto all = fetch_all();
        EXPECT_EQ(all->topics.size(), all->error_code == ErrorCode::kNone ? 1U : 0U);
        return all->error_code;
      },
      ErrorCode::kNone);
  expect_right_or_retried(
      [&] {
        wire::OffsetDeleteRequest request;
        request.group_id = "group";
        Pending<wire::OffsetDeleteResponse> pending;
        coordinator_->delete_offsets(std::move(request), identity(0), pending.reply());
        return pending->error_code;
      },
      ErrorCode::kNone);
}

TEST_F(DamagedGroupsTest, AJoinDoesNotOverwriteAGroupThatCouldNotBeRead) {
  const std::string member = stable_member();
  leave({{member, std::nullopt, std::nullopt}});
  start_on(flaky_);
  flaky_.fail_after = 0;
  EXPECT_EQ(join(join_request())->error_code, ErrorCode::kCoordinatorLoadInProgress);
  EXPECT_EQ(last_group_record()->generation, 2);
}

TEST_F(DamagedGroupsTest, MembersOutliveARebuild) {
  const std::string member = stable_member();
  start_on(flaky_);
  flaky_.fail_after = 0;
  EXPECT_FALSE(has_offset("group", -1));
  EXPECT_EQ(heartbeat(member, 1), ErrorCode::kNone);
  timers_.run_due();
  EXPECT_EQ(describe().members.size(), 1U);
  timers_.advance(10'001);
  EXPECT_EQ(describe().members.size(), 0U) << "its session runs again";
}

TEST_F(DamagedGroupsTest, ATopicThatIsDeletedDuringARebuildLosesItsOffsets) {
  commit(commit_request(7));
  start_on(flaky_);
  flaky_.fail_after = 0;
  EXPECT_FALSE(has_offset("group", 7));
  const DeletedTopic deleted[] = {{kTopicId, "topic"}};
  coordinator_->on_topics_deleted(deleted);
  timers_.run_due();
  EXPECT_TRUE(has_offset("group", -1));
}

TEST_F(DamagedGroupsTest, RowsEndWithTheirReplica) {
  commit(commit_request(7));
  coordinator_->on_removed(partition_of());
  EXPECT_TRUE(partitions_with_rows(store_, coordinator::CoordinatorKind::kGroup).empty());
  EXPECT_EQ(fetch()->error_code, ErrorCode::kNotCoordinator);
}

TEST_F(DamagedGroupsTest, OffsetsAreReadableBelowMinInSyncReplicas) {
  const std::string member = stable_member();
  commit(commit_request(5, "other"));
  // The last leader has acknowledged this one, but has not told its high watermark.
  partitions_.commit_at_once = false;
  auto request = commit_request(7);
  request.member_id = member;
  request.generation_id_or_member_epoch = 1;
  commit(request);
  partitions_.log(partition_of()).is_under_min_isr = true;
  start_on(store_);
  EXPECT_TRUE(has_offset("group", 7));
  EXPECT_EQ(fetch("group", "topic", 0, true)->topics.at(0).partitions.at(0).committed_offset, 7);
  EXPECT_EQ(list().size(), 2U);
  EXPECT_EQ(describe().members.size(), 1U);
  EXPECT_EQ(heartbeat(member, 1), ErrorCode::kNone);
  EXPECT_EQ(error_of(commit(request)), ErrorCode::kCoordinatorNotAvailable);

  partitions_.commit_at_once = true;
  partitions_.commit_all();
  EXPECT_TRUE(has_offset("group", 7));
  EXPECT_EQ(error_of(commit(request)), ErrorCode::kNone);
}

}  // namespace
}  // namespace cluster::groups
