// When refused records are a certain loss, and when only a hint.
#include <string>
#include <utility>

#include <gmock/gmock.h>

#include "tests/unit/cmd/broker/testing/intercept/findings/evidence_fixture.h"

namespace api::findings {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::StartsWith;
using wire::ErrorCode;

TEST_F(EvidenceTest, AProducerThatGoesOnHasLostWhatWasRefused) {
  write("a");
  refuse(batch({"b", "c"}));
  refuse(batch({"d"}));
  go_on();
  EXPECT_THAT(found(),
              ElementsAre("loss: Client shop got NOT_LEADER_OR_FOLLOWER for 3 records at "
                          "offset 1 of orders-0, and went on without sending them again. "
                          "Turn on retries, and check the result of each send before you go on."));
}

TEST_F(EvidenceTest, ARetryMayBeInOtherBatchesOfAnotherProducerOnAnotherBroker) {
  refuse(batch({"a", "b"}));
  go_on();
  broker_ = 1;
  client_id_ = "restarted";
  orders_ = {{3, 3}, "orders", 1};
  write(batch({"c", "b"}));
  EXPECT_THAT(found(), ElementsAre(HasSubstr("for 1 record at")));
  write("a");
  EXPECT_THAT(found(), IsEmpty());
}

TEST_F(EvidenceTest, ARetryMayComeInTheSameMillisecond) {
  step_ms_ = 0;
  broker_ = 1;
  refuse(batch({"a"}));
  broker_ = 0;
  write("a");
  EXPECT_THAT(found(), IsEmpty());
}

TEST_F(EvidenceTest, ARefusedRetryOfAWrittenBatchLosesNothing) {
  write_unacknowledged({"a"});
  refuse(batch({"a"}));
  go_on();
  EXPECT_THAT(found(), IsEmpty());
}

TEST_F(EvidenceTest, AClientMayBeKilledWhileItWaitsToRetry) {
  refuse(batch({"a"}));
  // These were on their way.
  for (const char* value : {"b", "c", "d", "e"}) {
    Produced pipelined = batch({value});
    pipelined.created_ms = 1'003;
    write(pipelined);
  }
  see(Disconnected());
  // Its successor has the same client id.
  connection_ = 2;
  go_on();
  now_ms_ += 10'000;
  go_on();
  EXPECT_THAT(found(), is_hint("may have ended before its retry"));
}

TEST_F(EvidenceTest, AClientThatRetriesOutOfOrderMustOutliveItsRetry) {
  Produced refused = batch({"a"});
  refused.keeps_order = false;
  refuse(refused);
  go_on();
  EXPECT_THAT(found(), is_hint("may have ended"));
  now_ms_ += 5'000;
  broker_ = 1;
  write("late");
  EXPECT_THAT(found(), is_hint("may have ended"));
  broker_ = 0;
  see(Disconnected());
  EXPECT_THAT(found(), ElementsAre(StartsWith("loss: ")));
}

TEST_F(EvidenceTest, AClientHasNotGoneOnIfItsTopicWasCreatedAnew) {
  refuse(batch({"a"}));
  now_ms_ += 10'000;
  orders_.topic_id = {3, 3};
  go_on();
  EXPECT_THAT(found(), is_hint("may have ended"));
}

TEST_F(EvidenceTest, ErrorsThatATestMayProvokeAreHints) {
  for (const ErrorCode error : {ErrorCode::kMessageTooLarge, ErrorCode::kTopicAuthorizationFailed,
                                ErrorCode::kNotEnoughReplicas, ErrorCode::kRequestTimedOut})
    refuse(batch({std::string(wire::error_name(error))}), error);
  Produced struck = batch({"struck"});
  struck.is_provoked = true;
  refuse(struck);
  for (int attempt = 0; attempt < 2; ++attempt) refuse(batch({"in an outage"}));
  go_on();
  EXPECT_THAT(found(), testing::AllOf(testing::SizeIs(6), testing::Each(StartsWith("hint: "))));
}

TEST_F(EvidenceTest, AnApplicationMayBuildARecordAnew) {
  refuse(batch({R"({"order": 7, "at": "2027-01-06T05:59:44.1"})"}));
  write(R"({"order": 8, "at": "2027-01-06T05:59:44.2"})");
  go_on();
  EXPECT_THAT(found(), ElementsAre(StartsWith("loss: ")));
  write(R"({"order": 7, "at": "2027-01-06T05:59:45.123"})");
  EXPECT_THAT(found(), is_hint("similar records"));
}

TEST_F(EvidenceTest, ALaterRecordWithTheSameKeyMayReplaceARefusedOne) {
  key_ = "anna";
  refuse(batch({"1"}));
  go_on();
  EXPECT_THAT(found(), is_hint("similar records"));
}

TEST_F(EvidenceTest, AKeyThatRepeatsDoesNotHideALoss) {
  lose_one_of_repeating_keys();
  EXPECT_THAT(found(), ElementsAre(StartsWith("loss: ")));
  write("1");
  EXPECT_THAT(found(), IsEmpty());
}

TEST_F(EvidenceTest, AKeyThatRepeatsMayStillBeThatOfADeadLetter) {
  lose_one_of_repeating_keys();
  orders_ = {{5, 5}, "dead-letters", 0};
  write("could not send 1");
  EXPECT_THAT(found(), is_hint("similar records"));
}

TEST_F(EvidenceTest, InACompactedTopicTheNextValueOfAKeyReplacesARefusedOne) {
  lose_one_of_repeating_keys();
  Produced compacted = batch({"8"});
  compacted.is_compacted = true;
  write(compacted);
  EXPECT_THAT(found(), is_hint("similar records"));
}

TEST_F(EvidenceTest, AKeyWithOneValueNamesItsRecord) {
  key_ = "anna";
  refuse(batch({"pending"}));
  key_ = "ben";
  go_on();
  EXPECT_THAT(found(), ElementsAre(StartsWith("loss: ")));
  key_ = "anna";
  write("sent again");
  EXPECT_THAT(found(), is_hint("similar records"));
}

TEST_F(EvidenceTest, InAnotherTopicOnlyALaterCopyMayReplaceARefusedRecord) {
  const Partition output = std::exchange(orders_, {{4, 4}, "input", 0});
  write("a");
  orders_ = output;
  refuse(batch({"a"}));
  go_on();
  EXPECT_THAT(found(), ElementsAre(StartsWith("loss: ")));
  orders_ = {{5, 5}, "dead-letters", 0};
  write("a");
  EXPECT_THAT(found(), is_hint("similar records"));
}

TEST_F(EvidenceTest, ARefusalInAnAbortedTransactionIsNoLoss) {
  begin_transaction();
  refuse(batch({"a"}));
  go_on();
  see(TransactionEnded{.transaction = transaction_, .is_abort = true});
  go_on();
  commit_transaction();
  EXPECT_THAT(found(), IsEmpty());
}

TEST_F(EvidenceTest, ATransactionThatCommitsWithoutARefusedBatchLosesIt) {
  begin_transaction();
  refuse(batch({"a"}));
  transaction_.log_id = {9, 9};
  commit_transaction();
  EXPECT_THAT(found(), IsEmpty()) << "that was another cluster";
  begin_transaction();
  commit_transaction();
  EXPECT_THAT(found(), ElementsAre(testing::AllOf(StartsWith("loss: "),
                                                  HasSubstr("committed transaction pay without"))));
}

TEST_F(EvidenceTest, ACommitInANewEpochGivesAHint) {
  begin_transaction();
  refuse(batch({"a"}));
  ++transaction_.epoch;
  commit_transaction();
  EXPECT_THAT(found(), is_hint("new epoch"));
}

}  // namespace
}  // namespace api::findings
