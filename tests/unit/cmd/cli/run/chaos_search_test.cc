#include "cmd/cli/run/chaos_search.h"

#include <algorithm>

#include <gmock/gmock.h>

#include "cmd/cli/run/chaos_text.h"

namespace cli {
namespace {

using testing::HasSubstr;
using testing::Not;
using enum api::chaos::EventKind;
using enum FailureCause::Verdict;

class ChaosSearch : public testing::Test {
 protected:
  // The command fails whenever all of `needed` strike.
  FailureCause search_for(const EventKinds& needed) {
    return find_failure_cause(events_, [&](const EventKinds& kinds) {
      ++repeats_;
      return std::optional(std::ranges::includes(kinds, needed));
    });
  }

  const std::vector<api::chaos::Event> events_ = {{1, kLostAck, "writer", "It lost a response"},
                                                  {2, kRestart, "writer", "It was closed"},
                                                  {3, kRebalance, "reader", "It was joined"},
                                                  {4, kLostCommit, "reader", "It lost a commit"}};
  int repeats_ = 0;
};

TEST_F(ChaosSearch, TriesTheLastEventFirst) {
  EXPECT_EQ(search_for({kLostCommit}).kinds, EventKinds{kLostCommit});
  EXPECT_EQ(repeats_, 2);
}

TEST_F(ChaosSearch, BlamesARestartOnlyIfNoNarrowerKindFails) {
  const auto repeat = [](const EventKinds& kinds) {
    return std::optional(kinds.contains(kRestart) || kinds.contains(kLostAck));
  };
  EXPECT_EQ(find_failure_cause(events_, repeat).kinds, EventKinds{kLostAck});
}

TEST_F(ChaosSearch, FindsACombination) {
  for (const EventKinds& needed :
       {EventKinds{kLostAck, kLostCommit}, EventKinds{kRestart, kRebalance, kLostCommit}}) {
    const FailureCause cause = search_for(needed);
    EXPECT_EQ(cause.verdict, kNeedsEvents);
    EXPECT_EQ(cause.kinds, needed);
  }
}

TEST_F(ChaosSearch, BlamesNoEventForACommandThatAlwaysFails) {
  EXPECT_EQ(search_for({}).verdict, kNeedsNoEvents);
  EXPECT_EQ(repeats_, 1);
}

TEST_F(ChaosSearch, SaysThatAFailureHasNotComeAgain) {
  EXPECT_EQ(search_for({kUnevenReads}).verdict, kNotRepeated);
}

TEST_F(ChaosSearch, KnowsNothingAfterAnInterruption) {
  EXPECT_EQ(
      find_failure_cause(events_, [](const EventKinds&) { return std::optional<bool>(); }).verdict,
      kUnknown);
}

TEST_F(ChaosSearch, TheExplanationHasTheNeededEventsAndACommandForAShell) {
  const std::string text = explain_failed_round(
      {12, events_, search_for({kRebalance})},
      {.first_plan = {}, .other_options = {"--brokers", "3"}}, {"pytest", "-k", "it's slow"});
  EXPECT_THAT(text, HasSubstr("rebalance  reader  It was joined.\n"));
  EXPECT_THAT(text, Not(HasSubstr("writer")));
  EXPECT_THAT(text, HasSubstr("Usual cause: The consumer drops"));
  EXPECT_THAT(text, HasSubstr("odradek run --brokers 3 --chaos --chaos-seed 12 --chaos-events "
                              "rebalance -- pytest -k 'it'\\''s slow'\n"));
}

TEST_F(ChaosSearch, EachEventThatCanLoseACommitNamesRedeliveryAsACause) {
  for (const auto kind :
       {kRebalance, kExpelledMember, kLostCommit, kCoordinatorMove, kTransactionTimeout, kRestart})
    EXPECT_THAT(std::string(api::chaos::row_of(kind).usual_cause), HasSubstr("delivered again"));
}

}  // namespace
}  // namespace cli
