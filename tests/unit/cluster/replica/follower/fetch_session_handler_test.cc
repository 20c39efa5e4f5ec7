#include "cluster/replica/follower/fetch_session_handler.h"

#include <gtest/gtest.h>

namespace cluster::replica {
namespace {

class FetchSessionHandlerTest : public ::testing::Test {
 protected:
  static constexpr FetchSessionHandler::Key kKey{wire::Uuid{5, 6}, 0};

  FetchSessionHandlerTest() {
    put();
    next_epoch();
    wire::FetchResponse response;
    response.session_id = 7;
    session_.on_response(response);
  }
  void put() {
    FetchPartition asked;
    asked.target.topic_id = kKey.first;
    session_.put(asked);
  }
  int32_t next_epoch() {
    wire::FetchRequest request;
    session_.next(request);
    return request.session_epoch;
  }

  FetchSessionHandler session_{FetchSessionHandler::Kind::kSession};
};

// The leader believes that the follower has the high watermark of that response.
TEST_F(FetchSessionHandlerTest, APartitionThatReturnsAfterAnIgnoredResponseBeginsANewSession) {
  session_.forget(kKey);
  session_.on_ignored(kKey);
  put();
  EXPECT_EQ(next_epoch(), 0);
}

TEST_F(FetchSessionHandlerTest, APartitionThatStaysAwayDoesNot) {
  session_.forget(kKey);
  session_.on_ignored(kKey);
  EXPECT_EQ(next_epoch(), 1);
}

}  // namespace
}  // namespace cluster::replica
