#include "cluster/replica/repair/scrub.h"

#include <map>
#include <set>
#include <string>

#include "tests/unit/cluster/fake_timers.h"
#include "tests/unit/storage/scrub_fixture.h"

namespace cluster::replica {
namespace {

// Plays the replicas, too: a repair takes a second, and mends one batch.
class ScrubTest : public storage::testing::ScrubFixture, public ScrubbedReplicas {
 public:
  using Name = storage::TopicPartition;

  std::vector<const storage::Log*> logs() const override {
    std::vector<const storage::Log*> all;
    for (const auto& [topic, log] : logs_) all.insert(all.begin(), log.get());
    return all;
  }
  storage::Log* find_log(const Name& name) const override {
    return logs_.contains(name.topic) ? logs_.at(name.topic).get() : nullptr;
  }
  bool is_repairing(const Name& name) const override { return repairing_.contains(name.topic); }
  std::optional<wire::Offset> first_unmended(const Name& name) const override {
    for (const Place& place : unmendable_) {
      if (place.first == name.topic && damaged_.contains(place)) return place.second;
    }
    return std::nullopt;
  }
  void on_damage(const Name& name, wire::Offset offset) override {
    EXPECT_TRUE(repairing_.insert(name.topic).second);
    reported_.emplace_back(name.topic, offset);
    timers_.schedule(1'000, [this, place = reported_.back()] {
      repairing_.erase(place.first);
      if (!unmendable_.contains(place)) mend(place);
    });
  }
  void on_lost_segment(const Name& name, wire::Offset offset) override {
    find_log(name)->mark_suspect(storage::SuspectMark::Cause::kLostSegment, offset);
  }

 protected:
  using Place = std::pair<std::string, wire::Offset>;
  using Places = std::vector<Place>;
  static constexpr wire::DurationMs kHourMs = 3'600'000;

  ScrubTest() {
    for (const char* topic : {"a", "b", "c"}) logs_[topic] = filled_log(*directory_, topic, 250);
  }

  void start(int64_t bytes_per_second = 1 << 20) {
    scrub_ = std::make_unique<Scrub>(Scrub::Ports{clock_, timers_, *this, *directory_, thread_},
                                     ScrubOptions{bytes_per_second, kHourMs});
  }
  void run_for(wire::DurationMs duration_ms) {
    for (; duration_ms > 0; duration_ms -= 50) {
      timers_.advance(50);
      thread_.run_all();
    }
  }
  void run_until_first_step_is_queued() {
    run_for(10'000);
    timers_.run_due();
    ASSERT_EQ(thread_.jobs(), 1U);
  }
  void damage(const Places& places) {
    for (const auto& [topic, offset] : places) flip(*logs_[topic], offset);
    damaged_.insert(places.begin(), places.end());
  }
  void mend(const Place& place) {
    if (damaged_.erase(place) > 0) flip(*logs_[place.first], place.second);
  }
  ScrubProgress progress() const { return scrub_->progress(); }

  FakeTimers timers_{clock_};
  storage::ManualDiskExecutor thread_;
  storage::LogDirectory other_directory_{services_, "/other"};
  std::map<std::string, std::unique_ptr<storage::Log>> logs_;
  std::set<Place> damaged_;
  std::set<Place> unmendable_;
  std::set<std::string> repairing_;
  Places reported_;
  std::unique_ptr<Scrub> scrub_;
};

TEST_F(ScrubTest, BeginsSoonAndRestsUntilTheIntervalIsOver) {
  start();
  run_for(15'000);
  EXPECT_EQ(progress().passes, 1U);
  EXPECT_EQ(progress().remaining_bytes, 0);
  const int64_t read_bytes = progress().read_bytes;
  EXPECT_GE(read_bytes, 750 * batch_bytes_);
  run_for(kHourMs - 10'000);
  EXPECT_EQ(names("/data"), (std::vector<std::string>{"a-0", "b-0", "c-0"}));
  EXPECT_EQ(progress().read_bytes, read_bytes);
  run_for(10'000);
  EXPECT_EQ(progress().passes, 2U);
}

TEST_F(ScrubTest, FollowsItsRateAtOnce) {
  start(0);
  EXPECT_EQ(timers_.pending(), 0U);
  scrub_->set_options({10'000, kHourMs});
  run_for(50'000);
  EXPECT_GT(progress().read_bytes, 200'000);
  EXPECT_LT(progress().read_bytes, 400'000 + kSegmentBatches * batch_bytes_);
  EXPECT_GT(progress().remaining_bytes, 250 * batch_bytes_);

  const int64_t read_bytes = progress().read_bytes;
  scrub_->set_options({0, kHourMs});
  run_for(100'000);
  EXPECT_EQ(progress().read_bytes, read_bytes);
  EXPECT_EQ(progress().remaining_bytes, 0);

  scrub_->set_options({1, kHourMs});
  run_for(1'000);
  scrub_->set_options({INT64_MAX, INT64_MAX});
  run_for(2'000);
  EXPECT_EQ(progress().passes, 1U);
}

TEST_F(ScrubTest, GetsAllDamagedBatchesMendedInOnePass) {
  damage({{"a", 5}, {"a", 6}, {"a", 7}, {"a", 60}, {"a", 199}, {"a", 249}, {"c", 0}});
  start();
  run_for(40'000);
  EXPECT_TRUE(damaged_.empty());
  EXPECT_EQ(progress().passes, 1U);
}

TEST_F(ScrubTest, PassesABatchThatStaysDamagedAndReturnsWhenItIsMended) {
  damage({{"a", 5}, {"a", 6}, {"a", 60}, {"b", 1}});
  unmendable_ = {{"a", 5}};
  start();
  run_for(30'000);
  EXPECT_EQ(damaged_, (std::set<Place>{{"a", 5}, {"a", 6}}));
  const int64_t read_bytes = progress().read_bytes;
  run_for(100'000);
  EXPECT_EQ(progress().read_bytes, read_bytes);
  mend({"a", 5});
  run_for(5'000);
  EXPECT_TRUE(damaged_.empty());
}

TEST_F(ScrubTest, CoversAllLogsAlthoughNoProcessLivesForAWholePass) {
  damage({{"c", 249}});
  const auto restart_until_mended = [this] {
    for (int starts = 0; starts < 20 && !damaged_.empty(); ++starts) {
      start(5'000);
      run_for(90'000);
    }
    EXPECT_TRUE(damaged_.empty());
  };
  restart_until_mended();
  damage({{"a", 0}});
  restart_until_mended();
}

TEST_F(ScrubTest, ReportsUnmendedDamageFirstAfterARestart) {
  damage({{"c", 5}});
  unmendable_ = damaged_;
  start();
  run_for(130'000);
  damage({{"a", 5}});
  unmendable_.clear();
  reported_.clear();
  start();
  run_for(130'000);
  EXPECT_EQ(reported_, (Places{{"c", 5}, {"a", 5}}));
  EXPECT_FALSE(files_.exists("/data/scrub-reread-checkpoint"));
}

TEST_F(ScrubTest, BeginsAgainIfItsCheckpointIsDamaged) {
  const std::string path = "/data/scrub-offset-checkpoint";
  ASSERT_TRUE(storage::replace_file(files_, path, wire::Bytes::copy("junk")).ok());
  damage({{"a", 0}});
  start();
  run_for(130'000);
  EXPECT_TRUE(damaged_.empty());
  EXPECT_FALSE(files_.exists(path));
}

TEST_F(ScrubTest, MarksOnlyAReplicatedLogForALostSegment) {
  logs_["a"]->checks().set_listener([](wire::Offset) {});
  for (const char* topic : {"a", "b"}) ASSERT_TRUE(files_.remove(path_of(*logs_[topic], 100)).ok());
  start();
  run_for(20'000);
  EXPECT_TRUE(logs_["a"]->suspect_mark());
  EXPECT_FALSE(logs_["b"]->suspect_mark());
  EXPECT_EQ(reported_, (Places{{"b", 100}}));
  EXPECT_EQ(progress().findings, 2U);
}

TEST_F(ScrubTest, ReadsASuspectLogWhenItIsWholeAgain) {
  damage({{"a", 5}});
  logs_["a"]->mark_suspect(storage::SuspectMark::Cause::kLostEnd, 250);
  start();
  run_for(20'000);
  EXPECT_TRUE(reported_.empty());
  ASSERT_TRUE(logs_["a"]->accept_damage().ok());
  run_for(5'000);
  EXPECT_TRUE(damaged_.empty());
}

TEST_F(ScrubTest, RaisesNoAlarmForLogsThatAreDeletedOrMoved) {
  start();
  run_until_first_step_is_queued();
  ASSERT_TRUE(files_.make_directory("/other").ok());
  logs_["a"] = filled_log(other_directory_, "a", 250);
  logs_.erase("b");
  for (const char* path : {"/data/a-0", "/data/b-0"})
    ASSERT_TRUE(storage::remove_tree(files_, path).ok());
  run_for(5'000);
  EXPECT_EQ(progress().passes, 1U);
  EXPECT_EQ(progress().findings, 0U);
}

TEST_F(ScrubTest, IsNotHeldUpByAnotherDisk) {
  storage::ManualDiskExecutor hanging;
  const Scrub other({clock_, timers_, *this, other_directory_, hanging}, {1 << 20, kHourMs});
  start();
  run_for(100'000);
  EXPECT_EQ(progress().passes, 1U);
  EXPECT_EQ(hanging.jobs(), 1U);
}

TEST_F(ScrubTest, MayBeDestroyedWithItsLogsDuringAJob) {
  start();
  run_until_first_step_is_queued();
  scrub_.reset();
  logs_.clear();
  thread_.run_all();
  EXPECT_EQ(timers_.pending(), 0U);
}

TEST_F(ScrubTest, EndsWhenItsDirectoryFails) {
  damage({{"a", 0}});
  start();
  run_until_first_step_is_queued();
  directory_->fail(storage::file_failure("write", "/data", "Input/output error"));
  run_for(5'000);
  EXPECT_TRUE(reported_.empty());
  EXPECT_EQ(timers_.pending(), 0U);
}

}  // namespace
}  // namespace cluster::replica
