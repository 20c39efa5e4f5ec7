#include <string>
#include <vector>

#include "tests/unit/cluster/groups/consumer/consumer_fixture.h"

namespace cluster::groups::consumer {
namespace {

class ConsumerRegexes : public ConsumerFixture {
 protected:
  static Request subscription_of(const Consumer& consumer, const std::string& pattern) {
    Request request = request_of(consumer);
    request.subscribed_topic_names.reset();
    request.subscribed_topic_regex = pattern;
    return request;
  }
  Consumer subscribed(const std::string& id, const std::string& pattern) {
    Consumer consumer = {id};
    EXPECT_EQ(beat(consumer, subscription_of(consumer, pattern)).error_code, ErrorCode::kNone);
    return consumer;
  }
};

TEST_F(ConsumerRegexes, MatchWholeNamesAndOutliveARestart) {
  set_topic("other-topic", {9, 9}, 1);
  Consumer a = subscribed("a", "top.*");
  EXPECT_EQ(a.epoch, 1);
  EXPECT_EQ(new_records(), (std::vector<int>{5, 8, 16, 3}));
  restart();
  beat(a);
  EXPECT_EQ(a.owned, partitions({0, 1, 2, 3}));
  EXPECT_EQ(described().members.at(0).subscribed_topic_regex, "top.*");

  new_records();
  error_at(a, kLeaveEpoch);
  EXPECT_EQ(new_records(), (std::vector<int>{-8, -7, -5, -16, 3, 6}));
}

TEST_F(ConsumerRegexes, AnInvalidOneChangesNothing) {
  Consumer a = {"a"};
  const Response response = beat(a, subscription_of(a, "["));
  EXPECT_EQ(response.error_code, ErrorCode::kInvalidRegularExpression);
  EXPECT_EQ(response.error_message,
            "SubscribedTopicRegex `[` is not a valid regular expression: missing closing ].");
  EXPECT_EQ(described().error_code, ErrorCode::kGroupIdNotFound);

  beat(a);
  EXPECT_EQ(beat(a, subscription_of(a, "(?=lookahead)")).error_code,
            ErrorCode::kInvalidRegularExpression);
  EXPECT_EQ(described().members.at(0).subscribed_topic_regex, "");
}

TEST_F(ConsumerRegexes, GroupsMayBeNamedAsInJava) {
  Consumer a = subscribed("a", "(?<kind>top)ic");
  beat(a);
  EXPECT_EQ(a.owned.size(), 4U);
  EXPECT_EQ(regex_problem("[(?<]a"), "");
  EXPECT_NE(regex_problem("(?<=a)b"), "");
}

TEST_F(ConsumerRegexes, TheirCompiledSizeIsLimited) {
  EXPECT_EQ(regex_problem(std::string(32'767, 'a')), "");
  std::string large;
  for (int i = 0; i < 100; ++i) large += "a{1000}b{1000}";
  EXPECT_NE(regex_problem(large), "");
}

TEST_F(ConsumerRegexes, NewTopicsAreFoundTenSecondsAfterTheLastScan) {
  Consumer a = subscribed("a", "top.*");
  set_topic("topic-2", {9, 9}, 1);
  settle({&a});
  EXPECT_EQ(a.owned.size(), 4U);
  timers_.advance(10'001);
  settle({&a});
  EXPECT_EQ(a.owned.size(), 5U);

  timers_.advance(10'001);
  new_records();
  settle({&a});
  EXPECT_TRUE(new_records().empty());
}

TEST_F(ConsumerRegexes, RightsAreCheckedAgainAfterTheRefreshInterval) {
  options_.consumer_regex_refresh_interval_ms = 30'000;
  restart();
  set_topic("top-secret", {9, 9}, 1);
  Consumer a = subscribed("a", "top.*");
  hidden_topic_ = "top-secret";
  timers_.advance(30'000);
  settle({&a});
  EXPECT_EQ(a.owned.size(), 5U);
  timers_.advance(1);
  settle({&a});
  EXPECT_EQ(a.owned, partitions({0, 1, 2, 3}));
}

TEST_F(ConsumerRegexes, AChangeToOneThatMatchesNothingFreesThePartitions) {
  Consumer a = subscribed("a", "top.*");
  Consumer b = subscribed("b", "top.*");
  settle({&a, &b});
  EXPECT_EQ(b.owned.size(), 2U);
  timers_.advance(10'001);
  beat(b, subscription_of(b, "nothing"));
  settle({&b, &a});
  EXPECT_TRUE(b.owned.empty());
  EXPECT_EQ(a.owned.size(), 4U);
}

TEST_F(ConsumerRegexes, AHeartbeatThatWaitsIsAnsweredAfterAResignation) {
  const Pending<Response> pending = send(subscription_of({"a"}, "top.*"));
  EXPECT_FALSE(pending.answered());
  coordinator_->on_resigned(partition_of());
  timers_.run_due();
  ASSERT_TRUE(pending.answered());
  EXPECT_EQ(pending->error_code, ErrorCode::kNotCoordinator);
}

TEST_F(ConsumerRegexes, OnlySoManyHeartbeatsWait) {
  for (int i = 0; i < 256; ++i) ASSERT_FALSE(send(subscription_of({"a"}, "top.*")).answered());
  const Pending<Response> refused = send(subscription_of({"b"}, "top.*"));
  ASSERT_TRUE(refused.answered());
  EXPECT_EQ(refused->error_code, ErrorCode::kCoordinatorLoadInProgress);
  timers_.run_due();
  subscribed("b", "other");
}

TEST(RegexScan, FindsEveryTopicInSlices) {
  metadata::TopicsImage topics;
  for (uint64_t i = 0; i < 1'200; ++i) {
    topics.put(std::make_shared<const metadata::TopicImage>(
        metadata::TopicImage{"t" + std::to_string(i), {7, i}, {}}));
  }
  RegexScan scan({"t.*", "(", "t1.", "t1"}, topics,
                 [](std::string_view name) { return name != "t11"; });
  int slices = 0;
  for (; !scan.is_done(); ++slices) {
    scan.match_slice();
    scan.authorize_slice();
  }
  EXPECT_EQ(slices, 6);
  EXPECT_EQ(scan.results().at(0).topics.size(), 1'199U);
  EXPECT_TRUE(scan.results().at(1).topics.empty());
  EXPECT_EQ(scan.results().at(2).topics.size(), 9U);
  EXPECT_EQ(scan.results().at(3).topics, std::vector<std::string>{"t1"});
}

}  // namespace
}  // namespace cluster::groups::consumer
