// The findings that follow from the observations of two brokers.
#include "cmd/broker/testing/intercept/findings/evidence.h"

#include <string>
#include <vector>

#include <gmock/gmock.h>

#include "cmd/broker/testing/intercept/findings/evidence_log.h"
#include "tests/unit/cmd/broker/testing/intercept/findings/evidence_fixture.h"

namespace api::findings {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::StartsWith;
using wire::ErrorCode;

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
