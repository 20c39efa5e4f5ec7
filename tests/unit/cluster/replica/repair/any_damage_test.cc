// Replicas with different segments and several leader epochs start with random damage.
#include "tests/unit/cluster/replica/repair/repair_fixture.h"

namespace cluster::replica {
namespace {

class AnyDamageTest : public RepairTest, public ::testing::WithParamInterface<int> {
 protected:
  // One broker may stop on the way, perhaps as a leader with records that are never committed.
  void SetUp() override {
    RepairTest::SetUp();
    Brokers running = assignment_;
    for (int i = 0; i < 12; ++i) {
      const wire::NodeId leader = image().leader;
      if (running.size() == 3 && one_in(10)) {
        cut_ = {leader};
        for (uint64_t left = random_.below(5); left > 0; --left) produce(/*acks=*/1);
        stop({leader});
        std::erase(running, leader);
        cut_.clear();
      } else if (one_in(6)) {
        stop({leader});
        start({leader});
      }
      for (const wire::NodeId id : running) {
        if (one_in(4)) CHECK(log(id).roll().ok());
      }
      ASSERT_EQ(produce(), wire::ErrorCode::kNone);
    }
    run(10'000, 1'000);
    one_in(2) ? stop(running) : kill(running);
  }

  bool one_in(uint64_t count) { return random_.below(count) == 0; }
  wire::NodeId any_broker() { return assignment_[random_.below(assignment_.size())]; }

  void damage_at_random(wire::NodeId id) {
    for (const wire::Offset offset : stored({id})) {
      if (one_in(12)) damage(id, offset, one_in(2) ? kMagicAt : kRecordAt);
    }
    for (const auto& [name, bytes] : files(id, ".log")) {
      if (one_in(9)) remove(id, path(name));
    }
    if (one_in(3)) remove(id, path("leader-epoch-checkpoint"));
    if (one_in(6)) remove(id, "/data/replication-offset-checkpoint");
  }
  // No consumer may get a wrong batch, or skip one.
  void run_with_consumers(const Brokers& ids) {
    for (int round = 0; round < 8; ++round) {
      for (const wire::NodeId id : ids) {
        const Batches served = consume(id);
        ASSERT_TRUE(std::ranges::mismatch(served, committed_).in1 == served.end())
            << "broker " << id;
      }
      run(2'000, 200);
    }
  }
  void start_with_one_late() {
    Brokers first = assignment_;
    const wire::NodeId late = any_broker();
    std::erase(first, late);
    start(first);
    run_with_consumers(first);
    start({late});
    run_with_consumers(assignment_);
  }

  wire::SeededRandom random_{static_cast<uint64_t>(GetParam())};
};

TEST_P(AnyDamageTest, OneDamagedReplicaHeals) {
  damage_at_random(any_broker());
  start_with_one_late();
  EXPECT_TRUE(heals());
}

TEST_P(AnyDamageTest, WithAllReplicasDamagedNoLastCopyIsDeleted) {
  for (const wire::NodeId id : assignment_) damage_at_random(id);
  const auto before = stored();
  start_with_one_late();
  EXPECT_THAT(stored(), ::testing::IsSupersetOf(before));
}

INSTANTIATE_TEST_SUITE_P(Seeds, AnyDamageTest, ::testing::Range(0, 100));

}  // namespace
}  // namespace cluster::replica
