// The findings that follow from the observations of two brokers.
#include "cmd/broker/testing/intercept/findings/evidence.h"

#include <array>
#include <string>
#include <vector>

#include <gmock/gmock.h>

#include "cmd/broker/testing/intercept/findings/evidence_log.h"

namespace api::findings {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::StartsWith;
using wire::ErrorCode;

class EvidenceTest : public testing::Test {
 protected:
  // Each observation takes `step_ms_`.
  void see(Event event) {
    now_ms_ += step_ms_;
    logs_.at(broker_).add({now_ms_, {.id = connection_}, client_id_, std::move(event)});
  }

  Produced batch(const std::vector<std::string>& values) const {
    Produced made{.partition = orders_,
                  .transaction = transaction_,
                  .created_ms = now_ms_ + step_ms_,
                  .end_offset = end_offset_,
                  .keeps_order = true};
    for (const std::string& value : values) made.records.push_back(fingerprint_of(key_, value));
    return made;
  }
  void write(Produced made) {
    made.base_offset = end_offset_;
    end_offset_ += std::ssize(made.records);
    see(std::move(made));
  }
  void write(const std::string& value) { write(batch({value})); }
  void write_unacknowledged(const std::vector<std::string>& values) {
    Produced made = batch(values);
    made.is_disconnected = true;
    write(std::move(made));
  }
  void refuse(Produced made, ErrorCode error = ErrorCode::kNotLeaderOrFollower) {
    made.error = error;
    see(std::move(made));
  }
  void go_on() {
    for (const char* value : {"x", "y", "z"}) write(value);
  }
  // Two keys take turns, and the second record is refused.
  void lose_one_of_repeating_keys() {
    for (int number = 0; number < 8; ++number) {
      key_ = number % 2 == 0 ? "anna" : "ben";
      const Produced made = batch({std::to_string(number)});
      number == 1 ? refuse(made) : write(made);
    }
  }
  void begin_transaction() { transaction_ = {{1, 1}, "pay", 7, 0}; }
  void commit_transaction() {
    see(TransactionEnded{.transaction = transaction_, .is_commit = true});
  }

  void start_group(wire::Offset position, wire::Offset start_offset = 0) {
    see(FoundNoCommit{orders_, "billing"});
    see(Listed{orders_, start_offset, end_offset_});
    see(Positioned{orders_, position});
  }
  void fetch(wire::Offset first, wire::Offset end) { see(Fetched{orders_, first, end, end - 1}); }
  Committed commit_of(wire::Offset offset) const {
    return {orders_, "billing", offset, transaction_, true, true};
  }
  void commit(wire::Offset offset) { see(commit_of(offset)); }
  // The group has fetched the three records of a new topic.
  void read_new_topic() {
    orders_.topic_id = {7, static_cast<uint64_t>(now_ms_)};
    end_offset_ = 0;
    go_on();
    start_group(0);
    fetch(0, 3);
  }

  report::Findings judge(Evidence::Scope scope = Evidence::Scope::kEndedBrokers) const {
    Evidence evidence = further_;
    for (const EvidenceLog& log : logs_) evidence.add_log(wire::Bytes::copy(log.bytes()));
    return std::move(evidence).judge(scope);
  }
  std::vector<std::string> found(Evidence::Scope scope = Evidence::Scope::kEndedBrokers) const {
    std::vector<std::string> lines;
    for (const report::Finding& finding : judge(scope).all)
      lines.push_back((finding.is_certain_loss ? "loss: " : "hint: ") + finding.text());
    return lines;
  }
  static auto is_hint(const std::string& text) {
    return ElementsAre(testing::AllOf(StartsWith("hint: "), HasSubstr(text)));
  }

  std::array<EvidenceLog, 2> logs_ = {EvidenceLog(EvidenceLog::Memory::kCopy),
                                      EvidenceLog(EvidenceLog::Memory::kCopy)};
  Evidence further_;
  size_t broker_ = 0;
  int64_t connection_ = 1;
  std::string client_id_ = "shop";
  std::optional<std::string_view> key_;
  Partition orders_{{2, 2}, "orders", 0};
  Transaction transaction_;
  wire::Offset end_offset_ = 0;
  wire::TimestampMs now_ms_ = 1'000;
  wire::DurationMs step_ms_ = 2;
};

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
  refuse(batch({"attempt 1"}));
  key_ = "ben";
  go_on();
  EXPECT_THAT(found(), ElementsAre(StartsWith("loss: ")));
  key_ = "anna";
  write("attempt 2");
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

TEST_F(EvidenceTest, NoLossIsCertainWithoutAllEvidence) {
  refuse(batch({"a"}));
  go_on();
  EXPECT_THAT(found(Evidence::Scope::kOneOfSeveralBrokers), IsEmpty());
  for (const std::string_view log : {std::string_view(), std::string_view("\0\0\0\1x", 5)}) {
    further_ = {};
    further_.add_log(wire::Bytes::copy(log));
    EXPECT_THAT(found(), is_hint("the evidence is incomplete"));
  }
  further_ = {};
  see(Gap());
  EXPECT_THAT(found(), is_hint("the evidence is incomplete"));
  EXPECT_THAT(judge().notes, ElementsAre(HasSubstr("recording was off")));
}

TEST_F(EvidenceTest, GroupsAndTransactionsAreNotCheckedWithoutAllEvidence) {
  read_new_topic();
  begin_transaction();
  write("a");
  commit(9);
  EXPECT_THAT(found(), testing::SizeIs(2));
  see(Gap());
  EXPECT_THAT(found(), IsEmpty());
  EXPECT_THAT(judge().notes, ElementsAre(HasSubstr("groups and transactions are not checked")));
}

TEST_F(EvidenceTest, AFullLogEndsTheEvidenceOfAllBrokers) {
  refuse(batch({"a"}));
  go_on();
  broker_ = 1;
  client_id_ = std::string(10'000, 'x');
  while (!logs_[1].is_full()) see(Disconnected());
  EXPECT_LE(logs_[1].bytes().size(), EvidenceLog::kBytesMax);
  broker_ = 0;
  refuse(batch({"b"}), ErrorCode::kMessageTooLarge);
  EXPECT_THAT(found(), is_hint("the evidence is incomplete"));
  EXPECT_THAT(judge().notes, ElementsAre(HasSubstr("limit of 16 MiB")));
}

TEST_F(EvidenceTest, ARetryBeyondTheLimitOfFingerprintsIsNoLoss) {
  refuse(batch({"a"}));
  go_on();
  Produced bulk = batch({});
  bulk.records.resize(EvidenceLog::kFingerprintsMax);
  write(bulk);
  EXPECT_THAT(found(), ElementsAre(StartsWith("loss: ")));
  write("a");
  EXPECT_THAT(found(), IsEmpty());
  EXPECT_THAT(judge().notes, ElementsAre(HasSubstr("first 1000000 records")));
}

TEST_F(EvidenceTest, FindsRecordsThatWereWrittenTwice) {
  write("a");
  write("a");
  write_unacknowledged({"b", "c"});
  EXPECT_THAT(found(), IsEmpty());
  broker_ = 1;
  write(batch({"b", "c", "d"}));
  EXPECT_THAT(found(),
              is_hint("Client shop got a closed connection in place of the acknowledgement "
                      "of offsets 2 to 3 of orders-0, and wrote 2 records twice."));
}

TEST_F(EvidenceTest, AnIdempotentRetryIsNoDuplicate) {
  write_unacknowledged({"a"});
  Produced retry = batch({"a"});
  retry.base_offset = 0;
  see(retry);
  write("a");
  EXPECT_THAT(found(), IsEmpty());
}

TEST_F(EvidenceTest, ARetryAtTheOffsetsOfATruncatedBatchIsNoDuplicate) {
  write_unacknowledged({"a", "b"});
  broker_ = 1;
  end_offset_ = 0;
  write("x");
  write(batch({"a", "b"}));
  EXPECT_THAT(found(), IsEmpty());
}

TEST_F(EvidenceTest, EqualRecordsAreDuplicatesOnlyIfTheirClientRetriesThem) {
  const wire::TimestampMs created_ms = batch({}).created_ms;
  write_unacknowledged({"tick"});
  write_unacknowledged({"tick"});
  EXPECT_THAT(found(), IsEmpty()) << "both were on their way";
  connection_ = 2;
  write("tick");
  write("tick");
  EXPECT_THAT(found(), IsEmpty());
  Produced retry = batch({"tick"});
  retry.created_ms = created_ms;
  write(retry);
  EXPECT_THAT(found(), is_hint("offset 0 of orders-0, and wrote 1 record twice"));
}

TEST_F(EvidenceTest, FindsANewGroupThatStartsAtTheEnd) {
  end_offset_ = 10;
  go_on();
  start_group(13);
  commit(13);
  EXPECT_THAT(found(), is_hint("group billing had no committed offset, started at the end, and "
                               "skipped offsets 10 to 12 of orders-0"));
  fetch(0, 13);
  EXPECT_THAT(found(), IsEmpty()) << "it has gone back";
}

TEST_F(EvidenceTest, AGroupSkipsNothingThatIsOlderDeletedOrRead) {
  end_offset_ = 10;
  start_group(10);
  go_on();
  fetch(10, 13);
  start_group(13);
  client_id_ = "after-a-reset";
  start_group(13, 13);
  go_on();
  client_id_ = "from-the-start";
  start_group(13, 13);
  EXPECT_THAT(found(), IsEmpty());
}

TEST_F(EvidenceTest, AFailedCommitSaysWhatAGroupSkipsWhenItJoinsAgain) {
  const auto fail_commit_and_ask_for_end = [this](wire::Offset offset, bool joins_again) {
    read_new_topic();
    Committed failed = commit_of(offset);
    failed.is_accepted = false;
    see(failed);
    if (joins_again) see(Membership{"billing", "new"});
    see(FoundNoCommit{orders_, "billing"});
    see(Listed{orders_, 0, 3});
  };
  fail_commit_and_ask_for_end(3, true);
  EXPECT_THAT(found(), IsEmpty()) << "it had processed all";
  fail_commit_and_ask_for_end(1, false);
  EXPECT_THAT(found(), IsEmpty()) << "it only measures its lag";
  fail_commit_and_ask_for_end(1, true);
  EXPECT_THAT(found(), is_hint("started at the end, and may have skipped offsets 1 to 2 of"));
  fetch(0, 3);
  EXPECT_THAT(found(), IsEmpty()) << "it has begun at the start after all";
}

TEST_F(EvidenceTest, AGroupSkipsNothingThatAnotherMemberHasRead) {
  read_new_topic();
  client_id_ = "successor";
  start_group(3);
  EXPECT_THAT(found(), IsEmpty());
}

TEST_F(EvidenceTest, AGroupSkipsNeitherMarkersNorAbortedRecords) {
  begin_transaction();
  write("aborted");
  see(TransactionEnded{.transaction = transaction_, .is_abort = true});
  ++end_offset_;
  start_group(2);
  EXPECT_THAT(found(), IsEmpty());
  write("committed");
  commit_transaction();
  ++end_offset_;
  start_group(4);
  EXPECT_THAT(found(), is_hint("skipped offset 2 of"));
}

TEST_F(EvidenceTest, AnAdminClientMayHaveTheIdOfAConsumer) {
  read_new_topic();
  connection_ = 2;
  for (const wire::Offset offset : {9, 2}) {
    Committed reset = commit_of(offset);
    reset.is_of_member = false;
    see(reset);
    EXPECT_THAT(found(), IsEmpty());
  }
}

TEST_F(EvidenceTest, AConsumerMayCommitTheTargetOfASeekBeforeItFetches) {
  read_new_topic();
  commit(5);
  see(Positioned{orders_, 5});
  see(Listed{orders_, 0, 9});
  commit(9);
  EXPECT_THAT(found(), IsEmpty());
}

TEST_F(EvidenceTest, FindsACommitBeyondWhatWasFetched) {
  start_group(0);
  fetch(0, 3);
  commit(4);
  fetch(3, 5);
  commit(7);
  commit(7);
  EXPECT_THAT(found(), is_hint("committed offset 7, but never fetched offsets 5 to 6 of orders-0"));
}

TEST_F(EvidenceTest, AnAdminClientAndASeekMayMoveAGroupOn) {
  start_group(0);
  see(Positioned{orders_, 5});
  commit(5);
  client_id_ = "admin";
  commit(9);
  client_id_ = "shop";
  commit(9);
  EXPECT_THAT(found(), IsEmpty());
}

TEST_F(EvidenceTest, FindsACommitThatIsOneTooLow) {
  start_group(0);
  fetch(0, 3);
  commit(0);
  commit(1);
  EXPECT_THAT(found(), IsEmpty());
  commit(2);
  EXPECT_THAT(found(), is_hint("last committed offset 2 of orders-0"));
  commit(3);
  fetch(3, 5);
  commit(4);
  EXPECT_THAT(found(), IsEmpty()) << "it has only stopped before the last record";
}

TEST_F(EvidenceTest, AConsumerMayStopBeforeTheLastRecord) {
  read_new_topic();
  commit(1);
  commit(2);
  EXPECT_THAT(found(), IsEmpty()) << "it commits each record";

  read_new_topic();
  Committed of_library = commit_of(2);
  of_library.is_by_library = true;
  see(of_library);
  EXPECT_THAT(found(), IsEmpty());

  read_new_topic();
  see(Positioned{orders_, 2});
  commit(2);
  EXPECT_THAT(found(), IsEmpty()) << "it wants that record again";

  read_new_topic();
  commit(2);
  Committed lost = commit_of(3);
  lost.is_accepted = false;
  see(lost);
  EXPECT_THAT(found(), IsEmpty());

  read_new_topic();
  write("unread");
  commit(2);
  EXPECT_THAT(found(), IsEmpty()) << "it is in the middle of its work";

  read_new_topic();
  commit(2);
  EXPECT_THAT(found(), is_hint("last committed offset 2"));
  orders_.index = 1;
  start_group(0);
  fetch(0, 3);
  commit(3);
  EXPECT_THAT(found(), IsEmpty()) << "it is right on another partition";
}

TEST_F(EvidenceTest, ACommitBeforeAMarkerIsRight) {
  start_group(0);
  see(Fetched{orders_, 0, 4, 2});
  commit(3);
  EXPECT_THAT(found(), IsEmpty());
}

TEST_F(EvidenceTest, FindsAnOpenTransaction) {
  begin_transaction();
  write("a");
  commit_transaction();
  EXPECT_THAT(found(), IsEmpty());
  go_on();
  EXPECT_THAT(found(), is_hint("left transaction pay open at offset 1 of orders-0"));
  EXPECT_THAT(found(Evidence::Scope::kRunningBrokers), IsEmpty());
  see(Disconnected());
  EXPECT_THAT(found(Evidence::Scope::kRunningBrokers), is_hint("open"));
  refuse(batch({"b"}), ErrorCode::kInvalidProducerEpoch);
  EXPECT_THAT(found(), IsEmpty());
  commit(5);
  EXPECT_THAT(found(), is_hint("holds back group billing at offset 5 of orders-0"));
}

TEST_F(EvidenceTest, OneBrokerKnowsTheOrderWithinAMillisecond) {
  step_ms_ = 0;
  begin_transaction();
  commit_transaction();
  write("a");
  EXPECT_THAT(found(), is_hint("open at offset 0"));
}

TEST_F(EvidenceTest, FindsAMemberThatHasNotLeft) {
  see(Membership{"billing", "expelled"});
  see(Membership{"billing", "m"});
  EXPECT_THAT(found(), IsEmpty());
  see(Disconnected());
  EXPECT_THAT(found(), is_hint("Client shop disconnected without leaving group billing"));
  broker_ = 1;
  see(Membership{"billing", "m", true});
  see(Disconnected());
  connection_ = 2;
  see(Membership{"billing", "outlives its broker"});
  see(Disconnected{.is_by_client = false});
  connection_ = 3;
  client_id_ = "counts-1f0c-StreamThread-1-consumer";
  see(Membership{"counts", "stays on purpose"});
  see(Disconnected());
  EXPECT_THAT(found(), IsEmpty());
}

TEST_F(EvidenceTest, ListsLossesFirstAndLimitsEachKind) {
  for (int i = 0; i < 30; ++i) {
    refuse(batch({std::to_string(i)}), ErrorCode::kMessageTooLarge);
    write("x");
  }
  client_id_ = "\x1b[2J";
  refuse(batch({"a"}));
  go_on();
  EXPECT_THAT(found(), testing::SizeIs(1 + Evidence::kSimilarFindingsMax));
  EXPECT_THAT(found().front(), StartsWith("loss: Client \\u001b[2J got"));
  EXPECT_THAT(judge().notes, ElementsAre(HasSubstr("leaves out 5")));
}

}  // namespace
}  // namespace api::findings
