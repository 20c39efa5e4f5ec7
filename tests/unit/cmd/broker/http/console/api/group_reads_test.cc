#include "cmd/broker/http/console/api/group_reads.h"

#include <gtest/gtest.h>

#include "cmd/broker/http/console/api/group_facts.h"
#include "cmd/broker/testing/events/group_events.h"

namespace console {
namespace {

// The console may not include the controls for tests.
static_assert(kVisitorClientId == api::events::kVisitorClientId);

class GroupReadsTest : public testing::Test {
 protected:
  void look_up(std::string_view client_id, wire::Offset found, wire::TimestampMs at_ms) {
    reads_.lookups[orders_].push_back({0, client::client_id_hash(client_id), found, at_ms, at_ms});
  }
  client::ReadMark& fetch(std::string_view client_id, wire::Offset from, wire::TimestampMs at_ms) {
    return reads_.fetches[orders_].emplace_back(
        client::ReadMark{0, client::client_id_hash(client_id), from, at_ms, at_ms, true});
  }
  wire::Offset lowest() const {
    return reads_.start_in(orders_).value_or(GroupReads::Start()).lowest;
  }

  const client::TopicPartition orders_{"orders", 0};
  GroupReads reads_;
};

TEST_F(GroupReadsTest, OtherClientsAndEarlierFetchesDoNotCount) {
  fetch("app", 0, 900);
  look_up("app", wire::kNoOffset, 1'000);
  fetch("audit", 0, 1'001);
  EXPECT_EQ(lowest(), wire::kNoOffset);
  fetch("app", 7, 1'002);
  EXPECT_EQ(lowest(), 7);
}

TEST_F(GroupReadsTest, ALaterMemberMayReadWhatTheFirstHasSkipped) {
  look_up("first", wire::kNoOffset, 1'000);
  fetch("first", 7, 1'001);
  look_up("second", 2, 60'000);
  fetch("second", 2, 60'001);
  EXPECT_EQ(lowest(), 2);
}

TEST_F(GroupReadsTest, AGroupWithAnOffsetHasNoStart) {
  look_up("app", 7, 1'000);
  fetch("app", 7, 1'001);
  EXPECT_FALSE(reads_.start_in(orders_).has_value());
}

TEST_F(GroupReadsTest, ALateFetchIsNotTakenForTheFirst) {
  look_up("app", wire::kNoOffset, 1'000);
  fetch("app", 7, 60'000);
  EXPECT_FALSE(reads_.start_in(orders_).has_value());
}

TEST_F(GroupReadsTest, AConsumerHasItsPositionWhenItFetchesOrPauses) {
  fetch("app", 0, 900).is_connected = false;
  EXPECT_FALSE(reads_.has_position(orders_, "app", 1'000));
  fetch("app", 0, 950);
  look_up("app", wire::kNoOffset, 1'000);
  EXPECT_FALSE(reads_.has_position(orders_, "app", 1'001));
  EXPECT_TRUE(reads_.has_position(orders_, "app", 4'000));
  fetch("app", 7, 1'002);
  EXPECT_TRUE(reads_.has_position(orders_, "app", 1'003));
}

TEST(ReadMark, IsReadAsItWasWritten) {
  const client::ReadMark mark{3, UINT32_MAX, wire::kNoOffset, 1'000, 2'000, true};
  EXPECT_EQ(client::parse_mark(client::mark_text(mark)), mark);
  for (const char* text : {"", "delete", "1 2 3 4 5", "1 2 3 -4 5 0", "1 2 x 4 5 0"})
    EXPECT_FALSE(client::parse_mark(text).has_value()) << text;
}

}  // namespace
}  // namespace console
